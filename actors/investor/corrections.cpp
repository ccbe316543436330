// The investor's ledger entries for reversed bookings and for amendments of the books.
#include "actors/investor/investor.hpp"

namespace tally {

void Investor::decide(const State& state, const BookingReversed& reversed, const Moment& moment, Out<Events>& out) {
  for (const auto& [subscription, holding] : state.holdings)
    if (reversed.booking.kind == BookingKind::opening && holding.stake.cash > Money{})
      out(CapitalAllotted{reversed.key, reversed.investor, subscription, -holding.stake.cash, moment.now});
  const LedgerReason reason = reversed.booking.kind == BookingKind::withdrawal ? LedgerReason::withdrawal : LedgerReason::deposit;
  out(InvestorLedgerUpdated{reversed.key,
                            reversed.investor,
                            {},
                            reason,
                            reversed.amount,
                            moment.now,
                            reversed.booked_at,
                            reversed.value_at,
                            !reversed.rebooked_to.empty()});
}

// Booking a withdrawal that was already paid settles a pending withdrawal of the same amount.
void Investor::decide(const State& state, const BooksAmended& amended, const Moment& moment, Out<Events>& out) {
  const LedgerReason reason = amended.kind == BookingKind::withdrawal ? LedgerReason::withdrawal : LedgerReason::deposit;
  if (const auto& due = state.withdrawal; due && due->clearing && !amended.rebooked && due->asked == -amended.amount) {
    out(InvestorLedgerUpdated{
        due->key, amended.investor, {}, reason, amended.amount, moment.now, {}, amended.value_at.value_or(moment.now)});
    out(WithdrawalSettled{due->key, amended.investor, due->asked, due->asked, due->immediate, moment.now});
    if (const auto& next = state.queued)
      out(PayoutRequested{next->key, amended.investor, next->asked, next->minimum_unit, next->immediate});
    return;
  }
  out(InvestorLedgerUpdated{
      amended.key, amended.investor, {}, reason, amended.amount, moment.now, {}, amended.value_at, amended.rebooked});
}

}  // namespace tally
