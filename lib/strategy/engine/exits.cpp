// The part of Strategy that tracks positions: stop-loss and other exits, position variables, and their recovery from the journal.
// A strategy has one position for each role (product placeholder).
#include <algorithm>

#include "strategy/engine/strategy.hpp"

namespace tally {

// Carries positions over to a new strategy version. A position that the previous version did not track is rebuilt during warm-up,
// in the same way as a journaled position. The new version recomputes the exit levels, and the old levels apply until it can.
void Strategy::carry_positions(const strategy::Program& new_program, const std::vector<Role>& roles, Time after) {
  std::vector<strategy::Position> positions(new_program.tracks_positions ? roles.size() : 0);
  for (std::size_t i = 0; i < positions.size(); ++i) {
    const auto old_index = role_for(new_program.definition.roles[i], roles[i].product);
    if (!old_index || roles_[*old_index].product != roles[i].product) continue;
    if (!positions_.empty() && !run_)
      positions[i] = std::move(positions_[*old_index]);
    else if (roles[i].direction != 0 && roles[i].said_at <= after.ns)
      positions[i].recorded.push_back({roles[i].said_at, roles[i].direction, false});
    positions[i].has_levels = false;
  }
  positions_ = std::move(positions);
}

// Evaluates all roles at the current time step (`moment_`). Rules read the positions as they were before any intent of this step.
void Strategy::judge_with_positions() {
  if (program_->reads_positions)
    for (std::uint32_t role = 0; role < positions_.size(); ++role) memory_->show_position(role, positions_[role]);
  for (const strategy::RoleProgram& rules : program_->roles)
    if (rules.judged && (roles_[rules.role].last_bar == moment_ || bridges_missing_bars(rules))) judge_with_position(rules);
}

// Evaluates one role's exits and rules. The exits need only the role's own bar, so they are checked even if the rules lack a bar.
void Strategy::judge_with_position(const strategy::RoleProgram& rules) {
  strategy::Position& position = positions_[rules.role];
  const bool can_evaluate = has_bars_for(rules) || bridges_missing_bars(rules);
  const std::optional<int> true_rules = can_evaluate ? holding_of(rules) : std::nullopt;
  const bool is_new_bar = position.seen_at <= moment_;  // false during the warm-up of a new version
  if (is_new_bar)
    while (const auto recorded = position.pop_recorded_change(moment_)) position.change(*recorded);
  if (position.direction != 0 && !position.has_levels && moment_ >= position.changed_at)
    if (const auto levels = exit_levels(rules, std::nullopt)) position.levels = *levels, position.has_levels = true;
  if (!is_new_bar) return;
  decide(rules, true_rules, std::nullopt);
  if (can_evaluate) position.unblock_unless(true_rules.value_or(0));
  if (true_rules && watches_exits_) watch_exit(rules, *true_rules, moment_);
}

// Emits the role's intent for this time step, if any. A triggered exit takes precedence over the rules. `true_rules` is the bit
// mask of the rules that are true, and `column` locates the step in a batch.
void Strategy::decide(const strategy::RoleProgram& rules, std::optional<int> true_rules, Place column) {
  const Role& role = roles_[rules.role];
  const strategy::Position* const position = positions_.empty() ? nullptr : &positions_[rules.role];
  const bool is_after_last_intent = moment_ > role.said_at, is_warmed_up = moment_ > quiet_until_;
  const auto exit = position && is_after_last_intent && is_warmed_up ? position->exit() : std::nullopt;
  if (exit) return say(rules, {0, strategy::exit_names[static_cast<std::size_t>(*exit)], nullptr}, column);
  if (!true_rules) return;
  if (const auto decision = wish_of(rules, *true_rules)) {
    if (!position || decision->direction == 0 || decision->direction != position->blocked) say(rules, *decision, column);
  } else if (damping_ && !column && is_warmed_up &&
             damping_->astray(program_->definition.roles[rules.role], role.direction, moment_)) {
    // The last emitted direction contradicts the rules, so close the position.
    say(rules, {0, "flat", &rules.flat_when});
  }
}

// Returns nullopt if any level is unknown or out of range.
std::optional<strategy::ExitLevels> Strategy::exit_levels(const strategy::RoleProgram& rules, Place column) {
  strategy::ExitLevels levels{};
  for (std::size_t i = 0; i < levels.size(); ++i) {
    if (!rules.exits[i]) continue;
    const strategy::Evaluated value = evaluate(rules.exits[i], column);
    const auto level = value.known ? strategy::exit_level_of(static_cast<strategy::Exit>(i), value.value) : std::nullopt;
    if (!level) return std::nullopt;
    levels[i] = *level;
  }
  return levels;
}

// Batched (columnar) evaluation cannot rebuild a position, so it requires all positions to be up to date.
bool Strategy::positions_are_current() const {
  if (!positions_.empty() && moment_ < recorded_until_) return false;
  return std::ranges::all_of(positions_, [&](const strategy::Position& position) {
    return position.recorded.empty() && position.seen_at <= moment_ && (position.direction == 0 || position.has_levels);
  });
}

// Returns the first time step of the batch, at or after `from`, at which the role may change direction. Advances the role's
// position through the closes up to that step.
std::size_t Strategy::next_decision(std::uint32_t role, const std::int64_t* closes, std::size_t from, std::size_t step_count) {
  if (positions_.empty()) return columns_->next_wish(role, from, roles_[role].direction);
  strategy::Position& position = positions_[role];
  for (; position.blocked != 0 && from < step_count; ++from) {
    position.unblock_unless(columns_->holding(role, from));
    if (position.blocked == 0) break;
  }
  const std::size_t decision = from < step_count ? columns_->next_wish(role, from, roles_[role].direction) : step_count;
  const std::size_t until = std::min(decision + 1, step_count);
  if (position.direction != 0)
    return std::min(decision, from + position.apply_closes_until_exit({closes + from, closes + until}));
  position.see(closes[until - 1]);
  return decision;
}

// Warns if an entry rule overrides the exit rule. Replayed bars from before the position was opened are ignored.
void Strategy::watch_exit(const strategy::RoleProgram& rules, int true_rules, std::int64_t at) {
  Role& role = roles_[rules.role];
  if (at < role.said_at || at <= quiet_until_ || (at == role.said_at && (true_rules & strategy::exit_holds) != 0))
    return role.overruled.reset();
  if (!role.overruled.take(rules, true_rules, role.direction)) return;
  watches_exits_ = false;
  warn(strategy::overruled_exit_warning(program_->definition.roles[rules.role], role.direction, at));
}

// Batch form of watch_exit(), for time steps in which the role keeps its direction. It visits only steps that can change the
// result.
void Strategy::watch_exits(std::uint32_t role, std::span<const std::int64_t> closed_at, std::size_t from, std::size_t until) {
  using strategy::Bits;
  if (from >= until) return;
  if (roles_[role].direction == 0) return roles_[role].overruled.reset();
  const Bits& exits = columns_->exits(role);
  const Bits span = Bits::first(until) & ~Bits::first(from), overruled = exits & span;
  if (overruled == span && roles_[role].overruled.is_idle()) return;
  for (std::size_t step = overruled == Bits{} ? until - 1 : from; step < until && watches_exits_; ++step)
    watch_exit(program_->roles[role], columns_->holding(role, step), closed_at[step]);
}

void Strategy::warn(strategy::Warning warning) {
  if (std::ranges::count(warnings_, warning.code, &strategy::Warning::code) == 0) warnings_.push_back(std::move(warning));
}

}  // namespace tally
