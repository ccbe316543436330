// Ledger changes at the times at which they took effect, however late they were booked.
//
// A fill and its correction count from the venue's timestamp, a cross from its recording, and an assigned drift from the broker's
// reports. A fact changes equity at its effective time, and cash on its pay date. A reversal counts from its booking's time.
#pragma once

#include "actors/accounting/drift_dates.hpp"
#include "market/lots/ledger_changes.hpp"

namespace tally::accounting {

struct DatedChange {
  Time at{};
  InvestorId investor{};
  SubscriptionId subscription{};
  ProductId product{};
  std::string currency{};
  Quantity quantity{};  // never of a currency pair, which moves cash in two currencies
  Money cash{};
  Money unpaid{};
  ChangeCause cause = ChangeCause::fill;
  FactKind kind = FactKind::dividend;  // of a fact
};

// When a fact's cash moves, unless it is booked earlier; none: at its effective time.
using PayDates = std::function<std::optional<Time>(std::uint64_t fact)>;

// Accrued interest moves cash when it is booked, because the daily accruals have assumed that.
inline constexpr Time paid_when_booked{INT64_MAX};

// `drifts` has recorded the event.
std::vector<DatedChange> dated_changes(const Message& event, Time recorded_at, const DriftDates& drifts,
                                       const PayDates& pay_dates);

// The amount that a balance and a quantity add to a past equity, at that valuation's price and exchange rate. Fees, returns and
// paper scores all restate with it. An empty currency is the account's, in which the result is.
Money past_value(const PeriodMark& mark, std::string_view currency, Money balance, Quantity quantity, Multiplier multiplier);

}  // namespace tally::accounting
