// The keys `plan`, `dataPlan`, `deposit`, `withdraw`, `rebalance` and `reinvest` of a backtest configuration.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

inline bool names_plan(const YamlSection& top) { return top.has("plan") || top.has("dataPlan"); }

// Makes all investors follow the plan that the configuration names. Needs the bars, the strategies and the investors.
void read_followed_plan(YamlSection& top, Config& config);

void read_plan_calendar(YamlSection& top, Config& config);

// Parse "quarter" and "500/month". Both throw std::invalid_argument.
std::int32_t months_of_period(const std::string& text);
RecurringPayment recurring_payment_of(const std::string& text);

// Such as ", deposit 500/month, rebalance each year".
std::string plan_calendar_text(const PlanCalendar& calendar, bool reinvests);

}  // namespace tally::backtest
