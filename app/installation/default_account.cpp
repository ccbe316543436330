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
#include "node/core/control/line_socket.hpp"
#include "node/core/shell_word.hpp"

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

// A script that stops trading is asked too, because the alternative is to fail and let the account trade on.
bool may_ask(const SelectedCommand& command) {
  if (command.name == "tallyd" || command.has("--yes")) return false;
  return is_emergency_stop(command) ? is_in_foreground() : is_person_typing();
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

// Stricter than holds_account(), because backtests and broker processes have a journal too.
bool is_node_directory(const DataDirectory& data) {
  std::error_code closed;
  return holds_account(data.path) && (fs::exists(data.profile(), closed) || fs::exists(data.accounts(), closed));
}

// The service's account, followed by the others that --profile or the working directory suggests.
std::vector<fs::path> candidate_accounts(const SelectedCommand& command, const Where& where, const InstalledService& service) {
  std::vector<fs::path> found{service.data};
  const auto add = [&](const fs::path& path) {
    if (std::ranges::none_of(found, [&](const fs::path& known) { return is_same_directory(known, path); })) found.push_back(path);
  };
  const bool profile_selects = where.profile && !is_among(command, {"broker check", "cluster account add"});
  const fs::path local = data_directory(profile_selects ? where : Where{}).path;
  if (profile_selects || holds_account(local)) add(local);
  std::error_code closed;
  const fs::path here = fs::current_path(closed);
  std::set<fs::path> nearby;
  for (fs::path above = here; above.has_relative_path(); above = above.parent_path()) nearby.insert(above);
  for (const auto& inside : fs::directory_iterator(here, closed))
    if (!inside.path().filename().string().starts_with('.')) nearby.insert(inside.path());
  for (const fs::path& folder : nearby)
    if (is_node_directory({folder})) add(folder);
  return found;
}

fs::path ask_which_account(const SelectedCommand& command, const std::vector<fs::path>& accounts) {
  std::string choices = "several accounts:\n  1. " + accounts.front().string() + " (your service)\n";
  for (std::size_t at = 1; at < accounts.size(); ++at) {
    const char* const kind = !holds_account(accounts[at])      ? " (a new account)"
                             : is_demo_account({accounts[at]}) ? " (a demo)"
                                                               : "";
    choices += "  " + std::to_string(at + 1) + ". " + full_path({accounts[at]}) + kind + '\n';
  }
  const std::string outcome = is_emergency_stop(command) ? "TRADING WAS NOT STOPPED." : "Nothing was done.";
  if (!may_ask(command))
    throw CommandFailed(exit_usage, "this command could mean " + choices + outcome + " Choose one with --data.");
  std::cerr << "This command could mean " << choices << "Type its number: ";
  std::string answer;
  std::getline(std::cin, answer);
  for (std::size_t at = 0; at < accounts.size(); ++at)
    if (answer == std::to_string(at + 1)) return accounts[at];
  throw CommandFailed(exit_failed, "no account was chosen. " + outcome);
}

void choose_for_owner(const SelectedCommand& command, Where& where, const InstalledService& service) {
  if (is_among(command, {"init", "journal import"})) {  // these create another account, whose hints then need --data
    where.data = data_directory(where).path;
    std::cerr << "Your default account remains " << service.data.string() << ", which runs as a service.\n";
    return;
  }
  const std::vector<fs::path> accounts = candidate_accounts(command, where, service);
  where.data = accounts.size() > 1 ? ask_which_account(command, accounts) : service.data;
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
            "add `--data " + shell_word(service.data) + "`.";
  return text;
}

// The released defaults stay in force for users without a personal service.
void choose_for_other_user(const SelectedCommand& command, Where& where, const std::vector<InstalledService>& services) {
  if (command.name == "tallyd" || is_among(command, {"service"})) return;
  const DataDirectory local = data_directory(where);
  if (std::ranges::any_of(services, [&](const auto& service) { return is_same_directory(service.data, local.path); })) return;
  const bool exists = holds_account(local.path);
  if (exists && !is_demo_account(local)) {
    if (is_emergency_stop(command) && !LineSocket::connect(local.socket()))
      std::cerr << "warning: this stops " << full_path(local) << ", where no node is running." << how_to_reach(services) << '\n';
    return;
  }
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
  if (writes || !exists || is_among(command, {"console", "period export", "status"})) std::cerr << "warning: " << finding << '\n';
  if (writes && may_ask(command)) require_typed_yes("use " + full_path(local) + " anyway");
}

}  // namespace

void warn_of_package_service() {
  for (const InstalledService& service : installed_services())
    if (!service.is_personal())
      std::cerr << "warning: this command does not reach the package's service, tallyd." << how_to_reach({service}) << '\n';
}

void choose_default_account(const SelectedCommand& command, Where& where) {
  if (is_among(command, {"drill"})) ::setenv(ignore_service_variable, "1", 1);  // a drill types commands without --data
  if (where.data || !uses_default_account(command)) return;
  const std::vector<InstalledService> services = installed_services();
  if (services.empty()) return;
  for (const uid_t user : {invoking_user(), ::geteuid()})
    if (const auto own = personal_service(user)) {
      if (command.name != "tallyd" && (changes_account(command.name) || is_among(command, {"backup"}))) warn_of_package_service();
      return choose_for_owner(command, where, *own);
    }
  choose_for_other_user(command, where, services);
}

}  // namespace tally
