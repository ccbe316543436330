// The subscriptions whose position differs from their source's direction, each with the reason.
#pragma once

#include "actors/subscription/subscription.hpp"
#include "node/account/source_directions.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// working: an order is open, or an exit is being retried. pending: the entry waits. missed: only an operator or the next signal
// changes the position.
enum class MismatchStatus : std::uint8_t { working, pending, missed };
BOOST_DESCRIBE_ENUM(MismatchStatus, working, pending, missed)

struct PositionMismatch {
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;  // for futures or options, the contract that the source holds
  Direction source_direction;
  Quantity position;
  MismatchStatus status = MismatchStatus::missed;
  RuleId rule{};
  std::string reason{};
  std::optional<Time> expires_at{};      // set for a pending entry
  std::optional<Quantity> entry_size{};  // the intended size, if the entry was only partly filled
};
BOOST_DESCRIBE_STRUCT(PositionMismatch, (),
                      (subscription, investor, source, product, source_direction, position, status, rule, reason, expires_at,
                       entry_size))

// Returns the mismatches sorted by subscription, including partial entries and unfinished exits. `include_broker_text` adds the
// broker's rejection text. Pass false for an investor, because that text may reveal the account's totals.
std::vector<PositionMismatch> position_mismatches(ShardReading& reading, bool include_broker_text = true);

struct PositionReason {
  std::string text{};  // without the last full stop; empty if no reason is recorded
  bool needs_attention = false;
};

// Explains why a subscription holds its position or is flat. The text is safe to show to its investor.
PositionReason position_reason(SubscriptionId subscription, const Subscription::State& state, const SourceDirections& sources);

// For an unfinished reversal, `row` describes the exit. Returns a second row for the entry, if that was missed.
std::optional<PositionMismatch> missed_reversal(const Subscription::State& state, PositionMismatch row);

// Whether the subscription's outstanding entry invests new money, as opposed to following a signal.
bool awaits_purchase(const Subscription::State& state);
// Why the subscription's resizing trade has not finished. Requires is_resizing().
RuleId resize_obstacle(const Subscription::State& state);
// Whether a purchase with new money was refused while the subscription is still active.
bool has_refused_purchase(const Subscription::State& state);
bool is_purchase_too_small(const Subscription::State& state);
// Whether a held part has no position, apart from a fraction of a lot. No signal will open one.
bool is_flat_holding(const Subscription::State& state);

// {"mismatches": [...]}
boost::json::object mismatches_json(const std::vector<PositionMismatch>& mismatches);

}  // namespace tally
