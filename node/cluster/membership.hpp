// Who votes on the logs: a leader makes members of those whom the address book names, one at a time. Who joined learns first, and
// votes when it has caught up; who left is no member any more.
#pragma once

#include <string>

#include "persistence/consensus/types.hpp"

namespace tally {

class AddressBook;
class NodeCalls;
class RocksDbJournal;
struct ClusterMember;

// One step of each log that this node leads. Who cannot be reached is not made a member: a name in a book proves nothing.
void keep_members(RocksDbJournal& journal, const AddressBook& book, const NodeCalls& calls);

// Throws Refused if any log would be left without a majority of voters that this node can reach.
void require_majority_without(const std::string& node, const AddressBook& book, const RocksDbJournal& journal,
                              const NodeCalls& calls);

// Throws Refused if any log would be left with too few voters.
void require_voters_without(const ClusterMember& member, const RocksDbJournal& journal);

// By a person. Throws Failure where the logs would refuse it, too: a node that is gone by the book and still votes would be
// missed once it is stopped.
void let_leave(const std::string& node, AddressBook& book, const RocksDbJournal& journal);
void give_duty(const std::string& node, consensus::Duty duty, AddressBook& book, const RocksDbJournal& journal);

}  // namespace tally
