// The runner against a tape and a log that fail wherever they like: what stands in the log in the end is what the strategy says
// by itself, each intent once, with its signal or without, never a signal without its intent.
#include <spdlog/spdlog.h>

#include <atomic>
#include <fstream>
#include <random>

#include "strategy/engine/intent.hpp"
#include "files/bars/bar_generator.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/strategy_runner/alone.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;

namespace {

const ProductId traded("BTC-USD");
const Symbol account("demo");
const Symbol venue("venue/paper");

constexpr const char* crossing = R"(strategy: crossing
universe: [main]
timeframes: {anchor: 1m}
indicators:
  fast: ema(close, 4)
  slow: ema(close, 11)
rules:
  main:
    long: crosses_above(fast, slow)
    short: crosses_below(fast, slow)
rate_limit: {openings: 3, per: 30m}
)";

// Bars, shown one by one, that cannot always be read.
class FailingTape final : public BarTape {
 public:
  explicit FailingTape(std::function<bool()> fails) : fails_(std::move(fails)) {}
  Symbol shard() const override { return venue; }
  std::optional<Offset> end() override { return fails_() ? std::nullopt : std::optional(journal_->committed(venue)); }
  Piece read(Offset from) override {
    if (fails_()) throw TapeUnavailable("on purpose");
    ++reads;
    return taped_piece(*journal_, venue, from, journal_->committed(venue));
  }
  void show(const BarObserved& bar) {
    Entry entry;
    entry.offset = journal_->end(venue) + 1;
    entry.at = entry.recorded_at = bar.closed_at;
    entry.producer = "test";
    entry.events.push_back({{}, 0, bar});
    journal_->append(venue, entry);
    more();
  }
  std::atomic<std::size_t> reads{0};

 private:
  std::function<bool()> fails_;
  std::shared_ptr<MemoryJournal> journal_ = std::make_shared<MemoryJournal>();
};

// The account's log, and what its inlet answers.
struct Log {
  explicit Log(std::uint64_t seed) : random(seed) {}

  Outcome record(std::vector<Message> messages, const std::string& producer) {
    std::lock_guard lock(mutex);
    const std::uint64_t luck = trouble ? random() % 4 : 0;
    if (luck == 1) return {false, "INLET_FULL", 0, {}};
    if (luck == 2) return nobody_knows("UNKNOWN");
    Entry entry;
    entry.offset = entry.correlation = journal->end(account) + 1;
    entry.producer = producer;
    for (Message& message : messages) entry.events.push_back({{}, 0, std::move(message)});
    journal->append(account, entry);
    if (luck == 3) return nobody_knows("UNKNOWN");  // it is there, and nobody says so
    return {true, {}, entry.offset, {}};
  }
  bool fails() {
    std::lock_guard lock(mutex);
    return trouble && random() % 8 == 0;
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

  std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  std::mutex mutex;
  std::mt19937_64 random;
  std::atomic<bool> trouble{true};
};

struct Stage {
  explicit Stage(std::uint64_t seed, const std::string& text = crossing)
      : log(seed), tape(std::make_shared<FailingTape>([this] { return log.fails(); })) {
    spdlog::set_level(spdlog::level::critical);  // what fails here fails on purpose, some hundred times
    file = (directory.path() / "crossing.yaml").string();
    std::ofstream(file) << text;
  }
  std::unique_ptr<StrategyRunner> runner() {
    StrategyRunner::Ports ports{log.journal, account, tape, {}, [this] { return now; }, true};
    ports.record = [this](std::vector<Message> messages, const std::string& producer) {
      std::promise<Outcome> answer;
      answer.set_value(log.record(std::move(messages), producer));
      return answer.get_future();
    };
    return std::make_unique<StrategyRunner>(std::vector<StrategySetting>{{file, {{"main", traded}}, {}}}, std::move(ports));
  }
  // The first version is adopted before the first bar: it learns from none in silence.
  void begin(StrategyRunner& runner) {
    for (int i = 0; i < 2'000 && log.facts<StrategyVersionAdopted>().empty(); ++i) runner.settle();
    REQUIRE(log.facts<StrategyVersionAdopted>().size() == 1);
  }
  // Once nothing fails any more it is through in bounded time; only a broken program waits for long.
  void finish(StrategyRunner& runner, Time last) {
    log.trouble = false;
    for (int i = 0; i < 2'000; ++i) {
      runner.settle();
      const StrategyStatus status = runner.status().at(0);
      if (status.version > 0 && status.moment == last && runner.trouble().empty()) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    FAIL("the bars were never judged: " << runner.trouble());
  }

  TemporaryDirectory directory;
  std::string file;
  Log log;
  std::shared_ptr<FailingTape> tape;
  Time now;
};

std::vector<std::string> texts(const std::vector<StrategyIntent>& intents) {
  std::vector<std::string> all;
  for (const StrategyIntent& intent : intents)
    all.push_back(std::string(strategy::signal_key_of(intent).text()) + ' ' + std::to_string(intent.direction.value));
  return all;
}

// A node whose log and tape work, and which is restarted on request.
struct CalmStage : Stage {
  explicit CalmStage(const std::string& text, const std::string& python = "") : Stage(1, text) {
    log.trouble = false;
    std::ofstream(directory.path() / "s.py") << python;
    node = runner();
    begin(*node);
  }
  void show(std::int64_t opened_minute, std::int64_t close) {
    const Price price = Price::whole(close);
    const Time opened{opened_minute * 60 * ns_per_s};
    tape->show({traded, price, price, price, price, Quantity::whole(1), opened, opened + 60 * ns_per_s});
    node->settle();
  }
  void restart(bool with_checkpoint) {
    node.reset();
    if (!with_checkpoint) log.journal->cache().write({}, std::vector<std::string>{"app/strategies/demo/venue/paper"});
    node = runner();
    node->settle();
  }
  // "minute:rule" of each intent, and the rule of each alert.
  std::string story() {
    const std::lock_guard lock(log.mutex);
    std::string text;
    for (const StrategyIntent& intent : log.facts<StrategyIntent>())
      text += std::to_string(intent.anchor_closed_at.ns / (60 * ns_per_s)) + ':' + intent.rule +
              std::to_string(intent.direction.value) + ' ';
    for (const AlertTriggered& alert : log.facts<AlertTriggered>()) text += std::string(alert.rule.text()) + ' ';
    return text;
  }
  std::unique_ptr<StrategyRunner> node;
};

constexpr const char* python_strategy = R"(strategy: python
universe: [main]
timeframes: {anchor: 1m}
program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 1}
)";

// It fails while the file "broken" exists, and its threshold is higher while "other" does.
constexpr const char* python_code = R"(import os
from tallystick import flat, long
def decide(bars, parameters, state):
    assert not os.path.exists("broken"), "on purpose"
    return long(stop=0.1) if bars["main"].close[-1] > (15 if os.path.exists("other") else 10) else flat()
)";

}  // namespace

TEST_CASE("However often log, tape and runner fail, every intent is recorded once, in order, with its signal beside it",
          "[histories]") {
  const auto bars = job::generate_bars(job::product_of("BTC-USD"), 7, 260).bars;
  for (const std::uint64_t seed : seed_rotation::history_seeds(12)) {
    CAPTURE(seed);
    Stage stage(seed, crossing + std::string(seed % 2 == 0 ? "exits: {stop: 0.001, trail: 0.0015, bars: 6}\n" : ""));
    stage.now = bars.front().opened_at;  // nothing is late
    std::mt19937_64 random(seed);
    auto runner = stage.runner();
    stage.log.trouble = false;
    stage.begin(*runner);
    stage.log.trouble = true;
    for (const BarObserved& bar : bars) {
      stage.tape->show(bar);
      if (random() % 3 == 0) runner->settle();
      if (random() % 20 != 0) continue;
      runner.reset();  // another leader, which may or may not have a place that was kept
      if (random() % 2 == 0) stage.log.journal->cache().write({}, std::vector<std::string>{"app/strategies/demo/venue/paper"});
      runner = stage.runner();
    }
    stage.finish(*runner, bars.back().closed_at);
    const auto wanted = alone(bars, stage.file);
    REQUIRE(wanted.size() >= 10);
    CHECK(texts(stage.log.facts<StrategyIntent>()) == texts(wanted));
    CHECK(stage.log.facts<StrategyVersionAdopted>().size() == 1);
    const auto signals = stage.log.facts<SendSignal>();
    REQUIRE(signals.size() == wanted.size());
    for (std::size_t i = 0; i < signals.size(); ++i) CHECK(signals[i].key == strategy::signal_key_of(wanted[i]));
  }
}

TEST_CASE("An opening that is late is recorded without a signal, a flat with one") {
  const auto bars = job::generate_bars(job::product_of("BTC-USD"), 7, 160).bars;
  Stage stage(1);
  stage.log.trouble = false;
  auto runner = stage.runner();
  stage.begin(*runner);
  stage.now = bars.back().closed_at;  // the node knows it is later than the bars say
  for (const BarObserved& bar : bars) stage.tape->show(bar);
  stage.finish(*runner, bars.back().closed_at);
  const auto wanted = alone(bars, stage.file);
  CHECK(texts(stage.log.facts<StrategyIntent>()) == texts(wanted));
  std::size_t sent = 0;
  for (const StrategyIntent& intent : wanted)
    sent += intent.direction.value == 0 || bars.back().closed_at - intent.anchor_closed_at <= 2 * 60 * ns_per_s;
  REQUIRE(sent < wanted.size());
  CHECK(stage.log.facts<SendSignal>().size() == sent);
  CHECK(runner->status().at(0).late_openings == wanted.size() - sent);
}

TEST_CASE("A start goes on from the place that was kept, and reads no more of the tape than what came since") {
  const auto bars = job::generate_bars(job::product_of("BTC-USD"), 7, 1'600).bars;
  Stage stage(1);
  stage.log.trouble = false;
  stage.now = bars.front().opened_at;
  auto runner = stage.runner();
  stage.begin(*runner);
  for (std::size_t i = 0; i < 1'500; ++i) stage.tape->show(bars[i]);
  stage.finish(*runner, bars[1'499].closed_at);
  runner.reset();
  for (std::size_t i = 1'500; i < bars.size(); ++i) stage.tape->show(bars[i]);
  stage.tape->reads = 0;
  runner = stage.runner();
  stage.finish(*runner, bars.back().closed_at);
  CHECK(stage.tape->reads <= 3);  // the last of before, and the hundred since; from the beginning on it would be seven
  // Its averages, its rate limit and what it wants are what they would have been.
  const auto wanted = alone(bars, stage.file);
  const auto said = stage.log.facts<StrategyIntent>();
  CHECK(said.back().direction == wanted.back().direction);
  std::size_t since = 0;
  for (const StrategyIntent& intent : wanted) since += intent.anchor_closed_at > bars[1'499].closed_at;
  CHECK(since > 0);
  CHECK(texts({said.end() - static_cast<std::ptrdiff_t>(since), said.end()}) ==
        texts({wanted.end() - static_cast<std::ptrdiff_t>(since), wanted.end()}));
}

TEST_CASE("Strategies repeat no intent on a replaced tape") {
  const auto bars = job::generate_bars(job::product_of("BTC-USD"), 7, 160).bars;
  Stage stage(1);
  stage.log.trouble = false;
  stage.now = bars.front().opened_at;
  {
    auto runner = stage.runner();
    stage.begin(*runner);
    for (const BarObserved& bar : bars) stage.tape->show(bar);
    stage.finish(*runner, bars.back().closed_at);
  }
  const std::size_t said = stage.log.facts<StrategyIntent>().size();
  REQUIRE(said > 0);
  stage.tape = std::make_shared<FailingTape>([] { return false; });  // of the same name
  for (std::size_t i = 0; i < 10; ++i) stage.tape->show(bars[i]);
  const bool kept = GENERATE(true, false);
  if (!kept) stage.log.journal->cache().write({}, std::vector<std::string>{"app/strategies/demo/venue/paper"});
  auto runner = stage.runner();
  runner->settle();
  CHECK(runner->trouble().empty());
  CHECK(stage.log.facts<StrategyIntent>().size() == said);
}

TEST_CASE("The kill switch can be thrown while the tape cannot be read, and holds once it can") {
  const auto bars = job::generate_bars(job::product_of("BTC-USD"), 7, 160).bars;
  Stage stage(1);
  stage.log.trouble = false;
  stage.now = bars.front().opened_at;
  std::atomic<bool> gone{true};
  stage.tape = std::make_shared<FailingTape>([&] { return gone.load(); });
  auto runner = stage.runner();
  runner->settle();
  CHECK_FALSE(runner->trouble().empty());
  CHECK(runner->status().at(0).version == 0);
  CHECK(runner->switch_strategy(SignalSourceId("crossing"), false, IdempotencyKey("off"), OperatorId("ada")));
  gone = false;
  stage.begin(*runner);
  for (const BarObserved& bar : bars) stage.tape->show(bar);
  stage.finish(*runner, bars.back().closed_at);
  CHECK_FALSE(runner->status().at(0).running);
  CHECK(stage.log.facts<StrategyIntent>().empty());
  CHECK(runner->status().at(0).counts.withheld_switched_off > 0);
}

TEST_CASE("A daily strategy runs on minute bars, across restarts, and its entry is not late after a weekend") {
  CalmStage stage("strategy: d\nuniverse: [main]\ntimeframes: {anchor: 1d}\nrules: {main: {long: close > open, exit: low < 5}}\n");
  const bool with_checkpoint = GENERATE(false, true);
  stage.show(600, 10);
  stage.restart(with_checkpoint);
  stage.show(900, 11);
  CHECK(stage.story().empty());
  stage.node.reset();
  stage.now = Time{3 * ns_per_day + 601 * 60 * ns_per_s};
  stage.restart(with_checkpoint);
  for (const auto& [minute, close] : {std::pair{600, 9}, {700, 4}, {1439, 8}}) stage.show(3 * 1440 + minute, close);
  CHECK(stage.story() == "1440:long1 5760:exit0 ");
  CHECK(stage.log.facts<SendSignal>().size() == 2);
  CHECK(stage.node->status().at(0).other_bars == 0);
}

TEST_CASE("A split of the account's journal converts the stop, whether it is recorded before or after its first bar") {
  const bool late = GENERATE(false, true), with_checkpoint = GENERATE(false, true);
  CalmStage stage("strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1m}\nrules: {main: {long: close > 150}}\n"
                  "exits: {stop: 0.6}\n");
  AccountFact split{FactKind::split, Time{60 * ns_per_s}, traded};
  split.new_shares = 2, split.old_shares = 1;
  stage.show(0, 200);
  if (late) stage.show(1, 100);
  stage.log.record({FactRecorded{{}, {}, 1, FactStatus::booked, split, {}}}, "test");
  stage.show(2, 79);
  stage.restart(with_checkpoint);
  stage.show(3, 41);
  stage.show(4, 40);
  CHECK(stage.story() == "1:long1 5:stop0 ");
}

TEST_CASE("A program that fails raises one alert and no signal, and evaluates the waiting bars after its restart") {
  CalmStage stage(python_strategy, python_code);
  CHECK(stage.log.facts<StrategyVersionAdopted>().at(0).extensions->program->runtime.starts_with("python"));
  stage.show(0, 20);
  std::ofstream(stage.directory.path() / "broken").close();
  stage.show(1, 1);
  stage.node->settle();
  CHECK(stage.story() == "1:program1 STRATEGY_FAILED ");
  CHECK_THAT(stage.node->status().at(0).mistakes.at(0), ContainsSubstring("on purpose"));
  std::filesystem::remove(stage.directory.path() / "broken");
  const std::string recovered = "1:program1 2:program0 STRATEGY_FAILED STRATEGY_RECOVERED ";
  for (int i = 0; i < 1'000 && stage.story() != recovered; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(20));
  CHECK(stage.story() == recovered);
}

TEST_CASE("A program that decides otherwise after a restart loses its entries, until its file changes") {
  CalmStage stage(python_strategy, python_code);
  stage.show(0, 12);
  stage.show(1, 1);
  std::ofstream(stage.directory.path() / "other").close();
  stage.restart(GENERATE(false, true));
  stage.show(2, 20);
  CHECK(stage.story() == "1:program1 2:program0 STRATEGY_DIVERGED ");
  CHECK_THAT(stage.log.facts<AlertTriggered>().at(0).text, ContainsSubstring("1970-01-01T00:01:00Z"));
  std::ofstream(stage.directory.path() / "s.py", std::ios::app) << "# fixed\n";
  stage.node->reload();
  stage.show(3, 20);
  CHECK(stage.story() == "1:program1 2:program0 4:program1 STRATEGY_DIVERGED ");
  CHECK(stage.node->status().at(0).version == 2);
}
