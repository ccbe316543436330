// The strategies of an account that runs here. Bars come from the venue's tape, wherever the venue is; what strategies say goes
// into the account's own log, an intent in one entry with its signal:
//
//   BarTape --bars, durable, in order--> StrategyMember --[signal, intent]--> the account's inlet --> its log
//
// An intent names the market data tape and the record that its bar came from, where a node followed one; else the venue's shard
// and the bar's entry.
//
// Laws
//  - The account's leader runs its strategies. It continues from the journal and emits only the intents that are missing there.
//    A strategy's position in the data is a bar time, so the venue's journal may be replaced (runner_recovery.cpp).
//  - If it is unknown whether an entry was recorded, the state is rebuilt from the journal.
//  - On a live clock, intents wait until the backlog of bars is evaluated, and only their net result is sent (net_signals.hpp).
//    On a clock of bars, each is sent before the next bar. An exit is sent however late it is.
//  - A strategy that waits for history does not delay the others (runner_history.cpp).
//  - A role that trades contracts (contract_roller.hpp) goes on after each bar with what is recorded of it.
//  - What models advise (model_registry.hpp) of a bar stands in the entry of the intent that it led to; where there is none, in
//    one of its own, after all bars that are there.
//  - Splits and dividends come from the account's log (action_log.hpp). If one is recorded after its bars, the tape is taken
//  again.
//  - A strategy program that fails stops only its own strategy (program_supervisor.hpp).
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <thread>

#include "actors/host/live/node.hpp"
#include "market/market_data/market_hours.hpp"
#include "node/models/model_files.hpp"
#include "node/strategies/contract_roller.hpp"
#include "node/strategies/model_registry.hpp"
#include "node/strategies/strategy_facts.hpp"
#include "node/strategies/strategy_member.hpp"
#include "node/venue/bar_tape.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct StrategyStatus {
  SignalSourceId strategy;
  std::uint64_t version = 0;             // 0: what was recorded is still being read
  bool running = true;
  std::string file;
  std::vector<std::pair<StrategyBinding, Direction>> roles;
  Time moment;                           // the last that was judged; ns INT64_MIN before the first bar
  Strategy::Counts counts;
  std::uint64_t late_openings = 0;       // said, too late to be sent
  std::uint64_t other_bars = 0;          // of its products, neither of its anchor's length nor a fraction of it
  std::uint64_t withheld_by_model = 0;
  std::vector<std::string> mistakes;     // why the file as it is now was not taken
  std::uint64_t missed_trades = 0;       // entries that a catch-up netted away
  StrategyProgress progress{};
};

class StrategyRunner {
 public:
  struct Ports {
    std::shared_ptr<const Journal> journal;
    Symbol account;
    std::shared_ptr<BarTape> bars;
    // One entry of the account's log; answered when it is durable, refused, or nobody knows.
    std::function<std::future<Outcome>(std::vector<Message>, const std::string& producer)> record;
    std::function<Time()> now;
    // Whether a file that says something else than the version that was recorded is adopted at the start. Where the account moves
    // between machines it is not: an old copy on one of them would go before what runs.
    bool files_at_start = true;
    std::function<std::optional<MarkCaptured>(ProductId)> mark{};   // the newest price; for roles that trade contracts
    std::filesystem::path models = models_directory;
    bool live = false;          // the clock
    bool has_history = false;   // whether to request history from `bars`
    std::function<std::vector<MarketClosure>(ProductId)> closures{};
    std::filesystem::path bundled_models{};
    std::function<LastBar(ProductId)> last_bar{};   // that the account has received
  };
  static constexpr Offset keep_every = 4'096;   // entries of the tape between two kept places

  // Follows on a thread of its own. Throws StrategyFileError where a file is wrong, and std::invalid_argument where a binding is,
  // or two files are of one strategy.
  StrategyRunner(const std::vector<StrategySetting>& settings, Ports ports);
  ~StrategyRunner();

  // Returns when every bar that was on the tape before the call is judged and what was said of it recorded; or cannot be now.
  void settle();

  // For a clock of bars: the next end of a strategy's week or month, and its evaluation if no further bar belongs to it.
  std::optional<Time> next_period_end() const;
  void close_periods(Time end);

  // The tape's entries up to here are judged, and what was said of them is recorded.
  Offset judged() const;

  // The kill switch, from the very next bar on. False where no such strategy runs here. The same key again changes nothing.
  // Throws Refused, OutcomeUnknown.
  bool switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by);
  // What a person decides of a model, from the very next bar on. The same key again changes nothing. Throws Denied, NotFound,
  // BadRequest, Refused, OutcomeUnknown.
  enum class ModelChange : std::uint8_t { adopt, switch_over, roll_back };
  void change_model(ModelChange change, const ModelRequest& wish);
  boost::json::array models() const;   // as model_rows.hpp tells them
  // Looks at the files now rather than within a second.
  void reload();
  std::vector<StrategyStatus> status() const;
  std::vector<SignalSourceId> names() const;   // waits for nothing
  std::vector<StrategyProgress> progress() const;   // does not wait for the evaluation
  std::string trouble() const;   // why bars are not judged at present; empty: they are

 private:
  struct Slot;   // strategy_slot.hpp

  void run();
  bool stopping();
  bool step();
  std::optional<Offset> prepare();
  bool take_piece(const BarTape::Piece& piece, Offset from);
  void take(Slot& slot, const BarObserved& bar, const std::optional<TapePlace>& place);
  bool finish_backlog();
  void close_steps(Slot& slot);
  bool has_all_bars(const Slot& slot, Time period_end) const;
  std::optional<BarObserved> as_read_by(const Slot& slot, BarObserved bar) const;
  TapePlace place_of(const Entry& entry) const;
  bool follow_actions();
  bool is_settled() const;
  void start_over(const std::string& why);
  void say_trouble(const std::string& why);
  Slot* slot_of(SignalSourceId strategy);

  // runner_recovery.cpp
  bool begin();
  bool recover(const StrategyCheckpoint* cached);
  bool recover(Slot& slot, const StrategyFacts& recorded, const StrategyCheckpoint* cached);
  void reset(Slot& slot);
  bool restore(Slot& slot, const StrategyCheckpoint& checkpoint);
  void replay_facts(Slot& slot, const StrategyFacts& recorded, std::size_t from, const RecordedCheckpoints::One* positions);
  void seek(Slot& slot, const StrategyCheckpoint& checkpoint);
  void adopt_first();
  void keep_place();
  std::string packed_state(Slot& slot);
  void record_checkpoint(Slot& slot);

  // runner_history.cpp
  bool load_history(Slot& slot);
  bool fetch_gap(Slot& slot);
  void request_gap(Slot& slot);
  bool tape_reaches_back(const Slot& slot);
  void take_gap(Slot& slot, Time before);
  bool warm_up_model(Slot& slot);
  bool update_version(Slot& slot);
  void retry_warm_up(Slot& slot);
  WarmUpBars past_bars(Slot& slot, const WarmUpRequest& request);
  WarmUpBars warm_up_bars(Slot& slot, const WarmUpRequest& request);
  void advise(const Slot& slot, const BarObserved& bar);

  // runner_recording.cpp
  bool record_intents();
  bool record_intents(Slot& slot);
  bool record_next_intent(Slot& slot, bool is_net);
  void send_missing_exits(Slot& slot);
  bool record_advice();
  void raise(Slot& slot, std::string_view rule, Severity severity, const std::string& text);
  void record_alerts(Slot& slot);
  bool try_record(std::vector<Message> messages, const std::string& producer, const std::string& subject);
  Outcome recorded(std::vector<Message> messages, const std::string& producer);
  Time expiry_of(const Slot& slot, ProductId product, Time bar_end) const;

  // runner_contracts.cpp
  void open_desk(const std::vector<StrategySetting>& settings);
  void restore_desk();
  void trade_contracts();
  std::vector<strategy::Subscriber> subscribers(SignalSourceId strategy);

  // runner_requests.cpp
  void poll_files(bool as_filed);
  StrategyProgress progress_of(const Slot& slot) const;
  void publish_progress();

  const Ports ports_;
  const Time started_at_;

  mutable std::mutex progress_mutex_;
  std::vector<StrategyProgress> progress_;
  std::chrono::steady_clock::time_point published_at_;

  std::mutex wake_mutex_;
  std::condition_variable wake_;
  bool woken_ = false;
  bool stopping_ = false;

  mutable std::mutex mutex_;   // over all that follows
  std::condition_variable stepped_;
  ModelRegistry models_;
  std::vector<std::unique_ptr<Slot>> slots_;
  bool begun_ = false;         // what is recorded was taken
  std::optional<Offset> settled_log_;   // what was in the log at the start must be committed first
  Offset facts_ = 0;           // of the log, that were taken
  std::uint64_t generation_ = 0;   // of the tape, to which all its offsets here belong
  Offset known_end_ = 0;       // of the tape, at the start
  Offset tape_end_ = 0;
  bool awaits_backlog_ = false;   // the venue has announced bars that are not on the tape yet
  Offset kept_at_ = 0;
  Time periods_closed_{INT64_MIN};
  ActionLog actions_;
  std::optional<ContractRoller> desk_;         // where a role trades contracts
  std::unique_ptr<ShardReading> account_;    // as its log says, for the desk
  Offset account_read_ = 0;
  std::string desk_trouble_;
  std::string refusal_;        // why the account refused the last intent or advice
  std::string trouble_;
  std::chrono::steady_clock::time_point polled_at_;
  std::thread thread_;         // last: everything else is there when it starts
};

}  // namespace tally
