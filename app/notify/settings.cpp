#include "app/notify/settings.hpp"

#include <set>
#include <sstream>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"
#include "node/broker/key_file.hpp"
#include "node/core/piped_process.hpp"
#include "node/topics/cursor_table.hpp"

namespace tally {
namespace {

template <class T>
void read_optional_setting(YamlSection& section, const char* key, T& value) {
  if (section.has(key)) value = section.value<T>(key);
}

NotifyDestination read_destination(YamlSection& section, bool replicated) {
  NotifyDestination destination{section.value<std::string>("name")};
  read_optional_setting(section, "webhook", destination.webhook);
  if (replicated && !destination.webhook.empty())
    section.refuse("webhook",
                   "would be stored in the journal and in backups. Put the URL in a private file, and set webhookFile");
  if (section.has("webhookFile")) {
    if (!destination.webhook.empty()) section.refuse("webhookFile", "cannot be combined with `webhook`");
    const auto file = section.value<std::string>("webhookFile");
    try {
      std::istringstream(replicated ? file : read_key_file(file)) >> destination.webhook;
    } catch (const std::runtime_error& error) {
      section.refuse("webhookFile", error.what());
    }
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

}  // namespace

std::string problem_of(const NotifyDestination& destination) {
  if (destination.webhook.empty() == destination.command.empty()) return "needs either a webhook or a command, but not both";
  if (!destination.command.empty())
    return find_executable(destination.command[0]).empty()
               ? "runs '" + destination.command[0] + "', which was not found. Install it, or give its full path"
               : "";
  const std::string& url = destination.webhook;
  const bool printable = std::ranges::all_of(url, [](unsigned char c) { return c > ' ' && c != '"' && c != '\\'; });
  if (!printable || !(url.starts_with("https://") || url.starts_with("http://")))
    return "needs a webhook URL that begins with https:// or http:// and has no spaces or quotes";
  return find_executable("curl").empty() ? "is a webhook, which needs curl. Install it with: apt install curl" : "";
}

NotifySettings read_notify_settings(const std::filesystem::path& file, bool replicated) {
  YamlSection root(file.string(), "", yaml_root(yaml_text_of(file), file.string()));
  NotifySettings settings;
  read_optional_setting(root, "cursor", settings.cursor);
  if (!is_cursor_name(settings.cursor)) root.refuse("cursor", "must be at most 64 letters, digits, '-', '_' or '.'");
  read_optional_setting(root, "onlyOnLeader", settings.only_on_leader);
  read_interval(root, "groupSeconds", 0, settings.intervals.group_seconds);
  read_interval(root, "repeatSeconds", 1, settings.intervals.repeat_seconds);
  read_interval(root, "heartbeatSeconds", 0, settings.intervals.heartbeat_seconds);
  read_interval(root, "downSeconds", 1, settings.intervals.down_seconds);
  read_interval(root, "timeoutSeconds", 1, settings.intervals.timeout_seconds);
  std::set<std::string> names;
  for (YamlSection& section : root.list("destinations")) {
    NotifyDestination destination = read_destination(section, replicated);
    if (destination.name.empty() || !is_cursor_name(settings.cursor + '.' + destination.name))
      section.refuse("name", "must be a short name of letters, digits, '-', '_' or '.'");
    if (!names.insert(destination.name).second) section.refuse("name", "is used by another destination");
    const bool has_one_target = destination.webhook.empty() != destination.command.empty();
    if (const std::string problem = replicated && has_one_target ? "" : problem_of(destination); !problem.empty())
      section.refuse("name", "'" + destination.name + "' " + problem);
    settings.destinations.push_back(std::move(destination));
  }
  if (names.empty() || names.size() > NotifySettings::destinations_max)
    root.refuse("destinations", "must list between 1 and " + std::to_string(NotifySettings::destinations_max) + " destinations");
  root.finish();
  return settings;
}

}  // namespace tally
