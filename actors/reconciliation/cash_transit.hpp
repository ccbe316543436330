// The transfers in transit of rules 6 to 8, and the comparison that allows for them. Later rules use pending_transfers.hpp.
//
// A transfer stops being in transit when a comparison shows that it has happened, or when its time is up. Cash that was already
// missing is never explained by a later deposit.
#pragma once

#include <map>

#include "messages/orders.hpp"

namespace tally {

struct CashTransit {
  std::map<InvestorId, DepositInTransit> depositors;
  Money deposits;  // at most the sum of `depositors`
  Money withdrawals;
  Time withdrawn_at;  // of the newest withdrawal
  Money surplus;      // as of the last comparison, less the deposits that were recorded since
  Money missing;      // as of the last comparison
  // The newest deposits and, with negative amounts, withdrawals behind those totals. Empty before rules 8.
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
