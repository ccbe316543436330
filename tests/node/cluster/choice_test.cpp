// Which account a command is about.
#include "node/core/account_choice.hpp"
#include "node/core/failure.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

template <class Type>
std::string refusal(const std::vector<Symbol>& accounts, const std::optional<std::string>& named) {
  try {
    chosen_account(accounts, named);
  } catch (const Type& failed) {
    return failed.what();
  }
  return "nothing was refused";
}

}  // namespace

TEST_CASE("An account is the only one or the one that is named; else the refusal lists what there is") {
  const Symbol demo("demo"), swing("swing");
  CHECK(chosen_account({demo}, std::nullopt) == demo);
  CHECK(chosen_account({demo}, "demo") == demo);
  CHECK(chosen_account({demo, swing}, "swing") == swing);
  CHECK(refusal<BadRequest>({demo, swing}, std::nullopt) == "there are several accounts. Choose one with --account: demo, swing");
  CHECK(refusal<NotFound>({demo, swing}, "other") == "unknown account 'other'. Available accounts: demo, swing");
  CHECK(refusal<NotFound>({demo}, "other") == "unknown account 'other'. Available accounts: demo");
  CHECK(refusal<NotFound>({}, std::nullopt) ==
        "no account has been created yet. Start tallyd to create one, or in a cluster run `tally cluster account add`");
}
