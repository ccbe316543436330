// tally features store and list, and stored feature sets as the input of other commands.
#include <boost/json.hpp>

#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;

namespace {

std::string mean_of(int period) {
  return "features: slow\nuniverse: [main]\ntimeframes: {anchor: 1m}\nvalues:\n  mean: sma(close, " + std::to_string(period) +
         ")\n";
}

std::string text_at(const boost::json::value& object, const char* key) { return std::string(object.at(key).as_string()); }

}  // namespace

TEST_CASE("A stored feature set keeps its definition and values under its version") {
  const Workplace here;
  const std::string store = " --json --store " + here.path("store").string();
  const std::string bars = here.file("bars.csv",
                                     "ts_utc,open,high,low,close,volume\n2024-01-02T00:00:00Z,1,1,1,1,5\n"
                                     "2024-01-02T00:01:00Z,2,2,2,2,5\n2024-01-02T00:02:00Z,5,5,5,5,5\n");
  const Ended first = here.tally("features store " + here.file("f.yaml", mean_of(2)) + " --bars main=" + bars + store);
  REQUIRE(first.code == 0);
  CHECK(content_of(text_at(first.parsed(), "dataset")) == "closed_at,mean\n2024-01-02T00:02:00Z,1.5\n2024-01-02T00:03:00Z,3.5\n");

  for (int again = 0; again < 2; ++again)
    REQUIRE(here.tally("features store " + here.file("f.yaml", mean_of(3)) + store).code == 0);
  CHECK(here.tally("features list" + store).parsed().as_array().size() == 2);

  const std::string version = text_at(first.parsed(), "version"), check = "features check slow@" + version.substr(0, 6) + store;
  CHECK(text_at(here.tally(check).parsed(), "hash") == version);
  CHECK_THAT(here.tally("features check slow@" + store).err, ContainsSubstring("matches 2 stored versions"));
  CHECK_THAT(here.tally("features check fast@1" + store).err, ContainsSubstring("is not stored"));
  std::ofstream(text_at(first.parsed(), "definition")) << mean_of(4);
  CHECK_THAT(here.tally(check).err, ContainsSubstring("no longer has the version"));
}

TEST_CASE("A recorded tape gives the same features as the CSV file that it was recorded from") {
  const Workplace here;
  std::string rows = "ts_utc,open,high,low,close,volume\n";
  for (int minute = 10; minute < 40; ++minute)
    rows += "2024-01-02T00:" + std::to_string(minute) + ":00Z,50,99,10," + std::to_string(20 + minute * 7 % 13) + ",5\n";
  const std::string bars = here.file("bars.csv", rows), tape = here.path("tape").string();
  REQUIRE(here.tally("tape record --tape " + tape + " --venue recorded --bars X=" + bars + " --timeframe 1m").code == 0);
  const auto dataset_of = [&](const std::string& source, const std::string& store) {
    const Ended stored = here.tally("features store " + here.file("f.yaml", mean_of(3)) + " --json --bars main=" + source +
                                    " --store " + here.path(store).string());
    INFO(stored.err);
    REQUIRE(stored.code == 0);
    CHECK(stored.parsed().at("rows") == 28);
    return content_of(text_at(stored.parsed(), "dataset"));
  };
  CHECK(dataset_of(tape, "of-tape") == dataset_of(bars, "of-file"));
}
