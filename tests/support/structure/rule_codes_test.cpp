// Each refusal needs a test that names its code.
#include <cctype>
#include <set>

#include "tests/support/catch.hpp"
#include "tests/support/structure/sources.hpp"

namespace {

bool is_code_character(unsigned char c) { return std::isalpha(c) || c == '_'; }

// Calls `take` with each word that has an underscore, in upper case, and with its position.
template <class Take>
void for_each_compound_word(const std::string& text, const Take& take) {
  for (std::size_t end = text.find('_'); end != std::string::npos; end = text.find('_', end)) {
    std::size_t begin = end;
    while (begin > 0 && is_code_character(text[begin - 1])) --begin;
    while (is_code_character(text[end])) ++end;
    std::string word = text.substr(begin, end - begin);
    for (char& c : word) c = static_cast<char>(std::toupper(c));
    take(word, begin);
  }
}

}  // namespace

TEST_CASE("A test names each rule code of the entities, each note of a venue, and each code that begins a refusal") {
  std::set<std::string> named;
  for (const auto& file : tally::test::files_in({"tests", "python/tallystick/rehearsal"}, {".hpp", ".cpp", ".py"}))
    for_each_compound_word(file.text, [&](const std::string& word, std::size_t) { named.insert(word); });
  std::size_t codes = 0;
  for (const auto& file : tally::test::files_in({"actors", "lib/node", "app", "lib/venues"}))
    for_each_compound_word(file.text, [&](const std::string& word, std::size_t at) {
      if (at == 0 || file.text[at - 1] != '"' || file.text.compare(at, word.size(), word) != 0) return;
      const char next = file.text[at + word.size()];
      // A venue passes its codes as arguments. Its other constants are words of the broker's protocol.
      const bool is_code = file.path.starts_with("actors/") ||
                           (file.path.starts_with("lib/venues/") && file.text.compare(at + word.size(), 2, "\",") == 0);
      if (word.starts_with("TALLY_") || (next != ':' && (next != '"' || !is_code))) return;
      ++codes;
      if (!named.contains(word)) FAIL_CHECK("no test names " << word << " of " << file.path);
    });
  CHECK(codes > 100);
}
