// Collects the choices on the console's form for a new background job: example backtest configurations, data files and drills.
#include "app/gateway/runs/run_choices.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <functional>

#include "messages/json_codec.hpp"
#include "messages/utf8.hpp"
#include "node/account/bundle/uploaded_names.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t files_max = 1'000, scanned_paths_max = 20'000;

void replace(std::string& text, std::string_view what, std::string_view with) {
  for (std::size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += with.size())
    text.replace(at, what.size(), with);
}

// An example's leading comment has a description, followed by command-line instructions. Only its first sentence is kept.
ConfigOffered example_config_choice(const fs::path& file, std::string text) {
  std::string description;
  while (text.starts_with('#')) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    description += text.substr(1, end - 1);
    text.erase(0, end + 1);
  }
  description = description.substr(std::min(description.find_first_not_of(' '), description.size()));
  text.erase(0, text.find_first_not_of('\n'));
  // The example's paths are relative to its own file, but the console resolves them against the examples folder.
  replace(text, "../strategies/", "strategies/");
  replace(text, "profile: account.yaml", "profile: backtests/account.yaml");
  return {file.stem().string(), description.substr(0, description.find(". ")), std::move(text)};
}

}  // namespace

std::vector<ConfigOffered> example_backtest_configs(const fs::path& examples) {
  std::vector<ConfigOffered> configs;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(examples / "backtests", ignored))
    if (auto text = read_if_there(entry.path()); text && text->find("\nbacktest:") != std::string::npos)
      configs.push_back(example_config_choice(entry.path(), std::move(*text)));
  // Descending, so the simplest example, `crossing`, comes first.
  std::ranges::sort(configs, std::greater(), &ConfigOffered::name);
  return configs;
}

std::vector<RunFile> files_below(const std::vector<fs::path>& folders) {
  std::vector<RunFile> files;
  std::size_t scanned = 0;
  for (const fs::path& folder : folders) {
    std::error_code walk_error;
    constexpr auto options = fs::directory_options::skip_permission_denied;
    for (fs::recursive_directory_iterator entry(folder, options, walk_error), end; !walk_error && entry != end;
         entry.increment(walk_error)) {
      if (files.size() == files_max || ++scanned > scanned_paths_max) return files;
      const std::string name = entry->path().lexically_relative(folder).generic_string();
      std::error_code stat_error;
      if (entry->symlink_status(stat_error).type() == fs::file_type::regular &&
          !entry->path().filename().string().starts_with('.') && is_offered_file(folder, entry->path()))
        files.push_back({as_utf8(name), static_cast<std::int64_t>(entry->file_size(stat_error))});
    }
  }
  std::ranges::sort(files, {}, &RunFile::name);
  return files;
}

std::vector<DrillOffered> parse_drill_list(const std::string& text) {
  std::vector<DrillOffered> drills;
  json_codec::read(boost::json::parse(text), JsonPath(), drills);
  return drills;
}

}  // namespace tally
