// How a broker's desk is, for an operator: as `tally broker status` shows it.
#pragma once

#include <string>
#include <vector>

#include "venues/broker.hpp"

namespace tally {

struct StandingOrder {
  ClientOrderId order;
  VenueOrderId venue_order;
  ProductId product;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Price limit;
  Quantity quantity;
  Quantity filled;
  Time commanded_at;
};
BOOST_DESCRIBE_STRUCT(StandingOrder, (), (order, venue_order, product, side, type, limit, quantity, filled, commanded_at))

struct BrokerStatus {
  std::string venue;
  AccountId account;
  bool running = false;
  bool live = false;  // orders leave; false: a dry run
  bool connected = false;
  Time since;                            // it is connected, or is not; ns 0 where it does not run
  std::string why;                       // it is not connected
  Time last_report;                      // ns 0: the broker has said nothing
  std::vector<StandingOrder> orders;     // open
  std::vector<VenuePosition> positions;  // as the sum of what was recorded
  std::vector<AlertTriggered> notes;     // the newest of the record, oldest first
};
BOOST_DESCRIBE_STRUCT(BrokerStatus, (),
                      (venue, account, running, live, connected, since, why, last_report, orders, positions, notes))
using BrokerStanding = BrokerStatus;  // released name

std::vector<StandingOrder> standing_orders(const std::vector<DeskOrder>& open);

}  // namespace tally
