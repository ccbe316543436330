// Parsing and validation of the alert notifier's YAML settings. A file that is replicated to all nodes must contain no secret
// URL, and is not checked against this machine's files and programs.
#include "app/notify/settings.hpp"

#include <set>
#include <sstream>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"
#include "node/broker/key_file.hpp"
#include "node/core/piped_process.hpp"
#include "node/views/topics/cursor_table.hpp"

namespace tally {
namespace {

template <class T>
void read_optional_setting(YamlSection& section, const char* key, T& value) {
  if (section.has(key)) value = section.value<T>(key);
}

std::string read_url_file_name(YamlSection& section, const char* key) {
  auto file = section.value<std::string>(key);
  if (file.empty() || file.find("://") != std::string::npos)
    section.refuse(key, "must name a private file that contains the URL");
  return file;
}

bool has_one_target(const NotifyDestination& destination) {
  return (destination.webhook.empty() && destination.webhook_file.empty()) != destination.command.empty();
}

NotifyDestination read_destination(YamlSection& section, bool replicated) {
  NotifyDestination destination{section.value<std::string>("name")};
  read_optional_setting(section, "webhook", destination.webhook);
  if (replicated && !destination.webhook.empty())
    section.refuse("webhook",
                   "would be stored in the journal and in backups. Put the URL in a private file, and set webhookFile");
  if (section.has("webhookFile")) {
    if (!destination.webhook.empty()) section.refuse("webhookFile", "cannot be combined with `webhook`");
    destination.webhook_file = read_url_file_name(section, "webhookFile");
  }
  read_optional_setting(section, "command", destination.command);
  read_optional_setting(section, "json", destination.json);
  read_optional_setting(section, "severity", destination.severity);
  read_optional_setting(section, "investor", destination.investor);
  section.finish();
  return destination;
}

void read_interval(YamlSection& root, const char* key, std::int64_t least, std::int64_t& seconds) {
  constexpr std::int64_t seconds_max = 366 * 86'400;
  read_optional_setting(root, key, seconds);
  if (seconds < least || seconds > seconds_max)
    root.refuse(key, "must be between " + std::to_string(least) + " and " + std::to_string(seconds_max));
}

DeadMansSwitch read_dead_mans_switch(YamlSection section, bool replicated) {
  if (section.has("url")) section.refuse("url", "is a secret. Put it in a private file, and set urlFile");
  DeadMansSwitch settings{read_url_file_name(section, "urlFile")};
  read_interval(section, "intervalSeconds", 1, settings.interval_seconds);
  if (const std::string problem = replicated ? "" : problem_of(settings.destination()); !problem.empty())
    section.refuse("urlFile", problem);
  section.finish();
  return settings;
}

}  // namespace

std::string secret_file_of(const NotifyDestination& destination) {
  const std::vector<std::string>& command_line = destination.command;
  const bool is_apprise = command_line.size() == 3 && command_line[0] == "apprise" && command_line[1] == "--config";
  return is_apprise && command_line[2].find("://") == std::string::npos && !command_line[2].starts_with('~')
             ? command_line[2]
             : destination.webhook_file;
}

std::string webhook_url(const NotifyDestination& destination) {
  std::string url = destination.webhook;
  if (!destination.webhook_file.empty()) std::istringstream(read_key_file(destination.webhook_file)) >> url;
  return url;
}

std::string problem_of(const NotifyDestination& destination) {
  if (!has_one_target(destination)) return "needs either a webhook or a command, but not both";
  if (!destination.command.empty())
    return find_executable(destination.command[0]).empty()
               ? "runs '" + destination.command[0] + "', which was not found. Install it, or give its full path"
               : "";
  std::string url;
  try {
    url = webhook_url(destination);
  } catch (const std::runtime_error& error) {
    return std::string("has no URL: ") + error.what();
  }
  const bool printable = std::ranges::all_of(url, [](unsigned char c) { return c > ' ' && c != '"' && c != '\\'; });
  if (!printable || !(url.starts_with("https://") || url.starts_with("http://")))
    return "needs a webhook URL that begins with https:// or http:// and has no spaces or quotes";
  return find_executable("curl").empty() ? "is a webhook, which needs curl. Install it with: apt install curl" : "";
}

NotifySettings read_notify_settings(const std::filesystem::path& file, bool replicated) {
  return notify_settings_in(yaml_text_of(file), file.string(), replicated);
}

NotifySettings notify_settings_in(const std::string& text, const std::string& name, bool replicated) {
  YamlSection root(name, "", yaml_root(text, name));
  NotifySettings settings;
  read_optional_setting(root, "cursor", settings.cursor);
  if (!is_cursor_name(settings.cursor)) root.refuse("cursor", "must be at most 64 letters, digits, '-', '_' or '.'");
  read_optional_setting(root, "onlyOnLeader", settings.only_on_leader);
  read_interval(root, "groupSeconds", 0, settings.intervals.group_seconds);
  read_interval(root, "repeatSeconds", 1, settings.intervals.repeat_seconds);
  read_interval(root, "heartbeatSeconds", 0, settings.intervals.heartbeat_seconds);
  read_interval(root, "downSeconds", 1, settings.intervals.down_seconds);
  read_interval(root, "timeoutSeconds", 1, settings.intervals.timeout_seconds);
  const bool has_switch = root.has("deadMansSwitch");
  if (has_switch) settings.dead_mans_switch = read_dead_mans_switch(root.section("deadMansSwitch"), replicated);
  std::set<std::string> names;
  for (YamlSection& section : has_switch && !root.has("destinations") ? std::vector<YamlSection>{} : root.list("destinations")) {
    NotifyDestination destination = read_destination(section, replicated);
    if (destination.name.empty() || !is_cursor_name(settings.cursor + '.' + destination.name))
      section.refuse("name", "must be a short name of letters, digits, '-', '_' or '.'");
    if (!names.insert(destination.name).second) section.refuse("name", "is used by another destination");
    if (const std::string problem = replicated && has_one_target(destination) ? "" : problem_of(destination); !problem.empty())
      section.refuse("name", "'" + destination.name + "' " + problem);
    settings.destinations.push_back(std::move(destination));
  }
  if ((names.empty() && !has_switch) || names.size() > NotifySettings::destinations_max)
    root.refuse("destinations", "must list between 1 and " + std::to_string(NotifySettings::destinations_max) + " destinations");
  root.finish();
  return settings;
}

}  // namespace tally
