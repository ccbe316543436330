// Tests of the fills, payouts and seals that a restored journal has lost, and of the price of an assignment.
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/account/admission/fact_holders.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/client/lost_owners.hpp"
#include "node/views/statements/closing.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// Bob, Cy and Dee follow the plan.
struct LostFacts : account::RestoredAccount {
  const InvestorId manager{"manager"};

  LostFacts() {
    pay_in("cy", 30'000);
    pay_in("dee", 50'000);
    back_up();
  }

  void charge(FactKind kind, const char* rate) {
    REQUIRE(submit(SetFeeTerms{key(), ada, {{kind, Ratio::parse(rate), manager}}}) == "");
  }
  void next_day() {
    wait_seconds(86'400);
    for (const char* product : {"A", "B"}) price(product, rig.market[ProductId(product)].mark.text());
    pass(20);
  }
  ProposedOwners proposal(const LostFill& fill) {
    AdmissionContext context{&rig.journal(), rig.shard()};
    return propose_owners(fill, {}, context);
  }
  // Returns whether any proposal was an estimate.
  bool assign_as_proposed() {
    bool is_estimate = false;
    for (const LostFill& fill : open_fills()) {
      const ProposedOwners owners = proposal(fill);
      REQUIRE(owners.problem + owners.doubt == "");
      assign(fill, owners.shares);
      is_estimate = is_estimate || owners.is_estimate;
    }
    reconcile();
    return is_estimate;
  }
  std::vector<DriftShare> of_investor(const LostFill& fill, const char* name) {
    AdmissionContext context{&rig.journal(), rig.shard()};
    return investor_shares(fill, InvestorId(name), context);
  }
  void assign(const LostFill& fill, std::vector<DriftShare> shares) {
    ResolveDrift command{key(), ada, fill.number, "restore", {}, {}};
    command.shares = std::move(shares);
    REQUIRE(run(command) == "");
  }
  // The broker reports it to the lost node and to the restored one.
  void report(const AccountFact& fact) {
    BookFact command{IdempotencyKey("split"), {}, fact, {}, true};
    AdmissionContext context{&rig.journal(), rig.shard(), rig.now};
    complete_fact(command, context);
    REQUIRE(run(command) == "");
  }
  std::string positions() {
    std::string text;
    for (const char* name : {"bob", "cy", "dee"}) text += holds(name).substr(0, holds(name).rfind(',') + 1) + " | ";
    return text;
  }
  Money equity(InvestorId investor) { return equity_of(treasury(), treasury().account_index.at(investor)); }
  std::string warning_for(const std::string& period) { return closing_warning({&rig.journal(), rig.shard()}, period); }
};

}  // namespace

TEST_CASE_METHOD(LostFacts,
                 "A lost purchase that is far from the rule's goes to the depositors in proportion, once all are known") {
  next_day();
  const std::string date = today();
  REQUIRE(change({part("A", "0.9"), part("B", "0.1")}) == "");  // which the operator does not repeat
  pay_in("bob", 3'000);
  pay_in("cy", 6'000);
  const std::string expected = positions();
  restore();
  REQUIRE(record("bob", 3'000, date) == "");
  CHECK(proposal(open_fills().front()).doubt.starts_with("A payment is missing, because the broker has 6,000.00 EUR more"));
  REQUIRE(record("cy", 6'000, date) == "");
  CHECK(assign_as_proposed());
  CHECK(positions() == expected);
  CHECK_FALSE(is_on_hold());
}

TEST_CASE_METHOD(LostFacts, "A lost rebalance is not taken for the purchases of a later deposit on that day") {
  next_day();
  const std::string date = today();
  move("A", "120");
  REQUIRE(rebalance() == "");
  pass(3'600);
  pay_in("bob", 20'000);
  const std::string expected = positions();
  restore();
  REQUIRE(record("bob", 20'000, date) == "");
  assign_as_proposed();
  CHECK(positions() == expected);
}

TEST_CASE_METHOD(LostFacts, "A lost purchase goes to its depositor although the bank dates the deposit later") {
  next_day();
  pay_in("cy", 4'000);
  const std::string expected = positions();
  next_day();
  restore();
  REQUIRE(record("cy", 4'000, today()) == "");
  CHECK_FALSE(assign_as_proposed());
  CHECK(positions() == expected);
}

TEST_CASE_METHOD(LostFacts, "A lost sale is in doubt until a payout is recorded, whose date may be later") {
  next_day();
  pay_out("cy", 7'000);
  const std::string expected = positions();
  if (GENERATE(false, true)) next_day();
  restore();
  CHECK(proposal(open_fills().front()).doubt.contains("7,000.00 EUR less"));
  REQUIRE(record("cy", -7'000, today()) == "");
  assign_as_proposed();
  CHECK(positions() == expected);
  CHECK_FALSE(is_on_hold());
}

TEST_CASE_METHOD(LostFacts, "Each of several lost payments in one week gets its own trades") {
  const std::int64_t direction = GENERATE(1, -1);
  std::vector<std::tuple<const char*, std::int64_t, std::string>> payments;
  for (const auto& [name, amount] : {std::pair("bob", 2'000), {"dee", 9'000}, {"cy", 5'000}}) {
    next_day();
    direction > 0 ? pay_in(name, amount) : pay_out(name, amount);
    payments.emplace_back(name, direction * amount, local_date_text(treasury(), rig.now + 2 * ns_per_day));
  }
  const std::string expected = positions();
  for (int day = 0; day < 2; ++day) next_day();
  restore();
  for (const auto& [name, amount, date] : payments) REQUIRE(record(name, amount, date) == "");
  assign_as_proposed();
  CHECK(positions() == expected);
  CHECK_FALSE(is_on_hold());
}

TEST_CASE_METHOD(LostFacts, "The lost purchases of a reinvested dividend go to the investors whose income paid for them") {
  const char* per_share = GENERATE("0.7", "2.4", "9");
  if (GENERATE(false, true)) charge(FactKind::management_fee, "0.01");
  REQUIRE(run(ReinvestIncome{key(), ada, main, Reinvestment::always}) == "");
  back_up();
  next_day();
  move("A", "104");
  AccountFact dividend{FactKind::dividend, rig.now, ProductId("B")};
  dividend.per_unit = Money::parse(per_share);
  report(dividend);
  *balance += Money::from_units(dividend.per_unit->units() * 360);
  reconcile();
  pass(60);
  const std::string expected = positions();
  const std::size_t trades = rig.venue.execution_count();
  restore();
  report(dividend);
  REQUIRE_FALSE(open_fills().empty());
  assign_as_proposed();
  pass(60);
  CHECK(positions() == expected);
  CHECK_FALSE(is_on_hold());
  CHECK(rig.venue.execution_count() == trades);
}

TEST_CASE_METHOD(LostFacts, "The assignments of several lost fills can wait for a second operator together") {
  submit(SetTransferPolicy{key(), ada, {true, Money::whole(500)}});
  back_up();
  for (const char* name : {"bob", "cy"}) pay_in(name, 1'000);
  const std::string expected = positions();
  restore();
  for (const char* name : {"bob", "cy"}) REQUIRE(record(name, 1'000, today()) == "");
  const auto approve = [&](std::uint64_t number) { return run(AdvanceTransfer{key(), OperatorId("olga"), number}); };
  const auto approve_all = [&] {
    for (const auto& [number, transfer] : auto(rig.state<Transfers>(rig.shard().text()).open))
      if (transfer.awaits_approval()) REQUIRE(approve(number) == "");
  };
  approve_all();
  const std::vector<LostFill> fills = open_fills();
  REQUIRE(fills.size() == 4);
  for (std::size_t i = 0; i < fills.size(); ++i) REQUIRE(run(assignment(fills[i], i < 2 ? "bob" : "cy")) == "");
  CHECK(open_fills().size() == 4);
  approve_all();
  CHECK(positions() == expected);
}

TEST_CASE_METHOD(LostFacts, "A lost sale for fees goes to the investors who owed them") {
  charge(FactKind::performance_fee, "0.1");
  move("A", "120");
  back_up();
  REQUIRE(run(CollectFees{key(), ada}) == "");
  const std::string expected = positions();
  restore();
  REQUIRE_FALSE(open_fills().empty());
  CHECK_FALSE(assign_as_proposed());
  CHECK(positions() == expected);
  CHECK_FALSE(is_on_hold());
}

TEST_CASE_METHOD(LostFacts, "A leaver's lost payout is booked with the bank's date, and the days until then cost no fee") {
  charge(FactKind::management_fee, "0.0365");
  next_day();
  back_up();
  next_day();
  const InvestorId cy("cy");
  REQUIRE(run(WithdrawFunds{key(), cy, Money::whole(30'000), true}) == "");
  const Money payout = Money::parse(paid());
  *balance -= payout;
  for (int day = 0; day < 2; ++day) next_day();
  const Money left = equity(cy), earned = equity(manager);
  restore();
  const auto record_payout = [&](Money amount) {
    return run(AmendBooks{key(), ada, BookingKind::withdrawal, cy, amount, today()});
  };
  CHECK(record_payout(Money::from_units(payout.units() * 10)) == "INSUFFICIENT_CASH");
  REQUIRE(equity(cy) < payout);
  REQUIRE(record_payout(payout) == "");
  assign_all_to("cy");
  reconcile();
  CHECK_FALSE(is_on_hold());
  CHECK(equity(cy) == left);
  CHECK(equity(manager) == earned);
  check_books();
}

TEST_CASE_METHOD(LostFacts, "A payout that the broker has made overdraws its investor, and nobody else") {
  signal("A", 0);
  signal("B", 0);
  back_up();
  *balance -= Money::whole(10'500);
  restore();
  REQUIRE(record("bob", -10'500, today()) == "");
  reconcile();
  CHECK_FALSE(is_on_hold());
  CHECK(equity(bob) == Money::whole(-500));
  CHECK(equity(InvestorId("cy")) == Money::whole(30'000));
  CHECK(treasury().insolvent.contains(treasury().account_index.at(bob)));
}

TEST_CASE_METHOD(LostFacts, "A split is allocated again with the lost fills before it, and after an undo") {
  const ProductId product("A");
  const std::int64_t payment = GENERATE(500, 1'500, -900);
  next_day();
  const std::string date = today();
  for (const char* name : {"bob", "cy"}) payment > 0 ? pay_in(name, payment) : pay_out(name, -payment);
  const std::vector<FillSplit> splits = rig.all<FillSplit>();
  next_day();
  const Quantity held = rig.venue.position(product), added = Quantity::from_units(held.units() / 2);
  REQUIRE(added.units() % Quantity::whole(1).units() == 0);
  const AccountFact split{.kind = FactKind::split,
                          .effective_at = rig.now,
                          .product = product,
                          .price = Price::whole(100),
                          .new_shares = 3,
                          .old_shares = 2,
                          .broker_position = held + added};
  report(split);
  move("A", "66.67");
  reconcile();
  REQUIRE(rig.last<ReconciliationCompleted>().clean);
  const std::string expected = positions();
  const std::string of_bob = equity(bob).text();
  restore();
  report(split);
  for (const char* name : {"bob", "cy"}) REQUIRE(record(name, payment, date) == "");
  bool has_mistyped = false;
  for (const LostFill& fill : open_fills()) {
    if (fill.product == product && !std::exchange(has_mistyped, true)) {
      REQUIRE(run(assignment(fill, "dee")) == "");
      REQUIRE(run(ReverseBooking{key(), ada, BookingKind::drift, rig.last<LostFillAssigned>().drift, "typo"}) == "");
    }
    const BatchId batch = rig.venue.orders().at(fill.order).command.batch;
    const SplitRow& row = std::ranges::find(splits, batch, &FillSplit::batch)->rows.front();
    assign(fill, {{row.intent.subscription, fill.quantity, {}}});
  }
  reconcile();
  CHECK_FALSE(is_on_hold());
  CHECK(positions() == expected);
  move("A", "66.67");
  CHECK(equity(bob).text() == of_bob);
  for (const AlertTriggered& alert : rig.all<AlertTriggered>()) CHECK(alert.rule != Code::FACT_MISMATCH);
  check_books();
}

TEST_CASE_METHOD(LostFacts, "A leaver's sale takes from others only what an estimate can have given them") {
  next_day();
  const std::string date = today();
  pay_in("cy", 10'000);
  signal("B", 0);
  REQUIRE(run(WithdrawFunds{key(), InvestorId("cy"), Money::whole(40'000), true}) == "");
  *balance -= Money::whole(40'000);
  restore();
  REQUIRE(record("cy", 10'000, date) == "");
  const auto fill_in_a = [&] {
    const std::vector<LostFill> fills = open_fills();
    return *std::ranges::find(fills, ProductId("A"), &LostFill::product);
  };
  const std::int64_t misplaced = GENERATE(2, 30);
  const SubscriptionId of_cy("cy-source-A"), of_dee("dee-source-A");
  assign(fill_in_a(), {{of_cy, Quantity::whole(60 - misplaced), {}}, {of_dee, Quantity::whole(misplaced), {}}});
  std::string shares;
  for (const DriftShare& share : of_investor(fill_in_a(), "cy"))
    shares += std::string(share.subscription.text()) + ' ' + share.quantity->text() + ';';
  CHECK(shares ==
        (misplaced == 2 ? "cy-source-A -238;dee-source-A -2;" : "cy-source-A -240;"));  // the command refuses the second
}

TEST_CASE_METHOD(LostFacts, "The fees of a month that ended during the hold are charged when the hold ends") {
  charge(FactKind::management_fee, "0.0365");
  back_up();
  const std::string date = today();
  pay_in("bob", 1'000);
  restore();
  while (today().starts_with(date.substr(0, 7))) next_day();
  REQUIRE_FALSE(treasury().fees.delayed.empty());
  REQUIRE(record("bob", 1'000, date) == "");
  assign_all_to("bob");
  reconcile();
  REQUIRE_FALSE(is_on_hold());
  CHECK(treasury().fees.delayed.empty());
  check_books();
}

TEST_CASE_METHOD(LostFacts, "Closing a period warns only if the account was restored after its end") {
  const auto finish_month = [&] {
    std::string month = today().substr(0, 7);
    while (today().starts_with(month)) wait_seconds(86'400);
    return month;
  };
  const std::string first = finish_month();
  CHECK(warning_for(first) == "");
  restore();
  CHECK(warning_for(first).find("may differ from those that you have sent") != std::string::npos);
  CHECK(warning_for(finish_month()).find("restored") == std::string::npos);
}

TEST_CASE_METHOD(LostFacts, "An assignment warns of a price that is far from the market") {
  rig.venue.trade_behind_our_back(ProductId("A"), Quantity::whole(3));
  reconcile();
  const auto notes_for = [&](const char* at_price) {
    Message command = ResolveDrift{
        key(), ada, rig.last<DriftDetected>().drift, "by hand", SubscriptionId("bob-source-A"), Price::parse(at_price)};
    AdmissionContext context{&rig.journal(), rig.shard(), rig.now};
    REQUIRE_FALSE(admit(command, context));
    return context.notes;
  };
  CHECK(notes_for("103").empty());
  CHECK(notes_for("10.3").at(0).starts_with("the price of 10.3 is far from the last mark price of 100"));
}
