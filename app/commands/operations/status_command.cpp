// `tally status`: prints the health of a running node's accounts, with a remedy for each problem.
#include "app/commands/operations/status_command.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iomanip>
#include <iostream>

#include "actors/host/live/build_version.hpp"
#include "actors/host/live/time_authority.hpp"
#include "app/commands/account_notice.hpp"
#include "files/time_text.hpp"
#include "app/installation/installed_service.hpp"
#include "app/noun_count.hpp"
#include "app/terminal_user.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/alert_causes.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"
#include "node/core/release_check.hpp"
#include "node/core/remedies.hpp"
#include "node/views/protection.hpp"

namespace tally {
namespace {

constexpr std::size_t status_rows_max = 5;  // per heading or problem code

void print_status_rows(const char* heading, const std::vector<std::string>& rows, std::size_t rows_max = status_rows_max) {
  constexpr int heading_width = 12;
  for (std::size_t i = 0; i < rows.size() && i <= rows_max; ++i)
    std::cout << std::left << std::setw(heading_width) << (i == 0 ? heading : "")
              << (i < rows_max ? rows[i] : "... (--json lists more)") << '\n';
}

std::string whole_second_text(std::int64_t ns) { return iso_time(Time{ns - ns % ns_per_s}); }

std::string trading_mode_text(const HostedHealth& hosted) {
  const std::string& mode = hosted.mode;
  if (mode.empty() && !hosted.venue.empty()) return ", waiting for its first connection to the broker";
  if (mode == "paper") return ", paper trading";
  if (mode == "real") return ", REAL MONEY";
  return mode == "dry_run" ? ", dry run (no orders are sent)" : "";
}

std::string node_roles_text(const NodeHealth& health, const AccountHealth& account) {
  std::string text;
  for (const ClusterNodeRow& node : health.nodes) {
    const auto replica = std::ranges::find(account.replicas, node.name, &ReplicaHealth::node);
    const std::string role = node.joining                        ? "joining"
                             : !node.reachable                   ? "UNREACHABLE"
                             : replica == account.replicas.end() ? "unknown"
                                                                 : replica->role;
    text.append(text.empty() ? "" : ", ").append(node.name).append(" (").append(role).append(")");
  }
  return health.nodes.size() == 2 ? text + ". Failover needs a third node: see `tally cluster invite`" : text;
}

std::string stop_status_text(const StopHealth& row) {
  const std::string position = row.subscription + ": " + row.quantity + ' ' + row.product;
  const std::string note = row.note.empty() ? "" : " (" + row.note + ')';
  if (row.level.empty()) return position + ", no stop" + note;
  const Ratio distance = row.distance.empty() ? Ratio{} : Ratio::parse(row.distance);
  const std::string from_price =
      distance < Ratio{} ? ", crossed by " + ratio_as_percent(-distance) : ", " + ratio_as_percent(distance) + " away";
  return position + ", stop at " + row.level + (row.distance.empty() ? "" : from_price) + ", loss " + row.loss + ", " +
         row.resting + " resting at the broker, " + row.watched + " watched by the node" + note;
}

void print_protection_status(const HostedHealth& hosted) {
  std::vector<std::string> stops(hosted.stops.size());
  std::ranges::transform(hosted.stops, stops.begin(), stop_status_text);
  if (hosted.more_stops > 0)
    stops.push_back("... (`tally protection show` lists " + std::to_string(hosted.more_stops) + " more)");
  print_status_rows("Protection", hosted.instructions);
  print_status_rows("Stops", stops, stops.size());
}

std::string backup_age_text(std::int64_t at) {
  if (at == 0) return "none yet";
  const auto minutes = static_cast<std::size_t>(std::max<std::int64_t>(0, wall_clock().ns - at) / (60 * ns_per_s));
  const std::size_t hours = minutes / 60;
  if (minutes == 0) return "just now";
  return (hours == 0   ? noun_count(minutes, "minute")
          : hours < 48 ? noun_count(hours, "hour")
                       : noun_count(hours / 24, "day")) +
         " ago";
}

void print_backup_status(const NodeHealth& health) {
  std::vector<std::string> rows;
  for (const BackupHealth& row : health.backups)
    rows.push_back((health.cluster.empty() ? "" : row.node + ": ") + backup_age_text(row.at) +
                   (row.folder.empty() ? ", not automatic" : ", to " + row.folder) +
                   (row.same_disk ? " (not on a separate disk)" : "") + (row.encrypted ? ", encrypted" : "") +
                   (row.failure.empty() ? "" : ", FAILING"));
  print_status_rows("Backup", rows);
}

void print_account_summary(const NodeHealth& health, const AccountHealth& account) {
  const HostedHealth& hosted = account.hosted;
  std::vector<std::string> prices, strategies, positions, processes;
  for (const PriceHealth& row : hosted.prices)
    prices.push_back(row.product + (row.price.empty() ? ": none yet"
                                                      : ' ' + row.price + " at " + whole_second_text(row.at) + ", " + row.state));
  for (const StrategyHealth& row : hosted.strategies)
    strategies.push_back(row.strategy + ": " + (row.state == "warming_up" ? row.detail : row.state) +
                         (row.evaluated_through == 0 ? "" : ", last bar " + whole_second_text(row.evaluated_through)));
  for (const MismatchHealth& row : hosted.mismatches)
    positions.push_back(row.subscription + ": " + row.status + ", " + row.reason);
  for (const ProcessHealth& row : health.processes)
    if (!row.detail.empty() && (row.account.empty() || row.account == account.account))
      processes.push_back(row.name + " on " + row.node + ": " + row.state + ", " + row.detail);
  if (!hosted.venue.empty() && prices.empty()) prices.emplace_back("none needed, because no product is traded");
  if (!hosted.venue.empty() && strategies.empty()) strategies.emplace_back("none");
  print_status_rows("Account", {account.account + trading_mode_text(hosted)});
  print_status_rows("Nodes", {node_roles_text(health, account)});
  print_status_rows("Broker", {hosted.venue + (hosted.venue.empty() ? "" : ", ") + hosted.broker});
  print_status_rows("Processes", processes);
  print_status_rows("Prices", prices);
  print_status_rows("Strategies", strategies);
  print_status_rows("Mismatches", positions);
  print_protection_status(hosted);
  print_backup_status(health);
}

// Indents the continuation lines of a problem's text, which may end with a traceback.
std::string indented_problem_text(std::string text) {
  for (std::size_t at = text.find('\n'); at != std::string::npos; at = text.find('\n', at + 1)) text.insert(at + 1, "      ");
  return text;
}

void print_with_remedies(const char* heading, const std::vector<HealthProblem>& problems) {
  if (!problems.empty()) std::cout << '\n' << heading << '\n';
  std::map<std::string, std::size_t> counts;
  for (const HealthProblem& problem : problems) {
    const std::size_t earlier_count = counts[problem.code]++;
    if (earlier_count == status_rows_max) std::cout << "  ... (--json lists more of " << problem.code << ")\n";
    if (earlier_count >= status_rows_max) continue;
    std::cout << "  " << problem.severity << ' ' << problem.code << ": " << indented_problem_text(problem.text) << '\n';
    if (!problem.remedy.empty()) std::cout << "    -> " << problem.remedy << '\n';
  }
}

// Returns the operator's tasks, without those that repeat a problem. A missed entry signal is reported as both.
std::vector<HealthProblem> tasks_without_duplicates(const HostedHealth& hosted) {
  std::vector<HealthProblem> tasks = hosted.tasks;
  for (const HealthProblem& problem : hosted.problems)
    std::erase_if(tasks, [&](const HealthProblem& task) {
      return task.code == Code::POSITIONS_DIFFER && std::ranges::count(problem.subscriptions, task.subject) > 0;
    });
  return tasks;
}

bool needs_operator_attention(const AccountHealth& account) {
  return !account.hosted.problems.empty() ||
         std::ranges::any_of(account.hosted.tasks, [](const HealthProblem& task) { return task.severity != "info"; });
}

// Adds the user's options, such as --data and --account, to the suggested commands, so that they can be run as printed.
void complete_remedies(std::vector<HealthProblem>& problems, const RemedyOptions& options) {
  for (HealthProblem& problem : problems) {
    problem.text = with_options(problem.text, options);
    problem.remedy = completed_remedy(problem.code, problem.remedy, options);
    problem.commands = remedy_commands(problem.remedy);
  }
}

void complete_remedies(NodeHealth& health, const CommandLine& line, const DataDirectory& data) {
  RemedyOptions options{line.where.data || line.where.profile ? std::filesystem::absolute(data.path).string() : "",
                        line.where.account.value_or(""), line.by, !line.json && can_prompt()};
  complete_remedies(health.problems, options);
  for (AccountHealth& account : health.accounts) {
    if (health.accounts.size() > 1) options.account = account.account;
    complete_remedies(account.hosted.problems, options);
    complete_remedies(account.hosted.tasks, options);
    for (MismatchHealth& row : account.hosted.mismatches) row.reason = with_options(row.reason, options);
  }
}

// They have marks that only the console can fill in.
boost::json::value without_plain_forms(boost::json::value json) {
  if (auto* rows = json.if_array())
    for (boost::json::value& row : *rows) row = without_plain_forms(std::move(row));
  if (auto* fields = json.if_object()) {
    for (const char* name : {"plain_text", "plain_remedy"}) fields->erase(name);
    for (auto& field : *fields) field.value() = without_plain_forms(std::move(field.value()));
  }
  return json;
}

std::string remedy_without_node(const DataDirectory& data) {
  if (!data.has_journal()) return "it holds no account. Run `tally init`, or pass --data";
  for (const InstalledService& service : installed_services())
    if (std::error_code closed; std::filesystem::equivalent(service.data, data.path, closed))
      return "nothing is traded here. Start its service with `sudo systemctl start " + service.unit + '`';
  return "nothing is traded here. Start tallyd";
}

void print_node_health(CommandLine& line) {
  const DataDirectory data = data_directory(line.where);
  ControlClient node = running_node(data, remedy_without_node(data));
  NodeHealth health = health_in(node.ask({{"op", "health"}, {"current", true}}));
  report_version_mismatch(health, "This command", build_version, node.release());  // a forgotten restart after an upgrade
  const std::string wanted = line.where.account.value_or("");
  if (!wanted.empty()) std::erase_if(health.accounts, [&](const AccountHealth& account) { return account.account != wanted; });
  if (health.accounts.empty())
    throw NotFound("the node has no account" + (wanted.empty() ? "" : " '" + wanted + "'") + ". Check --data and --account");
  for (AccountHealth& account : health.accounts) account.hosted.tasks = tasks_of(health, account);
  health.problems = problems_of(health);
  for (AccountHealth& account : health.accounts) account.hosted.problems = problems_of(account);
  if (!health.problems.empty() || std::ranges::any_of(health.accounts, needs_operator_attention)) line.exit_code = exit_differs;
  complete_remedies(health, line, data);
  if (line.json) return print_json(without_plain_forms(health_json(health)));
  if (const std::string demo = demo_account_warning(data); !demo.empty()) std::cerr << demo << '\n';
  for (const AccountHealth& account : health.accounts) {
    if (&account != &health.accounts.front()) std::cout << '\n';
    print_account_summary(health, account);
    print_with_remedies("Problems", account.hosted.problems);
    print_with_remedies("Waiting for an operator", tasks_without_duplicates(account.hosted));
  }
  print_with_remedies("Problems of the nodes", health.problems);
  if (line.exit_code == exit_done) std::cout << "\nNo problems.\n";
}

}  // namespace

void add_account_status_command(Command app, CommandLine& line) {
  add_account_command(app, "status",
                      "Show whether everything works, and what to do if not. It covers the nodes, the broker, prices, strategies "
                      "and everything that waits for an operator. Exits with code 6 if something is wrong.",
                      line)
      .example("tally status")
      .callback([&line] { print_node_health(line); });
}

}  // namespace tally
