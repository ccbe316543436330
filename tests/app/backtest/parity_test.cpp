// A live node on a simulated venue and a backtest over the same bars: every entity of the account decides the same events, and
// the venue trades the same.
#include <boost/json.hpp>
#include <map>

#include "strategy/engine/intent.hpp"
#include "messages/json.hpp"
#include "node/account/account_node.hpp"
#include "tests/app/backtest/stage.hpp"
#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

using Streams = std::map<std::string, std::vector<std::string>>;

// What each entity decided, in its order, at its moment, as JSON. Limits come under a key of their own in each host, and
// comparisons with the venue number their own way through a start: what both lead to is in the other entities' events.
Streams streams_of(const Journal& journal, Symbol shard) {
  Streams streams;
  for_each_entry(journal, shard, 1, journal.end(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (event.stream.kind == EntityKind::none || event.stream.kind == EntityKind::reconciliation) continue;
      if (std::holds_alternative<LimitsChanged>(event.body) || std::holds_alternative<VenueStateReported>(event.body)) continue;
      if (std::holds_alternative<VenueStateFolded>(event.body)) continue;
      streams[text_of(event.stream)].push_back(std::to_string(entry.at.ns) + ' ' + boost::json::serialize(to_json(event.body)));
    }
  });
  return streams;
}

class LiveRun {
 public:
  // `late_ns`: how long after its bar a signal comes, as on a live clock.
  LiveRun(const Config& config, Time start, std::int64_t late_ns = 0)
      : config_(config), late_ns_(late_ns), node_(config.profile, journal_) {
    node_.time().set(start);
    for (std::size_t i = 0; i < config.investors.size(); ++i)
      send(DepositFunds{IdempotencyKey("deposit-" + std::to_string(i + 1)), config.investors[i].investor,
                        config.investors[i].deposit});
    for (const AddSubscription& add : config.subscriptions) send(add);
    for (const StrategyChoice& choice : config.strategies) {
      strategies_.emplace_back(choice.source(), "test");
      strategies_.back().adopt(strategies_.back().adoption_of(*choice.program, choice.bind));
    }
  }

  // The bars of one moment.
  void show(const MarketChunk& moment) {
    node_.play(moment.bars, {}, "backtest:bars");
    node_.time().set(moment.bars.back().closed_at + late_ns_);
    for (std::size_t i = 0; i < strategies_.size(); ++i) {
      std::vector<AnchorBar> bars;
      read_bars(moment, roles_of(i), bars);
      strategies_[i].advance(bars);
      std::vector<StrategyIntent> intents = strategies_[i].intents();
      strategies_[i].end_moment();
      intents.insert(intents.end(), strategies_[i].intents().begin(), strategies_[i].intents().end());
      for (const StrategyIntent& intent : intents) send(strategy::signal_of(intent));
    }
  }

  std::shared_ptr<MemoryJournal> journal_ = std::make_shared<MemoryJournal>();

 private:
  void send(Message message) {
    REQUIRE(node_.command(std::move(message), "test").accepted);
    node_.node().settle();
  }
  std::vector<std::uint32_t> roles_of(std::size_t strategy) const {
    std::vector<std::uint32_t> series;
    for (const std::string& role : config_.strategies[strategy].program->definition.roles)
      for (const StrategyBinding& binding : config_.strategies[strategy].bind)
        for (std::uint32_t i = 0; i < config_.bars.size(); ++i)
          if (binding.role == role && config_.bars[i].product == binding.product) series.push_back(i);
    return series;
  }

  const Config& config_;
  const std::int64_t late_ns_;
  AccountNode node_;
  std::vector<Strategy> strategies_;
};

void compare(const Config& config, std::uint64_t fills_least) {
  Kept kept(config);
  kept.over(config);
  REQUIRE(kept.run.record().happened().fills >= fills_least);
  LiveRun live(config, *kept.run.began());
  MarketFeed feed(config);
  for (MarketChunk moment; feed.next(moment, 1);) live.show(moment);
  for (const Symbol shard : {Symbol("demo"), Symbol("venue/paper")}) {
    const Streams expected = streams_of(*live.journal_, shard), found = streams_of(kept.journal, shard);
    REQUIRE(expected.size() == found.size());
    for (const auto& [stream, decided] : expected) {
      CAPTURE(stream);
      REQUIRE(found.contains(stream));
      const std::vector<std::string>& events = found.at(stream);
      REQUIRE(events.size() == decided.size());
      for (std::size_t i = 0; i < events.size(); ++i) REQUIRE(events[i] == decided[i]);
    }
  }
}

// The example over 1,500 generated minutes.
struct Shortened : Place {
  Shortened() {
    change("cfg/backtests/crossing.yaml", "generate: {count: 43200}      # thirty days", "generate: {count: 1500}");
    change("cfg/backtests/crossing.yaml", "generate: {count: 43200}", "generate: {count: 1500}");
    change("cfg/backtests/crossing.yaml", "{fast: 45, slow: 240, stop: 0.02}", "{fast: 5, slow: 20, stop: 0.02}");
  }
};

// What traded, how much, at which price and how long after the minute began.
struct Fill {
  std::string order, quantity, price;
  std::int64_t minute = 0, after_ns = 0;
};

std::vector<Fill> fills_of(const Journal& journal) {
  std::vector<Fill> fills;
  for_each_entry(journal, Symbol("demo"), 1, journal.end(Symbol("demo")), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* fill = get_if<OrderFilled>(&event.body))
        fills.push_back({std::string(fill->order.text()), fill->last_quantity.text(), fill->last_price.text(),
                         fill->at.ns / job::ns_per_minute, fill->at.ns % job::ns_per_minute});
  });
  return fills;
}

// The same fills, but for how late they are.
void check_same(const std::vector<Fill>& expected, const std::vector<Fill>& found, std::int64_t late_ns) {
  REQUIRE(expected.size() > 30);
  REQUIRE(found.size() == expected.size());
  for (std::size_t i = 0; i < found.size(); ++i) {
    CAPTURE(i);
    CHECK(found[i].order == expected[i].order);
    CHECK(found[i].quantity == expected[i].quantity);
    CHECK(found[i].price == expected[i].price);
    CHECK(found[i].minute == expected[i].minute);
    CHECK(expected[i].after_ns == 0);
    CHECK(found[i].after_ns == late_ns);
  }
}

}  // namespace

TEST_CASE("On a live clock, where a signal comes after its bar, it trades in the same minute and at the same price as in a backtest") {
  const Shortened place;
  const Config config = place.config();
  Kept kept(config);
  kept.over(config);
  constexpr std::int64_t late_ns = 7 * ns_per_ms;
  LiveRun live(config, *kept.run.began(), late_ns);
  MarketFeed feed(config);
  for (MarketChunk moment; feed.next(moment, 1);) live.show(moment);
  check_same(fills_of(kept.journal), fills_of(*live.journal_), late_ns);
}

TEST_CASE("Fifty milliseconds of latency cost a backtest fifty milliseconds, and no bar") {
  const Shortened place;
  const Config at_once = place.config();
  place.change("cfg/backtests/account.yaml", "latencyMs: 0", "latencyMs: 50");
  const Config later = place.config();
  Kept one(at_once), other(later);
  one.over(at_once);
  other.over(later);
  check_same(fills_of(one.journal), fills_of(other.journal), 50 * ns_per_ms);
}

TEST_CASE("A netting window costs the same in a node that is played bars and in a backtest") {
  for (const std::int64_t window_ms : {500, 90'000}) {
    CAPTURE(window_ms);
    const Shortened place;
    place.change("cfg/backtests/account.yaml", "windowMs: 0 ", "windowMs: " + std::to_string(window_ms) + ' ');
    Config config = place.config();
    config.until = job::default_start + 400 * job::ns_per_minute;
    Kept kept(config);
    kept.over(config);
    LiveRun live(config, *kept.run.began());
    MarketFeed feed(config);
    for (MarketChunk moment; feed.next(moment, 1);) live.show(moment);
    const std::vector<Fill> expected = fills_of(kept.journal), found = fills_of(*live.journal_);
    REQUIRE(expected.size() > 5);
    REQUIRE(found.size() == expected.size());
    for (std::size_t i = 0; i < found.size(); ++i) {
      CHECK(found[i].price == expected[i].price);
      CHECK(found[i].minute == expected[i].minute);
      CHECK(found[i].after_ns == window_ms * ns_per_ms % job::ns_per_minute);
    }
  }
}

TEST_CASE("A live node over the same bars decides the same events, entity by entity") {
  const Shortened place;
  place.change("cfg/backtests/account.yaml", "participation: 0 ", "participation: 0.0001 ");
  place.change("cfg/backtests/account.yaml", "rejectProbability: 0", "rejectProbability: 0.1");
  compare(place.config(), 30);
}

TEST_CASE("A live node over recorded bars decides the same events, entity by entity") {
  if (recordings_are_missing("bars_1m")) return;
  const Place place;
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}      # thirty days",
               "file: " + (recorded / "bars_1m/crypto/BTCUSD_coinbase_trade.csv.gz").string());
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}", "generate: {count: 1}");
  place.change("cfg/backtests/crossing.yaml", "equityEvery: 15m", "equityEvery: 15m\nfrom: 2016-10-07\nuntil: 2016-10-09");
  compare(place.config(), 10);
}
