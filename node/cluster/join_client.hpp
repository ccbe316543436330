// The joining node's side of an invitation. It creates the node's key, which never leaves this machine. It sends the token's
// secret only to a member that authenticates with a key listed in the token.
#pragma once

#include <boost/json/array.hpp>

#include "node/cluster/invitation_token.hpp"
#include "node/config/cluster_settings.hpp"

namespace tally {

struct JoinOptions {
  std::string name{};    // empty: the host name, made unique
  std::string listen{};  // empty: the address from which this machine reaches the cluster
  bool witness = false;
  std::string announce{};  // empty: as `listen`
};

struct JoinedCluster {
  ClusterSettings settings{};
  boost::json::array brokers{};  // as broker_files() returns them
  std::vector<std::string> notifiers{};
};

// Makes `data` the directory of a member. It can be repeated after a failure or a success. Throws Failure and CertificateError.
JoinedCluster join_by_invitation(const DataDirectory& data, const InvitationToken& token, const JoinOptions& options);

}  // namespace tally
