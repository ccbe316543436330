// Which inputs a shard takes however full its inlet or its disk is: they report on what is under way, or end it. Nobody is to be
// held in a position by either. There are no more of them than the account has in flight, or a person says.
#pragma once

#include "messages/message.hpp"

namespace tally {

bool from_venue(const Message& input);

template <class... Inputs>
bool holds_one_of(const Message& input) {
  return (std::holds_alternative<Inputs>(input) || ...);
}

inline bool never_refused(const Message& input) {
  if (const auto* signal = std::get_if<SendSignal>(&input)) return signal->direction.value == 0;
  if (const auto* switched = std::get_if<StrategySwitched>(&input)) return !switched->running;
  if (const auto* changed = std::get_if<ChangeSubscription>(&input)) return !changed->terms.active;
  if (const auto* fact = std::get_if<BookFact>(&input)) return fact->from_broker;
  return from_venue(input) ||
         holds_one_of<DeadlineReached, PriceReached, ShardStarted, HaltTrading, FlattenPositions, CorrectFill>(input) ||
         holds_one_of<EntityRestarted, EntityResumed, InputQuarantined, AlertTriggered, AlertAcknowledged>(input) ||
         // What a simulated venue is told: the account took what these follow from.
         holds_one_of<OrderCommanded, OrderChangeCommanded, OrderCancelCommanded, VenueStateRequested>(input);
}

}  // namespace tally
