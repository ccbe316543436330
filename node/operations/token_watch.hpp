// Status tasks and alerts for API tokens that expire soon, and for positions whose signal provider has no token to send an exit.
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
    std::vector<AlertTriggered> alerts{};  // one for each task that is new since the previous check
  };
  // The account's own strategies need no token. `log` is null if it is unreadable, and then no token works. `now` is the wall
  // clock. Throws Damaged.
  Findings check(const UserLog::Contents& log, std::string_view account, const FollowedSources& followed,
                 const std::vector<StrategyProgress>& strategies, Time now);

 private:
  void load(const UserLog::Contents& log, std::string_view account);

  std::optional<UserDirectory> users_;
  std::set<std::string> sources_with_history_;  // sources that have or once had a provider token
  std::set<std::string> alerted_;
};

}  // namespace tally
