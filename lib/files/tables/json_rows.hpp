// Tables stored as JSON, converted to rows of CSV so that one reader interprets both.
//
//   [[time, open, high, low, close, volume], ...]    freqtrade, ccxt and most exchanges; the rows have no header
//   [{"time": ..., "open": ...}, ...]                records, also one per line
//   {"2024-01-02": {"open": ...}, ...}               records keyed by time
//
// The table may be nested in objects, as in the response of an API.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace tally {

// A JSON table is parsed in memory. Ten years of minute bars take about 320 MiB in the format of freqtrade.
inline constexpr std::size_t json_table_bytes_max = std::size_t{512} << 20;

bool starts_like_json(std::string_view text);

// Passes each row to `emit`, the header first if there is one. Throws TextFileError, with `file` in its message, if the text is
// not JSON or does not contain exactly one table.
void convert_json_table(std::string text, const std::string& file, const std::function<void(std::string_view)>& emit);

}  // namespace tally
