#include "files/statistics/equity_report.hpp"

#include <algorithm>

#include "files/shortest_text.hpp"
#include "files/staged_file.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

struct Observation {
  Time at;
  Written<Money> equity;
  std::optional<std::int64_t> day;
};

constexpr const char* trading_day_column = "trading_day";  // of a backtest's equity.csv

// A date without a time is that of the zone.
Observation observation_of(const TableFile& rows, std::size_t equity, const Zone& zone) {
  Observation seen{rows.time(), rows.number<Money>(equity), std::nullopt};
  if (rows.dated()) {
    seen.day = rows.time().ns / ns_per_day;
    seen.at = Time{zone.start_of(*seen.day)};
  }
  if (const auto column = rows.column(trading_day_column); column && !rows.cell(*column).empty()) try {
      seen.day = day_of(rows.cell(*column));
    } catch (const ZoneError& error) {
      rows.fail(InputProblem::out_of_range, std::string(trading_day_column) + ": " + error.what());
    }
  if (seen.equity.value <= Money{}) rows.fail(InputProblem::out_of_range, "equity must be positive");
  return seen;
}

std::string series_of(const std::filesystem::path& file) {
  std::string name = file.filename().string();
  name.resize(std::min(name.find('.'), name.size()));
  return name.starts_with("equity_") ? name.substr(7) : name;
}

// Where a drawdown began: a label, or the start; empty where there was none.
template <class Text>
std::string peak_text(const statistics::Drawdown& drawdown, Text text) {
  if (!drawdown.trough) return "";
  return drawdown.peak ? text(*drawdown.peak) : "start";
}
template <class Text>
std::string trough_text(const statistics::Drawdown& drawdown, Text text) {
  return drawdown.trough ? text(*drawdown.trough) : "";
}

std::string city_of(const Zone& zone) {
  std::string city = zone.name().substr(zone.name().rfind('/') + 1);
  std::transform(city.begin(), city.end(), city.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return city;
}

void start_after_first_day(EquityReport& report, const EquityTerms& terms) {
  const statistics::Drawdown drawdown = report.performance.drawdown;  // its peak may be that day
  report.performance = statistics::performance_of({report.closes.begin() + 1, report.closes.end()},
                                                  {report.initial_equity, terms.periods_per_year, terms.risk_free});
  report.performance.drawdown = drawdown;
  report.first_day_is_start = true;
}

}  // namespace

EquityRecord::EquityRecord(const EquityTerms& terms, Money initial_equity)
    : terms_(terms), initial_(initial_equity), meter_(initial_equity) {}

void EquityRecord::add(Time at, const Written<Money>& equity) { add(at, equity, std::nullopt); }

void EquityRecord::add(Time at, const Written<Money>& equity, std::optional<std::int64_t> day) {
  ++observations_;
  meter_.observe(equity.value, at.ns);
  const std::int64_t instant = terms_.midnight_ends_day ? at.ns - 1 : at.ns;
  if (!day && (instant < day_begins_ || instant >= day_ends_)) {
    day_ = terms_.zone.day_number(instant);
    day_begins_ = terms_.zone.start_of(day_);
    day_ends_ = terms_.zone.start_of(day_ + 1);
  }
  newest_day_ = std::max(newest_day_, day.value_or(day_));
  daily_.add(newest_day_, equity);
}

EquityReport EquityRecord::report() const {
  EquityReport report;
  report.observations = observations_;
  report.initial_equity = initial_;
  report.intraday = meter_.deepest();
  report.closes = daily_.closes(terms_.days, initial_, terms_.daily_drawdowns);
  report.performance = statistics::performance_of(report.closes, {initial_, terms_.periods_per_year, terms_.risk_free});
  return report;
}

EquityReport read_equity(const std::filesystem::path& file, const EquityTerms& terms, const TableOptions& words) {
  TableFile rows(file, equity_table, words);
  rows.require_time("ts_utc");
  const std::size_t equity = rows.required_column("equity");
  rows.expect_order(true);
  if (!rows.next()) rows.fail(InputProblem::no_value, "the file has no data rows");
  Observation seen = observation_of(rows, equity, terms.zone);
  EquityTerms of_file = terms;
  if (rows.column(trading_day_column)) of_file.midnight_ends_day = true;
  EquityRecord record(of_file, terms.initial_equity.value_or(seen.equity.value));
  bool first_row_is_alone = false;  // on its day
  for (std::uint64_t count = 1;; ++count) {
    record.add(seen.at, seen.equity, seen.day);
    if (count == 2) first_row_is_alone = record.report().closes.size() > 1;
    if (!rows.next()) break;
    seen = observation_of(rows, equity, terms.zone);
  }
  EquityReport report = record.report();
  report.series = series_of(file);
  // A backtest's file names its trading days, and its report counts the first one.
  if (first_row_is_alone && !terms.initial_equity && !rows.column(trading_day_column)) start_after_first_day(report, terms);
  return report;
}

std::vector<Figure> figures_of(const EquityReport& report) {
  const statistics::Performance& all = report.performance;
  const auto instant = [](std::int64_t ns) { return exact_iso_time({ns}); };
  return {{"max_drawdown_all_observations", report.intraday.depth},
          {"max_drawdown_all_observations_peak_ts", peak_text(report.intraday, instant)},
          {"max_drawdown_all_observations_trough_ts", trough_text(report.intraday, instant)},
          {"days", all.days},
          {"total_return", all.total_return},
          {"max_drawdown_daily_close", all.drawdown.depth},
          {"max_drawdown_peak_date", peak_text(all.drawdown, date_text)},
          {"max_drawdown_trough_date", trough_text(all.drawdown, date_text)},
          {"longest_underwater_days", all.drawdown.longest},
          {"positive_days", all.positive_days},
          {"negative_days", all.negative_days},
          {"zero_days", all.zero_days},
          {"daily_win_rate_nonzero", all.win_rate},
          {"daily_profit_factor", all.profit_factor},
          {"mean_daily_return", all.mean},
          {"stdev_daily_return_ddof1", all.deviation},
          {"downside_deviation_daily", all.downside},
          {"sharpe", all.sharpe},
          {"sortino", all.sortino},
          {"annual_return_compound", all.annual_return},
          {"annual_volatility", all.annual_volatility},
          {"calmar", all.calmar}};
}

void write_daily_closes(const EquityReport& report, const EquityTerms& terms, const std::filesystem::path& file) {
  const std::string mode = terms.days == statistics::Days::observed ? "observed" : "calendar";
  StagedFile out(file);
  out.line("series,mode," + city_of(terms.zone) + "_date,close_equity,observed,daily_return,drawdown_from_peak");
  for (const statistics::DayClose& close : report.closes)
    out.line(report.series + "," + mode + "," + date_text(close.day) + "," + close.equity.text() + "," +
             (close.observed ? "1" : "0") + "," + shortest_text(close.daily_return) + "," + shortest_text(close.drawdown));
  out.finish();
  out.commit();
}

}  // namespace tally
