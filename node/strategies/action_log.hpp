// The corporate actions (splits and dividends) in an account's journal, as input for its strategies.
//
// A dividend counts only if it was recorded by the middle of its ex-date. Brokers report most of them weeks later, and a replay
// must not show a strategy program more than it saw the first time.
#pragma once

#include <map>

#include "persistence/journal.hpp"
#include "strategy/engine/corporate_action.hpp"

namespace tally {

struct ActionLog {
  static constexpr std::size_t actions_max = 100'000;  // the oldest are forgotten

  struct Change {
    strategy::CorporateAction action;
    bool withdrawn = false;
  };

  Offset read = 0;                                             // the last journal entry applied
  std::map<std::uint64_t, strategy::CorporateAction> actions;  // keyed by FactRecorded::number

  // Applies the entry that follows offset `read`, and appends the resulting changes.
  void apply(const Entry& entry, std::vector<Change>& changes);
  // Applies all committed entries after offset `read`.
  std::vector<Change> follow(const Journal& journal, Symbol account);
  // A hash of the actions up to `until` that affect this strategy version's state.
  std::string digest(const StrategyVersionAdopted& version, Time until) const;
};

}  // namespace tally
