// This node's copy of the cluster's member list, which decides which peers may connect. In the address book (`settings.book`), a
// member is `gone` once it has been removed.
#include "node/cluster/access_list.hpp"

#include <boost/json.hpp>

#include "actors/host/cluster/certificate.hpp"
#include "actors/host/live/time_authority.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

std::filesystem::path members_file(const DataDirectory& data) { return data.path / "members.json"; }

// If the configured path is missing, the data directory may have been moved together with the certificates inside it.
std::filesystem::path node_certificates(const DataDirectory& data, const ClusterSettings& settings) {
  const bool moved = !settings.certificates.empty() && !std::filesystem::exists(settings.certificates) &&
                     std::filesystem::exists(data.certificates());
  return moved ? data.certificates() : std::filesystem::path(settings.certificates);
}

AccessList::AccessList(const DataDirectory& data, const ClusterSettings& settings)
    : file_(members_file(data)), certificates_(node_certificates(data, settings)) {
  for (const ClusterMember& member : settings.book)
    if (member.gone) revoked_.insert(member.id);
  if (certificates_.empty()) return;
  const auto authority_file = certificates_ / cluster::authority_file;
  try {
    // The transport reports a missing file.
    if (const auto pem = read_if_there(authority_file)) authority_ = cluster::facts_of(*pem).key;
    if (std::filesystem::exists(file_)) list_ = parse_member_list(read_file(file_));
  } catch (const cluster::CertificateError& error) {
    throw Failure(authority_file.string() + ": " + error.what());
  } catch (const Failure& error) {
    throw Failure(file_.string() + ": " + error.what() + ". Copy the file from another node");
  }
  list_.use_authority(authority_);
  for (const ListedMember& member : list_.members)
    if (member.removed) revoked_.insert(member.id);
}

MemberList AccessList::list() const {
  const std::lock_guard lock(mutex_);
  return list_;
}

void AccessList::adopt(MemberList committed) {
  const std::lock_guard one_at_a_time(adopting_);
  if (committed.version <= list().version) return;
  const std::string text = member_list_text(committed);
  committed.use_authority(authority_);
  {
    const std::lock_guard lock(mutex_);
    list_ = std::move(committed);  // first, so that a full disk does not delay a revocation
  }
  write_private_file_atomically(file_, text + '\n');
}

void AccessList::revoke(replication::NodeId node) {
  const std::lock_guard lock(mutex_);
  revoked_.insert(node);
}

bool AccessList::revoked(replication::NodeId node) const {
  const std::lock_guard lock(mutex_);
  return revoked_.contains(node);
}

cluster::PeerAccess AccessList::check(const cluster::PeerIdentity& peer, bool connected) const {
  const std::lock_guard lock(mutex_);
  return revoked_.contains(peer.id) ? cluster::PeerAccess::removed : list_.access(peer, connected, wall_clock());
}

void AccessList::revoked_by(const cluster::PeerIdentity& peer) {
  const std::lock_guard lock(mutex_);
  revoker_ = peer;
}

bool AccessList::revoked_by_peer() const {
  std::unique_lock lock(mutex_);
  const auto revoker = revoker_;
  lock.unlock();
  return revoker && check(*revoker, true) == cluster::PeerAccess::granted;
}

void AccessList::on_join(JoinHandler handler) {
  const std::unique_lock lock(join_mutex_);
  join_ = std::move(handler);
}

std::string AccessList::join(const cluster::PeerIdentity& peer, const std::string& request) {
  const std::shared_lock lock(join_mutex_);
  try {
    if (!join_) throw TryAgain("the node is stopping. Try again");
    return join_(peer, request);
  } catch (const std::exception& error) {
    return boost::json::serialize(failure_json(error));
  }
}

}  // namespace tally
