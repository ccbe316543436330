// Decoding of path segments and query strings.
#include "app/gateway/reads/target.hpp"
#include "node/core/failure.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A path segment is decoded once, and must be UTF-8 without zero bytes") {
  CHECK(unescaped("a%2Fb%20c+d%2b") == "a/b c d+");
  CHECK(unescaped("%252e%252e") == "%2e%2e");
  CHECK(unescaped("Zo%C3%A9[é]|") == "Zoé[é]|");
  for (const char* wrong : {"%", "a%2", "%zz", "%00", "%ff", "%C0%AF"}) CHECK_THROWS_AS(unescaped(wrong), BadRequest);
}

TEST_CASE("A query may contain the characters that curl and browsers leave unescaped") {
  using Values = std::map<std::string, std::string>;
  const auto values = [](std::string_view query) { return query_parameters(query).all(); };
  CHECK(values("").empty());
  CHECK(values("a=[1|2]&b=Zoé&c={\"#?/^\\}") == Values{{"a", "[1|2]"}, {"b", "Zoé"}, {"c", "{\"#?/^\\}"}});
  CHECK(values("a=1+2%2B3%26b%3D4=5") == Values{{"a", "1 2+3&b=4=5"}});
  CHECK(values("&a=1&open&a=2&") == Values{{"a", "2"}, {"open", ""}});
  for (const char* wrong : {"a=5%", "%zz=1", "a=%00", "a=\xFF"}) CHECK_THROWS_AS(values(wrong), BadRequest);
}

TEST_CASE("A query has at most 16 parameters") {
  std::string query = "a=1";
  for (int count = 1; count < 16; ++count) query += "&a=1";
  CHECK(query_parameters(query).text("a") == "1");
  CHECK_THROWS_AS(query_parameters(query + "&a=1"), BadRequest);
}
