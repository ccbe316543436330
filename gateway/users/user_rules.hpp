// The rules that several kinds of changes to users share. Pure. They throw BadRequest, Denied or NotFound.
#pragma once

#include "gateway/users/user_directory.hpp"

namespace tally {

Role role_named(const std::string& text);
const StoredUser& existing_user(const UserDirectory& users, std::string_view name);

void refuse_unless_name(std::string_view name, const std::string& what);
// Only investors and providers represent someone, and belong to an account.
void refuse_unless_scope(Role role, const std::string& of, const std::string& account);
void refuse_unless_new_user(const UserDirectory& users, const std::string& name);

// An operator who held a second login with such a role could request a withdrawal and also approve it.
constexpr bool can_move_money(Role role) { return role == Role::operator_ || role == Role::investor; }

// Whether the user has no second factor, or the record was written after a check of the current one.
inline bool passes_second_factor(const StoredUser& user, const UserRecord& record) {
  return !user.second_factor || record.extension.checked_factor == user.second_factor->id;
}

// A user's own tokens follow the user. An operator's restricted token has an account of its own.
inline const std::string& account_of_token(const StoredUser& user, const StoredToken& token) {
  return is_account_bound(user.role) ? user.account : token.account;
}

// Investors, providers and restricted tokens that still need an account.
std::vector<Principal> logins_without_account(const UserDirectory& users, Time now);

// "investor (for investor bea) in account main"
std::string scope_in_words(Role role, const std::string& of, const std::string& account);

}  // namespace tally
