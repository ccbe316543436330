// The bars of one product on a tape (a recording of market data), for backtests and model training.
//
// Bars come from the first of these that the tape has: the venue's final bars, trades, or the mid of quotes. Shorter bars are
// combined. Buckets are aligned to UTC. The whole series is held in memory, so late and backfilled records count too.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "messages/market.hpp"

namespace tally {

struct TapeBars {
  std::vector<BarObserved> bars;  // ascending; `product` is the name on the tape
  std::vector<BarQuoted> quotes;  // ascending, for those bars in which the tape has bids and asks
};

bool is_tape_directory(const std::filesystem::path& path);

// Reads `symbol`. If that is empty, it reads `product` if the tape has it, or else the tape's only product. Bars are `length_ns`
// long, at most a day. Throws TextFileError.
TapeBars read_tape_bars(const std::filesystem::path& tape, const std::string& symbol, const std::string& product,
                        std::int64_t length_ns, bool negative_prices = false);

// The length of that product's shortest bars on the tape, or 0 if it has ticks. Throws TextFileError.
std::int64_t tape_resolution_ns(const std::filesystem::path& tape, const std::string& symbol, const std::string& product);

}  // namespace tally
