// Draws and writes the payments and the weights of a backtest's plans.
#include "app/backtest/output/plan_output.hpp"

#include <cmath>

#include "app/backtest/output/report_charts.hpp"
#include "files/html_text.hpp"
#include "files/shortest_text.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t weight_lines_max = 8;  // the style sheet has a colour for each

void add_named_line(Chart& chart, ChartLine line) {
  chart.legend += legend_entry(line.style, escaped(line.name));
  chart.lines.push_back(std::move(line));
}

Chart deposits_chart(const Config& config, const PlanRecord& record) {
  Chart chart = chart_of_run(config, "Equity and net deposits, " + config.profile.account.currency);
  chart.linear = true;
  add_named_line(chart, {"Equity", "line", record.equity_curve().points()});
  add_named_line(chart, {"Net deposits", "price", record.deposit_curve().points()});
  return chart;
}

Chart weights_chart(const Config& config, const std::vector<WeightSample>& samples) {
  Chart chart = chart_of_run(config, "Weights");
  chart.height_px = 220;
  chart.fill = Chart::Fill::low_to_high;  // which are equal, so nothing is filled
  chart.percent = chart.linear = true;
  const auto add = [&](std::string_view name, const std::string& style, std::size_t column) {
    ChartLine line{std::string(name), style, {}};
    for (const auto& [at, weights] : samples) line.points.push_back({at.ns, weights[column], weights[column], weights[column]});
    add_named_line(chart, std::move(line));
  };
  std::multimap<double, std::size_t, std::greater<>> by_size;
  for (std::size_t series = 0; series < config.bars.size(); ++series) {
    double sum = 0;
    for (const WeightSample& sample : samples) sum += std::abs(sample.weights[series]);
    if (sum > 0) by_size.emplace(sum, series);
  }
  for (const auto& [sum, series] : by_size)
    if (chart.lines.size() < weight_lines_max)
      add(config.bars[series].product.text(), "part" + std::to_string(chart.lines.size()), series);
  add("Cash", "price", config.bars.size());
  if (by_size.size() > weight_lines_max) chart.legend += "<span>See weights.csv for the smaller products.</span>";
  return chart;
}

}  // namespace

std::string plan_section(const Config& config, const PlanRecord& record) {
  const std::string charts = (record.payments().empty() ? "" : html_of(deposits_chart(config, record))) +
                             html_of(weights_chart(config, record.weights()));
  return charts.empty() ? charts : "<section>" + charts + "</section>";
}

void write_plan_tables(const Config& config, const PlanRecord& record, const OutputDirectory& directory) {
  std::string text = "ts_utc";
  for (const BarSource& bars : config.bars) text.append(",").append(bars.product.text());
  text += ",cash\n";
  for (const auto& [at, weights] : record.weights()) {
    text += exact_iso_time(at);
    for (const double weight : weights) text.append(",").append(shortest_text(std::round(weight * 1e6) / 1e6 + 0.0));
    text += '\n';
  }
  directory.write("weights.csv", text);

  text = "ts_utc,amount,equity_before\n";
  for (const CashFlow& payment : record.payments())
    text += exact_iso_time(payment.at) + ',' + payment.amount.text() + ',' + payment.equity.text() + '\n';
  directory.write("payments.csv", text);
}

}  // namespace tally::backtest
