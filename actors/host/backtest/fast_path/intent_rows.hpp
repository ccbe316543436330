// Compact storage of a run's strategy intents, as rows of a journal entry template (Form). Intents from one rule differ only in
// their time and evidence values.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "actors/host/backtest/fast_path/form.hpp"

namespace tally::backtest::fast_path {

class IntentRows {
 public:
  struct EncodedEntry {
    Form& form;
    const Row& row;
  };
  // Encodes the entry as a form and a row, both valid until the next call. Returns nullopt if the entry does not fit a form.
  std::optional<EncodedEntry> row_of(const Entry& entry);

 private:
  struct CachedTemplate {
    StrategyIntent prototype;
    std::optional<Form> form;  // unset if the entries of such intents do not fit a template
  };
  CachedTemplate derive_template(const Entry& entry, const StrategyIntent& intent);

  boost::unordered_flat_map<std::uint64_t, std::vector<CachedTemplate>> templates_;  // by product and direction
  Row row_;
};

}  // namespace tally::backtest::fast_path
