// Converts transitions into signals. A transition is a webhook alert that names the chart's previous position. These functions
// are pure. Each signal's key encodes its alert, so every console derives the same result from the journal.
//
// A chart posts all alerts of one bar at once, and they arrive in any order. Alerts with the same key that arrive within
// `reordering_window_ms` of each other therefore form a burst. The burst's final position is
// - the position that its alerts enter more often than they leave, or
// - the position before the burst, if the alerts lead back to it, or else
// - flat, because an alert is still missing.
//
// An alert that equals an earlier one in its burst is a duplicate, unless it starts from the burst's current position and another
// alert arrived in between. A chart may really make the same move twice. The burst therefore ends flat if counting all duplicates
// would give a different position.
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
  std::vector<IdempotencyKey> duplicates{};  // the keys derived for alerts that were ignored as duplicates
};

// Returns the signal for an alert that arrived at `at_ms`. An entry with an invalid stop ratio becomes a flat signal. Throws
// Denied if an alert of a later bar arrived first.
TransitionSignal signal_of_transition(const WebhookAlert& alert, std::int64_t at_ms, bool is_relayed,
                                      const AlertHistory& history);

// Returns a correcting signal if the newest signal was derived from an incomplete burst. It may have missed a duplicate, or an
// alert that another console received.
std::optional<TransitionSignal> correcting_signal_for_burst(const AlertHistory& history);

// Whether the newest burst is ambiguous, so that the followers' position may differ from the chart's.
bool is_burst_ambiguous(const AlertHistory& history);

}  // namespace tally
