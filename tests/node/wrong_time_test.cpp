// Tests of impossible times and prices, from a feed and in a journal that an older release wrote.
#include <algorithm>
#include <array>

#include "node/account/account_node.hpp"
#include "node/venue/bar_tape.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

constexpr Time year_2099{4'070'908'800 * ns_per_s};

template <class M>
std::vector<M> all_of(const Journal& journal, Symbol shard) {
  std::vector<M> found;
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
  });
  return found;
}

BarObserved minute(std::int64_t n, const char* close = "475.31") {
  BarObserved bar;
  bar.product = ProductId("SPY");
  bar.open = bar.high = bar.low = bar.close = Price::parse(close);
  bar.volume = Quantity::whole(50'000);
  bar.opened_at = {(1'704'186'000 + n * 60) * ns_per_s};
  bar.closed_at = bar.opened_at + 60 * ns_per_s;
  return bar;
}

Outcome show(AccountNode& node, const BarObserved& bar) {
  Outcome answer;
  node.show({&bar, 1}, "test:bars", [&](const Outcome& outcome) { answer = outcome; });
  node.settle();
  return answer;
}

}  // namespace

TEST_CASE("An impossible bar is refused with its cause, raises an alert, and changes neither time nor price") {
  AccountStory story;
  AccountNode& node = story.node();
  CHECK(show(node, minute(0)).accepted);
  BarObserved late = minute(1);
  late.closed_at = year_2099;
  CHECK(show(node, late).refusal.starts_with("IMPOSSIBLE_TIME: "));
  CHECK(show(node, minute(1, "-100")).refusal.starts_with("IMPOSSIBLE_PRICE: "));
  BarObserved upside_down = minute(1);
  upside_down.high = Price::parse("470");
  CHECK(show(node, upside_down).refusal.starts_with("IMPOSSIBLE_BAR: "));
  CHECK(node.time().now() == minute(0).closed_at);
  CHECK(node.market().mark(ProductId("SPY"))->price == Price::parse("475.31"));
  CHECK(show(node, minute(1, "476")).accepted);
  CHECK(node.market().mark(ProductId("SPY"))->price == Price::parse("476"));
  CHECK(all_of<BarObserved>(story.journal(), story.venue()).size() == 2);
  std::vector<std::string> alerts;
  for (const AlertTriggered& alert : all_of<AlertTriggered>(story.journal(), story.account()))
    alerts.emplace_back(alert.rule.text());
  CHECK(alerts == std::vector<std::string>{"IMPOSSIBLE_TIME", "IMPOSSIBLE_PRICE", "IMPOSSIBLE_BAR"});
}

TEST_CASE("A tick that would overflow a position's value raises an alert and changes no price") {
  AccountStory story;
  AccountNode& node = story.node();
  const ProductId spy("SPY");
  const auto cheap = [](std::int64_t n) {
    BarObserved bar = minute(n, "0.05");
    bar.volume = Quantity::whole(1'000'000'000);
    return bar;
  };
  show(node, cheap(0));
  story.deposit("ada", "100000");
  story.subscribe("ada-spy", "ada", "trend", "SPY", "50000");
  story.signal("trend", "SPY", 1);
  for (std::int64_t n = 1; n < 6; ++n) show(node, cheap(n));
  REQUIRE_FALSE(all_of<OrderFilled>(story.journal(), story.account()).empty());

  const Time at = cheap(6).closed_at;
  MidPriceCaptured top{spy, BookState::two_sided, {}, {}, Price::whole(9'000'000'000), "tape", 1, at};
  node.see(std::array{MarkCaptured{spy, Price::whole(9'000'000'000), "tape", at, {}}}, {&top, 1});
  node.settle();
  CHECK(node.market().mark(spy)->price == Price::parse("0.05"));
  CHECK(node.market().top(spy)->mid == Price::parse("0.05"));
  const auto alerts = all_of<AlertTriggered>(story.journal(), story.account());
  CHECK(std::ranges::count(alerts, RuleId("IMPOSSIBLE_AMOUNT"), &AlertTriggered::rule) == 1);
  CHECK(all_of<EntityStopped>(story.journal(), story.account()).empty());

  node.see(std::array{MarkCaptured{spy, Price::parse("0.06"), "tape", at, {}}}, {});
  CHECK(node.market().mark(spy)->price == Price::parse("0.06"));
}

TEST_CASE("An account whose journal has a bar from 2099 continues trading at its last valid time") {
  const auto journal = std::make_shared<MemoryJournal>();
  {
    AccountStory story(journal);
    AccountNode& node = story.node();
    story.deposit("ada", "100000");
    story.subscribe("ada-spy", "ada", "trend", "SPY", "50000");
    show(node, minute(0));
    BarObserved late = minute(1, "480");  // submitted without validation, as in an older release
    late.closed_at = year_2099;
    node.node().submit_for(story.account(), MarkCaptured{late.product, late.close, "test", late.closed_at, {}}, "test").get();
    node.time().set(year_2099);
    node.node().submit_for(story.venue(), late, "test").get();
    node.node().clock_moved();
    story.signal("trend", "SPY", 1);
    node.settle();
    REQUIRE(node.time().now() == year_2099);
  }
  AccountStory story(journal);
  AccountNode& node = story.node();
  CHECK(node.time().now() == minute(0).closed_at);
  CHECK(node.market().mark(ProductId("SPY"))->at == minute(0).closed_at);
  std::int64_t n = 1;
  for (; n < 6; ++n) CHECK(show(node, minute(n)).accepted);
  CHECK(node.time().now() == minute(5).closed_at);
  story.signal("trend", "SPY", 0);
  story.signal("trend", "SPY", -1);
  for (; n < 12; ++n) show(node, minute(n));
  const auto fills = all_of<OrderFilled>(*journal, story.account());
  REQUIRE_FALSE(fills.empty());
  CHECK(fills.back().at > minute(5).closed_at);
  CHECK(fills.back().at <= minute(12).closed_at);
  std::size_t taped = 0;
  const BarTape::Piece piece = taped_piece(*journal, story.venue(), 1, journal->committed(story.venue()));
  for (const EntryPtr& entry : piece.entries)
    for (const Event& event : entry->events)
      if (const auto* bar = get_if<BarObserved>(&event.body)) {
        ++taped;
        CHECK(bar->closed_at < year_2099);
      }
  CHECK(taped == 12);
}
