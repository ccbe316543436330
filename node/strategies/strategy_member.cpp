#include "node/strategies/strategy_member.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "node/strategies/strategy_file_source.hpp"
#include "strategy/engine/contract_role.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

constexpr std::int64_t end_of_time = INT64_MAX;

Time after_of(const Message& fact) {
  if (const auto* switched = get_if<StrategySwitched>(&fact)) return switched->after;
  if (const auto* positions = get_if<StrategyCheckpointed>(&fact)) return positions->through;
  return std::get<StrategyVersionAdopted>(fact).after;
}

// Starts the version's program once, to record its interpreter and packages. Returns why it does not start.
strategy::EvaluatorFailure add_runtime(StrategyVersionAdopted& version, const strategy::Program& program,
                                       const strategy::EvaluatorFactory& make_evaluator) {
  if (!program.extensions.program) return std::nullopt;
  const auto evaluator = make_evaluator(program);
  if (!evaluator) return "its files changed while they were being loaded";
  if (auto failure = evaluator->start({})) return failure;
  version.extensions->program->runtime = evaluator->runtime();
  return std::nullopt;
}

bool has_same_bars(const StrategyVersionAdopted& a, const StrategyVersionAdopted& b) {
  return a.definition.anchor == b.definition.anchor && a.definition.zone == b.definition.zone;
}

}  // namespace

StrategyMember::StrategyMember(const StrategySetting& setting, std::shared_ptr<const strategy::AdviceBook> advice, bool live)
    : StrategyMember(setting, std::move(advice), live, evaluator_factory(setting)) {}

StrategyMember::StrategyMember(const StrategySetting& setting, std::shared_ptr<const strategy::AdviceBook> advice, bool live,
                               strategy::EvaluatorFactory make_evaluator)
    : watch_(setting.file, setting.parameters, setting.bind),
      file_(setting.file),
      make_evaluator_(std::move(make_evaluator)),
      bind_(setting.bind),
      name_(watch_.program()->definition.strategy),
      advice_(std::move(advice)),
      strategy_(name_),
      live_(live) {
  forget();
  for (const std::string& role : watch_.program()->definition.roles)
    if (std::none_of(bind_.begin(), bind_.end(), [&](const StrategyBinding& bound) { return bound.role == role; }))
      throw std::invalid_argument(file_ + ": role '" + role + "' is not bound to a product. Add it under bind");
}

// ---- from what was recorded to where it was

void StrategyMember::forget() {
  strategy_ = Strategy(name_);
  strategy_.heed(advice_);
  strategy_.evaluate_with(make_evaluator_, watch_.program()->directory);
  state_ = {};
  supply_.clear();
  resumed_at_ = repeats_until_ = Time{INT64_MIN};
  builder_ = {};
  missed_ = {};
  first_.reset();
  running_.reset();
  to_come_.clear();
  began_after_ = Time{INT64_MIN};
  recorded_.clear();
  next_ = nullptr;
  switch_keys_.clear();
  late_openings = other_bars = 0;
}

void StrategyMember::restore(const StrategyCheckpoint::Member& kept) {
  strategy_.adopt(kept.version);
  strategy_.resume(kept.state);
  builder_.adopt(kept.version);
  builder_.resume(kept.unfinished);
  missed_ = MissedTrades::resumed(kept.missed);
  set_running(kept.version);
  if (kept.live) state_ = *kept.live;
  else if (const strategy::ProgramRun* run = strategy_.program_run())
    state_.steps = run->steps().value_or(kept.version.extensions->program->lookback);
  began_after_ = kept.began_after;
  late_openings = kept.late_openings;
  other_bars = kept.other_bars;
  switch_keys_.insert(kept.switch_keys.begin(), kept.switch_keys.end());
}

StrategyCheckpoint::Member StrategyMember::checkpoint() const {
  return {*running_,
          strategy_.checkpoint(),
          began_after_,
          late_openings,
          other_bars,
          {switch_keys_.begin(), switch_keys_.end()},
          missed_.checkpoint(),
          builder_.checkpoint(),
          state_};
}

void StrategyMember::take_fact(const Message& fact) {
  if (const auto* version = get_if<StrategyVersionAdopted>(&fact)) {
    if (version->version <= strategy_.version()) return;
    if (version->version == 1) first_ = *version;
    else to_come_.insert(to_come_.begin(), fact);
  } else if (const auto* switched = get_if<StrategySwitched>(&fact)) {
    if (switch_keys_.insert(std::string(switched->key.text())).second) to_come_.insert(to_come_.begin(), fact);
  } else if (const auto* intent = get_if<StrategyIntent>(&fact); intent && !is_step(*intent)) {
    recorded_.push_back(*intent);
    strategy_.record(*intent);
  } else if (const auto* positions = get_if<StrategyCheckpointed>(&fact)) {
    to_come_.insert(to_come_.begin(), fact);
    strategy_.expect_positions(positions->through);
  }
}

void StrategyMember::take_signal(const SendSignal& signal) {
  const auto is_underlying = [&](const StrategyBinding& bound) { return strategy::is_contract_of(bound.product, signal.product); };
  if (signal.direction.value == 0) state_.signalled.erase(signal.product);
  else if (std::ranges::none_of(bind_, is_underlying)) state_.signalled[signal.product] = signal.direction;
}

std::vector<const StrategyVersionAdopted*> StrategyMember::recorded_versions() const {
  std::vector<const StrategyVersionAdopted*> versions;
  for (const Message& fact : to_come_)
    if (const auto* version = get_if<StrategyVersionAdopted>(&fact)) versions.push_back(version);
  if (first_ && !running_) versions.push_back(&*first_);
  return versions;
}

void StrategyMember::resume_by_time(Time repeats_until) {
  resumed_at_ = std::max(state_.last_bar, Time{strategy_.moment()});
  repeats_until_ = std::max(resumed_at_, repeats_until);
}

StrategyVersionAdopted StrategyMember::first_version(Time after) const {
  StrategyVersionAdopted first = strategy_.adoption_of(*watch_.program(), bind_);
  first.after = after;
  add_runtime(first, *watch_.program(), make_evaluator_);  // the supervisor reports a program that does not start
  return first;
}

std::optional<StrategyVersionAdopted> StrategyMember::replacement_version() const {
  const strategy::Program& filed = *watch_.program();
  if (!strategy_.program_run() || !filed.extensions.program || !recorded_versions().empty()) return std::nullopt;
  if (filed.extensions.program->hash == running_->extensions->program->hash) return std::nullopt;
  if (!strategy_.between_moments() || strategy_.objection_to(filed, bind_)) return std::nullopt;
  StrategyVersionAdopted version = strategy_.adoption_of(filed, bind_);
  version.after = evaluated_through();
  for (const Message& fact : to_come_) version.after = std::max(version.after, after_of(fact));
  for (const StrategyIntent& intent : recorded_) version.after = std::max(version.after, intent.anchor_closed_at);
  return add_runtime(version, filed, make_evaluator_) ? std::nullopt : std::optional(version);
}

// Said in a contract, for a role that is bound to its underlying: the strategy itself said nothing then.
bool StrategyMember::is_step(const StrategyIntent& intent) const {
  return std::any_of(bind_.begin(), bind_.end(), [&](const StrategyBinding& bound) {
    return bound.role == intent.role && strategy::is_contract_of(bound.product, intent.product);
  });
}

bool StrategyMember::overtaken() const {
  return (awaits_damper() && !strategy_.damping()) || std::any_of(to_come_.begin(), to_come_.end(), [&](const Message& fact) {
           return std::holds_alternative<StrategyVersionAdopted>(fact) && after_of(fact).ns < strategy_.moment();
         });
}

// A version to come has a damper: what was recorded since is not all that the rules wished for.
bool StrategyMember::awaits_damper() const {
  return std::any_of(to_come_.begin(), to_come_.end(), [](const Message& fact) {
    const auto* version = get_if<StrategyVersionAdopted>(&fact);
    return version && version->damper;
  });
}

void StrategyMember::start(const Learn& learn) {
  if (running_) return;
  if (awaits_damper() || (first_ && first_->damper)) strategy_.heed(advice_, true);
  if (first_) adopt(*first_, learn);
}

void StrategyMember::adopt(const StrategyVersionAdopted& version, const Learn& learn) {
  const WarmUpBars history = learn(version);
  AnchorBuilder fresh;
  const std::vector<AnchorBar> bars = history.anchors(version, fresh);
  strategy_.adopt(version, bars);
  if (running_ && has_same_bars(*running_, version)) builder_.adopt(version);
  else builder_ = std::move(fresh);
  set_running(version);
  state_.steps = count_time_steps(bars);
  state_.adjusted_at = history.adjusted_at;
  if (version.version == 1) began_after_ = version.after;
  if (live_ && version.after <= began_after_) strategy_.continue_warm_up();
  for (const StrategyIntent& intent : recorded_) strategy_.record(intent);
}

void StrategyMember::set_running(const StrategyVersionAdopted& version) {
  std::map<ProductId, BarSupply> supply;
  for (std::uint32_t role = 0; role < version.definition.roles.size(); ++role) {
    const ProductId product = strategy_.product(role);
    const bool continues = supply_.contains(product) && has_same_bars(*running_, version);
    supply[product] = continues ? supply_[product] : BarSupply{version.after};
  }
  supply_ = std::move(supply);
  running_ = version;
  needs_ = strategy::history_needs(*strategy_.program());
}

bool StrategyMember::warm_up_again(const WarmUpBars& history) {
  StrategyVersionAdopted version = *running_;
  version.after = evaluated_through();
  AnchorBuilder fresh;
  const std::vector<AnchorBar> bars = history.anchors(version, fresh);
  std::uint64_t had = 0;
  for (std::uint32_t role = 0; role < version.definition.roles.size(); ++role) had += strategy_.bars_in(role);
  if (strategy_.program_run() ? count_time_steps(bars) <= state_.steps : bars.size() <= had) return false;
  strategy_.warm_up_again(version, bars);
  if (live_ && version.after <= began_after_) strategy_.continue_warm_up();
  state_.steps = count_time_steps(bars);
  state_.adjusted_at = history.adjusted_at;
  return true;
}

bool StrategyMember::file_differs() const { return !is_version_of(*running_, *watch_.program(), bind_); }

void StrategyMember::caught_up(bool as_filed, const Learn& learn, const Record& record) {
  take_due(end_of_time, learn);  // what no bar came after
  recorded_.clear();
  if (!file_differs()) return;
  if (as_filed) next_ = watch_.program();
  else mistakes_ = {file_ + ": differs from the running version " + std::to_string(running_->version) +
                    ". Run tally strategy reload to load the file"};
  if (!live_) between_bars(learn, record);
}

// ---- at work

// Switches and versions that were recorded before a bar of that close came.
void StrategyMember::take_due(std::int64_t closed_at, const Learn& learn) {
  while (!to_come_.empty() && closed_at > after_of(to_come_.back()).ns) {
    const Message& fact = to_come_.back();
    if (const auto* switched = get_if<StrategySwitched>(&fact)) strategy_.record(*switched);
    else if (const auto* saved = get_if<StrategyCheckpointed>(&fact))
      strategy_.restore_positions(saved->positions, saved->through);
    else adopt(std::get<StrategyVersionAdopted>(fact), learn);
    to_come_.pop_back();
  }
}

std::optional<StrategyVersionAdopted> StrategyMember::next_version() {
  if (!next_ || !to_come_.empty() || !strategy_.between_moments()) return std::nullopt;
  if (const auto objection = strategy_.objection_to(*next_, bind_)) {
    mistakes_ = {file_ + ": " + *objection};
    next_ = nullptr;
    return std::nullopt;
  }
  StrategyVersionAdopted version = strategy_.adoption_of(*next_, bind_);
  // With another anchor, the parts of the unfinished anchor bar belong to the warm-up.
  version.after = has_same_bars(*running_, version) ? evaluated_through() : last_bar();
  return version;
}

void StrategyMember::between_bars(const Learn& learn, const Record& record) {
  auto version = next_version();
  if (!version) return;
  if (const auto failure = add_runtime(*version, *next_, make_evaluator_)) {
    mistakes_ = {file_ + ": the program does not start: " + *failure};
    spdlog::warn("strategy {} keeps running its previous version: {}", name_.text(), mistakes_.front());
  } else {
    WarmUpBars history = learn(*version);  // before it is recorded: a tape may be out of reach
    record(*version);
    adopt(*version, [&](const StrategyVersionAdopted&) { return std::move(history); });
    mistakes_.clear();
    spdlog::info("strategy {} is now at version {}", name_.text(), version->version);
  }
  next_ = nullptr;
}

// Another interpreter or other packages make it another version.
std::vector<StrategyIntent> StrategyMember::supervise(std::int64_t steady_ms) {
  const strategy::ProgramRun* const run = strategy_.program_run();
  if (live_ && next_ && run && !run->is_running() && !run->failure() && strategy_.between_moments()) return {};  // it is replaced
  std::vector<StrategyIntent> intents = supervisor_.supervise(strategy_, steady_ms);
  if (run && run->is_running() && !next_ && mistakes_.empty() && run->runtime() != running_->extensions->program->runtime &&
      !file_differs() && std::exchange(other_runtime_, run->runtime()) != run->runtime())
    next_ = watch_.program();
  return intents;
}

const StrategyDamper* StrategyMember::damper_of(ProductId product) const {
  const auto means = [&](const StrategyBinding& bound) { return bound.product == product; };
  return damper() && std::any_of(running_->bindings.begin(), running_->bindings.end(), means) ? damper() : nullptr;
}

StrategySwitched StrategyMember::switching(const IdempotencyKey& key, OperatorId by, bool running) const {
  if (strategy_.version() == 0) return {key, by, name_, running, Time{INT64_MIN}};  // not read so far: before whatever comes
  return strategy_.switching_of(key, by, running);
}

void StrategyMember::switched(const StrategySwitched& fact) {
  switch_keys_.insert(std::string(fact.key.text()));
  strategy_.record(fact);
}

void StrategyMember::poll(bool as_filed) {
  if (auto change = watch_.poll()) {
    mistakes_ = std::move(change->mistakes);
    if (change->program && change->program->definition.strategy != name_)
      mistakes_ = {file_ + ": the strategy name changed to '" + std::string(change->program->definition.strategy.text()) +
                   "' from '" + std::string(name_.text()) + "'"};
    if (mistakes_.empty()) next_ = change->program;
    for (const std::string& mistake : mistakes_)
      spdlog::warn("strategy {} keeps running its previous version: {}", name_.text(), mistake);
  } else if (as_filed && running_ && file_differs() && watch_.program()->definition.strategy == name_) {
    next_ = watch_.program();
  }
}

std::vector<std::pair<StrategyBinding, Direction>> StrategyMember::roles() const {
  std::vector<std::pair<StrategyBinding, Direction>> all;
  if (!running_) return all;
  const auto& roles = strategy_.program()->definition.roles;
  for (std::uint32_t role = 0; role < roles.size(); ++role)
    for (const StrategyBinding& bound : running_->bindings)
      if (bound.role == roles[role]) all.emplace_back(bound, direction(role));
  return all;
}

Direction StrategyMember::direction(std::uint32_t role) const {
  const strategy::Damping* const damping = strategy_.damping();
  return damping ? Direction{damping->said(running_->definition.roles[role])} : strategy_.direction(role);
}

Time StrategyMember::actions_until() const {
  if (strategy_.moment() == INT64_MIN) return state_.adjusted_at;
  return std::max(state_.adjusted_at, Time{strategy_.moment() - std::min(anchor_ns(), ns_per_day) / 2 - 1});
}

bool StrategyMember::is_between_steps() const {
  return strategy_.between_moments() && (!strategy_.program_run() || strategy_.program_run()->waiting() == 0);
}

bool StrategyMember::was_adjusted_for(const strategy::CorporateAction& action) const {
  return action.is_split() && action.at <= state_.adjusted_at && supply_.contains(action.product);
}

std::optional<Time> StrategyMember::oldest_entry() const {
  std::optional<Time> oldest;
  // Before the replay, only the journal knows the positions.
  std::map<std::pair<std::string, ProductId>, const StrategyIntent*> last_of_role;
  for (const StrategyIntent& intent : recorded_) last_of_role[{strategy::original_role(intent.role), intent.product}] = &intent;
  for (const auto& [role, last] : last_of_role)
    if (last->direction.value != 0) oldest = std::min(oldest.value_or(last->anchor_closed_at), last->anchor_closed_at);
  for (const StrategyPosition& position : strategy_.positions())
    if (position.direction.value != 0) oldest = std::min(oldest.value_or(position.changed_at), position.changed_at);
  return oldest;
}

}  // namespace tally
