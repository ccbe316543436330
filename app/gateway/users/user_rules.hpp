// Validation rules shared by several kinds of changes to users. The functions are pure, and throw BadRequest, Denied or NotFound.
#pragma once

#include "app/gateway/users/principal.hpp"
#include "node/storage/users/user_directory.hpp"

namespace tally {

Role role_named(const std::string& text);
const StoredUser& existing_user(const UserDirectory& users, std::string_view name);

void validate_user_field_name(std::string_view name, const std::string& what);
// Checks `of` (the investor or signal source that the user represents) and `account` against the role. Only investors and
// providers may have them, and they must have `of`.
void validate_role_scope(Role role, const std::string& of, const std::string& account);
void refuse_unless_new_user(const UserDirectory& users, const std::string& name);

// An operator who held a second login with such a role could request a withdrawal and also approve it.
constexpr bool can_move_money(Role role) { return role == Role::operator_ || role == Role::investor; }

// Investors, providers and restricted tokens that still need an account.
std::vector<Principal> logins_without_account(const UserDirectory& users, Time now);

// "investor (for investor bea) in account main"
std::string describe_user_scope(Role role, const std::string& of, const std::string& account);

}  // namespace tally
