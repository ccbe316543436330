// Notices that keep a user from mistaking one account for another: which account a command acts on, and whether it trades real
// money.
#include "app/commands/account_notice.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/backtest/config/config_broker.hpp"
#include "app/job/job.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/health.hpp"
#include "node/core/remedies.hpp"
#include "node/storage/own_journal.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {
namespace {

// Only the commands listed here omit the notice, so a newly added command prints it by default.
bool skips_account_notice(const std::string& command) {
  const auto exempt_commands = {"audit",
                                "backtest",
                                "backup",
                                "check",
                                "console",
                                "cursors",
                                "demo",
                                "drill",
                                "export",
                                "follow",
                                "gains",
                                "history",
                                "init",
                                "list",
                                "mismatches",
                                "notify",
                                "proxy",
                                "read",
                                "replay",
                                "returns",
                                "scoreboard",
                                "service",
                                "show",
                                "statement",
                                "stats",
                                "status",
                                "table",
                                "tail",
                                "time",
                                "trace",
                                "tree",
                                "venue",
                                "verify",
                                "signal queue",
                                "broker binance",
                                "broker conformance",
                                "broker external",
                                "broker fix",
                                "broker go-live",
                                "broker selftest",
                                "broker serve"};
  const std::string padded = command + ' ';
  return std::ranges::any_of(exempt_commands,
                             [&](const char* word) { return padded.find(' ' + std::string(word) + ' ') != std::string::npos; });
}

bool has_no_broker(const Profile& profile) { return !profile.service.runs_broker() && profile.venue_reach.address.empty(); }

std::vector<Symbol> accounts_in_files(const DataDirectory& data) {
  std::vector<Symbol> accounts = accounts_kept(data);
  if (!accounts.empty()) return accounts;
  std::error_code missing;
  for (const auto& folder : std::filesystem::directory_iterator(data.path / "config", missing))
    if (std::filesystem::exists(folder.path() / "current")) accounts.emplace_back(folder.path().filename().string());
  if (accounts.empty()) accounts.push_back(read_profile(data.profile()).account.account.symbol());
  return accounts;
}

// Returns a value of HostedHealth::mode, or "" if the account has not connected to its broker or the mode cannot be read now.
std::string connected_mode(const DataDirectory& data, Symbol account) try {
  constexpr int timeout_s = 1;
  if (auto node = ControlClient::connect(data.socket(), timeout_s)) {
    const NodeHealth health = health_in(node->ask({{"op", "health"}}));
    const auto found = std::ranges::find(health.accounts, account.text(), &AccountHealth::account);
    return found == health.accounts.end() ? "" : found->hosted.mode;
  }
  if (is_journal_held(data.journal())) return "";
  const auto connection = starting_point(*open_resting_journal(data), account).trades.connection;
  return !connection ? "" : connection->simulated ? "paper" : "real";
} catch (const std::exception&) {
  return "";
}

std::string trading_mode_label(const DataDirectory& data, Symbol account) {
  const Profile profile = profile_in_force(data, account);
  const std::string mode = has_no_broker(profile) || profile.service.simulated_broker ? "paper" : connected_mode(data, account);
  if (mode == "paper" || mode == "real") return mode == "paper" ? "paper trading" : "REAL MONEY";
  const auto terms = backtest::saved_broker_terms(data.path);
  const std::string kind = !terms ? "possibly REAL MONEY" : terms->simulated ? "paper trading" : "REAL MONEY";
  return mode == "dry_run" ? kind + ", dry run" : kind;
}

}  // namespace

std::string for_same_account(std::string text, const Where& where) {
  const std::string data = where.data || where.profile ? data_directory(where).path.string() : "";
  return with_options(std::move(text), {data, where.account.value_or("")});
}

std::string command_for_same_account(const std::string& command, const Where& where) {
  const std::string quoted = for_same_account('`' + command + '`', where);
  return quoted.substr(1, quoted.size() - 2);
}

std::string full_path(const DataDirectory& data) {
  std::error_code no_working_directory;
  const std::filesystem::path path = std::filesystem::absolute(data.path, no_working_directory);
  return no_working_directory ? data.path : path.lexically_normal();
}

bool changes_account(const std::string& command) { return !skips_account_notice(command); }

bool is_demo_account(const DataDirectory& data) {
  std::error_code closed;
  return std::filesystem::exists(data.path / demo_marker, closed) || !demo_account_warning(data).empty();
}

void announce_account(const std::string& command, const Where& where) try {
  if (::isatty(STDERR_FILENO) != 1 || skips_account_notice(command)) return;
  const DataDirectory data = data_directory(where);
  if (!data.has_journal() || !(std::filesystem::exists(data.profile()) || std::filesystem::exists(data.accounts()))) return;
  for (const Symbol account : accounts_in_files(data))
    if (!where.account || *where.account == account.text())
      std::cerr << "Account " + std::string(account.text()) + " in " + full_path(data) + ": " +
                       trading_mode_label(data, account) + '\n';
} catch (const std::exception& error) {
  std::cerr << "tally: cannot tell whether this account trades real money: " << error.what() << '\n';
}

std::string demo_account_warning(const DataDirectory& data) try {
  if (std::filesystem::exists(data.accounts())) return "";
  const Profile profile = read_profile(data.profile());
  const bool has_own_strategies = !profile.strategies.empty() && !std::filesystem::exists(data.path / demo_marker);
  if (profile.account.account.text() != "demo" || !has_no_broker(profile) || profile.clock != ClockChoice::bars ||
      has_own_strategies || !profile.feeds.empty())
    return "";
  return "DEMO ACCOUNT: " + full_path(data) + " holds a demo account without a broker. To run your own account, start tallyd " +
         "with its --data directory. To create one, run `tally init --data NEW_DIRECTORY`.";
} catch (const std::exception&) {
  return "";  // a profile that cannot be read is not the default one
}

}  // namespace tally
