// The nodes that the cluster has admitted, but that do not count towards any majority yet.
#pragma once

#include <algorithm>

#include "node/config/cluster_settings.hpp"
#include "persistence/replication/replica.hpp"

namespace tally {

// A node gets its vote once it runs and has caught up. A node that is to stay a learner is not joining.
inline bool is_joining(const ClusterMember& node, const std::vector<replication::ReplicaStatus>& replicas) {
  bool knows_voters = false;
  for (const replication::ReplicaStatus& replica : replicas)
    for (const replication::MemberStatus& member : replica.members) {
      const bool votes = member.duty != consensus::Duty::learner;
      if (member.id == node.id && (votes || node.duty == consensus::Duty::learner)) return false;
      knows_voters = knows_voters || votes;
    }
  return knows_voters && !node.gone;
}

}  // namespace tally
