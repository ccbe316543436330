// The cause for which an order or an intent ended unfilled. Retries depend on it, and never on the text of a reason.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>

namespace tally {

enum class OrderCause : std::uint8_t {
  unstated,  // no order was involved, or the event was decided before rules 8
  other,     // none of the following, so an entry is not retried
  broker_unavailable,
  rate_limited,
  market_closed,
  not_at_venue,
  insufficient_funds,
  order_too_large,
  unassigned_trade,   // the netting book holds back an exit that may have been made by hand
  patience_over,      // the book has cancelled a limit or stop entry, which is to be sent again as a market order
  stops_unsupported,  // the venue takes no protective stop, so nothing was sent
};
BOOST_DESCRIBE_ENUM(OrderCause, unstated, other, broker_unavailable, rate_limited, market_closed, not_at_venue,
                    insufficient_funds, order_too_large, unassigned_trade, patience_over, stops_unsupported)

}  // namespace tally
