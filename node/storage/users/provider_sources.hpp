// The signal sources for which somebody has a login to an account.
#pragma once

#include "messages/ids.hpp"
#include "node/storage/users/user_directory.hpp"

namespace tally {

// A login with no account either has access to all accounts or can still be assigned to any of them.
inline bool login_covers(const std::string& login_account, std::string_view account) {
  return login_account.empty() || login_account == account;
}

// This includes an operator's tokens that are restricted to a source. Throws Damaged.
inline std::set<SignalSourceId> provider_sources(const UserDirectory& users, std::string_view account) {
  std::set<SignalSourceId> sources;
  for (const auto& [name, user] : users.users()) {
    if (user.role == Role::provider && login_covers(user.account, account)) sources.emplace(user.of);
    for (const StoredToken& token : user.tokens)
      if (stored_role(token.role) == Role::provider && login_covers(account_of_token(user, token), account))
        sources.emplace(token.of);
  }
  return sources;
}

}  // namespace tally
