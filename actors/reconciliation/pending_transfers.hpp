// The deposits and payouts that may not have reached or left the broker yet, and the cash reconciliation that allows for them.
// They give a range of expected balances (messages/cash_range.hpp). A transfer is "posted" once it is known to have happened.
//
// Invariants
// - A transfer leaves the list only if an operator ends it, or if it has moved in every combination that explains the balance.
// - Only a balance below the range counts as missing cash, and only a balance above it counts as a surplus.
// - A later transfer does not explain cash that was already missing.
// - The balance alone never posts a deposit that an investor has only announced, because it does not show who paid.
#pragma once

#include <map>

#include "messages/transfers.hpp"

namespace tally {

struct PendingTransfers {
  // A transfer is added when it is booked, so the list is complete even while the transfers entity is stopped.
  std::map<std::pair<InvestorId, IdempotencyKey>, PendingTransfer> open{};
  std::vector<PendingTransfer> confirmed{};  // see CashRange::confirmed. Newest last
  std::vector<PendingTransfer> recent{};     // posted by an operator or by the balance. Newest last
  std::map<InvestorId, Money> unpaid{};      // approved withdrawals that are not booked yet
  bool has_balance = false;                  // a balance has been compared
  Money known{};                             // the difference when the balance was last explained
  Money unbooked{};                          // `known`, less the later bookings that may account for it
  Money missing{};                           // missing cash at the last reconciliation, less such bookings
  Money residual{};                          // the unmatched amount at the last reconciliation

  std::vector<PendingTransfer> list() const;

  void note_flow(const InvestorLedgerUpdated& moved);
  void note_step(const TransferUpdated& updated);
  void note_booked_cash(Money amount);
  void note_comparison(const CashCheck& check, const CashRange& range);
};
BOOST_DESCRIBE_STRUCT(PendingTransfers, (), (open, confirmed, recent, unpaid, has_balance, known, unbooked, missing, residual))

struct BalanceResult {
  CashCheck check;
  CashRange range;

  Money difference() const { return check.surplus - check.missing; }
};

// `excess` is the broker's balance minus the recorded cash.
BalanceResult compare_with_range(const PendingTransfers& transfers, Money excess, Money tolerance);

// Returns the reason why a cash difference must not be assigned, if it may be a withdrawal. Otherwise returns an empty string.
std::string assignment_obstacle(const PendingTransfers& transfers, Money difference, InvestorId assignee);

}  // namespace tally
