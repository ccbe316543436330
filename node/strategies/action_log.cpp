// Collects the corporate actions in an account's journal for its strategies. A dividend counts only if it was recorded by the
// middle of its ex-date, so that a replay sees no more than the live run did.
#include "node/strategies/action_log.hpp"

#include <algorithm>

#include "strategy/engine/hash_text.hpp"

namespace tally {

void ActionLog::apply(const Entry& entry, std::vector<Change>& changes) {
  read = entry.offset;
  for (const Event& event : entry.events) {
    const auto* const recorded = get_if<FactRecorded>(&event.body);
    const auto action = recorded ? strategy::corporate_action_of(*recorded->fact) : std::nullopt;
    if (!action) continue;
    if (recorded->status == FactStatus::reversed) {
      const bool is_not_yet_effective = recorded->at <= action->at;
      if ((is_not_yet_effective || action->is_split()) && actions.erase(recorded->number) > 0) changes.push_back({*action, true});
    } else if (action->is_split() || recorded->at - action->at <= ns_per_day / 2) {
      if (actions.try_emplace(recorded->number, *action).second) changes.push_back({*action, false});
      if (actions.size() > actions_max) actions.erase(actions.begin());
    }
  }
}

std::vector<ActionLog::Change> ActionLog::follow(const Journal& journal, Symbol account) {
  std::vector<Change> changes;
  if (const Offset end = journal.committed(account); end > read)
    for_each_entry(journal, account, read + 1, end, [&](const Entry& entry) { apply(entry, changes); });
  return changes;
}

std::string ActionLog::digest(const StrategyVersionAdopted& version, Time until) const {
  const bool sees_dividends = version.extensions && version.extensions->program;
  std::string numbers;
  for (const auto& [number, action] : actions)
    if (action.at <= until && action.new_shares > 0 && (action.is_split() || action.spin_off || sees_dividends) &&
        std::ranges::count(version.bindings, action.product, &StrategyBinding::product) > 0)
      numbers += std::to_string(number) + ' ';
  return numbers.empty() ? numbers : strategy::hash_text(numbers);
}

}  // namespace tally
