// Time-weighted and money-weighted returns. Deposits, withdrawals and fee income are the cash flows, so both are net of fees.
#pragma once

#include <optional>
#include <span>

#include "market/calendar/zone.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

// Determines whether a cash flow counts in the rates of return, in the totals of deposits and withdrawals, or in both.
enum class FlowRole : std::uint8_t {
  ordinary,      // counts in both
  final_payout,  // counts in both. Any remaining equity is treated as not invested
  reversed,      // was later reversed, so it counts only in the totals
  reversal,      // cancels a reversed flow, and counts only in the totals
  returns_only,  // a backdated flow at its value date, or fee income
  totals_only,   // a backdated flow at its booking time, or a valuation with no amount

  // The serialized names.
  last = final_payout,
  mistake = reversed,
  dated = returns_only,
  unmeasured = totals_only
};
BOOST_DESCRIBE_ENUM(FlowRole, ordinary, last, mistake, reversal, dated, unmeasured)

// A deposit (amount > 0) or withdrawal, with the equity just before it.
struct CashFlow {
  Time at;
  Money equity;
  Money amount;
  Time booked_at{};  // the timestamp of the journal event that booked the flow
  FlowRole role = FlowRole::ordinary;
  std::uint64_t entry = 0;  // the last journal entry that `equity` includes

  bool is_excluded_from_returns() const { return role >= FlowRole::reversed && role != FlowRole::returns_only; }
  bool is_valuation() const { return amount == Money{} && is_excluded_from_returns(); }
  Money invested() const { return is_excluded_from_returns() ? Money{} : amount; }
};
BOOST_DESCRIBE_STRUCT(CashFlow, (), (at, equity, amount, booked_at, role, entry))

// The growth factor, compounded over the intervals between cash flows. Equity within `minimum_unit` of zero counts as zero.
class GrowthChain {
 public:
  GrowthChain() = default;
  explicit GrowthChain(Money opening, bool closed = false) : start_(opening), closed_(closed) {}

  void add(const CashFlow& flow, Money minimum_unit);
  // Returns the growth factor for the given closing equity, or nullopt if equity was ever negative or nothing was invested.
  std::optional<double> growth(Money closing, Money minimum_unit) const;

 private:
  Money start_;  // equity just after the last flow
  bool closed_ = false;
  double growth_ = 1;
  bool invested_ = false;
  bool negative_ = false;

  BOOST_DESCRIBE_CLASS(GrowthChain, (), (), (), (start_, closed_, growth_, invested_, negative_))
};

// Converts a growth factor to a return, such as 1.05 to 0.05. Returns nullopt if a Ratio cannot hold it.
std::optional<Ratio> return_of_growth(double growth);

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
  Money corrections{};                             // booked in the period for an earlier one, and left out of the returns
  Money booked_later{};                            // booked afterwards for this period, and included in the returns
};
BOOST_DESCRIBE_STRUCT(PeriodReturns, (),
                      (from, to, opening, deposits, withdrawals, closing, profit, time_weighted, money_weighted,
                       money_weighted_annualized, corrections, booked_later))

// Computes the returns between the valuations `opening` and `closing`, whose amounts are zero. `flows` must lie between them,
// sorted by time. Equity within `minimum_unit` of zero counts as zero.
//
// The money-weighted return counts whole days in `zone`, and ends early if the investor has left. That requires a final payout,
// or a withdrawal of nearly everything with no position open. `flat_since` is when the last position was closed.
PeriodReturns period_returns(const CashFlow& opening, std::span<const CashFlow> flows, const CashFlow& closing,
                             Money minimum_unit, const Zone& zone, std::optional<Time> flat_since = {});

}  // namespace tally
