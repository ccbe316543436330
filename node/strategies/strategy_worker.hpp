// A supervised worker that evaluates some of an account's strategies, usually one. Only StrategyRunner uses it.
//
// It has its own position in the tape (the venue's journal of bars) and its own view of the models, and recovers from the
// account's journal by itself. It holds `mutex_` while a strategy program runs. To avoid waiting for that, the status is a
// published snapshot and the kill switch has its own lock. Lock `mutex_` first.
#pragma once

#include <boost/json/array.hpp>

#include "messages/codes.hpp"
#include "node/core/worker.hpp"
#include "node/strategies/strategy_index.hpp"
#include "node/strategies/strategy_runner.hpp"

namespace tally {

class StrategyWorker {
 public:
  using Ports = StrategyRunner::Ports;
  using ModelChange = StrategyRunner::ModelChange;
  using Clock = std::chrono::steady_clock;

  struct Report {
    std::vector<StrategyStatus> strategies{};
    boost::json::array models{};
    std::set<std::string> used_models{};
    std::string trouble{};  // why evaluation is paused; empty if it is not
    Offset judged = 0;      // the tape is fully evaluated up to this offset
    bool runs_program = false;
    bool is_updating = false;  // a new version or a warm-up waits for history
  };

  // `ports` and `gathering` must outlive the worker.
  StrategyWorker(const std::vector<StrategySetting>& settings, const Ports& ports, SignalGathering& gathering,
                 bool is_only_worker);
  ~StrategyWorker();
  StrategyWorker(const StrategyWorker&) = delete;
  StrategyWorker& operator=(const StrategyWorker&) = delete;

  void start();
  void request_stop() { worker_.request_stop(); }
  void wake();
  void request_reload();
  void await_reload(Clock::time_point deadline);

  std::shared_ptr<const Report> report() const { return report_.get(); }
  bool is_silent() const;
  // Whether the worker has lagged for so long that settle() no longer waits for it. This happens only on a live clock.
  bool is_overdue() const { return ports_.live && remaining_settle_time().count() <= 0; }

  // See StrategyRunner.
  void settle();
  std::optional<Time> next_period_end() const;
  void close_periods(Time end);
  bool switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by);
  void change_model(ModelChange change, const ModelRequest& request);

 private:
  struct Slot;  // one strategy and its progress (strategy_slot.hpp)

  void run();
  void restart();
  void set_timer();
  bool is_checking_clock() const;
  void correct_start_time();
  bool needs_polling(Slot& slot) const;
  std::chrono::milliseconds remaining_settle_time() const;
  bool step();
  std::optional<Offset> prepare();
  bool process_chunk(const BarTape::Piece& piece, Offset from);
  void process_bar(Slot& slot, const BarObserved& bar, const std::optional<TapePlace>& place);
  bool finish_backlog();
  void close_steps(Slot& slot);
  bool has_all_bars(const Slot& slot, Time period_end) const;
  std::optional<BarObserved> bar_for_strategy(const Slot& slot, BarObserved bar) const;
  TapePlace place_of(const Entry& entry) const;
  bool follow_journal();
  bool is_settled() const;
  void request_recovery(const std::string& why);
  void set_pause_reason(const std::string& why);
  Slot* slot_of(SignalSourceId strategy);

  // runner_recovery.cpp
  bool try_recover();
  std::optional<StrategyCheckpoint> cached_checkpoint() const;
  bool recover(const StrategyCheckpoint* cached, FactLookback lookback);
  bool recover(Slot& slot, const RecoveryFacts& facts, const StrategyCheckpoint* cached);
  void reset(Slot& slot);
  bool restore(Slot& slot, const StrategyCheckpoint& checkpoint);
  void replay_facts(Slot& slot, const StrategyFacts& recorded, std::size_t from, const RecordedCheckpoints::One* positions);
  void seek(Slot& slot, const StrategyCheckpoint& checkpoint);
  void adopt_first_versions();
  void cache_checkpoint();
  std::string packed_state(Slot& slot);
  void record_checkpoint(Slot& slot);

  // runner_history.cpp
  bool load_history(Slot& slot);
  bool fetch_gap(Slot& slot);
  void request_gap(Slot& slot);
  bool tape_covers_last_bar(const Slot& slot);
  void process_gap_bars(Slot& slot, Time before);
  bool warm_up_model(Slot& slot);
  bool update_version(Slot& slot);
  void retry_warm_up(Slot& slot);
  WarmUpBars past_bars(Slot& slot, const WarmUpRequest& request);
  WarmUpBars warm_up_bars(Slot& slot, const WarmUpRequest& request);
  void evaluate_model(const Slot& slot, const BarObserved& bar);

  // runner_recording.cpp
  std::shared_ptr<void> begin_sending();
  bool record_intents();
  bool record_intents(Slot& slot);
  bool record_next_intent(Slot& slot, bool survives_netting);
  void send_missing_exits(Slot& slot);
  bool record_advice();
  void raise_alert(Slot& slot, Code rule, Severity severity, const std::string& text);
  void record_alerts(Slot& slot);
  bool try_record(std::vector<Message> messages, const std::string& producer, const std::string& subject);
  Outcome record_and_wait(std::vector<Message> messages, const std::string& producer);
  Outcome submit(std::vector<Message> messages, const std::string& producer) const;
  Time expiry_of(const Slot& slot, ProductId product, Time bar_end) const;

  // runner_contracts.cpp
  void create_roller(const std::vector<StrategySetting>& settings);
  void restore_roller();
  void trade_contracts();
  std::vector<strategy::Subscriber> subscribers(SignalSourceId strategy);

  // runner_requests.cpp
  void poll_files(bool is_reload);
  StrategyProgress progress_of(const Slot& slot) const;
  StrategyStatus status_of(Slot& slot) const;
  void publish();
  void apply_switches(Slot& slot);
  std::unique_lock<std::mutex> lock_switches(Slot& slot);

  const Ports& ports_;
  SignalGathering& gathering_;
  std::size_t number_in_gathering_ = 0;
  const bool is_only_worker_;
  std::string name_;
  bool polls_;  // set if changes to strategy files, or new bars of the node's own venue, must be polled for

  Published<Report> report_;
  std::atomic<Clock::time_point> behind_since_{};  // zero if it is up to date
  std::atomic<bool> reload_requested_{false};
  std::atomic<bool> switch_in_doubt_{false};

  // Guards each slot's `switches`, and changes of the report. It is held while a switch or a checkpoint is recorded,
  // so that a checkpoint reflects every switch that precedes it in the journal.
  std::mutex switch_mutex_;
  std::condition_variable reported_;

  mutable std::timed_mutex mutex_;  // guards the members below
  ModelRegistry models_;
  std::vector<std::unique_ptr<Slot>> slots_;
  bool is_recovered_ = false;
  std::optional<Offset> awaited_commit_;  // the recovery waits until the journal is committed up to here
  Offset applied_through_ = 0;            // its state reflects the journal up to here
  std::uint64_t generation_ = 0;          // the tape generation to which the offsets below belong
  Offset tape_end_at_recovery_ = 0;
  Offset tape_end_ = 0;
  bool awaits_backlog_ = false;  // the venue has announced bars that are not on the tape yet
  Offset cached_at_ = 0;
  Time periods_closed_{INT64_MIN};
  ActionLog actions_;
  std::optional<ContractRoller> roller_;   // set if a strategy trades futures or option contracts
  std::unique_ptr<ShardReading> account_;  // the account's state, read for `roller_`
  Offset account_read_ = 0;
  std::string roller_error_;
  std::string refusal_;  // why the account refused the last intent or advice
  std::string pause_reason_;
  std::chrono::steady_clock::time_point polled_at_;
  Time started_at_{};
  std::optional<Clock::time_point> unchecked_start_;  // set until the clock behind started_at_ is verified
  bool has_failed_ = false;                           // its last step threw
  Worker worker_;
};

}  // namespace tally
