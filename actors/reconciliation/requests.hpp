// Requests for the venue's state, with their retries. At most one is outstanding.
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
// A broker process reports a failure by itself, and may need minutes for many products. So its time doubles with each attempt.
std::int64_t response_timeout_ms(const ReconciliationState& state, std::uint32_t attempt);

void ask(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out);

// Repeats the outstanding request with the booked positions, for a broker that reports none. Its adapter's own sum of trades is
// no substitute: it starts from zero when the adapter's directory is lost.
void ask_with_booked(const ReconciliationState& state, const Moment& moment, Output& out);

// Joins a request that awaits its response. A request that waits for its next attempt is sent now.
void ask_at_once(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out);

// The response was incomplete, or trades arrived meanwhile. Schedules a retry, or raises an alert after the last attempt.
void ask_later(const ReconciliationState& state, const Moment& moment, Output& out);

// Whether the end of the drift `resolved` needs a comparison. Only a comparison allows entries again, and the balance is compared
// only while no position drift is open.
bool awaits_comparison(const ReconciliationState& state, std::uint64_t resolved);

}  // namespace tally::reconciling
