// Whether a node should lead. It should not if its disk is nearly full, its clock is wrong, or it is not ready to trade the
// account. It then leads only if no other node can. Stateless; any thread may call it.
#pragma once

#include <string>

#include "messages/symbol.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;
class PeerClocks;
class RocksDbJournal;
class ServiceHooks;

class Fitness {
 public:
  // All outlive it.
  Fitness(const RocksDbJournal& journal, const PeerClocks& clocks, NodeCalls& calls, const ServiceHooks& service)
      : journal_(journal), clocks_(clocks), calls_(calls), service_(service) {}
  Fitness(const RocksDbJournal& journal, const PeerClocks& clocks, NodeCalls& calls);  // released signature

  // Without an account, these consider only the machine.
  std::string unfit(Symbol account = {}) const;                             // why this node should not lead; empty: it may
  std::string declines(Symbol account = {}) const;                          // why it refuses a transfer, which is stricter
  std::string declines(consensus::NodeId peer, Symbol account = {}) const;  // the same for another node, which is queried
  consensus::NodeId successor(Symbol shard) const;                          // a node that may lead it, or nobody

 private:
  const RocksDbJournal& journal_;
  const PeerClocks& clocks_;
  NodeCalls& calls_;
  const ServiceHooks& service_;
};

}  // namespace tally
