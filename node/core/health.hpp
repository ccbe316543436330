// The health of a node and its accounts, as the control operation `health` reports it. A node answers that operation by itself,
// so it is available without a leader. The console's status, /readyz, `tally alert list` and `tally tree` are derived from it.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace tally {

// Data counts as current for this long after a node last knew that it had every committed entry. It exceeds an election.
inline constexpr std::int64_t current_age_ms_max = 2'000;
// An outage raises an alert in the journal only if it lasts this long.
inline constexpr std::int64_t outage_alert_after_ms = 5'000;

// The part that only the node that runs the account knows. Times are nanoseconds on the wall clock, and 0 if unknown.
struct HostedHealth {
  std::string broker = "unknown";  // connected, disconnected or unknown
  std::string broker_detail{};
  std::int64_t broker_lost_at = 0;
  std::string clock{};  // live or backtest
  std::vector<std::string> stale_products{};
  std::int64_t stale_since = 0;
};
BOOST_DESCRIBE_STRUCT(HostedHealth, (), (broker, broker_detail, broker_lost_at, clock, stale_products, stale_since))

struct ReplicaHealth {
  std::string node;
  std::string role;  // leader, standby, witness or unknown
  std::int64_t committed = 0;
};
BOOST_DESCRIBE_STRUCT(ReplicaHealth, (), (node, role, committed))

struct AccountHealth {
  std::string account;
  std::string leader{};         // the node that runs the account; empty if there is none
  std::string leader_detail{};  // why there is none
  std::int64_t leader_lost_at = 0;
  std::int64_t age_ms = -1;  // since this node last knew that it had every committed entry; -1: not since it started
  HostedHealth hosted{};
  std::vector<ReplicaHealth> replicas{};

  bool current() const { return age_ms >= 0 && age_ms <= current_age_ms_max; }
};
BOOST_DESCRIBE_STRUCT(AccountHealth, (), (account, leader, leader_detail, leader_lost_at, age_ms, hosted, replicas))

struct ClusterNodeRow {
  std::string name;
  bool self = false;
  bool reachable = false;
  std::string console{};  // the URL that its console last announced
};
BOOST_DESCRIBE_STRUCT(ClusterNodeRow, (), (name, self, reachable, console))

struct NodeHealth {
  std::string node;
  std::string cluster{};  // empty on a standalone node
  std::vector<ClusterNodeRow> nodes{};
  std::vector<AccountHealth> accounts{};

  const AccountHealth* find(std::string_view account) const;
};
BOOST_DESCRIBE_STRUCT(NodeHealth, (), (node, cluster, nodes, accounts))

// Reading ignores unknown keys and keeps the defaults of missing ones, so that nodes of different versions understand each other.
boost::json::object health_json(const NodeHealth& health);
NodeHealth health_in(const boost::json::object& response);

// Alert texts for operators.
std::string no_leader_text(const AccountHealth& account);
std::string broker_lost_text(const HostedHealth& hosted);
std::string stale_prices_text(const HostedHealth& hosted);

// The code of the reason why the node cannot trade `account` (empty: any of its accounts), or an empty string if it is ready.
std::string why_not_ready(const NodeHealth& health, std::string_view account);

}  // namespace tally
