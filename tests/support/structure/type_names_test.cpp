// A check for ODR violations. If two types share a name, the linker silently uses one constructor or destructor for both.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/structure/sources.hpp"

namespace fs = std::filesystem;

namespace {

// The qualified names of the types that a file defines at namespace scope with external linkage.
std::vector<std::string> types_in(const fs::path& file) {
  static const std::regex opens(R"(^namespace ?([\w:]*) \{ *(//.*)?$)");
  static const std::regex defines(R"(^(struct|class|union|enum class|enum) ([\w:]+)( final)? (: (?![\w:]+;)|\{))");
  std::vector<std::string> types, within;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    std::smatch match;
    if (line.starts_with("namespace") && std::regex_search(line, match, opens)) within.push_back(match[1]);
    if (line.starts_with("}") && line.find("// namespace") != std::string::npos && !within.empty()) within.pop_back();
    if (line.find_first_of("scue") != 0 || std::ranges::count(within, "") > 0 || !std::regex_search(line, match, defines))
      continue;
    std::string name;
    for (const std::string& one : within) name += one + "::";
    types.push_back(name + match.str(2));
  }
  return types;
}

}  // namespace

TEST_CASE("No two types have the same name") {
  const fs::path root = TALLY_SOURCE_DIR;
  std::map<std::string, std::set<std::string>> files_of;
  for (const auto& folders : {tally::test::layers, {"tests", "tools/bench"}})
    for (const tally::test::SourceFile& file : tally::test::files_in(folders))
      for (const std::string& type : types_in(root / file.path)) files_of[type].insert(file.path);
  CHECK(files_of.size() > 1'000);
  for (const auto& [type, files] : files_of) {
    CAPTURE(type, files);
    CHECK(files.size() == 1);
  }
}
