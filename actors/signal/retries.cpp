// The retry timer for the pending entries of one product, and the alert for those that expired.
//
// All waiting subscriptions are retried when the first one is due. A retry always starts at a deadline, because its input carries
// the current price. A subscription that fails again registers again.
#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/signal/signal.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// A retry is early if an event triggers it before its back-off ends. After this many in a row, they are spaced out.
constexpr std::uint32_t early_retries_max = 8;
constexpr std::int64_t early_retry_spacing_ns = 60 * ns_per_s;
// A price that predates the last attempt by more than this is backfilled data, and triggers no retry.
constexpr std::int64_t price_delay_max_ns = 60 * ns_per_s;
constexpr std::int64_t resize_quote_wait_ns = 5 * ns_per_s;
constexpr std::size_t immediate_retries_max = 100;
constexpr std::size_t expired_names_max = 5;

std::string retry_deadline(const Signal::Retries& retries) { return "entries:" + std::to_string(retries.rounds + 1); }

// Ensures that the retry timer fires by `latest`. An overdue timer is set again, because an operator may have quarantined its
// input.
void schedule_retry_by(const Signal::Retries& retries, Time latest, const Moment& moment, Out<Signal::Events>& out) {
  const Time at = std::max(latest, moment.now);
  if (retries.is_idle() || (retries.timer_at && moment.now <= *retries.timer_at && *retries.timer_at <= at)) return;
  out(DeadlineSet{{Signal::kind, moment.self}, retry_deadline(retries), at});
}

void retry_early(const Signal::Retries& retries, const Moment& moment, Out<Signal::Events>& out) {
  schedule_retry_by(retries, retries.early < early_retries_max ? moment.now : retries.deferred_at + early_retry_spacing_ns,
                    moment, out);
}

void record_retry_time(Signal::Retries& retries, Time retry_at, Time now) {
  retries.due_at = retries.is_idle() ? retry_at : std::min(retries.due_at, retry_at);
  retries.deferred_at = now;
}

AlertTriggered expiry_alert(const Signal::Retries& retries, const Moment& moment) {
  std::string names;
  for (std::size_t i = 0; i < std::min(retries.expired.size(), expired_names_max); ++i)
    names.append(i == 0 ? "" : ", ").append(retries.expired[i].text());
  if (retries.expired.size() > expired_names_max)
    names += " and " + std::to_string(retries.expired.size() - expired_names_max) + " more";
  const std::string product(moment.self.text());
  return {Code::ENTRY_EXPIRED, Severity::warning, product,
          "An entry in " + product + " expired for " + names +
              ". See the reason with `tally subscription mismatches`, and enter late with `tally subscription enter`.",
          moment.now};
}

}  // namespace

void Signal::watches(const State& state, PriceWatch& out) {
  if (state.retries.awaits_price_of.empty()) return;
  out.held.push_back({state.retries.awaits_price_of, {}, state.multiplier, state.mark});
  out.newest_at = std::max(state.retries.failed_mark_at, state.retries.deferred_at + -price_delay_max_ns);
}

void Signal::decide(const State& state, const PriceReached&, const Moment& moment, Out<Events>& out) {
  retry_early(state.retries, moment, out);
}

void Signal::decide(const State& state, const EntriesUnblocked&, const Moment& moment, Out<Events>& out) {
  retry_early(state.retries, moment, out);
}

// If the market turns out to be closed, the last close may no longer count as stale.
void Signal::decide(const State& state, const MarketHoursReported&, const Moment& moment, Out<Events>& out) {
  retry_early(state.retries, moment, out);
}

void Signal::decide(const State& state, const InstrumentReported& instrument, const Moment& moment, Out<Events>& out) {
  if (instrument.trades) retry_early(state.retries, moment, out);
}

void Signal::decide(const State& state, const DeadlineReached& deadline, const Moment& moment, Out<Events>& out) {
  const Retries& retries = state.retries;
  if (deadline.name != retry_deadline(retries)) return;  // this round has already run early
  // The whole round waits briefly for a quote. Otherwise only the cash-capped purchases would wait, and would need a second
  // order.
  const bool awaits_quote = state.quote && state.quote->status == QuoteStatus::missing && retries.waiting.empty() &&
                            retries.due_at <= moment.now && moment.now - retries.due_at < resize_quote_wait_ns;
  if (awaits_quote && !retries.resizing.empty())
    return out(DeadlineSet{{kind, moment.self}, deadline.name, moment.now + ns_per_s});
  EntriesDue due{ProductId(moment.self),
                 retries.rounds + 1,
                 state.mark,
                 state.mark_source,
                 state.mark_at,
                 state.rate,
                 state.lot,
                 {},
                 moment.now};
  due.subscriptions.assign(retries.waiting.begin(), retries.waiting.end());
  std::vector<SubscriptionId> resizing = retries.resizing, all;
  std::ranges::sort(resizing);
  resizing.erase(std::ranges::unique(resizing).begin(), resizing.end());
  std::ranges::set_union(due.subscriptions, resizing, std::back_inserter(all));
  apply_quote(state, all, moment, out);
  out(std::move(due));
  if (!resizing.empty()) repeat_for_resizes(state, resizing, moment, out);
}

void Signal::follow_up(const State& state, const Moment& moment, Out<Events>& out) {
  const Retries& retries = state.retries;
  if (!retries.expired.empty()) out(expiry_alert(retries, moment));
  if (retries.waiting.empty() && retries.timer_at >= moment.now && retries.timer_at <= moment.now + ns_per_s) return;
  const bool closed = retries.opens_at > moment.now;
  schedule_retry_by(retries, closed ? std::min(retries.due_at, *retries.opens_at) : retries.due_at, moment, out);
}

void Signal::evolve(State& state, const EntryDeferred& deferred) {
  Retries& retries = state.retries;
  record_retry_time(retries, deferred.retry_at, deferred.at);
  retries.waiting.insert(deferred.subscription);
  const EntryObstacle* obstacle = temporary_obstacle(deferred.obstacle);
  if (!obstacle || obstacle->awaits != EntryObstacle::Awaits::price) return;
  retries.awaits_price_of = deferred.product;
  retries.failed_mark_at = state.mark_at;
}

void Signal::evolve(State& state, const ResizeRequested& request, Row row) {
  // Each round retries all waiting subscriptions. If there are many, as after deposits in a closed market, requests are batched.
  const bool is_crowded = state.retries.waiting.size() + state.retries.resizing.size() > immediate_retries_max;
  record_retry_time(state.retries, request.at + (is_crowded ? early_retry_spacing_ns : 0), request.at);
  state.retries.resizing.push_back(request.rows.at(row.index).subscription);
}

void Signal::evolve(State& state, const ResizeDeferred& deferred) {
  record_retry_time(state.retries, deferred.retry_at, deferred.at);
  state.retries.resizing.push_back(deferred.subscription);
}

void Signal::evolve(State& state, const EntriesDue& due) {
  Retries& retries = state.retries;
  retries.early = due.at < retries.due_at ? retries.early + 1 : 0;
  retries.rounds = due.number;
  retries.waiting.clear();
  retries.resizing.clear();
  retries.timer_at.reset();
  retries.awaits_price_of = {};
}

}  // namespace tally
