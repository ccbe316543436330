// The log of signal deliveries, and the alerts about those that did not become a signal.
//
// An accepted signal is in the journal. Any other delivery with a known token is a note in the user log, which needs no leader.
// Its alert is raised as soon as the account accepts one, also after a restart. A request without a known token leaves no trace.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

enum class DeliveryOutcome : std::uint8_t {
  accepted,
  duplicate,
  refused,
  failed  // the account was unreachable, so a retry may succeed
};
BOOST_DESCRIBE_ENUM(DeliveryOutcome, accepted, duplicate, refused, failed)

struct SignalDelivery {
  std::string id{};
  Time at{};
  std::string source{};
  std::string product{};  // empty if the message is unreadable
  std::optional<Direction> direction{};
  DeliveryOutcome outcome = DeliveryOutcome::accepted;
  std::string reason{};
  std::string summary{};  // the reason for a person
};
BOOST_DESCRIBE_STRUCT(SignalDelivery, (), (id, at, source, product, direction, outcome, reason, summary))

inline constexpr std::size_t deliveries_listed_max = 100;
// Per token and outcome. Beyond this limit, one note per minute is logged.
inline constexpr std::size_t daily_delivery_notes = 200;

// Whether the request looks like a webhook, even if its URL is mistyped.
bool is_meant_as_webhook(const HttpRequest& request);
// Whether the request is a webhook or a signal sent through the API.
bool may_be_signal(const HttpRequest& request);

// Does nothing unless the request is a webhook or a provider's signal. Never throws.
void record_delivery(Users& users, Mirrors& mirrors, const HttpRequest& request, DeliveryOutcome outcome,
                     const std::string& reason);

// Logs a signal whose key was used before. A late retry cannot be distinguished from a new signal that reuses a key. If the
// followers' direction differs from the signal's, an exit may have been lost, so it is logged as refused. Never throws.
void record_duplicate(const RequestContext& context, Symbol account, const SendSignal& signal);

// Returns the idempotency keys of the source's latest webhook alerts that were ignored as duplicates (see
// webhook_transition.hpp).
std::vector<IdempotencyKey> duplicate_transitions(Users& users, Symbol account, const std::string& source, ProductId product);

// Lists deliveries, newest first. Without `source`, it covers every source that has ever had a provider token.
std::vector<SignalDelivery> signal_deliveries(Users& users, Mirrors& mirrors, Symbol account,
                                              const std::optional<std::string>& source);

// Raises the alerts that are due on this node. Returns true if more alerts are pending.
bool raise_delivery_alerts(Users& users, Mirrors& mirrors, const std::string& node, Time now);

}  // namespace tally
