#include "app/commands/cluster_address_command.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "node/access/node_access.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/control/control_client.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

struct NodeAddressArguments {
  std::string node;
  std::string address;
};

void set_node_address(const CommandLine& line, const NodeAddressArguments& arguments) {
  const DataDirectory data = data_directory(line.where);
  if (!read_cluster_settings(data))
    throw CommandFailed(exit_not_found, data.path.string() + " is not part of a cluster. Create one with `tally cluster init`.");
  const AsOwnerOf owner(data.path);
  const DirectoryLock no_node_starts(data);
  auto running = ControlClient::connect(data.socket());
  if (running) {
    running->ask({{"op", "cluster_address"}, {"node", arguments.node}, {"address", arguments.address}});
  } else {
    ClusterSettings settings = read_cluster_settings(data).value();
    change_address(settings, replication::node_identity(data.journal()), arguments.node, arguments.address);
    write_cluster_settings(data, settings);
  }
  if (line.json) return print_json(boost::json::object{{"node", arguments.node}, {"address", arguments.address}});
  std::cout << "node " << arguments.node << " now has the address " << arguments.address << '\n';
  if (!running) std::cout << "Next: tallyd --data " << data.path.string() << '\n';
}

}  // namespace

void add_cluster_address_command(Command cluster_group, CommandLine& line) {
  Command command = add_command(cluster_group, "set-address",
                                "Change the address of a node. To change a node's own address, stop it first. The other nodes "
                                "learn the new address when they connect.",
                                line);
  command.example("tally cluster set-address c 10.0.0.9:7471 --data c");
  const auto arguments = std::make_shared<NodeAddressArguments>();
  command.add_option("NODE", arguments->node, "Node name or id").required();
  command.add_option("ADDRESS", arguments->address, "New HOST:PORT of that node").required();
  command.callback([&line, arguments] { set_node_address(line, *arguments); });
}

}  // namespace tally
