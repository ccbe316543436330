// A seller's fraction of a lot, at a broker of whole shares.
#include "tests/actors/treasury/plans/saving_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Dee, Eve and Cy own 20 C at a price of 100. Dee and Eve each have `cash`, and follow a plan with a cash weight.
struct ClubAccount : SavingAccount {
  const InvestorId cy{"cy"};
  const PlanId club{"club"};

  void found(std::int64_t cash) {
    import_club({{"dee", "C", "11.3", cash}, {"eve", "C", "5.8", cash}, {"cy", "C", "2.9"}});
    submit(SetPlan{key(), ada, {club, {holding("C", "0.5")}}});
    for (const char* name : {"dee", "eve", "cy"}) submit(FollowPlan{key(), ada, InvestorId(name), club});
  }
  Money equity(const char* name) { return equity_of(treasury(), treasury().account_index.at(InvestorId(name))); }
  std::string shares(const char* name) {
    Quantity sum;
    for (const auto& [subscription, holding] : books(name).holdings)
      if (holding.product == ProductId("C")) sum += holding.stake.position;
    return sum.text();
  }
  void close_market_for_a_minute() { submit(MarketHoursReported{ProductId("C"), {rig.now, rig.now + 60 * ns_per_s}, rig.now}); }
  void open_market_at(const char* opening_price) {
    pass(30);
    price("C", opening_price);
    pass(60);
  }
  Quantity sold() const {
    Quantity sum;
    for (const OrderCommanded& order : rig.all<OrderCommanded>())
      if (order.side == Side::sell) sum += order.quantity;
    return sum;
  }
};

}  // namespace

TEST_CASE_METHOD(ClubAccount, "The other holders buy a leaver's fraction, or else sell their own with it") {
  const std::int64_t cash = GENERATE(0, 500);
  found(cash);
  REQUIRE(run(CloseInvestor{key(), ada, cy}) == "");
  CHECK(paid() == "290");
  CHECK(shares("cy") == "0");
  CHECK(shares("dee") == (cash > 0 ? "12" : "11.2"));
  CHECK(shares("eve") == (cash > 0 ? "6" : "5.8"));
  CHECK(sold() == Quantity::whole(cash > 0 ? 2 : 3));
  CHECK(equity("dee") == Money::whole(1'130 + cash));
  CHECK(equity("eve") == Money::whole(580 + cash));
  for (const SubscriptionBook& book : treasury().subscriptions) CHECK(book.cash >= Money{});
  check_settled();
}

TEST_CASE_METHOD(ClubAccount, "A leaver's fraction waits for the open, so that no other holder bears its overnight gap") {
  found(500);
  run(WithdrawFunds{key(), cy, Money::whole(200), true});
  close_market_for_a_minute();
  submit(CloseInvestor{key(), ada, cy});
  open_market_at("80");
  CHECK(paid() == "72");
  CHECK(equity("dee") == Money::whole(904 + 500));
  CHECK(equity("eve") == Money::whole(464 + 500));
}

TEST_CASE_METHOD(ClubAccount, "A leaver's cash does not wait for ever for the price of a suspended product") {
  found(500);
  run(WithdrawFunds{key(), cy, Money::whole(200), true});
  run(DepositFunds{key(), cy, Money::whole(5)});
  close_market_for_a_minute();
  submit(CloseInvestor{key(), ada, cy});
  REQUIRE(treasury().payouts.at(cy).hold == Code::MARKET_CLOSED);
  rig.market.erase(ProductId("C"));
  rig.now = rig.now + 6 * ns_per_day;
  pass(20);
  CHECK((!treasury().payouts.contains(cy) || treasury().payouts.at(cy).hold != Code::MARKET_CLOSED));
}

TEST_CASE_METHOD(ClubAccount, "A rebalance waits for the open to settle the fractions of a dropped product") {
  found(0);
  submit(SetPlan{key(), ada, {club, {holding("C", "1")}}, PlanAction::change});
  run(RebalanceInvestors{key(), ada, {}, club});
  price("D", "1");
  close_market_for_a_minute();
  submit(SetPlan{key(), ada, {club, {holding("D", "1")}}, PlanAction::change});
  REQUIRE(submit(RebalanceInvestors{key(), ada, {}, club}) == "");  // this venue sells the whole lots at once, for 100
  open_market_at("80");
  CHECK(holds("dee") == "1124 D, 0 free");
  CHECK(holds("cy") == "272 D, 0 free");
}

TEST_CASE_METHOD(ClubAccount, "The seller alone bears the cost of an order that includes other holders' fractions") {
  rig.venue = scenario::HandVenue(10'000);
  found(0);
  run(CloseInvestor{key(), ada, cy});
  CHECK(paid() == "287");
  CHECK(equity("dee") == Money::whole(1'130));
  CHECK(equity("eve") == Money::whole(580));
}

TEST_CASE_METHOD(ClubAccount, "A withdrawal settles a fraction only if it needs the money") {
  found(GENERATE(0, 500));
  const bool needs_it = GENERATE(false, true);
  REQUIRE(run(WithdrawFunds{key(), cy, Money::whole(needs_it ? 280 : 150), true}) == "");
  CHECK(paid() == (needs_it ? "280" : "150"));
  CHECK(shares("cy") == (needs_it ? "0" : "0.9"));
  CHECK(equity("cy") == Money::whole(needs_it ? 10 : 140));
  check_settled();
}

TEST_CASE_METHOD(ClubAccount, "An investor's own withdrawal never sells another investor's fraction") {
  found(0);
  WithdrawFunds own{key(), cy, Money::whole(280), true};
  own.by = OperatorId("cy");
  run(own);
  CHECK(paid() == "200");
  CHECK(shares("dee") == "11.3");
  CHECK(alerts("WITHDRAWAL_REDUCED") == 1);
}

TEST_CASE_METHOD(ClubAccount, "A holder whose purchase is under way does not pay for a fraction") {
  found(0);
  change({holding("C", "1")});
  rebalance();
  unfilled = {"C"};
  deposit(100);
  REQUIRE(of("bob-hold-C").cash == Money::whole(100));
  import_club({{"fay", "C", "0.5"}, {"gus", "C", "0.5"}});
  run(CloseInvestor{key(), ada, InvestorId("fay")});
  CHECK(shares("bob") == "100");
  unfilled.clear();
  pass(10);
  CHECK(shares("bob") == "101");
  CHECK(paid() == "50");
}

TEST_CASE_METHOD(ClubAccount, "A rebalance sells the fractions of a dropped product together") {
  found(0);
  submit(SetPlan{key(), ada, {club, {holding("C", "1")}}, PlanAction::change});
  run(RebalanceInvestors{key(), ada, {}, club});
  REQUIRE(holds("cy") == "2.9 C, 0 free");
  price("D", "10");
  submit(SetPlan{key(), ada, {club, {holding("D", "1")}}, PlanAction::change});
  run(RebalanceInvestors{key(), ada, {}, club});
  CHECK(holds("dee") == "113 D, 0 free");
  CHECK(holds("eve") == "58 D, 0 free");
  CHECK(holds("cy") == "29 D, 0 free");
  CHECK(sold() == Quantity::whole(20));
  check_settled();
}

TEST_CASE_METHOD(ClubAccount, "A holder whose purchase was rejected pays for a fraction again") {
  change({holding("C", "1")});
  rebalance();
  rejected = {"C"};
  deposit(100);
  REQUIRE(shares("bob") == "100");
  import_club({{"fay", "C", "0.5"}, {"gus", "C", "0.5"}});
  run(CloseInvestor{key(), ada, InvestorId("fay")});
  CHECK(shares("bob") == "100.5");
  CHECK(paid() == "50");
}

TEST_CASE_METHOD(ClubAccount, "A leaver's late dividend sells nobody's fraction") {
  found(0);
  const auto report_minimum = [&](std::int64_t shares) {
    submit(InstrumentReported{ProductId("C"), AccountId(rig.shard()), Quantity::whole(1), Price::parse("0.01"),
                              Quantity::whole(shares), Quantity::whole(1'000), Money{}, true, "TRADING", rig.now});
  };
  report_minimum(2);  // so that completing a lot would not help
  run(CloseInvestor{key(), ada, cy});
  REQUIRE(shares("cy") == "0.9");
  report_minimum(1);
  dividend("C", "2");
  pass(20);
  CHECK(paid() == "1.8");
  CHECK(shares("dee") == "11.3");
}

TEST_CASE_METHOD(ClubAccount, "A leaver's short fraction is netted against long fractions, without an order") {
  import_club({{"dee", "C", "11.1"}, {"eve", "C", "5.2"}, {"cy", "C", "-0.3", 100}});
  const std::size_t orders_before = orders();
  REQUIRE(run(CloseInvestor{key(), ada, cy}) == "");
  CHECK(paid() == "70");
  CHECK(shares("cy") == "0");
  CHECK(shares("dee") == "11");
  CHECK(shares("eve") == "5");
  CHECK(equity("dee") == Money::whole(1'110));
  CHECK(equity("eve") == Money::whole(520));
  CHECK(orders() == orders_before);
}

TEST_CASE_METHOD(ClubAccount, "A withdrawal leaves a short fraction alone, because buying it back raises no cash") {
  import_club({{"dee", "C", "11.1"}, {"eve", "C", "5.2"}, {"cy", "C", "-0.3", 100}});
  run(WithdrawFunds{key(), cy, Money::whole(65), true});
  CHECK(paid() == "40");
  CHECK(shares("cy") == "-0.3");
  CHECK(shares("dee") == "11.1");
  CHECK(shares("eve") == "5.2");
}

TEST_CASE_METHOD(ClubAccount, "An addition to a position with a fraction keeps its size while it waits for a quote") {
  import_club({{"dee", "C", "11.3"}, {"eve", "C", "5.7"}});
  submit(SetPlan{key(), ada, {club, {holding("C", "1")}}});
  submit(FollowPlan{key(), ada, InvestorId("dee"), club});
  run(RebalanceInvestors{key(), ada, {}, club});
  REQUIRE(position("dee-hold-C") == "11.3");
  const auto set_quote = [&](QuoteStatus status) {
    rig.market[ProductId("C")].quote = BrokerQuote{status, Price::whole(status == QuoteStatus::current ? 100 : 0), Ratio{}, {}};
  };
  set_quote(QuoteStatus::missing);
  run(DepositFunds{key(), InvestorId("dee"), Money::whole(2'070)});
  for (int second = 0; second < 10 && rig.all<EntryDeferred>().size() < 3; ++second) wait_seconds(1);
  REQUIRE(rig.all<EntryDeferred>().size() == 3);
  set_quote(QuoteStatus::current);
  pass(30);
  CHECK(shares("dee") == "31.3");
  check_settled();
}
