// The calendar day that a bar's P&L belongs to. A bar that ends at midnight belongs to the day that it covers.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Returns days since 1970-01-01. An intraday bar belongs to the day of its last instant in the statistics' time zone. A daily bar
// keeps the date that it has in its file, whatever that zone is. A longer bar belongs to its last day.
std::int64_t trading_day_of(const Config& config, const BarSource& source, Time closed_at);

// Whether bars of the two sources that close together always have the same trading day.
bool have_same_trading_days(const BarSource& a, const BarSource& b);

}  // namespace tally::backtest
