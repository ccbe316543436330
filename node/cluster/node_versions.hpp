// The version and the commit of each node, and the nodes that this one cannot talk to because of their version.
#pragma once

#include <boost/json/object.hpp>
#include <map>

#include "actors/host/cluster/cluster_transport.hpp"

namespace tally {

class NodeCalls;

// This node's response to the call `version`.
boost::json::object own_version();

// Adds `version` and `commit` to each node of a ClusterView::status(). They are null if the node does not respond.
void add_node_versions(boost::json::object& status, NodeCalls& calls);

// The peers that are running, but whose handshake fails because they are older or newer than this node.
using OtherVersions = std::map<consensus::NodeId, cluster::PeerVersion>;
OtherVersions other_versions(const cluster::CafTransport& transport);

}  // namespace tally
