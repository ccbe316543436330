// The metrics of the accounts that a node of a cluster leads: each a fold of its own journal, that goes on where it was when the
// account was led here before. Every sample names its account.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "app/gateway/metrics/account_metrics.hpp"
#include "persistence/journal.hpp"

namespace tally {

class LedAccounts {
 public:
  // Entries that one look folds, over all accounts: who comes to lead a long history is not looked at for minutes.
  static constexpr std::size_t piece = 50'000;

  // `prices`: the newest of an account, as its node sees them.
  using Prices = std::function<std::vector<MarkCaptured>(Symbol account)>;
  LedAccounts(std::shared_ptr<const Journal> journal, std::size_t top_symbols, Prices prices = nullptr)
      : journal_(std::move(journal)), top_symbols_(top_symbols), prices_(std::move(prices)) {}

  // Of `led`, those that are folded up to what is committed; the others come with a later look. One family a name.
  std::vector<MetricFamilyOf> at(const std::vector<Symbol>& led, Time now);

 private:
  struct Folded {
    AccountMetrics metrics;
    Offset next = 1;
    bool failed = false;
  };

  const std::shared_ptr<const Journal> journal_;
  const std::size_t top_symbols_;
  const Prices prices_;
  std::map<Symbol, Folded> accounts_;   // led once; 64 at most
};

}  // namespace tally
