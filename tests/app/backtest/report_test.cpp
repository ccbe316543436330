// A backtest's summary and report: the dates of daily results, stop breaches, ruin, rankings and charts.
#include <boost/json.hpp>
#include <cmath>

#include "app/backtest/output/chart.hpp"
#include "app/backtest/results/trading_day.hpp"
#include "files/time_text.hpp"
#include "tests/app/backtest/stage.hpp"
#include "tests/support/places.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

// One bar per weekday from `first` on. Each opens at the previous close.
std::string weekday_bars(const char* first, const std::vector<int>& closes) {
  std::string text = "date,open,high,low,close,volume\n";
  std::int64_t day = day_of(first);
  int open = closes.front();
  for (const int close : closes) {
    while (day % 7 == 2 || day % 7 == 3) ++day;  // 1970-01-03 was a Saturday
    text += date_text(day++);
    for (const int price : {open, std::max(open, close), std::min(open, close), close})
      text += ',' + std::to_string(price) + ".00";
    text += ",900000\n";
    open = close;
  }
  return text;
}

Ended run_tally(const Place& place, const std::string& arguments) {
  return run_command("cd " + place.path("").string() + " && " TALLY_BINARY_DIR "/tally " + arguments, place.path(""));
}

Ended backtest_of(const Place& place, const std::string& bars, const std::string& rules, const std::string& more) {
  place.write("prices.csv", bars);
  place.write(
      "rules.yaml",
      "strategy: simple\nuniverse: [main]\ntimeframes: {anchor: 1d}\nparameters: {level: {default: 0, min: 0, max: 200}}\n"
      "rules:\n  main: {" +
          rules + "}\n");
  Ended ended = run_tally(place, "backtest --bars X=prices.csv --strategy rules.yaml " + more);
  INFO(ended.err);
  REQUIRE(ended.code == 0);
  return ended;
}

double number_at(const boost::json::value& object, const char* key) { return object.at(key).to_number<double>(); }

}  // namespace

TEST_CASE("A fall on the last Friday of March counts in March, also for tally stats in any time zone") {
  const Place place;
  const std::string bars = weekday_bars("2023-03-27", {100, 100, 100, 100, 80, 80, 80});
  const boost::json::value run = backtest_of(place, bars, "long: close > $level", "--json --out out").parsed();
  CHECK(number_at(run.at("months").at(0), "return") < -0.005);
  CHECK(number_at(run.at("months").at(1), "return") == 0);
  CHECK(run.at("statistics").at("max_drawdown_trough_date") == "2023-03-31");
  for (const std::string zone : {"UTC", "Europe/Oslo", "America/New_York", "Pacific/Auckland"}) {
    const std::string stats = "stats --equity out/equity.csv --days observed --periods-per-year 252 --zone " + zone;
    const boost::json::value figures = run_tally(place, stats + " --json").parsed();
    CHECK(figures.at("max_drawdown_trough_date") == "2023-03-31");
    CHECK(figures.at("sharpe") == run.at("statistics").at("sharpe"));
    CHECK(run_tally(place, stats).out.find("2023-04-01") == std::string::npos);
  }
  CHECK(place.text("out/report.html").find("2023-04-01") == std::string::npos);
}

TEST_CASE("A bar belongs to the day that it covers, however it is stamped") {
  struct Row {
    std::int64_t hours;
    const char *statistics_zone, *file_zone;
    bool stamped_at_end;
    const char* closed_at;
  };
  for (const Row& row :
       {Row{24, "Europe/Oslo", "", false, "2023-04-01T00:00:00Z"},
        Row{24, "UTC", "America/New_York", false, "2023-04-01T04:00:00Z"},
        Row{24, "UTC", "Pacific/Auckland", false, "2023-03-31T11:00:00Z"},
        Row{24, "UTC", "", false, "2023-04-01T13:30:00Z"},  // stamped with New York's opening bell
        Row{24, "UTC", "", false, "2023-03-31T21:00:00Z"},  // an FX session
        Row{24, "UTC", "", true, "2023-03-31T06:00:00Z"},   // stamped with Tokyo's close
        Row{1, "UTC", "", false, "2023-04-01T00:00:00Z"}, Row{1, "Europe/Oslo", "", false, "2023-03-31T22:00:00Z"}}) {
    CAPTURE(row.hours, row.closed_at);
    Config config;
    config.timeframe_ns = row.hours * 3'600 * ns_per_s;
    config.statistics.zone = Zone(row.statistics_zone);
    BarSource source;
    source.words.file_zone = row.file_zone;
    source.stamped_at_end = row.stamped_at_end;
    CHECK(date_text(trading_day_of(config, source, time_of_iso(row.closed_at))) == "2023-03-31");
  }
}

TEST_CASE("Stop breaches are counted and measured, including a position that is still open") {
  const Place place;
  // Long above 90. The first position falls from 100 to 80, the second one only rises, and the third is 10 % down at the end.
  const std::string bars = weekday_bars("2023-01-02", {100, 100, 80, 80, 91, 300, 89, 89, 200, 200, 180});
  const std::string rules = "long: close > 90, exit: close < 90, stop_loss_ratio: 0.05";
  const boost::json::value run = backtest_of(place, bars, rules, "--json --out out").parsed();
  const boost::json::value& breaches = run.at("stop_breaches");
  CHECK(breaches.at("positions") == 3);
  CHECK(breaches.at("breached") == 2);
  CHECK(breaches.at("still_open") == 1);
  CHECK(number_at(breaches, "mean_excess") == Approx(0.10).margin(0.015));
  CHECK(number_at(breaches.at("worst"), "adverse_move") == Approx(0.20).margin(0.02));
  CHECK(run.at("open_positions").at(0).at("beyond_stop") == true);

  const std::string summary = backtest_of(place, bars, rules, "--out text").out;
  CHECK_THAT(summary, ContainsSubstring("2 of 3 positions went beyond the stop ratio"));
  CHECK_THAT(summary, ContainsSubstring("open at the end: simple is long"));
  const std::string page = place.text("out/report.html");
  CHECK(page.find("went beyond the stop ratio") < page.find("class=\"cards\""));
  for (const char* part : {"CAGR", "<polyline class=\"benchmark\"", "href=\"#long\"", "href=\"#exit\"", "class=\"months\""})
    CHECK_THAT(page, ContainsSubstring(part));
  const boost::json::value report = boost::json::parse(place.text("out/report.json"));
  CHECK(report.at("benchmark").as_array().back().at(3).to_number<double>() ==
        Approx(1.8 * std::stod(std::string(run.at("initial_equity").as_string()))));
}

TEST_CASE("Sweeps and walk-forward tests prefer the lower volatility") {
  const Place place;
  std::vector<int> closes;
  closes.reserve(60);
  for (int day = 0; day < 60; ++day) closes.push_back(day % 10 == 5 ? 130 : 100 + day % 2 * 10);
  const std::string bars = weekday_bars("2023-01-02", closes), rules = "long: close > $level, exit: close < $level";
  const std::string sweep = "--sweep level=0:200:200 --statistic annual_volatility ";
  CHECK_THAT(backtest_of(place, bars, rules, sweep + "--out sweep").out, ContainsSubstring("(lowest): 0.00 % in run 2"));
  const boost::json::value walk = backtest_of(place, bars, rules, sweep + "--walk-forward 28d:14d --json --out walk").parsed();
  REQUIRE_FALSE(walk.at("rows").as_array().empty());
  for (const boost::json::value& step : walk.at("rows").as_array()) CHECK(step.at("level") == "200");
  CHECK(is_better("max_drawdown_daily_close", -0.1, -0.2));
  CHECK_FALSE(is_better("cost_of_fees", std::nan(""), 5));
}

TEST_CASE("A ruined run keeps its return and drawdown, and ranks last") {
  EquityRecord record({}, Money::whole(100));
  record.add(time_of_iso("2024-01-02T12:00:00Z"), {Money::whole(120), 0});
  record.add(time_of_iso("2024-01-03T12:00:00Z"), {Money::whole(-30), 0});
  Conduct conduct;
  conduct.ruin = record.report();
  const std::vector<Figure> figures = figures_of(std::nullopt, conduct, {});
  CHECK(figure_named(figures, "total_return") == Approx(-1.3));
  CHECK(figure_named(figures, "max_drawdown_daily_close") == Approx(-1.25));
  CHECK(std::isnan(figure_named(figures, "sharpe")));
  CHECK(std::isnan(ranking_value(figures, "cost_of_fees")));
}

TEST_CASE("Chart markers are bounded, keep whole round trips and span the whole run") {
  Markers markers;
  for (std::uint64_t trip = 0; trip < 10'000; ++trip)
    for (const Marker::Kind kind : {Marker::Kind::long_entry, Marker::Kind::exit}) markers.add({0, 1, kind, trip});
  REQUIRE(markers.kept.size() <= Markers::kept_max);
  CHECK(markers.kept.size() == 2 * ((10'000 + markers.stride - 1) / markers.stride));
  CHECK(markers.kept.back().trip > 9'900);
}

TEST_CASE("The time axis has ticks on calendar boundaries") {
  const auto labels = [](const char* from, const char* until) {
    std::string text;
    for (const TimeTick& tick : time_ticks_of(time_of_iso(from).ns, time_of_iso(until).ns)) text += tick.label + ';';
    return text;
  };
  CHECK(labels("2019-03-05T00:00:00Z", "2024-06-01T00:00:00Z") == "2020;2021;2022;2023;2024;");
  CHECK(labels("2023-11-15T00:00:00Z", "2024-04-20T00:00:00Z") == "Dec 2023;Jan 2024;Feb 2024;Mar 2024;Apr 2024;");
  CHECK(labels("2024-01-02T20:30:00Z", "2024-01-03T01:30:00Z") == "21:00;22:00;23:00;3 Jan;01:00;");
}

TEST_CASE("CAGR is right for data with Sunday bars, and a wrong periodsPerYear gets a warning") {
  const Place place;
  std::string bars = "date,open,high,low,close,volume\n";
  const std::int64_t first = day_of("2021-01-04");
  for (std::int64_t day = first; day < first + 730; ++day)
    if (day % 7 != 2) bars += date_text(day) + (day < first + 9 ? ",100,100,100,100" : ",121,121,121,121") + ",900000\n";
  const boost::json::value run = backtest_of(place, bars, "long: close > 0", "--json --write-config my.yaml --out out").parsed();
  const boost::json::value& figures = run.at("statistics");
  CHECK(number_at(figures, "annual_return_compound") ==
        Approx(std::sqrt(1 + number_at(figures, "total_return")) - 1).epsilon(0.01));
  CHECK(boost::json::serialize(run.at("warnings")).find("periodsPerYear") == std::string::npos);
  place.change("my.yaml", "periodsPerYear: 313", "periodsPerYear: 252");
  CHECK_THAT(run_tally(place, "backtest --config my.yaml --out wrong").out, ContainsSubstring("Set it to 313."));
}

TEST_CASE("The statistics of weekly bars are labelled in weeks") {
  const Place place;
  std::string bars = "date,open,high,low,close,volume\n";
  for (std::int64_t week = 0; week < 30; ++week)
    bars += date_text(day_of("2023-01-02") + 7 * week) + (week % 2 == 0 ? ",100,110,100,110" : ",110,110,100,100") + ",900000\n";
  const std::string summary = backtest_of(place, bars, "long: close > 0", "--out out").out;
  CHECK_THAT(summary, ContainsSubstring("weekly VaR"));
  CHECK_THAT(summary, ContainsSubstring("WEEKS"));
  CHECK_THAT(place.text("out/report.html"), ContainsSubstring("Worst week"));
}

TEST_CASE("max_drawdown is an alias of the drawdown of daily closes") {
  CHECK(check_statistic("max_drawdown") == "max_drawdown_daily_close");
}
