// A --bars argument, with the timeframe, tick and lot that its prices imply.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"

namespace tally::backtest {

class PriceFiles;

inline constexpr std::int64_t default_deposit = 100'000;

struct BarsArgument {
  std::string product;
  std::string file;                  // empty for synthetic bars
  std::string count = "4800", seed;  // for synthetic bars
  std::int64_t distance_ns = 0;      // the shortest interval between two bars
  int price_decimals = 0, volume_decimals = 0;
  bool tape = false;               // `file` is a tape, which is a directory of recorded market data
  std::vector<std::int32_t> days;  // UTC days since 1970-01-01 on which a recorded bar begins
};

// Replaces each directory that is not a tape by PRODUCT=FILE for each of its CSV files. Throws CommandFailed.
std::vector<std::string> with_directories_listed(const std::vector<std::string>& arguments);

// Parses the argument and reads its prices once. A tape is read in bars of `anchor_ns`. Throws CommandFailed and TextFileError.
// If `files` is given, it keeps the bars for the run.
BarsArgument measured_bars(const std::string& text, const TableOptions& table_options, std::int64_t anchor_ns,
                           PriceFiles* files = nullptr);

}  // namespace tally::backtest
