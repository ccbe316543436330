// The offset of this node's clock from its peers. One peer is queried each second, in turn. For a check of the process's clock
// (process_clock.hpp), all peers are queried at once.
#pragma once

#include <atomic>
#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "actors/host/live/process_clock.hpp"
#include "node/cluster/clock_watch.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;

class PeerClocks {
 public:
  // `calls` must outlive this object.
  PeerClocks(const std::string& node, std::function<Time()> clock, NodeCalls& calls)
      : clock_(std::move(clock)), calls_(calls), watch_(node) {}

  // Queries the next peer if that is due. Returns a report if the clock has diverged or recovered. Call it from one thread.
  std::optional<ClockReported> look();
  // Call it from the same thread, before an account starts and then with each look().
  void set_members(std::size_t members);

  // The rest is thread-safe.
  Time now() const { return clock_() + -clock_status().ahead_ms * ns_per_ms; }  // corrected for the known clock error
  boost::json::object response() const;                                         // the response to a peer's clock request
  bool apart() const { return apart_; }                                         // whether the clock has diverged from the peers
  std::int64_t ahead_ms() const { return ahead_ms_; }                           // relative to the median of all nodes
  std::string text() const;                                                     // "clock is 700 ms behind the other nodes"

 private:
  std::optional<PeerTime> read_peer_clock(consensus::NodeId peer);
  void check();

  const std::function<Time()> clock_;
  NodeCalls& calls_;
  ClockWatch watch_;
  std::size_t members_ = 1;
  std::optional<ClockReference> reference_;
  std::int64_t checked_ns_ = 0;
  std::chrono::steady_clock::time_point queried_at_;
  consensus::NodeId queried_peer_ = consensus::nobody;
  std::atomic<bool> apart_{false};
  std::atomic<std::int64_t> ahead_ms_{0};
};

}  // namespace tally
