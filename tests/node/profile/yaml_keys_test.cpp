// Comparing and merging YAML documents by key.
#include "node/config/yaml_keys.hpp"

#include "files/yaml_section.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("An edit of one document is merged into another by key") {
  struct Row {
    const char *title, *baseline, *edited, *in_force, *expected;
  };
  const Row rows[] = {
      {"another key", "a: {x: 1, y: 1}", "a: {x: 2, y: 1}", "a: {x: 1, y: 3}", "a: {x: 2, y: 3}"},
      {"layout only", "a: {x: 1}", "a:\n  x: '1' # note", "a: {x: 3}", "a: {x: 3}"},
      {"a new section", "a: 1", "{a: 1, b: {x: 1, y: 2}}", "a: 3", "{a: 3, b: {x: 1, y: 2}}"},
      {"a removed key", "a: {x: 1, y: 1}", "a: {y: 1}", "a: {x: 1, y: 3}", "a: {y: 3}"},
      {"a filled section", "a: {}", "a: {x: 1}", "a: {y: 2}", "a: {x: 1, y: 2}"},
      {"an emptied section", "a: {x: 1}", "a: {}", "a: {x: 1, y: 2}", "a: {y: 2}"},
      {"an item by its name", "p: [{product: A, lot: 1}]", "p: [{product: A, lot: 2}, {product: C}]",
       "p: [{product: B, lot: 5}, {product: A, lot: 1}]", "p: [{product: B, lot: 5}, {product: A, lot: 2}, {product: C}]"},
      {"a removed item", "p: [{product: A}, {product: B}]", "p: [{product: B}]", "p: [{product: A, lot: 1}, {product: B}]",
       "p: [{product: B}]"},
      {"a list without names", "a: [1]", "a: [1, 'x, y']", "a: [3]", "a: [1, 'x, y']"},
      {"an alias", "a: 1", "a: 2", "{a: &n 1, b: *n}", "{a: 2, b: 1}"},
      {"a block scalar", "a: x", "a: 'f(1) > 2: #'", "a: |\n  one\n  two\nb: 1", "{a: 'f(1) > 2: #', b: 1}"},
  };
  for (const Row& row : rows) {
    const std::string merged = with_yaml_changes(row.in_force, yaml_changes(row.baseline, row.edited));
    CAPTURE(row.title, merged);
    CHECK((yaml_values(merged) == yaml_values(row.expected)));
  }
}

TEST_CASE("Setting a YAML value keeps the comments") {
  const std::string text = "# top\na:\n  x: 1  # one\n  y: 2\n";
  CHECK(with_yaml_value(text, {"a", "x"}, "10") == "# top\na:\n  x: 10  # one\n  y: 2\n");
  CHECK(with_yaml_value(text, {"a", "z"}, "h:1") == "# top\na:\n  x: 1  # one\n  z: \"h:1\"\n  y: 2\n");
}

TEST_CASE("A YAML document has no keys if it is invalid, is no mapping or repeats a key") {
  for (const char* text : {"a: [", "- 1", "", "a: 1\na: 2"}) CHECK_THROWS_AS(yaml_values(text), ProfileError);
}
