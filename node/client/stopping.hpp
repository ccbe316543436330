// The halt and flatten operations of the CLI and the API. Each submits its command and waits until the orders have ended or the
// positions are closed. Callers that track progress themselves can build the same results with told_of() and find_orders().
#pragma once

#include "node/client/stop_watch.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

struct Stopped {
  StoppedOrders orders;              // the entry orders being cancelled
  std::string note;                  // set if trading was already halted, or the risk authority is stopped
  std::vector<std::string> remarks;  // from remarks_on()
  bool waits = false;                // a stopped entity has yet to process the command
  bool all = false;                  // all orders have ended
};
// Throws Denied, Refused, OutcomeUnknown.
Stopped stop_trading(NodeAccess& node, const HaltTrading& halt, const std::string& producer, std::chrono::milliseconds timeout);

// Builds the result of a halt from the command's response, without the orders. Throws Denied.
Stopped told_of(const HaltTrading& halt, const CommandAnswer& answer);
// Adds the orders that the halt cancels, and a note if the risk authority is stopped. `reading` must include the response.
void find_orders(Stopped& stopped, ShardReading& reading, Symbol account, const CommandAnswer& answer);

// Returns the open positions in the scope, by subscription. Throws NotFound if a scope other than the account matches none of the
// subscriptions.
ClosedPositions positions_held(ShardReading& reading, Symbol account, const TradingScope& scope);
ClosedPositions positions_held(NodeAccess& node, const TradingScope& scope);

struct Flattened {
  ClosedPositions positions;
  std::vector<std::string> remarks;  // from remarks_on()
  bool waits = false;                // a stopped entity has yet to process the command
  bool all = false;                  // all positions are closed
};
// Builds the result of a flatten from the command's response. `held` is positions_held() from before the command, so that
// positions that close at once are still listed.
Flattened told_of(ClosedPositions held, const CommandAnswer& answer);
Flattened flatten_positions(NodeAccess& node, const FlattenPositions& command, ClosedPositions held, const std::string& producer,
                            std::chrono::milliseconds timeout);

}  // namespace tally
