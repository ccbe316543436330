// Backtests on bars from before September 2001, when a time in nanoseconds had fewer than 19 digits.
#include <cmath>
#include <fstream>

#include "files/time_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

TEST_CASE("The journal of a backtest can be imported and replayed, whatever the years of its bars") {
  // The first run crosses 1970-01-01, and the last one crosses 2001-09-09.
  for (const char* first_day : {"1969-11-01T00:00:00Z", "1999-01-04T00:00:00Z", "2001-07-01T00:00:00Z"}) {
    const TemporaryDirectory directory;
    std::ofstream(directory.path() / "s.yaml") << "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d}\nrules:\n  main:\n"
                                                  "    long: close > sma(5)\n    exit: close < sma(5)\n";
    {
      std::ofstream bars(directory.path() / "bars.csv");
      bars << "date,open,high,low,close,volume\n";
      for (std::int64_t day = 0; day < 150; ++day) {
        const double price = std::round(10'001 + 1'000 * std::sin(static_cast<double>(day) / 6)) / 100;
        bars << iso_date(Time{time_of_iso(first_day).ns + day * 86'400 * ns_per_s}) << ',' << price << ',' << price + 1 << ','
             << price - 1 << ',' << price << ",1000000\n";
      }
    }
    for (const char* command : {"backtest --bars P=bars.csv --strategy s.yaml --out run",
                                "journal import run/journal --data data", "replay --verify --data data"}) {
      const Ended ended =
          run_command("cd " + directory.path().string() + " && " TALLY_BINARY_DIR "/tally " + command, directory.path());
      CAPTURE(first_day, command, ended.err);
      REQUIRE(ended.code == 0);
    }
  }
}
