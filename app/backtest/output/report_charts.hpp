// The charts of the HTML report. Each *_section function returns HTML, or an empty string if there is no data to show.
#pragma once

#include "app/backtest/output/chart.hpp"
#include "app/backtest/output/run_files.hpp"

namespace tally::backtest {

// The value of the initial equity in an equally weighted buy-and-hold portfolio. Empty if the run has no benchmark.
std::vector<ThinPoint> benchmark_curve(const Recorder& record);

// Whether the report shows a series. Futures and option contracts are shown only if they were traded.
bool is_charted(const Config& config, const Recorder& record, std::size_t series);

std::string equity_section(const Config& config, const Run& run);  // with the benchmark and the drawdown
std::string price_section(const Config& config, const Run& run);   // with entries and exits
std::string months_section(const Summary& summary);

// The time of a fill, to the minute. For a fill at the open of a daily bar, only the date.
std::string fill_time_text(const Config& config, Time at);
// The end of a bar, to the minute. For a daily or longer bar, the day that it covers.
std::string bar_end_text(const Config& config, Time closed_at);

Chart chart_of_run(const Config& config, std::string title);
std::string legend_entry(const std::string& style, const std::string& text);

}  // namespace tally::backtest
