// The command-line options that specify how to read an input table, such as a CSV file of bars.
#include "app/commands/table_options.hpp"

#include <iostream>
#include <memory>
#include <mutex>
#include <set>

#include "files/tables/column_mapping.hpp"

namespace tally {

void add_column_options(Command command, TableOptions& options, const std::string& columns_help) {
  command.add_option("--columns", options.columns, columns_help);
  command.add_repeated_option(
      "--sheet", [&options](const std::string& sheet) { add_to_mapping(options.columns, "sheet", sheet); },
      "Sheet to read from an .xlsx workbook that has several. Repeat it for several workbooks");
}

void add_table_options(Command command, TableOptions& options) {
  Command group = command.add_option_group("Input file options");
  add_column_options(group, options,
                     "Column mapping, e.g. close=Last,time=Date+Time. For a file without a header, list the columns in order: "
                     "time,open,high,low,close");
  group.add_option("--time", options.time, "Whether the day or the month comes first in dates such as 02/01/2024")
      .one_of({"day-first", "month-first"});
  group.add_option("--file-zone", options.file_zone,
                   "Time zone of timestamps that have none, e.g. America/New_York (default: UTC)");
  group.add_option("--symbol", options.symbol, "Symbol to read from a file that contains several");
  group
      .add_option("--bad-bars", options.bad_bars,
                  "Skip invalid bars, or repair those whose high or low does not cover the other prices (default: stop with an "
                  "error)")
      .one_of({"skip", "repair"});
  // Print each note only once. A sweep reads the same file many times, on several threads.
  const auto printed = std::make_shared<std::set<std::string>>();
  const auto guard = std::make_shared<std::mutex>();
  options.say = [printed, guard](const std::string& note) {
    const std::lock_guard lock(*guard);
    if (printed->insert(note).second) std::cerr << "tally: " << note << '\n';
  };
}

}  // namespace tally
