// The rows that lead from an investor's subscriptions to their total equity and P&L.
//
// Every amount is rounded to the currency's minimum unit, and each column adds up to `total` exactly.
#pragma once

#include "node/views/statement.hpp"

namespace tally {

struct HoldingAmounts {
  Money equity;
  Money pnl;
};
BOOST_DESCRIBE_STRUCT(HoldingAmounts, (), (equity, pnl))

struct SubscriptionAmounts {
  SubscriptionId subscription;
  Money equity;
  Money pnl;  // before fees, because a fee is paid from whichever subscription has cash
};
BOOST_DESCRIBE_STRUCT(SubscriptionAmounts, (), (subscription, equity, pnl))

struct HoldingsSum {
  std::vector<SubscriptionAmounts> subscriptions;
  Money cash;             // free cash, which has no P&L
  HoldingAmounts fees;    // the investor's own unpaid fees and costs, and all fees so far
  HoldingAmounts income;  // the investor's own unpaid income, and the P&L that belongs to no subscription
  HoldingAmounts rounding;
  HoldingAmounts total;
};
BOOST_DESCRIBE_STRUCT(HoldingsSum, (), (subscriptions, cash, fees, income, rounding, total))

HoldingsSum holdings_sum(const InvestorStatement& investor, Money unit);

}  // namespace tally
