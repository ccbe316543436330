// Passwords as they are kept: by scrypt (RFC 7914), which makes each guess cost a tenth of a second and 32 MB.
#pragma once

#include <string_view>

#include "node/storage/users/user_record.hpp"

namespace tally {

PasswordHash hash_password(std::string_view password, const PasswordCost& cost);
// Takes as long whatever is wrong.
bool is_password(std::string_view password, const PasswordHash& kept);
// What no password is known for.
PasswordHash unknown_password(const PasswordCost& cost);

}  // namespace tally
