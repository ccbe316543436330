// Topic events that are computed from the journal but not stored in it.
#include "node/views/topics/computed_rows.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const ProductId btc("BTC-USD");

SubscriptionUpdated added(const char* name) {
  SubscriptionUpdated updated;
  updated.subscription = SubscriptionId(name);
  updated.investor = InvestorId("ada");
  updated.source = SignalSourceId("trend");
  updated.product = btc;
  return updated;
}

FillSplit filled(const char* name, std::int64_t quantity, std::int64_t price, std::int64_t at) {
  FillSplit split;
  split.batch.product = btc;
  split.execution = ExecutionId("x" + std::to_string(at));
  split.price = Price::whole(price);
  split.quantity = Quantity::whole(quantity);
  split.at = {at};
  split.rows.push_back({{SubscriptionId(name), 1}, InvestorId("ada"), Quantity::whole(quantity), {}, Money::whole(1), {}});
  return split;
}

}  // namespace

TEST_CASE("A subscription's P&L is published after its fills, and after each new price while it has a position") {
  ComputedRows rows(TopicFilter({"pnl.update"}), {});
  REQUIRE(rows.any());
  CHECK(rows.take(added("a")).empty());
  CHECK(rows.take(added("b")).empty());
  const auto only = [&](const Message& event) {
    const std::vector<Message> published = rows.take(event);
    REQUIRE(published.size() == 1);
    return std::get<PnlUpdated>(published[0]);
  };
  only(filled("a", 3, 100, 1));
  const PnlUpdated marked = only(MarkCaptured{btc, Price::whole(110), "bar", {2}, {}});
  CHECK(marked.subscription == SubscriptionId("a"));
  CHECK(marked.unrealized == Money::whole(30));
  CHECK(marked.mark == Price::whole(110));
  CHECK(rows.take(MarkCaptured{btc, Price::whole(110), "bar", {3}, {}}).empty());
  const PnlUpdated reduced = only(filled("a", -2, 120, 4));
  CHECK(reduced.position == Quantity::whole(1));
  CHECK(reduced.realized == Money::whole(40));
  CHECK(reduced.unrealized == Money::whole(20));
  CHECK(reduced.fees == Money::whole(2));
  only(filled("a", -1, 90, 5));
  CHECK(rows.take(MarkCaptured{btc, Price::whole(200), "bar", {6}, {}}).empty());
}

TEST_CASE("The profile's indicators are published after each bar, and computed only if requested") {
  const std::vector<IndicatorSetting> settings{{btc, "1m", {"sma(2)"}}};
  ComputedRows rows(TopicFilter({"indicator.*"}), settings);
  BarObserved bar;
  bar.product = btc;
  std::vector<Message> published;
  for (std::int64_t i = 1; i <= 3; ++i) {
    bar.open = bar.high = bar.low = bar.close = Price::whole(i * 10);
    bar.opened_at = {i * 60 * ns_per_s};
    bar.closed_at = {(i + 1) * 60 * ns_per_s};
    published = rows.take(bar);
  }
  REQUIRE(published.size() == 1);
  const auto& value = std::get<IndicatorUpdated>(published[0]);
  CHECK(value.value == "25");
  CHECK(value.bar_at == bar.closed_at);
  CHECK_FALSE(ComputedRows(TopicFilter({"order.*"}), settings).any());
}
