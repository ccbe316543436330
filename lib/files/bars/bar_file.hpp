// Recorded minute bars from a CSV file of any form that BarRows reads, for one product.
//
// Of quotes the price is the middle of bid and ask (rounded down by at most 1e-9) and the volume the smaller size; where a file
// knows no sizes, volume_assumed_lots. Prices are rounded to 1e-9; of a volume what is below 1e-9 is cut off, because
// recordings carry artefacts of binary fractions there. Rows without a price are left out and counted. A row that cannot be read,
// a bar that cannot be (market/boundary/possible.hpp) or has the time of another one is an error that names its line.
#pragma once

#include <filesystem>

#include "files/bars/bars.hpp"
#include "files/tables/table_options.hpp"
#include "files/text_lines.hpp"

namespace tally::job {

struct BarFileError : TextFileError {
  using TextFileError::TextFileError;
};

struct BarFile {
  Series series;
  std::size_t left_out = 0;  // rows without a price
};

// Lots a minute, for quotes without sizes: deep enough that a venue made of these bars can trade.
inline constexpr std::int64_t volume_assumed_lots = 1'000;

// At most `count` bars. Throws BarFileError.
BarFile read_bars(const std::filesystem::path& file, const ProductDefined& product, std::size_t count,
                  const TableOptions& words = {});

}  // namespace tally::job
