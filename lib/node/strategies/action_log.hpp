// The splits and dividends of an account's journal, for its strategies.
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

  Offset read = 0;
  std::map<std::uint64_t, strategy::CorporateAction> actions;  // by the number of the fact

  // Takes the entry after `read`, and appends what it changes.
  void take(const Entry& entry, std::vector<Change>& changes);
  // Takes all committed entries after `read`.
  std::vector<Change> follow(const Journal& journal, Symbol account);
  // Identifies the actions up to `until` that affect the state of this version.
  std::string digest(const StrategyVersionAdopted& version, Time until) const;
};

}  // namespace tally
