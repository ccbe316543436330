// The headings and code fences of the documentation, which a source code formatter destroys if it is run on a page.
#include <regex>

#include "tests/support/catch.hpp"
#include "tests/support/structure/pages.hpp"

namespace {

// Returns "LINE: fault" for the first fault of a Markdown page, or an empty string.
std::string first_fault(const std::string& page) {
  static const std::regex opening_fence(" *```[a-z-]*( [a-z]+)?"), closing_fence(" *```"), heading("#{1,6} [^ ].*");
  if (!page.starts_with("# ")) return "1: no title";
  std::istringstream in(page);
  int number = 0, opened_at = 0;
  for (std::string line, previous; std::getline(in, line); previous = line) {
    const std::string place = std::to_string(++number) + ": ";
    if (line.find("```") != std::string::npos) {
      if (!std::regex_match(line, opened_at == 0 ? opening_fence : closing_fence)) return place + "text beside a fence";
      opened_at = opened_at == 0 ? number : 0;
    } else if (const auto first = line.find_first_not_of(' '); opened_at == 0 && first < line.size() && line[first] == '#') {
      if (!std::regex_match(line, heading)) return place + "malformed heading";
      if (!previous.empty()) return place + "no blank line before a heading";
    }
  }
  return opened_at == 0 ? "" : std::to_string(opened_at) + ": unclosed fence";
}

}  // namespace

TEST_CASE("The markup check finds each kind of broken heading and code fence") {
  CHECK(first_fault("# Title\n\n```sh\n#comment\n```\n\n## Part\n\n- Item\n  ```\n  code\n  ```\n").empty());
  CHECK(first_fault("#Title\n") == "1: no title");
  CHECK(first_fault("# Title\n\n##Part\n") == "3: malformed heading");
  CHECK(first_fault("# Title\n\n    ## Part\n") == "3: malformed heading");
  CHECK(first_fault("# Title\n\nText\n## Part\n") == "4: no blank line before a heading");
  CHECK(first_fault("# Title\n\n```yaml key : {\n```\n") == "3: text beside a fence");
  CHECK(first_fault("# Title\n\n```sh\ncode ```\n") == "4: text beside a fence");
  CHECK(first_fault("# Title\n\n```sh\ncode\n\n```sh\n") == "6: text beside a fence");
  CHECK(first_fault("# Title\n\n```sh\ncode\n") == "3: unclosed fence");
}

TEST_CASE("Every page has well-formed headings and code fences") {
  const auto all = tally::test::pages();
  CHECK(all.size() > 100);
  for (const auto& page : all) {
    const std::string fault = first_fault(page.text);
    CAPTURE(page.path, fault);
    CHECK(fault.empty());
  }
}
