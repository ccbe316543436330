// The key of an account at Binance, in a file that only its owner can read:
//
//   AbCd...                        the API key, as the venue shows it
//   -----BEGIN PRIVATE KEY-----    the Ed25519 key whose public half the venue was given
//   ...                            openssl genpkey -algorithm ed25519
//
// It stays in memory: in no record, log, message or process list.
#pragma once

#include <filesystem>

#include "venues/binance_spot/requests.hpp"

namespace tally {

// Throws std::runtime_error with what to do about it, and without a character of the content.
binance_spot::ApiKey read_binance_key(const std::filesystem::path& file);

}  // namespace tally
