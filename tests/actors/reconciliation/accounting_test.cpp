// Tests of reconciliation with margined products, foreign currencies and booked corporate actions.
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

namespace {

struct MarginAccount : Comparison {
  MarginAccount() {
    give(AccountConfigured{AccountId("acct"), {}, "USD", one_cent});
    start();
    give(InvestorLedgerUpdated{IdempotencyKey("d"), InvestorId("ann"), {}, LedgerReason::deposit, Money::whole(200'000), now});
    ProductDefined future{ProductId("ES"), Quantity::whole(1), Price::whole(1), 50, one_cent};
    future.margin = MarginTerms{Money::whole(12'000)};
    ProductDefined share{ProductId("SAP"), Quantity::whole(1), Price::whole(1), 1, one_cent};
    share.currency = "EUR";
    give({future, share});
    compare({});
  }

  void trade(const char* product, std::int64_t quantity, std::int64_t price) {
    OrderFilled fill = filled("order", product, quantity);
    fill.last_price = Price::whole(price);
    give(fill);
  }

  VenueStateFolded state_with(std::int64_t cash, std::vector<Held> positions) {
    if (!state().request) ask();
    VenueStateFolded folded = report(std::move(positions));
    folded.cash = Money::whole(cash);
    return folded;
  }
};

}  // namespace

TEST_CASE("The broker debits no notional for a future (example M1)") {
  MarginAccount account;
  account.trade("ES", 3, 5'000);
  account.trade("ES", -1, 5'004);
  const auto [balance, drift] = GENERATE(table<std::int64_t, std::int64_t>({{201'200, 0}, {201'300, 100}}));
  VenueStateFolded state = account.state_with(balance, {{"ES", 2}});

  SECTION("its value at the reference price counts as cash") {
    state.reference_prices = {{ProductId("ES"), Price::whole(5'010)}};
    const auto drifts = all_of<DriftDetected>(account.give(state));
    CHECK((drifts.empty() ? Money{} : drifts[0].amount) == Money::whole(drift));
  }
  SECTION("without that price the balance is not compared") {
    const auto decided = account.give(state);
    CHECK_FALSE(has<DriftDetected>(decided));
    CHECK_FALSE(only<ReconciliationCompleted>(decided).cash);
  }
}

TEST_CASE("Each currency is compared by itself, and a foreign drift is assigned in its currency") {
  MarginAccount account;
  account.subscribe("ann-sap", "SAP");
  account.subscribe("ann-es", "ES");
  account.trade("SAP", 10, 150);
  const auto compare_euros = [&](std::int64_t euros) {
    VenueStateFolded state = account.state_with(200'000, {{"SAP", 10}});
    state.foreign_cash = {{"EUR", Money::whole(euros)}};
    return account.give(state);
  };
  CHECK_FALSE(has<DriftDetected>(compare_euros(-1'500)));
  const auto decided = compare_euros(-1'507);
  const DriftDetected drift = only<DriftDetected>(decided);
  CHECK(drift.amount == Money::whole(-7));
  CHECK(only<AlertTriggered>(decided).rule == RuleId("FOREIGN_CASH_MISSING"));

  ResolveDrift resolve{IdempotencyKey("r"), OperatorId("ada"), drift.drift, "custody", SubscriptionId("ann-es"), {}};
  CHECK(has<CommandDenied>(account.give(resolve)));
  resolve.subscription = SubscriptionId("ann-sap");
  CHECK(only<DriftResolved>(account.give(resolve)).cash_currency == "EUR");
  CHECK_FALSE(has<DriftDetected>(compare_euros(-1'507)));
}

TEST_CASE("A booked split and a paid dividend cause no drift, and the state request passes the split to the venue") {
  MarginAccount account;
  account.trade("ACME", 10, 100);
  PositionsConverted split;
  split.product = ProductId("ACME");
  split.rows = {{InvestorId("ann"), SubscriptionId("ann-acme"), Quantity::whole(10), Quantity::whole(70)}};
  CashAttributed dividend;
  dividend.broker_cash = Money::whole(35);
  const VenueStateRequested request = only<VenueStateRequested>(account.give({split, dividend}));
  REQUIRE(request.adjustments.size() == 1);
  CHECK(request.adjustments[0].quantity == Quantity::whole(60));
  CHECK(only<ReconciliationCompleted>(account.give(account.state_with(199'035, {{"ACME", 70}}))).clean);
  CHECK(account.state().drifts.empty());
}

TEST_CASE("The part of a broker's amount that cannot be booked becomes a drift on its product") {
  MarginAccount account;
  const FactMismatched mismatch{IdempotencyKey("k"), ProductId("ACME"), {}, Money::whole(-3), "", "dividend", account.now};
  const DriftDetected drift = only<DriftDetected>(account.give(mismatch));
  CHECK(drift.product == mismatch.product);
  CHECK(drift.amount == mismatch.amount);
}
