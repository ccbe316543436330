// The deposits and payouts that may or may not have moved at the broker, and the comparison of the balance with them.
//
// Invariants
//   evidence   a transfer leaves the list only if an operator ends it, or if the balance explains it in exactly one way
//   range      only cash below the range goes missing, and only cash above it becomes a surplus (messages/cash_range.hpp)
//   lasting    a later transfer does not explain cash that was missing before it
//   credit     the balance never posts an announced deposit, because it does not show who has paid
#pragma once

#include <map>

#include "messages/transfers.hpp"

namespace tally {

struct PendingTransfers {
  // A transfer enters with its booking, so the list is complete even while the transfers entity is stopped.
  std::map<std::pair<InvestorId, IdempotencyKey>, PendingTransfer> open{};
  std::vector<PendingTransfer> confirmed{};  // as in CashRange; the newest last
  std::vector<PendingTransfer> recent{};     // posted in either way; the newest last
  std::map<InvestorId, Money> unpaid{};      // withdrawals that wait, and are not in the books yet
  bool has_balance = false;                  // a balance has been compared
  Money known{};                             // the difference when the balance was last explained
  Money unbooked{};                          // `known`, less the bookings since that may account for it
  Money missing{};                           // as of the last comparison, less such bookings
  Money residual{};                          // as of the last comparison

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

// `excess` is the balance less the books.
BalanceResult compare_with_range(const PendingTransfers& transfers, Money excess, Money tolerance);

// Why a difference must not be assigned, because it may be a withdrawal. Empty if it can be assigned.
std::string assignment_obstacle(const PendingTransfers& transfers, Money difference, InvestorId assignee);

}  // namespace tally
