// Tests of held parts in a foreign currency.
#include "actors/treasury/plans/held_currencies.hpp"
#include "messages/json.hpp"
#include "tests/actors/treasury/plans/held_account.hpp"

#include <boost/json.hpp>

using namespace tally;
using account::HeldAccount;

TEST_CASE("In JSON, a held part converts unless it has the field") {
  const auto converts = [](const std::string& source, const std::string& more) {
    const std::string part = R"({"products": ["US"], "weight": "1", "source": ")" + source + '"' + more + R"(, "terms":
        {"risk_fraction": "1", "leverage_max": "1", "stop_required": false, "active": true}})";
    const Message command = message_from_json(
        boost::json::parse(R"({"message": "SetPlan", "key": "k", "by": "ada", "plan": {"name": "p", "parts": [)" + part + "]}}"));
    return std::get<SetPlan>(command).plan.parts.at(0).auto_convert;
  };
  CHECK(converts("", ""));
  CHECK(converts("tally:hold", ""));
  CHECK_FALSE(converts("", R"(, "auto_convert": false)"));
  CHECK_FALSE(converts("trend", ""));
}

TEST_CASE("A held foreign fund owes no currency through deposits, a withdrawal, a rebalance and the closing") {
  HeldAccount account;
  account.change({account.holding("F", "0.5"), account.holding("US", "0.5")});
  account.add("bob", 10'000);
  account.deposit(2'000);
  CHECK(account.holds() == "60 F, 120 US, 0 free");
  CHECK(account.dollars() == Money{});
  CHECK_FALSE(account.part_in("F").auto_convert);

  account.take_out("1000.50");
  CHECK(account.paid() == "1000.5");
  CHECK(account.sales_of("US") == 1);
  for (const auto& [domestic, foreign, shares] : {std::tuple{"0.8", "0.2", 44}, {"0.2", "0.8", 176}}) {
    account.change({account.holding("F", domestic), account.holding("US", foreign)});
    account.rebalance();
    CHECK(abs(account.part_in("US").position - Quantity::whole(shares)) < Quantity::parse("0.1"));
    CHECK(account.dollars() >= Money{});
  }
  account.run(CloseInvestor{account.key(), account.ada, account.bob});
  account.pass(10);
  CHECK(account.rig.last<WithdrawalSettled>().paid >= Money::whole(10'999));  // less than a dollar cannot be converted
  account.check_settled();
}

TEST_CASE("A plan with a held foreign fund is refused if the account or the broker has no pair, unless it asks for a loan") {
  const bool has_pair = GENERATE(false, true);
  HeldAccount account(has_pair);
  account.connect(true);
  account.set_market("US", true);
  CHECK(account.change({account.holding("US", "1")}) == "PLAN_INVALID");
  const std::string reason = account.rig.last<CommandDenied>().reason;
  CHECK(reason.find(has_pair ? "has not listed the pair USDEUR" : "`baseCurrency: USD`") != std::string::npos);
  CHECK(reason.find("autoConvert: false") != std::string::npos);
  CHECK(account.change({account.holding("US", "1", false)}) == "");
  account.add("bob", 1'000);
  CHECK(account.dollars() == Money::whole(-2'000));
}

TEST_CASE("A plan that was recorded under rules 10 converts once the account has the pair") {
  const bool has_pair = GENERATE(false, true);
  HeldAccount account(has_pair);
  account.change({account.holding("F", "0.5", false), account.holding("US", "0.5", false)});
  TreasuryState state = account.treasury();
  Treasury::evolve(state, ShardStarted{"node", "test", account.rig.now, 0, 10});
  Treasury::evolve(state, account.rig.last<PlanSet>());
  Treasury::evolve(state, ShardStarted{"node", "test", account.rig.now, 0, newest_rules});
  const auto stored = [&] { return state.plans.offered.at(account.main); };
  CHECK(stored().parts[1].auto_convert == has_pair);
  account.define_dollar_fund(true);
  for (const ProductDefined& product : account.rig.all<ProductDefined>()) Treasury::evolve(state, product);
  CHECK(stored().parts[1].auto_convert);
  CHECK_FALSE(stored().parts[0].auto_convert);
  CHECK(plan_as_written(state, stored()).parts[0].auto_convert);
}

TEST_CASE("A held part keeps the cash for its conversion's commission") {
  HeldAccount account;
  const Ratio rate = Ratio::parse("0.002");
  account.rig.venue = scenario::HandVenue(2'000);
  account.connect(true);
  account.submit(CommissionsReported{{{ProductId("US"), rate, Money{}}, {ProductId("USDEUR"), rate, Money{}}}, account.rig.now});
  account.rig.market[ProductId("US")].quote = BrokerQuote{QuoteStatus::current, Price::whole(100), rate};
  account.change({account.holding("US", "1")});
  account.add("bob", 100'000);
  CHECK(account.part_in("US").position > Quantity::whole(1'980));
  CHECK(account.part_in("US").cash > -Money::whole(1));  // the conversion is rounded up to a dollar
}

TEST_CASE("The broker may list a product before the account has recorded it") {
  HeldAccount account(false);
  account.connect(true);
  account.set_market("US", true);
  InstrumentReported pair = account.rig.last<InstrumentReported>();
  pair.product = ProductId("USDEUR");
  account.submit(pair);
  account.define_dollar_fund(true);
  CHECK(account.change({account.holding("US", "1")}) == "");
}

TEST_CASE("An undone deposit cancels a purchase that has already bought its currency") {
  HeldAccount account;
  account.change({account.holding("US", "1")});
  account.add("bob", 5'000);
  const Quantity before = account.part_in("US").position;
  account.set_market("US", false);
  account.deposit(4'000);
  REQUIRE(account.dollars() > Money::whole(7'000));
  REQUIRE(account.undo_deposit(3) == "");
  account.set_market("US", true);
  account.pass(3'600);
  CHECK(account.part_in("US").position == before);
  CHECK(account.books().unallotted > -Money::whole(1));
}
