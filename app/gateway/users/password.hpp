// Password hashing with scrypt (RFC 7914). Each guess costs a tenth of a second and 32 MB.
#pragma once

#include <string_view>

#include "node/storage/users/user_record.hpp"

namespace tally {

PasswordHash hash_password(std::string_view password, const PasswordCost& cost);
// Verifies a password. The comparison takes constant time.
bool password_matches(std::string_view password, const PasswordHash& stored);
// A random hash that matches no password. Checking against it makes an unknown user's login take as long as a real one.
PasswordHash dummy_password_hash(const PasswordCost& cost);

}  // namespace tally
