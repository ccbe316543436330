// The part of Strategy that applies corporate actions. An action takes effect between two time steps, for all of the strategy's
// products at once.
#include <algorithm>

#include "strategy/engine/strategy.hpp"

namespace tally {

// An action is due before the first bar whose midpoint is after it. The midpoint is used because daily bars are often cut at
// midnight UTC and not at the exchange's midnight.
std::int64_t Strategy::due_after(const strategy::CorporateAction& action) const {
  return action.at.ns + std::min(program_->anchor_ns, ns_per_day) / 2;
}

std::int64_t Strategy::last_step() const {
  std::int64_t last = INT64_MIN;
  for (const Role& role : roles_) last = std::max(last, role.last_bar);
  return last;
}

bool Strategy::schedule(const strategy::CorporateAction& action) {
  if (action.new_shares < 0 || action.old_shares <= 0) throw std::invalid_argument("the ratio of a split must be positive");
  const auto same_time = std::ranges::equal_range(actions_, action.at, {}, &strategy::CorporateAction::at);
  if (std::ranges::find(same_time, action) != same_time.end()) return true;
  const bool in_time = unschedule(action);
  actions_.insert(std::ranges::upper_bound(actions_, action.at, {}, &strategy::CorporateAction::at), action);
  if (actions_.size() > actions_max) actions_.erase(actions_.begin());
  seek_actions();
  return in_time;
}

// Like schedule(), returns false if the change comes too late for bars that were already evaluated.
bool Strategy::unschedule(const strategy::CorporateAction& action) {
  const auto same_time = std::ranges::equal_range(actions_, action.at, {}, &strategy::CorporateAction::at);
  const auto existing = std::ranges::find_if(same_time, [&](const auto& other) { return other.is_same(action); });
  if (existing != same_time.end()) actions_.erase(existing);
  seek_actions();
  const bool uses_product = std::ranges::any_of(roles_, [&](const Role& role) { return role.product == action.product; });
  const bool runs_external_program = static_cast<bool>(run_);  // a program also receives dividends
  const bool affects_signals = action.is_split() || action.spin_off || runs_external_program;
  return !uses_product || action.ends_product() || !affects_signals || last_step() <= due_after(action);
}

void Strategy::seek_actions() {
  if (!program_) return;
  const std::int64_t last = last_step();
  const auto next = std::ranges::partition_point(actions_, [&](const auto& action) { return due_after(action) < last; });
  next_action_ = static_cast<std::size_t>(next - actions_.begin());
  apply_actions(INT64_MIN);
}

// Applies the actions that are due before the bar closing at `closed_at`, and notes when the next one is due. An external program
// (`run_`) receives them as input. Rules ignore dividends, so dividends do not interrupt their batched evaluation.
void Strategy::apply_actions(std::int64_t closed_at) {
  next_action_due_ = INT64_MAX;
  for (; next_action_ < actions_.size(); ++next_action_) {
    const strategy::CorporateAction& action = actions_[next_action_];
    if (run_ ? action.ends_product() : !action.is_split() && !action.spin_off) continue;
    for (std::uint32_t role = 0; role < roles_.size(); ++role) {
      if (roles_[role].product != action.product) continue;
      if (closed_at <= due_after(action)) {
        next_action_due_ = due_after(action);
        return;
      }
      if (run_) {
        run_->add({role, action});
        continue;
      }
      if (action.ends_product()) {
        memory_->end_prices(role);
        continue;
      }
      if (!action.spin_off) memory_->split(role, {action.old_shares, action.new_shares});
      if (!positions_.empty() && positions_[role].seen_at <= due_after(action)) positions_[role].split(action);
    }
  }
}

}  // namespace tally
