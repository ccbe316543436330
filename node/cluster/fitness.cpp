#include "node/cluster/fitness.hpp"

#include <boost/json.hpp>

#include "node/account/service_hooks.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/peer_clocks.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

const ServiceHooks without_child_processes{};

}  // namespace

Fitness::Fitness(const RocksDbJournal& journal, const PeerClocks& clocks, NodeCalls& calls)
    : Fitness(journal, clocks, calls, without_child_processes) {}

std::string Fitness::unfit(Symbol account) const {
  if (!journal_.accepts_commands()) return "the disk has only " + std::to_string(journal_.free_bytes() >> 20) + " MiB free";
  return clocks_.apart() ? "this node's " + clocks_.text() : service_.unready(account);
}

std::string Fitness::declines(Symbol account) const {
  if (const std::string why = service_.unready(account); !why.empty()) return "NODE_NOT_READY: " + why;
  if (!journal_.has_room_to_lead()) return "DISK_RESERVE: that node's disk is nearly full";
  return clocks_.apart() ? "CLOCK_APART: that node's " + clocks_.text() : "";
}

std::string Fitness::declines(consensus::NodeId peer, Symbol account) const {
  try {
    boost::json::object request{{"op", "declines"}};
    if (!account.empty()) request["account"] = account.text();
    return text_at(calls_.ask(peer, request), "why");
  } catch (const BadRequest&) {
    return "";  // of a version that does not know the question: as before there was one
  } catch (const Failure&) {
    return "NO_ANSWER: that node does not respond";
  }
}

consensus::NodeId Fitness::successor(Symbol shard) const {
  const auto replica = journal_.replica(shard);
  if (!replica) return consensus::nobody;
  for (const replication::MemberStatus& member : replica->members)
    if (member.id != journal_.self() && member.duty == consensus::Duty::voter && !member.suspect && calls_.reaches(member.id) &&
        declines(member.id, shard).empty())
      return member.id;
  return consensus::nobody;
}

}  // namespace tally
