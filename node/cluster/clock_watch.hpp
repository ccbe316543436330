// How this node's clock stands among the others'. Pure: what was heard of theirs, and time, go in.
//
// It is compared with the median of all clocks known, its own included; where two stand in the middle, with the nearer one. So of
// two nodes that differ neither is wrong: nobody could say which.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/host/live/clock_check.hpp"
#include "messages/cluster.hpp"

namespace tally {

class ClockWatch {
 public:
  static constexpr std::int64_t apart_ns = 500'000'000;      // beyond it the clock is apart
  static constexpr std::int64_t together_ns = 250'000'000;   // within it, it is back
  static constexpr std::int64_t uncertain_ns_max = 2 * ns_per_s;
  static constexpr std::int64_t heard_for = 120 * ns_per_s;  // what is older says nothing

  explicit ClockWatch(std::string node) : node_(std::move(node)) {}

  // The peer's clock was `ahead_ns` ahead of ours, give or take `uncertain_ns`. `elapsed`: ns of a clock that does not go back.
  void heard(const std::string& peer, std::int64_t ahead_ns, std::int64_t uncertain_ns, std::int64_t elapsed);
  // What is to be told, where it changed.
  std::optional<ClockReported> look(std::int64_t elapsed, Time at);

  ClockState state() const { return state_; }
  std::int64_t ahead_ns() const { return ahead_; }           // of the median, as last looked at

 private:
  struct Clock {
    std::int64_t ahead = 0, uncertain = 0, heard_at = 0;
  };

  const std::string node_;
  std::map<std::string, Clock> clocks_;   // of the address book: some tens
  ClockState state_ = ClockState::together;
  std::int64_t ahead_ = 0;
};

// A peer's time, as an offset from this node's boot clock.
struct PeerTime {
  std::int64_t earliest = 0;
  std::int64_t latest = 0;
  bool from_broker = false;
};

// The time of a peer that has it from a broker, or else the one on which most of the cluster's `members` agree. This node agrees
// with each of its `own` times: that of its system clock, and the one from before a jump.
std::optional<PeerTime> agreed_time(const std::vector<PeerTime>& peers, std::size_t members, const std::vector<std::int64_t>& own);

}  // namespace tally
