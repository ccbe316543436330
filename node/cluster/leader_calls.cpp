// Runs an operation on the leader of a log (shard): locally if this node leads it, and otherwise by forwarding the request.
#include "node/cluster/leader_calls.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <thread>

#include "messages/json.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;
using replication::NodeId;

constexpr auto leader_call_timeout = 10s;
constexpr auto leader_wait_timeout = 10s;
constexpr auto read_timeout = 3s;

bool has_idempotency_key(const json::object& request) {
  const json::value* message = request.if_contains("message");
  return message && !key_of(message_from_json(*message)).empty();
}

// Whether the request is idempotent, so that it can be retried after an unknown outcome.
bool is_idempotent_request(const std::string& name, const json::object& request) {
  return name == "account_add" || name == "change_members" || name == "read_index" ||
         (name == "submit" && has_idempotency_key(request));
}

}  // namespace

json::object LeaderCalls::run(Symbol shard, const std::string& name, const json::object& request) const {
  const auto deadline = std::chrono::steady_clock::now() + leader_wait_timeout;
  std::optional<OutcomeUnknown> unknown_outcome;  // an earlier attempt may have succeeded, even if a later one is refused
  for (auto pause = 2ms;; pause = std::min(2 * pause, 50ms)) {  // a transfer takes tens of ms, an election hundreds
    try {
      NodeId leader = leader_of(shard);
      if (leader == consensus::nobody) leader = leader_reported_by_peers(shard);
      return run_at(leader, shard, name, request, leader_call_timeout, true);
    } catch (const Refused& refused) {
      const bool retry = dynamic_cast<const TryAgain*>(&refused) && std::chrono::steady_clock::now() <= deadline;
      if (!retry && unknown_outcome) throw *unknown_outcome;
      if (!retry) throw;
    } catch (const OutcomeUnknown& failure) {
      if (!is_idempotent_request(name, request) || std::chrono::steady_clock::now() > deadline) throw;
      unknown_outcome = failure;
    }
    std::this_thread::sleep_for(pause);
  }
}

json::object LeaderCalls::run_once(Symbol shard, const std::string& name, const json::object& request) const {
  return run_at(leader_of(shard), shard, name, request, NodeCalls::patience_among_nodes);
}

bool waits_for_leader(const json::object& request) {
  const json::value* waits = request.if_contains("wait_for_leader");
  return !waits || waits->as_bool();
}

json::object LeaderCalls::read(Symbol shard, const std::string& name, const json::object& request) const {
  if (waits_for_leader(request)) return run(shard, name, request);
  const NodeId leader = journal_.replica(shard) ? leader_of(shard) : leader_reported_by_peers(shard);
  return run_at(leader, shard, name, request, read_timeout);
}

json::object LeaderCalls::run_at(NodeId leader, Symbol shard, const std::string& name, const json::object& request,
                                 std::chrono::milliseconds timeout, bool report_writes) const {
  require_member_();
  if (leader == self()) return run_locally_(shard, name, request);
  if (!calls_.reaches(leader)) throw no_leader(shard);
  json::object response = calls_.ask(leader, {{"op", "control"}, {"shard", shard.text()}, {"request", request}}, timeout);
  if (report_writes) writes_.note(shard, response);
  response.erase(ForwardedWrites::offset_key);
  return response;
}

void LeaderCalls::await_own_writes() const { writes_.await(journal_); }

NodeId LeaderCalls::self() const { return journal_.self(); }

NodeId LeaderCalls::leader_of(Symbol shard) const {
  const auto replica = journal_.replica(shard);
  return replica ? replica->leader : consensus::nobody;
}

NodeId LeaderCalls::leader_reported_by_peers(Symbol shard) const {
  for (const NodeId other : calls_.reachable()) {
    try {
      const auto leader = id_of(text_at(calls_.ask(other, {{"op", "leader"}, {"shard", shard.text()}}), "leader"));
      if (leader && *leader != consensus::nobody) return *leader;
    } catch (const Failure&) {
    }
  }
  return consensus::nobody;
}

}  // namespace tally
