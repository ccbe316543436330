#include "app/commands/cluster/cluster_address_command.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "node/account/access/node_access.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/core/control/control_client.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

struct NodeAddressArguments {
  std::string node;
  std::string address;
  std::vector<std::string> more;
  std::string announce;
};

void set_node_address(const CommandLine& line, const NodeAddressArguments& arguments) {
  const DataDirectory data = data_directory(line.where);
  if (!read_cluster_settings(data))
    throw CommandFailed(exit_not_found, data.path.string() + " is not part of a cluster. Create one with `tally cluster init`.");
  const AsOwnerOf owner(data.path);
  const DirectoryLock no_node_starts(data);
  auto running = ControlClient::connect(data.socket());
  if (arguments.more.size() % 2 != 0)
    throw CommandFailed(exit_usage, "node " + arguments.more.back() + " has no address. Pass pairs of NODE and ADDRESS.");
  std::vector<std::pair<std::string, std::string>> pairs{{arguments.node, arguments.address}};
  for (std::size_t i = 0; i < arguments.more.size(); i += 2) pairs.emplace_back(arguments.more[i], arguments.more[i + 1]);
  ClusterSettings settings = read_cluster_settings(data).value();
  // This also validates all pairs before any is sent to a running node.
  for (const auto& [node, address] : pairs) change_address(settings, replication::node_identity(data.journal()), node, address);
  if (!arguments.announce.empty()) {
    if (arguments.node != settings.name)
      throw CommandFailed(exit_usage, "--announce applies only to this node. Pass " + settings.name + " as NODE.");
    if (running) throw CommandFailed(exit_busy, "--announce changes this node's own address. Stop the node first.");
    require_dialable(arguments.announce);
    settings.announce = arguments.announce;
  }
  if (running)
    for (const auto& [node, address] : pairs) running->ask({{"op", "cluster_address"}, {"node", node}, {"address", address}});
  else
    write_cluster_settings(data, settings);
  if (line.json) return print_json(boost::json::object{{"node", arguments.node}, {"address", arguments.address}});
  for (const auto& [node, address] : pairs) std::cout << "node " << node << " now has the address " << address << '\n';
  if (!running) std::cout << "Next: tallyd --data " << data.path.string() << '\n';
}

}  // namespace

void add_cluster_address_command(Command cluster_group, CommandLine& line) {
  Command command = add_command(cluster_group, "set-address",
                                "Change the address of a node. To change a node's own address, stop it first. The other nodes "
                                "learn the new address when they connect.",
                                line);
  command.example("tally cluster set-address c 10.0.0.9:7471 --data c");
  command.example("tally cluster set-address b 10.0.0.8:7471 c 10.0.0.9:7471 --data a");
  const auto arguments = std::make_shared<NodeAddressArguments>();
  command.add_option("NODE", arguments->node, "Node name or id").required();
  command
      .add_option("ADDRESS", arguments->address,
                  "New HOST:PORT of that node. For this node, `auto` follows the machine's address.")
      .required();
  command.add_option("MORE", arguments->more, "Further pairs of NODE and ADDRESS");
  command.add_option("--announce", arguments->announce, "HOST:PORT that the others dial to reach this node");
  command.callback([&line, arguments] { set_node_address(line, *arguments); });
}

}  // namespace tally
