#include "app/commands/operations/config_commands.hpp"

#include <spdlog/sinks/dist_sink.h>
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <iostream>
#include <thread>

#include "app/commands/submit.hpp"
#include "app/service/service.hpp"
#include "app/setup/prompt.hpp"
#include "files/time_text.hpp"
#include "node/account/access/node_access.hpp"
#include "node/account/access/standalone_ports.hpp"
#include "node/account/account_node.hpp"
#include "node/account/bundle/bundle_upload.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct ConfigOptions {
  std::string file{};
  std::string export_to{};
  std::uint64_t version = 0;
  std::string key{};
  std::string reason{};
  bool yes = false;
  bool dry_run = false;
};

std::optional<json::object> ask_running_node(const Where& where, const json::object& request) {
  auto node = ControlClient::connect(data_directory(where).socket());
  if (!node) return std::nullopt;
  if (where.account) node->about(where.account);
  return node->ask(request);
}

template <class View>
View read_config(const Where& where, json::object request) {
  request["op"] = "config_read";
  if (const auto response = ask_running_node(where, request)) return config_view<View>(*response);
  const OpenedJournal opened = open_journal(where);
  BundleLog log;
  log.follow(*opened.journal, opened.account);
  return config_view<View>(read_configuration(*opened.journal, opened.account, log, request));
}

// A log sink that passes only errors from threads other than the one that created it.
class ForegroundSink final : public spdlog::sinks::dist_sink_mt {
 public:
  using dist_sink::dist_sink;

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    if (message.level > spdlog::level::warn || std::this_thread::get_id() == thread_) dist_sink::sink_it_(message);
  }

  const std::thread::id thread_ = std::this_thread::get_id();
};

// The account's workers would warn that they cannot reach the broker process, which only tallyd starts.
void mute_background_warnings() {
  std::vector<spdlog::sink_ptr>& sinks = spdlog::default_logger()->sinks();
  sinks = {std::make_shared<ForegroundSink>(sinks)};
}

// If no node is running, this process temporarily runs the account itself, without its child processes.
ConfigResult request_config_change(const Where& where, const json::object& request) {
  if (const auto response = ask_running_node(where, request)) return config_view<ConfigResult>(*response);
  AccountConfiguration::Ports ports = standalone_ports({data_directory(where).path, {}, where.account});
  const Service service(ports.data);
  std::unique_ptr<AccountNode> node;
  static std::once_flag muted;
  ports.build = [&node, journal = ports.journal](Profile profile) -> AccountNode& {
    if (profile.service.runs_broker()) std::call_once(muted, mute_background_warnings);
    return *(node = std::make_unique<AccountNode>(std::move(profile), journal, "cli"));
  };
  ports.tear_down = [&node] { node.reset(); };
  ports.service = &service;
  ports.starts_with_edits = false;
  AccountConfiguration configuration(std::move(ports));
  start_standalone(configuration);
  auto result = config_view<ConfigResult>(configuration.run(request));
  node->node().settle();
  return result;
}

void print_config_changes(const std::vector<BundleChange>& changes) {
  for (const BundleChange& change : changes) {
    std::cout << "  " << change.file << ": ";
    if (change.key.empty())
      std::cout << (!change.before ? "added" : !change.after ? "removed" : "changed") << '\n';
    else
      std::cout << change.key << ' ' << change.before.value_or("(omitted)") << " -> " << change.after.value_or("(omitted)")
                << '\n';
  }
}

void print_config_preview(const ConfigResult& result) {
  for (const std::string& note : result.notes) std::cout << note << '\n';
  print_config_changes(result.changes);
  if (!result.effective.empty()) std::cout << "Values in effect, including those set by commands:\n";
  for (const BundleChange& change : result.effective)
    std::cout << "  " << change.key << ": " << change.before.value_or("none") << " -> " << change.after.value_or("none") << '\n';
  if (result.reloads) std::cout << "This change reloads the account: it reconnects to its venue and reconciles.\n";
  if (result.needs_approval) std::cout << "This change needs the approval of a second operator.\n";
}

void print_config_outcome(const ConfigResult& result) {
  using enum ConfigOutcome;
  if (result.outcome == unchanged) std::cout << "Nothing to change. ";
  if (result.outcome == valid) std::cout << "The change is valid, and was not applied. ";
  std::cout << "Version " << result.version;
  if (result.outcome == requested)
    std::cout << " takes effect when another operator runs: tally transfer approve " << result.transfer << '\n';
  else
    std::cout << " is in force.\n";
}

void change_config(const CommandLine& line, const ConfigOptions& options, json::object request) {
  const DataDirectory data = data_directory(line.where);
  if (!data.has_journal())
    throw CommandFailed(exit_not_found,
                        "no account found in " + data.path.string() + ". Check --data, or create one with tally init.");
  if (line.where.profile)
    throw CommandFailed(exit_usage, "--profile does not change a configuration. Run: tally config apply FILE");
  std::optional<BundleUpload> upload;
  if (!options.file.empty())
    request["upload"] = upload.emplace(data, options.file, [&] { return read_config<ConfigListing>(line.where, {}); }).name();
  request["op"] = "config_apply";
  request["key"] = key_or_fresh(options.key).text();
  request["by"] = line.by;
  request["reason"] = options.reason;
  const bool will_prompt = !options.yes && !options.dry_run && !line.json && can_prompt();
  if (will_prompt || options.dry_run) request["dry_run"] = true;
  ConfigResult result = request_config_change(line.where, request);
  if (line.json) return print_json(json_codec::write(result));
  print_config_preview(result);
  if (will_prompt) {
    std::string answer = "yes";
    if (result.outcome == ConfigOutcome::valid) {
      std::cout << "Apply this change? [y/N] " << std::flush;
      if (!std::getline(std::cin, answer)) answer.clear();
    }
    if (answer != "y" && answer != "yes") throw CommandFailed(exit_failed, "not confirmed. The configuration is unchanged.");
    request.erase("dry_run");
    request["base"] = result.version;
    result = request_config_change(line.where, request);
  }
  print_config_outcome(result);
}

void export_config(const Where& where, const ConfigListing& listing, const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  if (fs::exists(folder) && !(fs::is_directory(folder) && fs::is_empty(folder)))
    throw CommandFailed(exit_refused, folder.string() + " exists and is not an empty directory. Choose another one.");
  for (const BundleFile& file : listing.files) {
    if (file.hash.empty()) continue;
    const auto content = read_config<ConfigFileContent>(where, {{"version", listing.version}, {"file", file.name}});
    const fs::path path = exported_file(folder, file.name);
    create_durable_directories(path.parent_path());
    write_private_file_atomically(path, from_base64(content.base64));
    if (file.executable) fs::permissions(path, fs::perms::owner_all);
  }
}

void show_config(const CommandLine& line, const ConfigOptions& options) {
  if (!options.file.empty()) {
    if (!options.export_to.empty()) throw CommandFailed(exit_usage, "--export writes all files. Omit FILE or --export.");
    const auto content = read_config<ConfigFileContent>(line.where, {{"version", options.version}, {"file", options.file}});
    if (line.json) return print_json(json_codec::write(content));
    std::cout << from_base64(content.base64);
    return;
  }
  const auto listing = read_config<ConfigListing>(line.where, {{"version", options.version}, {"overrides", true}});
  if (!options.export_to.empty()) export_config(line.where, listing, options.export_to);
  if (line.json) return print_json(json_codec::write(listing));
  std::cout << "# Version " << listing.version << ", by " << listing.by.text() << " at " << iso_time(listing.at) << '\n';
  for (const BundleFile& file : listing.files)
    std::cout << "#   " << file.name << " (" << shape::enumerator_name(file.kind) << ", "
              << (file.hash.empty() ? "not replicated: too large or missing" : std::to_string(file.size) + " bytes") << ")\n";
  for (const BundleChange& value : listing.overrides)
    std::cout << "# Overridden by a command: " << value.key << " is " << value.after.value_or("none") << ", but the profile has "
              << value.before.value_or("none") << '\n';
  if (options.export_to.empty())
    std::cout << listing.profile;
  else
    std::cout << "Edit the files, then run: tally config apply " << exported_file(options.export_to, bundled_profile).string()
              << '\n';
}

void show_config_history(const CommandLine& line) {
  const auto history = read_config<ConfigHistory>(line.where, {{"history", true}});
  if (line.json) return print_json(json_codec::write(history));
  for (const ConfigVersion& row : history.rows) {
    std::cout << "Version " << row.version << ", " << shape::enumerator_name(row.status) << " at " << iso_time(row.at) << ", ";
    std::cout << (row.origin == BundleOrigin::file ? "from the local files" : "by " + std::string(row.by.text()));
    if (row.origin == BundleOrigin::api) std::cout << " through the API";
    if (!row.node.empty()) std::cout << " on node " << row.node;
    if (row.transfer != 0) std::cout << ", request " << row.transfer;
    if (!row.approved_by.empty()) std::cout << " approved by " << row.approved_by.text();
    std::cout << (row.reason.empty() ? "" : ": ") << row.reason << '\n';
    print_config_changes(row.changes);
  }
}

void add_config_change_options(Command command, CommandLine& line, ConfigOptions& options) {
  command.add_flag("--dry-run", options.dry_run, "Validate the change and show the difference, without applying it");
  command.add_flag("--yes", options.yes, "Do not ask for confirmation on a terminal");
  command.add_option("--reason", options.reason, "Reason for the change, shown in the history");
  add_key(command, line, options.key);
}

}  // namespace

std::string config_file_text(const Where& where, const std::string& name, std::uint64_t& version) {
  version = read_config<ConfigListing>(where, {{"version", version}}).version;
  return from_base64(read_config<ConfigFileContent>(where, {{"version", version}, {"file", name}}).base64);
}

void apply_config_files(const CommandLine& line, const std::map<std::string, std::string>& files, std::uint64_t version,
                        const std::string& reason) {
  change_config(line, {.reason = reason, .yes = true}, {{"files", json::value_from(files)}, {"base", version}});
}

void record_first_version(const Where& where) { request_config_change(where, {{"op", "config_apply"}, {"by", "init"}}); }

void add_config_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "config", "Show and change the account's profile and strategy files, without a restart");
  group.example("tally config apply").example("tally config history");
  const auto options = std::make_shared<ConfigOptions>();

  Command apply = add_account_command(
      group, "apply",
      "Validate a configuration, show the difference and apply it on all nodes. If any part is refused, nothing changes.", line);
  apply.example("tally config apply --reason 'lower the loss limit'").example("tally config apply next/profile.yaml --dry-run");
  apply.add_option("FILE", options->file,
                   "Profile, strategy or other file to put in force as a whole, with the files that it names (default: the edits "
                   "of this node's files)");
  add_config_change_options(apply, line, *options);
  apply.callback([options, &line] { change_config(line, *options, {}); });

  Command show = add_account_command(group, "show", "Print the profile in force and the list of its files", line);
  show.example("tally config show")
      .example("tally config show strategies/crossing.yaml --at 3")
      .example("tally config show --export next");
  show.add_option("FILE", options->file, "Print only this file");
  show.add_option("--at", options->version, "Number of the version to show (default: the one in force)").within(1, INT32_MAX);
  show.add_option("--export", options->export_to, "Write all files to this new directory");
  show.callback([options, &line] { show_config(line, *options); });

  Command history = add_account_command(group, "history", "List the versions of the configuration, and who changed what", line);
  history.example("tally config history");
  history.callback([&line] { show_config_history(line); });

  Command rollback = add_account_command(group, "rollback", "Apply an earlier version again, as a new version", line);
  rollback.example("tally config rollback 3");
  rollback.add_option("VERSION", options->version, "Number from tally config history").required().within(1, INT32_MAX);
  add_config_change_options(rollback, line, *options);
  rollback.callback([options, &line] { change_config(line, *options, {{"rollback", options->version}}); });
}

}  // namespace tally
