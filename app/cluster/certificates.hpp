// Automatically generated cluster certificates. The certificate authority (CA) is stored in the data directory of the cluster's
// first node, and issues a certificate to every node that joins on the same machine. Without certificates, any user of the
// machine could join the cluster and place orders.
//
// - <data>/authority/ has ca.pem and ca.key. Anyone who can read the key can admit nodes.
// - <data>/certificates/ has ca.pem and node.pem.
//
// Nodes on one machine find the CA in a sibling data directory. For another machine, issue a certificate manually
// (docs/reference/clusters.md). All functions throw CommandFailed.
#pragma once

#include <filesystem>
#include <optional>

#include "node/config/cluster_settings.hpp"

namespace tally {

// Creates the cluster's CA unless `data` has it, issues this node's certificate, and stores its directory in `settings`.
void found_authority(ClusterSettings& settings, const DataDirectory& data);

// Issues this node's certificate from the CA in `authority`.
void certify(ClusterSettings& settings, const DataDirectory& data, const std::filesystem::path& authority);

// Issues a joining node's certificate from the CA of a node in a sibling directory. If there are several clusters, it uses the
// node that listens on `settings.via`. Returns false for an older cluster that uses no certificates. Throws if no CA is found.
bool certify_as_others(ClusterSettings& settings, const DataDirectory& data);

// The node certificate in a file or certificate directory, without its private key.
std::string public_certificate(const std::filesystem::path& path);

// If the cluster requires invitations, asks a running member in a directory beside `data` to admit this node.
void admit_through_neighbour(const ClusterSettings& settings, const DataDirectory& data);

// Issues a certificate in a cluster that was created without certificates. Uses a sibling node's CA, or creates a new CA.
void certify_late(ClusterSettings& settings, const DataDirectory& data);

}  // namespace tally
