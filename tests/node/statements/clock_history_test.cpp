// Detection of wrongly dated journal entries, and the clock problems that the status reports.
#include "node/views/clock_history.hpp"

#include "node/core/clock_problems.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Entries are dated again only if the later time was the wrong one, and never after they were sealed") {
  struct Row {
    const char* name;
    std::vector<std::int64_t> days, corrected;
    Offset verified = 0, sealed = 0;  // offsets of the entries that verify the clock and seal a period
  };
  const std::vector<Row> rows{
      {"ahead", {0, 365, 0, 1}, {0, 0, 0, 1}},
      {"ahead for weeks", {0, 365, 370, 375, 10}, {0, 0, 5, 10, 10}},
      {"two jumps", {0, 365, 730, 0}, {0, -365, 0, 0}},
      {"twice", {0, 365, 1, 367, 2}, {0, 1, 1, 2, 2}},
      {"behind twice", {0, 1, -365, 2, -364, 3}, {0, 1, -365, 2, -364, 3}},
      {"behind after a verified pause", {0, 40, 30, 41}, {0, 40, 30, 41}, 2},
      {"ahead from the start", {365, 0, 0}, {0, 0, 0}, 3},
      {"sealed before the correction", {0, 9, 9, 0}, {0, 9, 0, 0}, 0, 3},
      {"sealed by an older version", {0, 9, 0, 40}, {0, 9, 0, 40}, 0, 4},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    const Time start{20'000 * ns_per_day};
    ClockHistory history;
    std::vector<Entry> entries;
    for (const std::int64_t day : row.days) {
      Entry& entry = entries.emplace_back();
      entry.offset = entries.size();
      entry.at = entry.recorded_at = start + day * ns_per_day;
      PeriodClosed closed;
      closed.seal.last_entry = entry.offset - 1;
      if (entry.offset == row.sealed) entry.events.push_back({{}, 0, closed});
      if (entry.offset == row.verified) entry.events.push_back({{}, 0, ClockChecked{"a", ClockVerdict::confirmed}});
      history.fold(entry);
    }
    for (const Entry& entry : entries)
      CHECK((corrected_time(history.corrections, entry) - start) / ns_per_day == row.corrected.at(entry.offset - 1));
  }
}

TEST_CASE("A clock is a problem if it is seconds off, or its jump was never confirmed") {
  CHECK(clock_problems({ClockVerdict::corrected, ClockSource::broker, 2'000}).empty());
  CHECK(clock_problems({ClockVerdict::unanswered}).empty());
  CHECK(clock_problems({ClockVerdict::corrected, ClockSource::peers, -7'200'000}).at(0).text ==
        "The system clock is 120 minutes behind. The node uses the time of the other nodes.");
  CHECK(clock_problems({ClockVerdict::unanswered, {}, 0, 60'000}).at(0).code == "CLOCK_UNVERIFIED");
}
