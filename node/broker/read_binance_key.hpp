// The key of an account at Binance, in a file that only its owner can read:
//
//   AbCd...                        the API key, as Binance shows it
//   -----BEGIN PRIVATE KEY-----    the Ed25519 key whose public half is registered there
//   ...                            openssl genpkey -algorithm ed25519
//
// The key never appears in a record, a log, a message or the process list.
#pragma once

#include <filesystem>

#include "venues/binance_spot/requests.hpp"

namespace tally {

// Throws std::runtime_error. Its message explains the fix and never quotes the file.
binance_spot::ApiKey read_binance_key(const std::filesystem::path& file);

}  // namespace tally
