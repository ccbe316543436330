// Generates cluster certificates automatically. The first node creates the certificate authority, and nodes on the same machine
// find it in a sibling data directory (a neighbour).
#include "app/cluster/certificates.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <vector>

#include "node/cluster/certificates/authority.hpp"
#include "app/commands/cluster/certificate_errors.hpp"
#include "app/exit_code.hpp"
#include "node/cluster/certificates/drafting.hpp"
#include "node/cluster/access_list.hpp"
#include "node/core/control/control_client.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr int neighbour_timeout_s = 15;

struct Neighbour {
  DataDirectory data;
  ClusterSettings settings;

  bool has_authority() const { return fs::exists(data.authority() / authority_key_file); }
};

// Finds the nodes of the same cluster in sibling data directories. Directories owned by another user are not trusted.
std::vector<Neighbour> neighbours(const ClusterSettings& settings, const DataDirectory& data) {
  std::vector<Neighbour> found;
  const fs::path own = fs::absolute(data.path).lexically_normal();
  const fs::path parent = (own.has_filename() ? own : own.parent_path()).parent_path();
  std::error_code unreadable;
  for (const fs::directory_entry& entry : fs::directory_iterator(parent, unreadable)) {
    struct stat owner {};
    if (::stat(entry.path().c_str(), &owner) != 0 || owner.st_uid != ::geteuid() || fs::equivalent(entry.path(), own)) continue;
    try {
      if (auto other = read_cluster_settings({entry.path()}); other && other->cluster == settings.cluster)
        found.push_back({{entry.path()}, std::move(*other)});
    } catch (const Failure&) {  // skip a directory whose cluster settings are invalid
    }
  }
  return found;
}

void make_certificate(ClusterSettings& settings, const DataDirectory& data, const fs::path& authority) {
  const fs::path out = fs::absolute(data.certificates());
  fs::remove(out / cluster::node_file);  // left by an earlier node in this directory
  Validity validity = valid_for(generated_certificate_days);
  validity.not_after_s =
      std::min(validity.not_after_s, cluster::facts_of(read_file(authority / cluster::authority_file)).not_after_s);
  issue_certificate(authority, replication::node_identity(data.journal()), out, validity);
  settings.certificates = out;
}

// Copies the certificate authority to this node, so that new nodes can still join after any one node is removed.
void copy_authority_to_node(const DataDirectory& data, const fs::path& from) {
  create_durable_directories(data.authority());
  write_private_file_atomically(data.authority() / authority_key_file, read_file(from / authority_key_file));
  write_file_atomically(data.authority() / cluster::authority_file, read_file(from / cluster::authority_file));
}

// Returns the certificate authority that the nodes share, or nullopt if none has one. Throws CommandFailed if there are several.
std::optional<fs::path> common_authority(const std::vector<Neighbour>& nodes) {
  std::map<std::string, fs::path> found;
  for (const Neighbour& node : nodes)
    if (node.has_authority()) found.emplace(read_file(node.data.authority() / cluster::authority_file), node.data.authority());
  if (found.size() > 1)
    throw CommandFailed(
        exit_usage,
        "several clusters on this machine have this name. Pass --authority with the certificate authority from the data "
        "directory of a node in the cluster that you want to join.");
  return found.empty() ? std::nullopt : std::optional(found.begin()->second);
}

}  // namespace

// Creates the cluster's certificate authority unless it exists, and issues this node's certificate.
void found_authority(ClusterSettings& settings, const DataDirectory& data) {
  with_certificates([&] {
    const fs::path authority = data.authority();
    const bool already_exists = fs::exists(authority / cluster::authority_file) &&
                                cluster::facts_of(read_file(authority / cluster::authority_file)).cluster == settings.cluster;
    if (!already_exists) create_authority(authority, settings.cluster, valid_for(generated_certificate_days));
    make_certificate(settings, data, authority);
  });
}

void certify(ClusterSettings& settings, const DataDirectory& data, const fs::path& authority) {
  with_certificates([&] { make_certificate(settings, data, authority); });
}

// Issues a joining node's certificate from a neighbour's authority. Returns false if the cluster uses no certificates.
bool certify_as_others(ClusterSettings& settings, const DataDirectory& data) {
  std::vector<Neighbour> nodes = neighbours(settings, data);
  const auto contact = std::find_if(nodes.begin(), nodes.end(), [&](const Neighbour& node) {
    return std::find(settings.via.begin(), settings.via.end(), node.settings.listen) != settings.via.end();
  });
  if (contact != nodes.end()) nodes = {*contact};
  if (!nodes.empty() &&
      std::all_of(nodes.begin(), nodes.end(), [](const Neighbour& node) { return node.settings.certificates.empty(); }))
    return false;
  const auto authority = common_authority(nodes);
  if (!authority)
    throw CommandFailed(
        exit_usage,
        "this node needs a cluster certificate. Pass --authority with the certificate authority from the first node's data "
        "directory, or --certificates with certificates issued for this node (see `tally certs`).");
  with_certificates([&] {
    make_certificate(settings, data, *authority);
    copy_authority_to_node(data, *authority);
  });
  return true;
}

std::string public_certificate(const fs::path& path) {
  const fs::path file = fs::is_directory(path) ? path / cluster::node_file : path;
  const drafting::Certificate certificate = drafting::certificate_in(read_if_there(file).value_or(""));
  if (!certificate)
    throw CommandFailed(exit_usage, file.string() + " contains no certificate. Create one with `tally certs issue`.");
  return drafting::pem_of(certificate.get());
}

// Asks a running neighbour with the same authority to admit this node, and copies its member list.
void admit_through_neighbour(const ClusterSettings& settings, const DataDirectory& data) {
  const auto authority = read_if_there(fs::path(settings.certificates) / cluster::authority_file);
  for (const Neighbour& node : neighbours(settings, data)) {
    if (!authority || authority != read_if_there(node_certificates(node.data, node.settings) / cluster::authority_file)) continue;
    try {
      auto member = ControlClient::connect(node.data.socket(), neighbour_timeout_s);
      if (!member) continue;
      if (!AccessList(node.data, node.settings).list().authority_joins)
        member->ask({{"op", "cluster_admit"}, {"certificate", public_certificate(settings.certificates)}});
      if (const auto list = read_if_there(members_file(node.data))) write_private_file_atomically(members_file(data), *list);
      return;
    } catch (const Failure&) {  // that member was removed or is unreachable
      continue;
    }
  }
}

// Issues a certificate in a cluster that was created without certificates.
void certify_late(ClusterSettings& settings, const DataDirectory& data) {
  const auto authority = common_authority(neighbours(settings, data));
  if (!authority) return found_authority(settings, data);
  with_certificates([&] {
    make_certificate(settings, data, *authority);
    copy_authority_to_node(data, *authority);
  });
}

}  // namespace tally
