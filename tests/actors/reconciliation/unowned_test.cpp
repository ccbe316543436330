// Tests of broker activity that belongs to no investor. It becomes a drift (reconciliation break) at once, with its size and
// cause.
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

namespace {

struct DriftAccount : Comparison {
  DriftAccount() {
    AccountConfigured account;
    account.account = AccountId("acct");
    account.currency = "USD";
    account.minimum_unit = one_cent;
    give(account);
    start();
    give(InvestorLedgerUpdated{IdempotencyKey("d"), InvestorId("ann"), {}, LedgerReason::deposit, Money::whole(10), now});
    subscribe("sub-1", "BTC");
    answer({});
  }

  std::vector<Message> mismatch(const char* execution, std::int64_t quantity, const char* fee = "0",
                                const char* rule = "OVERFILL") {
    ReportMismatched report{ClientOrderId("o"), ExecutionId(execution), RuleId(rule), "why"};
    report.product = ProductId("BTC");
    report.quantity = Quantity::whole(quantity);
    report.price = Price::whole(80);
    report.fee = Money::parse(fee);
    return give(report);
  }
  // Submits an incomplete mismatch report, which lacks the product, the quantity or both.
  std::vector<Message> incomplete_report(const char* rule, const char* product = "", std::int64_t quantity = 0) {
    ReportMismatched report{ClientOrderId("o"), {}, RuleId(rule), "why"};
    report.product = ProductId(product);
    report.quantity = Quantity::whole(quantity);
    return give(report);
  }
  std::vector<Message> fact(const char* id, const char* amount, const char* currency = "", std::int64_t quantity = 0) {
    return give(VenueFactReported{ExecutionId(id), AccountId("acct"), ProductId("BTC"), Quantity::whole(quantity),
                                  Price::whole(80), Money::parse(amount), currency, "funding", now});
  }
  std::vector<Message> resolve(std::uint64_t drift, std::optional<SubscriptionId> subscription,
                               std::optional<InvestorId> investor, std::optional<Price> price = {}) {
    return give(ResolveDrift{IdempotencyKey("k" + std::to_string(++keys_)), OperatorId("ada"), drift, "seen", subscription, price,
                             investor});
  }

 private:
  int keys_ = 0;
};

std::string refused(const std::vector<Message>& decided) { return only<CommandDenied>(decided).reason; }

}  // namespace

TEST_CASE("An unbooked trade becomes a drift at once, and later trades increase or end that drift") {
  DriftAccount books;
  const DriftDetected drift = only<DriftDetected>(books.mismatch("e1", 3));
  CHECK(drift.difference == Quantity::whole(3));
  CHECK(drift.reported == Quantity::whole(3));
  CHECK(drift.cause == "why");
  CHECK(drift.playbook == "docs/operations.md#position-drift");
  const auto more = books.mismatch("e2", -1);
  CHECK(only<DriftResolved>(more).resolution == DriftResolution::superseded);
  CHECK(only<DriftDetected>(more).difference == Quantity::whole(2));
  const auto none = books.mismatch("e3", -2);
  CHECK(only<DriftResolved>(none).resolution == DriftResolution::explained_by_fills);
  CHECK_FALSE(has<DriftDetected>(none));
  CHECK(books.state().drifts.empty());
}

TEST_CASE("A reconciliation confirms a reported drift, and is repeated if a trade was reported while it ran") {
  DriftAccount books;
  books.mismatch("e1", 3);
  const auto confirmed = books.compare({{"BTC", 3}});
  CHECK(confirmed.size() == 1);
  CHECK_FALSE(only<ReconciliationCompleted>(confirmed).clean);
  books.ask();
  books.mismatch("e2", 1);  // the venue's snapshot may or may not include this trade
  const auto unsettled = books.answer({{"BTC", 3}});
  CHECK_FALSE(has<ReconciliationCompleted>(unsettled));
  books.reach(only<DeadlineSet>(unsettled));
  CHECK(books.answer({{"BTC", 4}}).size() == 1);
}

TEST_CASE("A trade of an unknown order triggers a venue query at once, because the order may have been ours") {
  DriftAccount books;
  CHECK(has<VenueStateRequested>(books.mismatch("e1", -3, "0", "UNKNOWN_ORDER")));
  CHECK_FALSE(has<VenueStateRequested>(books.mismatch("e2", -3, "0", "UNKNOWN_ORDER")));  // a query is already pending
  const auto decided = books.answer({});
  CHECK_FALSE(has<ReconciliationCompleted>(decided));  // e2 came meanwhile
  books.reach(only<DeadlineSet>(decided));
  CHECK(only<DriftResolved>(books.answer({})).resolution == DriftResolution::explained_by_fills);
}

TEST_CASE("An incomplete trade report triggers a position query instead of an immediate drift") {
  DriftAccount books;
  books.fill("o1", "BTC", 20);
  SECTION("a trade of an unknown order that is old, or has no id or product") {
    CHECK(has<VenueStateRequested>(books.incomplete_report("UNKNOWN_ORDER")));
  }
  SECTION("a trade of which only the quantity is known") {
    CHECK(has<VenueStateRequested>(books.incomplete_report("UNKNOWN_ORDER", "", -20)));
  }
  SECTION("a trade of our own order that may be a duplicate") {
    CHECK(has<VenueStateRequested>(books.incomplete_report("CONTRADICTS_ORDER")));
  }
  SECTION("a trade of an order that was refused, in a product that is not named") {
    CHECK(has<VenueStateRequested>(books.incomplete_report("ILLEGAL_TRANSITION", "", -20)));
  }
  const auto decided = books.answer({});
  CHECK(only<DriftDetected>(decided).difference == Quantity::whole(-20));
  CHECK_FALSE(has<VenueStateRequested>(decided));
}

TEST_CASE("A mismatch that changes no position, or is already a drift, triggers no venue query") {
  DriftAccount books;
  CHECK_FALSE(has<VenueStateRequested>(books.incomplete_report("QUANTITY_MISMATCH")));
  CHECK_FALSE(has<VenueStateRequested>(books.incomplete_report("FEE_IN_OTHER_ASSET")));
  CHECK_FALSE(has<VenueStateRequested>(books.incomplete_report("CONTRADICTS_ORDER", "BTC", 3)));
}

TEST_CASE("A venue query that began before an incomplete report is repeated once, because it may miss that trade") {
  DriftAccount books;
  books.fill("o1", "BTC", 20);
  books.ask();
  CHECK_FALSE(has<VenueStateRequested>(books.incomplete_report("UNKNOWN_ORDER")));
  const auto before = books.answer({{"BTC", 20}});
  CHECK(has<ReconciliationCompleted>(before));
  CHECK(has<VenueStateRequested>(before));
  books.incomplete_report("UNKNOWN_ORDER");  // the venue repeats the report before each response
  const auto after = books.answer({});
  CHECK(only<DriftDetected>(after).difference == Quantity::whole(-20));
  CHECK_FALSE(has<VenueStateRequested>(after));
}

TEST_CASE("An incomplete report triggers a query at once, even during the retry backoff") {
  DriftAccount books;
  books.ask();
  books.answer({}, false);
  CHECK(has<VenueStateRequested>(books.incomplete_report("UNKNOWN_ORDER")));
}

TEST_CASE("A broker event that is repeated before each response does not block the reconciliation of its product") {
  DriftAccount books;
  books.fact("t1", "0", "", 1);
  books.answer({{"BTC", 1}});
  books.ask();
  books.fact("t1", "0", "", 1);
  CHECK(only<DriftDetected>(books.answer({{"BTC", 6}})).difference == Quantity::whole(6));
}

TEST_CASE("The fee of an external trade is a cash drift, which can be assigned to a subscription or an investor") {
  DriftAccount books;
  const auto decided = books.mismatch("e1", 0, "5");
  const DriftDetected drift = only<DriftDetected>(decided);
  CHECK(drift.kind == DriftKind::cash);
  CHECK(drift.amount == Money::whole(-5));
  CHECK(drift.currency.empty());
  CHECK(drift.playbook == "docs/operations.md#cash-drift");

  CHECK(refused(books.resolve(drift.drift, {}, {})).find("Specify the subscription or investor") != std::string::npos);
  CHECK(refused(books.resolve(drift.drift, SubscriptionId("sub-1"), InvestorId("ann"))).find("not both") != std::string::npos);
  CHECK(refused(books.resolve(drift.drift, {}, InvestorId("nobody"))) == "There is no investor of that name.");
  CHECK(refused(books.resolve(drift.drift, SubscriptionId("nobody"), {})) == "There is no subscription of that name.");
  CHECK(refused(books.resolve(drift.drift, {}, InvestorId("ann"), Price::whole(1))).find("Omit the price") != std::string::npos);
  const DriftResolved assignment = only<DriftResolved>(books.resolve(drift.drift, {}, InvestorId("ann")));
  CHECK(assignment.resolution == DriftResolution::assigned);
  CHECK(assignment.amount == Money::whole(-5));
  CHECK(assignment.investor == InvestorId("ann"));
  CHECK(assignment.quantity == Quantity{});
  CHECK(books.state().drifts.empty());
}

TEST_CASE("Broker cash events are deduplicated and form one drift per currency, which is assigned at a given rate") {
  DriftAccount books;
  CHECK(only<DriftDetected>(books.fact("f1", "-0.25", "BNB")).amount == Money::parse("-0.25"));
  CHECK(books.fact("f1", "-0.25", "BNB").empty());
  CHECK(only<DriftDetected>(books.fact("f2", "-0.5", "BNB")).amount == Money::parse("-0.75"));
  CHECK(only<DriftDetected>(books.fact("f3", "2", "USD")).currency.empty());  // the account's currency
  REQUIRE(books.state().drifts.size() == 2);
  const std::uint64_t bnb = books.state().drifts.begin()->first;
  CHECK(refused(books.resolve(bnb, SubscriptionId("sub-1"), {})).find("price of one BNB") != std::string::npos);
  CHECK(refused(books.resolve(bnb, {}, InvestorId("ann"), Price::parse("600.01"))).find("minimum unit") != std::string::npos);
  CHECK(only<DriftResolved>(books.resolve(bnb, SubscriptionId("sub-1"), {}, Price::parse("600.01"))).amount ==
        Money::parse("-450.0075"));
}

TEST_CASE("A liquidation that the broker reports changes the drift and triggers a reconciliation") {
  DriftAccount books;
  books.fill("o1", "BTC", 5);
  const auto decided = books.fact("liq-1", "0", "", -5);
  CHECK(only<DriftDetected>(decided).difference == Quantity::whole(-5));
  CHECK(only<DriftDetected>(decided).expected == Quantity::whole(5));
  CHECK(only<AlertTriggered>(decided).severity == Severity::critical);
  CHECK(has<VenueStateRequested>(decided));
  CHECK_FALSE(only<ReconciliationCompleted>(books.answer({})).clean);
}

TEST_CASE("A fill that cannot be allocated becomes a drift, including its fee") {
  DriftAccount books;
  books.fill("o1", "BTC", 2);
  FillCorrected unallocated_fill;
  unallocated_fill.product = ProductId("BTC");
  unallocated_fill.quantity = Quantity::whole(2);
  unallocated_fill.fee = Money::whole(-3);
  const auto decided = books.give(unallocated_fill);
  const auto drifts = all_of<DriftDetected>(decided);
  REQUIRE(drifts.size() == 2);
  CHECK(drifts[0].difference == Quantity::whole(2));
  CHECK(drifts[1].amount == Money::whole(-3));
  CHECK(drifts[0].drift + 1 == drifts[1].drift);
  CHECK(books.state().positions.at(ProductId("BTC")).ours == Quantity{});
}

TEST_CASE("A drift cannot be assigned at a price that would overflow its value or that of the position") {
  DriftAccount books;
  books.fill("o1", "BTC", 900'000'000'000'000);
  const std::uint64_t drift = only<DriftDetected>(books.mismatch("e1", -5)).drift;
  const Price wrong = Price::whole(1'704'067'200);
  CHECK(refused(books.resolve(drift, SubscriptionId("sub-1"), {}, wrong)).find("largest supported") != std::string::npos);
  const std::uint64_t coins = only<DriftDetected>(books.fact("f1", "900000000000000", "PEPE")).drift;
  CHECK(refused(books.resolve(coins, SubscriptionId("sub-1"), {}, wrong)).find("largest supported") != std::string::npos);
}

TEST_CASE("A position drift can be assigned at a price of zero, but not below") {
  DriftAccount books;
  const std::uint64_t drift = only<DriftDetected>(books.mismatch("e1", -5)).drift;
  CHECK_THAT(refused(books.resolve(drift, SubscriptionId("sub-1"), {})),
             ContainsSubstring("Specify both a subscription and a price"));
  CHECK_THAT(refused(books.resolve(drift, SubscriptionId("sub-1"), {}, Price::whole(-5))), ContainsSubstring("negative price"));
  CHECK(has<DriftResolved>(books.resolve(drift, SubscriptionId("sub-1"), {}, Price{})));
}

TEST_CASE("A fill correction triggers a venue query, because the trade may have had an unbooked fractional lot") {
  DriftAccount books;
  books.fill("o1", "BTC", 10);
  books.mismatch("e1", 1, "0", "NOT_WHOLE_LOTS");
  FillCorrected busted;
  busted.product = ProductId("BTC");
  busted.quantity = Quantity::whole(10);
  busted.rows.resize(1);
  CHECK(has<VenueStateRequested>(books.give(busted)));
  CHECK(only<DriftResolved>(books.compare({})).resolution == DriftResolution::explained_by_fills);
  CHECK(books.state().drifts.empty());
}

TEST_CASE("A drift is divided only if the shares add up to it and all their subscriptions trade the product") {
  DriftAccount books;
  books.subscribe("sub-2", "BTC");
  books.subscribe("other", "SPY");
  const std::uint64_t drift = only<DriftDetected>(books.mismatch("e1", -5)).drift;
  const auto share = [](const char* name, int size) { return DriftShare{SubscriptionId(name), Quantity::whole(size), {}}; };
  ResolveDrift command{IdempotencyKey("k"), OperatorId("ada"), drift, "liquidated", {}, Price::whole(80)};
  const auto give = [&](std::vector<DriftShare> shares) {
    command.shares = std::move(shares);
    return books.give(command);
  };
  CHECK_THAT(refused(give({share("sub-1", -3), share("sub-2", -1)})), ContainsSubstring("add up to -4"));
  CHECK_THAT(refused(give({share("sub-1", -3), share("sub-2", -3)})), ContainsSubstring("add up to -6"));
  CHECK_THAT(refused(give({share("sub-1", 0), share("sub-2", -5)})), ContainsSubstring("is zero"));
  CHECK_THAT(refused(give({share("sub-1", -3), share("sub-1", -2)})), ContainsSubstring("twice"));
  CHECK_THAT(refused(give({share("sub-1", -3), share("other", -2)})),
             ContainsSubstring("other: That subscription trades another"));
  CHECK_THAT(refused(give({{SubscriptionId("sub-1"), {}, Money::whole(-5)}})), ContainsSubstring("not an amount"));
  command.subscription = SubscriptionId("sub-1");
  CHECK_THAT(refused(give({share("sub-2", -5)})), ContainsSubstring("not both"));
  command.subscription.reset();
  command.pro_rata = true;
  CHECK_THAT(refused(give({})), ContainsSubstring("No subscription held"));
  REQUIRE(books.state().drifts.size() == 1);

  const Money before = books.state().cash;
  std::vector<std::string> steps;  // each share begins where the one before it ended
  for (const Message& emitted : give({share("sub-1", -3), share("sub-2", -2)}))
    if (const auto* part = get_if<DriftDetected>(&emitted))
      steps.push_back(part->expected.text() + " to " + part->reported.text());
  CHECK(steps == std::vector<std::string>{"0 to -3", "-3 to -5"});
  CHECK(books.state().drifts.empty());
  CHECK(books.state().drift_count == drift + 2);
  CHECK(books.state().positions.at(ProductId("BTC")).ours == Quantity::whole(-5));
  CHECK(books.state().cash - before == Money::whole(400));
  CHECK(give({}).empty());  // a retry, which no longer has any shares
}
