// The division of a lost order that has resized open positions. It goes to the lost payments if some fit it, and otherwise to all
// holders by their equity. In both cases, the plan's allocation rule gives each holder's trade.
#pragma once

#include "node/client/lost_order.hpp"

namespace tally::restoring {

struct ResizeEstimate : Estimate {
  bool by_payments = false;
};

// Only the subscriptions in `among` get lots. `adds` selects those that the order would increase, or else reduce.
ResizeEstimate estimate_resize(const LostOrder& order, const std::set<SubscriptionId>& among, bool adds);

// The most that the investor's idle cash can have added to the subscription, with all deposits of the following week.
std::int64_t affordable_lots(const LostOrder& order, InvestorId investor, SubscriptionId subscription);

}  // namespace tally::restoring
