#include "node/cluster/link_watch.hpp"

#include <algorithm>
#include <utility>

namespace tally {
namespace {

// The smallest that this many per cent do not exceed.
std::optional<std::int64_t> percentile_us(std::vector<std::int64_t>& ns, std::size_t per_cent) {
  if (ns.empty()) return std::nullopt;
  const auto at = ns.begin() + static_cast<std::ptrdiff_t>((ns.size() * per_cent + 99) / 100 - 1);
  std::nth_element(ns.begin(), at, ns.end());
  return *at / 1'000;
}

}  // namespace

LinkReported LinkWatch::report(LinkOccasion occasion, Link& link, std::int64_t elapsed, Time at) const {
  const auto since_before = [&](std::uint64_t LinkSeen::*count) {
    return link.last.*count - std::min(link.last.*count, link.before.*count);
  };
  LinkReported said;
  said.node = node_;
  said.peer = link.last.peer;
  said.occasion = occasion;
  said.state = link.last.up ? LinkState::up : LinkState::down;
  if (!link.last.up) said.trouble = link.last.trouble;
  said.covered_ms = (elapsed - link.since) / 1'000'000;
  said.round_trip_p50_us = percentile_us(link.round_trips, 50);
  said.round_trip_p99_us = percentile_us(link.round_trips, 99);
  said.round_trips = link.round_trips.size();
  said.waiting_bytes = link.last.waiting_bytes;
  said.waiting_bytes_max = link.waiting_bytes_max;
  said.heartbeats_missed = since_before(&LinkSeen::heartbeats_missed);
  said.changes = since_before(&LinkSeen::changes);
  said.frames_dropped = since_before(&LinkSeen::frames_dropped);
  said.at = at;
  return said;
}

std::vector<LinkReported> LinkWatch::look(const std::vector<LinkSeen>& links, std::int64_t elapsed, Time at) {
  std::vector<LinkReported> told;
  for (const LinkSeen& seen : links) {
    const auto [known, first] = links_.try_emplace(seen.peer);
    Link& link = known->second;
    if (first) link.before = seen, link.before.changes = 0, link.since = elapsed;
    const LinkSeen before = std::exchange(link.last, seen);
    if (seen.up && seen.round_trip_ns > 0 && link.round_trips.size() < round_trips_max)
      link.round_trips.push_back(seen.round_trip_ns);
    link.waiting_bytes_max = std::max(link.waiting_bytes_max, seen.waiting_bytes);
    const bool changed = seen.up != before.up || seen.changes != before.changes;
    if (changed && link.told < changes_told_max) {
      ++link.told;
      told.push_back(report(seen.up ? LinkOccasion::came : LinkOccasion::went, link, elapsed, at));
    }
    if (elapsed - link.since < interval) continue;
    told.push_back(report(LinkOccasion::interval, link, elapsed, at));
    link = Link{seen, seen, elapsed, 0, 0, {}};
  }
  return told;
}

}  // namespace tally
