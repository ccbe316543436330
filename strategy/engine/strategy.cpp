#include "strategy/engine/strategy.hpp"

#include <algorithm>
#include <cmath>

#include "strategy/engine/compile.hpp"
#include "strategy/engine/intent.hpp"
#include "strategy/engine/readings.hpp"
#include "messages/assert.hpp"

namespace tally {

using strategy::Evaluated;
using strategy::Program;
using strategy::RoleProgram;
using strategy::Routine;

namespace {

const StrategyBinding* binding_of(const std::vector<StrategyBinding>& bindings, std::string_view role) {
  const auto found = std::find_if(bindings.begin(), bindings.end(), [&](const StrategyBinding& b) { return b.role == role; });
  return found == bindings.end() ? nullptr : &*found;
}

}  // namespace

Strategy::Strategy(SignalSourceId name, std::string run_id) : name_(name), run_id_(std::move(run_id)) {}

std::optional<std::uint32_t> Strategy::role_named(std::string_view name) const {
  if (!program_) return std::nullopt;
  const auto& roles = program_->definition.roles;
  const auto found = std::find(roles.begin(), roles.end(), name);
  if (found == roles.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - roles.begin());
}

// ---- versions

std::optional<std::string> Strategy::objection_to(const Program& program, const std::vector<StrategyBinding>& bindings) const {
  const StrategyDefinition& next = program.definition;
  if (next.strategy != name_)
    return "the strategy is " + std::string(name_.text()) + ", not " + std::string(next.strategy.text());
  for (const std::string& role : next.roles)
    if (!binding_of(bindings, role)) return "role '" + role + "' is not bound to a product";
  for (std::uint32_t role = 0; role < roles_.size(); ++role) {
    if (roles_[role].direction == 0) continue;
    const std::string& held = program_->definition.roles[role];
    const StrategyBinding* binding = binding_of(bindings, held);
    const bool has_rules =
        std::any_of(next.rules.begin(), next.rules.end(), [&](const StrategyRules& r) { return r.role == held; });
    if (!has_rules || binding->product != roles_[role].product)
      return "role '" + held + "' is not flat, and the new version " +
             (has_rules ? "binds it to another product" : "has no rules for it");
  }
  return std::nullopt;
}

StrategyVersionAdopted Strategy::adoption_of(const Program& program, std::vector<StrategyBinding> bindings) const {
  TALLY_ASSERT(between_moments());
  if (const auto objection = objection_to(program, bindings)) throw std::invalid_argument(*objection);
  return {name_, version_ + 1, program.params_hash, program.definition, std::move(bindings), Time{moment_}, program.damper};
}

void Strategy::adopt(const StrategyVersionAdopted& version, std::span<const AnchorBar> warm_up) {
  if (version.version <= version_) return;
  end_moment();  // when the tape is taken again: where the next bar ended it and was none itself
  strategy::ProgramPtr program = strategy::compile(version.definition);
  std::vector<Role> roles(program->roles.size());
  for (std::uint32_t i = 0; i < roles.size(); ++i) {
    if (const auto before = role_named(program->definition.roles[i])) roles[i] = roles_[*before];
    roles[i].last_bar = INT64_MIN;
    const StrategyBinding* binding = binding_of(version.bindings, program->definition.roles[i]);
    if (binding) roles[i].product = binding->product;
  }
  version_ = version.version;
  program_ = std::move(program);
  roles_ = std::move(roles);
  memory_.emplace(program_);
  columns_.reset();
  rate_.limit_to(program_->definition.rate_limit);
  all_roles_ = static_cast<std::uint32_t>((std::uint64_t{1} << roles_.size()) - 1);
  present_ = 0;
  if (version.damper && !damping_) begin_damping();
  if (damping_) damping_->damp_by(version.damper);
  quiet_until_ = version.after.ns;
  moment_ = INT64_MIN;
  for (const AnchorBar& bar : warm_up)
    if (bar.closed_at <= version.after.ns) advance({&bar, 1});
  end_moment();
  moment_ = version.after.ns;
}

// ---- what is journaled

StrategySwitched Strategy::switching_of(const IdempotencyKey& key, OperatorId by, bool running) const {
  return {key, by, name_, running, Time{between_moments() ? moment_ : moment_ - 1}};
}

void Strategy::record(const StrategySwitched& switched) {
  if (!between_moments() && moment_ <= switched.after.ns) end_moment();  // only when the tape is taken again, as in adopt
  running_ = switched.running;
}

void Strategy::heed(std::shared_ptr<const strategy::AdviceBook> advice, bool awaited) {
  advice_ = std::move(advice);
  if (awaited) begin_damping();
}

void Strategy::begin_damping() {
  damping_.emplace(advice_);
  for (std::size_t i = 0; i < roles_.size(); ++i)
    damping_->begin(program_->definition.roles[i], roles_[i].direction, roles_[i].said_at);
}

void Strategy::record(const StrategyIntent& said) {
  if (damping_) return damping_->record(said);  // its rules say again what they wished for when the tape is taken again
  const auto index = role_named(said.role);
  if (!index || said.anchor_closed_at.ns <= roles_[*index].said_at) return;
  roles_[*index].direction = said.direction.value;
  roles_[*index].said_at = said.anchor_closed_at.ns;
  if (said.direction.value != 0) rate_.count(said.anchor_closed_at.ns);
}

void Strategy::advise(std::string_view name, std::optional<double> value) {
  if (memory_) memory_->advise(name, value);
}

// ---- bars

std::size_t Strategy::advance(std::span<const AnchorBar> bars) {
  forget_words();
  std::size_t taken = 0;
  while (taken < bars.size() && said_ == 0) {
    const AnchorBar& bar = bars[taken];
    if (!between_moments() && bar.closed_at > moment_) {
      judge_moment();
      if (said_ != 0) break;
    }
    take(bar);
    ++taken;
    if (moment_is_full()) judge_moment();
  }
  drop_spare_words();
  return taken;
}

void Strategy::end_moment() {
  forget_words();
  if (!between_moments()) judge_moment();
  drop_spare_words();
}

void Strategy::forget_words() {
  intents_.clear();
  said_ = 0;
}

void Strategy::drop_spare_words() { intents_.resize(said_); }

void Strategy::take(const AnchorBar& bar) {
  if (bar.role >= roles_.size())
    throw std::invalid_argument("received a bar for unknown role " + std::to_string(bar.role));
  Role& role = roles_[bar.role];
  if (bar.closed_at < moment_ || bar.closed_at <= role.last_bar || (between_moments() && bar.closed_at == moment_)) {
    ++counts_.late_bars;
    return;
  }
  if (!std::isfinite(bar.bar.open + bar.bar.high + bar.bar.low + bar.bar.close + bar.bar.volume)) {
    ++counts_.bars_without_price;
    return;
  }
  moment_ = bar.closed_at;
  role.last_bar = bar.closed_at;
  present_ |= 1u << bar.role;
  memory_->take(bar.role, bar.closed_at, bar.bar);
}

void Strategy::judge_moment() {
  for (const RoleProgram& rules : program_->roles)
    if (rules.judged && (rules.roles_read & ~present_) == 0) judge(rules);
  present_ = 0;
}

void Strategy::judge(const RoleProgram& rules) {
  bool known = true;
  // All of them, in every moment: crossings remember the moment before.
  const auto holds = [&](const Routine& routine, int bit) {
    if (!routine) return 0;
    const Evaluated evaluated = memory_->evaluate(routine);
    known = known && evaluated.known;
    return evaluated.value != 0 ? bit : 0;
  };
  const int holding = holds(rules.long_when, strategy::long_holds) + holds(rules.short_when, strategy::short_holds) +
                      holds(rules.exit_when, strategy::exit_holds) + holds(rules.flat_when, strategy::flat_holds);
  if (!known) return;
  if (const auto wish = wish_of(rules, holding)) return say(rules, *wish);
  const int wanted = roles_[rules.role].direction;
  if (damping_ && moment_ > quiet_until_ && damping_->astray(program_->definition.roles[rules.role], wanted, moment_))
    say(rules, {0, "flat", &rules.flat_when});
}

std::optional<Strategy::Wish> Strategy::wish_of(const RoleProgram& rules, int holding) const {
  const Role& role = roles_[rules.role];
  if (moment_ <= role.said_at || moment_ <= quiet_until_) return std::nullopt;
  const int sides = holding & (strategy::long_holds | strategy::short_holds);
  Wish wish{role.direction, "", nullptr};
  if (holding & strategy::flat_holds) wish = {0, "flat", &rules.flat_when};
  else if (sides == strategy::long_holds) wish = {1, "long", &rules.long_when};
  else if (sides == strategy::short_holds) wish = {-1, "short", &rules.short_when};
  else if (holding & strategy::exit_holds) wish = {0, "exit", &rules.exit_when};
  return wish.direction == role.direction ? std::nullopt : std::optional(wish);
}

Evaluated Strategy::evaluate(const Routine& routine, Place column) {
  return column ? columns_->evaluate(*memory_, routine, *column) : memory_->evaluate(routine);
}

void Strategy::say(const RoleProgram& rules, const Wish& wish, Place column) {
  Role& role = roles_[rules.role];
  int wished = wish.direction;
  std::optional<Ratio> stop_loss_ratio;
  if (wished != 0) {
    if (rules.stop_loss_ratio) {
      const Evaluated stop = evaluate(rules.stop_loss_ratio, column);
      if (stop.known) stop_loss_ratio = strategy::stop_loss_ratio_of(stop.value);
    }
    std::uint64_t* withheld = nullptr;
    if (!running_) withheld = &counts_.withheld_switched_off;
    else if (rules.stop_loss_ratio && !stop_loss_ratio) withheld = &counts_.withheld_stop;
    else if (!rate_.allows(moment_)) withheld = &counts_.withheld_rate_limit;
    if (withheld) {
      ++*withheld;
      if (role.direction == 0) return;
      wished = 0;
      stop_loss_ratio.reset();
    }
  }
  // Every part is written anew: it may be the memory of an earlier one.
  StrategyIntent& intent = said_ < intents_.size() ? intents_[said_] : intents_.emplace_back();
  intent.size_hint.reset();
  intent.confidence.reset();
  if (wished != 0) {
    const Evaluated size = rules.size_hint ? evaluate(rules.size_hint, column) : Evaluated{};
    const Evaluated confidence = rules.confidence ? evaluate(rules.confidence, column) : Evaluated{};
    if (size.known) intent.size_hint = strategy::size_hint_of(size.value);
    if (confidence.known) intent.confidence = strategy::confidence_of(confidence.value);
    rate_.count(moment_);
  }
  role.direction = static_cast<std::int8_t>(wished);
  role.said_at = moment_;
  intent.strategy = name_;
  intent.version = version_;
  intent.params_hash = program_->params_hash;
  strategy::make_say(intent.role, program_->definition.roles[rules.role]);
  intent.product = role.product;
  intent.anchor_closed_at = Time{moment_};
  intent.direction = Direction{role.direction};
  strategy::make_say(intent.rule, wish.rule);
  if (!explains_) intent.evidence.clear();
  else if (column) columns_->read_into(intent.evidence, *memory_, *wish.reason, *column);
  else memory_->read_into(intent.evidence, *wish.reason);
  intent.stop_loss_ratio = stop_loss_ratio;
  strategy::make_say(intent.run_id, run_id_);
  intent.tape.reset();
  if (!damping_ || damping_->lets(intent)) ++said_;
}

// ---- state

std::string Strategy::mark() const {
  return (damping_ ? "damped strategy.v1 " : "strategy.v1 ") + std::string(name_.text()) + ' ' + std::to_string(version_) + ' ' +
         program_->definition_hash + '\n';
}

template <class Self, class Visitor>
void Strategy::fields(Self& self, Visitor& visit) {
  auto& counts = self.counts_;
  visit(self.running_, self.moment_, self.quiet_until_, self.present_, counts.withheld_switched_off, counts.withheld_rate_limit,
        counts.withheld_stop, counts.late_bars, counts.bars_without_price);
  for (auto& role : self.roles_) visit(role.direction, role.said_at, role.last_bar);
  visit(self.rate_, *self.memory_);
  if (self.damping_) strategy::Damping::fields(*self.damping_, *self.program_, visit);
}

std::string Strategy::checkpoint() const {
  indicators::StateWriter state;
  fields(*this, state);
  return mark() + state.take();
}

void Strategy::resume(std::string_view bytes) {
  if (!damping_ && bytes.starts_with("damped ")) begin_damping();
  const std::string own = mark();
  if (!bytes.starts_with(own))
    throw indicators::StateError("the saved state is not a checkpoint of " + own.substr(0, own.size() - 1));
  indicators::StateReader state(bytes.substr(own.size()));
  fields(*this, state);
  state.finish();
}

}  // namespace tally
