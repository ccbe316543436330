// Tests of a cluster account whose configuration files are not in the journal yet, so that a node's own profile may be outdated.
#include "node/account/bundle/migration.hpp"

#include "node/account/profile_commands.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const std::string spy = "{product: SPY, lot: 1, tick: 0.01}", gld = "{product: GLD, lot: 1, tick: 0.01}";

Profile profile_with(const std::string& daily_loss_max, const std::string& products = spy) {
  return read_profile_text(
      "account: {account: demo, currency: USD}\nproducts: [" + products + "]\nlimits: {dailyLossMax: " + daily_loss_max + "}\n",
      "profile.yaml");
}

struct ConfiguredAccount {
  const Time written{1'700'000'000 * ns_per_s};  // when the node's own profile was last modified
  MemoryJournal journal;
  BundleLog log;

  // Journals the settings of another node's profile.
  explicit ConfiguredAccount(const Profile& profile) {
    Entry entry;
    entry.offset = entry.correlation = 1;
    entry.producer = profile_producer;
    for (const auto& messages : {account_configuration(profile), profile_commands(profile, {})})
      for (const Message& message : messages) entry.events.emplace_back(EntityRef{}, 0, message);
    journal.append(Symbol("demo"), entry);
  }

  bool restore(Profile& profile) const { return restore_recorded_settings(profile, written, log, journal); }
};

}  // namespace

TEST_CASE("An outdated profile does not overwrite a limit in the journal") {
  const ConfiguredAccount account(profile_with("500"));
  Profile outdated = profile_with("9000"), current = profile_with("500");
  CHECK(account.restore(outdated));
  CHECK(outdated.limits.daily_loss_max == Money::whole(500));
  CHECK_FALSE(account.restore(current));
}

TEST_CASE("A profile gains a product that was added after it was written, but not one that it has removed") {
  ConfiguredAccount account(profile_with("500", spy + ", " + gld));
  const bool is_added_later = GENERATE(true, false);
  account.log.products_added_at[ProductId("GLD")] = account.written + (is_added_later ? ns_per_day : -ns_per_day);
  Profile profile = profile_with("500");
  CHECK(account.restore(profile) == is_added_later);
  CHECK(std::ranges::contains(profile.products, ProductId("GLD"), &ProductDefined::product) == is_added_later);
}
