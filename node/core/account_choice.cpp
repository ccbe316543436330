#include "node/core/account_choice.hpp"

#include <algorithm>

#include "node/core/failure.hpp"

namespace tally {
namespace {

std::string list_of(const std::vector<Symbol>& accounts) {
  std::string text;
  for (const Symbol account : accounts) text += (text.empty() ? "" : ", ") + std::string(account.text());
  return text;
}

}  // namespace

Symbol chosen_account(const std::vector<Symbol>& accounts, const std::optional<std::string>& named) {
  if (accounts.empty())
    throw NotFound("no account has been created yet. Start tallyd to create one, or in a cluster run `tally cluster account "
                   "add`");
  if (!named && accounts.size() > 1)
    throw BadRequest("there are several accounts. Choose one with --account: " + list_of(accounts));
  if (!named) return accounts.front();
  const auto found = std::find_if(accounts.begin(), accounts.end(), [&](Symbol account) { return account.text() == *named; });
  if (found == accounts.end()) throw NotFound("unknown account '" + *named + "'. Available accounts: " + list_of(accounts));
  return *found;
}

}  // namespace tally
