// Tracking of order cancellations and position exits after a halt or a flatten, by following the journal.
#pragma once

#include <chrono>
#include <functional>
#include <map>

#include "node/storage/shard_reading.hpp"

namespace tally {

struct StoppedOrder {
  ProductId product;
  Side side = Side::buy;
  Quantity quantity;
  Quantity filled;
  std::string outcome;  // "cancelled", "filled" or "never worked" (rejected); empty while the order is open
};
using StoppedOrders = std::map<ClientOrderId, StoppedOrder>;

struct ClosedPosition {
  ProductId product;
  Quantity held;         // the position when the exit was requested
  Quantity left;         // the position that remains
  Quantity lot{};        // the product's lot size
  Quantity dust{};       // a remainder that is below the venue's minimum order size
  bool closing = false;  // an exit had already been requested
  bool is_held_part = false;
};
// Whether nothing is left, or only dust that no order could sell.
bool is_closed(const ClosedPosition& position);
using ClosedPositions = std::map<SubscriptionId, ClosedPosition>;

// Returns the open orders with a pending cancel, and those that have ended since `cascade` (a command's journal entries)
// cancelled them. If the command is a halt that a stopped entity has not processed, the orders it would cancel are included.
StoppedOrders orders_to_cancel(ShardReading& reading, Symbol account, const std::vector<EntryPtr>& cascade);

// Returns a fresh view of the journal. A view from a running node is a snapshot, so each poll needs a new one.
using JournalNow = std::function<std::shared_ptr<const Journal>()>;

// Waits until the journal has committed `offset`, because a cluster node may lag behind its leader. Returns false on timeout.
bool await_offset(const JournalNow& journal, Symbol account, Offset offset, std::chrono::milliseconds timeout);

class StopWatch {
 public:
  // Follows the entries that are committed after `from`.
  StopWatch(JournalNow journal, Symbol account, Offset from) : journal_(std::move(journal)), account_(account), next_(from + 1) {}

  // Waits until all orders have ended or all positions are closed. Returns false on timeout.
  bool wait(StoppedOrders& orders, std::chrono::milliseconds timeout);
  bool wait(ClosedPositions& positions, std::chrono::milliseconds timeout);

 private:
  template <class Watched>
  bool follow(Watched& watched, std::chrono::milliseconds timeout);

  JournalNow journal_;
  Symbol account_;
  Offset next_;
};

}  // namespace tally
