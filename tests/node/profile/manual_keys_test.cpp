// Tests that the keys which the profile (the node's configuration file) accepts match docs/configuration.md.
#include <boost/algorithm/string/split.hpp>

#include "node/config/profile.hpp"
#include "node/config/profile_keys.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/storage/starting_point.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

using namespace tally;

namespace {

std::string manual() { return read_file(TALLY_SOURCE_DIR "/docs/configuration.md"); }

std::string example(const std::string& first_key) {
  const std::string text = manual();
  const std::size_t begin = text.find("```yaml\n" + first_key) + 8;
  return text.substr(begin, text.find("```", begin) - begin);
}

std::vector<std::string> split(const std::string& text, std::string_view separators) {
  std::vector<std::string> parts;
  boost::split(parts, text, [&](char c) { return separators.find(c) != std::string_view::npos; });
  return parts;
}

// The words between backticks.
std::set<std::string> code_words(const std::string& line) {
  std::set<std::string> words;
  const auto parts = split(line, "`");
  for (std::size_t i = 1; i < parts.size(); i += 2)
    for (const std::string& word : split(parts[i], ".[]: "))
      if (!word.empty()) words.insert(word);
  return words;
}

}  // namespace

TEST_CASE("The manual lists every key that the profile's readers know, and no other") {
  const std::set<std::string> keys = profile_keys(example("products:") + R"(
account: {account: a, currency: USD}
currencies: {EUR: {}}
budgets: {enforce: false}
protection: {by: ada}
monitoring: {}
console: {}
cluster: {}
service: {}
wm: {}
engine: {outputs: full}
prices: {timeframe: 1m}
signals: {entryExpiryMs: 0}
strategies: [{file: s.yaml, bind: {}}]
feeds: [{feed: f, tape: t, begin: now, latenessMs: 0, products: [{product: SAP, seenAs: S, bars: 1m, from: venue}]}]
)");
  std::set<std::string> accepted_keys{"CODE"}, documented{"EUR"};
  for (const std::string& key : keys) accepted_keys.insert(split(key, ".").back());
  REQUIRE(accepted_keys.size() > 120);
  for (const std::string& line : split(manual(), "\n")) {
    documented.merge(code_words(line));
    if (!line.starts_with("| `")) continue;
    for (const std::string& word : code_words(split(line, "|")[1])) {
      CAPTURE(word);
      CHECK(accepted_keys.contains(word));
    }
  }
  for (const std::string& key : keys) {
    CAPTURE(key);
    CHECK(documented.contains(split(key, ".").back()));
  }
}

TEST_CASE("Omitted keys have the values of the default profile, except for the risk limits") {
  Profile full = read_profile(TALLY_SOURCE_DIR "/cfg/default.yaml");
  full.account.needs_cover = {true, true};  // only its limits let the investors share a shortfall
  const Profile brief = read_profile_text(with_yaml_value(example("account:"), {"account", "account"}, "demo"), "p.yaml");
  CHECK(same_content(brief.account, full.account));
  CHECK(same_content(brief.venue, full.venue));
  CHECK(same_content(brief.products.at(0), full.products.at(2)));
  CHECK(brief.storage.data_directory == full.storage.data_directory);
  CHECK(brief.limits.mark_age_ms_max == full.limits.mark_age_ms_max);

  const std::string account = "account: {account: a, currency: USD}\n";
  const Profile bare = read_profile_text(account + "products: [{product: A, lot: 1, tick: 1}]", "p.yaml");
  CHECK_FALSE(bare.limits.daily_loss_max.has_value());
  CHECK_FALSE(bare.limits.open_positions_max.has_value());
  CHECK_THROWS_WITH(read_profile_text(account + "products: [{product: A, tick: 1}]", "p.yaml"),
                    "p.yaml:2:12: products[0].lot is missing");
}
