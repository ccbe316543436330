// A fill that the broker no longer reports, which an operator enters from its statement. The order's fills then add up to its
// filled quantity, so that reconciliation can finish.
#pragma once

#include "venues/broker.hpp"

namespace tally {

struct MissedTrade {
  std::string order;      // the order id, or any of its client ids
  ExecutionId execution;  // the broker's id, which makes a later report a duplicate
  Quantity quantity;
  Price price;
  Money fee;
  Time at;
  std::string by;
  std::string reason;
};

// Records the fill and its operator durably. Returns the reason if it is refused.
std::optional<std::string> enter_missed_trade(const MissedTrade& trade, BrokerDesk& desk);

}  // namespace tally
