// Requests that the local node replicate the user log now. The result lists the peers that have not confirmed it.
#include "node/storage/users/user_sync.hpp"

#include <boost/json.hpp>

#include "node/config/cluster_settings.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/failure.hpp"

namespace tally {

std::vector<std::string> sync_user_log(const DataDirectory& data) {
  constexpr int timeout_seconds = 10;
  std::vector<std::string> peers;
  try {
    const auto cluster = read_cluster_settings(data);
    if (!cluster) return peers;
    for (const ClusterMember& member : cluster->book)
      if (!member.gone && member.name != cluster->name) peers.push_back(member.name);
    auto node = ControlClient::connect(data.socket(), timeout_seconds);
    if (!node) return peers;
    return boost::json::value_to<std::vector<std::string>>(node->ask({{"op", "users_sync"}}).at("pending"));
  } catch (const Failure&) {
    return peers;  // the change is durable here, and the node sends it when it can
  }
}

}  // namespace tally
