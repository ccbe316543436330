// How often somebody has tried to find something in the same bars: who tries a hundred times finds one edge in a hundred by luck.
//
// DIRECTORY/attempts has a line for each: the series, and what was tried on it. The same attempt again is no new one.
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "strategy/engine/strategy.hpp"

namespace tally::training {

// SHA-256 of all bars, in hex.
std::string bars_hash_of(std::span<const AnchorBar> bars);
// Of a series, whatever is appended to it later: of its first thousand bars.
std::string series_of(std::span<const AnchorBar> bars);

// Which attempt on the series this is, from 1. `what`: everything that makes it another one, on one line. Throws
// std::system_error.
std::uint64_t count_attempt(const std::filesystem::path& directory, const std::string& series, const std::string& what);

}  // namespace tally::training
