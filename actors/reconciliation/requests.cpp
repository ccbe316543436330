// The reconciliation's requests for the account's state at the broker, with their timeouts and retries.
#include "actors/reconciliation/requests.hpp"

#include <algorithm>

#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally::reconciling {
namespace {

// Executions up to `folded_to` are already processed. They are not requested again, except for an overlap for lag at the venue.
Time executions_from(const ReconciliationState& state) {
  const bool is_incremental = state.overlap_ms > 0 && state.clean && state.folded_to != Time{};
  return is_incremental ? state.folded_to + -state.overlap_ms * ns_per_ms : Time{};
}

void send_request(const ReconciliationState& state, std::string cause, bool with_booked, const Moment& moment, Output& out) {
  const std::uint64_t number = state.request_count + 1;
  VenueStateRequested request{number, std::move(cause), AccountId(moment.self), executions_from(state)};
  for (const auto& [product, position] : state.positions)
    if (position.adjusted) request.adjustments.push_back({product, *position.adjusted});
  if (with_booked) request.booked = booked_positions(state);
  out(std::move(request));
  set_deadline(numbered("answer", number), response_timeout_ms(state, next_attempt(state)), moment, out);
}

}  // namespace

std::vector<VenuePosition> booked_positions(const ReconciliationState& state) {
  std::vector<VenuePosition> booked;
  for (const auto& [product, position] : state.positions) {
    const NumberedDrift* drift = drift_of(state, DriftKind::position, product);
    const Quantity quantity = position.ours + (drift ? drift->second.difference : Quantity{});
    if (quantity != Quantity{}) booked.push_back({product, quantity});
  }
  return booked;
}

std::string numbered(const char* what, std::uint64_t number) { return std::string(what) + ":" + std::to_string(number); }

void set_deadline(std::string name, std::int64_t in_ms, const Moment& moment, Output& out) {
  out(DeadlineSet{EntityRef{Reconciliation::kind, moment.self}, std::move(name), moment.now + in_ms * ns_per_ms});
}

std::uint32_t next_attempt(const ReconciliationState& state) {
  return state.request && !state.request->asked ? state.request->attempt + 1 : 1;
}

std::int64_t response_timeout_ms(const ReconciliationState& state, std::uint32_t attempt) {
  const bool has_broker_process = state.record_began != Time{};
  return Reconciliation::answer_wait_ms << (has_broker_process ? std::min(attempt, Reconciliation::attempts_max) - 1 : 0);
}

void ask(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out) {
  send_request(state, std::move(cause), state.sends_booked, moment, out);
}

void request_with_booked_positions(const ReconciliationState& state, const Moment& moment, Output& out) {
  send_request(state, state.request->cause, true, moment, out);
}

void ask_at_once(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out) {
  if (!state.request || !state.request->asked) ask(state, std::move(cause), moment, out);
}

void ask_later(const ReconciliationState& state, const Moment& moment, Output& out) {
  const VenueRequest& request = *state.request;
  if (request.attempt < Reconciliation::attempts_max)
    return set_deadline(numbered("retry", request.number), Reconciliation::backoff_ms << (request.attempt - 1), moment, out);
  out(AlertTriggered{Code::VENUE_UNREACHABLE, Severity::critical, std::string(moment.self.text()),
                     worded("The broker returned no complete account state in {} attempts, so its positions are unknown. "
                            "Reconcile again when the broker is reachable.",
                            request.attempt),
                     moment.now});
}

// Whether resolving the drift (reconciliation break) with the number `resolved` must trigger a new reconciliation.
bool awaits_comparison(const ReconciliationState& state, std::uint64_t resolved) {
  return !state.clean && !state.request && std::ranges::none_of(state.drifts, [&](const auto& drift) {
    return drift.first != resolved && drift.second.kind == DriftKind::position;
  });
}

}  // namespace tally::reconciling
