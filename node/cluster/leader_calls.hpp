// The routing of operations that only a log's leader can run. They run locally if this node is the leader, and are forwarded
// otherwise. A call waits for an election, up to a timeout. Thread-safe.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <string>

#include "messages/symbol.hpp"
#include "node/cluster/forwarded_writes.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;
class RocksDbJournal;

// False if the request has "wait_for_leader": false.
bool waits_for_leader(const boost::json::object& request);

class LeaderCalls {
 public:
  // Runs an operation locally. Throws Failure, which is no_leader if this node does not lead the log.
  using Here = std::function<boost::json::object(Symbol shard, const std::string& name, const boost::json::object& request)>;

  // `journal` and `calls` must outlive this object. `require_member` throws if this node was removed.
  LeaderCalls(
      const RocksDbJournal& journal, NodeCalls& calls, Here here, std::function<void()> require_member = [] {})
      : journal_(journal), calls_(calls), run_locally_(std::move(here)), require_member_(std::move(require_member)) {}

  // Throws Failure: the leader's error, NO_LEADER if no leader was elected in time, or UNKNOWN.
  boost::json::object run(Symbol shard, const std::string& name, const boost::json::object& request) const;

  // One attempt with a short timeout, for callers that must not wait for an election.
  boost::json::object run_once(Symbol shard, const std::string& name, const boost::json::object& request) const;

  // A read for a client. If the request has "wait_for_leader": false, it fails at once without a leader.
  boost::json::object read(Symbol shard, const std::string& name, const boost::json::object& request) const;

  // Waits until this node has committed the writes that run() has forwarded.
  void await_own_writes() const;

  consensus::NodeId self() const;
  consensus::NodeId leader_of(Symbol shard) const;  // the last known leader, or nobody if this node is not a member

 private:
  boost::json::object run_at(consensus::NodeId leader, Symbol shard, const std::string& name, const boost::json::object& request,
                             std::chrono::milliseconds timeout, bool report_writes = false) const;
  consensus::NodeId leader_reported_by_peers(Symbol shard) const;

  const RocksDbJournal& journal_;
  NodeCalls& calls_;
  const Here run_locally_;
  const std::function<void()> require_member_;
  mutable ForwardedWrites writes_;
};

}  // namespace tally
