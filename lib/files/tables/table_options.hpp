// Options that resolve ambiguities in a tabular input file: --columns, --time, --file-zone, --symbol and --bad-bars. Every
// command that reads a table accepts them.
#pragma once

#include <functional>
#include <string>

namespace tally {

struct TableOptions {
  // A mapping such as "close=Last,time=Date+Time". For a file without a header, the columns in order: "time,open,high,low,close".
  std::string columns;
  std::string time;       // "day-first" or "month-first", for dates such as 02/01/2024
  std::string file_zone;  // time zone of timestamps that specify none; empty means UTC
  std::string symbol;     // symbol to read from a file that contains several

  // Called once per file with a one-line note, if reading it required assumptions or skipped rows.
  std::function<void(const std::string&)> say;

  // "skip" or "repair": how to treat an invalid bar. If it is empty, such a bar is an error.
  std::string bad_bars = {};
  // Set by callers that trade on the bars. If the file contains several symbols and `symbol` is empty, the symbol of this name is
  // read. A daily, weekly or monthly bar that has not ended yet is skipped, and a late intraday stamp is moved to the start of
  // its interval.
  std::string product = {};
};

}  // namespace tally
