// Collects each node's version for the cluster's status and health.
#include "node/cluster/node_versions.hpp"

#include <boost/json.hpp>

#include "actors/host/live/build_version.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/request_fields.hpp"

namespace tally {

boost::json::object own_version() { return {{"version", build_version}, {"commit", build_commit}}; }

void add_node_versions(boost::json::object& status, NodeCalls& calls) {
  std::map<std::string, boost::json::object> peers;
  for (const auto& [peer, response] : calls.ask_all({{"op", "version"}})) peers[id_text(peer)] = response;
  for (boost::json::value& node : status.at("nodes").as_array()) {
    boost::json::object& row = node.as_object();
    boost::json::object version = row.at("self").as_bool() ? own_version() : peers[text_at(row, "id")];
    for (const char* key : {"version", "commit"}) row[key] = version[key];
  }
}

OtherVersions other_versions(const cluster::CafTransport& transport) {
  OtherVersions versions;
  for (const cluster::PeerStatus& peer : transport.peers())
    if (peer.id != consensus::nobody && peer.version != cluster::PeerVersion::same) versions[peer.id] = peer.version;
  return versions;
}

}  // namespace tally
