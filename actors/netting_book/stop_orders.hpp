// The decisions that keep protective stops at the broker, and that trigger them.
//
// An order is never changed. It is cancelled, and its successor is placed once the broker has reported its end.
#pragma once

#include "actors/netting_book/stop_gate.hpp"

namespace tally::netting {

// Cancels each order that covers more than is held, or that has the wrong level. It does so in a closed market too.
void cancel_unsafe_stops(const NettingBook::State& state, StopGate& gate);

// Places and resizes stop orders, requests confirmation of crossed levels, and sets the next deadline. `outdated` means that this
// decision has already crossed or returned intents, so `state` is stale. The work is then deferred to an immediate deadline.
void maintain_stops(const NettingBook::State& state, bool outdated, StopGate& gate, const Moment& moment, Output& out);

void trigger_by_fill(const NettingBook::State& state, const StopOrder& order, const OrderFilled& fill, const Moment& moment,
                     Output& out);
void retry_stop(const NettingBook::State& state, const OrderRejected& rejected, const Moment& moment, Output& out);
void renew_stop(const NettingBook::State& state, const OrderCanceled& canceled, const Moment& moment, Output& out);

std::string stop_subject(const StopBook& book, SignalSourceId source);

}  // namespace tally::netting
