// Tests of the status rows for a broken invariant and for a payout in transit.
#include "node/operations/account_condition.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

class WatchedAccount : public PooledAccount {
 public:
  // Leaves a collected payout of 300, which is transfer 2 after the policy.
  explicit WatchedAccount(bool reports_balance) {
    if (reports_balance) balance = Money{};
    reconcile();
    submit(SetTransferPolicy{key(), OperatorId("ada"), {true}});
    if (reports_balance) balance = Money::whole(1'000);
    deposit("ann", 1'000);
    WithdrawFunds withdrawal{key(), InvestorId("ann"), Money::whole(300)};
    withdrawal.by = OperatorId("ada");
    REQUIRE(submit(withdrawal) == "");
    REQUIRE(paid("ann") == Money::whole(300));
  }

  void mark_sent() { REQUIRE(submit(AdvanceTransfer{key(), OperatorId("ada"), 2, TransferAction::send}) == ""); }

  // The problem or task with this code.
  std::optional<HealthProblem> row(std::string_view code) {
    StatusProjection fold;
    const AccountCondition condition = read_account_condition(rig.journal(), rig.shard(), MarketView(), rig.now, fold, {});
    for (const auto* rows : {&condition.problems, &condition.tasks})
      if (const auto found = std::ranges::find(*rows, code, &HealthProblem::code); found != rows->end()) return *found;
    return std::nullopt;
  }
};

}  // namespace

TEST_CASE("A broken invariant is a critical problem until it is accepted, and then a task until it holds again") {
  WatchedAccount account(true);
  const EntityRef ann{EntityKind::investor, Symbol("ann")};
  account.submit(InvariantBroken{"a sum adds up", {ann}});
  const HealthProblem problem = account.row("INVARIANT_BROKEN").value();
  CHECK(problem.is_critical());
  CHECK(problem.text.starts_with("The invariant 'a sum adds up' is broken in investor/ann"));
  CHECK(problem.remedy.find("tally risk resume --yes") != std::string::npos);
  CHECK(account.row("MONEY_TO_SEND").value().remedy.starts_with("Do not order the payment"));
  CHECK_FALSE(account.row("TRADING_HALTED"));
  CHECK_FALSE(account.row("INVARIANT_ACCEPTED"));
  account.submit(HaltTrading{account.key(), OperatorId("ada"), "drill"});
  CHECK(account.row("TRADING_HALTED"));

  account.submit(RequestRearm{account.key(), OperatorId("ada"), "checked"});
  account.submit(ConfirmRearm{account.key(), OperatorId("ada"), 1});
  CHECK_FALSE(account.row("INVARIANT_BROKEN"));
  CHECK(account.row("INVARIANT_ACCEPTED").value().subject == "investor/ann");
  CHECK(account.row("MONEY_TO_SEND").value().remedy.starts_with("Order the payment"));
  account.submit(InvariantsRestored{{ann}});
  CHECK_FALSE(account.row("INVARIANT_ACCEPTED"));
}

TEST_CASE("A sent payout is a task only five working days after it was sent, and until the balance shows it") {
  WatchedAccount account(true);
  account.rig.advance(14 * ns_per_day);  // to a Tuesday
  account.mark_sent();
  account.reconcile();
  CHECK_FALSE(account.row("TRANSFER_OPEN"));
  account.rig.advance(7 * ns_per_day - 1);
  CHECK_FALSE(account.row("TRANSFER_OPEN"));
  account.rig.advance(1);
  const HealthProblem task = account.row("TRANSFER_OPEN").value();
  CHECK(task.text.ends_with("was sent on 2024-01-16, but the broker's balance does not show it."));
  CHECK_FALSE(task.is_early);
  account.balance = Money::whole(700);
  account.reconcile();
  CHECK_FALSE(account.row("TRANSFER_OPEN"));
}

TEST_CASE("A sent payout that cannot post by itself is a task at once") {
  const bool reports_balance = GENERATE(false, true);
  WatchedAccount account(reports_balance);
  account.mark_sent();
  if (reports_balance) account.balance = Money::whole(850);  // ambiguous
  account.reconcile();
  CHECK(account.row("TRANSFER_OPEN").value().remedy.find("tally transfer confirm 2") != std::string::npos);
}
