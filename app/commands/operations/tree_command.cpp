// `tally tree`: prints the supervision tree, from the cluster down to the actors. If no node is running, the tree is read from
// the journal.
#include "app/commands/operations/tree_command.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <map>

#include "app/commands/submit.hpp"
#include "files/wall_time.hpp"
#include "node/core/failure.hpp"
#include "node/views/resting_tree.hpp"
#include "node/views/supervision_tree.hpp"

namespace tally {
namespace {

struct AccountTree {
  std::vector<SupervisionRow> tree;
  std::vector<TreeRow> actors;  // the flat list in --json
  std::string note{};
  std::exception_ptr failure{};  // why the actors are missing
};

// Whether the account has had no leader for too long. The command waits for an election, but not for a lost quorum.
bool is_long_outage(const AccountHealth* account) {
  return account && account->leader_lost_at != 0 && (wall_time().ns - account->leader_lost_at) / ns_per_ms > current_age_ms_max;
}

void add_venue_shard(AccountTree& out, const std::string& parent, Symbol venue, const std::vector<TreeRow>& rows) {
  add_shard_to_tree(out.tree, parent, {"", "", "account", std::string(venue.text()), rows.at(0).state}, rows);
  out.actors.insert(out.actors.end(), rows.begin(), rows.end());
}

// A leader counts restarts only since it started the account. The journal's count survives a failover.
std::vector<TreeRow> with_recorded_restarts(std::vector<TreeRow> actors, const OpenedJournal& opened) {
  if (actors.empty()) return actors;
  std::map<std::string, std::uint64_t> restarts;
  for (const TreeRow& row : resting_tree(*opened.journal, opened.account))
    restarts[entity_name_of(row, opened.account.text())] = row.restarts;
  for (TreeRow& row : actors) row.restarts = std::max(row.restarts, restarts[entity_name_of(row, opened.account.text())]);
  return actors;
}

AccountTree running_tree(const Where& where, const OpenedJournal& opened) {
  const std::string account(opened.account.text());
  ControlClient node = running_node(data_directory(where), "it has just stopped");
  node.about(account);
  AccountTree out;
  NodeHealth health = health_in(node.ask({{"op", "health"}}));
  try {
    const bool waits = !is_long_outage(health.find(account));
    out.actors = tree_rows_in(node.ask({{"op", "tree"}, {"shard", account}, {"wait_for_leader", waits}}));
  } catch (const Failure&) {
    out.failure = std::current_exception();
  }
  health = health_in(node.ask({{"op", "health"}}));
  out.tree = supervision_tree(health, account, with_recorded_restarts(out.actors, opened));
  if (const AccountHealth* status = health.find(account); status && status->leader.empty()) out.note = no_leader_text(*status);
  // Only a standalone node can have an embedded venue.
  if (const std::string venue(node.ask({{"op", "ping"}}).at("venue").as_string()); !venue.empty())
    add_venue_shard(out, std::string(out.tree.at(1).id), Symbol(venue),
                    tree_rows_in(node.ask({{"op", "tree"}, {"shard", venue}})));
  return out;
}

AccountTree tree_from_journal(const OpenedJournal& opened) {
  AccountTree out{{}, resting_tree(*opened.journal, opened.account)};
  add_shard_to_tree(out.tree, "", {"", "", "account", std::string(opened.account.text()), "at rest"}, out.actors);
  if (!opened.venue.empty()) add_venue_shard(out, "", opened.venue, resting_tree(*opened.journal, opened.venue));
  out.note = "No node is running on this data directory. The state shown was read from the journal.";
  return out;
}

Table tree_table(const std::vector<SupervisionRow>& rows) {
  std::map<std::string, std::string> last_child, indent;
  for (const SupervisionRow& row : rows) last_child[row.parent] = row.id;
  Table table({{"ENTITY"}, {"STATE"}, {"RESTARTS", true}, {"VERSION", true}, {"QUEUED", true}, {"LAST INPUT", true}});
  for (const SupervisionRow& row : rows) {
    const bool last = last_child[row.parent] == row.id;
    std::string name = indent[row.parent];
    if (!row.parent.empty()) {
      indent[row.id] = name + (last ? "   " : "|  ");
      name += last ? "`- " : "|- ";
    }
    name += row.entity.empty() ? row.level + ' ' + row.name : row.entity;
    const std::string state = row.lag == 0 ? row.state : row.state + ", " + std::to_string(row.lag) + " behind";
    const auto shown = [](std::uint64_t number) { return number == 0 ? std::string() : std::to_string(number); };
    table.row(
        {name, state, std::to_string(row.restarts), shown(row.version), std::to_string(row.mailbox), shown(row.last_input)});
  }
  return table;
}

void print_tree(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  const AccountTree found = opened.running ? running_tree(line.where, opened) : tree_from_journal(opened);
  boost::json::array rows, tree;
  for (const TreeRow& row : found.actors)
    rows.push_back(boost::json::object{{"path", row.path},
                                       {"state", row.state},
                                       {"restarts", row.restarts},
                                       {"stream_version", row.stream_version},
                                       {"mailbox", row.mailbox},
                                       {"last_input", row.last_input}});
  for (const SupervisionRow& row : found.tree) tree.push_back(boost::json::value_from(row));
  Table table = tree_table(found.tree);
  print(line, boost::json::object{{"running", opened.running}, {"rows", std::move(rows)}, {"tree", std::move(tree)}}, table);
  if (!line.json && !found.note.empty()) std::cout << found.note << '\n';
  if (found.failure) std::rethrow_exception(found.failure);
}

}  // namespace

void add_tree_command(Command app, CommandLine& line) {
  add_account_command(app, "tree",
                      "Show the supervision tree: the cluster, its nodes, the account's leader and standby replicas, and each "
                      "process, worker, supervisor and actor with its state, restarts and queued messages",
                      line)
      .example("tally tree")
      .callback([&line] { print_tree(line); });
}

}  // namespace tally
