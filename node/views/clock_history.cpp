// Detects journal entries that were timestamped by a clock that ran ahead, and corrects their times for reports. If the time
// steps back, the earlier entries count as wrong if the new time is verified or undoes an unverified forward jump. Entries of a
// closed (sealed) accounting period keep their times.
#include "node/views/clock_history.hpp"

#include <algorithm>
#include <utility>

#include "actors/host/live/clock_discipline.hpp"
#include "actors/rules/old_journals.hpp"
#include "market/boundary/possible.hpp"

namespace tally {
namespace {

constexpr std::ptrdiff_t newest_jumps_kept = 8;  // the same number of the longest older jumps is kept too
constexpr std::int64_t usual_pause_ns_max = 7 * ns_per_day;

void note_clock_jump(ClockHistory& history, Time to) {
  auto& jumps = history.jumps;
  jumps.emplace_back(history.latest, to);
  if (std::ssize(jumps) <= 2 * newest_jumps_kept) return;
  jumps.erase(std::ranges::min_element(jumps.begin(), jumps.end() - newest_jumps_kept, {},
                                       [](const auto& jump) { return jump.second - jump.first; }));
}

// Whether `now` falls inside an earlier forward jump, and the step back is no larger than the jumps since then.
bool undoes_clock_jump(const ClockHistory& history, Time now) {
  std::int64_t jumped = 0;
  for (const auto& [from, to] : history.jumps)
    if (jumped == 0 ? !boundary::is_future(from, now) && now < to : to - from > usual_pause_ns_max) jumped += to - from;
  return jumped > 0 && history.latest - now <= jumped + boundary::skew_ns;
}

}  // namespace

Time corrected_time(const std::vector<ClockCorrection>& corrections, const Entry& entry) {
  Time at = entry.at;
  for (const ClockCorrection& one : corrections)
    if (one.first <= entry.offset && entry.offset <= one.last && at > one.to) at = at + -one.ahead_ns;
  return at;
}

// Processes the next journal entry. Returns whether it revealed a clock error.
bool ClockHistory::fold(const Entry& entry) {
  bool verified = false;
  for (const Event& event : entry.events) {
    if (const auto* started = get_if<ShardStarted>(&event.body)) rules = started->rules;
    if (const auto* checked = get_if<ClockChecked>(&event.body)) verified = is_verified(checked->verdict);
    if (const auto* closed = get_if<PeriodClosed>(&event.body)) {
      sealed = closed->seal.last_entry;
      if (!applies_clock_corrections(rules))  // it was sealed without corrections
        for (ClockCorrection& correction : corrections) correction.first = sealed + 1;
    }
  }
  if (entry.at <= Time{} || boundary::is_future(entry.at, entry.recorded_at)) return false;
  const bool steps_back = entry.at < std::exchange(previous, entry.at);
  const bool corrects =
      latest - entry.at >= ClockDiscipline::correction_ns && (verified || (steps_back && undoes_clock_jump(*this, entry.at)));
  if (corrects) {
    corrections.push_back({sealed + 1, entry.offset - 1, entry.at, latest - entry.at});
    std::erase_if(jumps, [&](const auto& jump) { return jump.second > entry.at; });
    latest = entry.at;
  }
  if (boundary::is_future(entry.at, latest)) note_clock_jump(*this, entry.at);
  latest = std::max(latest, entry.at);
  if (verified) jumps.clear();
  return corrects;
}

}  // namespace tally
