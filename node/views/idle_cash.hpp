// The cash in an investor's subscriptions and groups that no position needs, and the commands that free it for a withdrawal.
//
// Those commands never sell. If a position has taken the cash in the meantime, the entity denies them.
#pragma once

#include "node/views/statement.hpp"

namespace tally {

// The free cash and the idle cash, less whatever is held back or already requested.
Money withdrawable_without_sales(ShardReading& states, const AccountConfigured& account, const InvestorStatement& investor);

// Returns the commands that release enough idle cash for the withdrawal. Empty if it needs none, is a retry, or would be denied
// anyway.
std::vector<Message> releases_for_withdrawal(ShardReading& states, const AccountStatement& statement,
                                             const WithdrawFunds& withdrawal);

}  // namespace tally
