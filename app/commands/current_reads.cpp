#include "app/commands/current_reads.hpp"

#include <boost/json.hpp>

#include "node/config/cluster_settings.hpp"
#include "node/core/control/control_client.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

std::shared_ptr<const bool> add_current(Command command) {
  const auto wanted = std::make_shared<bool>(false);
  command.add_flag(
      "--current", *wanted,
      "In a cluster, first wait until this node has caught up with the leader, so that the result is up to date");
  return wanted;
}

void await_current(bool wanted, const Where& where, bool all_accounts) {
  if (!wanted) return;
  const DataDirectory data = data_directory(where);
  if (auto node = ControlClient::connect(data.socket())) {
    if (!all_accounts) node->about(where.account);
    node->ask({{"op", "current"}, {"all", all_accounts}});
  } else if (std::filesystem::exists(cluster_file(data))) {
    throw OutcomeUnknown("--current needs a running node, but none is running on " + data.path.string() +
                         ". Start tallyd, or omit --current to read data that may be stale.");
  }
}

}  // namespace tally
