// The time at which each ledger change was earned, for returns.
//
//   a dividend and its tax          the ex-date
//   interest or a charge            over its period
//   a corrected price               the fill
//   an assigned cash drift          now, or the investor's last exit if they have withdrawn since
//   a reversal                      the booking that it takes back
//   a provider's share of these     with the amount
#pragma once

#include "node/statements/period_book.hpp"

namespace tally {

class LateAmounts {
 public:
  // Both outlive this object. `books` has each fact before its changes arrive.
  LateAmounts(const AccountBooks& books, const ValuationPrices& prices) : books_(books), prices_(prices) {}

  // For each event, call begin(), then take() before each of its changes is booked, then finish().
  void begin(const Message& event);
  void take(const LedgerChange& change, Multiplier multiplier, PeriodBook& investor);
  void finish(PeriodBook& account);

  // For each row of a reversal's fee assessment, before it is booked.
  void take_corrected_fee(const FeeBalance& row, PeriodBook& investor) const;

 private:
  std::optional<EarnedAmount> earned_by_fact(const LedgerChange& change) const;
  std::optional<EarnedAmount> earned_by(const LedgerChange& change, Multiplier multiplier, const PeriodBook& investor) const;

  const AccountBooks& books_;
  const ValuationPrices& prices_;
  Time mistake_at_;                                     // of the booking that was reversed last
  Time filled_at_;                                      // of the fill that was corrected last
  std::map<std::tuple<Time, Time, Time>, Money> sums_;  // of the event, by the times of EarnedAmount
};

}  // namespace tally
