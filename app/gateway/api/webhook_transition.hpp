// The signals of alerts that name the chart's previous position. Pure: each signal's key records its alert, so every console
// derives the same result from the journal.
//
// A chart posts the alerts of one bar at once, and they arrive in any order. Alerts under one key that follow each other within
// `overtaking_ms_max` therefore form a burst, which ends in
//   - the position that its alerts enter more often than they leave it, or
//   - the position before the burst, if they lead back to it, or else
//   - flat, because an alert is still missing.
// An alert that equals an earlier one of its burst counts again only if it continues from the burst's position, and another
// alert arrived in between. Otherwise it is a duplicate. But a chart may also make one move twice, so the burst ends flat if it
// would end elsewhere with all of its duplicates.
#pragma once

#include "app/gateway/api/webhook_alert.hpp"

namespace tally {

struct TransitionSignal {
  IdempotencyKey key;
  Direction direction{};
  std::optional<Ratio> stop_loss_ratio{};
  const SignalRow* repeats = nullptr;  // set for a duplicate, which is not sent
};

// A source's earlier signals for a product.
struct AlertHistory {
  std::span<const SignalRow> signals;        // newest first
  std::vector<IdempotencyKey> duplicates{};  // the keys that they would have had
};

// `at_ms` is the time of the alert's arrival. An entry with
// an invalid stop ratio becomes a flat signal. Throws Denied if an alert of a later bar arrived first.
TransitionSignal signal_of_transition(const WebhookAlert& alert, std::int64_t at_ms, bool is_relayed,
                                      const AlertHistory& history);

// The signal that must follow if the newest one did not know the rest of its burst: a duplicate, or another console's alert.
std::optional<TransitionSignal> correction_of_burst(const AlertHistory& history);

// Whether followers may hold a position that the chart has left, or were kept out of its position, because of the newest burst.
bool is_burst_in_doubt(const AlertHistory& history);

}  // namespace tally
