// Time steps from bars that arrive in any order: the assembler, a feed's use of it, and a download of history.
#include "node/account/feeds/feed_steps.hpp"
#include "node/venue/history_download.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/eventually.hpp"

using namespace tally;

namespace {

constexpr std::int64_t step_ns = 60 * ns_per_s;

Time minute_at(std::int64_t minutes, std::int64_t seconds = 0) { return {minutes * step_ns + seconds * ns_per_s}; }

BarObserved minute_bar(std::string_view product, std::int64_t close) {
  return {ProductId(product), {}, {}, {}, {}, {}, minute_at(close - 1), minute_at(close)};
}

std::string step_text(const bars::TimeStep& step) {
  std::string text;
  for (const BarObserved& bar : step) text.append(bar.product.text()).append(std::to_string(bar.closed_at.ns / step_ns));
  return text;
}

FeedSteps steps_of_feed(const char* timeframe_of_b) {
  FeedSetting setting;
  for (const auto& [name, timeframe] : {std::pair<const char*, const char*>{"A", "1m"}, {"B", timeframe_of_b}}) {
    FeedProduct& product = setting.products.emplace_back();
    product.product = ProductId(name);
    product.bars = timeframe;
    product.from = FeedBarsFrom::venue;
  }
  return {setting, {}};
}

// Serves one bar per page. Every fourth request fails, DOWN always does, and X is unknown.
class PagedHistory final : public BarTape {
 public:
  Symbol shard() const override { return {}; }
  std::optional<Offset> end() override { return 0; }
  Piece read(Offset) override { return {}; }
  HistoryReply history(const BarQuery& query) override {
    if (query.product == ProductId("X")) return {};
    if (query.product == ProductId("DOWN") || ++requests_ % 4 == 0) return {QueryStatus::try_again, "busy"};
    HistoryReply page{QueryStatus::ok, {}, 0, {minute_bar(query.product.text(), query.from.ns / step_ns + 1)}};
    if (query.from + step_ns < query.to) page.next = query.from + step_ns;
    return page;
  }

 private:
  int requests_ = 0;
};

}  // namespace

TEST_CASE("A time step is complete when every product has reached it") {
  const std::vector products{ProductId("A"), ProductId("B")};
  bars::StepAssembler assembler(products, 30 * ns_per_s);
  assembler.add(minute_bar("B", 1), minute_at(1));
  assembler.add(minute_bar("B", 2), minute_at(9));
  CHECK_FALSE(assembler.is_complete());
  CHECK(assembler.oldest()->deadline == minute_at(1, 30));
  assembler.add(minute_bar("A", 1), minute_at(9));
  assembler.add(minute_bar("A", 1), minute_at(9));
  REQUIRE(assembler.is_complete());
  CHECK(step_text(assembler.pop()) == "A1B1");
  CHECK(assembler.oldest()->deadline == minute_at(9, 5));
  assembler.add(minute_bar("A", 3), minute_at(9));
  REQUIRE(assembler.is_complete());
  CHECK(step_text(assembler.pop()) == "B2");
  CHECK(step_text(assembler.pop()) == "A3");
  assembler.add(minute_bar("B", 3), minute_at(9));
  REQUIRE(assembler.is_complete());
  CHECK(step_text(assembler.pop()) == "B3");
}

TEST_CASE("A feed's step waits a bounded time, and only for products that can have a bar") {
  FeedSteps steps = steps_of_feed("5m");
  steps.add(minute_bar("A", 4), 1, minute_at(4));
  CHECK(step_text(steps.next(minute_at(4)).value().bars) == "A4");
  steps.add(minute_bar("A", 5), 2, minute_at(5));
  CHECK_FALSE(steps.next(minute_at(5, 4)));
  CHECK(step_text(steps.next(minute_at(5, 5)).value().bars) == "A5");
}

TEST_CASE("A feed restarts no later than the first record that it has not delivered") {
  FeedSteps steps = steps_of_feed("1m");
  steps.add(minute_bar("B", 2), 7, minute_at(9));
  steps.add(minute_bar("A", 1), 8, minute_at(9));
  const FeedStep first = steps.next(minute_at(9)).value();
  CHECK(step_text(first.bars) == "A1");
  CHECK(first.record == 7);
}

TEST_CASE("A download retries its pages, merges them by time, and gives up on a failing product") {
  std::vector<BarQuery> queries;
  for (const char* name : {"DOWN", "A", "X", "B"}) queries.push_back({ProductId(name), "1m", minute_at(0), minute_at(3)});
  const HistoryDownload download(std::make_shared<PagedHistory>(), queries, std::chrono::milliseconds(0));
  REQUIRE(eventually([&] { return download.done(); }));
  CHECK(download.replies()[0].status == QueryStatus::try_again);
  CHECK(download.replies()[1].status == QueryStatus::ok);
  CHECK(download.replies()[2].status == QueryStatus::unsupported);
  std::string text;
  for (const bars::TimeStep& step : download.steps()) text += step_text(step) + ' ';
  CHECK(text == "A1B1 A2B2 A3B3 ");
}
