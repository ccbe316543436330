// Deposits and withdrawals in transit, as the events of rules versions 8 and earlier leave them. Later versions use
// pending_transfers.hpp.
//
// A transfer is in transit until a reconciliation shows it at the broker, or until it times out.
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

// Records the result of a cash reconciliation.
void note_check(CashTransit& transit, const CashCheck& check);

}  // namespace tally
