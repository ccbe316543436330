// The conversion of a running single node into the first node of a cluster. The journal and its generation stay as they are.
#pragma once

#include "node/config/cluster_settings.hpp"
#include "node/config/profile.hpp"
#include "node/core/control/control_server.hpp"

namespace tally {

// The single node's operation `cluster_create`. It writes the certificates and cluster.json, and then calls `stop`. The caller
// starts again as a cluster node.
ControlServer::Operation cluster_conversion(const DataDirectory& data, std::function<void()> stop);

// Moves the single node's profile to its location in a cluster, if necessary, and returns it. Returns nullopt if it is invalid.
std::optional<Profile> finish_conversion(const DataDirectory& data, const ClusterSettings& settings);

}  // namespace tally
