// An account's node for one leadership, and what it answers. Internal to the hosted account.
#pragma once

#include "node/account/account_node.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/account/feeds/feed_follower.hpp"

namespace tally {

struct HostedAccount::Hosting {
  std::uint64_t term = 0;
  bool spreads = true;                     // the profile lets it move by itself
  std::unique_ptr<AccountNode> node;
  std::shared_ptr<void> attached;          // to the child processes
  FeedFollowers feeds;
  ControlServer::Operations operations;
};

}  // namespace tally
