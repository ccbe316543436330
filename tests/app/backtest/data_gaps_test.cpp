// Tests that a backtest reports missing bars in its text, JSON and HTML output, but only within trading hours.
#include <boost/json.hpp>

#include "files/time_text.hpp"
#include "tests/app/backtest/stage.hpp"
#include "tests/support/places.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

// Returns a CSV file of SPY bars in its trading sessions, without the rows [from, until).
std::string spy_without(const Config& config, std::size_t from, std::size_t until) {
  std::string text = "ts_utc,open,high,low,close,volume\n";
  const auto next = generated_stream(config, config.bars[1]);
  BarObserved bar;
  for (std::size_t i = 0; next(bar); ++i) {
    if (i >= from && i < until) continue;
    text += iso_time(bar.opened_at) + ',' + bar.open.text() + ',' + bar.high.text() + ',' + bar.low.text() + ',' +
            bar.close.text() + ',' + bar.volume.text() + '\n';
  }
  return text;
}

}  // namespace

TEST_CASE("Missing bars are reported in the text, the JSON and the report, but nights and weekends are not") {
  const Place place;
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}      # thirty days", "generate: {count: 20000}");
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}", "generate: {count: 4000, sessions: true}");
  const Config config = place.config();
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 4000, sessions: true}", "file: spy.csv");
  const auto run = [&](const std::string& more) {
    return run_command(
        "cd " + place.path("").string() + " && " TALLY_BINARY_DIR "/tally backtest --config cfg/backtests/crossing.yaml " + more,
        place.path(""));
  };

  place.write("cfg/backtests/spy.csv", spy_without(config, 0, 0));
  const Ended whole = run("--json --out whole");
  REQUIRE(whole.code == 0);
  CHECK(whole.parsed().at("data_gaps").as_array().empty());
  CHECK(place.text("whole/report.html").find("Gaps in the data") == std::string::npos);

  place.write("cfg/backtests/spy.csv", spy_without(config, 1'000, 1'025));
  const Ended holed = run("--out holed");
  REQUIRE(holed.code == 0);
  CHECK(holed.out.find("gaps in the data: 25 bars of SPY are missing, from 2024-01-04T") != std::string::npos);
  const boost::json::value manifest = boost::json::parse(place.text("holed/run.json"));
  const boost::json::value& gaps = manifest.at("data_gaps").at(0);
  CHECK(gaps.at("product").as_string() == "SPY");
  CHECK(gaps.at("missing_bars").to_number<int>() == 25);
  CHECK(gaps.at("longest").at(0).at("bars").to_number<int>() == 25);
  CHECK(boost::json::parse(place.text("holed/report.json")).at("data_gaps") == manifest.at("data_gaps"));
  CHECK(place.text("holed/report.html").find("<h2>Gaps in the data</h2>") != std::string::npos);
}
