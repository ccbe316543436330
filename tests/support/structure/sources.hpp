// The project's source files, for tests that check their text.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/support/places.hpp"

namespace tally::test {

// The path of a file or folder as an #include names it: lib/ is a second include root.
inline std::string include_path(const std::string& path) { return path.starts_with("lib/") ? path.substr(4) : path; }

// The layers of the product. Each may include only itself and the folders before it.
inline const std::vector<std::string> layers{"messages",  "lib/market", "lib/strategy", "persistence",  "actors", "lib/venues",
                                             "lib/files", "node",       "app/gateway",  "app/training", "app"};

struct SourceFile {
  std::string path;  // relative to the project
  std::string text;
};

// The files with these extensions below these folders, each once. Throws if a folder is missing.
inline std::vector<SourceFile> files_in(const std::vector<std::string>& folders,
                                        const std::vector<std::string>& extensions = {".hpp", ".cpp"}) {
  const std::filesystem::path root = TALLY_SOURCE_DIR;
  std::vector<SourceFile> files;
  std::set<std::filesystem::path> seen;
  for (const std::string& folder : folders)
    for (const auto& found : std::filesystem::recursive_directory_iterator(root / folder)) {
      if (std::ranges::count(extensions, found.path().extension().string()) == 0 || !seen.insert(found.path()).second) continue;
      std::ostringstream text;
      text << std::ifstream(found.path()).rdbuf();
      files.push_back({found.path().lexically_relative(root).string(), text.str()});
    }
  return files;
}

}  // namespace tally::test
