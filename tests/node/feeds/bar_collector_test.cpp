// A broker's live bars and history, through outages of every kind, on a simulated clock.
#include "node/broker/external/bar_collector.hpp"

#include <random>

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr std::int64_t bar_ns = 60 * ns_per_s;
constexpr std::int64_t first_minute = 1'000'000;  // the close of the bars that were recorded before the test

// A broker with minute bars. Products are numbered, and minutes count from first_minute.
struct BarMarket {
  explicit BarMarket(int count) {
    std::vector<BarObserved> recorded;
    for (int product = 0; product < count; ++product) {
      products.emplace_back("P" + std::to_string(product));
      recorded.push_back(bar(product, 0));
    }
    collector.emplace(BarCollector::Settings{products, bar_ns, 5 * ns_per_s}, recorded);
  }

  static std::int64_t minute_of(Time time) { return time.ns / bar_ns - first_minute; }
  BarObserved bar(int product, std::int64_t minute) const {
    const Time close{(first_minute + minute) * bar_ns};
    return {products[static_cast<std::size_t>(product)], {}, {}, {}, {}, {}, close + -bar_ns, close};
  }

  void respond(const BarQuery& query) {
    ++requests;
    const int product = static_cast<int>(std::ranges::find(products, query.product) - products.begin());
    if (product == silent) return collector->on_history_timeout(query.product, now);
    if (const auto failure = fails(product)) return collector->on_history_reply(query.product, *failure, now);
    HistoryReply page{QueryStatus::ok, {}};
    for (std::int64_t minute = minute_of(query.from) + 1; minute <= minute_of(query.to) && !page.next; ++minute) {
      if (trades(product, minute)) page.bars.push_back(bar(product, minute));
      if (page.bars.size() == page_bars && minute < minute_of(query.to)) page.next = page.bars.back().closed_at;
    }
    collector->on_history_reply(query.product, page, now);
  }

  void settle() {
    for (int rounds = 0; rounds < 10'000; ++rounds) {
      const BarCollector::Effects effects = collector->advance(now);
      for (const bars::TimeStep& step : effects.steps) steps.emplace_back(minute_of(step.front().closed_at), step.size());
      missed += effects.missed.size();
      if (effects.requests.empty()) return;
      for (const BarQuery& query : effects.requests) respond(query);
    }
    FAIL("the requests do not end");
  }

  void run(int seconds) {
    for (int second = 0; second < seconds; ++second) {
      now = now + ns_per_s;
      if (has_facts) collector->synchronized(now);
      for (int product = 0; now.ns % bar_ns == ns_per_s && product < std::ssize(products); ++product)
        if (trades(product, minute_of(now)) && publishes()) collector->on_live_bar(bar(product, minute_of(now)), now);
      settle();
    }
  }
  void sleep(std::int64_t minutes) { now = now + minutes * bar_ns; }

  using Steps = std::vector<std::pair<std::int64_t, std::size_t>>;  // the minute, and the number of bars
  Steps backtest_steps() const {
    Steps expected;
    for (std::int64_t minute = 1; minute <= minute_of(now); ++minute) {
      std::size_t count = 0;
      for (int product = 0; product < std::ssize(products); ++product) count += trades(product, minute) ? 1U : 0U;
      if (count > 0) expected.emplace_back(minute, count);
    }
    return expected;
  }

  std::vector<ProductId> products;
  std::optional<BarCollector> collector;
  Time now{first_minute * bar_ns};
  std::function<bool(int, std::int64_t)> trades = [](int, std::int64_t) { return true; };
  std::function<bool()> publishes = [] { return true; };
  std::function<std::optional<HistoryReply>(int)> fails = [](int) { return std::nullopt; };
  int silent = -1;
  bool has_facts = true;
  std::size_t page_bars = 500, requests = 0, missed = 0;
  Steps steps;
};

std::optional<HistoryReply> failure_if(bool fails, std::int64_t retry_after_ms = 0) {
  return fails ? std::optional(HistoryReply{QueryStatus::try_again, "busy", retry_after_ms}) : std::nullopt;
}

}  // namespace

TEST_CASE("Thirty pairs catch up on five days through a rate limit, without a live bar") {
  BarMarket market(30);
  market.publishes = [] { return false; };
  market.fails = [&](int) { return failure_if(market.requests % 6 == 0, 1'000); };
  market.sleep(7'200);
  market.run(30);
  CHECK(market.collector->progress().phase == BarPhase::fetching);
  CHECK_FALSE(market.steps.empty());
  market.run(140);
  CHECK(market.collector->progress().phase == BarPhase::live);
  CHECK((market.steps == market.backtest_steps()));
}

TEST_CASE("Despite lost events, sleeps, holidays and failed requests, the time steps equal those of a backtest") {
  for (unsigned seed = 1; seed <= 40; ++seed) {
    INFO("seed " << seed);
    std::mt19937 random(seed);
    BarMarket market(4);
    market.page_bars = 7;
    market.trades = [seed](int product, std::int64_t minute) { return (minute * (product + 2) + seed) % (5 + product) != 0; };
    market.publishes = [&] { return random() % 4 != 0; };
    market.fails = [&](int) { return failure_if(random() % 6 == 0, seed % 2 == 0 ? 0 : 500); };
    for (int round = 0; round < 12; ++round) {
      if (random() % 3 == 0) market.sleep(static_cast<std::int64_t>(random() % 40));
      market.run(60);
    }
    market.run(55);
    CHECK(market.steps == market.backtest_steps());
    CHECK(market.collector->progress().phase == BarPhase::live);
  }
}

TEST_CASE("Live bars need no history, and a closed market is checked rarely") {
  BarMarket market(2);
  market.run(601);
  CHECK(market.steps.size() == 10);
  CHECK(market.requests == 0);
  market.trades = [](int, std::int64_t minute) { return minute <= 10; };
  market.run(7'200);
  CHECK(market.requests < 70);
}

TEST_CASE("A step without one product is closed after the wait") {
  BarMarket market(2);
  market.trades = [](int product, std::int64_t) { return product == 0; };
  market.run(65);
  CHECK(market.steps.empty());
  market.run(1);
  CHECK(market.steps == BarMarket::Steps{{1, 1}});
  CHECK(BarMarket::minute_of(market.collector->progress().closed_through) == 1);
}

TEST_CASE("A stuck product is reported, delays the others briefly, and loses no bar") {
  BarMarket market(3);
  bool broken = true;
  market.fails = [&](int product) { return failure_if(broken && product == 1); };
  market.sleep(3);
  market.run(15);
  CHECK(market.steps.empty());
  CHECK(market.collector->progress().products_done == 2);
  market.run(15);
  CHECK(std::exchange(market.steps, {}) == BarMarket::Steps{{1, 2}, {2, 2}, {3, 2}});
  CHECK(market.collector->progress().phase == BarPhase::live);
  market.run(35);
  CHECK(std::exchange(market.steps, {}) == BarMarket::Steps{{3, 1}, {4, 3}});
  CHECK((market.collector->progress().stuck == std::vector<StuckProduct>{{market.products[1], "busy"}}));
  broken = false;
  market.run(30);
  CHECK(market.steps == BarMarket::Steps{{1, 1}, {2, 1}});
  CHECK(market.collector->progress().stuck.empty());
}

TEST_CASE("A history request without a response does not hold up the other products") {
  BarMarket market(2);
  market.silent = 0;
  market.sleep(2);
  market.run(1);
  CHECK(market.steps == BarMarket::Steps{{1, 1}, {2, 1}});
  CHECK(market.collector->progress().stuck.size() == 1);
}

TEST_CASE("After an outage of all history, no product is left behind") {
  BarMarket market(9);
  market.sleep(10);
  market.fails = [&, until = market.now + 35 * ns_per_s](int) { return failure_if(market.now < until); };
  market.run(50);
  CHECK(market.steps == market.backtest_steps());
}

TEST_CASE("Missed bars wait a bounded time for the corporate actions of the gap") {
  BarMarket market(1);
  market.run(1);
  market.has_facts = false;
  market.trades = [](int, std::int64_t minute) { return minute > 5; };
  market.sleep(10);
  market.run(100);
  CHECK(market.steps.empty());
  CHECK(market.collector->progress().phase == BarPhase::awaiting_facts);
  market.run(30);
  CHECK(market.steps == market.backtest_steps());
}

TEST_CASE("An adapter without history continues with its live bars") {
  BarMarket market(2);
  market.fails = [](int) { return HistoryReply{QueryStatus::unsupported, {}}; };
  market.sleep(10);
  market.run(1);
  CHECK(market.steps == BarMarket::Steps{{10, 2}});
  CHECK(market.missed == 2);
  CHECK(market.collector->progress().stuck.empty());
}

TEST_CASE("Only the newest part of a very long gap is fetched") {
  BarMarket market(1);
  market.sleep(BarCollector::gap_bars_max + 100);
  market.run(1);
  CHECK(std::ssize(market.steps) == BarCollector::gap_bars_max);
  CHECK(market.missed == 1);
}

TEST_CASE("A catch-up whose pages barely advance ends, and the product is reported as stuck") {
  BarMarket market(1);
  market.publishes = [] { return false; };
  market.fails = [next = market.now](int) mutable {
    next = next + ns_per_ms;
    return std::optional(HistoryReply{QueryStatus::ok, "", 0, {}, next});
  };
  market.sleep(600);
  market.run(1);
  CHECK(market.requests == 20);
  const BarProgress progress = market.collector->progress();
  REQUIRE(progress.stuck.size() == 1);
  CHECK(progress.stuck.front().reason.find("barely advances") != std::string::npos);
}

TEST_CASE("A history request is repeated at once after its first timeout, and after a minute from the second on") {
  BarMarket market(1);
  market.silent = 0;
  market.sleep(2);
  market.run(1);
  const auto restart_adapter = [&] {
    market.collector->on_history_reply(market.products[0], *failure_if(true), market.now);
    market.requests = 0;
    market.settle();
  };
  SECTION("the adapter hangs again") {
    restart_adapter();
    CHECK(market.requests == 1);
    market.publishes = [] { return false; };
    restart_adapter();
    market.run(59);
    CHECK(market.requests == 0);
    market.run(1);
    CHECK(market.requests == 1);
  }
  SECTION("the adapter is still starting") {
    market.silent = -1;
    market.fails = [&](int) { return failure_if(market.requests == 1); };
    restart_adapter();
    market.run(1);
    CHECK(market.steps == market.backtest_steps());
    CHECK(market.collector->progress().stuck.empty());
  }
}
