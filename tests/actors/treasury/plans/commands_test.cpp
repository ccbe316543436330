// Tests of the validation and approval of commands for investment plans (model portfolios).
#include "tests/actors/treasury/plans/plan_account.hpp"

using namespace tally;
using account::PlanAccount;

TEST_CASE_METHOD(PlanAccount, "An invalid plan is denied with its cause") {
  PlanPart no_slots = rotation("0.5"), no_risk = part("A", "1");
  no_slots.slots = 0;
  no_risk.terms.risk_fraction = {};
  const std::vector<std::pair<std::vector<PlanPart>, const char*>> cases{{{}, "from 1 to 200 parts"},
                                                                         {{part("A", "60")}, "Write 60 % as 0.6"},
                                                                         {{part("A", "0")}, "above 0"},
                                                                         {{part("A", "0.7"), part("B", "0.4")}, "add up to 1.1"},
                                                                         {{part("B", "0.5"), rotation("0.5")}, "in B twice"},
                                                                         {{rotation("0.5"), rotation("0.5")}, "Merge the two"},
                                                                         {{part("X", "1")}, "no product 'X'"},
                                                                         {{no_slots}, "number of slots"},
                                                                         {{no_risk}, "risk_fraction"}};
  for (const auto& [parts, cause] : cases) {
    CAPTURE(cause);
    CHECK(change(parts) == "PLAN_INVALID");
    CHECK(rig.last<CommandDenied>().reason.find(cause) != std::string::npos);
  }
  CHECK(rig.all<PlanSet>().size() == 1);
}

TEST_CASE_METHOD(PlanAccount, "A denied command of a plan books nothing") {
  const PlanId other("other");
  CHECK(submit(SetPlan{key(), ada, {main, {part("A", "1")}}}) == "PLAN_EXISTS");
  CHECK(submit(SetPlan{key(), ada, {other, {part("A", "1")}}, PlanAction::change}) == "UNKNOWN_PLAN");
  CHECK(submit(FollowPlan{key(), ada, bob, other, Money::whole(1)}) == "UNKNOWN_PLAN");
  CHECK(submit(FollowPlan{key(), ada, bob, main, Money::parse("0.001")}) == "AMOUNT_NOT_WHOLE_UNITS");
  CHECK(submit(FollowPlan{key(), ada, bob, main, Money::whole(1), "a\nb"}) == "TEXT_INVALID");
  CHECK(submit(FollowPlan{key(), ada, bob, main}) == "UNKNOWN_INVESTOR");
  CHECK(submit(KeepCash{key(), ada, bob}) == "UNKNOWN_INVESTOR");
  CHECK(submit(RebalanceInvestors{key(), {}, ann}) == "OPERATOR_MISSING");
  CHECK(submit(RebalanceInvestors{key(), ada, ann, main}) == "NAME_MISSING");
  CHECK(submit(RebalanceInvestors{key(), ada, {}, other}) == "UNKNOWN_PLAN");
  CHECK(rebalance() == "UNKNOWN_INVESTOR");
  CHECK(rig.all<InvestorLedgerUpdated>().size() == 1);

  add("bob", 10'000);
  CHECK(submit(FollowPlan{rig.last<PlanFollowed>().key, ada, bob}) == "KEY_REUSED");
  CHECK(submit(SetPlan{key(), ada, {main, {}}, PlanAction::remove}) == "PLAN_IN_USE");
  unfilled = {"A"};
  submit(WithdrawFunds{key(), bob, Money::whole(1'000), true});
  CHECK(rebalance() == "WITHDRAWAL_IN_PROGRESS");
  unfilled.clear();
  settle();
  price("A", "50");
  CHECK(rebalance() == "PRICE_JUMP");
  submit(RequestReconciliation{key(), "operator"});
  CHECK(submit(ConfirmPrice{key(), ada, ProductId("A")}) == "");
  CHECK(rebalance() == "");
}

TEST_CASE_METHOD(PlanAccount, "The number of plans is bounded") {
  for (std::size_t count = 1; count <= plans_max; ++count)
    rig.submit(SetPlan{key(), ada, {PlanId("p" + std::to_string(count)), {part("A", "1")}}});
  CHECK(treasury().plans.offered.size() == plans_max);
  CHECK(rig.last<CommandDenied>().rule.text() == "PLAN_INVALID");
}

TEST_CASE_METHOD(PlanAccount, "A second operator approves an edit, and each investor of a leveraged plan") {
  const auto approve = [&] {
    return run(AdvanceTransfer{key(), OperatorId("eve"), rig.last<TransferUpdated>().transfer.number});
  };
  submit(SetTransferPolicy{key(), ada, {true, Money::whole(1'000)}});
  add("cyd", 10'000);
  CHECK(holds("cyd") == "60 A, 40 B, 0 free");
  change({part("A", "1", 2)});
  CHECK(rig.all<PlanSet>().size() == 1);
  CHECK(approve() == "");
  add("bob", 10'000);
  CHECK_FALSE(plan_of(treasury(), bob));
  CHECK(approve() == "");
  CHECK(holds() == "200 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A long investor id still gives valid and distinct subscription names") {
  const std::string name(Symbol::length_max, 'x');
  signal("C", 1);
  change({part("A", "0.5"), rotation("0.5")});
  add(name.c_str(), 20'000);
  for (const char* product : {"A", "B", "C"})
    CHECK(rig.venue.position(ProductId(product)) == Quantity::whole(*product == 'A' ? 100 : 50));
  check_settled();
}
