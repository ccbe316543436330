#include "node/core/market_view.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

BarObserved bar(const char* product, const char* close, std::int64_t minute) {
  BarObserved observed;
  observed.product = ProductId(product);
  observed.close = Price::parse(close);
  observed.opened_at = {(minute - 1) * 60 * ns_per_s};
  observed.closed_at = {minute * 60 * ns_per_s};
  return observed;
}

struct TwoProducts : MarketView {
  TwoProducts() {
    show(bar("BTC-USD", "100", 1), Price::parse("0.01"), "test");
    show(bar("SPY", "400", 1), Price::parse("0.01"), "test");
  }
};

std::vector<Message> captured(const MarketView& view, const Message& input) {
  std::vector<Message> facts;
  view.capture(input, facts);
  return facts;
}

DeadlineReached deadline(EntityKind kind, const char* key) { return {{kind, Symbol(key)}, "x", {1}}; }

}  // namespace

TEST_CASE("Each input is captured with the prices that those who judge it need, and with no others") {
  const TwoProducts view;
  SendSignal signal;
  signal.product = ProductId("SPY");
  const auto beside_signal = captured(view, signal);
  REQUIRE(beside_signal.size() == 2);
  REQUIRE(std::get<MarkCaptured>(beside_signal[0]).price == Price::parse("400"));
  REQUIRE(std::get<MidPriceCaptured>(beside_signal[1]).mid == Price::parse("400"));

  REQUIRE(captured(view, deadline(EntityKind::netting_book, "BTC-USD")).size() == 2);
  REQUIRE(captured(view, deadline(EntityKind::risk_authority, "demo")).size() == 2);
  REQUIRE(captured(view, deadline(EntityKind::subscription, "sub-1")).size() == 4);
  REQUIRE(captured(view, deadline(EntityKind::reconciliation, "demo")).empty());
  REQUIRE(captured(view, RequestReconciliation{}).size() == 2);
  REQUIRE(captured(view, DepositFunds{}).empty());
}

TEST_CASE("A withdrawal is captured with one mark a product, asked by that investor, and the next one is not") {
  const TwoProducts view;
  WithdrawFunds ask;
  ask.investor = InvestorId("ada");
  for (const Message& fact : captured(view, ask)) REQUIRE(std::get<MarkCaptured>(fact).asked_by == InvestorId("ada"));
  REQUIRE(captured(view, ask).size() == 2);
  for (const Message& fact : captured(view, RequestReconciliation{})) REQUIRE_FALSE(std::get<MarkCaptured>(fact).asked_by);
}

TEST_CASE("A write-off and an undo request fresh quotes for the marks that are recorded with them") {
  const TwoProducts view;
  for (const Message& command :
       {Message(WriteOffShortfall{}), Message(ReleaseReserve{}), Message(ReverseBooking{}), Message(ReverseFact{})}) {
    CAPTURE(command.index());
    CHECK(needed_prices(command).needs.quotes == QuoteAge::fresh);
    CHECK(captured(view, command).size() == 2);
  }
}

TEST_CASE("A command gets prices exactly if it declares that it needs them, and requests no quotes otherwise") {
  TwoProducts view;
  view.expect_fees();
  ProductDefined pair;
  pair.product = ProductId("BTC-USD");
  pair.base_currency = "BTC";
  view.define(pair);
  std::size_t priced = 0;
  for (std::size_t alternative = 0; alternative < std::variant_size_v<AnyMessage>; ++alternative) {
    CAPTURE(alternative);
    Message input;
    input.reset(alternative);
    if (std::holds_alternative<DeadlineReached>(input)) continue;  // its target decides
    if (auto* signal = get_if<SendSignal>(&input)) signal->product = ProductId("SPY");
    if (auto* change = get_if<ChangeSubscription>(&input)) change->loss_limit = Money::whole(1);
    const CommandNeeds needs = needed_prices(input).needs;
    CHECK(captured(view, input).empty() == (needs.prices == PriceScope::none));
    if (needs.prices == PriceScope::none)
      CHECK(needs.quotes == QuoteAge::known);
    else
      ++priced;
  }
  CHECK(priced > 20);
}

TEST_CASE("An older price never replaces a newer one, and an unknown product has no price") {
  TwoProducts view;
  view.show(bar("SPY", "399", 0), Price::parse("0.01"), "test");
  REQUIRE(view.mark(ProductId("SPY"))->price == Price::parse("400"));
  view.show(bar("SPY", "401", 2), Price::parse("0.01"), "test");
  REQUIRE(view.mark(ProductId("SPY"))->price == Price::parse("401"));
  REQUIRE(view.top(ProductId("SPY"))->bid == Price::parse("400.99"));
  REQUIRE_FALSE(view.mark(ProductId("EUR-USD")));
}

TEST_CASE("A day's end is judged at the last prices of that day, however late it is heard of") {
  constexpr std::int64_t day = 1'440;
  MarketView view;
  for (const auto& [price, minute] : {std::pair("93", day - 240), std::pair("97", day - 239), std::pair("90", day + 840)})
    view.show(bar("SPY", price, minute), Price{}, "test");
  view.show(bar("BTC-USD", "100", day), Price{}, "test");  // closes at midnight
  DeadlineReached ended = deadline(EntityKind::risk_authority, "demo");
  ended.at = {day * 60 * ns_per_s};
  const auto marks = captured(view, ended);
  REQUIRE(marks.size() == 2);
  CHECK(std::get<MarkCaptured>(marks[0]).price == Price::parse("100"));
  CHECK(std::get<MarkCaptured>(marks[1]).price == Price::parse("97"));
  ended.at = ended.at + 1;  // of the next day
  CHECK(std::get<MarkCaptured>(captured(view, ended).back()).price == Price::parse("90"));
}

TEST_CASE("A book without spread is locked, and says so") {
  MarketView view;
  view.show(bar("SPY", "400", 1), Price{}, "test");
  REQUIRE(view.top(ProductId("SPY"))->state == BookState::locked);
}
