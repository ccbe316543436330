// Raft support for slow links: timeouts that grow with the round trip time, and vote holds that extend the leader's lease.
//
// A vote hold is a follower's promise neither to vote nor to campaign for some time. It survives a restart and a change of term.
// Only a leadership transfer overrides it, and the leader stops relying on holds before it orders one.
#include "persistence/consensus/core.hpp"

namespace tally::consensus {
namespace {

constexpr Nanoseconds hold_margin_divisor = 20;  // 5 %, for boot clocks that run at different rates

}  // namespace

// The extra time allowed for a peer. It is zero if the fixed timeouts and the plain lease suffice, so that a fast network fails
// over quickly.
Nanoseconds Core::link_allowance(NodeId peer) const {
  const auto link = links_.round_trips.find(peer);
  if (link == links_.round_trips.end() || link->second < settings_.heartbeat * 3 / 2) return 0;
  return 2 * std::min(link->second, settings_.hold_max / 2);
}

Nanoseconds Core::link_allowance() const {
  Nanoseconds longest = 0;
  for (const Member& member : members())
    if (votes(member)) longest = std::max(longest, link_allowance(member.id));
  return longest;
}

void Core::request_hold(NodeId follower, Heartbeat& heartbeat) const {
  heartbeat.hold = role_ == Role::leader ? link_allowance(follower) : 0;
  if (heartbeat.hold != 0) heartbeat.held_until = boottime_ + heartbeat.hold - heartbeat.hold / hold_margin_divisor;
}

// The reply must wait until the hard state is durable.
bool Core::grant_hold(Nanoseconds duration) {
  if (duration <= 0 || duration > settings_.hold_max || !hold_ends_) return false;
  hold_ends_ = std::max(*hold_ends_, boottime_ + duration);
  if (!hard_.holds_vote) {
    hard_.holds_vote = true;
    save_hard_state();
  }
  return true;
}

void Core::advance_hold(Clocks now) {
  boottime_ = mutated(Mutation::hold_on_the_monotonic_clock) ? now.monotonic : now.boottime;
  if (!hold_ends_)
    hold_ends_ = boottime_ + (hard_.holds_vote && !mutated(Mutation::restart_forgets_a_hold) ? settings_.hold_max : 0);
  // The flag is cleared with a delay, so that a link near the slowness threshold does not cause a disk sync at every heartbeat.
  if (!hard_.holds_vote || boottime_ < *hold_ends_ + settings_.hold_max) return;
  hard_.holds_vote = false;
  save_hard_state();
}

bool Core::holds_vote() const {
  return hard_.holds_vote && (!hold_ends_ || boottime_ < *hold_ends_) && !mutated(Mutation::votes_during_a_hold);
}

// The time until which vote holds rule out another leader. It is recomputed for each output, because a membership change or a
// follower's lost disk can shorten it. The leader counts itself, because it votes only after stepping down, which ends its lease.
Nanoseconds Core::unopposed_until() const {
  if (role_ != Role::leader || (transfer_.asked && !mutated(Mutation::transfer_keeps_the_holds))) return 0;
  Nanoseconds latest = 0;
  for (const auto& [id, follower] : followers_) latest = std::max(latest, follower.held_until);
  if (latest == 0) return 0;
  return static_cast<Nanoseconds>(quorum_value(members(), [&](NodeId id) {
    return static_cast<std::uint64_t>(id == settings_.self ? latest : followers_.at(id).held_until);
  }));
}

}  // namespace tally::consensus
