// Entry filter ("damper") that suppresses a strategy's entries if a model's confidence is too low. A model that is not `live`
// runs in shadow mode and suppresses nothing. A role is a placeholder for one product.
#include "strategy/engine/damping.hpp"

namespace tally::strategy {
namespace {

// Turns a suppressed entry into an exit, so that the previous position is still closed.
void make_flat(StrategyIntent& intent) {
  intent.direction = {};
  intent.stop_loss_ratio.reset();
  intent.size_hint.reset();
  intent.confidence.reset();
}

}  // namespace

Damping::Role Damping::role(const std::string& name) const {
  const auto found = roles_.find(name);
  return found == roles_.end() ? Role{} : found->second;
}

// The role's last emitted direction.
std::int8_t Damping::said(const std::string& name) const { return role(name).emitted_direction; }

void Damping::record(const StrategyIntent& intent) {
  Role& role = roles_[intent.role];
  if (intent.anchor_closed_at.ns <= role.emitted_at) return;
  role.emitted_direction = intent.direction.value;
  role.emitted_at = intent.anchor_closed_at.ns;
}

// Returns whether to emit the intent, after changing it to flat if its entry is suppressed.
bool Damping::lets(StrategyIntent& intent, std::int64_t complete_until) {
  Role& role = roles_[intent.role];
  const std::int64_t closed_at = intent.anchor_closed_at.ns;
  const std::int8_t target_direction = intent.direction.value;
  if (std::exchange(role.entry_missed, false)) missed_.push_back({intent.role, intent.product, 0, closed_at, false, {}});
  const Advised* prediction =
      target_direction != 0 && damper_ && advice_ ? advice_->at(damper_->model, intent.product, closed_at) : nullptr;
  const std::optional<Ratio> confidence = prediction ? prediction->confidence_in(target_direction) : std::nullopt;
  if (confidence && *confidence < damper_->least) {
    role.entry_missed = true;
    ++(prediction->live ? counts_.withheld : counts_.would_withhold);
    missed_.push_back({intent.role, intent.product, target_direction, closed_at, prediction->live, prediction->by});
    if (prediction->live) make_flat(intent);
  }
  if (closed_at <= role.emitted_at || closed_at <= complete_until || intent.direction.value == role.emitted_direction)
    return false;
  if (confidence && prediction->live)
    intent.evidence.push_back(
        {"advice of " + damper_->model + " (" + std::string(prediction->by.text()) + ")", confidence->text()});
  role.emitted_direction = intent.direction.value;
  role.emitted_at = closed_at;
  return true;
}

// Whether the last emitted direction has diverged from the rules: it is neither flat nor their target.
bool Damping::astray(const std::string& name, int target_direction, std::int64_t closed_at) const {
  const Role role = this->role(name);
  return role.emitted_direction != 0 && role.emitted_direction != target_direction && closed_at > role.emitted_at;
}

ProgramPtr with_damper(ProgramPtr program, const std::optional<StrategyDamper>& damper) {
  if (program->damper == damper) return program;
  auto other = std::make_shared<Program>(*program);
  other->damper = damper;
  return other;
}

}  // namespace tally::strategy
