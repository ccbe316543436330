// The supervision tree of one account, from the cluster down to its actors. The API and `tally tree` both show it.
#pragma once

#include "actors/host/live/tree_row.hpp"
#include "node/core/health.hpp"

namespace tally {

struct SupervisionRow {
  std::string id;      // the path from the root. It contains the node's name, so an actor's id changes in a failover.
  std::string parent;  // empty for the root
  std::string level;   // cluster, node, process, account, supervisor, actor or worker
  std::string name;
  std::string state;
  std::string entity{};        // set for an actor, such as subscription/ann-btc
  std::uint64_t restarts = 0;  // this and `mailbox` include all descendants
  std::uint64_t mailbox = 0;
  std::uint64_t version = 0;
  Offset last_input = 0;
  std::uint64_t lag = 0;  // committed entries that a standby replica lacks
};
BOOST_DESCRIBE_STRUCT(SupervisionRow, (), (id, parent, level, name, state, entity, restarts, mailbox, version, last_input, lag))

// The rows of the control operation `tree`.
std::vector<TreeRow> tree_rows_in(const boost::json::object& response);

// The entity of a row of `shard`, such as "subscription/ann-btc". It is empty for the shard's own row.
std::string entity_name_of(const TreeRow& row, std::string_view shard);

// Rows in depth-first order. `actors` are the leader's rows of the account's shard, and are empty without a leader.
std::vector<SupervisionRow> supervision_tree(const NodeHealth& health, const std::string& account,
                                             const std::vector<TreeRow>& actors);

// Appends a shard with its supervisors and actors below the row `parent`. `shard` has its name, level and state.
void add_shard_to_tree(std::vector<SupervisionRow>& tree, const std::string& parent, SupervisionRow shard,
                       const std::vector<TreeRow>& actors);

}  // namespace tally
