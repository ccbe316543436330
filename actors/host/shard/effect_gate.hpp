// Which committed events leave the shard, and when: once, in order, after they are durable, while this leader's term
// lasts. Pure; the host performs what release() hands out. Entities never act outside.
#pragma once

#include "messages/entry.hpp"

namespace tally {

// Where a committed event goes beside the journal.
enum class Port : std::uint8_t { none, venue, account };

// Orders, their changes and cancels, and VenueStateRequested go to the account's venue; what a simulated exchange reports goes
// back to the account's shard.
inline Port port_of(const Event& event) {
  const bool exchange = event.stream.kind == EntityKind::simulated_exchange;
  if (std::holds_alternative<OrderCommanded>(event.body) || std::holds_alternative<OrderCancelCommanded>(event.body) ||
      std::holds_alternative<OrderChangeCommanded>(event.body) || std::holds_alternative<VenueStateRequested>(event.body))
    return event.stream.kind == EntityKind::none ? Port::none : Port::venue;
  if (const auto* decided = get_if<PlacementDecided>(&event.body))  // the first one travels with its order
    return decided->number > 1 ? Port::venue : Port::none;
  if (exchange &&
      (std::holds_alternative<ExecutionReported>(event.body) || std::holds_alternative<OrderChangeReported>(event.body) ||
       std::holds_alternative<VenueStateReported>(event.body)))
    return Port::account;
  return Port::none;
}

class EffectGate {
 public:
  // What stood in the journal before this term is never released by it: whether it left is for reconciliation to find out.
  EffectGate(std::uint64_t term, Offset end) : term_(term), released_(end) {}

  // `perform(entry, event, port)` is called for each effect of a committed entry. Entries come in offset order;
  // repeats are ignored.
  template <class Perform>
  void release(const Entry& committed, Perform perform) {
    if (committed.term != term_ || committed.offset <= released_) return;
    released_ = committed.offset;
    for (const Event& event : committed.events)
      if (const Port port = port_of(event); port != Port::none) perform(committed, event, port);
  }

  Offset released() const { return released_; }

 private:
  std::uint64_t term_;
  Offset released_;
};

}  // namespace tally
