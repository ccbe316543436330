// Tests of the strategy runner on a live clock: catch-up, warm-up and failover. A "role" is a strategy's name for a product, and
// the "anchor" is its base timeframe.
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <fstream>

#include "files/time_text.hpp"
#include "node/core/worker_supervision.hpp"
#include "node/strategies/net_signals.hpp"
#include "node/strategies/strategy_file.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/lib/advice/small_model.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/strategy_runner/alone.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

using State = StrategyProgress::State;

const ProductId first_product("BTC-USD"), second_product("ETH-USD");
const Symbol account("demo"), venue("venue/paper");
constexpr std::int64_t minute = 60 * ns_per_s;
constexpr Time monday{19'723 * ns_per_day};  // 2024-01-01

// A mock of the broker process's recorded bars and history. It can lose the recording, as after a failover to another machine.
class BrokerTape final : public BarTape {
 public:
  Symbol shard() const override { return venue; }
  std::optional<Offset> end() override {
    const std::lock_guard lock(mutex_);
    return journal_->committed(venue);
  }
  Piece read(Offset from) override {
    const std::lock_guard lock(mutex_);
    return taped_piece(*journal_, venue, from, journal_->committed(venue));
  }
  std::uint64_t generation() const override { return generation_; }
  BarProgress progress() const override { return {phase, "1m"}; }
  HistoryReply history(const BarQuery& query) override {
    if (query.product == second_product) second_is_slow.wait(true);
    const std::lock_guard lock(mutex_);
    if (!has_history || query.interval != "1m") return {};
    HistoryReply reply{.status = QueryStatus::ok, .adjusted = query.adjusted && adjusts};
    reply.error = flaws;
    for (BarObserved bar : market) {
      if (bar.product != query.product || bar.opened_at < query.from || bar.opened_at >= query.to) continue;
      if (reply.adjusted && bar.closed_at <= halved_at)
        bar.open = bar.high = bar.low = bar.close = Price::from_units(bar.close.units() / 2);
      reply.bars.push_back(bar);
    }
    return reply;
  }
  void stop() override {
    second_is_slow = false;
    second_is_slow.notify_all();
  }

  void add(const BarObserved& bar) {
    const std::lock_guard lock(mutex_);
    market.push_back(bar);
    Entry entry;
    entry.offset = journal_->end(venue) + 1;
    entry.at = entry.recorded_at = bar.closed_at;
    entry.events.push_back({{}, 0, bar});
    journal_->append(venue, entry);
  }
  void lose_directory() {
    const std::lock_guard lock(mutex_);
    journal_ = std::make_unique<MemoryJournal>();
    ++generation_;
  }

  std::atomic<BarPhase> phase{BarPhase::live};
  std::atomic<bool> has_history{true}, adjusts{false}, second_is_slow{false};
  Time halved_at{};
  std::string flaws{};
  std::vector<BarObserved> market;

 private:
  std::mutex mutex_;
  std::unique_ptr<MemoryJournal> journal_ = std::make_unique<MemoryJournal>();
  std::atomic<std::uint64_t> generation_{0};
};

struct LiveAccount {
  explicit LiveAccount(const std::string& rules, const std::string& timeframes = "anchor: 1m") {
    spdlog::set_level(spdlog::level::critical);
    settings.push_back({path("s.yaml"), {{"main", first_product}}, {}});
    write(rules, timeframes);
  }

  std::string path(const char* name) const { return (directory.path() / name).string(); }
  void write(const std::string& rules, const std::string& timeframes = "anchor: 1m", const std::string& roles = "main") const {
    std::ofstream(path("s.new")) << "strategy: s\nuniverse: [" << roles << "]\ntimeframes: {" << timeframes << "}\n"
                                 << rules << '\n';
    std::filesystem::rename(path("s.new"), path("s.yaml"));
  }

  void add_second(const std::string& rules, ProductId product = second_product) {
    std::ofstream(path("t.yaml")) << "strategy: t\nuniverse: [main]\ntimeframes: {anchor: 1m}\n" << rules << '\n';
    settings.push_back({path("t.yaml"), {{"main", product}}, {}});
  }

  Outcome record(std::vector<Message> messages, const std::string& producer) {
    const std::lock_guard lock(mutex);
    if (refuses && refuses(messages.front())) return {false, "DISK_RESERVE", 0, {}};
    Entry entry;
    entry.offset = entry.correlation = journal->end(account) + 1;
    entry.producer = producer;
    for (Message& message : messages) entry.events.push_back({{}, 0, std::move(message)});
    journal->append(account, entry);
    return {true, {}, entry.offset, {}};
  }
  void record_split(Time at) {
    AccountFact split{FactKind::split, at, first_product};
    split.new_shares = 2, split.old_shares = 1;
    record({FactRecorded{{}, {}, 1, FactStatus::booked, split, {}}}, "test");
  }

  void start() {
    StrategyRunner::Ports ports{journal, account, tape, {}, [this] { return now.load(); }};
    ports.record = [this](std::vector<Message> messages, const std::string& producer) {
      std::promise<Outcome> response;
      response.set_value(record(std::move(messages), producer));
      return response.get_future();
    };
    ports.mark = [this](ProductId product) { return std::optional(MarkCaptured{product, Price::whole(100), "test", now, {}}); };
    ports.models = path("models");
    ports.live = ports.has_history = true;
    ports.settle_timeout = settle_timeout;
    runner = std::make_unique<StrategyRunner>(settings, std::move(ports));
    settle();
  }
  void crash() {  // the next start is on another node
    runner.reset();
    journal->cache().write({}, std::vector<std::string>{"app/strategies/demo/venue/paper"});
  }
  void settle_until(const std::function<bool()>& done) const {
    for (int i = 0; i < 30'000; ++i) {
      runner->settle();
      if (done()) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    FAIL("the runner did not settle: " << status().progress.text);
  }
  void settle() const {
    if (runner && tape->phase == BarPhase::live)
      settle_until([&] { return status().progress.state != State::catching_up && (refuses || runner->trouble().empty()); });
  }
  void edit(const std::string& rules, const std::string& timeframes = "anchor: 1m") const {
    const std::uint64_t before = status().version;
    write(rules, timeframes);
    runner->reload();
    settle_until([&] { return status().version > before; });
    settle();
  }

  void add_bar(ProductId product, int close, std::int64_t length = minute) const {
    const Price price = Price::whole(close);
    tape->add({product, price, price, price, price, Quantity::whole(1), now.load() + -length, now});
  }
  void play(const std::vector<int>& closes, std::int64_t length = minute) {
    for (const int close : closes) {
      now = now.load() + length;
      add_bar(first_product, close, length);
      settle();
    }
  }

  template <class Fact>
  std::vector<Fact> facts() const {
    std::vector<Fact> found;
    for_each_entry(*journal, account, 1, journal->end(account), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* fact = get_if<Fact>(&event.body)) found.push_back(*fact);
    });
    return found;
  }
  std::string signals() const {  // one letter per signal: long, short or flat
    std::string text;
    for (const SendSignal& signal : facts<SendSignal>()) text += "SFL"[signal.direction.value + 1];
    return text;
  }
  bool has_alert(const char* rule) const {
    return std::ranges::count(facts<AlertTriggered>(), RuleId(rule), &AlertTriggered::rule) > 0;
  }
  StrategyStatus status() const { return runner->status().at(0); }

  TemporaryDirectory directory;
  std::vector<StrategySetting> settings;
  std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  std::shared_ptr<BrokerTape> tape = std::make_shared<BrokerTape>();
  std::atomic<Time> now{monday};
  std::mutex mutex;
  std::function<bool(const Message&)> refuses;
  std::chrono::milliseconds settle_timeout = std::chrono::hours(1);
  std::unique_ptr<StrategyRunner> runner;
};

const std::string levels = "rules: {'*': {long: close > 100, short: close < 50, exit: close < 95}}\nexits: {stop: 0.1}";
const std::string long_only = "rules: {'*': {long: close > 100}}\n";

bool is_checkpoint(const Message& message) { return std::holds_alternative<StrategyCheckpointed>(message); }

std::vector<int> waves(int from, int to) {
  std::vector<int> closes;
  for (int i = from; i < to; ++i) closes.push_back(1'000 + std::abs(i % 14 - 7) * 9 + i * 37 % 11);
  return closes;
}

std::string price_cells(int price) {
  const std::string cell = ',' + std::to_string(price);
  return cell + cell + cell + cell;
}

std::string evidence_of(const std::vector<StrategyIntent>& intents) {
  std::string text;
  for (const StrategyIntent& intent : intents)
    for (const StrategyReading& reading : intent.evidence) text += iso_time(intent.anchor_closed_at) + ' ' + reading.value + '\n';
  return text;
}

}  // namespace

TEST_CASE("A catch-up on missed bars sends only its net signal, whatever caused the gap") {
  struct Row {
    int before;
    std::vector<int> gap;
    std::string signals;
    std::uint64_t missed;
  };
  const Row row = GENERATE(Row{101, {94, 98, 98, 98}, "LF", 0}, Row{101, {94, 40, 40, 40, 40}, "LS", 0},
                           Row{98, {101, 94, 98}, "", 1}, Row{101, {94, 200, 200}, "L", 1}, Row{101, {94, 101, 94}, "LF", 1});
  const bool restarts = GENERATE(false, true), loses_directory = GENERATE(false, true);
  CAPTURE(row.gap, restarts, loses_directory);
  LiveAccount live(levels);
  live.start();
  live.play({row.before});
  live.tape->phase = BarPhase::fetching;
  if (restarts) live.crash();
  live.play(row.gap);
  if (loses_directory) live.tape->lose_directory();
  live.tape->phase = BarPhase::live;
  restarts ? live.start() : live.settle();
  CHECK(live.signals() == row.signals);
  CHECK(live.status().missed_trades == row.missed);
  CHECK(evidence_of(live.facts<StrategyIntent>()) == evidence_of(alone(live.tape->market, live.path("s.yaml"))));
  if (row.missed > 0) CHECK(live.has_alert("TRADES_MISSED"));
  if (row.signals == "LS") CHECK(live.facts<SendSignal>().back().window == EntryWindow{monday + 3 * minute, monday + 5 * minute});
  if (row.signals != "L") return;
  live.play({180});  // the stop of the new entry
  CHECK(live.signals() == "LF");
}

TEST_CASE("A crash in the middle of a catch-up neither loses nor adds an exit") {
  const bool ends_long = GENERATE(false, true);
  int accepted = GENERATE(0, 1, 2, 3);
  LiveAccount live(levels);
  live.start();
  live.play({101});
  live.crash();
  live.play({94, 101, 94, ends_long ? 101 : 98});
  live.refuses = [&](const Message&) { return accepted-- <= 0; };
  live.start();
  live.crash();
  live.refuses = nullptr;
  live.start();
  CHECK(live.signals().starts_with("LF") == !ends_long);
  CHECK(std::ranges::count(live.signals(), 'L') == 1);
}

TEST_CASE("An outage that the broker's history no longer covers raises an alert if a position is open") {
  const auto [price, lost_bars, alerts] =
      GENERATE(std::tuple(101, 200, true), std::tuple(101, 50, false), std::tuple(98, 200, false));
  LiveAccount live(levels);
  live.start();
  live.play({price});
  live.crash();
  live.now = live.now.load() + lost_bars * minute;
  live.play(std::vector(10, price));
  live.start();
  CHECK(live.has_alert("BARS_MISSED") == alerts);
}

TEST_CASE("A reversal exits while the account refuses its entry") {
  LiveAccount live("rules: {main: {long: close > 100, short: close < 95}}");
  live.refuses = [](const Message& message) {
    const auto* signal = get_if<SendSignal>(&message);
    return signal && signal->direction.value < 0;
  };
  live.start();
  live.play({101, 90});
  CHECK(live.signals() == "LF");
  CHECK(live.runner->progress().at(0).state == State::paused);
}

TEST_CASE("An EMA keeps its exact value in failovers with an empty broker directory, within the journal's allowance") {
  LiveAccount live("rules: {main: {long: ema(3) > ema(40), short: ema(3) < ema(40)}}");
  live.start();
  for (int from = 0; from < 1'200; from += 600) {
    live.play(waves(from, from + 580));
    live.crash();
    live.play(waves(from + 580, from + 600));
    live.tape->lose_directory();
    live.start();
  }
  CHECK(evidence_of(live.facts<StrategyIntent>()) == evidence_of(alone(live.tape->market, live.path("s.yaml"))));
  std::size_t bytes = 0;
  for (const auto& checkpoint : live.facts<StrategyCheckpointed>()) bytes += checkpoint.state.size();
  CHECK(bytes > 0);
  CHECK(bytes < 600'000);
}

TEST_CASE("The journal alone keeps a position's entry, highest close and age") {
  const auto [exits, holds, exits_at] =
      GENERATE(std::tuple("stop: 0.1", 100, 99), std::tuple("trail: 0.2", 161, 160), std::tuple("bars: 5", 190, 190));
  const bool positions_only = GENERATE(false, true);
  CAPTURE(exits, positions_only);
  LiveAccount live(long_only + "exits: {" + exits + '}');
  live.tape->has_history = false;
  live.start();
  live.play({110, 150, 200, 190});
  live.crash();
  if (positions_only) {
    const auto full = std::exchange(live.journal, std::make_shared<MemoryJournal>());
    for_each_entry(*full, account, 1, full->end(account), [&](Entry entry) {
      if (auto* checkpoint = get_if<StrategyCheckpointed>(&entry.events.front().body)) checkpoint->state.clear();
      live.journal->append(account, entry);
    });
  }
  live.tape->lose_directory();
  live.start();
  CHECK(live.has_alert("BARS_MISSED"));
  live.play({holds});
  CHECK(live.signals() == "L");
  live.play({exits_at});
  CHECK(live.signals() == "LF");
}

TEST_CASE("An edited and rolled-back strategy keeps its stop without a checkpoint or recorded bars") {
  const std::string original = long_only + "exits: {stop: 0.1}";
  LiveAccount live(original);
  live.refuses = is_checkpoint;
  live.start();
  live.play({200, 190});
  live.edit(long_only);
  live.play({185});
  live.edit(original);
  live.play({185});
  live.edit(long_only + "exits: {stop: atr(500) / close}");  // the ATR has not warmed up yet
  live.crash();
  live.tape->lose_directory();
  live.start();
  live.play({181});
  CHECK(live.signals() == "L");
  live.play({180});
  CHECK(live.signals() == "LF");
}

TEST_CASE("A program that was edited during an outage evaluates the missed bars") {
  LiveAccount live("program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 1}");
  std::ofstream(live.path("s.py")) << "from tallystick import flat, long\ndef decide(bars, parameters, state):\n"
                                      "    return {101: long(), 94: flat()}.get(bars['main'].close[-1])\n";
  live.start();
  live.play({101});
  live.crash();
  live.play({94, 98});
  std::ofstream(live.path("s.py"), std::ios::app) << "# edited\n";
  live.start();
  CHECK(live.signals() == "LF");
  CHECK(live.status().version == 2);
  CHECK(live.facts<AlertTriggered>().empty());
}

TEST_CASE("A split during an outage fires no stop, and a split that is booked late invalidates the checkpoints") {
  const bool is_late = GENERATE(false, true);
  LiveAccount live(long_only + (is_late ? "exits: {stop: 0.6}" : "exits: {stop: 0.1}"));
  live.start();
  live.play({200});
  if (!is_late) live.tape->phase = BarPhase::awaiting_facts;
  live.play({100, 99});
  live.runner->settle();
  live.record_split(monday + minute);
  live.tape->lose_directory();
  live.tape->phase = BarPhase::live;
  live.play({is_late ? 41 : 91});
  CHECK(live.signals() == "L");
  live.play({is_late ? 40 : 90});
  CHECK(live.signals() == "LF");
}

TEST_CASE("A new strategy warms up on the broker's history and starts flat") {
  const auto [rules, timeframes] =
      GENERATE(std::pair("rules: {main: {long: close > sma(50)}}", "anchor: 1m"),
               std::pair("rules: {main: {long: close > sma(20)}}", "anchor: 5m"),
               std::pair("rules: {main: {long: close > sma(3)@1h}}", "anchor: 1m, coarser: [1h]"),
               std::pair("program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 50}", "anchor: 1m"));
  CAPTURE(rules);
  LiveAccount live(rules, timeframes);
  std::ofstream(live.path("s.py")) << "from tallystick import long\ndef decide(bars, parameters, state):\n    return long()\n";
  live.play(std::vector(302, 100));
  live.play({105, 105});
  live.tape->lose_directory();
  live.start();
  CHECK(live.status().progress.state == State::running);
  CHECK(live.signals().empty());
  live.play({105});
  CHECK(live.signals() == "L");
}

TEST_CASE("A strategy with too little history shows its warm-up progress, and accepts a price file later") {
  LiveAccount live("rules: {main: {long: close > sma(200)}}");
  live.settings[0].history[first_product] = live.path("past.csv");
  live.play(std::vector(12, 100));
  live.start();
  CHECK(live.status().progress.text.starts_with("warming up, 12 of 200 bars"));
  CHECK(live.has_alert("WARM_UP_FAILED"));
  const int price = GENERATE(100, 200);  // adjusted for the split, or not
  live.record_split(monday + -50 * minute);
  live.settle();
  {
    std::ofstream file(live.path("past.csv"));
    file << "time,open,high,low,close\n";
    for (int i = -300; i < 0; ++i) file << iso_time(monday + i * minute) << price_cells(i < -50 ? price : 100) << '\n';
  }
  live.runner->reload();
  live.settle_until([&] { return live.status().progress.state == State::running; });
  live.play({100, 300});
  CHECK(live.facts<StrategyIntent>().at(0).evidence.at(1).value == "101");
}

TEST_CASE("A price file that is outdated or of another product is refused") {
  const auto [last_minute, price, cause] =
      GENERATE(std::tuple(-30'000, 100, "must reach"), std::tuple(5, 137, "another product"));
  LiveAccount live("rules: {main: {long: close > sma(50)}}");
  live.settings[0].history[first_product] = live.path("past.csv");
  live.play(std::vector(12, 100));
  {
    std::ofstream file(live.path("past.csv"));
    file << "time,open,high,low,close\n";
    for (int i = last_minute - 99; i <= last_minute; ++i) file << iso_time(monday + i * minute) << price_cells(price) << '\n';
  }
  live.start();
  CHECK(live.status().progress.done == 12);
  CHECK_THAT(live.facts<AlertTriggered>().at(0).text, ContainsSubstring(cause));
}

TEST_CASE("A warm-up reflects a split exactly once") {
  const auto [adjusts, recorded] =
      GENERATE(std::pair(false, 'b'), std::pair(true, 'b'), std::pair(true, 'a'), std::pair(true, '-'));
  const int bars_since = GENERATE(0, 3);
  CAPTURE(adjusts, recorded, bars_since);  // the split is recorded before the start (b), after it (a), or never (-)
  LiveAccount live("rules: {main: {long: close > sma(10)}}");
  live.tape->adjusts = adjusts;
  live.play(std::vector(20, 200));
  live.tape->halved_at = live.now;
  live.play(std::vector(static_cast<std::size_t>(bars_since), 100));
  if (recorded == 'b') live.record_split(live.tape->halved_at);
  live.start();
  if (recorded == 'a') live.record_split(live.tape->halved_at);
  live.play({110});
  CHECK(live.facts<StrategyIntent>().at(0).evidence.at(1).value == "101");
}

TEST_CASE("A warm-up with a repaired bar succeeds, and reports the repair") {
  const bool flawed = GENERATE(false, true);
  LiveAccount live("rules: {main: {long: close > sma(10)}}");
  if (flawed) live.tape->flaws = "repaired a bar";
  live.play(std::vector(20, 100));
  live.tape->lose_directory();
  live.start();
  live.play({110});
  CHECK(live.has_alert("BAR_REPAIRED") == flawed);
  CHECK(live.facts<StrategyIntent>().at(0).evidence.at(1).value == "101");
}

TEST_CASE("A split that the account does not know is taken from a price file, or reported") {
  const bool has_file = GENERATE(false, true);
  LiveAccount live("rules: {main: {long: close > sma(10)}}");
  live.play(std::vector(20, 200));
  live.play({100, 100, 100});
  {
    std::ofstream file(live.path("past.csv"));
    file << "time,open,high,low,close,Stock Splits\n";
    for (int i = 0; i < 23; ++i)
      file << iso_time(monday + i * minute) << price_cells(i < 20 ? 200 : 100) << (i == 20 ? ",2\n" : ",0\n");
  }
  if (has_file) live.settings[0].history[first_product] = live.path("past.csv");
  live.start();
  live.play({110});
  CHECK(live.has_alert("WARM_UP_PRICE_JUMP") == !has_file);
  if (has_file) CHECK(live.facts<StrategyIntent>().at(0).evidence.at(1).value == "101");
}

TEST_CASE("A model warms up on the broker's history, and keeps its state in a failover") {
  LiveAccount live(long_only + "damper: {model: calm, least: 0.5}");
  const ModelHash hash = test::SmallModel{}.store_in_directory(live.path("models"));
  live.play(waves(0, 100));
  live.tape->lose_directory();
  live.start();
  live.runner->change_model(StrategyRunner::ModelChange::adopt,
                            {"calm", std::string(hash.text()), ModelMode::live, IdempotencyKey("k"), OperatorId("ada"), ""});
  live.settle();  // a bar that arrives during the warm-up is caught up without advice
  live.play(waves(100, 101));
  CHECK(live.facts<AdviceGiven>().at(0).confidence);
  live.crash();
  live.tape->lose_directory();
  live.tape->has_history = false;
  live.start();
  live.play(waves(101, 102));
  CHECK(live.facts<AdviceGiven>().back().confidence);
}

TEST_CASE("A strategy that waits for history does not delay the others") {
  LiveAccount live(levels);
  live.add_second("rules: {main: {long: close > sma(2)}}");
  live.add_bar(second_product, 10);
  live.tape->second_is_slow = true;
  live.start();
  live.play({101, 90});
  live.add_bar(second_product, 11);
  CHECK(live.signals() == "LF");
  CHECK(live.runner->progress().at(1).text == "fetching history");
  live.tape->stop();
  live.settle_until([&] { return live.signals() == "LFL"; });
}

TEST_CASE("A hung program delays no exit, switch, request or shutdown, and its switch withholds the entry that it is computing") {
  LiveAccount live(levels);
  live.add_second("program: {run: [python3, -m, tallystick, t.py], files: [t.py], lookback: 1}");
  std::ofstream(live.path("t.py")) << "import os, time\nfrom tallystick import long\ndef decide(bars, parameters, state):\n"
                                      "    open('hangs', 'w')\n    while not os.path.exists('go'): time.sleep(0.01)\n"
                                      "    return long()\n";
  live.settle_timeout = std::chrono::seconds(2);
  live.start();
  live.play({101});
  live.add_bar(second_product, 10);
  live.settle_until([&] { return live.signals() == "L" && std::filesystem::exists(live.path("hangs")); });
  const auto began = std::chrono::steady_clock::now();
  live.play({90});
  live.settle_until([&] { return live.signals() == "LF" && live.runner->judged() == live.tape->end(); });
  for (int retry = 0; retry < 2; ++retry)
    CHECK(live.runner->switch_strategy(SignalSourceId("t"), false, IdempotencyKey("off"), OperatorId("ada")));
  CHECK(live.facts<StrategySwitched>().size() == 1);
  CHECK_FALSE(live.runner->status().at(1).running);
  live.edit(long_only);
  CHECK(live.runner->models().empty());
  const bool restarts = GENERATE(false, true);
  if (restarts) live.crash();
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(9));
  std::ofstream(live.path("go")).close();
  if (restarts) live.start();
  live.settle_until([&] { return live.facts<StrategyIntent>().size() == 3; });
  live.crash();
  live.start();
  live.settle_until([&] { return live.runner->progress().at(1).state == State::running; });
  CHECK_FALSE(live.runner->status().at(1).running);
  CHECK(live.signals() == "LF");
  CHECK(live.facts<AlertTriggered>().empty());
}

TEST_CASE("An exception restarts only its own strategy, which then sends its signal once") {
  std::atomic<bool> fails{true};
  LiveAccount live(levels);
  live.add_second(long_only, first_product);
  live.refuses = [&](const Message& message) {
    const auto* signal = get_if<SendSignal>(&message);
    if (fails && signal && signal->source.text() == "t") throw std::runtime_error("on purpose");
    return false;
  };
  live.start();
  live.play({101, 90});
  CHECK(live.signals() == "LF");
  live.settle_until([&] { return worker_statuses().at(1).state == "failing"; });
  CHECK(worker_statuses().at(1).name == "strategy/t");
  CHECK(live.runner->progress().at(1).down_since);
  CHECK(worker_statuses().at(0).restarts == 0);
  fails = false;
  live.settle_until([&] { return live.signals() == "LFL" && !live.runner->progress().at(1).down_since; });
}

TEST_CASE("Strategies that share a model share a worker, and any other learns of the model from the journal") {
  const std::string damped = long_only + "damper: {model: calm, least: 0.5}";
  const bool shares = GENERATE(false, true);
  LiveAccount live(shares ? damped : long_only);
  live.add_second(damped, shares ? first_product : second_product);
  const ModelHash hash = test::SmallModel{}.store_in_directory(live.path("models"));
  live.play(waves(0, 100));
  live.start();
  live.settle_until([&] { return live.runner->progress().at(1).state == State::running; });
  CHECK(worker_statuses().at(0).name == (shares ? "strategy/s+t" : "strategy/s"));
  live.runner->change_model(StrategyRunner::ModelChange::adopt,
                            {"calm", std::string(hash.text()), ModelMode::live, IdempotencyKey("k"), OperatorId("ada"), ""});
  if (!shares) live.edit(damped);
  live.play(waves(100, 101));
  CHECK(live.facts<AdviceGiven>().size() == 1);
  CHECK(live.runner->models().size() == 1);
}

TEST_CASE("A position keeps its stop when its role is bound to a list of products, and back") {
  const bool has_checkpoints = GENERATE(false, true), goes_back = GENERATE(false, true), is_damped = GENERATE(false, true);
  CAPTURE(has_checkpoints, goes_back, is_damped);
  LiveAccount live(long_only + "exits: {trail: 0.1}" + (is_damped ? "\ndamper: {model: calm, least: 0.5}" : ""));
  if (!has_checkpoints) live.refuses = is_checkpoint;
  const auto restart_with = [&](std::vector<StrategyBinding> bind) {
    live.crash();
    live.settings[0].bind = std::move(bind);
    live.start();
    live.settle_until([&] { return live.status().roles.size() == live.settings[0].bind.size(); });
  };
  const auto play = [&](int close) {
    live.play({close});
    live.add_bar(second_product, 50);
    live.settle();
  };
  live.start();
  live.play({150, 200, 190});
  restart_with({{"main:ETH-USD", second_product}, {"main:BTC-USD", first_product}});
  play(185);
  restart_with(goes_back ? std::vector<StrategyBinding>{{"main", first_product}} : live.settings[0].bind);
  play(181);
  CHECK(live.signals() == "L");
  play(180);
  CHECK(live.signals() == "LF");
  restart_with(live.settings[0].bind);
  play(180);
  CHECK(live.facts<StrategyIntent>().size() == 2);
}

TEST_CASE("A strategy that can evaluate no bar is stalled before the next one arrives") {
  LiveAccount live(levels);
  live.start();
  SECTION("its anchor is shorter than the broker's bars") { live.edit(levels, "anchor: 30s"); }
  SECTION("it was started under a wrong date") {
    live.now = monday + -30 * ns_per_day;
    live.settle();
  }
  CHECK(live.status().progress.state == State::stalled);
}

TEST_CASE("A strategy follows a change of the bar length, or is stalled until its base timeframe fits") {
  LiveAccount live(levels, "anchor: 2m");
  live.start();
  live.play({101}, 2 * minute);
  live.play({94, 94, 101, 101});
  CHECK(live.signals() == "LFL");
  live.play({200}, 2 * minute);
  live.play({94, 98}, 4 * minute);
  CHECK(live.runner->progress().at(0).state == State::stalled);
  live.edit(levels, "anchor: 4m");
  CHECK(live.status().progress.state == State::running);
  CHECK(live.signals() == "LFLF");
}

TEST_CASE("A product whose bars miss their time step keeps its stop, and does not delay the other's") {
  LiveAccount live("");
  live.write((GENERATE(true, false) ? long_only : std::string("rules: {'*': {long: close > 100 and rank(close) < 3}}\n")) +
                 "exits: {stop: 0.1}",
             "anchor: 1m", "main, other");
  live.settings[0].bind.push_back({"other", second_product});
  live.start();
  live.play({110});
  live.add_bar(second_product, 110);
  live.settle();
  live.play({90});
  live.tape->close_step(std::array{first_product, second_product}, live.now);
  live.settle();
  CHECK(live.signals() == "LLF");
  live.add_bar(second_product, 90);
  live.settle();
  CHECK(live.signals() == "LLFF");
}

TEST_CASE("The warm-up counts exactly the bars until the first signal") {
  const std::string value =
      GENERATE("sma(7)", "close[4]", "rsi(5)", "macd(3, 6, 4).signal", "sma(rsi(4), 3)[2]", "adx(4)", "rank(roc(5))");
  CAPTURE(value);
  LiveAccount live("rules: {main: {long: '" + value + " > -1000'}}");
  live.play(waves(0, 30));
  const auto needs = strategy::history_needs(*load_strategy_file(live.path("s.yaml")));
  CHECK(alone(live.tape->market, live.path("s.yaml")).at(0).anchor_closed_at ==
        live.tape->market.at(needs.at(0).needed - 1).closed_at);
}

TEST_CASE("Only daily entries outlast weekends and holidays") {
  const auto day = [](int number, int hour = 0) { return monday + number * ns_per_day + hour * 60 * minute; };
  const std::vector<MarketClosure> holiday_on_tuesday{{day(0, 21), day(2, 14)}};
  CHECK(entry_expiry(day(1), ns_per_day, 2, holiday_on_tuesday) == day(4));
  CHECK(entry_expiry(day(4), ns_per_day, 2, holiday_on_tuesday) == day(8));
  CHECK(entry_expiry(day(5), ns_per_day, 1, holiday_on_tuesday) == day(8));
  CHECK(entry_expiry(day(5), ns_per_day, 2, {}) == day(7));
  CHECK(entry_expiry(day(0, 21), 60 * minute, 2, holiday_on_tuesday) == day(0, 23));
}

TEST_CASE("A program that first ran without history has not diverged if a replay has that history") {
  LiveAccount live("program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 3}");
  std::ofstream(live.path("s.py")) << "from tallystick import flat, long\ndef decide(bars, parameters, state):\n"
                                      "    return long() if bars['main'].close[-1] > 100 else flat()\n";
  live.play({99, 99, 99});
  live.tape->lose_directory();
  live.tape->has_history = false;
  live.refuses = is_checkpoint;
  live.start();
  live.play({101, 101, 101});
  live.crash();
  live.tape->has_history = true;
  live.start();
  live.play({99, 101});
  CHECK(live.signals() == "LFL");
  CHECK_FALSE(live.has_alert("STRATEGY_DIVERGED"));
}

TEST_CASE("Each copy of a role has its own prices and rate limit, also after a failover") {
  LiveAccount live("rules: {main: {long: main.close > 100, exit: close < 95}}\nrate_limit: {openings: 1, per: 1h}");
  live.settings[0].bind = {{"main:BTC-USD", first_product}, {"main:ETH-USD", second_product}};
  live.start();
  for (const auto& [first, second] : {std::pair{101, 99}, {90, 101}, {101, 101}}) {
    live.now = live.now.load() + minute;
    live.add_bar(first_product, first);
    live.add_bar(second_product, second);
    live.settle();
    live.crash();
    live.start();
  }
  CHECK(live.signals() == "LFL");
  CHECK(live.facts<SendSignal>().back().product == second_product);
  live.crash();
  live.write(long_only, "anchor: 1m", "main, other");
  CHECK_THROWS_AS(live.start(), std::invalid_argument);
}

TEST_CASE("A late reversal in a contract role reaches the account as an expired entry, which the account lists") {
  LiveAccount live("rules: {main: {long: close > 100, short: close < 50}}");
  std::ofstream(live.path("chain.csv")) << "file_date,expiry,open,high,low,close,volume,open_interest\n"
                                           "2023-12-29,202403,100,100,100,100,900,9\n";
  ContractBinding& futures = live.settings[0].contracts.emplace_back();
  futures.role = "main";
  futures.underlying = first_product;
  futures.words.roll = "volume";
  futures.reads_underlying = true;
  futures.files.chain = live.path("chain.csv");
  futures.zone = "UTC";
  live.start();
  live.play({101});
  live.crash();
  live.play({40, 40, 40, 40, 40});
  live.start();
  REQUIRE(live.signals() == "LS");
  CHECK(live.facts<SendSignal>().back().window->until < live.now.load());
}

TEST_CASE("A strategy whose state is too large for the journal raises an alert, and goes on") {
  std::string sum = "0";
  for (int i = 1; i <= 150; ++i) sum += " + sma(1 / (close + 0." + std::to_string(i) + "1), 1000)";
  LiveAccount live("rules: {'*': {long: '" + sum + " > 0'}}\n");
  std::vector<int> closes(1'000);
  for (int close = 5'000; int& one : closes) one = ++close;
  live.play(closes);
  live.start();
  live.play({6'001});
  live.settle_until([&] { return live.has_alert("STRATEGY_STATE_TOO_LARGE"); });
  CHECK(live.signals() == "L");
}

TEST_CASE("A catch-up sends a re-entry in the same direction if the source has a protective stop") {
  LiveAccount live(levels);
  const StandingInstructions instructions{{{SignalSourceId("s"), Ratio::whole(1), OperatorId("ada")}}};
  live.record({InstructionsApplied{1, instructions, {first_product}}}, "test");
  live.start();
  live.play({101});
  live.tape->phase = BarPhase::fetching;
  live.play({94, 200, 200});
  live.tape->phase = BarPhase::live;
  live.settle();
  CHECK(live.signals() == "LL");
}
