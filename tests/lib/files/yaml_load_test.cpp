// Tests of loading YAML with the quirks that editors and pasted web text introduce.
#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("YAML booleans may be capitalized") {
  YamlSection section("f", "", yaml_root("a: TRUE\nb: FALSE\nc: True\nd: False\ne: yes\n", "f"));
  CHECK(section.value<bool>("a"));
  CHECK_FALSE(section.value<bool>("b"));
  CHECK(section.value<bool>("c"));
  CHECK_FALSE(section.value<bool>("d"));
  CHECK_THROWS_WITH(section.value<bool>("e"), ContainsSubstring("Expected true or false"));
}

TEST_CASE("A YAML error names a tab or a no-break space, and its place") {
  CHECK_THROWS_WITH(yaml_root("a:\n\tb: 1\n\tc: 2\n", "f"), ContainsSubstring("f:2:1:") && ContainsSubstring("with a tab"));
  CHECK_THROWS_WITH(yaml_root("a:\n  b: 1\n\tc: 2\n", "f"), ContainsSubstring("f:3:1:") && ContainsSubstring("with a tab"));
  CHECK_THROWS_WITH(yaml_root("a:\n\u00A0\u00A0b: 1\n", "f"), ContainsSubstring("f:2:1:") && ContainsSubstring("no-break space"));
  CHECK_THROWS_WITH(yaml_root("a:\u00A01\n", "f"), ContainsSubstring("f:1:3:") && ContainsSubstring("no-break space"));
}

TEST_CASE("Tabs and no-break spaces remain valid where YAML allows them") {
  const YAML::Node root = yaml_root("a:\t1 # x\u00A0!\nb: '\u00A0'\nc: two\u00A0words\nd: [1,\n\t2]\ne: |\n  x \u00A0!\n", "f");
  CHECK(root.size() == 5);
  CHECK(root["b"].Scalar() == "\u00A0");
}

TEST_CASE("Text after the root of a YAML document is an error") {
  for (const char* text : {"{a: 1}\nb: 2\n", "{a: 1}\n{b: 2}", "{a: 1\n}, b", "---\n{a: 1} b", "  a: 1\nb: 2\n"}) {
    INFO(text);
    CHECK_THROWS_WITH(yaml_root(text, "f"), ContainsSubstring("f:2:") && ContainsSubstring("follows the end of the document"));
  }
  for (const char* text : {"{a: 1} # b\n\n# c", "#\n---\n{a: 1}\n...\n", "{a: 1}\n---\nb: 2\n", "  a: 1\n", "\uFEFF{a: 1}\r\n"})
    CHECK(yaml_root(text, "f").size() == 1);
}
