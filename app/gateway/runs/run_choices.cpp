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

constexpr std::size_t files_max = 1'000, looked_at_max = 20'000;

void replace(std::string& text, std::string_view what, std::string_view with) {
  for (std::size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += with.size())
    text.replace(at, what.size(), with);
}

// The comment above a configuration says what it is, and then how to run it from a terminal.
ConfigOffered offered(const fs::path& file, std::string text) {
  std::string what;
  while (text.starts_with('#')) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    what += text.substr(1, end - 1);
    text.erase(0, end + 1);
  }
  what = what.substr(std::min(what.find_first_not_of(' '), what.size()));
  text.erase(0, text.find_first_not_of('\n'));
  // There its files lie beside it, here below the folder of examples.
  replace(text, "../strategies/", "strategies/");
  replace(text, "profile: account.yaml", "profile: backtests/account.yaml");
  return {file.stem().string(), what.substr(0, what.find(". ")), std::move(text)};
}

}  // namespace

std::vector<ConfigOffered> configs_in(const fs::path& examples) {
  std::vector<ConfigOffered> configs;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(examples / "backtests", none))
    if (auto text = read_if_there(entry.path()); text && text->find("\nbacktest:") != std::string::npos)
      configs.push_back(offered(entry.path(), std::move(*text)));
  std::ranges::sort(configs, std::greater(), &ConfigOffered::name);  // the simplest is `crossing`
  return configs;
}

std::vector<RunFile> files_below(const std::vector<fs::path>& folders) {
  std::vector<RunFile> files;
  std::size_t looked_at = 0;
  for (const fs::path& folder : folders) {
    std::error_code trouble;
    constexpr auto options = fs::directory_options::skip_permission_denied;
    for (fs::recursive_directory_iterator entry(folder, options, trouble), end; !trouble && entry != end;
         entry.increment(trouble)) {
      if (files.size() == files_max || ++looked_at > looked_at_max) return files;
      const std::string name = entry->path().lexically_relative(folder).generic_string();
      std::error_code gone;
      if (entry->symlink_status(gone).type() == fs::file_type::regular && !entry->path().filename().string().starts_with('.') &&
          is_offered_file(folder, entry->path()))
        files.push_back({as_utf8(name), static_cast<std::int64_t>(entry->file_size(gone))});
    }
  }
  std::ranges::sort(files, {}, &RunFile::name);
  return files;
}

std::vector<DrillOffered> drills_in(const std::string& text) {
  std::vector<DrillOffered> drills;
  json_codec::read(boost::json::parse(text), JsonPath(), drills);
  return drills;
}

}  // namespace tally
