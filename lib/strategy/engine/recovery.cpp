// The part of Strategy that a live node needs if bars are lost, late or supplied afterwards. It saves and restores the position
// of each role (product placeholder), repeats the warm-up, and evaluates late bars.
#include <algorithm>

#include "strategy/engine/strategy.hpp"

namespace tally {

std::vector<StrategyPosition> Strategy::positions() const {
  std::vector<StrategyPosition> all;
  for (std::size_t i = 0; i < roles_.size(); ++i) {
    const bool is_tracked = !positions_.empty() && !run_ && positions_[i].recorded.empty();
    if (roles_[i].direction == 0 && !(is_tracked && positions_[i].blocked != 0)) continue;
    all.push_back({program_->definition.roles[i], {roles_[i].direction}, {}, {roles_[i].said_at}});
    if (is_tracked) positions_[i].save(all.back());
  }
  return all;
}

// Restores the positions that were saved at `through`. Bars up to that time emit no intents.
void Strategy::restore_positions(std::span<const StrategyPosition> saved, Time through) {
  if (moment_ <= through.ns) end_moment();
  if (moment_ < through.ns) quiet_until_ = std::max(quiet_until_, through.ns);
  if (!run_ || run_->waiting() == 0) complete_until_ = INT64_MIN;
  if (run_) return;  // an external program's positions follow from its recorded intents alone
  for (std::size_t i = 0; i < roles_.size(); ++i) {
    const auto found = std::ranges::find(saved, program_->definition.roles[i], &StrategyPosition::role);
    const StrategyPosition position = found == saved.end() ? StrategyPosition{.changed_at = {roles_[i].said_at}} : *found;
    if (damping_) {  // with an entry filter, the rules' direction can differ from the recorded intents
      roles_[i].direction = position.direction.value;
      roles_[i].said_at = position.changed_at.ns;
    }
    if (!positions_.empty()) positions_[i].restore(position, through);
  }
}

// Rebuilds the indicators from `bars` by adopting the current version again. The positions are kept.
void Strategy::warm_up_again(StrategyVersionAdopted version, std::span<const AnchorBar> bars) {
  std::vector<strategy::Position> positions = positions_;
  const std::int64_t diverged_at = diverged_at_;
  version.after.ns = std::max(moment_, quiet_until_);
  --version_;
  adopt(version, bars);
  positions_ = std::move(positions);
  diverged_at_ = diverged_at;
}

bool Strategy::is_late(const AnchorBar& bar) const {
  return bar.closed_at < moment_ || bar.closed_at <= roles_[bar.role].last_bar || (between_moments() && bar.closed_at == moment_);
}

// Handles a bar that arrives after its time step. Returns true if it could be evaluated in full.
bool Strategy::take_late(const AnchorBar& bar) {
  forget_words();  // clears the intents of the previous call
  ++counts_.late_bars;
  Role& role = roles_[bar.role];
  const auto is_split_after_bar = [&](const strategy::CorporateAction& action) {
    return action.product == role.product && action.is_split() && bar.closed_at <= due_after(action);
  };
  if (run_ || bar.closed_at <= quiet_until_ || std::ranges::any_of(std::span(actions_).first(next_action_), is_split_after_bar))
    return false;
  const strategy::RoleProgram& rules = program_->roles[bar.role];
  const bool can_evaluate_alone =
      bar.closed_at > role.last_bar && program_->derived.empty() &&
      std::ranges::all_of(program_->roles, [](const auto& other) { return other.others_read.empty(); });
  const std::int64_t current_step = std::exchange(moment_, bar.closed_at);
  if (can_evaluate_alone) {
    remember(bar);
    if (program_->reads_positions) memory_->show_position(bar.role, positions_[bar.role]);
    if (rules.judged && positions_.empty()) decide(rules, holding_of(rules), std::nullopt);
    if (rules.judged && !positions_.empty()) judge_with_position(rules);
  } else if (!positions_.empty() && bar.closed_at > role.said_at) {
    check_exits_late(rules, strategy::price_units_of(bar.bar.close));
  }
  moment_ = current_step;
  drop_spare_words();  // trims the intent buffer to those just emitted
  return can_evaluate_alone;
}

// Checks the exits against a late close. If newer closes were already applied, only the stop-loss and the take-profit are
// checked, because they depend on the entry price alone.
void Strategy::check_exits_late(const strategy::RoleProgram& rules, std::int64_t close) {
  strategy::Position& position = positions_[rules.role];
  if (moment_ > position.seen_at) {
    position.seen_at = moment_;
    position.see(close);
    return decide(rules, std::nullopt, std::nullopt);
  }
  const std::int64_t latest_close = std::exchange(position.close, close);
  if (const auto exit = position.exit();
      moment_ < position.seen_at && (exit == strategy::Exit::stop || exit == strategy::Exit::take))
    decide(rules, std::nullopt, std::nullopt);
  position.close = latest_close;
}

}  // namespace tally
