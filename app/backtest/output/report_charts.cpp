#include "app/backtest/output/report_charts.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/backtest/output/chart.hpp"
#include "app/backtest/results/trading_day.hpp"
#include "files/html_text.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

std::string utc_minute_text(Time at) { return iso_time(at).substr(0, 16).replace(10, 1, " "); }

ChartMarker chart_marker_of(const Config& config, const Marker& marker) {
  const bool is_long = marker.kind == Marker::Kind::long_entry, is_short = marker.kind == Marker::Kind::short_entry;
  const std::string shape = is_long ? "long" : is_short ? "short" : "exit";
  return {marker.at, marker.price, shape,
          shape + ' ' + fill_time_text(config, Time{marker.at}) + " at " + rounded_price(marker.price)};
}

// The colour's strength grows with the return, relative to the largest one of its kind.
std::string return_cell(double earned, double largest, const std::string& more_classes) {
  const std::string text = grouped(earned * 100, 1);
  if (earned == 0) return "<td class=\"flat" + more_classes + "\">" + text + "</td>";
  const double strength = 0.1 + 0.5 * std::abs(earned) / largest;
  return std::string("<td class=\"") + (earned > 0 ? "gain" : "loss") + more_classes + "\" style=\"--a:" + grouped(strength, 2) +
         "\">" + text + "</td>";
}

double largest_return(const std::vector<statistics::PeriodReturn>& periods) {
  double largest = 0;
  for (const statistics::PeriodReturn& period : periods) largest = std::max(largest, std::abs(period.earned));
  return largest;
}

}  // namespace

std::string legend_entry(const std::string& style, const std::string& text) {
  return "<span><i class=\"key " + style + "\"></i>" + text + "</span>";
}

Chart chart_of_run(const Config& config, std::string title) {
  Chart chart;
  chart.title = std::move(title);
  chart.time_text = [&config](std::int64_t at) { return bar_end_text(config, Time{at}); };
  return chart;
}

std::string fill_time_text(const Config& config, Time at) {
  const std::string minute = utc_minute_text(at);
  return config.timeframe_ns >= ns_per_day && minute.ends_with("00:00") ? minute.substr(0, 10) : minute;
}

std::string bar_end_text(const Config& config, Time closed_at) {
  if (config.timeframe_ns < ns_per_day) return utc_minute_text(closed_at);
  return date_text(trading_day_of(config, config.bars.front(), closed_at));
}

bool is_charted(const Config& config, const Recorder& record, std::size_t series) {
  constexpr std::size_t charts_max = 24;  // a large universe shows only its first products that were traded
  const auto is_traded = [](const Markers& markers) { return markers.trips > 0; };
  const bool traded = is_traded(record.markers()[series]);
  if (config.bars[series].of == BarsOf::contract) return traded;
  if (std::cmp_less_equal(std::ranges::count(config.bars, BarsOf::product, &BarSource::of), charts_max)) return true;
  return traded && std::cmp_less(std::ranges::count_if(std::span(record.markers()).first(series), is_traded), charts_max);
}

std::vector<ThinPoint> benchmark_curve(const Recorder& record) {
  return record.benchmark().curve(number_of(record.initial()), record.first_prices(), record.price_curves(),
                                  record.equity_curve());
}

std::string equity_section(const Config& config, const Run& run) {
  const Recorder& record = run.record();
  if (record.equity_curve().points().size() < 2) return {};
  const std::string name = record.plan() ? "Plan" : "Strategy";
  const bool has_payments = record.plan() && !record.plan()->payments().empty();
  Chart equity = chart_of_run(config, has_payments ? "Growth of the initial capital, without payments" : "Equity");
  equity.lines.push_back({name, "line", record.equity_curve().points()});
  equity.legend = legend_entry("line", name + ", " + escaped(config.profile.account.currency));
  if (std::vector<ThinPoint> benchmark = benchmark_curve(record); benchmark.size() >= 2) {
    equity.lines.push_back({"Buy and hold", "benchmark", std::move(benchmark)});
    equity.legend += legend_entry("benchmark", "Benchmark: buy and hold, total return without costs");
  }

  Chart drawdown = chart_of_run(config, "Drawdown");
  drawdown.legend = "<span>from the previous equity peak</span>";
  drawdown.height_px = 130;
  drawdown.fill = Chart::Fill::to_zero;
  drawdown.percent = true;
  drawdown.lines.push_back({"Drawdown", "fall", record.drawdown_curve().points()});
  for (ThinPoint& point : drawdown.lines.front().points) point.last = point.low;
  return "<section>" + html_of(equity) + html_of(drawdown) + "</section>";
}

std::string price_section(const Config& config, const Run& run) {
  const Recorder& record = run.record();
  std::string html;
  for (std::size_t series = 0; series < config.bars.size(); ++series) {
    if (!is_charted(config, record, series)) continue;
    Chart chart = chart_of_run(config, std::string(config.bars[series].product.text()));
    chart.fill = Chart::Fill::low_to_high;
    chart.lines.push_back({"Close", "price", record.price_curves()[series].points()});
    const Markers& markers = record.markers()[series];
    for (const Marker& marker : markers.kept) {
      const bool reverses = marker.kind != Marker::Kind::exit && !chart.markers.empty() && chart.markers.back().at == marker.at &&
                            chart.markers.back().shape == "exit";
      if (reverses) chart.markers.pop_back();  // the new entry shows the exit too
      chart.markers.push_back(chart_marker_of(config, marker));
    }
    chart.legend = legend_entry("price", "Close");
    if (markers.trips > 0)
      chart.legend += legend_entry("long", "Long entry") + legend_entry("short", "Short entry") + legend_entry("exit", "Exit");
    if (markers.stride > 1)
      chart.legend += "<span>1 in " + grouped(static_cast<double>(markers.stride), 0) + " of " +
                      grouped(static_cast<double>(markers.trips), 0) +
                      " round trips is marked. See round_trips.csv for all.</span>";
    html += html_of(chart);
  }
  return html.empty() ? html : "<section>" + (marker_symbols + html) + "</section>";
}

std::string months_section(const Summary& summary) {
  if (summary.years.empty()) return {};
  std::string html = R"(<section><h2>Monthly and yearly returns</h2><table class="months"><thead><tr><th>%</th>)";
  for (const char* name : month_names) html.append("<th>").append(name).append("</th>");
  html += "<th>Year</th></tr></thead><tbody>";
  const double largest_month = largest_return(summary.months), largest_year = largest_return(summary.years);
  for (const statistics::PeriodReturn& year : summary.years) {
    std::vector<std::string> cells(12, "<td class=\"none\"></td>");
    for (const statistics::PeriodReturn& month : summary.months)
      if (month.year == year.year) cells[month.month - 1] = return_cell(month.earned, largest_month, "");
    html += "<tr><th>" + std::to_string(year.year) + "</th>";
    for (const std::string& cell : cells) html += cell;
    html += return_cell(year.earned, largest_year, " year") + "</tr>";
  }
  return html + "</tbody></table></section>";
}

}  // namespace tally::backtest
