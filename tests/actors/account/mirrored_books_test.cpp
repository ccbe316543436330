// Several entities keep their own copy of cash and positions. Each kind of booking must reach all of them.
#include "actors/investor/investor.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann, the only investor, deposited 1,500 and bought 10 at 100 for a fee of 0.125.
struct SoleInvestor : PooledAccount {
  SoleInvestor() {
    rig.venue = scenario::HandVenue(125);
    deposit("ann", 500);
    join("ann", 1'000);
    signal("ann", 1);
  }

  std::string correct(const FillSplit& fill, std::optional<Price> to) {
    return submit(CorrectFill{key(), OperatorId("ada"), "notice", fill.order, fill.execution, to, fill});
  }

  void check_books(const char* cash_text, std::int64_t units) {
    const Money cash = Money::parse(cash_text);
    const Quantity position = Quantity::whole(units);

    const auto& investor = rig.state<Investor>("ann");
    const Investor::Holding& holding = investor.holdings.at(SubscriptionId("ann"));
    CHECK(investor.unallotted + investor.buffer + holding.stake.cash == cash);
    CHECK(holding.stake.position == position);
    CHECK(holding.buffer == investor.buffer);
    CHECK(investor.unallotted + of("ann").buffer + of("ann").cash == cash);
    CHECK(of("ann").position == position);

    CHECK(treasury().accounts.at(0).cash == cash);
    CHECK(treasury().markets.at(product).holders.at(SubscriptionId("ann")).position == position);

    const auto& risk = rig.state<RiskAuthority>(rig.shard().text());
    CHECK(risk.cash == cash);
    CHECK(risk.products.at(product).position == position);

    const auto& reconciliation = rig.state<Reconciliation>(rig.shard().text());
    CHECK(reconciliation.cash == cash);
    CHECK(reconciliation.positions.at(product).ours == position);

    CHECK(rig.state<NettingBook>(product.text()).position == position);
  }
};

}  // namespace

TEST_CASE("Every entity books the same cash and position") {
  SoleInvestor account;
  account.check_books("499.875", 10);

  SECTION("After a corrected price") {
    REQUIRE(account.correct(account.rig.last<FillSplit>(), Price::whole(101)).empty());
    account.check_books("489.875", 10);
  }
  SECTION("After a bust") {
    REQUIRE(account.correct(account.rig.last<FillSplit>(), std::nullopt).empty());
    account.check_books("1500", 0);
  }
  SECTION("After a position drift is assigned") {
    account.broker_trades(-4, 90);
    REQUIRE(account.assign("ann", Price::whole(90)).empty());
    account.check_books("859.875", 6);
  }
  SECTION("After a cost is assigned to the subscription") {
    account.broker_books("-30", "funding");
    REQUIRE(account.assign("ann").empty());
    account.check_books("469.875", 10);
    CHECK(account.of("ann").fees == Money::parse("30.125"));
  }
  SECTION("After a cost is assigned to the investor") {
    account.broker_books("-30", "funding");
    ResolveDrift command = account.resolution();
    command.investor = InvestorId("ann");
    REQUIRE(account.submit(command).empty());
    account.check_books("469.875", 10);
    CHECK(account.rig.state<RiskAuthority>(account.rig.shard().text()).idle == Money::whole(470));
  }
  SECTION("After a withdrawal of everything, which includes the buffer") {
    account.withdraw("ann", "2000", true);
    CHECK(account.paid("ann") == Money::parse("1499.75"));
    account.check_books("0", 0);
  }
}

TEST_CASE("After a roll, a corrected price in the old contract is realized P&L, and a bust is denied") {
  SoleInvestor account;
  const FillSplit purchase = account.rig.last<FillSplit>();
  ChangeSubscription roll = account.change("ann", {});
  roll.product = ProductId("Q");
  account.submit(ProductDefined{ProductId("Q"), Quantity::whole(1), Price::parse("0.01"), 1, one_cent});
  CHECK(account.submit(roll) == "POSITION_OPEN");
  account.signal("ann", 0);
  REQUIRE(account.submit(roll).empty());

  CHECK(account.correct(purchase, std::nullopt) == "CONTRACT_LEFT");
  CHECK(account.correct(purchase, Price::whole(101)).empty());
  CHECK(account.of("ann").realized == Money::whole(-10));
  account.check_books("1489.75", 0);
}
