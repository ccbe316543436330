// Background work is a Worker. The architecture page lists each file that may start a thread instead, with the reason.
#include <regex>
#include <set>

#include "tests/support/catch.hpp"
#include "tests/support/structure/sources.hpp"

TEST_CASE("Only the files that the architecture page lists start a thread") {
  std::set<std::string> found;
  for (const auto& file : tally::test::files_in(tally::test::layers)) {
    if (file.path.starts_with("app/backtest/") || file.path.starts_with("app/drill/")) continue;  // they run no live account
    for (const std::string word : {"std::thread", "std::jthread", "std::async", "pthread_create", "caf::detached", "thread_pool"})
      for (auto at = file.text.find(word); at != std::string::npos; at = file.text.find(word, at + 1))
        if (file.text[at + word.size()] != ':') found.insert(file.path.substr(0, file.path.rfind('.')));
  }

  const auto pages = tally::test::files_in({"docs/internals"}, {".md"});
  const auto page = std::ranges::find(pages, "docs/internals/architecture.md", &tally::test::SourceFile::path);
  REQUIRE(page != pages.end());
  const std::size_t begin = page->text.find("## Threads");
  const std::string section = page->text.substr(begin, page->text.find("\n#", begin) - begin);
  const std::regex source(R"(`([\w/]+)\.[ch]pp`)");
  std::set<std::string> listed;
  for (std::sregex_iterator match(section.begin(), section.end(), source), end; match != end; ++match) listed.insert((*match)[1]);
  CHECK(found == listed);
}
