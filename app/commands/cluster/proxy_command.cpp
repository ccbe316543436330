// `tally proxy`: records the console's public address, and prints the Caddyfile for the reverse proxy that serves it.
#include "app/commands/cluster/proxy_command.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/operations/user_commands.hpp"
#include "app/gateway/proxy/caddyfile.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/config/public_origin.hpp"
#include "node/core/control/port_reservation.hpp"
#include "node/core/health.hpp"

namespace tally {
namespace {

constexpr int first_proxied_port = 9'443;

struct ProxyArguments {
  std::string name;
  std::vector<std::string> nodes;
  CaddyOptions caddy;
  bool renew = false, remove = false;
};

std::string origin_of_public_name(const std::string& name) try {
  std::string origin = canonical_origin(name.find("://") == std::string::npos ? "https://" + name : name);
  if (!origin.starts_with("https://")) throw std::invalid_argument("must use https, because passwords and tokens are sent to it");
  return origin;
} catch (const std::invalid_argument& error) {
  throw CommandFailed(exit_usage, std::string("NAME ") + error.what());
}

// Chooses the address at which the proxy reaches a node. A known node keeps its port, and nodes on one machine get different
// ports.
std::string proxied_address(const std::string& host, const ProxiedNode* existing, std::vector<ProxiedNode>& taken) {
  if (existing) return existing->is_chosen ? existing->address : host + ':' + port_part(existing->address);
  for (int port = first_proxied_port;; ++port) {
    std::string address = host + ':' + (is_loopback_host(host) ? port_part(PortReservation().address()) : std::to_string(port));
    if (std::ranges::count(taken, address, &ProxiedNode::address) == 0)
      return taken.emplace_back(ProxiedNode{"", address}).address;
  }
}

// Lists the nodes behind the proxy. Witnesses (vote-only nodes) are left out, because they run no console.
std::vector<ProxiedNode> proxied_nodes(const std::optional<ClusterSettings>& cluster, const ProxySettings& before) {
  std::vector<ClusterMember> members = cluster ? cluster->book : std::vector{ClusterMember{consensus::nobody, "", "127.0.0.1:0"}};
  std::ranges::sort(members, {}, &ClusterMember::name);
  std::vector<ProxiedNode> nodes, taken = before.nodes;
  for (const ClusterMember& member : members) {
    if (member.gone || member.duty == consensus::Duty::witness) continue;
    const ProxiedNode* existing = before.find(member.name);
    nodes.push_back({member.name, proxied_address(host_part(member.address), existing, taken), existing && existing->is_chosen});
  }
  if (nodes.empty()) throw CommandFailed(exit_refused, "this node does not know its cluster yet. Start tallyd, and try again");
  return nodes;
}

void choose_proxied_address(std::vector<ProxiedNode>& nodes, const std::string& argument) {
  const std::size_t equals = argument.find('=');
  const std::string name = equals == std::string::npos ? "" : argument.substr(0, equals), address = argument.substr(equals + 1);
  const auto node = std::ranges::find(nodes, name, &ProxiedNode::name);
  if (node == nodes.end())
    throw CommandFailed(exit_usage, "--node " + argument + " names no node that can lead. Pass " +
                                        (nodes.front().name.empty() ? "only HOST:PORT"
                                                                    : "NAME=HOST:PORT, with a name from `tally cluster status`"));
  try {
    canonical_origin("https://" + address + "/");
    is_name(address);  // throws if the port is missing
  } catch (const std::exception&) {
    throw CommandFailed(exit_usage, "--node " + argument + " has an invalid address. Use HOST:PORT, such as 10.0.0.7:9443");
  }
  *node = {name, address, true};
}

void warn_of_missing_consoles(const DataDirectory& data, const ClusterSettings& cluster) {
  auto node = ControlClient::connect(data.socket());
  if (!node) return;
  const NodeHealth health = health_in(node->ask({{"op", "health"}}));
  for (const ClusterNodeRow& row : health.nodes)
    if (const ClusterMember* member = cluster.find(row.name);
        row.reachable && row.console.empty() && member && member->duty != consensus::Duty::witness)
      std::cerr << "tally: warning: node " << row.name << " runs no console. Set service.console to true in the profile.\n";
}

void print_proxy(const CommandLine& line, const ProxySettings& settings, const CaddyOptions& options) {
  const std::string text = caddyfile(settings, options);
  // The text holds the proxy's secret, so a file that the shell has opened for it is closed to other users.
  if (struct stat output{}; ::fstat(STDOUT_FILENO, &output) == 0 && S_ISREG(output.st_mode))
    ::fchmod(STDOUT_FILENO, output.st_mode & ~mode_t{S_IRWXO});
  boost::json::array nodes;
  for (const ProxiedNode& node : settings.nodes)
    nodes.emplace_back(boost::json::object{{"name", node.name}, {"address", node.address}});
  if (line.json) return print_json(boost::json::object{{"origin", settings.origin}, {"nodes", nodes}, {"caddyfile", text}});
  std::cout << text << std::flush;
  std::cerr << "tally: links and webhooks now use " << settings.origin << ". On the machine with that name, save this text as\n  "
            << options.path << " (for any other place, pass --path), and restart Caddy. It must be able to reach:\n";
  for (const ProxiedNode& node : settings.nodes)
    std::cerr << "  " << node.address << (node.name.empty() ? "" : ", node " + node.name)
              << (is_loopback_host(host_part(node.address)) ? " (if Caddy runs on another machine, pass --node)\n" : "\n");
}

void remove_proxy(const CommandLine& line, const ProxyArguments& arguments, Users& users) {
  if (!arguments.name.empty() || !arguments.nodes.empty() || arguments.renew)
    throw CommandFailed(exit_usage, "--remove takes no name, --node or --renew. Pass it alone");
  record_proxy_settings(users, {}, line.by);
  replicate_user_change(line);
  if (line.json) return print_json(boost::json::object{{"origin", nullptr}});
  std::cout << "There is no public address now. Webhooks that still use it are lost, so tell your signal providers.\n";
}

void run_proxy_command(const CommandLine& line, ProxyArguments arguments) {
  const DataDirectory data = data_directory(line.where);
  const auto cluster = read_cluster_settings(data);
  if (!data.has_journal() && !cluster)
    throw CommandFailed(exit_not_found,
                        "no account found in " + data.path.string() + ". Check --data, or create one with tally init.");
  Users users(data);
  if (arguments.remove) return remove_proxy(line, arguments, users);
  arguments.caddy.path = std::filesystem::absolute(arguments.caddy.path).string();
  if (arguments.caddy.path.find_first_of("\"\\{}\n") != std::string::npos)
    throw CommandFailed(exit_usage, "--path has a quote, a backslash or a brace, which Caddy would misread. Choose another path");
  const ProxySettings before = proxy_settings(*users.directory());
  ProxySettings settings = before;
  if (!arguments.name.empty()) settings.origin = origin_of_public_name(arguments.name);
  if (settings.origin.empty())
    throw CommandFailed(exit_usage, "there is no public address yet. Pass a name, as in `tally proxy fund.example.com`");
  settings.nodes = proxied_nodes(cluster, before);
  for (const std::string& node : arguments.nodes) choose_proxied_address(settings.nodes, node);
  if (arguments.renew || settings.secret.empty()) renew_proxy_credentials(settings);
  if (cluster) warn_of_missing_consoles(data, *cluster);
  record_proxy_settings(users, settings, line.by);
  replicate_user_change(line);
  print_proxy(line, settings, arguments.caddy);
}

}  // namespace

void add_proxy_command(Command app, CommandLine& line) {
  Command command = add_command(app, "proxy",
                                "Record the console's public address, and print a Caddyfile for it. Run Caddy on a machine that "
                                "stays on, such as the witness. Repeat the command when the nodes or their addresses change.",
                                line);
  command.example("tally proxy fund.example.com")
      .example("tally proxy fund.example.com --node a=10.8.0.2:9443")
      .example("tally proxy localhost:8443 --path Caddyfile");
  const auto arguments = std::make_shared<ProxyArguments>();
  command.add_option("NAME", arguments->name, "Public host name, with a port unless that is 443 (default: the recorded one)");
  command.add_option(
      "--node", arguments->nodes,
      "NAME=HOST:PORT at which Caddy reaches a node, or HOST:PORT without a cluster. May be repeated. The default is "
      "port 9443 of the node's cluster address, or loopback without a cluster.");
  command.add_option("--path", arguments->caddy.path, "Place where you will save the Caddyfile, which refers to itself")
      .shows_default();
  command.add_flag("--local-authority", arguments->caddy.local_authority,
                   "Let Caddy sign its own certificate, for a test or a private network. A loopback name implies it.");
  command.add_flag("--renew", arguments->renew,
                   "Replace the credentials, as after a theft. The previous Caddyfile stops working.");
  command.add_flag("--remove", arguments->remove, "Remove the public address, and stop serving the proxy");
  command.callback([arguments, &line] { run_proxy_command(line, *arguments); });
}

}  // namespace tally
