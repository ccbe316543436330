// Human-readable tables of a backtest's results. The terminal and the HTML report use the same rows.
#pragma once

#include "app/backtest/output/run_files.hpp"

namespace tally::backtest {

// The first row holds the column headings.
using Rows = std::vector<std::vector<std::string>>;

// One row per year, with the monthly returns and the yearly return in percent. It has no data rows without equity statistics.
Rows month_rows(const Summary& summary);
// The deepest drawdowns of daily closes.
Rows fall_rows(const Summary& summary);

// Formats a fraction as "-1.25 %", or as a dash if it is NaN.
std::string percent(double share);

// The display name of a statistic: "average MFE" for the key average_best_moment.
std::string statistic_label(const std::string& key);
// The rounded value with its unit, never in scientific notation. A dash if it is not finite.
std::string statistic_text(const Figure& figure, const std::string& currency = {});

// The figures for display. If the curve has one sample per day, the drawdown's peak and trough are dates instead of instants.
std::vector<Figure> with_drawdown_dates(std::vector<Figure> figures, const EquityReport& report);

// Anything that may make the results misleading: warnings, stop breaches, halts, data gaps, failed lookups and denials.
struct RunNotice {
  enum class Severity : std::uint8_t { warning, blocked };  // blocked: signals were not traded
  Severity severity = Severity::warning;
  std::string heading;
  std::string line;  // as the summary prints it
};
std::vector<RunNotice> notices_of(const Summary& summary);

void print_summary(const Summary& summary, const std::filesystem::path& directory, Money unit, bool as_json);

// The name of a line of income or cost, such as "withholding tax".
std::string income_label(FactKind kind);

}  // namespace tally::backtest
