// Tests of restarts with a changed profile. Some settings must not change while a position is open, or after the first deposit.
#include "node/account/profile_guard.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

using Edit = std::function<void(Profile&)>;

ProductDefined& spy_of(Profile& profile) {
  return *std::ranges::find(profile.products, ProductId("SPY"), &ProductDefined::product);
}

// Returns the error of a start with the edited profile, or an empty string if it starts.
std::string refusal_of(const std::shared_ptr<Journal>& journal, const Edit& edit) {
  Profile profile = AccountStory::default_profile();
  edit(profile);
  try {
    const AccountNode node(std::move(profile), journal);
    return "";
  } catch (const ProfileError& refused) {
    return refused.what();
  }
}

const Edit nothing = [](Profile&) {};
const Edit other_multiplier = [](Profile& profile) { spy_of(profile).multiplier = 100; };
const Edit coarser_lot = [](Profile& profile) { spy_of(profile).lot = Quantity::whole(1'000'000); };
const Edit left_out = [](Profile& profile) {
  std::erase_if(profile.products, [](const ProductDefined& product) { return product.product == ProductId("SPY"); });
};
const Edit other_currency = [](Profile& profile) { profile.account.currency = "EUR"; };

}  // namespace

TEST_CASE("A start is refused, with a remedy, if the profile changes a held product or the currency of a funded account") {
  const auto journal = std::make_shared<MemoryJournal>();
  { AccountStory story(journal); }
  for (const Edit& edit : {other_currency, nothing}) CHECK(refusal_of(journal, edit) == "");  // there is no money yet
  {
    AccountStory story(journal);
    story.minute("42000", "475");
    story.deposit("ada", "100000");
    story.subscribe("ada-spy", "ada", "trend", "SPY", "50000");
    story.signal("trend", "SPY", 1);
    for (int i = 0; i < 3; ++i) story.minute("42000", "475");
  }
  CHECK(refusal_of(journal, other_multiplier)
            .starts_with("the profile sets a multiplier of 100 for SPY (previously 1), but ada-spy holds "));
  CHECK(refusal_of(journal, coarser_lot)
            .starts_with("the profile sets a lot size of 1000000 for SPY (previously 1), but ada-spy holds "));
  CHECK(refusal_of(journal, left_out).starts_with("the profile omits SPY, but ada-spy holds "));
  CHECK(refusal_of(journal, other_currency).starts_with("the profile changes the account currency to EUR from USD, "));
  CHECK(refusal_of(journal, nothing) == "");
  {
    AccountStory story(journal);
    story.signal("trend", "SPY", 0);
    for (int i = 0; i < 10; ++i) story.minute("42000", "475");  // the first bars repeat those from before the restart
  }
  for (const Edit& edit : {other_multiplier, coarser_lot, left_out}) CHECK(refusal_of(journal, edit) == "");
  CHECK(refusal_of(journal, other_currency) != "");
}
