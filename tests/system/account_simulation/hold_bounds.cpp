// Upper bounds of the amounts that are held back from withdrawals. They use no code of the treasury.
#include "tests/system/account_simulation/hold_bounds.hpp"

#include <algorithm>

namespace tally::account_simulation {

Money HoldCauses::held_back_max(InvestorId investor) const {
  Money most = shared;
  for (const auto& [other, causes] : investors)
    most += other == investor ? causes.own : std::max(causes.own - causes.equity, Money{});
  return most;
}

void HoldCauses::check(InvestorId investor, Money held_back) const {
  if (held_back > held_back_max(investor))
    violate("money is held back only for a cause", investor, "must leave", held_back, "instead of at most",
            held_back_max(investor));
}

void ReserveBounds::on_event(const Message& event) {
  if (const auto* released = get_if<ReserveReleased>(&event)) borrowings_.erase(released->investor);
  if (const auto* recorded = get_if<FactRecorded>(&event)) {
    const AccountFact& fact = *recorded->fact;
    const bool is_for_borrowing = fact.kind == FactKind::interest || fact.kind == FactKind::borrow_fee;
    has_posting_ = has_posting_ || (is_for_borrowing && !fact.investor && fact.broker_amount.value_or(Money{}) < Money{});
  }
}

void ReserveBounds::end_day(InvestorId investor, Borrowed borrowed) {
  constexpr int reserve_days_max = 45;
  Borrowing& borrowing = borrowings_[investor];
  borrowing.daily_sum.dollars += borrowed.dollars;
  borrowing.daily_sum.euros += borrowed.euros;
  borrowing.days_since = borrowed.dollars + borrowed.euros > Money{} ? 0 : borrowing.days_since + 1;
  if (borrowing.days_since > reserve_days_max) borrowing = {};
}

// A reserve is 1.5 times the cost at 10 % a year, rounded to a cent. After a posting it uses that posting's rate, which depends
// on the prices that the account had recorded on each day. The bound then uses the highest rate that the account accepts.
Money ReserveBounds::reserve_max(InvestorId investor, Price euro_rate) const {
  const auto found = borrowings_.find(investor);
  if (found == borrowings_.end()) return {};
  const auto [dollars, euros] = found->second.daily_sum;
  const Money daily_sum = dollars + fraction_of(euros, euro_rate.units(), Price::whole(1).units());
  if (daily_sum == Money{}) return {};
  const std::int64_t percent = has_posting_ ? 1'000 : 10;
  return multiple_of(fraction_of(daily_sum, 3 * percent, 2 * 100 * 360), one_cent) + one_cent;
}

}  // namespace tally::account_simulation
