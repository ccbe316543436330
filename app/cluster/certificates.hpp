// The certificates that a cluster makes itself: its authority stands in the data directory of the node that founded it, from
// which every node that joins on this machine gets one. Without them any user of the machine could join, and give orders.
//
//   <data>/authority/      ca.pem, ca.key: whoever reads the key can let nodes in
//   <data>/certificates/   ca.pem, node.pem
//
// Nodes of one machine find it beside their own directories; for another machine a certificate is made by hand
// (docs/reference/clusters.md). All throw CommandFailed.
#pragma once

#include <filesystem>
#include <optional>

#include "node/config/cluster_settings.hpp"

namespace tally {

// Makes the cluster's authority, where `data` has none, and this node's certificate; `settings` names it then.
void found_authority(ClusterSettings& settings, const DataDirectory& data);

// Makes this node's certificate from an authority.
void certify(ClusterSettings& settings, const DataDirectory& data, const std::filesystem::path& authority);

// The same for a node that joins: from the authority of a node beside `data`, the one that listens on `settings.via` where
// several clusters are there. False where that cluster has no certificates, as those of before. Throws where there is none to be
// found.
bool certify_as_others(ClusterSettings& settings, const DataDirectory& data);

// The node certificate in a file or certificate directory, without its private key.
std::string public_certificate(const std::filesystem::path& path);

// If the cluster requires invitations, asks a running member in a directory beside `data` to admit this node.
void admit_through_neighbour(const ClusterSettings& settings, const DataDirectory& data);

// For a node of a cluster that was founded without: from an authority beside it, or a new one.
void certify_late(ClusterSettings& settings, const DataDirectory& data);

}  // namespace tally
