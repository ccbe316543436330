// Raft membership changes. Each log's leader adds and removes one node at a time, until the members match the address book.
// A new node starts as a learner, and becomes a voter when it has caught up.
#pragma once

#include <string>

#include "persistence/consensus/types.hpp"

namespace tally {

class AddressBook;
class NodeCalls;
class RocksDbJournal;
struct ClusterMember;

// Makes at most one change in each log that this node leads. An unreachable node is not added, because it may not exist.
void keep_members(RocksDbJournal& journal, const AddressBook& book, const NodeCalls& calls);

// Throws Refused if any log would be left without a majority of voters that this node can reach.
void require_majority_without(const std::string& node, const AddressBook& book, const RocksDbJournal& journal,
                              const NodeCalls& calls);

// Throws Refused if any log would be left with too few voters.
void require_voters_without(const ClusterMember& member, const RocksDbJournal& journal);

// Operator commands that remove a node or set its role in the address book. They throw Failure if a log would refuse the change.
// Without that check, a node that appears to be removed could still be needed for a majority.
void let_leave(const std::string& node, AddressBook& book, const RocksDbJournal& journal);
void give_duty(const std::string& node, consensus::Duty duty, AddressBook& book, const RocksDbJournal& journal);

}  // namespace tally
