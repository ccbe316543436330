// Labels of daily statistics, reworded for a run whose closes are a week or a month apart.
#pragma once

#include <string>
#include <utility>

namespace tally::backtest {

// `period` is "day", "week" or "month". For a week, "Worst day" becomes "Worst week" and "daily VaR" becomes "weekly VaR".
inline std::string in_period_words(std::string label, const std::string& period) {
  if (period == "day") return label;
  const bool week = period == "week";
  for (const auto& [from, to] : {std::pair<std::string, std::string>{"TRADING DAYS", week ? "WEEKS" : "MONTHS"},
                                 {"Trading days", week ? "Weeks" : "Months"},
                                 {"Daily", week ? "Weekly" : "Monthly"},
                                 {"daily", period + "ly"},
                                 {" day", ' ' + period}})
    if (const std::size_t at = label.find(from); at != std::string::npos) label.replace(at, from.size(), to);
  return label;
}

}  // namespace tally::backtest
