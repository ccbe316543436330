// Checks against the broker's balance whether an apparent duplicate deposit is really a second payment.
#include "node/client/second_payment.hpp"

#include <algorithm>

#include "actors/rules/payments/recent_deposits.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::optional<Message> as_another_payment(const Message& command) {
  std::optional<Message> marked;
  visit_one_of(inputs<DepositFunds, AmendBooks, AdvanceTransfer>{}, command, [&](auto copy) {
    if (is_another_payment(copy.key)) return;
    copy.key = another_payment_key(copy.key);
    marked = Message(std::move(copy));
  });
  return marked;
}

bool balance_shows_second_payment(NodeAccess& node, const Message& command, const std::string& producer) {
  const SealCheck check = reconcile_for_seal(node, "", producer);
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  const std::optional<CashDoubt>& doubt = treasury.proof.doubt;
  if (!doubt || doubt->range.match != BalanceMatch::one || awaited_cash_check(treasury, check.requested_after)) return false;
  if (const auto* deposit = get_if<DepositFunds>(&command)) return deposit->amount == treasury.cash_check.surplus;
  if (const auto* dated = get_if<AmendBooks>(&command)) return dated->amount == treasury.cash_check.surplus;
  const std::vector<PendingTransfer>& pending = doubt->range.pending;
  const auto announced = std::ranges::find(pending, std::get<AdvanceTransfer>(command).transfer, &PendingTransfer::number);
  return announced != pending.end() && announced->moved && std::ranges::none_of(pending, [&](const PendingTransfer& other) {
           return other.kind == PendingKind::deposit && other.investor == announced->investor;
         });
}

}  // namespace tally
