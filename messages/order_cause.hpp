// Why an order or an intent ended unfilled. Retry logic uses this value, never the text of a reason.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>

namespace tally {

enum class OrderCause : std::uint8_t {
  unstated,  // no order was involved, or the event predates rules version 8
  other,     // none of the following, so an entry is not retried
  broker_unavailable,
  rate_limited,
  market_closed,
  not_at_venue,
  insufficient_funds,
  order_too_large,
  unassigned_trade,   // the exit is held back, because it may already have been made manually at the broker
  patience_over,      // a limit or stop entry timed out and was cancelled, to be resent as a market order
  stops_unsupported,  // the venue does not support protective stops, so nothing was sent
  dry_run,            // nothing was sent. Before rules version 11, this was `other`
};
BOOST_DESCRIBE_ENUM(OrderCause, unstated, other, broker_unavailable, rate_limited, market_closed, not_at_venue,
                    insufficient_funds, order_too_large, unassigned_trade, patience_over, stops_unsupported, dry_run)

}  // namespace tally
