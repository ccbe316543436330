// Addresses of nodes as people write them.
#pragma once

#include <string>

#include "actors/host/cluster/session/mesh.hpp"
#include "node/config/cluster_settings.hpp"

namespace tally {

// Throws Failure where `text` is no HOST:PORT.
cluster::Address address_of(const std::string& text);

// Throws BadRequest unless another node could dial it.
void require_dialable(const std::string& address);

// The address that the node enters in the address book when it starts.
const std::string& announced_address(const ClusterSettings& settings);
bool listens_on_every_interface(const ClusterSettings& settings);
// Records a listening address that the operator did not specify. A loopback address stays private.
void use_default_address(ClusterSettings& settings, const std::string& address);
// For --announce. If `listen` is empty, the node listens at the announced port of every interface. Throws BadRequest.
void use_announced_address(ClusterSettings& settings, const std::string& listen, const std::string& announce);

// Records a new address for this node or another one, named by name or id. Throws BadRequest or NotFound and changes nothing.
// For this node, `auto` restores the default. Returns the node's id.
consensus::NodeId change_address(ClusterSettings& settings, consensus::NodeId self, const std::string& node,
                                 const std::string& address);

}  // namespace tally
