// The reconciliation's requests for the account's state at the broker, and their retries. At most one request is outstanding.
#pragma once

#include "actors/reconciliation/drifts.hpp"

namespace tally::reconciling {

inline constexpr const char* booking_cause = "cash booked";

// The positions in the books, including open drifts.
std::vector<VenuePosition> booked_positions(const ReconciliationState& state);

// The name of a request's deadline, such as "answer:3".
std::string numbered(const char* what, std::uint64_t number);
void set_deadline(std::string name, std::int64_t in_ms, const Moment& moment, Output& out);

std::uint32_t next_attempt(const ReconciliationState& state);
// With a separate broker process, the timeout doubles on each attempt. That process reports failures itself, and may need minutes
// for many products.
std::int64_t response_timeout_ms(const ReconciliationState& state, std::uint32_t attempt);

void ask(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out);

// Repeats the outstanding request with the booked positions, for a broker that reports no positions. The adapter's own sum of
// trades cannot replace them, because it restarts from zero if the adapter's directory is lost.
void request_with_booked_positions(const ReconciliationState& state, const Moment& moment, Output& out);

// Sends a request now, even during a retry back-off. Does nothing if a request is already in flight.
void ask_at_once(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out);

// The response was incomplete, or trades arrived meanwhile. Schedules a retry, or raises an alert after the last attempt.
void ask_later(const ReconciliationState& state, const Moment& moment, Output& out);

// Whether resolving the drift `resolved` must trigger a reconciliation. Only a reconciliation allows entries again, and the cash
// balance is compared only while no position drift is open.
bool awaits_comparison(const ReconciliationState& state, std::uint64_t resolved);

}  // namespace tally::reconciling
