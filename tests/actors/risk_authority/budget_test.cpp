// Budgets: what one signal source may have open in the whole account, and what it costs the others when it may not.
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// BTC at 100, ETH and SOL at 10; alpha may have 1,000 open, beta 500.
Account budgeted() {
  RiskLimits limits = generous();
  limits.gross_notional_max = Money::whole(10'000);
  Account account = Account::ready(limits);
  account.mark("ETH", 10);
  account.mark("SOL", 10);
  account.budget({{"alpha", "0.1"}, {"beta", "0.05"}});
  return account;
}

const SignalSourceId alpha("alpha");

// The venue's word alone: the book has not divided it yet.
void fill_undivided(Account& account, const BatchId& batch, std::int64_t lots, std::int64_t leaves) {
  account.give(OrderFilled{Account::order_of(batch), batch, {}, Side::buy, Quantity::whole(lots), Price::whole(100), {},
                           Quantity::whole(lots), Quantity::whole(leaves), account.now});
}

}  // namespace

TEST_CASE("Up to its budget a source opens, over all products and with what is pending; beyond it nothing") {
  Account account = budgeted();
  account.hold("BTC", 4, 100);                                          // 400
  CHECK(denied_by(account.judge("ETH", {{0, -50}})) == "");             // 500, pending
  CHECK(denied_by(account.judge("SOL", {{0, 11}})) == "BUDGET_EXCEEDED");
  CHECK(denied_by(account.judge("SOL", {{0, 10}})) == "");              // exactly 1,000
  CHECK(exposed_of(account.state(), alpha) == Money::whole(1'000));
  CHECK(denied_by(account.judge("BTC", {{0, 1}})) == "BUDGET_EXCEEDED");
}

TEST_CASE("The denial says whose budget it is, how much would be open and how much may be") {
  Account account = budgeted();
  const RiskRejected rejected = only<RiskRejected>(account.judge("BTC", {{0, 11}}));
  CHECK(rejected.source == alpha);
  CHECK(rejected.reason ==
        "The gross exposure of source alpha, including open orders, would be 1,100.00. Its budget is 1,000.00.");
}

TEST_CASE("While budgets are on, a source without one opens nothing, and closes") {
  Account account = budgeted();
  account.budget({}, false);
  account.hold("BTC", 3, 100, "gamma");
  account.budget({}, true);
  const auto decided = account.judge("BTC", {{-3, -1, "sub-1", "gamma"}});
  const RiskRejected rejected = only<RiskRejected>(decided);
  CHECK(rejected.rule == RuleId("BUDGET_MISSING"));
  CHECK(rejected.source == SignalSourceId("gamma"));
  const RiskApproved approved = only<RiskApproved>(decided);
  CHECK(approved.scope == ApprovalScope::closing);
  CHECK(approved.sell == Quantity::whole(3));
}

TEST_CASE("A budget of zero is a budget: it denies every opening") {
  Account account = budgeted();
  account.budget({{"alpha", "0"}});
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "BUDGET_EXCEEDED");
}

TEST_CASE("Closings pass whatever the budget, and a flip is measured by where it ends") {
  Account account = budgeted();
  account.hold("BTC", 10, 100);                                      // all of it
  account.mark("BTC", 200);                                          // a mark carries it beyond, and nothing is closed for that
  CHECK(exposed_of(account.state(), alpha) == Money::whole(2'000));
  CHECK(denied_by(account.judge("BTC", {{-4, 0}}, BatchKind::withdrawal)) == "");
  CHECK(denied_by(account.judge("BTC", {{-6, -4}})) == "");          // what may come is between +10 and -4: nothing is raised
  CHECK(denied_by(account.judge("BTC", {{0, -8}}, BatchKind::withdrawal)) == "BUDGET_EXCEEDED");   // -12
}

TEST_CASE("What one source is denied for its own sake costs no other source anything") {
  Account account = budgeted();
  const auto decided = account.judge("BTC", {{0, 11, "a", "alpha"},
                                             {0, 5, "b", "beta"},
                                             {0, 1, "c", "gamma"},
                                             {0, 1, "d", "delta"},
                                             {0, -6, "e", "beta"}});
  const auto denials = all_of<RiskRejected>(decided);
  REQUIRE(denials.size() == 4);
  CHECK(denials[0].rule == RuleId("BUDGET_MISSING"));
  CHECK(denials[0].source == SignalSourceId("delta"));
  CHECK(denials[1].source == SignalSourceId("gamma"));
  CHECK(denials[2].rule == RuleId("BUDGET_EXCEEDED"));
  CHECK(denials[2].source == alpha);
  REQUIRE(denials[2].intents.size() == 1);
  CHECK(denials[2].intents[0].subscription == SubscriptionId("a"));
  CHECK(denials[3].source == SignalSourceId("beta"));                  // its sells alone: 600 of 500
  REQUIRE(denials[3].intents.size() == 1);
  CHECK(denials[3].intents[0].subscription == SubscriptionId("e"));
  const RiskApproved approved = only<RiskApproved>(decided);
  CHECK(approved.buy == Quantity::whole(5));
  REQUIRE(approved.sources.size() == 1);
  CHECK(approved.sources[0].source == SignalSourceId("beta"));
  CHECK(approved.sources[0].buy == Quantity::whole(5));
  CHECK(approved.sources[0].opens);
  CHECK(account.state().rejections.size() == 1);                       // one batch
}

TEST_CASE("A source beyond its budget does not use up what the account's limits leave to others") {
  Account account = budgeted();
  RiskLimits limits = account.state().limits;
  limits.order_quantity_max = Quantity::whole(10);
  account.set(limits);
  const auto decided = account.judge("BTC", {{0, 20, "a", "alpha"}, {0, 5, "b", "beta"}});
  CHECK(denied_by(decided) == "BUDGET_EXCEEDED");
  CHECK(only<RiskApproved>(decided).buy == Quantity::whole(5));
}

TEST_CASE("What is left after a source's denial is judged anew: it may net differently") {
  Account account = budgeted();
  account.budget({{"beta", "0.06"}});
  RiskLimits limits = account.state().limits;
  limits.order_quantity_max = Quantity::whole(3);
  account.set(limits);
  const auto denials =
      all_of<RiskRejected>(account.judge("BTC", {{0, 11, "a", "alpha"}, {0, -5, "b", "beta"}, {0, 2, "c", "beta"}}));
  REQUIRE(denials.size() == 1);
  CHECK(denials[0].rule == RuleId("BUDGET_EXCEEDED"));
  const auto again = all_of<RiskRejected>(account.judge("ETH", {{0, 110, "a", "alpha"}, {0, -5, "b", "beta"}}));
  REQUIRE(again.size() == 2);
  CHECK(again[1].rule == RuleId("ORDER_QUANTITY_EXCEEDED"));
  CHECK(again[1].source.empty());                                      // the account's
}

TEST_CASE("A budget is a share of the account's gross limit and follows it") {
  Account account = budgeted();
  RiskLimits limits = account.state().limits;
  limits.gross_notional_max = Money::whole(5'000);
  account.set(limits);
  CHECK(budget_of(account.state(), alpha) == Money::whole(500));
  CHECK(denied_by(account.judge("BTC", {{0, 6}})) == "BUDGET_EXCEEDED");
  CHECK(denied_by(account.judge("BTC", {{0, 5}})) == "");
}

TEST_CASE("What was filled and not divided over the sources yet is still the source's") {
  Account account = budgeted();
  account.judge("BTC", {{0, 8}});
  const BatchId batch = account.last.batch;
  account.command(batch, Quantity::whole(8));
  fill_undivided(account, batch, 5, 3);
  CHECK(exposed_of(account.state(), alpha) == Money::whole(800));
  account.cancel(batch);  // the last 3 will not come; 5 are filled, nobody knows whose
  CHECK(exposed_of(account.state(), alpha) == Money::whole(500));
  CHECK(account.state().products.at(ProductId("BTC")).reservations.size() == 1);
  CHECK(denied_by(account.judge("ETH", {{0, 51}})) == "BUDGET_EXCEEDED");
  account.give(FillSplit{batch, Account::order_of(batch), {}, Price::whole(100), Quantity::whole(5), {}, 1,
                         {{alpha, Quantity::whole(5)}}, {}, account.now});
  CHECK(exposed_of(account.state(), alpha) == Money::whole(500));
  CHECK(account.state().products.at(ProductId("BTC")).reservations.empty());
  CHECK(denied_by(account.judge("ETH", {{0, 50}})) == "");
}

TEST_CASE("Fills that a book never divides are forgotten with its next batch") {
  Account account = budgeted();
  account.judge("BTC", {{0, 8}});
  const BatchId batch = account.last.batch;
  account.command(batch, Quantity::whole(8));
  fill_undivided(account, batch, 8, 0);
  CHECK(account.state().products.at(ProductId("BTC")).reservations.size() == 1);
  account.judge("BTC", {{0, 1, "sub-1", "beta"}});
  REQUIRE(account.state().products.at(ProductId("BTC")).reservations.size() == 1);
  CHECK(account.state().products.at(ProductId("BTC")).reservations[0].batch == account.last.batch);
}

TEST_CASE("A cross brings each source its own part, also one that stands on both sides") {
  Account account = budgeted();
  account.budget({{"alpha", "1"}, {"beta", "1"}});
  account.judge("BTC", {{0, 6, "a", "alpha"}, {0, 4, "b", "beta"}, {0, -5, "c", "alpha"}});
  CHECK(part_of(account.state().products.at(ProductId("BTC")), alpha).buy == Quantity::whole(6));
  CHECK(part_of(account.state().products.at(ProductId("BTC")), alpha).sell == Quantity::whole(5));
  // The 5 of the lighter side are crossed against 3 of alpha's and 2 of beta's.
  const std::vector<SourceQuantity> got{{alpha, Quantity::whole(-2)}, {SignalSourceId("beta"), Quantity::whole(2)}};
  account.give(
      InternalNettingSettled{account.last.batch, {}, Price::whole(100), "test", account.now, 0, Quantity::whole(5), 1, got, {}});
  const SourcePart part = part_of(account.state().products.at(ProductId("BTC")), alpha);
  CHECK(part.position == Quantity::whole(-2));
  CHECK(part.sell == Quantity{});
  CHECK(part.buy == Quantity::whole(5));   // 3 in truth: no more is known than that the order is of 5
  CHECK(part_of(account.state().products.at(ProductId("BTC")), SignalSourceId("beta")).buy == Quantity::whole(2));
}

TEST_CASE("Approvals from before anybody asked by source count as everybody's until they are over") {
  RiskLimits limits = generous();
  limits.gross_notional_max = Money::whole(10'000);
  Account account = Account::ready(limits);
  account.mark("ETH", 10);
  CHECK(only<RiskApproved>(account.judge("BTC", {{0, 8}})).sources.empty());
  const BatchId batch = account.last.batch;
  account.budget({{"alpha", "0.1"}, {"beta", "0.1"}});
  CHECK(account.state().unattributed.exposed == Money::whole(800));
  CHECK(denied_by(account.judge("ETH", {{0, 21, "sub-1", "beta"}})) == "BUDGET_EXCEEDED");
  account.command(batch, Quantity::whole(8));
  account.fill(batch, Quantity::whole(8), 100);
  CHECK(account.state().unattributed.exposed == Money{});
  CHECK(denied_by(account.judge("ETH", {{0, 21, "sub-1", "beta"}})) == "");
  CHECK(denied_by(account.judge("ETH", {{0, 21, "sub-1", "alpha"}}, BatchKind::withdrawal)) == "BUDGET_EXCEEDED");
}

TEST_CASE("Where nobody asks by source, approvals name none and nothing is summed up") {
  Account account = Account::ready();
  account.hold("BTC", 5, 100);
  CHECK(account.state().sources.empty());
  account.judge("BTC", {{0, 1}});
  CHECK(account.state().products.at(ProductId("BTC")).reservations[0].sources.empty());
  account.budget({{"alpha", "0.1"}}, {});             // named, and not on: watched, never asked
  CHECK(account.state().sources.at(alpha).exposed == Money::whole(500));
  CHECK_FALSE(account.state().budgets_on);
}

TEST_CASE("A change of budgets leaves those alone that it does not name") {
  Account account = budgeted();
  const auto weights = [&] { return account.state().budgets; };
  SECTION("others stay") {
    const LimitsChanged changed = only<LimitsChanged>(account.budget({{"beta", "0.2"}, {"gamma", "0.3"}}, {}));
    CHECK(changed.budgets.size() == 3);
    CHECK(changed.budgets_on);
    CHECK(changed.limits.gross_notional_max == Money::whole(10'000));
    CHECK(weights().at(alpha) == Ratio::parse("0.1"));
    CHECK(weights().at(SignalSourceId("beta")) == Ratio::parse("0.2"));
  }
  SECTION("none takes one away") {
    account.give(ChangeBudgets{account.next_key(), OperatorId("ada"), {}, false, {{alpha, {}}}});
    CHECK_FALSE(weights().contains(alpha));
    CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "BUDGET_MISSING");
  }
  SECTION("others_none takes away all that are not named") {
    account.give(ChangeBudgets{account.next_key(), OperatorId("ada"), {}, true, {{alpha, Ratio::parse("0.5")}}});
    CHECK(weights().size() == 1);
  }
  SECTION("limits that change leave budgets and the picker's key as they are") {
    account.key_picker(PickerKey::account_and_source);
    account.set(generous());
    CHECK(weights().size() == 2);
    CHECK(account.state().budgets_on);
    CHECK(account.state().picker_key == PickerKey::account_and_source);
  }
  SECTION("the same key again changes nothing") {
    const ChangeBudgets change{account.next_key(), OperatorId("ada"), false, false, {}};
    CHECK(has<LimitsChanged>(account.give(change)));
    CHECK(account.give(change).empty());
  }
}

TEST_CASE("A change of budgets that makes no sense is denied with what is wrong") {
  Account account = budgeted();
  const auto refused = [&](ChangeBudgets change) {
    change.key = account.next_key();
    return only<CommandDenied>(account.give(change));
  };
  const OperatorId ada("ada");
  CHECK(refused({{}, {}, true}).rule == RuleId("OPERATOR_MISSING"));
  CHECK(refused({{}, ada, {}, false, {{alpha, Ratio::parse("-0.1")}}}).reason == "the budget of source alpha is negative.");
  CHECK(refused({{}, ada, {}, false, {{{}, Ratio::parse("0.1")}}}).reason == "a budget does not specify its source.");
  CHECK(refused({{}, ada, {}, false, {{alpha, Ratio::parse("0.1")}, {alpha, {}}}}).reason == "source alpha is listed twice.");
  ChangeBudgets many{{}, ada};
  for (std::size_t i = 0; i <= budgets_max; ++i) many.budgets.push_back({SignalSourceId("s" + std::to_string(i)), Ratio{}});
  const CommandDenied denied = refused(many);
  CHECK(denied.rule == RuleId("BUDGET_INVALID"));
  CHECK(denied.reason == "more than 1000 sources would have a budget.");
  CHECK(account.state().budgets.size() == 2);
}
