// Stop, and close everything, for whoever answers a person or a program: told to the account, then watched until nothing works
// any more. Who watches otherwise than by the journal has the words from here all the same.
#pragma once

#include "node/operations/answers/stop_watch.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

struct Stopped {
  StoppedOrders orders;              // that would have opened
  std::string note;                  // what else is to be known: it was halted before, who cannot take it
  std::vector<std::string> remarks;  // as remarks_on() has them
  bool waits = false;                // a stopped entity has still to do its part
  bool all = false;                  // none of them works any more
};
// Throws Denied, Refused, OutcomeUnknown.
Stopped stop_trading(NodeAccess& node, const HaltTrading& halt, const std::string& producer, std::chrono::milliseconds patience);

// What an answer to a halt says by itself: all but the orders. Throws Denied.
Stopped told_of(const HaltTrading& halt, const CommandAnswer& answer);
// The orders that it is to cancel, and whether the account can take it, as the account is once it has the answer's entries.
void find_orders(Stopped& stopped, ShardReading& reading, Symbol account, const CommandAnswer& answer);

// What the scope holds, by subscription. Throws NotFound where no subscription is of it.
ClosedPositions positions_held(ShardReading& reading, Symbol account, const TradingScope& scope);
ClosedPositions positions_held(NodeAccess& node, const TradingScope& scope);

struct Flattened {
  ClosedPositions positions;
  std::vector<std::string> remarks;  // as remarks_on() has them
  bool waits = false;                // a stopped entity has still to do its part
  bool all = false;                  // all are closed
};
// What an answer says by itself. `held`: as positions_held() said before, for those that close at once.
Flattened told_of(ClosedPositions held, const CommandAnswer& answer);
Flattened flatten_positions(NodeAccess& node, const FlattenPositions& command, ClosedPositions held, const std::string& producer,
                            std::chrono::milliseconds patience);

}  // namespace tally
