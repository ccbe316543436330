// SHA-256 of many texts, with one text in each lane of a vector.
//
// On a processor without SHA instructions, this is several times faster than OpenSSL, which hashes one text at a time.
#pragma once

#include <string_view>
#include <vector>

#include "persistence/sha256.hpp"

namespace tally::backtest {

inline constexpr std::size_t sha256_lanes = 16;

// Takes at most sha256_lanes texts. It works on every processor.
std::vector<Digest> sha256_in_lanes(std::span<const std::string_view> texts);

// The same, but it uses OpenSSL if that is faster.
std::vector<Digest> sha256_of_each(std::span<const std::string_view> texts);

}  // namespace tally::backtest
