// Time-based one-time passwords (RFC 6238) with the parameters that every authenticator app supports: HMAC-SHA-1, six digits
// and steps of 30 seconds. Keys are 160 bits in base32.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "messages/ids.hpp"

namespace tally {

std::string fresh_totp_key();
std::string totp_uri(std::string_view key, std::string_view user);  // for a QR code

// These throw BadRequest if the key is malformed.
std::string totp_code(std::string_view key, std::int64_t step, int digits = 6);
// The time step of `code`. One step of clock drift is accepted in each direction.
std::optional<std::int64_t> totp_step_of(std::string_view key, std::string_view code, Time now);

// A recovery or confirmation code: 80 bits that a person can type, such as "7KQ2-MXAD-4RPL-ZT6B".
std::string fresh_typed_code();
std::string hash_of_typed_code(std::string_view code);  // ignores letter case, spaces and hyphens

}  // namespace tally
