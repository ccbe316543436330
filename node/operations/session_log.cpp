// Derives from the journal's entries whether a waiting trade has missed a session.
#include "node/operations/session_log.hpp"

#include "actors/subscription/resize.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t journal_pause_ns_min = 1'200 * ns_per_s;
constexpr std::size_t journal_pauses_max = 256;         // the pauses of more than three days
constexpr std::int64_t brief_wake_ns = 300 * ns_per_s;  // a sleeping laptop wakes for seconds, which is too short to trade

}  // namespace

void SessionLog::fold(const Entry& entry) {
  while (!pauses.empty() && pauses.back().opens_at > entry.at) pauses.pop_back();  // the clock was set back
  if (const Time before = std::exchange(last_entry_at, entry.at); entry.at - before > journal_pause_ns_min) {
    if (pauses.size() == journal_pauses_max) pauses.erase(pauses.begin());
    pauses.push_back({before, entry.at});
  }
  for (const Event& event : entry.events) {
    if (const auto* hours = get_if<MarketHoursReported>(&event.body)) {
      Closures& known = closures[hours->product];
      if (known.last.opens_at <= hours->closure.closed_at) known.previous = known.last;  // otherwise it corrects that closure
      known.last = hours->closure;
    } else if (const auto* withdrawal = get_if<WithdrawalRequested>(&event.body)) {
      for (const WithdrawalRow& row : withdrawal->rows) free_at[row.subscription] = entry.at;
    } else if (const auto* halt = get_if<EntriesCancelled>(&event.body); halt && halt->rule == Code::OPENINGS_STOPPED) {
      for (const SubscriptionId subscription : halt->subscriptions) free_at[subscription] = entry.at;
    } else if (const auto* deferred = get_if<ResizeDeferred>(&event.body)) {
      if (wishes::is_halt(deferred->obstacle)) halted.insert(deferred->subscription);
    } else if (const auto* intent = get_if<IntentCreated>(&event.body)) {
      if (halted.erase(intent->intent.subscription) > 0) free_at[intent->intent.subscription] = entry.at;
    } else if (const auto* mode = get_if<LiveModeSet>(&event.body); mode && mode->live) {
      approved_at = entry.at;
    }
  }
}

Time SessionLog::waiting_since(SubscriptionId subscription, Time began) const {
  const auto found = free_at.find(subscription);
  return std::max({began, approved_at, found == free_at.end() ? began : found->second});
}

// Its open is not recorded if no node has run since the session before it. The day before its close contains it in any case.
bool SessionLog::has_missed_session(ProductId product, Time since) const {
  const auto found = closures.find(product);
  if (found == closures.end()) return false;
  const Time close = found->second.last.closed_at, open = std::max(found->second.previous.opens_at, close + -ns_per_day);
  return since <= open && close - open > journal_pause_ns_min && open_time_between(open, close, pauses) < brief_wake_ns;
}

}  // namespace tally
