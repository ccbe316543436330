// One strategy at work in a node: its file, what was recorded of it, and the fold over its bars.
#pragma once

#include <functional>
#include <set>

#include "strategy/engine/strategy.hpp"
#include "messages/market.hpp"
#include "node/strategies/anchor_builder.hpp"
#include "node/strategies/missed_trades.hpp"
#include "node/strategies/program_supervisor.hpp"
#include "node/strategies/strategy_checkpoint.hpp"
#include "node/strategies/strategy_progress.hpp"
#include "node/config/strategy_setting.hpp"
#include "node/strategies/strategy_watch.hpp"
#include "node/strategies/warm_up_bars.hpp"

namespace tally {

class StrategyMember {
 public:
  // The bars on which a version warms up. They closed no later than its `after`.
  using Learn = std::function<WarmUpBars(const StrategyVersionAdopted&)>;
  using Record = std::function<void(const Message&)>;   // throws where a fact cannot be recorded

  // Loads the file. Throws StrategyFileError, and std::invalid_argument where a role is bound to nothing.
  // `advice`: what its damper goes by. On a `live` clock it uses late bars, and only between_bars() starts a new version.
  explicit StrategyMember(const StrategySetting& setting, std::shared_ptr<const strategy::AdviceBook> advice = nullptr,
                          bool live = false);
  StrategyMember(const StrategySetting& setting, std::shared_ptr<const strategy::AdviceBook> advice, bool live,
                 strategy::EvaluatorFactory make_evaluator);

  SignalSourceId name() const { return name_; }
  const std::string& file() const { return file_; }
  Strategy& strategy() { return strategy_; }
  const Strategy& strategy() const { return strategy_; }
  std::int64_t anchor_ns() const { return strategy_.program()->anchor_ns; }

  // ---- from what was recorded to where it was
  void forget();                                         // everything but the file
  void restore(const StrategyCheckpoint::Member& kept);  // throws where it cannot be
  StrategyCheckpoint::Member checkpoint() const;
  void take_fact(const Message& fact);                   // of this strategy, in the order in which they were recorded
  bool is_new() const { return strategy_.version() == 0 && !first_; }
  StrategyVersionAdopted first_version(Time after) const;
  const StrategyIntent* last_recorded() const { return recorded_.empty() ? nullptr : &recorded_.back(); }
  // If a program was edited while it did not run, its old code is gone. This version evaluates the missed bars instead.
  std::optional<StrategyVersionAdopted> replacement_version() const;
  void take_signal(const SendSignal& signal);            // one that it has sent
  std::vector<const StrategyVersionAdopted*> recorded_versions() const;   // that it has yet to adopt, newest first
  // The next bars may repeat earlier ones, up to this time.
  void resume_by_time(Time repeats_until);
  bool has_passed(const BarObserved& bar) const { return bar.closed_at < resumed_at_; }
  // A version was recorded at a bar that the restored state has behind it: it must be folded from the beginning.
  bool overtaken() const;
  void start(const Learn& learn);
  // Every bar that was there was taken: from here on the file may be another version. `as_filed`: it is one if it says something
  // else.
  void caught_up(bool as_filed, const Learn& learn, const Record& record);

  // ---- at work
  // Intents of the bar, in order. Facts come between the bars where they came the first time, a new version of the file between
  // two moments.
  std::vector<StrategyIntent> take(const BarObserved& bar, const Learn& learn, const Record& record);
  // No further bar will close at or before `time`. Returns the intents of the time steps that this completes.
  std::vector<StrategyIntent> close_steps(Time time);
  std::optional<Time> period_end() const { return builder_.period_end(); }
  // When the anchor bar of a new intent was known to be complete. That is after its close if it was built from shorter bars.
  Time completed_at(const StrategyIntent& intent) const { return std::max(intent.anchor_closed_at, builder_.passed()); }
  // Announces or withdraws an action. Returns false if that is too late for bars that were evaluated.
  bool schedule(const strategy::CorporateAction& action, bool withdrawn = false) {
    builder_.schedule(action, withdrawn);
    return withdrawn ? strategy_.unschedule(action) : strategy_.schedule(action);
  }
  // Restarts its program if that is due, and returns the intents of the time steps that were waiting.
  std::vector<StrategyIntent> supervise(std::int64_t steady_ms);
  ProgramSupervisor& supervisor() { return supervisor_; }
  std::optional<StrategyVersionAdopted> next_version();   // of a changed file, if it can start now
  bool warm_up_again(const WarmUpBars& history);          // false if that is no more than it has had
  void between_bars(const Learn& learn, const Record& record);
  StrategySwitched switching(const IdempotencyKey& key, OperatorId by, bool running) const;
  bool was_switched(const IdempotencyKey& key) const { return switch_keys_.contains(std::string(key.text())); }
  const std::set<std::string>& switch_keys() const { return switch_keys_; }
  void switched(const StrategySwitched& fact);
  // Looks at the file. `as_filed`: what it says is the next version even where it did not change since the last look.
  void poll(bool as_filed);

  std::vector<std::pair<StrategyBinding, Direction>> roles() const;   // with what was said of each
  const std::vector<std::string>& mistakes() const { return mistakes_; }
  // The model that may withhold its openings of that product; null: none.
  const StrategyDamper* damper_of(ProductId product) const;
  const StrategyDamper* damper() const { return running_ && running_->damper ? &*running_->damper : nullptr; }
  const MissedTrades& missed() const { return missed_; }

  // These need a running version.
  const StrategyVersionAdopted& version() const { return *running_; }
  Time evaluated_through() const { return std::max(Time{strategy_.moment()}, running_->after); }
  Time last_bar() const { return std::max(state_.last_bar, evaluated_through()); }
  Time actions_until() const;   // a split up to this time changes its present state
  Direction direction(std::uint32_t role) const;
  std::optional<WarmUpShortfall> shortfall() const { return warm_up_shortfall(strategy_, needs_, state_.steps); }
  std::vector<StrategyProgress::Product> products() const;
  bool reads(ProductId product) const { return supply_.contains(product); }
  // The cause and its remedy, if a product has only bars of an unusable length. `interval` is that of the coming bars, if known.
  std::string unusable_bars(const std::string& interval = {}) const;

  bool is_between_steps() const;   // no time step is open, or waits for the program
  bool was_adjusted_for(const strategy::CorporateAction& action) const;   // whether its warm-up already reflects this split
  const std::string& program_failure() const { return supervisor_.failure(); }
  std::optional<Time> oldest_entry() const;   // of the open positions
  // The directions that the account received last, except flat ones.
  const std::map<ProductId, Direction>& signalled() const { return state_.signalled; }
  std::uint64_t missed_trades() const { return state_.missed_trades; }
  void count_missed_trade() { ++state_.missed_trades; }

  std::uint64_t late_openings = 0;
  std::uint64_t other_bars = 0;

 private:
  struct BarSupply {
    Time last_usable{INT64_MIN};
    std::int64_t usable_ns = 0;
    std::int64_t unusable_ns = 0;   // the length of the last bar, if it could not be used
    bool is_unusable = false;
  };

  void note_supply(const BarObserved& bar, bool has_usable_length, bool was_evaluated);
  void end_passed_moment(std::vector<StrategyIntent>& said);
  void follow_damping();
  void adopt(const StrategyVersionAdopted& version, const Learn& learn);
  void set_running(const StrategyVersionAdopted& version);
  void take_due(std::int64_t closed_at, const Learn& learn);
  bool take_anchor(const AnchorBar& anchor, std::vector<StrategyIntent>& said);
  bool file_differs() const;
  bool is_step(const StrategyIntent& intent) const;
  bool awaits_damper() const;

  StrategyWatch watch_;
  std::string file_;
  strategy::EvaluatorFactory make_evaluator_;
  std::vector<StrategyBinding> bind_;
  SignalSourceId name_;
  std::shared_ptr<const strategy::AdviceBook> advice_;
  Strategy strategy_;
  bool live_;
  StrategyCheckpoint::Member::Live state_;
  std::vector<strategy::HistoryNeed> needs_;
  std::map<ProductId, BarSupply> supply_;          // of the running version's products
  Time resumed_at_{INT64_MIN};
  Time repeats_until_{INT64_MIN};
  AnchorBuilder builder_;
  ProgramSupervisor supervisor_;
  MissedTrades missed_;
  std::optional<StrategyVersionAdopted> first_;
  std::optional<StrategyVersionAdopted> running_;  // the version that runs
  std::vector<Message> to_come_;                   // versions, switches and positions that the tape has not reached, last first
  Time began_after_{INT64_MIN};                    // bars up to here taught the first version in silence
  std::vector<StrategyIntent> recorded_;           // while it catches up
  strategy::ProgramPtr next_;                      // a file's new content, for the next boundary between moments
  std::vector<std::string> mistakes_;              // why the file as it is now was not taken
  std::set<std::string> switch_keys_;
  std::string other_runtime_;                      // the last one that led to a new version, so that none does twice
};

}  // namespace tally
