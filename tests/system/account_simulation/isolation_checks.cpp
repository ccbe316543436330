// Account simulation checks that compare the investors' statements before and after each input. One investor's command must not
// change another's ledger, and a denied command must change nothing.
#include "tests/system/account_simulation/isolation_checks.hpp"

#include <algorithm>

#include "messages/catalog.hpp"

namespace tally::account_simulation {
namespace {

// Returns the message's investor if the message is one of `Commands`, and an empty id otherwise.
template <class... Commands>
InvestorId investor_among(const Message& message) {
  InvestorId investor;
  ((investor = std::holds_alternative<Commands>(message) ? std::get<Commands>(message).investor : investor), ...);
  return investor;
}

bool same_subscription(const SubscriptionStatement& a, const SubscriptionStatement& b) {
  const auto figures = [](const SubscriptionStatement& line) {
    return std::tie(line.subscription, line.source, line.product, line.active, line.position, line.realized, line.fees, line.cash,
                    line.buffer, line.loss_limit, line.ceiling);
  };
  return figures(a) == figures(b);
}

bool same_ledger(const InvestorStatement& a, const InvestorStatement& b) {
  return std::tie(a.deposits, a.withdrawals, a.unallotted, a.buffer) ==
             std::tie(b.deposits, b.withdrawals, b.unallotted, b.buffer) &&
         std::ranges::equal(a.subscriptions, b.subscriptions, same_subscription);
}

}  // namespace

IdempotencyKey command_key(const Message& command) {
  return visit_message(
      []<class M>(const M& body) {
        if constexpr (
            requires { IdempotencyKey{body.key}; } && requires { requires M::about.speaker == Speaker::person; })
          return body.key;
        else
          return IdempotencyKey{};
      },
      command);
}

void IsolationChecks::check(const Message* input, std::span<const Message* const> events, const AccountStatement& statement,
                            bool tables_changed) {
  const auto before = std::exchange(previous_, statement.investors);
  if (!input || !before) return;
  const IdempotencyKey key = command_key(*input);
  const InvestorId actor =
      investor_among<DepositFunds, WithdrawFunds, CancelWithdrawal, AddSubscription, ChangeSubscription, AllotCapital,
                     ReleaseCapital, SetInvestorCeiling, FollowPlan, KeepCash, RebalanceInvestors>(*input);

  // The prices that are recorded with a command can complete a waiting cross, loss limit, close-out, withdrawal or investment.
  // The investors affected by that are exempt from the comparison.
  std::set<InvestorId> exempt;
  bool denied = false;
  bool batch_formed = false;
  for (const Message* event : events) {
    if (const auto* denial = get_if<CommandDenied>(event)) denied = denied || (!key.empty() && denial->key == key);
    // A reversal with a bad stop ratio is accepted as a flat signal. Only its entry is denied.
    if (const auto* signal = get_if<SignalReceived>(event); signal && signal->key == key && signal->direction.value == 0) return;
    if (const auto* cleared = get_if<PayoutCleared>(event); cleared && cleared->key != key) exempt.insert(cleared->investor);
    if (const InvestorId at_loss_limit = investor_among<LossLimitReached, LossLimitClosed>(*event); !at_loss_limit.empty())
      exempt.insert(at_loss_limit);
    if (const auto* margin = get_if<MarginUpdated>(event); margin && margin->status == MarginStatus::closed_out)
      exempt.insert(margin->investor);
    if (const auto* released = get_if<CapitalReleased>(event); released && released->key != key)
      exempt.insert(released->investor);
    if (const auto* cross = get_if<InternalNettingSettled>(event))
      for (const SplitRow& row : cross->rows) exempt.insert(row.investor);
    if (const auto* fractions = get_if<PositionsConverted>(event))  // the oracle checks that it is a cross without a cost
      for (const ConvertedRow& row : fractions->rows) exempt.insert(row.investor);
    if (const auto* due = get_if<InvestmentDue>(event); due && due->key != key)
      for (const InvestmentRow& row : due->rows) exempt.insert(row.investor);
    batch_formed = batch_formed || std::holds_alternative<NettingBatchFormed>(*event);

    const auto* cancel = get_if<OpeningsCancelRequested>(event);
    if (cancel && !actor.empty() && cancel->key == key && !oracle_.owns(actor, SubscriptionId(cancel->scope.name)))
      violate("one investor's command changes no other investor's ledger", actor, "cancels the entries of", cancel->scope.name);
  }
  if (!denied && actor.empty()) return;

  constexpr std::string_view denial_invariant = "a denied command changes no table, export or view";
  if (denied && tables_changed && !batch_formed && exempt.empty())
    violate(denial_invariant, row_of(*input).name, "changed a table");
  for (const InvestorStatement& current : statement.investors) {
    if (exempt.contains(current.investor) || (!denied && current.investor == actor)) continue;
    const auto earlier = std::ranges::find(*before, current.investor, &InvestorStatement::investor);
    if (earlier == before->end() || !same_ledger(*earlier, current))
      violate(denied ? denial_invariant : "one investor's command changes no other investor's ledger", row_of(*input).name,
              "changed the statement of", current.investor);
  }
}

}  // namespace tally::account_simulation
