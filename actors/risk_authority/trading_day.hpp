// The UTC days over which the daily loss is measured.
//
// On the live clock, a day's last bar arrives after that day has ended. Its move still belongs to that day, as in a backtest. It
// corrects the current day's first equity, and halts entries if it takes its own day's loss beyond the limit.
#pragma once

#include "actors/risk_authority/state.hpp"

namespace tally {

// Measures the loss of `day` from the present equity.
void start_trading_day(RiskState& state, std::int64_t day);

// The clock was set back to `day`. The losses of the days that ended too early count for it again.
void reopen_trading_day(RiskState& state, std::int64_t day);
// The clock is verified. If it was set back by mistake, the day that it left continues.
void verify_trading_day(RiskState& state, std::int64_t day);

// Does nothing unless the price is from before the current day, and newer than the one that the day began with.
void take_late_close(RiskState& state, ProductId product, Price price, Time at);

// Records a daily-loss halt that ends at `halted.until`.
void start_pause(RiskState& state, const TradingHalted& halted);

void convert_overnight_position(RiskState& state, const RecentSplit& split);

bool previous_day_loss_exceeded(const RiskState& state);

}  // namespace tally
