// The status that every screen shows: the serving node, each account's leader, the age of the data, and whatever prevents
// trading. Building it never waits for the node or for a mirror.
//
// Operators and auditors get the details. Other users get fixed texts, and only the halts and stopped actors that concern them.
#pragma once

#include "app/gateway/mirror/mirrors.hpp"
#include "app/gateway/users/principal.hpp"
#include "app/gateway/wire/notice.hpp"
#include "node/core/alert_causes.hpp"

namespace tally {

struct StatusProblem {
  std::string code;
  Severity severity = Severity::critical;
  std::string text;
  std::optional<Time> since{};
  // Only for operators and auditors. See HealthProblem.
  std::optional<std::string> remedy{};
  std::optional<std::string> subject{};
  std::optional<std::uint32_t> more{};
  std::optional<bool> is_alert{};
  std::optional<std::vector<std::string>> subscriptions{};
  Notice notice{};
};
BOOST_DESCRIBE_STRUCT(StatusProblem, (), (code, severity, text, since, remedy, subject, more, is_alert, subscriptions, notice))

// StrategyHealth without its last bar, which would change the status with every bar.
struct StrategyCondition {
  std::string strategy{};
  std::string state{};
  std::string detail{};
  std::uint32_t warmup_bars = 0;
  std::uint32_t warmup_needed = 0;
};
BOOST_DESCRIBE_STRUCT(StrategyCondition, (), (strategy, state, detail, warmup_bars, warmup_needed))

struct AccountStatus {
  AccountId account;
  std::string leader{};  // empty if there is no leader or it is unknown
  bool current = false;
  std::optional<std::uint32_t> age_ms{};  // since the console last knew that it had every committed entry
  std::string broker = "unknown";         // connected, disconnected or unknown
  std::string clock{};                    // live or backtest
  std::optional<Time> prices_at{};
  bool halted = false;
  std::vector<StatusProblem> problems{};  // worst first
  std::optional<std::string> mode{};      // paper, real or dry_run
  // Only for operators and auditors.
  std::optional<CatchUpHealth> catch_up{};
  std::optional<std::vector<StrategyCondition>> strategies{};
  std::optional<MismatchCounts> mismatches{};
  std::optional<std::vector<StatusProblem>> tasks{};
  std::optional<std::vector<EndedCause>> ended_causes{};
  std::optional<Time> alerts_checked_through{};
};
BOOST_DESCRIBE_STRUCT(AccountStatus, (),
                      (account, leader, current, age_ms, broker, clock, prices_at, halted, problems, mode, catch_up, strategies,
                       mismatches, tasks, ended_causes, alerts_checked_through))

// BackupHealth without its paths.
struct BackupStatus {
  std::string node;
  bool automatic = false;
  std::optional<Time> at{};
  bool same_disk = false;
  bool running = false;
  bool failing = false;
  bool encrypted = false;
};
BOOST_DESCRIBE_STRUCT(BackupStatus, (), (node, automatic, at, same_disk, running, failing, encrypted))

struct ConsoleStatus {
  std::string node;
  bool clustered = false;
  std::vector<ClusterNodeRow> nodes{};
  std::vector<AccountStatus> accounts{};
  std::optional<std::vector<BackupStatus>> backups{};  // only for operators and auditors
};
BOOST_DESCRIBE_STRUCT(ConsoleStatus, (), (node, clustered, nodes, accounts, backups))

ConsoleStatus console_status(const Mirrors& mirrors, const Principal& who);

// Like why_not_ready, but also requires the console's own data to be current.
std::string console_not_ready(const Mirrors& mirrors, std::string_view account);

}  // namespace tally
