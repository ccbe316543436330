// The tasks and alerts about API tokens that expire soon, and about positions whose provider can no longer send an exit.
#pragma once

#include "messages/alerts.hpp"
#include "node/operations/idle_subscriptions.hpp"
#include "node/storage/users/user_directory.hpp"

namespace tally {

class TokenWatch {
 public:
  static constexpr std::int64_t notice_ns = 14 * ns_per_day;

  struct Findings {
    std::vector<HealthProblem> tasks{};
    std::vector<AlertTriggered> alerts{};  // for the tasks that the previous check did not find
  };
  // The account's own strategies need no token. `log` is null if it is unreadable, and then no token works. `now` is the wall
  // clock. Throws Damaged.
  Findings check(const UserLog::Contents& log, std::string_view account, const FollowedSources& followed,
                 const std::vector<StrategyProgress>& strategies, Time now);

 private:
  void load(const UserLog::Contents& log, std::string_view account);

  std::optional<UserDirectory> users_;
  std::set<std::string> sources_with_history_;  // they have, or once had, a provider's token
  std::set<std::string> alerted_;
};

}  // namespace tally
