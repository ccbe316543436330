// Tests of ceilings (the riskiest subscription settings that an investor may choose) and of partial setting changes.
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// An operator gave Ann a leverage of 3, a risk fraction of 0.1 and both caps.
struct CappedAnn : PooledAccount {
  const SubscriptionTerms granted{Ratio::parse("0.1"), Ratio::whole(3), Money::whole(50), Money::whole(2'000), true, true};

  CappedAnn() {
    deposit("ann", 2'000);
    AddSubscription add = subscription("ann", 1'000);
    add.terms = granted;
    REQUIRE(submit(add).empty());
  }
  template <class Edit>
  std::string investor_sets(Edit edit) {
    ChangeSubscription command{key(), SubscriptionId("ann"), InvestorId("ann"), of("ann").terms};
    edit(command.terms);
    command.by_investor = true;
    return submit(command);
  }
  std::string investor_sets_leverage(std::int64_t leverage) {
    return investor_sets([&](SubscriptionTerms& terms) { terms.leverage_max = Ratio::whole(leverage); });
  }
  std::string set_active(bool active, bool by_investor) {
    ChangeSubscription command = change("ann", {SubscriptionField::active});
    command.terms.active = active;
    command.by_investor = by_investor;
    return submit(command);
  }
};

}  // namespace

TEST_CASE("An investor can go below the operator's terms and back, but not above them") {
  CappedAnn account;
  CHECK(account.investor_sets_leverage(4) == "CEILING_EXCEEDED");
  CHECK(account.investor_sets([](auto& terms) { terms.risk_fraction = Ratio::parse("0.11"); }) == "CEILING_EXCEEDED");
  CHECK(account.investor_sets([](auto& terms) { terms.loss_max.reset(); }) == "CEILING_EXCEEDED");
  CHECK(account.investor_sets([](auto& terms) { terms.notional_max = Money::whole(2'001); }) == "CEILING_EXCEEDED");
  CHECK(account.of("ann").terms == account.granted);

  CHECK(account.investor_sets_leverage(1).empty());
  ChangeSubscription other = account.change("ann", {SubscriptionField::risk_fraction});  // leaves the leverage ceiling alone
  other.terms.risk_fraction = Ratio::parse("0.05");
  CHECK(account.submit(other).empty());
  CHECK(account.investor_sets_leverage(3).empty());
  CHECK(account.investor_sets([](auto& terms) { terms.risk_fraction = Ratio::parse("0.1"); }) == "CEILING_EXCEEDED");
  account.check_replay();
}

TEST_CASE("An investor cannot undo an operator's deactivation, nor change the product") {
  CappedAnn account;
  CHECK(account.set_active(false, true).empty());
  CHECK(account.set_active(true, true).empty());
  CHECK(account.set_active(false, false).empty());
  CHECK(account.set_active(false, true).empty());
  CHECK(account.set_active(true, true) == "OPERATOR_REQUIRED");
  CHECK(account.set_active(true, false).empty());

  ChangeSubscription roll = account.change("ann", {});
  roll.product = ProductId("Q");
  roll.by_investor = true;
  CHECK(account.submit(roll) == "OPERATOR_REQUIRED");
}

TEST_CASE("Lowering a ceiling reduces the settings above it, but raising it changes no setting") {
  CappedAnn account;
  const auto ceiling = [&](std::int64_t leverage) {
    return SetInvestorCeiling{account.key(), OperatorId("ada"), InvestorId("ann"), Ratio::whole(leverage)};
  };
  const SetInvestorCeiling lower = ceiling(2);
  CHECK(account.submit(lower).empty());
  CHECK(account.of("ann").terms.leverage_max == Ratio::whole(2));
  CHECK(account.investor_sets_leverage(3) == "CEILING_EXCEEDED");

  CHECK(account.submit(ceiling(5)).empty());
  CHECK(account.submit(lower).empty());  // a late retry
  CHECK(account.of("ann").terms.leverage_max == Ratio::whole(2));
  CHECK(account.investor_sets_leverage(5).empty());

  CHECK(account.submit(ceiling(0)) == "TERMS_OUT_OF_RANGE");
  SetInvestorCeiling mistyped = ceiling(2);
  mistyped.investor = InvestorId("anne");
  CHECK(account.submit(mistyped) == "UNKNOWN_INVESTOR");
}

TEST_CASE("A ceiling is not denied because the investor once tried to add another's subscription name") {
  CappedAnn account;
  account.deposit("bob", 100);
  AddSubscription clash = account.subscription("ann", 0);
  clash.investor = InvestorId("bob");
  REQUIRE(account.submit(clash) == "SUBSCRIPTION_TAKEN");
  CHECK(account.submit(SetInvestorCeiling{account.key(), OperatorId("ada"), InvestorId("bob"), Ratio::whole(2)}).empty());
  CHECK(account.of("ann").terms == account.granted);
}

TEST_CASE("An investor without a ceiling can add a subscription only without leverage") {
  PooledAccount account;
  account.deposit("ann", 1'000);
  AddSubscription add = account.subscription("ann", 1'000, 2);
  add.by_investor = true;
  CHECK(account.submit(add) == "CEILING_EXCEEDED");
  account.submit(SetInvestorCeiling{account.key(), OperatorId("ada"), InvestorId("ann"), Ratio::whole(2)});
  CHECK(account.submit(add).empty());
}

TEST_CASE("A product change that was queued for a stopped investor entity is denied") {
  CappedAnn account;
  account.rig.host().on_fault(
      [](const EntityRef& entity, Offset, std::uint32_t) { return entity.kind == EntityKind::investor ? "x" : ""; });
  ChangeSubscription roll = account.change("ann", {});
  roll.product = ProductId("Q");
  account.submit(roll);
  account.rig.host().on_fault(nullptr);
  account.price("100");
  account.signal("ann", 1);
  CHECK(account.submit(EntityResumed{account.key(), OperatorId("ada"), {EntityKind::investor, Symbol("ann")}}) == "STALE");
  CHECK(account.of("ann").product == account.product);
}

TEST_CASE("A partial change leaves every other setting as it is, whatever the command carries for it") {
  CappedAnn account;
  ChangeSubscription limit = account.change("ann", {SubscriptionField::entry_type, SubscriptionField::entry_patience_ms});
  limit.entry = EntryTerms{OrderType::limit, 9, 0, 30'000};
  REQUIRE(account.submit(limit).empty());
  REQUIRE(account.set_active(false, false).empty());

  ChangeSubscription risk = account.change("ann", {SubscriptionField::risk_fraction, SubscriptionField::entry_ticks});
  risk.terms = {Ratio::parse("0.01"), Ratio::whole(50), {}, {}, false, true};
  risk.entry = EntryTerms{OrderType::stop, 2};
  REQUIRE(account.submit(risk).empty());
  SubscriptionTerms expected = account.granted;
  expected.risk_fraction = Ratio::parse("0.01");
  expected.active = false;
  CHECK(account.of("ann").terms == expected);
  CHECK(account.of("ann").entry == EntryTerms{OrderType::limit, 2, 0, 30'000});

  const std::uint64_t version = account.of("ann").version;
  risk.terms.leverage_max = Ratio::whole(7);  // not a part of the change, so this is still a retry
  CHECK(account.submit(risk).empty());
  CHECK(account.of("ann").version == version);
  risk.terms.risk_fraction = Ratio::parse("0.02");
  CHECK(account.submit(risk) == "KEY_REUSED");

  account.submit(account.change("ann", {SubscriptionField::entry_type}));
  CHECK_FALSE(account.of("ann").entry);
}
