// What a node of a cluster sees of its links and shards, as metrics. Labels are names of nodes, accounts and roles: with 32
// members and 64 accounts some 3,000 series at most.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/cluster/certificates/expiry.hpp"
#include "node/cluster/link_watch.hpp"
#include "node/core/metric_family.hpp"
#include "persistence/replication/replica.hpp"

namespace tally {

struct ClusterFigures {
  std::vector<LinkSeen> links;
  std::map<std::string, LinkReported> link_intervals;   // by peer: the last one summed up
  std::vector<replication::ReplicaStatus> shards;
  std::vector<Symbol> hosted;
  std::map<consensus::NodeId, std::string> names;
  bool accepts_commands = true;
  std::int64_t clock_ahead_ms = 0;      // of the median of the nodes'
  std::vector<CertificateExpiry> certificates{};
};

std::vector<MetricFamilyOf> cluster_metrics(const ClusterFigures& figures);
const char* text_of(consensus::Role role);

}  // namespace tally
