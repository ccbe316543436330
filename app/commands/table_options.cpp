#include "app/commands/table_options.hpp"

#include <iostream>
#include <memory>
#include <mutex>
#include <set>

namespace tally {

void add_table_options(Command command, TableOptions& words) {
  Command of = command.add_option_group("Input file options");
  of.add_option("--columns", words.columns,
                "Column mapping, e.g. close=Last,time=Date+Time. For a file without a header, list the columns in order: "
                "time,open,high,low,close");
  of.add_option("--time", words.time, "Whether the day or the month comes first in dates such as 02/01/2024")
      .one_of({"day-first", "month-first"});
  of.add_option("--file-zone", words.file_zone, "Time zone of timestamps that have none, e.g. America/New_York (default: UTC)");
  of.add_option("--symbol", words.symbol, "Symbol to read from a file that contains several");
  of.add_option("--bad-bars", words.bad_bars,
                "Skip invalid bars, or repair those whose high or low does not cover the other prices (default: stop with an "
                "error)")
      .one_of({"skip", "repair"});
  // Once, however often the file is read: a sweep does so on several threads.
  const auto said = std::make_shared<std::set<std::string>>();
  const auto guard = std::make_shared<std::mutex>();
  words.say = [said, guard](const std::string& taken) {
    const std::lock_guard lock(*guard);
    if (said->insert(taken).second) std::cerr << "tally: " << taken << '\n';
  };
}

}  // namespace tally
