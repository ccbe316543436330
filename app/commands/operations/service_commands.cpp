// Both commands check and ask as the user, and then run again under sudo to change the unit.
#include "app/commands/operations/service_commands.hpp"

#include <sys/socket.h>
#include <sys/stat.h>

#include <boost/json.hpp>
#include <fstream>
#include <map>
#include <thread>

#include "actors/host/live/build_version.hpp"
#include "app/commands/account_notice.hpp"
#include "app/commands/typed_yes.hpp"
#include "app/installation/default_account.hpp"
#include "app/installation/installed_service.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/external/adapter_environment.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/child_process.hpp"
#include "node/core/control/line_socket.hpp"
#include "persistence/atomic_file.hpp"
#include "node/core/shell_word.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

struct ServiceOptions {
  std::map<std::string, std::string> node{{"--console", ""}, {"--metrics", ""}, {"--public-origin", ""}};  // passed to tallyd
  std::vector<std::string> environment;
  bool yes = false;
};

bool systemctl_succeeds(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"/usr/bin/env", "systemctl", "--quiet"});
  ChildProcess process(arguments, ChildOptions{});
  process.wait();
  return process.code() == 0;
}

void systemctl(const std::vector<std::string>& arguments) {
  if (!systemctl_succeeds(arguments))
    throw Failure("`systemctl " + arguments.front() + "` failed. Fix the cause that is printed above, and repeat this command");
}

[[noreturn]] void repeat_with_sudo(const CommandLine& line, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"sudo", program_directory() / "tally", "service"});
  arguments.emplace_back("--yes");
  if (line.json) arguments.emplace_back("--json");
  std::vector<char*> words(arguments.size() + 1);
  std::ranges::transform(arguments, words.begin(), [](std::string& word) { return word.data(); });
  ::execvp(words.front(), words.data());
  throw Failure("only root can change a service, and sudo is not installed. Run this command as root, with --data");
}

std::optional<pid_t> running_node_process(const DataDirectory& data) {
  const auto socket = LineSocket::connect(data.socket());
  ucred peer{};
  socklen_t size = sizeof peer;
  if (!socket || ::getsockopt(socket->fd(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.pid <= 0) return std::nullopt;
  return peer.pid;
}

// Empty once the process has ended.
std::vector<std::string> command_line_of(pid_t process) {
  std::vector<std::string> words;
  std::ifstream in("/proc/" + std::to_string(process) + "/cmdline");
  for (std::string word; std::getline(in, word, '\0');) words.push_back(word);
  return words;
}

// A cluster node has its console and metrics on the command line, and must not lose them to the service.
std::vector<std::string> node_arguments(const DataDirectory& data, const ServiceOptions& options,
                                        const std::optional<InstalledService>& previous) {
  const auto process = running_node_process(data);
  std::vector<std::string> running;
  if (previous && previous->data == data.path) running = previous->words_of("ExecStart");
  if (process) running = command_line_of(*process);
  std::vector<std::string> arguments{"--data", data.path};
  for (const auto& [name, given] : options.node) {
    std::string value = given;
    for (std::size_t at = 1; at < running.size() && given.empty(); ++at) {
      if (running[at - 1] == name) value = running[at];
      if (running[at].starts_with(name + '=')) value = running[at].substr(name.size() + 1);
    }
    if (value.empty()) continue;
    if (!fs::exists(cluster_file(data)))
      throw CommandFailed(exit_usage, name + " is only for cluster nodes. On a single node, set it in the profile.");
    arguments.insert(arguments.end(), {name, value});
  }
  return arguments;
}

// The variables with which the user's shell finds Python, Node.js, the adapters and the network.
std::vector<std::string> inherited_service_environment() {
  std::vector<std::string> environment = adapter_environment();
  for (const char* name : {"TALLY_ADAPTERS", "XDG_DATA_HOME"})
    if (const char* value = std::getenv(name)) environment.push_back(std::string(name) + '=' + value);
  std::erase_if(environment, [](const std::string& entry) {
    const std::string name = entry.substr(0, entry.find('='));
    const bool has_password = (name.ends_with("_PROXY") || name.ends_with("_proxy")) && entry.find('@') != std::string::npos;
    if (has_password)
      std::cerr << "warning: the service does not get " << name << ", because every user could read its password. See "
                << "docs/reference/systemd.md.\n";
    return has_password || name == "TMPDIR";
  });
  return environment;
}

// --env overrides the owner's shell, which overrides the earlier installation.
std::vector<std::string> service_environment(const InstalledService& service, const ServiceOptions& options,
                                             const std::optional<InstalledService>& previous) {
  std::vector<std::string> environment = previous ? previous->words_of("Environment") : std::vector<std::string>();
  const auto set = [&](const std::string& entry) {
    const std::size_t equals = entry.find('=', 1);
    if (equals == std::string::npos) throw CommandFailed(exit_usage, "--env " + entry + ": expected NAME=VALUE");
    std::erase_if(environment, [&](const std::string& old) { return old.starts_with(entry.substr(0, equals + 1)); });
    environment.push_back(entry);
  };
  if (::geteuid() == service.owner) std::ranges::for_each(inherited_service_environment(), set);
  std::ranges::for_each(options.environment, set);
  if (environment.empty())
    std::cerr << "warning: root cannot see the PATH and proxy settings of " << login_name(service.owner)
              << ". If the account needs them, repeat this command as that user, without sudo in front.\n";
  return environment;
}

InstalledService planned_service(const DataDirectory& data) {
  if (!fs::exists("/run/systemd/system")) throw Refused("this machine does not run systemd. Start tallyd yourself");
  const fs::path path = fs::weakly_canonical(fs::absolute(data.path));
  if (path == package_service_directory)
    throw Refused(path.string() + " belongs to the package's service. Run `sudo systemctl enable --now tallyd`");
  struct stat status {};
  if (::stat(data.journal().c_str(), &status) != 0)
    throw NotFound(path.string() + " holds no account of yours. Run `tally init` first, or pass --data");
  if (is_demo_account(data)) throw Refused(path.string() + " holds a demo. Run `tally init` in another folder, or pass --data");
  if (::geteuid() != 0 && status.st_uid != ::geteuid())
    throw Refused(path.string() + " belongs to " + login_name(status.st_uid) + ". Run this command as that user");
  for (const std::string& needed : {path.string(), program_directory().string()})
    if (needed.starts_with("/tmp/") || needed.starts_with("/var/tmp/"))
      throw Refused("a service cannot use the temporary folder " + needed + ". Move it, for example to your home folder");
  return {personal_unit_name(status.st_uid), status.st_uid, path};
}

void confirm_service_stop(const InstalledService& service, const ServiceOptions& options) {
  if (options.yes) return;
  std::cerr << "The service runs " << service.data.string()
            << ". If you stop it, its positions stay open, and this machine sends no more exits.\n";
  require_typed_yes("stop that account");
}

bool holds_within(std::chrono::seconds timeout, const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return true;
}

void stop_manual_node(const DataDirectory& data) {
  const auto process = running_node_process(data);
  if (!process) return;
  std::cerr << "Stopping the tallyd that you started (process " << *process << "), so that the service can take over.\n";
  ::kill(*process, SIGTERM);
  if (!holds_within(std::chrono::minutes(1), [&] { return command_line_of(*process).empty(); }))
    throw Unreachable("that tallyd has not stopped. End it, and repeat this command");
}

void start_personal_service(const InstalledService& service) {
  const DataDirectory data{service.data};
  systemctl({"stop", service.unit});
  stop_manual_node(data);
  const auto is_active = [&] { return systemctl_succeeds({"is-active", service.unit}); };
  if (systemctl_succeeds({"start", service.unit}))  // the first start after an upgrade replays the whole journal
    holds_within(std::chrono::minutes(10), [&] { return running_node_process(data) || !is_active(); });
  if (!running_node_process(data) || !is_active())
    throw Failure("the service is installed, but THE ACCOUNT IS NOT RUNNING. Read `sudo journalctl -e -u " + service.unit +
                  "`, fix the cause, and repeat this command. To go back, run `tally service uninstall` and start tallyd");
}

void print_service(const CommandLine& line, const InstalledService& service, const std::string& text) {
  if (line.json)
    print_json(boost::json::object{{"unit", service.unit}, {"user", login_name(service.owner)}, {"data", service.data.string()}});
  else
    std::cout << text;
}

void install_service(const CommandLine& line, const ServiceOptions& options) {
  InstalledService service = planned_service(data_directory(line.where));
  const auto previous = personal_service(service.owner);
  if (previous) service.unit = previous->unit;
  if (!previous && fs::exists(service.unit_file()))
    throw Refused(service.unit_file().string() + " would be overwritten. Disable that unit and remove its file first");
  const std::vector<std::string> environment = service_environment(service, options, previous);
  std::vector<std::string> arguments = node_arguments({service.data}, options, previous), command = arguments;
  command.insert(command.begin(), {program_directory() / "tallyd", "--existing"});
  const std::string unit_text = unit_file_text(service, command, environment);
  if (previous && previous->data != service.data) confirm_service_stop(*previous, options);
  if (::geteuid() != 0) {
    arguments.insert(arguments.begin(), "install");
    for (const std::string& entry : environment) arguments.insert(arguments.end(), {"--env", entry});
    repeat_with_sudo(line, arguments);
  }
  warn_of_package_service();
  if (!is_optimized_build())
    std::cerr << "warning: the service runs unoptimized programs. When ./run has finished, repeat this command.\n";
  ::umask(022);  // the owner's commands read the unit
  write_file_atomically(service.unit_file(), unit_text);
  systemctl({"enable", service.unit});  // also reloads the unit
  sync_directory(service.unit_file().replace_filename("multi-user.target.wants"));
  start_personal_service(service);
  print_service(line, service,
                "The service " + service.unit + " now runs " + service.data.string() + ", and starts at boot.\n" +
                    "It is the default account of " + login_name(service.owner) +
                    " in every folder. Check it with `tally status` in a minute.\n" + "`sudo journalctl -u " + service.unit +
                    "` shows its log and the console's address.\n");
}

void uninstall_service(const CommandLine& line, const ServiceOptions& options) {
  std::optional<InstalledService> service;
  if (!line.where.data) service = personal_service(invoking_user());
  for (const InstalledService& one : installed_services())
    if (line.where.data && one.is_personal() && one.data / "" == fs::weakly_canonical(fs::absolute(*line.where.data)) / "")
      service = one;
  if (!service)
    throw NotFound(
        "you have no service to remove. For another user's, pass its account with --data. For the "
        "package's, run `sudo systemctl disable --now tallyd`");
  confirm_service_stop(*service, options);
  if (::geteuid() != 0) repeat_with_sudo(line, {"uninstall", "--data", service->data});
  systemctl({"disable", "--now", service->unit});
  fs::remove(service->unit_file());
  sync_directory(service->unit_file().parent_path());
  systemctl({"daemon-reload"});
  print_service(line, *service,
                "The service " + service->unit + " is stopped and removed. Commands use ./data by default again.\n" +
                    "The account is kept. To run it yourself, start `tallyd --data " + shell_word(service->data) + "`.\n");
}

}  // namespace

void add_service_commands(Command app, CommandLine& line) {
  const auto options = std::make_shared<ServiceOptions>();
  Command group = add_group(app, "service", "Run your account from boot, as a systemd service");
  group.example("tally service install").example("tally service uninstall");
  const auto add = [&](const char* name, const char* description, const char* data_help) {
    Command command = group.add_subcommand(name, description);
    command.add_option("--data", line.where.data, data_help);
    command.add_flag("--yes", options->yes, "Do not ask before stopping the account that the service runs");
    command.add_flag("--json", line.json, "Print JSON instead of text");
    return command;
  };

  Command install = add("install",
                        "Run an account as a service under your user, and make it your default in every folder. The service "
                        "starts at boot, without a login, and takes over from a running tallyd. The command calls sudo itself.",
                        "Data directory of the account (default: that of your service, or else data)");
  install.example("tally service install").example("tally service install --data live");
  install.add_option("--env", options->environment, "Environment variable as NAME=VALUE, which every user can read. Repeatable.");
  for (auto& [name, value] : options->node)
    install.add_option(name, value, "The same option of tallyd, for a cluster node (default: that of the running tallyd)");
  install.callback([options, &line] { install_service(line, *options); });

  add("uninstall", "Stop and remove your service. The account is kept, but is no longer your default.",
      "Data directory of the service's account (default: that of your service)")
      .example("tally service uninstall")
      .callback([options, &line] { uninstall_service(line, *options); });
}

}  // namespace tally
