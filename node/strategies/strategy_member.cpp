#include "node/strategies/strategy_member.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "node/programs/child_evaluator.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally {
namespace {

constexpr std::int64_t end_of_time = INT64_MAX;

Time after_of(const Message& fact) {
  if (const auto* switched = std::get_if<StrategySwitched>(&fact)) return switched->after;
  return std::get<StrategyVersionAdopted>(fact).after;
}

// Starts the version's program once, to record its interpreter and packages. Returns why it does not start.
strategy::EvaluatorFailure add_runtime(StrategyVersionAdopted& version, const strategy::Program& program) {
  if (!program.extensions.program) return std::nullopt;
  const auto evaluator = make_child_evaluator(program);
  if (!evaluator) return "its files changed while they were being loaded";
  if (auto failure = evaluator->start({})) return failure;
  version.extensions->program->runtime = evaluator->runtime();
  return std::nullopt;
}

StrategyExtensions extensions_as_filed(const StrategyVersionAdopted& version) {
  StrategyExtensions extensions = version.extensions.value_or(StrategyExtensions{});
  if (extensions.program) extensions.program->runtime.clear();
  return extensions;
}

}  // namespace

StrategyMember::StrategyMember(const StrategySetting& setting, std::shared_ptr<const strategy::AdviceBook> advice)
    : watch_(setting.file, setting.parameters),
      file_(setting.file),
      bind_(setting.bind),
      name_(watch_.program()->definition.strategy),
      advice_(std::move(advice)),
      strategy_(name_) {
  forget();
  for (const std::string& role : watch_.program()->definition.roles)
    if (std::none_of(bind_.begin(), bind_.end(), [&](const StrategyBinding& bound) { return bound.role == role; }))
      throw std::invalid_argument(file_ + ": role '" + role + "' is not bound to a product. Add it under bind");
}

// ---- from what was recorded to where it was

void StrategyMember::forget() {
  strategy_ = Strategy(name_);
  strategy_.heed(advice_);
  strategy_.evaluate_with(make_child_evaluator, watch_.program()->directory);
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
  running_ = kept.version;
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
          builder_.checkpoint()};
}

void StrategyMember::take_fact(const Message& fact) {
  if (const auto* version = std::get_if<StrategyVersionAdopted>(&fact)) {
    if (version->version <= strategy_.version()) return;
    if (version->version == 1) first_ = *version;
    else to_come_.insert(to_come_.begin(), fact);
  } else if (const auto* switched = std::get_if<StrategySwitched>(&fact)) {
    if (switch_keys_.insert(std::string(switched->key.text())).second) to_come_.insert(to_come_.begin(), fact);
  } else if (const auto* intent = std::get_if<StrategyIntent>(&fact); intent && !is_step(*intent)) {
    recorded_.push_back(*intent);
    strategy_.record(*intent);
  }
}

StrategyVersionAdopted StrategyMember::first_version(Time after) const {
  StrategyVersionAdopted first = strategy_.adoption_of(*watch_.program(), bind_);
  first.after = after;
  add_runtime(first, *watch_.program());  // the supervisor reports a program that does not start
  return first;
}

// Said in a contract, for a role that is bound to its underlying: the strategy itself said nothing then.
bool StrategyMember::is_step(const StrategyIntent& intent) const {
  return std::any_of(bind_.begin(), bind_.end(), [&](const StrategyBinding& bound) {
    return bound.role == intent.role && strategy::is_contract_of(bound.product, intent.product);
  });
}

bool StrategyMember::overtaken() const {
  return (awaits_damper() && !strategy_.damping()) || std::any_of(to_come_.begin(), to_come_.end(), [&](const Message& fact) {
           return after_of(fact).ns < strategy_.moment();
         });
}

// A version to come has a damper: what was recorded since is not all that the rules wished for.
bool StrategyMember::awaits_damper() const {
  return std::any_of(to_come_.begin(), to_come_.end(), [](const Message& fact) {
    const auto* version = std::get_if<StrategyVersionAdopted>(&fact);
    return version && version->damper;
  });
}

void StrategyMember::start(const Learn& learn) {
  if (awaits_damper() || (first_ && first_->damper)) strategy_.heed(advice_, true);
  if (first_) adopt(*first_, learn);
}

void StrategyMember::adopt(const StrategyVersionAdopted& version, const Learn& learn) {
  const std::vector<AnchorBar> bars = learn(version);
  strategy_.adopt(version, bars);
  builder_.adopt(version);
  running_ = version;
  if (version.version == 1) began_after_ = version.after;
  for (const StrategyIntent& intent : recorded_) strategy_.record(intent);
}

bool StrategyMember::file_differs() const {
  return !(running_->definition == watch_.program()->definition) || !(running_->bindings == bind_) ||
         running_->damper != watch_.program()->damper || extensions_as_filed(*running_) != watch_.program()->extensions;
}

void StrategyMember::caught_up(bool as_filed, const Learn& learn, const Record& record) {
  take_due(end_of_time, learn);  // what no bar came after
  recorded_.clear();
  if (!file_differs()) return;
  if (as_filed) next_ = watch_.program();
  else mistakes_ = {file_ + ": differs from the running version " + std::to_string(running_->version) +
                    ". Run tally strategy reload to load the file"};
  between_bars(learn, record);
}

// ---- at work

// Switches and versions that were recorded before a bar of that close came.
void StrategyMember::take_due(std::int64_t closed_at, const Learn& learn) {
  while (!to_come_.empty() && closed_at > after_of(to_come_.back()).ns) {
    const Message fact = std::move(to_come_.back());
    to_come_.pop_back();
    if (const auto* switched = std::get_if<StrategySwitched>(&fact)) strategy_.record(*switched);
    else adopt(std::get<StrategyVersionAdopted>(fact), learn);
  }
}

void StrategyMember::between_bars(const Learn& learn, const Record& record) {
  if (!next_ || !to_come_.empty() || !strategy_.between_moments()) return;
  if (const auto objection = strategy_.objection_to(*next_, bind_)) {
    mistakes_ = {file_ + ": " + *objection};
  } else {
    StrategyVersionAdopted version = strategy_.adoption_of(*next_, bind_);
    if (const auto failure = add_runtime(version, *next_)) {
      mistakes_ = {file_ + ": the program does not start: " + *failure};
      spdlog::warn("strategy {} keeps running its previous version: {}", name_.text(), mistakes_.front());
      next_ = nullptr;
      return;
    }
    const std::vector<AnchorBar> bars = learn(version);  // before it is recorded: a tape may be out of reach
    record(version);
    adopt(version, [&](const StrategyVersionAdopted&) { return bars; });
    mistakes_.clear();
    spdlog::info("strategy {} is now at version {}", name_.text(), version.version);
  }
  next_ = nullptr;
}

std::vector<StrategyIntent> StrategyMember::take(const BarObserved& bar, const Learn& learn, const Record& record) {
  std::vector<StrategyIntent> said;
  std::vector<AnchorBar> anchors;
  if (bar.closed_at <= began_after_) return builder_.take(bar, anchors), said;  // it may be part of a later anchor bar
  // An unfinished anchor bar comes before the facts that were recorded after its close.
  if (builder_.combines(bar)) builder_.pass(bar.opened_at, anchors);
  for (const AnchorBar& anchor : anchors) take_anchor(anchor, said);
  if (!strategy_.between_moments() && strategy_.moment() <= builder_.passed().ns) {
    strategy_.end_moment();
    said.insert(said.end(), strategy_.intents().begin(), strategy_.intents().end());
  }
  take_due(bar.closed_at.ns, learn);
  if (said.empty()) between_bars(learn, record);  // a new version is recorded after the intents of the one before
  if (strategy_.damping()) missed_.see(bar);
  anchors.clear();
  if (!builder_.take(bar, anchors)) ++other_bars;
  for (const AnchorBar& anchor : anchors) take_anchor(anchor, said);
  if (strategy::Damping* const damping = strategy_.damping()) {
    missed_.take(damping->missed());
    damping->forget_missed();
  }
  return said;
}

void StrategyMember::take_anchor(const AnchorBar& anchor, std::vector<StrategyIntent>& said) {
  if (anchor.closed_at <= began_after_.ns) return;
  for (std::span<const AnchorBar> left(&anchor, 1); !left.empty();) {
    left = left.subspan(strategy_.advance(left));
    said.insert(said.end(), strategy_.intents().begin(), strategy_.intents().end());
    if (strategy_.intents().empty()) break;
  }
}

// Another interpreter or other packages make it another version.
std::vector<StrategyIntent> StrategyMember::supervise(std::int64_t steady_ms) {
  const strategy::ProgramRun* const run = strategy_.program_run();
  if (run && run->is_running() && !next_ && mistakes_.empty() && run->runtime() != running_->extensions->program->runtime &&
      !file_differs() && std::exchange(other_runtime_, run->runtime()) != run->runtime())
    next_ = watch_.program();
  return supervisor_.supervise(strategy_, steady_ms);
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
      if (bound.role == roles[role]) {
        const strategy::Damping* const damping = strategy_.damping();
        all.emplace_back(bound, damping ? Direction{damping->said(bound.role)} : strategy_.direction(role));
      }
  return all;
}

}  // namespace tally
