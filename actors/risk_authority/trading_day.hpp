// The UTC days over which the daily loss is measured.
//
// On the live clock, a day's last bar arrives after that day has ended. Its price move still belongs to that day, as in a
// backtest. Such a late close corrects the current day's opening equity, and halts entries if it takes its own day's loss beyond
// the limit.
#pragma once

#include "actors/risk_authority/state.hpp"

namespace tally {

// Starts `day`, with the current equity as its opening equity.
void start_trading_day(RiskState& state, std::int64_t day);
// Starts the day of `at`, unless it has started. Call this before the equity changes at that time.
void open_day(RiskState& state, Time at);

// Call this when the clock is set back to `day`. The losses of the days that ended too early count towards `day` again.
void reopen_trading_day(RiskState& state, std::int64_t day);
// Call this when the clock is verified. If it had been set back by mistake, the interrupted day continues.
void verify_trading_day(RiskState& state, std::int64_t day);

// Applies a late close. Does nothing unless the price is from an earlier day, and is newer than the mark that opened the current
// day.
void take_late_close(RiskState& state, ProductId product, Price price, Time at);

// Records a daily-loss halt that ends at `halted.until`.
void start_pause(RiskState& state, const TradingHalted& halted);

void convert_overnight_position(RiskState& state, const RecentSplit& split);

bool previous_day_loss_exceeded(const RiskState& state);

}  // namespace tally
