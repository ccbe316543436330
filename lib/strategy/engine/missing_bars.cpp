// The evaluation of rules in a time step that lacks the bars of some roles (product placeholders).
//
// Most rules skip such a step. A rotation strategy cannot, because its exits and entries must happen together and it may
// rebalance only once a month. A rule that reads a rank, or a calendar condition that is true, is therefore evaluated on the
// latest available bars. If it needs a product that has stopped trading, it can only exit.
#include <algorithm>

#include "strategy/engine/strategy.hpp"

namespace tally {
namespace strategy {

bool Memory::has_ended(std::uint32_t role) const {
  const std::int64_t holiday_ns = std::max(7 * ns_per_day, program_->anchor_ns + program_->anchor_ns / 2);
  return pushed_at_[role] < step_ - holiday_ns;
}

void Memory::end_prices(std::uint32_t role) {
  end_step();
  if (!pushed_at_.empty()) pushed_at_[role] = std::min(pushed_at_[role], INT64_MIN + 1);  // INT64_MIN means no bar so far
}

bool Memory::is_true(ClockField condition) {
  end_step();
  return clock_->value_of(condition) != 0;
}

}  // namespace strategy

bool Strategy::bridges_missing_bars(const strategy::RoleProgram& rules) {
  if (roles_[rules.role].last_bar == INT64_MIN) return false;
  return rules.reads_rank ||
         std::ranges::any_of(rules.schedule, [&](strategy::ClockField field) { return memory_->is_true(field); });
}

// Removes new entries from the bit mask of true rules if a product that they need has stopped trading.
int Strategy::without_blind_entries(const strategy::RoleProgram& rules, int true_rules) const {
  if (!rules.reads_rank && rules.schedule.empty()) return true_rules;
  const auto has_ended = [&](std::uint32_t role) { return memory_->has_ended(role); };
  if (!has_ended(rules.role) && std::ranges::none_of(rules.others_read, has_ended)) return true_rules;
  if (roles_[rules.role].direction <= 0) true_rules &= ~strategy::long_holds;
  if (roles_[rules.role].direction >= 0) true_rules &= ~strategy::short_holds;
  return true_rules;
}

}  // namespace tally
