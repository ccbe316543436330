// Links between the pages of the documentation, and paths of the project's files in pages, comments and messages.
#include <cctype>
#include <map>
#include <regex>
#include <set>

#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/structure/pages.hpp"

namespace fs = std::filesystem;
using tally::test::files_in;
using tally::test::pages;
using tally::test::SourceFile;

namespace {

const fs::path root = TALLY_SOURCE_DIR;

// The lines of a page outside its code blocks.
std::vector<std::string> prose_of(const std::string& page) {
  std::vector<std::string> lines;
  std::istringstream in(page);
  bool in_code = false;
  for (std::string line; std::getline(in, line);) {
    if (line.find("```") == line.find_first_not_of(' ') && !line.empty())
      in_code = !in_code;
    else if (!in_code)
      lines.push_back(line);
  }
  return lines;
}

// The anchors that GitHub gives the headings of a page.
std::set<std::string> anchors_of(const fs::path& page) {
  std::set<std::string> anchors;
  for (const std::string& line : prose_of(tally::content_of(page))) {
    if (!line.starts_with('#')) continue;
    std::string anchor;
    for (const unsigned char letter : line.substr(line.find(' ') + 1)) {
      if (letter == ' ')
        anchor += '-';
      else if (std::isalnum(letter) || letter == '-' || letter == '_')
        anchor += static_cast<char>(std::tolower(letter));
    }
    anchors.insert(anchor);
  }
  return anchors;
}

// `anchor` may be empty.
void check_exists(const fs::path& file, const std::string& anchor) {
  static std::map<fs::path, std::set<std::string>> anchors;
  CHECK(fs::exists(root / file));
  if (anchor.empty() || !fs::is_regular_file(root / file)) return;
  if (!anchors.contains(file)) anchors[file] = anchors_of(root / file);
  CHECK(anchors[file].contains(anchor));
}

}  // namespace

TEST_CASE("Every link in the documentation leads to an installed page or picture, and to a heading that exists") {
  static const std::regex link(R"(\]\(([^)#\s]*)#?([^)\s]*)\))");
  int links = 0;
  for (const SourceFile& page : pages())
    for (const std::string& line : prose_of(page.text))
      for (std::sregex_iterator match(line.begin(), line.end(), link), end; match != end; ++match, ++links) {
        const std::string target = match->str(1), anchor = match->str(2);
        if (target.starts_with("https://")) continue;
        CAPTURE(page.path, target, anchor);
        const fs::path file =
            target.empty() ? fs::path(page.path) : (fs::path(page.path).parent_path() / target).lexically_normal();
        CHECK((file == "README.md" || file == "CHANGELOG.md" || *file.begin() == "docs"));
        check_exists(file, anchor);
      }
  CHECK(links > 200);
}

TEST_CASE("Every page and source file that a page, comment or message names by its full path exists") {
  std::string folders = "docs|tests|tools|examples";
  for (const std::string& layer : tally::test::layers) folders += '|' + layer + '|' + tally::test::include_path(layer);
  const std::regex path(R"((?:^|[ `("\[])((?:)" + folders + R"()/[a-z0-9_/-]+\.(?:md|hpp|cpp))(?:#([a-z0-9-]+))?)");

  std::vector<SourceFile> files = pages();
  for (const auto& more : {files_in(tally::test::layers), files_in({"tools/bench", "examples", "app/console/src", "cfg"},
                                                                   {".hpp", ".cpp", ".ts", ".tsx", ".yaml", ".yml", ".service"})})
    files.insert(files.end(), more.begin(), more.end());
  int paths = 0;
  for (const SourceFile& file : files) {
    std::istringstream in(file.text);
    for (std::string line; std::getline(in, line);) {
      if (line.starts_with("#include") || line.find('/') == std::string::npos) continue;
      for (std::sregex_iterator match(line.begin(), line.end(), path), end; match != end; ++match, ++paths) {
        CAPTURE(file.path, match->str());
        const bool is_include_path = fs::exists(root / "lib" / match->str(1));
        if (!is_include_path) check_exists(match->str(1), match->str(2));
      }
    }
  }
  CHECK(paths > 200);
}
