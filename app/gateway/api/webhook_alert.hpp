// An alert from a charting site such as TradingView: its body, and the idempotency key of the signal that it becomes. Pure.
//
// Charting sites repeat alerts, and often give different alerts the same key, such as the time of the bar. An alert is a
// duplicate only if its direction and stop ratio equal those of
//   - the source's latest signal for the product, sent under the same key (without a key: within the same minute), or
//   - an earlier signal under the same key, if a signal under another key has followed. The alert is then a late retry.
// Every other alert becomes a new signal, so "long, flat, long" under one key ends long.
// If an alert names only its order's side, that side takes the place of the direction and the stop ratio.
// An alert that names the previous position follows webhook_transition.hpp instead.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/gateway/mirror/rows.hpp"

namespace tally {

struct WebhookAlert {
  std::string product;
  Direction direction;
  std::string key;                       // the sender's key, or empty
  std::optional<Ratio> stop_loss_ratio;  // none if flat; unreadable_stop_ratio if there is a ratio_error
  std::string ratio_error{};
  std::optional<Direction> previous{};  // the chart's position before the order
  std::vector<std::string> remarks{};   // about fields that were ignored
  std::optional<Side> side{};           // set if the new position is unknown. `direction` is then long for a buy, or else flat
};

// An alert with a previous position, as its signal's key records it.
struct Transition {
  std::string key_prefix;  // the key prefix, shared by all alerts with the same sender's key
  Direction from, to;
  bool has_bad_ratio = false;
  std::int64_t at_ms = 0;
};

// The longest delay by which alerts can arrive out of order. It exceeds the proxy's retry period.
inline constexpr std::int64_t reordering_window_ms = 120'000;

// Both ignore letter case and unknown fields, and accept numbers in place of strings. They throw BadRequest.
std::string token_in_alert(const boost::json::value& body);
WebhookAlert parse_alert(const boost::json::value& body);

// For a duplicate, the key of the signal that it repeats. Otherwise a new key, which is the same for equal arguments.
// `history` holds the source's signals for the product, newest first. `now` is the wall clock.
IdempotencyKey key_for_alert(const WebhookAlert& alert, std::span<const SignalRow> history, Time now);

// A key that no earlier signal has, for use when the history is not known.
IdempotencyKey unique_key_for_alert(const WebhookAlert& alert, Time now);

// The key of an alert that the proxy received at `at_ms`. Every console derives the same one, so the proxy may repeat the alert.
// A transition has such a key without a proxy too.
IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms);
// Like the overload above, but a duplicate gets the key of the signal that it repeats. Throws Denied if a later alert arrived
// first.
IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms, std::span<const SignalRow> history,
                                     bool is_current);
// Decodes the transition in a signal's key. Returns nullopt if the key has none.
std::optional<Transition> decode_transition_key(const IdempotencyKey& key);

[[noreturn]] void deny_as_superseded();
// Throws Denied if the proxy received the newest signal after `at_ms`.
void deny_if_superseded(std::int64_t at_ms, const SignalRow& newest);

}  // namespace tally
