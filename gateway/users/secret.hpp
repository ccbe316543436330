// Secrets that the program makes: 256 bits from the kernel, which nobody guesses, so that a plain hash is enough to keep.
#pragma once

#include <string>
#include <string_view>

namespace tally {

std::string random_hex(std::size_t bytes);

inline std::string fresh_secret() { return random_hex(32); }
std::string hash_of_secret(std::string_view secret);  // SHA-256, hexadecimal
// What a secret is called where it must not be seen.
inline std::string id_of_secret(std::string_view hash) { return std::string(hash.substr(0, 12)); }

}  // namespace tally
