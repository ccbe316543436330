// Time-weighted and money-weighted returns. Only deposits and withdrawals are cash flows, so both are net of all fees.
#pragma once

#include <optional>
#include <span>

#include "market/calendar/zone.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

// Equity just before a deposit (> 0) or withdrawal.
struct CashFlow {
  Time at;
  Money equity;
  Money amount;
};

struct PeriodReturns {
  Time from;  // the start of the period, or the first deposit if the period opens without equity
  Time to;
  Money opening;
  Money deposits;
  Money withdrawals;  // >= 0
  Money closing;
  Money profit;
  std::optional<Ratio> time_weighted;              // none: equity was negative, or nothing was invested
  std::optional<Ratio> money_weighted;             // for the period; none: no rate solves the equation
  std::optional<Ratio> money_weighted_annualized;  // shown only for a year or more
};
BOOST_DESCRIBE_STRUCT(PeriodReturns, (),
                      (from, to, opening, deposits, withdrawals, closing, profit, time_weighted, money_weighted,
                       money_weighted_annualized))

// `opening` and `closing` have no amount, and `flows` ascend between them. Equity within `minimum_unit` of zero counts as zero.
// The money-weighted return counts whole days in `zone`.
PeriodReturns period_returns(const CashFlow& opening, std::span<const CashFlow> flows, const CashFlow& closing,
                             Money minimum_unit, const Zone& zone);

}  // namespace tally
