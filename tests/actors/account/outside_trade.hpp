// A trade that Tallystick did not order, such as a liquidation or a manual trade at the broker.
#pragma once

#include "app/job/scenarios/hand_venue.hpp"

namespace tally::account {

// Books the trade at the venue, and returns the venue's report. `quantity` is signed.
inline ExecutionReported outside_trade(scenario::HandVenue& venue, AccountId account, ProductId product, Quantity quantity,
                                       Price price, Money fee, Time now) {
  ExecutionReported trade;
  trade.order = ClientOrderId("OUTSIDE-" + std::to_string(venue.execution_count() + 1));
  trade.venue_order = VenueOrderId(trade.order.text());
  trade.execution = ExecutionId(std::string(trade.order.text()) + ".1");
  trade.type = ExecutionType::trade;
  trade.product = product;
  trade.side = quantity > Quantity{} ? Side::buy : Side::sell;
  trade.last_quantity = trade.cumulative_quantity = abs(quantity);
  trade.last_price = price;
  trade.fee = fee;
  trade.at = now;
  trade.account = account;
  venue.add_execution(trade);
  return trade;
}

}  // namespace tally::account
