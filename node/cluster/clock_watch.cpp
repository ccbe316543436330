#include "node/cluster/clock_watch.hpp"

#include <algorithm>
#include <vector>

namespace tally {

void ClockWatch::heard(const std::string& peer, std::int64_t ahead_ns, std::int64_t uncertain_ns, std::int64_t elapsed) {
  if (uncertain_ns <= uncertain_ns_max) clocks_[peer] = {ahead_ns, uncertain_ns, elapsed};
}

std::optional<ClockReported> ClockWatch::look(std::int64_t elapsed, Time at) {
  std::erase_if(clocks_, [&](const auto& clock) { return elapsed - clock.second.heard_at > heard_for; });
  std::vector<Clock> all{{}};   // ours
  for (const auto& [peer, clock] : clocks_) all.push_back(clock);
  std::sort(all.begin(), all.end(), [](const Clock& a, const Clock& b) { return a.ahead < b.ahead; });
  const Clock& lower = all[(all.size() - 1) / 2];
  const Clock& upper = all[all.size() / 2];
  const Clock& median = std::abs(lower.ahead) <= std::abs(upper.ahead) ? lower : upper;
  ahead_ = -median.ahead;
  const std::int64_t off = std::abs(ahead_) - median.uncertain;   // at least
  const ClockState before = state_;
  if (off > apart_ns) state_ = ClockState::apart;
  else if (off <= together_ns) state_ = ClockState::together;
  if (state_ == before) return std::nullopt;
  return ClockReported{node_, state_, ahead_ / 1'000'000, static_cast<std::uint32_t>(all.size()), at};
}

std::optional<PeerTime> agreed_time(const std::vector<PeerTime>& peers, std::size_t members, const std::vector<std::int64_t>& own) {
  if (const auto relayed = std::ranges::find_if(peers, &PeerTime::from_broker); relayed != peers.end()) return *relayed;
  std::optional<PeerTime> agreed;
  for (const PeerTime& one : peers) {
    const auto agrees = [&](const PeerTime& other) {
      return std::max(one.earliest, other.earliest) - std::min(one.latest, other.latest) <= ClockCheck::tolerance_ns;
    };
    const bool is_own = std::ranges::any_of(own, [&](std::int64_t time) { return agrees({time, time}); });
    if (2 * (static_cast<std::size_t>(std::ranges::count_if(peers, agrees)) + (is_own ? 1 : 0)) <= members) continue;
    if (agreed && !agrees(*agreed)) return std::nullopt;  // this node would have voted twice
    agreed = one;
  }
  return agreed;
}

}  // namespace tally
