// The shares of interest, a borrow fee or an account charge, from the balances at the end of each day of its period.
//
// Interest that was charged belongs to the debtors of the days on which the account was in debit, and interest that was paid to
// the creditors of the other days. A borrow fee belongs to the shorts of the days on which the account was short. Each day
// counts by the account's net balance. A charge is shared by equity x days.
#pragma once

#include <tuple>

#include "actors/accounting/dated_changes.hpp"
#include "actors/rule_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

inline constexpr std::size_t period_changes_max = 60'000;  // a longer ledger is sampled less often than daily

using HolderWeights = std::map<std::pair<InvestorId, SubscriptionId>, Money>;
std::vector<FactHolder> weighted_holders(const HolderWeights& weights, std::int64_t divisor = 1);  // without zeros

// Past books are rebuilt from the account's terms and present prices, and then its changes.
TreasuryState empty_books(const TreasuryState& state);
void book_period_change(const TreasuryState& state, const PeriodChange& change, TreasuryState& books);

// It visits the books at the end of each day, oldest first.
using VisitDay = std::function<void(const TreasuryState& books, Time day_end)>;
using DailyBooks = std::function<void(const VisitDay&)>;
DailyBooks days_of(const TreasuryState& state, const CostPeriod& period);  // both must outlive the result

// 1 if the amount belongs to credit balances or longs, and -1 if it belongs to debit balances or shorts.
int side_of_posting(const AccountFact& fact, std::uint16_t rules);

bool is_period_cost(const AccountFact& fact);

// Whether the fact leaves out a price that is the mark at its effective time.
bool takes_past_mark(const AccountFact& fact);

// The bounds of a valid fact's period. If it names none, it is the time since the previous posting, or else one month.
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

// As weights: what the daily accruals have missed, because changes were booked after their days. It visits the terms of each sum.
std::vector<FactHolder> missed_accruals(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period,
                                        const VisitAccrual& visit);

// The price per share after the booked splits that took effect before `until`.
Price split_until(const TreasuryState& state, const PeriodMark& mark, Time until);

}  // namespace tally
