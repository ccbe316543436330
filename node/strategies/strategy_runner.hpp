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
//  - On a live clock, each strategy has its own worker (strategy_worker.hpp), so none restarts with another. Their signals
//    of one close are netted (signal_gathering.hpp). Those that share a model share a worker.
//    On a clock of bars, one worker evaluates all of them in lock step.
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
#include "node/config/models/model_files.hpp"
#include "node/strategies/contract_roller.hpp"
#include "node/strategies/model_registry.hpp"
#include "node/strategies/signal_gathering.hpp"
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

class StrategyWorker;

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
    bool has_feeds = false;     // so bars may have other lengths than the venue's own
    // On a live clock, settle() and judged() leave out a strategy that has been behind for this long. For a program that runs
    // beside other strategies, an eighth of it applies.
    std::chrono::milliseconds settle_timeout = std::chrono::hours(1);
    SignalGathering::AwaitSignals await_signals = [](ProductId, bool) {};
  };
  static constexpr Offset keep_every = 4'096;   // entries of the tape between two kept places

  // Starts the workers. Throws StrategyFileError where a file is wrong, and std::invalid_argument where a binding is,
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
  // Looks at the files now. The files of a bundle are not polled.
  void reload();
  // These do not wait for the evaluation.
  std::vector<StrategyStatus> status() const;
  std::vector<SignalSourceId> names() const;
  std::vector<StrategyProgress> progress() const;
  std::string trouble() const;   // why bars are not judged at present; empty: they are

 private:
  StrategyWorker& worker_of_model(const std::string& model) const;

  const Ports ports_;
  SignalGathering gathering_{ports_.await_signals};
  std::vector<SignalSourceId> names_;   // in the order of the settings
  std::vector<std::unique_ptr<StrategyWorker>> workers_;
};

}  // namespace tally
