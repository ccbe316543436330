// What becomes of orders that are being cancelled and of positions that are being closed, as the journal tells it.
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
  std::string outcome;  // cancelled, filled, rejected; empty: it still works
};
using StoppedOrders = std::map<ClientOrderId, StoppedOrder>;

struct ClosedPosition {
  ProductId product;
  Quantity held;  // when it was told to close
  Quantity left;
  Quantity lot{};        // of the product
  Quantity dust{};       // a remainder that is below the venue's minimum order size
  bool closing = false;  // the subscription was already told to be flat
};
// Whether nothing is left, or only dust that no order could sell.
bool is_closed(const ClosedPosition& position);
using ClosedPositions = std::map<SubscriptionId, ClosedPosition>;

// Open orders that are to be cancelled, whoever wanted it, and those that ended since `cascade` wanted it. Where a stopped entity
// has not heard of the halt that `cascade` begins with, those that it would cancel.
StoppedOrders orders_to_cancel(ShardReading& reading, Symbol account, const std::vector<EntryPtr>& cascade);

// The journal as it is when it is asked for: that of a node is a picture of one moment.
using JournalNow = std::function<std::shared_ptr<const Journal>()>;

// Returns when the journal that is read has the entry: in a cluster the asked node may be behind its leader. False where it was
// not in time.
bool await_offset(const JournalNow& journal, Symbol account, Offset offset, std::chrono::milliseconds patience);

class StopWatch {
 public:
  // Follows what is committed after `from`.
  StopWatch(JournalNow journal, Symbol account, Offset from) : journal_(std::move(journal)), account_(account), next_(from + 1) {}

  // True when none works any more; false where `patience` was over before.
  bool wait(StoppedOrders& orders, std::chrono::milliseconds patience);
  bool wait(ClosedPositions& positions, std::chrono::milliseconds patience);

 private:
  template <class Watched>
  bool follow(Watched& watched, std::chrono::milliseconds patience);

  JournalNow journal_;
  Symbol account_;
  Offset next_;
};

}  // namespace tally
