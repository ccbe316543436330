// A profile's fees must be plausible, and its public origin must be an origin.
#include <fstream>
#include <sstream>

#include "node/config/profile.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

using namespace tally;

namespace {

// The default profile, with the line that starts with `start` replaced.
Profile profile_with(const std::string& start, const std::string& line) {
  std::stringstream file;
  file << std::ifstream(TALLY_SOURCE_DIR "/cfg/default.yaml").rdbuf();
  std::string text = file.str();
  const std::size_t at = text.find("  " + start);
  REQUIRE(at != std::string::npos);
  return read_profile_text(text.replace(at + 2, text.find('\n', at) - at - 2, line), "profile.yaml");
}

}  // namespace

TEST_CASE("A fee that is written as a percentage or in basis points is refused") {
  for (const std::string key : {"takerFee:", "makerFee:"}) {
    for (const char* fee : {" 4", " 0.1", " 0.050000001", " -0.02"})
      CHECK_THROWS_WITH(profile_with(key, key + fee), ContainsSubstring("write 0.0004 for 0.04 %"));
    for (const char* fee : {" 0", " 0.012", " 0.05", " -0.00025"}) CHECK_NOTHROW(profile_with(key, key + fee));
  }
}

TEST_CASE("A profile may name the console's public origin") {
  const std::string example = "# publicOrigin:";
  CHECK(profile_with(example, "").console.public_origin.empty());
  CHECK(profile_with(example, "publicOrigin: https://Trade.example.com/").console.public_origin == "https://trade.example.com");
  CHECK_THROWS_WITH(profile_with(example, "publicOrigin: trade.example.com"), ContainsSubstring("console.publicOrigin"));
}
