// Tests of bar and fill files with impossible values. Each is refused with its line number, and no output is written.
#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;

namespace {

struct Row {
  std::string row;
  std::string why;
};

}  // namespace

TEST_CASE("A bar with a future time or an impossible volume is refused by every command that reads it") {
  const Workplace here;
  const std::string remedy = ". To continue past such rows, pass --bad-bars skip or --bad-bars repair";
  const Row rows[] = {
      {"2099-01-02T00:01:00Z,1,1,1,1,1", "'2099-01-02T00:01:00Z' is in the future. Check the timestamp and its time zone"},
      {"2024-01-02T00:01:00Z,1,1,1,1,-1", "volume -1 is negative or too large" + remedy},
      {"2024-01-02T00:01:00Z,1,1,1,1,1000000000000000001", "volume 1000000000000000001 is negative or too large" + remedy},
  };
  for (const Row& row : rows) {
    const std::string bars =
        here.file("bars.csv", "ts_utc,open,high,low,close,volume\n2024-01-02T00:00:00Z,1,1,1,1,1\n" + row.row + "\n");
    for (const char* const command : {"resample --to 5m", "indicators --spec ema"}) {
      CAPTURE(row.row, command);
      const Ended ended = here.tally(command + (" --out " + here.path("out.csv").string()) + " --bars " + bars);
      CHECK(ended.code == 1);
      CHECK(ended.err == "tally: bars.csv line 3: " + row.why + "\n");
      CHECK_FALSE(std::filesystem::exists(here.path("out.csv")));
    }
  }
}

TEST_CASE("An impossible fill is refused, but a price of zero is valid, as at an option's expiry") {
  const Workplace here;
  const Row rows[] = {
      {"2099-01-02T00:00:00Z,S,USD,sell,1,100,0,b",
       "'2099-01-02T00:00:00Z' is in the future. Check the timestamp and its time zone"},
      {"2024-01-02T00:00:00Z,S,USD,sell,1,100,9000000000000000000,b",
       "IMPOSSIBLE_AMOUNT: the fee 9000000000000000000 is out of range"},
      {"2024-01-02T00:00:00Z,S,USD,sell,1000000000000000,100,0,b",
       "IMPOSSIBLE_AMOUNT: the notional of 1000000000000000 at 100 is out of range"},
      {"2024-01-02T00:00:00Z,S,USD,sell,1000000000000000001,0,0,b",
       "IMPOSSIBLE_QUANTITY: the quantity 1000000000000000001 is out of range"},
      {"2024-01-02T00:00:00Z,S,USD,sell,1,0,0,b", ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.row);
    const std::string fills = here.file("fills.csv",
                                        "ts_utc,symbol,currency,side,qty,price,fee,trade_id\n"
                                        "2024-01-01T00:00:00Z,S,USD,buy,1,100,0,a\n" +
                                            row.row + "\n");
    const Ended ended = here.tally("lots --fills " + fills + " --out " + here.path("books").string());
    CHECK(ended.code == (row.why.empty() ? 0 : 2));
    const std::string note = "tally: " + fills + ": multiplier 1 assumed\n";
    const std::string error = "tally: " + fills + ":3: " + row.why + "\n";
    if (!row.why.empty()) CHECK(ended.err == note + error);
  }
}
