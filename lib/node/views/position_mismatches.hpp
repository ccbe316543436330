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
  ProductId product;  // for a contract role, the contract that the source holds
  Direction source_direction;
  Quantity position;
  MismatchStatus status = MismatchStatus::missed;
  RuleId rule{};
  std::string reason{};
  std::optional<Time> expires_at{};      // of a pending entry
  std::optional<Quantity> entry_size{};  // of a partial entry
};
BOOST_DESCRIBE_STRUCT(PositionMismatch, (),
                      (subscription, investor, source, product, source_direction, position, status, rule, reason, expires_at,
                       entry_size))

// Ascending by subscription. Partial entries and unfinished exits are listed too. Do not quote the broker to an
// investor, because a rejection may show the account's totals.
std::vector<PositionMismatch> position_mismatches(ShardReading& reading, bool quotes_broker = true);

struct PositionReason {
  std::string text{};  // without the last full stop; empty if no reason is recorded
  bool needs_attention = false;
};

// Why a subscription holds its position, or none. Its investor may read the text.
PositionReason position_reason(SubscriptionId subscription, const Subscription::State& state, const SourceDirections& sources);

// The row of an unfinished reversal describes its exit. This one describes its entry, if that was missed.
std::optional<PositionMismatch> missed_reversal(const Subscription::State& state, PositionMismatch row);

// Whether the entry that it still has to make is a purchase with new money, and not that of a signal.
bool awaits_purchase(const Subscription::State& state);
// The reason why its purchase or sale has not ended. Requires is_resizing().
RuleId resize_obstacle(const Subscription::State& state);
// Whether such a purchase was refused, and is still wanted.
bool has_refused_purchase(const Subscription::State& state);
bool is_purchase_too_small(const Subscription::State& state);

// {"mismatches": [...]}
boost::json::object mismatches_json(const std::vector<PositionMismatch>& mismatches);

}  // namespace tally
