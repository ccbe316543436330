// A node's eligibility for leadership. unfit() returns why this node should not lead, and declines() why a node refuses a
// transfer. Both are empty if there is no reason. A yield is a leadership transfer caused by a fault.
#include "node/cluster/fitness.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "node/account/service_hooks.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/peer_clocks.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

std::string Fitness::unfit(Symbol account) const {
  if (!journal_.accepts_commands()) return "the disk has only " + std::to_string(journal_.free_bytes() >> 20) + " MiB free";
  return clocks_.apart() ? "this node's " + clocks_.text() : service_.unready(account);
}

std::string Fitness::declines(Symbol account) const {
  if (const std::string why = service_.unready(account); !why.empty()) return "NODE_NOT_READY: " + why;
  if (!journal_.has_room_to_lead()) return "DISK_RESERVE: that node's disk is nearly full";
  return clocks_.apart() ? "CLOCK_APART: that node's " + clocks_.text() : "";
}

std::string Fitness::declines(consensus::NodeId peer, Symbol account) const { return text_at(query(peer, account, ""), "why"); }

boost::json::object Fitness::query(consensus::NodeId peer, Symbol account, const std::string& cause) const {
  try {
    boost::json::object request{{"op", "declines"}, {"cause", cause}};
    if (!account.empty()) request["account"] = account.text();
    return calls_.ask(peer, request);
  } catch (const Failure&) {
    return {{"why", "NO_ANSWER: that node does not respond"}};
  }
}

boost::json::object Fitness::respond(const boost::json::object& request) const {
  const Symbol account = request.contains("account") ? Symbol(text_at(request, "account")) : Symbol();
  const std::string cause = text_at(request, "cause");
  boost::json::object response{{"why", declines(account)}};
  if (service_.lacks_only_programs(account) && declines().empty()) response["partly_ready"] = true;
  if (recent_yield(account, cause)) response["yielded"] = true;
  if (cause == broker_cause && service_.broker_reach(account) == ServiceHooks::BrokerReach::proven) response["proven"] = true;
  return response;
}

consensus::NodeId Fitness::successor(Symbol shard) const { return successor(shard, ""); }

// Leadership moves at most once per yield_interval for each cause. There are two exceptions, in which waiting would only delay
// exits: the target has proved that it can reach the broker, or this node already gave up the leadership and was re-elected.
consensus::NodeId Fitness::successor(Symbol account, const std::string& cause) const {
  auto replica = journal_.replica(account);
  if (!replica) return consensus::nobody;
  auto members = replica->members;
  std::ranges::rotate(members, std::ranges::find(members, journal_.self(), &replication::MemberStatus::id));  // round robin
  const std::optional<Yield> last = recent_yield(account, cause);
  bool is_limited = last.has_value();
  // A node that cannot run one strategy program is still a better leader than a node that cannot send orders.
  const bool lacks_broker = !service_.unready(account).empty() && !service_.lacks_only_programs(account);
  consensus::NodeId ready = consensus::nobody, partly_ready = consensus::nobody;
  for (const replication::MemberStatus& member : members) {
    if (member.id == journal_.self() || member.duty != consensus::Duty::voter || member.suspect || !calls_.reaches(member.id))
      continue;
    const boost::json::object response = query(member.id, account, cause);
    is_limited = is_limited || response.contains("yielded");
    if (lacks_broker && partly_ready == consensus::nobody && response.contains("partly_ready")) partly_ready = member.id;
    if (!text_at(response, "why").empty()) continue;
    if (cause.empty() || response.contains("proven")) return member.id;
    if (ready == consensus::nobody) ready = member.id;
  }
  if (ready == consensus::nobody) ready = partly_ready;
  return !is_limited || (last && last->is_own) ? ready : consensus::nobody;
}

void Fitness::announce_yield(Symbol account, const std::string& cause) const {
  const boost::json::object request{{"op", "yielded"}, {"account", account.text()}, {"cause", cause}};
  take_yield(request, true);
  calls_.tell_all(request);
}

void Fitness::take_yield(const boost::json::object& request, bool is_own) const {
  const std::lock_guard lock(yields_->mutex);
  yields_->last[{Symbol(text_at(request, "account")), text_at(request, "cause")}] = {std::chrono::steady_clock::now(),
                                                                                     wall_clock().ns, is_own};
}

std::optional<Fitness::Yield> Fitness::recent_yield(Symbol account, const std::string& cause) const {
  const std::lock_guard lock(yields_->mutex);
  const auto found = yields_->last.find({account, cause});
  if (found == yields_->last.end()) return std::nullopt;
  const Yield& last = found->second;
  const auto age = std::max(std::chrono::steady_clock::now() - last.at, std::chrono::nanoseconds(wall_clock().ns - last.wall_ns));
  return age < yield_interval ? std::optional(last) : std::nullopt;
}

}  // namespace tally
