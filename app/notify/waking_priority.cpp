#include "app/notify/waking_priority.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <cstdlib>
#include <sstream>
#include <system_error>

#include "node/core/piped_process.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

struct WakingSetting {
  std::string_view url_start;
  std::string_view key;
  std::string_view value;
  std::string_view sufficient;  // the first characters of the values that already wake a phone
  bool is_default = false;
};

// ntfy wakes Android from priority 4. Pushover's high priority (1) overrides quiet hours. Telegram has no priority.
constexpr WakingSetting waking_settings[] = {{"ntfy://", "priority", "max", "45he"},
                                             {"ntfys://", "priority", "max", "45he"},
                                             {"https://ntfy.sh/", "priority", "max", "45he"},
                                             {"pover://", "priority", "high", "12he"},
                                             {"tgram://", "silent", "no", "", true}};

// If a parameter is repeated, apprise uses the last one.
std::string waking_parameter(const std::string& url) {
  const auto* const setting =
      std::ranges::find_if(waking_settings, [&](const WakingSetting& row) { return url.starts_with(row.url_start); });
  if (setting == std::end(waking_settings)) return "";
  const std::string name = std::string(setting->key) + '=';
  const std::size_t query = url.find('?'), at = url.rfind(name);
  const bool is_set = at != std::string::npos && at > query;
  if (is_set ? setting->sufficient.find(url[at + name.size()]) != std::string_view::npos : setting->is_default) return "";
  return (query == std::string::npos ? '?' : '&') + name + std::string(setting->value);
}

// `line` is an argument of apprise, or a line of its configuration. In YAML, a URL may be quoted or be a key.
std::string with_waking_url(std::string line) {
  const std::string lower = boost::to_lower_copy(line);
  const std::size_t separator = lower.find("://");
  if (separator == std::string::npos) return line;
  const std::size_t begin = lower.find_last_of(" \t=\"'", separator) + 1;
  std::size_t end = std::min(lower.find_first_of(" \t\r\"'", separator), lower.size());
  if (lower[end - 1] == ':') --end;
  // Leave a list in one line alone, because a question mark would change its syntax.
  const std::size_t next = lower.find_first_not_of(" \t\r\"':", end);
  if ((next != std::string::npos && lower[next] != '#') || lower[end - 1] == ']' || lower[end - 1] == ',') return line;
  return line.insert(end, waking_parameter(lower.substr(begin, end - begin)));
}

// Empty if the file needs no change, or cannot be copied because it includes files by their relative paths.
std::string waking_configuration(const std::string& file) {
  constexpr std::size_t bytes_max = std::size_t{1} << 17;  // apprise reads no larger file
  const std::string original = read_if_there(file, bytes_max).value_or("");
  std::istringstream lines(original);
  std::string text;
  bool is_changed = false;
  for (std::string line; std::getline(lines, line);) {
    if (boost::istarts_with(boost::trim_left_copy(line), "include")) return "";
    const std::string waking = with_waking_url(line);
    is_changed = is_changed || waking != line;
    text += waking + '\n';
  }
  return is_changed && original.size() <= bytes_max ? text : "";
}

std::string path_of_descriptor(int descriptor) { return "/proc/self/fd/" + std::to_string(descriptor); }

// Refers to no file after a failure. The alert then goes out at the usual priority.
OpenFile file_in_memory(const std::string& text) {
  const int descriptor = ::memfd_create("apprise", MFD_CLOEXEC);
  OpenFile file;
  try {
    file = OpenFile(path_of_descriptor(descriptor), O_RDWR);
    file.write(text);
  } catch (const std::system_error&) {
    file = OpenFile();
  }
  if (descriptor >= 0) ::close(descriptor);
  return file;
}

}  // namespace

WakingCommand waking_command(std::vector<std::string> words) {
  WakingCommand command{std::move(words)};
  if (std::filesystem::path(command.words.at(0)).filename() != "apprise") return command;
  for (std::size_t at = 1; at < command.words.size(); ++at) {
    std::string& word = command.words[at];
    const std::string option = word.starts_with("--config=") ? "--config=" : "";
    if (option.empty() && command.words[at - 1] != "--config" && command.words[at - 1] != "-c") {
      word = with_waking_url(word);
      continue;
    }
    const char* const home = std::getenv("HOME");
    std::string file = word.substr(option.size());
    if (file.starts_with("~/") && home) file.replace(0, 1, home);
    const std::string text = command.configuration.number() < 0 ? waking_configuration(file) : "";
    if (text.empty()) continue;
    command.configuration = file_in_memory(text);
    if (command.configuration.number() < 0) continue;
    const bool is_yaml = boost::iends_with(file, ".yml") || boost::iends_with(file, ".yaml");
    word = option;
    word.append(is_yaml ? "file://" : "").append(path_of_descriptor(passed_file_number)).append(is_yaml ? "?format=yaml" : "");
  }
  return command;
}

}  // namespace tally
