// Tests of scoped halts (of one source, investor or subscription), and of the entries that a halt cancels. The fixture's judge()
// runs the pre-trade risk check on a list of intents (Wish), each {exit quantity, entry quantity, subscription, source}.
#include "messages/formats.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

const TradingScope of_ann{ScopeKind::investor, Symbol("ann")};
const TradingScope of_alpha{ScopeKind::source, Symbol("alpha")};
const TradingScope of_sub_1{ScopeKind::subscription, Symbol("sub-1")};

void subscribe(Account& account, const char* subscription, const char* investor, const char* source, const char* product = "BTC",
               std::uint64_t version = 1, bool active = true) {
  SubscriptionUpdated updated;
  updated.subscription = SubscriptionId(subscription);
  updated.investor = InvestorId(investor);
  updated.source = SignalSourceId(source);
  updated.product = ProductId(product);
  updated.version = version;
  updated.terms.active = active;
  account.give(updated);
}

// Ann's sub-1 follows the source alpha, and her sub-2 follows beta.
Account started() {
  Account account = Account::ready();
  subscribe(account, "sub-1", "ann", "alpha");
  subscribe(account, "sub-2", "ann", "beta");
  return account;
}

std::vector<Message> halt(Account& account, const TradingScope& scope, const char* by = "ada") {
  return account.give(HaltTrading{account.next_key(), OperatorId(by), "look into it", scope});
}

std::vector<std::string> cancelled(const std::vector<Message>& decided) {
  std::vector<std::string> products;
  for (const auto& cancel : all_of<OpeningsCancelRequested>(decided)) products.emplace_back(cancel.product.text());
  return products;
}

}  // namespace

TEST_CASE("A scoped halt denies only the entries in its scope, with a specific rule code, and allows exits") {
  const auto [scope, rule, other] = GENERATE(table<TradingScope, std::string, Wish>({
      {of_alpha, "SOURCE_HALTED", Wish{0, 2, "sub-2", "beta"}},
      {of_sub_1, "SUBSCRIPTION_HALTED", Wish{0, 2, "sub-2", "beta"}},
  }));
  Account account = started();
  CHECK(only<TradingHalted>(halt(account, scope)).scope == scope);
  const auto decided = account.judge("BTC", {{0, 3, "sub-1", "alpha"}, other});
  CHECK(denied_by(decided) == rule);
  CHECK(only<RiskRejected>(decided).intents == std::vector{IntentId{SubscriptionId("sub-1"), 1}});
  CHECK(only<RiskApproved>(decided).buy == Quantity::whole(2));
  CHECK(denied_by(account.judge("BTC", {{-1, 0, "sub-1", "alpha"}})) == "");
}

TEST_CASE("A halt of an investor applies to all their subscriptions") {
  Account account = started();
  halt(account, of_ann);
  const auto decided = account.judge("BTC", {{0, 3, "sub-1", "alpha"}, {0, 1, "sub-2", "beta"}});
  CHECK(denied_by(decided) == "INVESTOR_HALTED");
  CHECK_FALSE(has<RiskApproved>(decided));
}

TEST_CASE("If all entries of a batch are halted, it is approved as an exit-only batch") {
  Account account = started();
  halt(account, of_sub_1);
  const RiskApproved approved = only<RiskApproved>(account.judge("BTC", {{-2, -3, "sub-1", "alpha"}}));
  CHECK(approved.scope == ApprovalScope::closing);
  CHECK(approved.sell == Quantity::whole(2));
}

TEST_CASE("A scoped halt survives a restart, and ends when that scope is resumed") {
  Account account = started();
  halt(account, of_sub_1);
  halt(account, of_alpha);
  account.start();
  account.give(ReconciliationCompleted{3, true, 0});
  CHECK(account.state().scoped_halts.size() == 2);
  CHECK(only<CommandDenied>(account.give(RequestRearm{account.next_key(), OperatorId("ada"), "seen", of_ann})).rule ==
        RuleId("NOT_HALTED"));
  const auto request = only<RearmRequested>(account.give(RequestRearm{account.next_key(), OperatorId("ada"), "seen", of_sub_1}));
  CHECK(only<TradingRearmed>(account.confirm_rearm(request.request)).scope == of_sub_1);
  CHECK(denied_by(account.judge("BTC", {{0, 1, "sub-1", "alpha"}})) == "SOURCE_HALTED");
}

TEST_CASE("A halt of an unknown name is denied") {
  Account account = started();
  CHECK(only<CommandDenied>(halt(account, {ScopeKind::investor, Symbol("anm")})).rule == RuleId("SCOPE_UNKNOWN"));
  CHECK(account.state().scoped_halts.empty());
}

TEST_CASE("A halt cancels the pending entries in every product, and does so again if it is repeated") {
  Account account = started();
  subscribe(account, "sub-3", "bob", "beta", "ETH");
  account.mark("ETH", 100);
  account.judge("BTC", {{0, 3, "sub-1", "alpha"}});
  account.judge("ETH", {{0, 3, "sub-3", "beta"}});
  account.hold("SOL", 1, 100);
  const std::vector<std::string> every{"BTC", "ETH", "SOL"};
  const auto scoped = halt(account, of_sub_1);
  CHECK(cancelled(scoped) == every);
  for (const auto& cancel : all_of<OpeningsCancelRequested>(scoped)) CHECK(cancel.scope == of_sub_1);
  CHECK(cancelled(halt(account, {})) == every);
  const auto again = halt(account, {});
  CHECK(only<CommandDenied>(again).rule == RuleId("ALREADY_HALTED"));
  CHECK(cancelled(again) == every);
}

TEST_CASE("A disabled strategy opens no positions until it is enabled again") {
  Account account = started();
  account.judge("BTC", {{0, 3, "sub-1", "alpha"}});
  const auto set_strategy_enabled = [&](bool on) {
    return account.give(StrategySwitched{account.next_key(), OperatorId("ada"), SignalSourceId("alpha"), on, account.now});
  };
  CHECK(cancelled(set_strategy_enabled(false)) == std::vector<std::string>{"BTC"});
  CHECK(denied_by(account.judge("BTC", {{0, 1, "sub-1", "alpha"}})) == "STRATEGY_OFF");
  CHECK(only<OpeningsCancelRequested>(set_strategy_enabled(true)).scope == of_alpha);
  CHECK(denied_by(account.judge("BTC", {{0, 1, "sub-1", "alpha"}})) == "");
}

TEST_CASE("Deactivating a subscription cancels its pending entries") {
  Account account = started();
  SubscriptionUpdated updated;
  updated.subscription = SubscriptionId("sub-1");
  updated.investor = InvestorId("ann");
  updated.source = SignalSourceId("alpha");
  updated.product = ProductId("BTC");
  updated.version = 2;
  updated.terms.active = false;
  CHECK(only<OpeningsCancelRequested>(account.give(updated)).scope == of_sub_1);
}

TEST_CASE("A breach of the daily loss limit cancels pending entries") {
  Account account = started();
  RiskLimits limits = generous();
  limits.daily_loss_max = Money::whole(10);
  account.set(limits);
  account.hold("BTC", 1, 100);
  account.judge("BTC", {{0, 3, "sub-1", "alpha"}});
  CHECK(cancelled(account.mark("BTC", 50)) == std::vector<std::string>{"BTC"});
}

TEST_CASE("An approval records the rules version for its batch") {
  CHECK(only<RiskApproved>(started().judge("BTC", {{0, 1}})).rules == newest_rules);
}
