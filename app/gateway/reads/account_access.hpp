// The accounts that a user can reach. Every route and every watch resolves the name of an account here.
#pragma once

#include "app/gateway/mirror/mirrors.hpp"
#include "app/gateway/users/principal.hpp"

namespace tally {

std::vector<Symbol> accessible_accounts(const Mirrors& mirrors, const Principal& who);

// Throws as Mirrors::account_named does. An investor or provider gets NotFound for any account but their own.
Symbol accessible_account(const Mirrors& mirrors, const Principal& who, std::string_view name);

}  // namespace tally
