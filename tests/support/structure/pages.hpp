// The pages of the documentation, for tests that check their text.
#pragma once

#include "tests/support/ended.hpp"
#include "tests/support/structure/sources.hpp"

namespace tally::test {

inline std::vector<SourceFile> pages() {
  std::vector<SourceFile> all = files_in({"docs", "tools/bench"}, {".md"});
  all.push_back({"README.md", content_of(TALLY_SOURCE_DIR "/README.md")});
  all.push_back({"CHANGELOG.md", content_of(TALLY_SOURCE_DIR "/CHANGELOG.md")});
  return all;
}

}  // namespace tally::test
