// Does what only the leader of a log can: here, where this node leads it; else at whoever does, as long as somebody may come to
// lead. No state of its own; from any thread.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <string>

#include "messages/symbol.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;
class RocksDbJournal;

// False if the request has "wait_for_leader": false.
bool waits_for_leader(const boost::json::object& request);

class LeaderCalls {
 public:
  // What this node does as a leader. Throws Failure: no_leader where it does not lead the log.
  using Here = std::function<boost::json::object(Symbol shard, const std::string& name, const boost::json::object& request)>;

  // `journal` and `calls` outlive it.
  LeaderCalls(const RocksDbJournal& journal, NodeCalls& calls, Here here)
      : journal_(journal), calls_(calls), here_(std::move(here)) {}

  // Throws Failure: what the leader said, NO_LEADER where nobody came to lead in time, or UNKNOWN.
  boost::json::object run(Symbol shard, const std::string& name, const boost::json::object& request) const;

  // One attempt with a short timeout, for callers that must not wait for an election.
  boost::json::object run_once(Symbol shard, const std::string& name, const boost::json::object& request) const;

  // A read for a client. If the request has "wait_for_leader": false, it fails at once without a leader.
  boost::json::object read(Symbol shard, const std::string& name, const boost::json::object& request) const;

  consensus::NodeId self() const;
  consensus::NodeId leader_of(Symbol shard) const;  // as this node knows; nobody where it is no member

 private:
  boost::json::object run_at(consensus::NodeId leader, Symbol shard, const std::string& name, const boost::json::object& request,
                             std::chrono::milliseconds timeout) const;
  consensus::NodeId leader_by_others(Symbol shard) const;

  const RocksDbJournal& journal_;
  NodeCalls& calls_;
  const Here here_;
};

}  // namespace tally
