// Models that advise a running strategy. The account's journal alone must be enough to reproduce the strategy's intents.
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <cmath>
#include <fstream>

#include "strategy/engine/intent.hpp"
#include "files/bars/bar_generator.hpp"
#include "messages/json.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/strategy_facts.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "persistence/disk_reserve.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/lib/advice/small_model.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using test::SmallModel;

namespace {

const ProductId traded("BTC-USD");
const Symbol account("demo");
const Symbol venue("venue/paper");

constexpr const char* rules = R"(strategy: crossing
universe: [main]
timeframes: {anchor: 1m}
rules:
  main:
    long: crosses_above(ema(close, 3), ema(close, 8))
    short: crosses_below(ema(close, 3), ema(close, 8))
rate_limit: {openings: 9, per: 30m}
damper: {model: calm, least: 0.5}
)";

std::vector<BarObserved> some_bars(std::size_t count) { return job::generate_bars(job::product_of("BTC-USD"), 7, count).bars; }

class Tape final : public BarTape {
 public:
  Symbol shard() const override { return venue; }
  std::optional<Offset> end() override { return journal_.committed(venue); }
  Piece read(Offset from) override { return taped_piece(journal_, venue, from, journal_.committed(venue)); }
  void show(const BarObserved& bar) {
    Entry entry;
    entry.offset = journal_.end(venue) + 1;
    entry.at = entry.recorded_at = bar.closed_at;
    entry.producer = "test";
    entry.events.push_back({{}, 0, bar});
    journal_.append(venue, entry);
    more();
  }

 private:
  MemoryJournal journal_;
};

// An account's journal, a tape of bars, a folder of models, and optionally a strategy runner.
struct World {
  World() {
    spdlog::set_level(spdlog::level::critical);
    std::ofstream(file()) << rules;
  }
  ~World() { runner.reset(); }
  std::string file() const { return (directory.path() / "crossing.yaml").string(); }
  std::filesystem::path models() const { return directory.path() / "models"; }

  void start(const std::filesystem::path& where = {}) {
    StrategyRunner::Ports ports{log, account, tape, {}, [this] { return now; }, true};
    ports.models = where.empty() ? models() : where;
    ports.record = [this](std::vector<Message> messages, const std::string& producer) {
      Entry entry;
      entry.offset = entry.correlation = log->end(account) + 1;
      entry.producer = producer;
      for (Message& message : messages) entry.events.push_back({{}, 0, std::move(message)});
      log->append(account, entry);
      std::promise<Outcome> answer;
      answer.set_value({true, {}, entry.offset, {}});
      return answer.get_future();
    };
    runner = std::make_unique<StrategyRunner>(std::vector<StrategySetting>{{file(), {{"main", traded}}, {}}}, std::move(ports));
    runner->settle();
  }
  void decide(StrategyRunner::ModelChange change, const std::string& key, const std::string& hash = {},
              ModelMode mode = ModelMode::live) {
    runner->change_model(change, {"calm", hash, mode, IdempotencyKey(key), OperatorId("ada"), "a test"});
  }
  void adopt(const ModelHash& hash, const std::string& key, ModelMode mode = ModelMode::live) {
    decide(StrategyRunner::ModelChange::adopt, key, std::string(hash.text().substr(0, 8)), mode);
  }
  void show(const std::vector<BarObserved>& bars, std::size_t from, std::size_t to) {
    for (std::size_t i = from; i < to; ++i) {
      now = bars[i].closed_at;
      tape->show(bars[i]);
      runner->settle();
    }
  }
  // Another node's copy of the journal, up to the offset that was durable.
  std::shared_ptr<MemoryJournal> log_up_to(Offset end) const {
    auto copy = std::make_shared<MemoryJournal>();
    for_each_entry(*log, account, 1, end, [&](const Entry& entry) { copy->append(account, entry); });
    return copy;
  }
  template <class Fact>
  std::vector<Fact> facts() const {
    std::vector<Fact> found;
    for_each_entry(*log, account, 1, log->end(account), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* fact = get_if<Fact>(&event.body)) found.push_back(*fact);
    });
    return found;
  }
  // The journal as text, without advice and other data about models.
  std::string log_without_models() const {
    std::string text;
    for_each_entry(*log, account, 1, log->end(account), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (!is_model_fact(event.body)) text += boost::json::serialize(to_json(event.body)) + '\n';
    });
    return text;
  }

  TemporaryDirectory directory;
  std::shared_ptr<MemoryJournal> log = std::make_shared<MemoryJournal>();
  std::shared_ptr<Tape> tape = std::make_shared<Tape>();
  Time now;
  std::unique_ptr<StrategyRunner> runner;
};

std::vector<std::string> texts(const std::vector<StrategyIntent>& intents, Time until = Time{INT64_MAX}) {
  std::vector<std::string> all;
  for (const StrategyIntent& intent : intents)
    if (intent.anchor_closed_at <= until) all.push_back(boost::json::serialize(to_json(Message(intent))));
  return all;
}

constexpr std::size_t length = 400;

}  // namespace

TEST_CASE("A model that is switched off or in shadow mode changes only the journal's model data") {
  const auto bars = some_bars(length);
  World no_model;
  no_model.start();
  no_model.show(bars, 0, length);
  REQUIRE(no_model.facts<StrategyIntent>().size() > 20);
  CHECK(no_model.facts<AdviceGiven>().empty());

  World off, shadow, live;
  for (World* world : {&off, &shadow, &live}) {
    const ModelHash hash = SmallModel{}.store_in_directory(world->models());
    world->start();
    world->adopt(hash, "adopt", world == &live ? ModelMode::live : ModelMode::shadow);
    if (world == &off) world->decide(StrategyRunner::ModelChange::switch_over, "off", {}, ModelMode::off);
    world->show(bars, 0, length);
  }
  CHECK(off.log_without_models() == no_model.log_without_models());
  CHECK(off.facts<AdviceGiven>().empty());
  CHECK(shadow.log_without_models() == no_model.log_without_models());
  CHECK(shadow.facts<AdviceGiven>().size() > 20);
  CHECK(live.log_without_models() != no_model.log_without_models());  // a live model does change the intents
}

TEST_CASE("Advice is recorded when it changes, in the same entry as the resulting intent") {
  const auto bars = some_bars(length);
  World world;
  const ModelHash hash = SmallModel{}.store_in_directory(world.models());
  world.start();
  world.adopt(hash, "adopt");
  world.show(bars, 0, length);
  std::optional<Ratio> last;
  std::size_t in_same_entry = 0;
  for_each_entry(*world.log, account, 1, world.log->end(account), [&](const Entry& entry) {
    const StrategyIntent* intent = nullptr;
    for (const Event& event : entry.events) {
      if (const auto* emitted = get_if<StrategyIntent>(&event.body)) intent = emitted;
      const auto* given = get_if<AdviceGiven>(&event.body);
      if (!given) continue;
      CHECK(given->confidence != last);
      CHECK(given->hash == hash);
      last = given->confidence;
      in_same_entry += intent && given->anchor_closed_at == intent->anchor_closed_at;
    }
  });
  CHECK(in_same_entry > 5);
}

TEST_CASE("After a failover at any point, a leader with the model emits the same intents, each once") {
  const auto bars = some_bars(length);
  World straight;
  const ModelHash hash = SmallModel{}.store_in_directory(straight.models());
  straight.start();
  straight.adopt(hash, "adopt");
  straight.show(bars, 0, length);
  const auto expected = texts(straight.facts<StrategyIntent>());
  REQUIRE(expected.size() > 10);
  for (Offset end = 2; end <= straight.log->end(account); end += 13) {
    World next;
    next.tape = straight.tape;
    next.now = straight.now;
    next.log = straight.log_up_to(end);
    next.start(straight.models());
    CAPTURE(end);
    CHECK(texts(next.facts<StrategyIntent>()) == expected);
  }
}

TEST_CASE("After a failover at any point, a leader without the model's file follows the recorded advice") {
  const auto bars = some_bars(length);
  World straight;
  const ModelHash hash = SmallModel{}.store_in_directory(straight.models());
  straight.start();
  straight.adopt(hash, "adopt");
  straight.show(bars, 0, length);
  const auto expected = straight.facts<StrategyIntent>();
  const auto given = straight.facts<AdviceGiven>();
  std::size_t withheld = 0;
  for (Offset end = 3; end <= straight.log->end(account); end += 13) {
    World next;
    next.tape = straight.tape;
    next.now = straight.now;
    next.log = straight.log_up_to(end);
    const auto advised = next.facts<AdviceGiven>();
    next.start();
    CAPTURE(end, given.size(), advised.size());
    // The last recorded advice is correct until the first change that was not recorded.
    const Time until = advised.size() < given.size() ? Time{given[advised.size()].anchor_closed_at.ns - 1} : Time{INT64_MAX};
    CHECK(texts(next.facts<StrategyIntent>(), until) == texts(expected, until));
    withheld = std::max(withheld, next.runner->status().at(0).withheld_by_model);
    const boost::json::array rows = next.runner->models();
    REQUIRE(rows.size() == 1);
    CHECK_FALSE(rows[0].at("here").as_bool());
    CHECK_FALSE(rows[0].at("trouble").as_string().empty());
  }
  CHECK(withheld > 5);
}

TEST_CASE("Without the model's file a node trades undamped from the next bar on, and the advice comes back with the file") {
  const auto bars = some_bars(length);
  World world;
  const ModelHash hash =
      SmallModel{.above = 10, .below = 90}.store_in_directory(world.models());  // withholds the entry at every crossing
  world.start();
  world.adopt(hash, "adopt");
  world.show(bars, 0, 150);
  const std::size_t before = world.facts<StrategyIntent>().size();
  const std::uint64_t withheld = world.runner->status().at(0).withheld_by_model;
  CHECK(withheld > 3);
  world.runner.reset();
  std::filesystem::remove_all(world.models());
  world.start();
  world.show(bars, 150, 300);
  CHECK(world.facts<StrategyIntent>().size() > before + 5);
  CHECK(world.runner->status().at(0).withheld_by_model == withheld);
  REQUIRE(world.facts<AdviceGiven>().size() > 1);
  CHECK_FALSE(world.facts<AdviceGiven>().back().confidence);

  SmallModel{.above = 10, .below = 90}.store_in_directory(world.models());
  world.runner->reload();
  world.show(bars, 300, length);
  CHECK(world.facts<AdviceGiven>().back().confidence);
  CHECK(world.runner->status().at(0).withheld_by_model > withheld);
}

TEST_CASE("After a rollback the next advice is the old model's, and intents name it") {
  const auto bars = some_bars(length);
  World world;
  const ModelHash old = SmallModel{.above = 60, .below = 40}.store_in_directory(world.models());
  const ModelHash young = SmallModel{.above = 80, .below = 20}.store_in_directory(world.models());
  world.start();
  world.adopt(old, "one");
  world.show(bars, 0, 100);
  world.adopt(young, "two");
  world.show(bars, 100, 200);
  CHECK(world.facts<AdviceGiven>().back().hash == young);
  world.decide(StrategyRunner::ModelChange::roll_back, "back");
  world.decide(StrategyRunner::ModelChange::roll_back, "back");  // a retry
  const std::size_t advised = world.facts<AdviceGiven>().size(), emitted = world.facts<StrategyIntent>().size();
  world.show(bars, 200, length);
  const auto given = world.facts<AdviceGiven>();
  REQUIRE(given.size() > advised);
  CHECK(given[advised].hash == old);
  CHECK(given[advised].anchor_closed_at == bars[200].closed_at);
  CHECK((*given[advised].confidence == Ratio::parse("0.6") || *given[advised].confidence == Ratio::parse("0.4")));
  const auto intents = world.facts<StrategyIntent>();
  REQUIRE(intents.size() > emitted);
  CHECK(intents[emitted].evidence.back().name == "advice of calm (" + std::string(old.text().substr(0, 12)) + ")");
  CHECK(world.facts<ModelAdopted>().size() == 3);
  CHECK_THROWS_AS(world.decide(StrategyRunner::ModelChange::roll_back, "again"), Denied);
  CHECK_THROWS_WITH(world.decide(StrategyRunner::ModelChange::roll_back, "again"), ContainsSubstring("NO_MODEL_BEFORE"));
}

TEST_CASE("An invalid model adoption is refused with its reason, and nothing is recorded") {
  World world;
  const ModelHash nothing = SmallModel{.verdict = advice::Verdict::nothing_here}.store_in_directory(world.models());
  const ModelHash column = SmallModel{.columns = {"sentiment"}}.store_in_directory(world.models());
  world.start();
  const Offset before = world.log->end(account);
  CHECK_THROWS_WITH(world.adopt(nothing, "a"), ContainsSubstring("NO_EDGE"));
  CHECK_THROWS_WITH(world.adopt(column, "b"), ContainsSubstring("NEEDS_COLUMN"));
  CHECK_THROWS_AS(world.decide(StrategyRunner::ModelChange::adopt, "c", "fedcba98"), NotFound);
  // The empty hash prefix matches both models.
  CHECK_THROWS_AS(world.decide(StrategyRunner::ModelChange::adopt, "d", ""), BadRequest);
  CHECK_THROWS_AS(world.decide(StrategyRunner::ModelChange::switch_over, "e"), NotFound);
  CHECK(world.log->end(account) == before);
}

TEST_CASE("A model that does worse than no model is demoted to shadow mode in the journal, and cannot go live again") {
  const auto bars = some_bars(6'000);
  World world;
  world.start();
  // The prices trend, so a contrarian model does worse than no model.
  std::vector<BarObserved> wave = bars;
  for (std::size_t k = 0; k < wave.size(); ++k) {
    const auto at = static_cast<std::int64_t>(k % 60);
    wave[k].close = Price::whole(1'000 + (at < 30 ? at : 60 - at));
    wave[k].open = k == 0 ? wave[k].close : wave[k - 1].close;
    wave[k].high = std::max(wave[k].open, wave[k].close);
    wave[k].low = std::min(wave[k].open, wave[k].close);
  }
  world.adopt(SmallModel{.above = 20, .below = 80}.store_in_directory(world.models()), "adopt");
  std::size_t shown = 0;
  while (world.facts<ModelSwitched>().empty() && shown < wave.size()) world.show(wave, shown, shown + 200), shown += 200;
  const auto switched = world.facts<ModelSwitched>();
  REQUIRE(switched.size() == 1);
  CHECK(switched[0].by.empty());
  CHECK(switched[0].mode == ModelMode::shadow);
  CHECK(switched[0].reason.find("worse than the base rate") != std::string::npos);
  CHECK(world.facts<AdviceGiven>().back().shadow);
  CHECK_THROWS_WITH(world.decide(StrategyRunner::ModelChange::switch_over, "live"), ContainsSubstring("DOUBTFUL"));
}

TEST_CASE("A runner that resumes from its checkpoint emits the same intents as an uninterrupted one") {
  const auto bars = some_bars(length);
  World straight, paused;
  for (World* world : {&straight, &paused}) {
    const ModelHash hash = SmallModel{}.store_in_directory(world->models());
    world->start();
    world->adopt(hash, "adopt");
  }
  straight.show(bars, 0, length);
  std::size_t shown = 0;
  for (const std::size_t stop : {3, 50, 51, 170, 333}) {
    paused.show(bars, shown, stop);
    shown = stop;
    paused.runner.reset();
    paused.start();
  }
  paused.show(bars, shown, length);  // the model is evaluated again at the next bar
  CHECK(paused.log_without_models() == straight.log_without_models());
  const auto rows = [](World& world) {
    boost::json::array all = world.runner->models();
    for (boost::json::value& strategy : all.at(0).as_object()["strategies"].as_array())
      for (const char* moved : {"withheld_moved", "would_withhold_moved"}) {
        double& share = strategy.as_object()[moved].as_double();
        share = std::round(share * 1e9) / 1e9;  // JSON may change the last bit
      }
    return boost::json::serialize(all);
  };
  CHECK(rows(paused) == rows(straight));
}

TEST_CASE("A nearly full disk admits a flat signal with its advice, but not advice alone") {
  Entry flat, advice;
  flat.events.push_back({{}, 0, SendSignal{}});
  flat.events.push_back({{}, 0, StrategyIntent{}});
  flat.events.push_back({{}, 0, AdviceGiven{}});
  advice.events.push_back({{}, 0, AdviceGiven{}});
  CHECK(gets_in_below_reserve(flat));
  CHECK_FALSE(gets_in_below_reserve(advice));
}
