// Collects the accounts' broker and notifier configuration files, for a node that is joining the cluster.
#include "node/cluster/broker_files.hpp"

#include <boost/json.hpp>

#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

boost::json::array broker_files(const DataDirectory& data, const std::vector<Symbol>& accounts) {
  if (accounts.empty()) throw TryAgain("it has not received the accounts yet");
  boost::json::array files;
  for (const Symbol account : accounts) {
    try {
      const Profile profile = profile_in_force(data, account);
      if (profile.service.broker_file.empty()) continue;
      files.emplace_back(boost::json::object{{"account", account.text()},
                                             {"profile", read_file(data.account_profile(account))},
                                             {"text", read_file(profile.service.broker_file)}});
    } catch (const std::runtime_error& error) {  // another node listed in the invitation may already have it
      throw TryAgain("it cannot read the configuration of '" + std::string(account.text()) + "': " + error.what());
    }
  }
  return files;
}

boost::json::array notifier_files(const DataDirectory& data, const std::vector<Symbol>& accounts) {
  boost::json::array files;
  for (const Symbol account : accounts) {
    const std::string file = profile_in_force(data, account).service.notifier_file;
    if (std::error_code missing; std::filesystem::is_regular_file(file, missing)) files.emplace_back(read_file(file));
  }
  return files;
}

}  // namespace tally
