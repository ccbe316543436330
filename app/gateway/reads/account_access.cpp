// Resolves the accounts that a logged-in user may access. `mirrors` holds the console's read-only copies of the accounts.
#include "app/gateway/reads/account_access.hpp"

#include <algorithm>

#include "node/core/failure.hpp"

namespace tally {

std::vector<Symbol> accessible_accounts(const Mirrors& mirrors, const Principal& who) {
  std::vector<Symbol> accounts = mirrors.accounts();
  std::erase_if(accounts, [&](Symbol account) { return !may_access(who, account.text()); });
  return accounts;
}

Symbol accessible_account(const Mirrors& mirrors, const Principal& who, std::string_view name) {
  if (may_access(who, name)) return mirrors.account_named(name);
  if (!who.account.empty())
    throw NotFound("account '" + std::string(name.substr(0, 64)) + "' not found. Your login belongs to account " + who.account);
  const std::vector<Symbol> all = mirrors.accounts();
  if (all.empty() || !std::ranges::all_of(all, [&](Symbol account) { return mirrors.caught_up(account); }))
    throw TryAgain("the console is still loading the accounts from the node. Try again in a moment");
  throw NotFound("your login has no account yet. Ask an operator to choose it on the Users screen, or with `tally user assign`");
}

}  // namespace tally
