// The state of this node's links to the other cluster nodes. seen() returns a snapshot, and look() the reports that are due.
#include "node/cluster/peer_links.hpp"

#include <chrono>
#include <numeric>

#include "node/cluster/address_book.hpp"

namespace tally {
namespace {

std::uint64_t frames_dropped(const cluster::PeerStatus& peer) {
  return std::accumulate(peer.dropped.begin(), peer.dropped.end(), std::uint64_t{0});
}

}  // namespace

PeerLinks::PeerLinks(const AddressBook& book, const cluster::CafTransport& transport)
    : book_(book), transport_(transport), watch_(book.name()) {}

std::vector<LinkSeen> PeerLinks::seen() const {
  std::vector<LinkSeen> links;
  const auto peers = transport_.peers();
  for (const ClusterMember& member : book_.members()) {
    if (member.gone || member.id == book_.self()) continue;
    LinkSeen& link = links.emplace_back();
    link.peer = member.name;
    for (const cluster::PeerStatus& peer : peers)
      if (peer.id == member.id)
        link = {member.name,        peer.reachable, peer.round_trip,      peer.waiting_bytes,
                peer.pulses_missed, peer.changes,   frames_dropped(peer), peer.trouble};
  }
  return links;
}

std::vector<LinkReported> PeerLinks::look(Time at) {
  std::vector<LinkReported> reports = watch_.look(seen(), std::chrono::steady_clock::now().time_since_epoch().count(), at);
  std::lock_guard lock(mutex_);
  for (const LinkReported& report : reports)
    if (report.occasion == LinkOccasion::interval) intervals_[report.peer] = report;
  return reports;
}

std::map<std::string, LinkReported> PeerLinks::intervals() const {
  std::lock_guard lock(mutex_);
  return intervals_;
}

}  // namespace tally
