#include "strategy/engine/strategy.hpp"

#include <algorithm>
#include <cmath>

#include "strategy/engine/compile.hpp"
#include "strategy/engine/intent.hpp"
#include "strategy/engine/readings.hpp"
#include "strategy/engine/role_copies.hpp"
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

std::optional<std::uint32_t> Strategy::role_for(const std::string& name, ProductId product) const {
  return program_ ? strategy::continued_role(program_->definition.roles, bindings_, name, product) : std::nullopt;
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
    const auto kept = strategy::continued_role(next.roles, bindings, held, roles_[role].product);
    const bool has_rules = kept && program.roles[*kept].judged;
    if (!has_rules || binding_of(bindings, next.roles[*kept])->product != roles_[role].product)
      return "role '" + held + "' is not flat, and the new version " +
             (has_rules ? "binds it to another product" : "has no rules for it");
  }
  return std::nullopt;
}

StrategyVersionAdopted Strategy::adoption_of(const Program& program, std::vector<StrategyBinding> bindings) const {
  TALLY_ASSERT(between_moments());
  if (const auto objection = objection_to(program, bindings)) throw std::invalid_argument(*objection);
  Boxed<StrategyExtensions> extensions;
  if (program.extensions != StrategyExtensions{}) extensions = program.extensions;
  return {name_,         version_ + 1,   program.params_hash, program.definition, std::move(bindings),
          Time{moment_}, program.damper, extensions};
}

void Strategy::adopt(const StrategyVersionAdopted& version, std::span<const AnchorBar> warm_up) {
  if (version.version <= version_) return;
  end_moment();  // when the tape is taken again: where the next bar ended it and was none itself
  strategy::ProgramPtr program = strategy::compile(version);
  if (program->extensions.program && !evaluators_)
    throw std::invalid_argument("strategy '" + std::string(name_.text()) +
                                "' is a program, and this command supports only rules");
  std::vector<Role> roles(program->roles.size());
  for (std::uint32_t i = 0; i < roles.size(); ++i) {
    const std::string& name = program->definition.roles[i];
    const StrategyBinding* binding = binding_of(version.bindings, name);
    const auto before = role_for(name, binding ? binding->product : ProductId{});
    if (before) roles[i] = roles_[*before];
    if (before && damping_) damping_->rename(program_->definition.roles[*before], name);
    roles[i].last_bar = INT64_MIN;
    roles[i].overruled = {};
    if (strategy::is_copy(name) && !roles[i].rate) roles[i].rate = before ? rate_ : strategy::RateLimiter{};
    if (!strategy::is_copy(name) && roles[i].rate) {
      rate_ = *roles[i].rate;
      roles[i].rate.reset();
    }
    if (roles[i].rate) roles[i].rate->limit_to(program->definition.rate_limit);
    if (binding) roles[i].product = binding->product;
  }
  carry_positions(*program, roles, version.after);
  version_ = version.version;
  program_ = std::move(program);
  roles_ = std::move(roles);
  bindings_ = version.bindings;
  memory_.emplace(program_, indicator_source_);
  columns_.reset();
  warnings_.clear();
  late_exit_ = strategy::LateExit::of(program_);
  watches_exits_ = std::ranges::any_of(program_->roles, [](const RoleProgram& rules) { return bool(rules.exit_when); });
  rate_.limit_to(program_->definition.rate_limit);
  run_.reset();
  if (program_->extensions.program) run_.emplace(program_, evaluators_);
  diverged_at_ = INT64_MIN;
  seek_actions();
  present_ = 0;
  if (version.damper && !damping_) begin_damping();
  if (damping_) damping_->damp_by(version.damper);
  quiet_until_ = version.after.ns;
  moment_ = INT64_MIN;
  batches_ = true;
  for (const AnchorBar& bar : warm_up)
    if (bar.closed_at <= version.after.ns) advance({&bar, 1});
  end_moment();
  batches_ = false;
  moment_ = version.after.ns;
}

// ---- what is journaled

StrategySwitched Strategy::switching_of(const IdempotencyKey& key, OperatorId by, bool running) const {
  return {key, by, name_, running, Time{between_moments() ? moment_ : moment_ - 1}};
}

void Strategy::record(const StrategySwitched& switched) {
  if (!between_moments() && moment_ <= switched.after.ns) end_moment();  // only when the tape is taken again, as in adopt
  running_ = switched.running;
  if (running_) diverged_at_ = INT64_MIN;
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
  const auto index = role_for(said.role, said.product);
  if (!index) return;
  const bool by_exit = strategy::word_among<strategy::Exit>(strategy::exit_names, said.rule).has_value();
  if (!positions_.empty() && positions_[*index].expect({said.anchor_closed_at.ns, said.direction.value, by_exit}))
    recorded_until_ = std::max(recorded_until_, said.anchor_closed_at.ns);
  if (said.anchor_closed_at.ns <= roles_[*index].said_at) return;
  roles_[*index].direction = said.direction.value;
  roles_[*index].said_at = said.anchor_closed_at.ns;
  if (said.direction.value != 0) rate_of(*index).count(said.anchor_closed_at.ns);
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

void Strategy::drop_spare_words() {
  intents_.resize(said_);
  put_exits_first();
}

void Strategy::put_exits_first() {
  if (!program_ || !program_->exits_first || said_ < 2) return;
  const auto order = [](const StrategyIntent& intent) { return std::pair(intent.anchor_closed_at, intent.direction.value != 0); };
  std::ranges::stable_sort(std::span(intents_).first(said_), {}, order);
}

void Strategy::take(const AnchorBar& bar) {
  if (bar.role >= roles_.size())
    throw std::invalid_argument("received a bar for unknown role " + std::to_string(bar.role));
  if (is_late(bar)) {
    ++counts_.late_bars;
    return;
  }
  if (!std::isfinite(bar.bar.open + bar.bar.high + bar.bar.low + bar.bar.close + bar.bar.volume)) {
    ++counts_.bars_without_price;
    return;
  }
  if (bar.closed_at > next_action_due_) apply_actions(bar.closed_at);
  moment_ = bar.closed_at;
  ++present_;
  remember(bar);
}

void Strategy::remember(const AnchorBar& bar) {
  roles_[bar.role].last_bar = bar.closed_at;
  if (run_) return run_->add(bar.role, bar.bar);
  memory_->take(bar.role, bar.closed_at, bar.bar);
  if (positions_.empty() || bar.closed_at <= positions_[bar.role].seen_at) return;
  positions_[bar.role].seen_at = bar.closed_at;
  positions_[bar.role].see(strategy::price_units_of(bar.bar.close));
}

void Strategy::judge_moment() {
  present_ = 0;
  if (!run_) {
    positions_.empty() ? judge_rules() : judge_with_positions();
    if (!late_exit_) return;
    if (auto warning = late_exit_->take(moment_)) late_exit_.reset(), warn(std::move(*warning));
    return;
  }
  run_->end_step(moment_);
  if (!batches_ || run_->has_full_batch()) take_signals();
}

void Strategy::judge_rules() {
  for (const RoleProgram& rules : program_->roles)
    if (rules.judged && ((roles_[rules.role].last_bar == moment_ && has_bars_for(rules)) || bridges_missing_bars(rules)))
      if (const auto holding = holding_of(rules)) {
        if (*holding != 0 || damping_) decide(rules, holding, std::nullopt);
        if (watches_exits_) watch_exit(rules, *holding, moment_);
      }
}

bool Strategy::has_bars_for(const RoleProgram& rules) const {
  return std::ranges::all_of(rules.others_read, [&](std::uint32_t role) { return roles_[role].last_bar == moment_; });
}

std::optional<int> Strategy::holding_of(const RoleProgram& rules) {
  // Only a damper distinguishes rules that are false from rules that are unknown.
  if (rules.guard && !damping_ && memory_->is_zero(*rules.guard)) return 0;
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
  return known ? std::optional(without_blind_entries(rules, holding)) : std::nullopt;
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

bool Strategy::permits_entry(std::uint32_t role, bool has_valid_stop) {
  if (!running_ || diverged_at()) ++counts_.withheld_switched_off;
  else if (!has_valid_stop) {
    ++counts_.withheld_stop;
    if (roles_[role].direction != 0) warn(strategy::withheld_reversal_warning(program_->definition.roles[role], moment_));
  } else if (!rate_of(role).allows(moment_)) ++counts_.withheld_rate_limit;
  else return true;
  return false;
}

// Every part is written anew: it may be the memory of an earlier one.
StrategyIntent& Strategy::begin_intent(std::uint32_t role, int direction, std::string_view rule) {
  if (direction != 0) rate_of(role).count(moment_);
  roles_[role].direction = static_cast<std::int8_t>(direction);
  roles_[role].said_at = moment_;
  StrategyIntent& intent = said_ < intents_.size() ? intents_[said_] : intents_.emplace_back();
  intent.strategy = name_;
  intent.version = version_;
  intent.params_hash = program_->params_hash;
  strategy::assign_if_different(intent.role, program_->definition.roles[role]);
  intent.product = roles_[role].product;
  intent.anchor_closed_at = Time{moment_};
  intent.direction = Direction{roles_[role].direction};
  strategy::assign_if_different(intent.rule, rule);
  intent.stop_loss_ratio.reset();
  intent.size_hint.reset();
  intent.confidence.reset();
  strategy::assign_if_different(intent.run_id, run_id_);
  intent.tape.reset();
  return intent;
}

void Strategy::say(const RoleProgram& rules, const Wish& wish, Place column) {
  const auto number = [&](const Routine& routine, const auto& convert) {
    const Evaluated evaluated = routine ? evaluate(routine, column) : Evaluated{};
    return evaluated.known ? convert(evaluated.value) : std::nullopt;
  };
  strategy::Position* const position = positions_.empty() ? nullptr : &positions_[rules.role];
  bool enters = wish.direction != 0;
  std::optional<Ratio> stop_loss_ratio;
  std::optional<strategy::ExitLevels> levels;
  if (enters) {
    stop_loss_ratio = number(rules.stop_loss_ratio, strategy::stop_loss_ratio_of);
    if (position) levels = exit_levels(rules, column);
    enters = permits_entry(rules.role, (!rules.stop_loss_ratio || stop_loss_ratio) && (!position || levels));
    if (!enters && roles_[rules.role].direction == 0) return;
  }
  if (!damping_ && moment_ <= complete_until_) return;
  StrategyIntent& intent = begin_intent(rules.role, enters ? wish.direction : 0, wish.rule);
  if (enters) {
    intent.stop_loss_ratio = stop_loss_ratio;
    intent.size_hint = number(rules.size_hint, strategy::size_hint_of);
    intent.confidence = number(rules.confidence, strategy::confidence_of);
  }
  if (!explains_) intent.evidence.clear();
  else if (!wish.reason) position->write_evidence(intent.evidence, *position->exit());
  else if (column) columns_->read_into(intent.evidence, *memory_, *wish.reason, *column);
  else memory_->read_into(intent.evidence, *wish.reason);
  if (position) position->change({moment_, intent.direction.value, !wish.reason});
  if (position && enters) position->levels = *levels, position->has_levels = true;
  if (!damping_ || damping_->lets(intent, complete_until_)) ++said_;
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
  for (auto& role : self.roles_)
    if (role.rate) visit(*role.rate);
  if (self.damping_) strategy::Damping::fields(*self.damping_, *self.program_, visit);
  for (auto& position : self.positions_) visit(position);
  if (!self.positions_.empty()) visit(self.recorded_until_, self.diverged_at_);
  if (!self.run_) return;
  if constexpr (Visitor::reads) self.run_->read_state(visit);
  else self.run_->write_state(visit);
}

std::string Strategy::checkpoint() const {
  indicators::StateWriter state;
  fields(*this, state);
  return mark() + state.take();
}

void Strategy::resume(std::string_view bytes) {
  if (!program_) throw indicators::StateError("the saved state belongs to no version of the strategy");
  if (!damping_ && bytes.starts_with("damped ")) begin_damping();
  const std::string own = mark();
  if (!bytes.starts_with(own))
    throw indicators::StateError("the saved state is not a checkpoint of " + own.substr(0, own.size() - 1));
  indicators::StateReader state(bytes.substr(own.size()));
  fields(*this, state);
  state.finish();
  if (present_ != 0)  // earlier releases saved a bit for each role
    present_ = static_cast<std::uint32_t>(std::ranges::count(roles_, moment_, &Role::last_bar));
  seek_actions();
}

}  // namespace tally
