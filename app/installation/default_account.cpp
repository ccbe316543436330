#include "app/installation/default_account.hpp"

#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "app/commands/account_notice.hpp"
#include "app/commands/typed_yes.hpp"
#include "app/installation/installed_service.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

// Each name is a command or a group of commands, without "tally".
bool is_among(const SelectedCommand& command, std::initializer_list<const char*> names) {
  return std::ranges::any_of(
      names, [&](const char* name) { return (command.name + ' ').starts_with("tally " + std::string(name) + ' '); });
}

// Only the exceptions are listed, so that a new command is covered.
bool uses_default_account(const SelectedCommand& command) {
  if (is_among(command, {"backtest", "broker conformance", "demo", "drill", "restore", "service uninstall", "venue"}))
    return false;
  if (is_among(command, {"notify test"})) return !command.has("--webhook") && !command.has("--command");
  const bool names_broker_file = command.has("--config") || command.has("--replay");
  return !(is_among(command, {"broker"}) && names_broker_file) || is_among(command, {"broker go-live"});
}

bool is_emergency_stop(const SelectedCommand& command) { return is_among(command, {"halt", "flatten", "risk halt"}); }

bool holds_account(const fs::path& directory) {
  std::error_code closed;
  return fs::is_directory(DataDirectory{directory}.journal(), closed);
}

bool is_same_directory(const fs::path& one, const fs::path& other) {
  std::error_code missing;
  return fs::equivalent(one, other, missing) || full_path({one}) == full_path({other});
}

// A script that was started from a terminal must not hang on a question that nobody sees, and neither must a background job.
bool may_ask(const SelectedCommand& command) {
  if (command.name == "tallyd" || command.has("--yes") || ::isatty(STDIN_FILENO) != 1 || ::isatty(STDERR_FILENO) != 1)
    return false;
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  return foreground < 0 || foreground == ::getpgrp();
}

// A command may open the directory itself and run the account's programs. It must not do that with root's rights.
void continue_as_owner(const InstalledService& service) {
  if (::geteuid() != 0 || service.owner == 0) return;
  const passwd* const user = ::getpwuid(service.owner);
  const gid_t group = user ? user->pw_gid : service.owner;
  ::setenv("HOME", user ? user->pw_dir : service.data.c_str(), 1);
  if ((user ? ::initgroups(user->pw_name, group) : ::setgroups(0, nullptr)) != 0 || ::setgid(group) != 0 ||
      ::setuid(service.owner) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot continue as the owner of " + service.data.string());
}

// The account other than the service's that the working directory or --profile suggests.
std::optional<fs::path> competing_account(const SelectedCommand& command, const Where& where, const InstalledService& service) {
  const bool profile_selects = where.profile && !is_among(command, {"broker check", "cluster account add"});
  const fs::path local = data_directory(profile_selects ? where : Where{}).path;
  if (is_same_directory(local, service.data)) return std::nullopt;
  if (profile_selects || holds_account(local)) return local;
  std::error_code closed;
  if (fs::exists("journal/JOURNAL", closed) && !is_same_directory(".", service.data)) return fs::current_path();
  return std::nullopt;
}

fs::path ask_which_account(const SelectedCommand& command, const fs::path& served, const fs::path& other) {
  const std::string choices = "\n  1. " + served.string() + " (your service)\n  2. " + full_path({other}) +
                              (is_demo_account({other}) ? " (a demo)"
                               : holds_account(other)   ? ""
                                                        : " (a new account)") +
                              '\n';
  if (!may_ask(command))
    throw CommandFailed(exit_usage,
                        "this command could mean two accounts:" + choices + "Nothing was done. Choose one with --data.");
  std::cerr << "This command could mean two accounts:" << choices << "Type 1 or 2: ";
  std::string answer;
  std::getline(std::cin, answer);
  if (answer != "1" && answer != "2") throw CommandFailed(exit_failed, "no account was chosen. Nothing was done.");
  return answer == "1" ? served : other;
}

void choose_for_owner(const SelectedCommand& command, Where& where, const InstalledService& service) {
  if (is_among(command, {"init", "journal import"})) {  // these create another account, whose hints then need --data
    where.data = data_directory(where).path;
    std::cerr << "Your default account remains " << service.data.string() << ", which runs as a service.\n";
    return;
  }
  const auto other = competing_account(command, where, service);
  where.data = other ? ask_which_account(command, service.data, *other) : service.data;
  if (where.data != service.data) return;
  if (!holds_account(service.data) && !is_among(command, {"cluster join"}))
    throw CommandFailed(exit_not_found, "your default account is missing from " + service.data.string() +
                                            ". Check that its disk is mounted. If you have moved it, run `tally service install "
                                            "--data NEW_DIRECTORY`.");
  if (!is_among(command, {"backup", "service"})) continue_as_owner(service);  // these two may need root
}

std::string how_to_reach(const std::vector<InstalledService>& services) {
  std::string text;
  for (const InstalledService& service : services)
    text += " The service's account is in " + service.data.string() + ". To reach it, " +
            (service.owner == ::geteuid() ? "" : "start the command with `sudo -u " + login_name(service.owner) + "`, and ") +
            "add `--data " + service.data.string() + "`.";
  return text;
}

// The released defaults stay in force for users without a personal service.
void choose_for_other_user(const SelectedCommand& command, Where& where, const std::vector<InstalledService>& services) {
  if (command.name == "tallyd" || is_among(command, {"service"})) return;
  const DataDirectory local = data_directory(where);
  if (std::ranges::any_of(services, [&](const auto& service) { return is_same_directory(service.data, local.path); })) return;
  const bool exists = holds_account(local.path);
  if (exists && !is_demo_account(local)) return;
  if (!exists && !where.profile && ::geteuid() == 0 && services.size() == 1 &&
      (is_emergency_stop(command) || is_among(command, {"status", "risk resume"}))) {
    where.data = services.front().data;
    return continue_as_owner(services.front());
  }
  const std::string finding =
      full_path(local) + (exists ? " holds only a demo account." : " holds no account.") + how_to_reach(services);
  if (is_emergency_stop(command))
    throw CommandFailed(exists ? exit_refused : exit_not_found, "TRADING WAS NOT STOPPED. " + finding);
  const bool writes = changes_account(command.name) || is_among(command, {"backup", "init", "notify setup", "proxy"});
  if (writes || !exists || is_among(command, {"status"})) std::cerr << "warning: " << finding << '\n';
  if (writes && may_ask(command)) require_typed_yes("use " + full_path(local) + " anyway");
}

}  // namespace

void choose_default_account(const SelectedCommand& command, Where& where) {
  if (is_among(command, {"drill"})) ::setenv(ignore_service_variable, "1", 1);  // a drill types commands without --data
  if (where.data || !uses_default_account(command)) return;
  const std::vector<InstalledService> services = installed_services();
  if (services.empty()) return;
  for (const uid_t user : {invoking_user(), ::geteuid()})
    if (const auto own = personal_service(user)) return choose_for_owner(command, where, *own);
  choose_for_other_user(command, where, services);
}

}  // namespace tally
