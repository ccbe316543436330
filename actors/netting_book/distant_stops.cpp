// Defers protective stops that the broker has rejected as too far from the price, and sends them again later.
#include "actors/netting_book/distant_stops.hpp"

#include <algorithm>

#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/protection.hpp"
#include "actors/netting_book/stop_folds.hpp"
#include "actors/netting_book/stop_orders.hpp"
#include "actors/rules/stop_level.hpp"

namespace tally::netting {
namespace {

// A deferral also ends after this time. The broker's allowed price band may follow a moving average, so it can come to include
// the stop level even if the price does not move.
constexpr std::int64_t deferral_ns = 900 * ns_per_s;
constexpr std::int64_t lost_stop_deferral_ns = 300 * ns_per_s;  // an exit may cancel the lost node's stop meanwhile
constexpr int approach_divisor = 100;                           // a move of 1 % towards the level ends the deferral

// A source can have a stop in each direction, for example during a reversal. Each has its own deadline.
std::string deferral_deadline(const SourceStop& stop) {
  const char* kind = stop.terms.direction.value > 0 ? "-deferred-long:" : "-deferred-short:";
  return std::string(stop_deadline) + kind + std::string(stop.source.text());
}

}  // namespace

Price retry_price(const NettingBook::State& state, const SourceStop& stop) {
  const Price step = Price::from_units(abs(state.mark).units() / approach_divisor);
  const Price approach = std::max(step, Price::from_units(1));
  return stop.terms.direction.value > 0 ? state.mark - approach : state.mark + approach;
}

void defer_stop(const NettingBook::State& state, const SourceStop& stop, const Moment& moment, Out<NettingBook::Events>& out) {
  const auto has_rested = [&](const StopOrder& order) {
    return order.accepted && order.source == stop.source && order.decided_at == stop.terms.decided_at;
  };
  if (!stop.refused && !open_stop_order(*state.protection, stop.source) &&
      std::ranges::any_of(state.protection->ended, has_rested))
    out(AlertTriggered{stop_refused, Severity::warning, stop_subject(*state.protection, stop.source),
                       "The protective stop is now too far from the price to rest at the broker. It is placed again when the "
                       "price is nearer. Until then, keep the node running, because only the node watches the level.",
                       moment.now});
  out(DeadlineSet{{NettingBook::kind, moment.self}, deferral_deadline(stop), moment.now + deferral_ns});
}

bool defer_to_lost_stop(const NettingBook::State& state, const SourceStop& stop, const Moment& moment,
                        Out<NettingBook::Events>& out) {
  if (!has_unassigned_trades(state)) return false;
  out(DeadlineSet{{NettingBook::kind, moment.self}, deferral_deadline(stop), moment.now + lost_stop_deferral_ns});
  return true;
}

void retry_deferred_stops(const NettingBook::State& state, const Moment& moment, Out<NettingBook::Events>& out) {
  for (const SourceStop& stop : state.protection->stops)
    if (stop.deferred) out(DeadlineSet{{NettingBook::kind, moment.self}, deferral_deadline(stop), moment.now});
}

bool record_deferral(NettingBook::State& state, const DeadlineSet& set) {
  bool found = false;
  for (SourceStop& stop : state.protection->stops) {
    if (set.name != deferral_deadline(stop)) continue;
    stop.deferred = true;
    found = true;
  }
  return found;
}

void end_deferrals(NettingBook::State& state, const DeadlineReached& reached) {
  for (SourceStop& stop : state.protection->stops)
    if (stop.deferred && reached.name == deferral_deadline(stop)) stop.deferred = false;
}

void end_deferrals(NettingBook::State& state, Price price) {
  for (SourceStop& stop : state.protection->stops)
    if (stop.deferred && reaches_stop_level(price, retry_price(state, stop), stop.terms.direction)) stop.deferred = false;
}

}  // namespace tally::netting
