// Allocation of interest, borrow fees and account charges among investors, from the end-of-day balances of the billing period.
//
// Debit interest goes to the debtors of the days on which the account was in debit. Credit interest goes to the creditors of the
// other days. A borrow fee goes to the short sellers of the days on which the account was short. Each day is weighted by the
// account's net balance. An account charge is allocated by equity x days.
#pragma once

#include <tuple>

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

inline constexpr std::size_t period_changes_max = 60'000;  // a longer ledger is sampled less often than daily

using HolderWeights = std::map<std::pair<InvestorId, SubscriptionId>, Money>;
std::vector<FactHolder> weighted_holders(const HolderWeights& weights, std::int64_t divisor = 1);  // omits zero weights

// To rebuild past books, start with empty_books(), which has the account's terms and current prices, and apply each change.
TreasuryState empty_books(const TreasuryState& state);
void book_period_change(const TreasuryState& state, const PeriodChange& change, TreasuryState& books);

// A DailyBooks function calls its visitor with the books at the end of each day, oldest first.
using VisitDay = std::function<void(const TreasuryState& books, Time day_end)>;
using DailyBooks = std::function<void(const VisitDay&)>;
DailyBooks days_of(const TreasuryState& state, const CostPeriod& period);  // both arguments must outlive the result

// 1 if the amount belongs to credit balances or longs, and -1 if it belongs to debit balances or shorts.
int side_of_posting(const AccountFact& fact);

bool is_period_cost(const AccountFact& fact);

// Whether the fact omits its price, so that the mark price at its effective time is needed.
bool needs_historical_price(const AccountFact& fact);

// The billing period of a valid fact. If the fact specifies none, the time since the previous posting is assumed, or else one
// month.
CostPeriod cost_period_of(const TreasuryState& state, const AccountFact& fact, bool includes_end);

// An assumed period becomes shorter if a posting within it is booked later.
Time period_start(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period);

// The first day that ends after `at`; `period.days` if none does.
std::uint32_t period_day_of(const CostPeriod& period, Time at);

// Adds up the changes that a fact's shares depend on. Both arguments must outlive it.
class PeriodChangeSums {
 public:
  PeriodChangeSums(const AccountFact& fact, const CostPeriod& period) : fact_(fact), period_(period) {}

  void add(const accounting::DatedChange& change, Time booked_at);
  std::vector<PeriodChange> changes() const;

 private:
  const AccountFact& fact_;
  const CostPeriod& period_;
  std::map<std::tuple<std::uint32_t, std::uint32_t, InvestorId, SubscriptionId, ProductId, std::string>, PeriodChange> sums_;
};

// The holders with their weights, ascending. Empty if nobody had a balance.
std::vector<FactHolder> period_holders(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period);

std::vector<FactHolder> holders_of_days(const AccountFact& fact, int side, const DailyBooks& each_day);

using VisitAccrual = std::function<void(Time day_end, const FactHolder&, Money)>;

// Returns, as weights, the amounts that the daily accruals missed because changes were booked late. Calls `visit` with each daily
// amount that contributes to a sum.
std::vector<FactHolder> missed_accruals(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period,
                                        const VisitAccrual& visit);

// The price per share after the booked splits that took effect before `until`.
Price split_adjusted_price_at(const TreasuryState& state, const PeriodMark& mark, Time until);

}  // namespace tally
