#include "app/commands/cluster/cluster_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>
#include <set>

#include "app/backup/backup_folder.hpp"
#include "app/cluster/certificates.hpp"
#include "app/commands/cluster/cluster_address_command.hpp"
#include "app/commands/cluster/cluster_member_commands.hpp"
#include "app/setup/alert_setup.hpp"
#include "app/setup/backup_question.hpp"
#include "app/terminal_user.hpp"
#include "node/cluster/access_list.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/control/control_client.hpp"
#include "node/config/data_directory.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/profile.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/replication/recovery.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr const char* without_certificates =
    "this cluster has no certificates, so any user of this machine can join it and send orders. To add them, run "
    "`tally cluster certify`.\n";

struct ClusterArguments {
  std::string cluster = "tallystick";
  std::string name;
  std::string listen;
  std::string announce;
  std::string via;
  std::string token;
  std::optional<std::filesystem::path> keys;
  std::string certificates;
  std::string authority;
  std::string node;
  std::string duty = "voter";
  std::string spread;
  std::vector<std::string> profiles;
  bool all = false;
  bool witness = false;
  AlertAnswers alerts;
  BackupAnswers backup;
};

ClusterSettings first_settings(const DataDirectory& data, const ClusterArguments& arguments) {
  if (read_cluster_settings(data))
    throw CommandFailed(exit_refused, data.path.string() + " is already part of a cluster. See `tally cluster status`.");
  if (ControlClient::connect(data.socket()))
    throw CommandFailed(exit_busy, "a node is running on " + data.path.string() + ". Stop it first, or make it the first node "
                                   "of a cluster with `tally cluster invite`.");
  make_directory(data);
  std::filesystem::remove(members_file(data));
  ClusterSettings settings;
  settings.cluster = arguments.cluster;
  settings.name = arguments.name;
  settings.listen = arguments.listen;
  if (!arguments.announce.empty()) use_announced_address(settings, arguments.listen, arguments.announce);
  if (!arguments.certificates.empty()) settings.certificates = std::filesystem::absolute(arguments.certificates);
  return settings;
}

void say_what_is_next(const CommandLine& line, const ClusterSettings& settings, const DataDirectory& data) {
  const std::string id = id_text(replication::node_identity(data.journal()));
  if (line.json)
    return print_json(
        json::object{{"cluster", settings.cluster}, {"name", settings.name}, {"id", id}, {"listen", settings.listen}});
  std::cout << "node " << settings.name << " of cluster " << settings.cluster << ", id " << id << ", listens on "
            << settings.listen << (settings.any_interface ? " and this machine's other addresses\n" : "\n")
            << "Next: tallyd --data " << data.path.string() << '\n';
}

// Throws CommandFailed where one of them cannot be an account of a cluster.
std::string profile_for_cluster(const std::filesystem::path& file) {
  try {
    const Profile profile = read_profile(file);
    if (profile.venue_reach.address.empty())
      throw CommandFailed(exit_usage, file.string() + ": an account in a cluster needs a venue that runs as a separate process. "
                          "Set venue.address in this profile, or service.broker (`simulated` for paper trading).");
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  std::string text = read_file(file);
  if (text.size() > AccountDirectory::profile_bytes_max)
    throw CommandFailed(exit_refused, file.string() + " exceeds the profile size limit of " +
                                          std::to_string(AccountDirectory::profile_bytes_max >> 10) + " KiB. Shorten the file.");
  return text;
}

Symbol account_of(const std::string& profile) { return read_profile_text(profile, "the profile").account.account.symbol(); }

// Those that are named, else those that the directory or the surroundings keep. All are read before one is written.
std::vector<std::string> first_profiles(const DataDirectory& data, const std::vector<std::string>& named) {
  std::vector<std::string> texts;
  std::set<Symbol> accounts;
  std::vector<std::string> files = named;
  if (files.empty())
    for (const Symbol account : accounts_kept(data))
      files.push_back(data.account_profile(account).string());  // restored from a backup
  if (files.empty()) files.push_back(profile_file(std::nullopt, data.path).string());
  if (files.size() > AccountDirectory::accounts_max)
    throw CommandFailed(exit_refused, "too many profiles: a cluster can host at most " +
                                          std::to_string(AccountDirectory::accounts_max) + " accounts");
  for (const std::string& file : files) {
    texts.push_back(profile_for_cluster(file));
    const Symbol account = account_of(texts.back());
    if (!accounts.insert(account).second)
      throw CommandFailed(exit_usage,
                          "two profiles define account '" + std::string(account.text()) + "'. Pass only one of them.");
  }
  return texts;
}

// A directory that was a node alone may become a cluster's first, with all that it has.
void refuse_accounts_left_out(const DataDirectory& data, const std::vector<std::string>& profiles) {
  if (!data.has_journal()) return;
  const OpenedJournal opened = open_whole_journal({data.path, {}});
  for (const Symbol account : accounts_in(*opened.journal))
    if (std::none_of(profiles.begin(), profiles.end(), [&](const std::string& text) { return account_of(text) == account; }))
      throw CommandFailed(exit_refused, "the journal in " + data.path.string() + " contains account '" +
                                            std::string(account.text()) + "'. Pass its profile with --profile as well.");
}

void init(const CommandLine& line, const ClusterArguments& arguments) {
  const DataDirectory data = data_directory(line.where);
  ClusterSettings settings = first_settings(data, arguments);
  settings.founder = true;
  const std::vector<std::string> profiles = first_profiles(data, arguments.profiles);
  refuse_accounts_left_out(data, profiles);
  settings.given.emplace();
  for (const std::string& text : profiles) settings.given->emplace_back(keep_account_profile(data, text).text());
  if (settings.certificates.empty()) found_authority(settings, data);
  write_cluster_settings(data, settings);
  say_what_is_next(line, settings, data);
}

// Each node has its own backup folder and secrets. Without them, backups and alerts would pause when this node takes over.
void set_up_joined_node(const CommandLine& line, const ClusterArguments& arguments, const DataDirectory& data,
                        const std::vector<std::string>& notifiers) {
  if (arguments.witness) return;
  const bool may_ask = !line.json && is_person_typing();
  offer_alerts_after_join(data.path, notifiers, arguments.alerts, may_ask);
  try {
    // A released script may have a terminal, and answers every earlier question by an option.
    const bool is_scripted = arguments.alerts.phone && arguments.alerts.dead_mans_switch;
    ask_for_backups(data, data, arguments.backup, may_ask && !is_scripted && backup_folder_of(data).empty());
  } catch (const CommandFailed& error) {
    throw CommandFailed(error.code, std::string("this node has joined, but its backups are not set up: ") + error.what() +
                                        "\nStart tallyd, and run `tally backup --automatic FOLDER` here.");
  }
}

void join_by_token(const CommandLine& line, const ClusterArguments& arguments) {
  if (!arguments.via.empty() || !arguments.authority.empty() || !arguments.certificates.empty())
    throw CommandFailed(exit_usage, "a token cannot be combined with --via, --authority or --certificates. Omit them.");
  const DataDirectory data = data_directory(line.where);
  const JoinOptions options{arguments.name, arguments.listen, arguments.witness, arguments.announce};
  const JoinedCluster joined = join_with_token(data, arguments.token, options, arguments.keys);
  set_up_joined_node(line, arguments, data, joined.notifiers);
  say_what_is_next(line, joined.settings, data);
}

void join(const CommandLine& line, const ClusterArguments& arguments) {
  if (arguments.witness && !arguments.backup.folder.empty())
    throw CommandFailed(exit_usage, "a witness makes no backups. Omit --backup, and set a folder on another node.");
  if (!arguments.token.empty()) return join_by_token(line, arguments);
  if (arguments.name.empty() || arguments.listen.empty() || arguments.via.empty() || arguments.keys)
    throw CommandFailed(exit_usage, "TOKEN is required. Get one with `tally cluster invite` on a member. To join with a "
                                    "certificate instead, pass --name, --listen and --via.");
  const DataDirectory data = data_directory(line.where);
  ClusterSettings settings = first_settings(data, arguments);
  if (data.has_journal())
    throw CommandFailed(exit_refused, data.path.string() + " already contains a journal. Join with an empty data directory.");
  settings.via = {arguments.via};
  if (!arguments.authority.empty()) certify(settings, data, arguments.authority);
  else if (settings.certificates.empty() && !certify_as_others(settings, data)) std::cerr << "tally: " << without_certificates;
  if (arguments.authority.empty() && arguments.certificates.empty()) admit_through_neighbour(settings, data);
  const consensus::Duty duty = arguments.witness ? consensus::Duty::witness : consensus::Duty::voter;
  settings.book = {{replication::node_identity(data.journal()), settings.name, settings.listen, duty, false, 0}};
  write_cluster_settings(data, settings);
  set_up_joined_node(line, arguments, data, {});
  say_what_is_next(line, settings, data);
}

// A cluster of before that had none.
void certify(const CommandLine& line, const ClusterArguments& arguments) {
  const DataDirectory data = data_directory(line.where);
  auto settings = read_cluster_settings(data);
  if (!settings)
    throw CommandFailed(exit_not_found, data.path.string() + " is not part of a cluster. Create one with `tally cluster init`.");
  if (ControlClient::connect(data.socket()))
    throw CommandFailed(exit_busy, "a node is running on " + data.path.string() + ". Stop all nodes of the cluster first.");
  if (!settings->certificates.empty())
    throw CommandFailed(exit_refused, settings->name + " already has certificates in " + settings->certificates + ". To replace "
                        "them, use `tally certs rotate`.");
  if (arguments.authority.empty()) certify_late(*settings, data);
  else certify(*settings, data, arguments.authority);
  write_cluster_settings(data, *settings);
  if (line.json) return print_json(json::object{{"name", settings->name}, {"certificates", settings->certificates}});
  std::cout << settings->name << " now has a certificate. Start it when every node of " << settings->cluster << " has one.\n";
}

std::string text_at(const json::object& row, const char* key) { return std::string(row.at(key).as_string()); }

// Each with what is not as it is with everybody: "a, b (learner), c (3 behind, in doubt)". How far others are the leader alone
// knows.
std::string members_text(const json::object& group) {
  const auto committed = group.at("commit").to_number<std::uint64_t>();
  const bool known = text_at(group, "role") == "leader";
  std::string text;
  for (const json::value& value : group.at("members").as_array()) {
    const json::object& member = value.as_object();
    const auto has = member.at("match").to_number<std::uint64_t>();
    std::string notes = text_at(member, "duty") == "voter" ? "" : text_at(member, "duty");
    const auto note = [&](const std::string& what) { notes += (notes.empty() ? "" : ", ") + what; };
    if (known && has < committed) note(std::to_string(committed - has) + " behind");
    if (member.at("suspect").as_bool()) note("recovering lost data");
    text += (text.empty() ? "" : ", ") + text_at(member, "name") + (notes.empty() ? "" : " (" + notes + ")");
  }
  return text;
}

// What is not as it is in a cluster where all is well.
void print_remarks(const json::object& said) {
  const bool versions_differ = std::ranges::any_of(said.at("nodes").as_array(), [](const json::value& node) {
    return node.as_object().contains("other_version") && !node.at("gone").as_bool();
  });
  if (said.at("removed").as_bool())
    std::cout << "\nThis node was removed from the cluster. To add it again, join with an empty data directory.\n";
  else if (said.at("majority_lost").as_bool() && versions_differ)
    std::cout << "\nToo few nodes run this node's version to elect a leader. The others keep trading if they are a majority.\n"
                 "  -> Upgrade the remaining nodes.\n";
  else if (said.at("majority_lost").as_bool())
    std::cout << "\nThe majority is lost: this node reaches too few voters to elect a leader. Unless the others reach each other, "
                 "nothing is traded.\n  -> Start or reconnect them. If their addresses have changed, see `tally cluster set-address "
                 "--help`. If they are gone for good, see `tally cluster recover --help`.\n";
  for (const json::value& value : said.at("problems").as_array()) {
    const json::object& problem = value.as_object();
    std::cout << '\n' << text_at(problem, "severity") << ' ' << text_at(problem, "code") << ": " << text_at(problem, "text")
              << "\n  -> " << text_at(problem, "remedy") << '\n';
  }
  if (!said.at("authority_joins").as_bool())
    std::cout << "\nA new node needs an invitation. A certificate from the authority is not enough.\n";
  if (const int open = said.at("invitations").to_number<int>(); open > 0)
    std::cout << "\nOpen invitations: " << open << '\n';
  if (!said.at("certified").as_bool()) std::cout << '\n' << without_certificates;
  for (const json::value& certificate : said.at("certificates").as_array())
    if (const std::string warning = text_at(certificate.as_object(), "warning"); !warning.empty())
      std::cout << "\nWarning: " << warning << ".\n";
  std::string stays;
  for (const json::value& value : said.at("nodes").as_array())
    if (const json::object& row = value.as_object(); !row.at("spreads").as_bool() && !row.at("gone").as_bool())
      stays += (stays.empty() ? "" : ", ") + text_at(row, "name");
  if (!stays.empty()) std::cout << "\nAutomatic rebalancing of accounts is off for " << stays << '\n';
  if (const std::string unfit = text_at(said, "unfit"); !unfit.empty())
    std::cout << '\n' << unfit << ". This node becomes leader only if no other node can.\n";
  std::string stopped;
  for (const json::value& value : said.at("groups").as_array())
    if (const json::object& group = value.as_object(); text_at(group, "role") == "stopped")
      stopped += (stopped.empty() ? "" : ", ") + text_at(group, "shard");
  if (!stopped.empty())
    std::cout << "\nThis node has stopped replicating " << stopped << ". See log/node.log for the reason.\n";
  for (const json::value& value : said.at("groups").as_array())
    if (const std::string parked = text_at(value.as_object(), "parked"); !parked.empty())
      std::cout << '\n'
                << text_at(value.as_object(), "shard")
                << " is parked (not hosted) because it failed in the same way on several nodes: " << parked << '\n';
}

// Who left is of interest as long as it still votes somewhere.
bool is_member(const json::object& said, const std::string& id) {
  for (const json::value& group : said.at("groups").as_array())
    for (const json::value& member : group.as_object().at("members").as_array())
      if (text_at(member.as_object(), "id") == id) return true;
  return false;
}

// Empty if that node did not respond.
std::string version_cell(const json::object& node, const char* key) {
  return node.at(key).is_null() ? "" : text_at(node, key);
}

void status(const CommandLine& line) {
  json::object said = running_cluster_node(line).ask({{"op", "cluster_status"}, {"versions", true}});
  said.erase("ok");
  if (line.json) return print_json(said);
  Table nodes({{"NODE"}, {"ID"}, {"ADDRESS"}, {"ROLE"}, {"REACHABLE"}, {"ROUND TRIP", true}, {"VERSION"}, {"COMMIT"}});
  for (const json::value& value : said.at("nodes").as_array()) {
    const json::object& row = value.as_object();
    const bool leaves = row.at("gone").as_bool();
    if (leaves && !is_member(said, text_at(row, "id"))) continue;
    const bool joins = row.at("joining").as_bool();
    const json::value* trip = row.at("reachable").as_bool() ? row.if_contains("round_trip_us") : nullptr;
    nodes.row({text_at(row, "name") + (row.at("self").as_bool() ? " (this node)" : ""), text_at(row, "id"),
               text_at(row, "address"), leaves ? "leaving" : joins ? "joining" : text_at(row, "duty"),
               row.at("reachable").as_bool() ? "yes" : "no",
               trip ? std::to_string(trip->to_number<std::int64_t>()) + " us" : "",
               version_cell(row, row.contains("other_version") ? "other_version" : "version"),
               version_cell(row, "commit")});
  }
  nodes.print(std::cout, on_terminal());
  std::cout << '\n';
  Table shards({{"SHARD"}, {"LEADER"}, {"TERM", true}, {"COMMITTED", true}, {"LEASE"}, {"MEMBERS"}});
  for (const json::value& value : said.at("groups").as_array()) {
    const json::object& group = value.as_object();
    shards.row({text_at(group, "shard"), text_at(group, "leader"), std::to_string(group.at("term").to_number<std::uint64_t>()),
                std::to_string(group.at("commit").to_number<std::uint64_t>()), group.at("lease").as_bool() ? "held" : "",
                members_text(group)});
  }
  shards.print(std::cout, on_terminal());
  print_remarks(said);
}

// Whoever is lost stays out: should it come back, it is of the old generation.
void forget_others(const DataDirectory& data, consensus::NodeId self) {
  auto settings = read_cluster_settings(data);
  if (!settings) return;
  for (ClusterMember& member : settings->book)
    if (member.id != self) member.gone = true, ++member.version;
  write_cluster_settings(data, *settings);
}

void recover(const CommandLine& line, bool sure) {
  const DataDirectory data = data_directory(line.where);
  if (!sure)
    throw CommandFailed(exit_usage,
                        "recovery permanently discards journal entries that only the other nodes have and removes those nodes as "
                        "voters. Pass --yes only if a majority of the nodes will never return.");
  if (ControlClient::connect(data.socket()))
    throw CommandFailed(exit_busy, "a node is running on " + data.path.string() + ". Stop it first.");
  if (const auto settings = read_cluster_settings(data))
    if (const ClusterMember* own = settings->find(replication::node_identity(data.journal())); own && own->gone)
      throw CommandFailed(exit_refused, "this node was removed from the cluster. Recover from a member. If no member is left, "
                                        "run `tally backup` here and restore that backup.");
  json::array rows;
  Table table({{"SHARD"}, {"KEPT", true}, {"KNOWN COMMITTED", true}, {"GENERATION", true}});
  for (const replication::RecoveredShard& shard : replication::recover_alone(data.journal())) {
    rows.push_back(json::object{
        {"shard", shard.shard.text()}, {"end", shard.end}, {"committed", shard.committed}, {"generation", shard.generation}});
    table.row({std::string(shard.shard.text()), std::to_string(shard.end), std::to_string(shard.committed),
               std::to_string(shard.generation)});
  }
  forget_others(data, replication::node_identity(data.journal()));
  print(line, json::object{{"shards", std::move(rows)}}, table);
}

void add_account(const CommandLine& line) {
  if (!line.where.profile) throw CommandFailed(exit_usage, "--profile is required. Specify the profile of the account to add.");
  const std::string text = profile_for_cluster(*line.where.profile);
  const json::object said = running_cluster_node(line).ask({{"op", "account_add"}, {"profile", text}});
  const std::string name = text_at(said, "account");
  const bool added = said.at("added").as_bool();
  if (line.json) return print_json(json::object{{"account", name}, {"added", added}});
  std::cout << "account " << name << (added ? " was added to the cluster\n" : " is already in the cluster with this profile\n");
}

void list_accounts(const CommandLine& line) {
  const json::object said = running_cluster_node(line).ask({{"op", "cluster_accounts"}});
  Table table({{"ACCOUNT"}, {"LEADER"}, {"COMMITTED", true}});
  for (const json::value& value : said.at("accounts").as_array()) {
    const json::object& row = value.as_object();
    table.row({text_at(row, "account"), text_at(row, "leader"), std::to_string(row.at("committed").to_number<std::uint64_t>())});
  }
  print(line, said.at("accounts"), table);
}

void transfer(const CommandLine& line, const ClusterArguments& arguments) {
  if (arguments.all && line.where.account)
    throw CommandFailed(exit_usage, "--account and --all cannot be used together. Pass only one.");
  ControlClient node = running_cluster_node(line);
  node.about(line.where.account);
  node.ask({{"op", "cluster_transfer"}, {"to", arguments.node}, {"all", arguments.all}});
  const std::string done = "requested transfer of leadership to " + arguments.node +
                           (arguments.all        ? " for all accounts"
                            : line.where.account ? " for account " + *line.where.account
                                                 : "");
  if (line.json) print_json(json::object{{"done", done}});
  else std::cout << done << '\n';
}

// `sentence` replaces `done` in text output.
void ask(const CommandLine& line, json::object request, const std::string& done, const std::string& sentence = "") {
  running_cluster_node(line).ask(request);
  if (line.json) print_json(json::object{{"done", done}});
  else std::cout << (sentence.empty() ? done : sentence) << '\n';
}

}  // namespace

ControlClient running_cluster_node(const CommandLine& line) {
  const DataDirectory data = data_directory(line.where);
  if (!read_cluster_settings(data))
    throw CommandFailed(exit_not_found,
                        data.path.string() + " is not part of a cluster. Create one with `tally cluster invite`.");
  return running_node(data, "start one with tallyd --data " + data.path.string());
}

void add_cluster_commands(Command& app, CommandLine& line) {
  Command group = add_group(app, "cluster", "Create and manage a replicated cluster of nodes");
  group.example("tally cluster invite").example("tally cluster status");
  const auto arguments = std::make_shared<ClusterArguments>();
  const auto add_node = [&](Command& command) {
    command.add_option("--cluster", arguments->cluster, "Cluster name. Nodes of other clusters are refused.").shows_default();
    command.add_option("--announce", arguments->announce, announce_option_help);
    command.add_option("--certificates", arguments->certificates,
                       "Directory of this node's certificate, from `tally certs issue` (default: generate one)");
  };
  Command init_command = group.add_subcommand("init", "Create a cluster with this data directory as its first node");
  init_command.example("tally cluster init --data a --name a --listen 127.0.0.1:7471 --profile profile.yaml");
  init_command.add_option("--data", line.where.data, "Data directory of the node");
  init_command.add_option("--profile", arguments->profiles,
                          "Profile of an account to host. Repeat it for each account (default: the copy in the data directory, "
                          "or else cfg/default.yaml)");
  init_command.add_flag("--json", line.json, "Print JSON instead of text");
  init_command.add_option("--name", arguments->name, "Name of this node").required();
  init_command.add_option("--listen", arguments->listen, "HOST:PORT on which this node listens").required();
  add_node(init_command);
  init_command.callback([&line, arguments] { init(line, *arguments); });

  Command join_command =
      add_command(group, "join",
                  "Add a new node to a cluster. The new node's data directory must be empty. The node starts to vote in leader "
                      "elections when it has caught up.", line);
  join_command.example("tally cluster join TOKEN");
  join_command.example("tally cluster join --data b --name b --listen 127.0.0.1:7472 --via 127.0.0.1:7471");
  join_command.add_option("TOKEN", arguments->token, "Token from `tally cluster invite`, or - to read it from standard input");
  join_command.add_option("--keys", arguments->keys, "Private file with the broker's keys (default: ask on the terminal)");
  join_command.add_option("--name", arguments->name, "Name of this node (default: the host name)");
  join_command.add_option("--listen", arguments->listen,
                          "HOST:PORT on which this node listens (default: port 7471 of every interface)");
  add_node(join_command);
  join_command.add_option("--via", arguments->via, "HOST:PORT of an existing node of the cluster, to join without a token");
  join_command.add_option("--authority", arguments->authority,
                          "Directory of the certificate authority that issues this node's certificate (default: the authority "
                          "found in a sibling data directory)");
  join_command.add_flag("--witness", arguments->witness,
                        "Join as a witness, which votes and stores the log but hosts no accounts");
  join_command.add_option("--backup", arguments->backup.folder,
                          "Folder for this node's automatic backups, on another disk (default: a prompt, or none in a script)");
  join_command.add_option(recovery_key_option, arguments->backup.key_file, recovery_key_help);
  add_alert_options(join_command, arguments->alerts);
  join_command.callback([&line, arguments] { join(line, *arguments); });

  add_cluster_member_commands(group, line);

  Command certify_command = add_command(
      group, "certify", "Issue a certificate to a node of a cluster that has none yet. Stop all nodes first.", line);
  certify_command.example("tally cluster certify --data a");
  certify_command.add_option("--authority", arguments->authority,
                             "Directory of the certificate authority (default: the one found in a sibling data directory, or "
                             "else a new one)");
  certify_command.callback([&line, arguments] { certify(line, *arguments); });

  Command status_command = add_command(group, "status", "Show the cluster's nodes and the leader of each account, as this node "
      "sees them", line);
  status_command.example("tally cluster status --data a");
  status_command.callback([&line] { status(line); });

  Command transfer_command =
      add_account_command(group, "transfer",
                          "Transfer leadership to another node. The handover is orderly, so no order is left in an "
                          "unknown state.", line);
  transfer_command.example("tally cluster transfer --data a --all --to b");
  transfer_command.add_option("--to", arguments->node, "Node name or id").required();
  transfer_command.add_flag("--all", arguments->all, "Transfer all accounts, one at a time");
  transfer_command.callback([&line, arguments] { transfer(line, *arguments); });

  Command account_group = add_group(group, "account", "Add and list the accounts of a cluster");
  account_group.example("tally cluster account list --data a");
  add_command(account_group, "add",
              "Add the account defined by --profile to the cluster. Repeating it with the same profile changes nothing.",
              line)
      .example("tally cluster account add --data a --profile trend.yaml")
      .callback([&line] { add_account(line); });
  add_command(account_group, "list", "List the accounts with their leaders and committed offsets", line)
      .example("tally cluster account list --data a")
      .callback([&line] { list_accounts(line); });

  Command spread_command = add_command(group, "rebalance",
                                       "Turn automatic rebalancing of accounts on or off. With rebalancing on, the leadership "
                                           "of accounts moves to nodes that lead fewer accounts.", line);
  spread_command.example("tally cluster rebalance off --node b --data a");
  spread_command.add_option("SWITCH", arguments->spread, "New setting").required().one_of({"on", "off"});
  spread_command.add_option("--node", arguments->node, "Apply the setting only to this node, by name or id (default: all nodes)");
  spread_command.callback([&line, arguments] {
    json::object request{{"op", "cluster_spread"}, {"on", arguments->spread == "on"}};
    if (!arguments->node.empty()) request["node"] = arguments->node;
    ask(line, std::move(request),
        "automatic rebalancing of accounts is " + arguments->spread +
            (arguments->node.empty() ? "" : " for node " + arguments->node));
  });

  const auto sure = std::make_shared<bool>(false);
  Command recover_command =
      add_command(group, "recover",
                  "Force recovery from this node alone after a majority is permanently lost. Journal entries that only the lost "
                  "nodes had are discarded. Stop the node first.", line);
  recover_command.example("tally cluster recover --data a --yes");
  recover_command.add_flag("--yes", *sure, "Confirm that the majority will not return and accept the possible loss of data");
  recover_command.callback([&line, sure] { recover(line, *sure); });

  Command leave_command = add_command(
      group, "remove",
      "Remove a node from the cluster permanently and revoke its access. A majority of the remaining voters must be reachable.",
      line);
  leave_command.example("tally cluster remove c --data a");
  leave_command.add_option("NODE", arguments->node, "Node name or id").required();
  leave_command.callback([&line, arguments] {
    ask(line, {{"op", "cluster_leave"}, {"node", arguments->node}}, arguments->node + " leaves",
        "node " + arguments->node + " was removed from the cluster, and its access is revoked");
  });

  add_cluster_address_command(group, line);

  Command promote_command =
      add_command(group, "promote",
                  "Change a node's role. A node with the role voter votes in leader elections and can run accounts. A witness "
                      "only votes and stores the log.", line);
  promote_command.example("tally cluster promote c --to voter --data a");
  promote_command.add_option("NODE", arguments->node, "Node name or id").required();
  promote_command.add_option("--to", arguments->duty, "New role").one_of({"voter", "witness"}).shows_default();
  promote_command.callback([&line, arguments] {
    ask(line, {{"op", "cluster_promote"}, {"node", arguments->node}, {"duty", arguments->duty}},
        arguments->node + " will be a " + arguments->duty);
  });
}

}  // namespace tally
