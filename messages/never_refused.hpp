// The inputs that are exempt from backpressure. A shard (an account's event processor) accepts them even if its command queue or
// disk is full, so that overload never traps an investor in a position. They report on activity in progress, or stop it. Their
// volume is bounded by the account's in-flight activity and by manual commands.
#pragma once

#include "messages/message.hpp"

namespace tally {

bool from_venue(const Message& input);

template <class... Inputs>
bool holds_one_of(const Message& input) {
  return (std::holds_alternative<Inputs>(input) || ...);
}

inline bool never_refused(const Message& input) {
  if (const auto* signal = get_if<SendSignal>(&input)) return signal->direction.value == 0;
  if (const auto* switched = get_if<StrategySwitched>(&input)) return !switched->running;
  if (const auto* changed = get_if<ChangeSubscription>(&input)) return !changed->terms.active;
  if (const auto* fact = get_if<BookFact>(&input)) return fact->from_broker;
  return from_venue(input) ||
         holds_one_of<DeadlineReached, PriceReached, ShardStarted, HaltTrading, FlattenPositions, CorrectFill>(input) ||
         holds_one_of<EntityRestarted, EntityResumed, InputQuarantined, AlertTriggered, AlertAcknowledged>(input) ||
         // Inputs of a simulated venue. The account has already accepted the commands that caused them.
         holds_one_of<OrderCommanded, OrderChangeCommanded, OrderCancelCommanded, VenueStateRequested>(input);
}

}  // namespace tally
