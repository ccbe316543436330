// The API read of the supervision tree: the cluster's nodes and an account's actors, with their restart counts.
#include "app/gateway/reads/tree_reads.hpp"

#include <boost/json.hpp>
#include <map>

#include "app/gateway/reads/reader_text.hpp"
#include "messages/event_line.hpp"

namespace tally {
namespace {

Keyed<SupervisionRow> supervision_rows(QueryContext& query) {
  if (!query.health) throw Unreachable("the node is unreachable, so its actors are unknown. Check that tallyd is running");
  const std::string account(query.account.account().text());
  const Principal viewer = tree_viewer(query);
  std::map<std::string, std::uint64_t> restarts;  // per visible actor; taken from the journal, so it survives a failover
  for (const auto& [entity, life] : query.account.happenings().lives())
    if (may_see_entity(viewer, query.account.states(), entity)) restarts[text_of(entity)] = life.restarts;
  if (query.release) query.release();
  std::vector<TreeRow> actors = leader_tree_rows(query.node, account).value_or(std::vector<TreeRow>());
  if (!sees_everything(viewer))
    std::erase_if(actors, [&](const TreeRow& row) { return !restarts.contains(entity_name_of(row, account)); });
  for (TreeRow& row : actors) row.restarts = std::max(row.restarts, restarts[entity_name_of(row, account)]);
  NodeHealth health = *query.health;
  if (!sees_everything(viewer)) health.workers.clear();  // the workers would reveal strategy names
  Keyed<SupervisionRow> rows;
  for (const SupervisionRow& row : supervision_tree(health, account, actors)) rows.emplace_back(row.id, row);
  return rows;
}

}  // namespace

std::optional<std::vector<TreeRow>> leader_tree_rows(const RemoteJournal& node, const std::string& account) {
  try {
    return tree_rows_in(node.ask({{"op", "tree"}, {"shard", account}}, account));
  } catch (const Failure&) {
    return std::nullopt;
  }
}

Principal tree_viewer(const QueryContext& query) {
  Principal viewer = query.who;
  if (const auto investor = query.investor()) {
    viewer.role = Role::investor;
    viewer.of = *investor;
  }
  return viewer;
}

std::vector<Read> tree_reads() {
  return {read_of<SupervisionRow>("tree", "The supervision tree: cluster, nodes, replicas, supervisors and actors, parents first",
                                  Visibility::by_investors, true, supervision_rows,
                                  {{"investor", "Only the actors of this investor"}})
              .without_history()
              .refreshed_every(1'000)};
}

}  // namespace tally
