// Leadership transfers in a healthy cluster: automatic rebalancing, and the transfers that an operator requests.
//
// Thread-safe.
#pragma once

#include <mutex>

#include "node/cluster/leadership_spread.hpp"

namespace tally {

class AddressBook;
class ClusterAccounts;
class Fitness;
class NodeCalls;
class RocksDbJournal;

class HandOvers {
 public:
  // The references must outlive this object.
  HandOvers(const SpreadPace& pace, const RocksDbJournal& journal, const AddressBook& book, const ClusterAccounts& accounts,
            const Fitness& fitness, NodeCalls& calls);

  // Transfers one account if this node leads more than its share.
  void rebalance();

  // An operator's transfer, called on the leader. The target is notified first, so that rebalancing does not undo it.
  // Throws as HostedAccount::transfer does.
  void transfer_by_operator(Symbol account, consensus::NodeId target);
  void note_operator_assignment(Symbol account);  // notes that an operator assigned the account to this node

 private:
  const RocksDbJournal& journal_;
  const AddressBook& book_;
  const ClusterAccounts& accounts_;
  const Fitness& fitness_;
  NodeCalls& calls_;
  std::mutex mutex_;
  LeadershipSpread balancer_;
};

}  // namespace tally
