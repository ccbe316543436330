// Detection of stale reads from a cluster node that is stopped, cut off from the leader or catching up.
#include "node/account/access/stale_reads.hpp"

#include <boost/json.hpp>
#include <map>

#include "actors/host/live/time_authority.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

// Longer than an election, so that an ordinary failover causes no warning.
constexpr std::int64_t current_within_ms = 2'000;

bool has_other_nodes(const DataDirectory& data) {
  try {
    const auto cluster = read_cluster_settings(data);
    return cluster && cluster->knows_others();
  } catch (const Failure&) {
    return true;  // a damaged cluster.json must not keep anybody from reading the journal
  }
}

// Returns, for each shard, the time since the running node last confirmed that it had every committed entry. A shard without such
// a confirmation is omitted.
std::map<Symbol, std::int64_t> current_ago_ms(const DataDirectory& data) {
  auto node = ControlClient::connect(data.socket());
  if (!node) throw Unreachable("lost the connection to the node. Check that tallyd is running, then try again");
  std::map<Symbol, std::int64_t> ages;
  const boost::json::object status = node->ask({{"op", "cluster_status"}});
  for (const boost::json::value& value : status.at("groups").as_array()) {
    const boost::json::object& group = value.as_object();
    const Symbol shard(std::string_view(group.at("shard").as_string()));
    if (const boost::json::value& ago = group.at("current_ago_ms"); !ago.is_null()) ages[shard] = ago.to_number<std::int64_t>();
  }
  return ages;
}

std::optional<std::int64_t> newest_entry_ns(const Journal& journal, Symbol account) {
  const Offset last = journal.committed(account);
  if (last == 0) return std::nullopt;
  return journal.read(account, last, 1).at(0)->recorded_at.ns;
}

}  // namespace

std::vector<StaleRead> stale_reads(const DataDirectory& data, const OpenedJournal& opened, const std::vector<Symbol>& accounts) {
  if (!has_other_nodes(data)) return {};
  const auto ages = opened.running ? current_ago_ms(data) : std::map<Symbol, std::int64_t>();
  std::vector<StaleRead> stale;
  for (const Symbol account : accounts) {
    const auto age = ages.find(account);
    if (age != ages.end() && age->second <= current_within_ms) continue;
    const auto as_of =
        age == ages.end() ? newest_entry_ns(*opened.journal, account) : std::optional(wall_clock().ns - age->second * ns_per_ms);
    stale.push_back({std::string(account.text()), as_of, opened.running});
  }
  return stale;
}

}  // namespace tally
