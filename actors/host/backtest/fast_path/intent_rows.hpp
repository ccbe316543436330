// What strategies say in a run, as rows: one word of a rule differs from the next by its moment and by what was read.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "actors/host/backtest/fast_path/form.hpp"

namespace tally::backtest::fast_path {

class IntentRows {
 public:
  struct Said {
    Form& form;
    const Row& row;
  };
  // The entry as a row; none: it is no such word. Both stay until the next call.
  std::optional<Said> row_of(const Entry& entry);

 private:
  struct Known {
    StrategyIntent like;
    std::optional<Form> form;  // none: its entries are no text with values in it
  };
  Known learn(const Entry& entry, const StrategyIntent& word);

  boost::unordered_flat_map<std::uint64_t, std::vector<Known>> known_;  // by product and direction
  Row row_;
};

}  // namespace tally::backtest::straight
