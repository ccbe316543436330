// A trade that a broker made and does not tell again, entered by a person from the broker's statement: with it the record adds up
// to what the broker says of the order, and the account's state is complete again.
#pragma once

#include "venues/broker.hpp"

namespace tally {

struct MissedTrade {
  std::string order;      // by any of its names
  ExecutionId execution;  // the broker's id of the trade: should it still tell it, it is known
  Quantity quantity;
  Price price;
  Money fee;
  Time at;
  std::string by;
  std::string reason;
};

// Nothing: it is on record, durably, with its author. Else why it cannot be.
std::optional<std::string> enter_missed_trade(const MissedTrade& trade, BrokerDesk& desk);

}  // namespace tally
