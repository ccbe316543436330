// Deposits and withdrawals in transit, and the cash reconciliation that allows for them, under rules versions 6 to 8. Later
// versions use pending_transfers.hpp.
//
// A transfer is in transit until a reconciliation shows it at the broker, or until it times out. Cash that was already missing is
// never explained by a later deposit.
#pragma once

#include <map>

#include "messages/orders.hpp"

namespace tally {

struct CashTransit {
  std::map<InvestorId, DepositInTransit> depositors;
  Money deposits;  // at most the sum of `depositors`
  Money withdrawals;
  Time withdrawn_at;  // time of the newest withdrawal
  Money surplus;      // excess cash at the last reconciliation, less the deposits recorded since
  Money missing;      // missing cash at the last reconciliation
  // The newest transfers included in these totals. Withdrawals are negative. Empty before rules version 8.
  std::vector<DepositInTransit> recent{};
};
BOOST_DESCRIBE_STRUCT(CashTransit, (), (depositors, deposits, withdrawals, withdrawn_at, surplus, missing, recent))

// Records a deposit or a withdrawal.
void note_transfer(CashTransit& transit, const InvestorLedgerUpdated& transfer, std::int64_t transit_ms);

// `unexplained` is the broker's balance less all cash that the books and the broker's own reports account for. A difference below
// `minimum_unit` is rounding.
CashCheck check_cash(const CashTransit& transit, Money unexplained, Money minimum_unit, std::int64_t transit_ms, Time now);

void note_check(CashTransit& transit, const CashCheck& check);

}  // namespace tally
