// Records the fees and the interest that each booking (such as a deposit or withdrawal) has caused, so that its reversal can undo
// them.
#include <algorithm>

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/bookings/booking_edits.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

Money one_day_of(Money amount, Ratio yearly_rate, std::int64_t days_per_year) {
  const Money size = scaled(abs(amount), abs(yearly_rate), Ratio::whole(days_per_year), Rounding::up);
  return sign(amount) * sign(yearly_rate) < 0 ? -size : size;
}

// Returns the booking that the assessed fees belong to: the withdrawal that caused the assessment, or a new fee booking. May be
// null.
Booking* assessed_booking(BookingRegister& bookings, const FeesAssessed& assessed) {
  bookings.assessing = 0;
  if (assessed.rows.empty() || assessed.occasion == FeeOccasion::reversal) return nullptr;
  if (assessed.occasion == FeeOccasion::flow) {
    if (const auto withdrawal = bookings.unassessed.extract(assessed.rows.front().investor))
      bookings.assessing = withdrawal.mapped();
  } else if (std::ranges::any_of(assessed.rows, [](const FeeBalance& row) { return row.charged > Money{}; })) {
    add_booking(bookings, {BookingKind::fee}, assessed.key, assessed.at);
    bookings.assessing = bookings.count;
  }
  return booking_with_serial(bookings, bookings.assessing);
}

}  // namespace

void note_interest_day(TreasuryState& state, Time day_end) {
  const auto terms = std::ranges::find_if(
      state.interest, [&](const InterestTerms& one) { return one.currency.empty() || one.currency == state.currency; });
  if (terms == state.interest.end() || terms->days_per_year <= 0) return;
  Money net;
  for (const FactHolder& holder : interest_balances(state, {})) net += holder.weight;
  const Ratio rate = net < Money{} ? terms->debit_rate : terms->credit_rate;
  for (auto& [serial, booking] : state.bookings.kept)
    if (is_flow(booking.id.kind) && !booking.reversed_by && booking.at <= day_end)
      booking.interest += one_day_of(booking.rows.begin()->second.amount, rate, terms->days_per_year);
}

void note_fee_payments(TreasuryState& state, const CashAttributed& cash) {
  Booking* booking = booking_with_serial(state.bookings, state.bookings.assessing);
  std::map<CashOwnerKey, Money> overdue;
  for (const CashRow& row : cash.rows)
    if (!row.earned && row.cash < Money{}) (booking ? booking->fees_paid : overdue)[{row.investor, row.subscription}] -= row.cash;
  if (overdue.empty() || !undoes_deposits_after_fees(state.rules)) return;
  // The payment of an overdue fee has no booking. Like an overdraft, it must not block the undo of the deposit that covered it.
  for (auto& [serial, deposit] : state.bookings.kept) {
    if (deposit.id.kind != BookingKind::deposit) continue;
    if (const auto paid = overdue.find(deposit.rows.begin()->first); paid != overdue.end()) deposit.overdraft += paid->second;
  }
}

void update_booking_register(TreasuryState& state, const FeesAssessed& assessed) {
  if (!records_fee_bases(state.rules)) derive_fee_basis(state, assessed);
  Booking* booking = assessed_booking(state.bookings, assessed);
  if (!booking) return;
  booking->assessment = state.fees.history.count;
  for (const FeeBalance& row : assessed.rows)
    if (row.charged != Money{}) booked_fee(state.bookings, *booking, row).charged += row.charged;
}

}  // namespace tally
