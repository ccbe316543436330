// Generated secrets. They have 256 random bits, so it is safe to store them as a plain hash.
#pragma once

#include <string>
#include <string_view>

namespace tally {

std::string random_hex(std::size_t bytes);

inline std::string fresh_secret() { return random_hex(32); }
std::string hash_of_secret(std::string_view secret);  // SHA-256, hexadecimal
// The public id of a secret, which is a prefix of its hash.
inline std::string id_of_secret(std::string_view hash) { return std::string(hash.substr(0, 12)); }

}  // namespace tally
