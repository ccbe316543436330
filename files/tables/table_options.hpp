// What a person says of a file where it leaves a doubt: the options --columns, --time, --file-zone and --symbol of every command
// that reads a table.
#pragma once

#include <functional>
#include <string>

namespace tally {

struct TableOptions {
  std::string
      columns;       // "close=Last,time=Date+Time"; of a file without a header its columns in order: "time,open,high,low,close"
  std::string time;  // "day-first" or "month-first": of 02/01/2024
  std::string file_zone;  // whose clock the times are of that tell no zone; empty: UTC
  std::string symbol;     // of several in one file

  // Told once a file is read in which something was taken for something; one sentence.
  std::function<void(const std::string&)> say;
};
using TableWords = TableOptions;  // released name

}  // namespace tally
