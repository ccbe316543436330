// Tests of a lost entry whose source's subscriptions also changed after the backup.
#include "node/client/lost_owners.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// Ann alone follows the source in C, outside the plan. The backup lacks her entry and her exit, so the stop ratio is unknown.
struct LostRoundTrip : account::RestoredAccount {
  LostRoundTrip() {
    REQUIRE(run(following("C", ann)) == "");
    back_up();
    wait_seconds(86'400);
    signal("C", 1, "0.1");
    REQUIRE(position("C") == "40");
    wait_seconds(86'400);
    signal("C", 0);
    wait_seconds(86'400);
  }

  AddSubscription following(const char* name, InvestorId investor) {
    AddSubscription added = subscription("C", 8'000);
    added.subscription = SubscriptionId(name);
    added.investor = investor;
    added.terms.risk_fraction = Ratio::parse("0.05");
    return added;
  }
  // Records a deposit of today, and subscribes with it.
  void join(InvestorId investor) {
    const Payment payment{key(), investor, Money::whole(8'000), today()};
    if (knows(investor)) {
      REQUIRE(record(std::string(investor.text()).c_str(), 8'000, today()) == "");
    } else {
      submit(DeclarePayment{key(), payment, PaymentOrigin::script});
      REQUIRE(run(DepositFunds{payment.key, investor, payment.amount}) == "");
    }
    REQUIRE(run(following("later", investor)) == "");
  }

  std::string division(const OwnerChoice& choice = {}) {
    AdmissionContext context{&rig.journal(), rig.shard()};
    const ProposedOwners owners = propose_owners(open_fills().front(), choice, context);
    std::string text = owners.problem;
    for (const DriftShare& share : owners.shares)
      text.append(share.subscription.text()).append("=").append(share.quantity->text()).append(" ");
    return text + (owners.is_estimate ? "estimated" : "exact");
  }
};

}  // namespace

TEST_CASE_METHOD(LostRoundTrip, "A subscription that a later deposit has funded gets no share of an earlier lost entry") {
  restore();
  CHECK(division() == "C=40 exact");
  join(InvestorId(GENERATE("eve", "bob")));
  CHECK(division() == "C=40 estimated");
  CHECK(division({.investor = ann}) == "C=40 exact");
}

TEST_CASE_METHOD(LostRoundTrip, "The shares of a lost entry are an estimate if a subscription may have begun after it") {
  restore();
  AddSubscription added = following("later", ann);
  added.capital = Money::whole(2'000);
  REQUIRE(run(added) == "");
  CHECK(division() == "C=32 later=8 estimated");
}

TEST_CASE_METHOD(LostRoundTrip, "A subscription that was paused after the restore can still own an earlier lost entry") {
  restore();
  SubscriptionTerms paused = following("C", ann).terms;
  paused.active = false;
  REQUIRE(run(ChangeSubscription{key(), SubscriptionId("C"), ann, paused}) == "");
  CHECK(division({.investor = ann}) == "C=40 exact");
}
