// Addresses of nodes as people write them.
#pragma once

#include <string>

#include "actors/host/cluster/session/mesh.hpp"
#include "node/config/cluster_settings.hpp"

namespace tally {

// Throws Failure where `text` is no HOST:PORT.
cluster::Address address_of(const std::string& text);

// Records a new address for this node or another one, named by name or id. Throws BadRequest or NotFound and changes nothing.
// Returns the node's id.
consensus::NodeId change_address(ClusterSettings& settings, consensus::NodeId self, const std::string& node,
                                 const std::string& address);

}  // namespace tally
