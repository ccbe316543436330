// A count of the training attempts on the same bars, for the multiple-testing correction. With enough attempts, some model shows
// an edge by luck.
//
// The file DIRECTORY/attempts has one line per attempt, with the series id and a description. An identical attempt is counted
// once.
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "strategy/engine/strategy.hpp"

namespace tally::training {

// SHA-256 of all bars, in hex.
std::string bars_hash_of(std::span<const AnchorBar> bars);
// The id of a series: the hash of its first 1,000 bars, so that appending bars does not change it.
std::string series_of(std::span<const AnchorBar> bars);

// Records an attempt and returns its number for the series, starting at 1. `settings` is a single line with every setting that
// distinguishes this attempt from others. Throws std::system_error.
std::uint64_t count_attempt(const std::filesystem::path& directory, const std::string& series, const std::string& settings);

}  // namespace tally::training
