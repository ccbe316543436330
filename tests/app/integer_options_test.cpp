#include <optional>

#include "app/commands/parser/command.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Integer options with leading zeros are decimal, and text keeps its zeros") {
  std::uint64_t fact = 0;
  std::optional<std::int64_t> offset;
  int count = 1;
  std::string key;
  ArgumentParser parser("Test.", "test");
  parser.root().add_option("FACT", fact, "");
  parser.root().add_option("--offset", offset, "");
  parser.root().add_option("--count", count, "").within(0, 9);
  parser.root().add_option("--key", key, "");

  std::vector<std::string> command_line{"test", "010", "--offset=-0017", "--count", "09", "--key", "007"};
  std::vector<char*> arguments;
  for (std::string& word : command_line) arguments.push_back(word.data());
  REQUIRE(parser.parse(static_cast<int>(arguments.size()), arguments.data()));
  CHECK(fact == 10);
  CHECK(offset == -17);
  CHECK(count == 9);
  CHECK(key == "007");
}
