// Ledger changes dated by their effective time, which may be long before they were booked.
//
// - A fill and its correction take effect at the venue's timestamp.
// - An internal cross takes effect when it is recorded.
// - An assigned drift (reconciliation break) takes effect at the times of the broker's reports.
// - A fact (corporate action or payment) changes equity at its effective time, and cash on its pay date.
// - A reversal takes effect at the time of the booking that it reverses.
#pragma once

#include "actors/rules/accounting/drift_dates.hpp"
#include "market/lots/ledger_changes.hpp"

namespace tally::accounting {

struct DatedChange {
  Time at{};
  InvestorId investor{};
  SubscriptionId subscription{};
  ProductId product{};
  std::string currency{};
  Quantity quantity{};  // zero for a currency pair, whose trades move cash in two currencies instead
  Money cash{};
  Money unpaid{};
  ChangeCause cause = ChangeCause::fill;
  FactKind kind = FactKind::dividend;  // used only if the cause is a fact
};

// Looks up a fact's pay date. The cash moves on that date or when the payment is booked, whichever is earlier. Without a pay
// date, it moves at the fact's effective time.
using PayDates = std::function<std::optional<Time>(std::uint64_t fact)>;

// Accrued interest moves cash when it is booked, because the daily accruals have assumed that.
inline constexpr Time paid_when_booked{INT64_MAX};

// Returns the ledger changes of `event`. A drift event must already have been recorded in `drifts`.
std::vector<DatedChange> dated_changes(const Message& event, Time recorded_at, const DriftDates& drifts,
                                       const PayDates& pay_dates);

// Returns the amount, in the account's currency, that a balance and a quantity add to a past equity at that valuation's price and
// exchange rate. It is used to restate fees, returns and paper scores. An empty `currency` means the account's currency.
Money past_value(const PeriodMark& mark, std::string_view currency, Money balance, Quantity quantity, Multiplier multiplier);

}  // namespace tally::accounting
