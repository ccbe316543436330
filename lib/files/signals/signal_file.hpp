// The reader of a signal file: the history of a signal provider, or the output of a notebook.
//
//   ts_utc,product,direction,stop_loss_ratio
//   2024-01-02T21:00:00Z,AAPL,1,0.05
//   2024-01-09T21:00:00Z,AAPL,0,
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "files/tables/table_options.hpp"
#include "messages/signals.hpp"

namespace tally {

inline constexpr std::size_t signal_rows_max = 10'000'000;

struct SignalFileRow {
  Time at;  // a date without a time of day means the end of that day, because a signal may depend on the day's close
  ProductId product;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
  std::size_t line = 0;
  std::optional<std::int64_t> day{};  // days since 1970, set if the row has only a date
  // The local date of a timestamp at midnight, as in a daily index of pandas. A column named ts_utc holds instants, never dates.
  std::optional<std::int64_t> midnight_of{};
  bool is_instant = false;   // the row has a time of day in a column named ts_utc
  std::int64_t east_ns = 0;  // UTC offset of the timestamp as written
};

// Returns the rows in time order, exits first within one time. Rows have the product `only_product` if the file has no product
// column. Throws InputError with file and line.
std::vector<SignalFileRow> read_signal_file(const std::filesystem::path& file, const TableOptions& options = {},
                                            ProductId only_product = {});

// Returns the name of the time column as written in the header. Throws InputError.
std::string signal_time_column(const std::filesystem::path& file, TableOptions options);

}  // namespace tally
