// The fees and the interest that each booking has caused.
#include <algorithm>

#include "actors/treasury/booking_edits.hpp"
#include "actors/treasury/booking_folds.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

const FeeBalance* fee_balance_before(const TreasuryState& state, const FeeBalance& row) {
  const auto fees = state.fees.balances.find(row.investor);
  if (fees == state.fees.balances.end()) return nullptr;
  for (const FeeLine& line : fees->second.lines)
    if (line.balance.kind == row.kind && line.balance.source == row.source) return &line.balance;
  return nullptr;
}

Money one_day_of(Money amount, Ratio yearly_rate, std::int64_t days_per_year) {
  const Money size = scaled(abs(amount), abs(yearly_rate), Ratio::whole(days_per_year), Rounding::up);
  return sign(amount) * sign(yearly_rate) < 0 ? -size : size;
}

// Notes each booking's part of a day's management fee. It is at most what the investor was assessed.
void note_management_day(TreasuryState& state, const FeesAssessed& assessed) {
  std::map<InvestorId, Money> assessed_today;
  for (const FeeBalance& row : assessed.rows)
    if (const FeeBalance* before = fee_balance_before(state, row); before && row.kind == FactKind::management_fee)
      assessed_today[row.investor] = row.accrued + row.charged - before->accrued;
  if (assessed_today.empty()) return;
  for (auto& [serial, booking] : state.bookings.kept) {
    if (booking.reversed_by || booking.sent || booking.at > assessed.effective_at) continue;
    std::map<InvestorId, Money> equities = equity_from(state, booking);
    for (const auto& [scope, fee] : booking.fees)  // a provider's share lowers the base even before it is charged
      if (scope.kind != FactKind::provider_share) equities[scope.investor] -= fee.charged;
    for (const auto& [investor, equity] : equities) {
      const FeeBalance* balance = fee_balance_before(state, {investor, FactKind::management_fee, {}, {}, {}});
      if (!balance || balance->rate == Ratio{} || equity == Money{}) continue;
      booked_fee(state.bookings, booking, *balance).accrued +=
          std::min(one_day_of(equity, balance->rate, 365), assessed_today[investor]);
    }
  }
}

// The first high-water mark is the equity of its moment, which includes the bookings before it.
void note_first_marks(TreasuryState& state, const FeesAssessed& assessed) {
  std::map<InvestorId, const FeeBalance*> first;
  for (const FeeBalance& row : assessed.rows)
    if (row.kind == FactKind::performance_fee && !fee_balance_before(state, row)) first[row.investor] = &row;
  for (auto& [serial, booking] : state.bookings.kept) {
    if (first.empty() || booking.reversed_by || is_flow(booking.id.kind)) continue;
    for (const auto& [investor, equity] : equity_from(state, booking))
      if (first.contains(investor)) booked_fee(state.bookings, booking, *first.at(investor)).high_water_mark += equity;
  }
}

// The withdrawal that caused the assessment, or a new booking if it charges fees.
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

// A payment from a subscription lowers the high-water mark of its provider's share, and the repayment raises it again.
void note_fee_payments(TreasuryState& state, const CashAttributed& cash) {
  Booking* booking = booking_with_serial(state.bookings, state.bookings.assessing);
  for (const CashRow& row : cash.rows) {
    if (!booking || row.earned || row.cash >= Money{}) continue;
    booking->fees_paid[{row.investor, row.subscription}] -= row.cash;
    if (row.subscription.empty()) continue;
    const auto share = booking->fees.find({row.investor, FactKind::provider_share, state.book_of(row.subscription).source});
    if (share != booking->fees.end()) share->second.high_water_mark -= row.cash;
  }
}

void note_booking(TreasuryState& state, const FeesAssessed& assessed) {
  if (assessed.occasion == FeeOccasion::day_end) note_management_day(state, assessed);
  if (assessed.occasion == FeeOccasion::terms) note_first_marks(state, assessed);
  Booking* booking = assessed_booking(state.bookings, assessed);
  for (const FeeBalance& row : assessed.rows) {
    const FeeBalance* before = booking ? fee_balance_before(state, row) : nullptr;
    if (!before) continue;
    Money mark_change = row.high_water_mark - before->high_water_mark;
    if (is_flow(booking->id.kind) && row.kind == FactKind::performance_fee) mark_change -= booking->rows.begin()->second.amount;
    if (mark_change == Money{} && row.charged == Money{}) continue;
    BookedFee& fee = booked_fee(state.bookings, *booking, row);
    fee.high_water_mark += mark_change;
    fee.charged += row.charged;
  }
}

}  // namespace tally
