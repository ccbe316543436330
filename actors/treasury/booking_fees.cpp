// The fees and the interest that each booking has caused.
#include <algorithm>
#include <ranges>

#include "actors/proportion.hpp"
#include "actors/treasury/booking_edits.hpp"
#include "actors/treasury/booking_folds.hpp"
#include "actors/treasury/calendar.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

constexpr std::size_t gain_parts_max = 4'000;  // of one period's end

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

Money fee_on_gain(Money gain, Ratio rate, Money unit) {
  return whole_units(scaled(std::max(gain, Money{}), rate, Ratio::whole(1), Rounding::down), unit).whole;
}

// The part of a provider's accrued share that stems from the booking.
Money provider_share_from(const TreasuryState& state, const Booking& booking, const FeeBalance& share) {
  Booking followed{booking.id, {}, booking.at, booking.currency, {}, booking.marks};
  Money gain = -share.high_water_mark;
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(share.investor)].subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    if (book.source != share.source) continue;
    gain += equity(stake_of(state, book), mark_of(state, book));
    for (const auto& [place, payable] : state.fees.balances.at(share.investor).payables)
      if (place.second == subscription) gain += payable;
    if (const auto row = booking.rows.find({share.investor, subscription}); row != booking.rows.end()) followed.rows.insert(*row);
  }
  const Money caused = equity_from(state, followed)[share.investor];
  return fee_on_gain(gain, share.rate, state.minimum_unit) - fee_on_gain(gain - caused, share.rate, state.minimum_unit);
}

// The booking's part of the equity on which the manager's fees are computed.
std::map<InvestorId, Money> managed_equity_from(const TreasuryState& state, const Booking& booking) {
  std::map<InvestorId, Money> equities = equity_from(state, booking);
  for (auto& [investor, amount] : equities) {
    const auto fees = state.fees.balances.find(investor);
    if (fees == state.fees.balances.end() || is_flow(booking.id.kind)) continue;
    for (const FeeLine& line : fees->second.lines)
      if (line.balance.kind == FactKind::provider_share) amount -= provider_share_from(state, booking, line.balance);
  }
  return equities;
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
    std::map<InvestorId, Money> equities = managed_equity_from(state, booking);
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

// The newest bookings come first, because they are the most likely to be reversed.
void note_gain_parts(TreasuryState& state, Booking& charge, Time period_end) {
  for (const auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (booking.id == charge.id || booking.id.kind == BookingKind::opening) continue;
    if (booking.reversed_by || booking.sent || booking.at > period_end) continue;
    std::map<InvestorId, Money> gains = managed_equity_from(state, booking);
    if (is_flow(booking.id.kind)) gains.begin()->second = {};
    for (const auto& [scope, fee] : booking.fees) gains[scope.investor] -= fee.accrued;
    if (charge.gain_parts.size() + gains.size() > gain_parts_max) break;
    for (const auto& [investor, gain] : gains)
      if (charge.fees.contains({investor, FactKind::performance_fee, {}})) charge.gain_parts[{booking.id, investor}] = gain;
  }
  state.bookings.rows += charge.gain_parts.size();
}

BookedFee& fee_like(Booking& booking, const FeeScope& scope, const BookedFee& model) {
  return booking.fees.try_emplace(scope, BookedFee{model.recipient, model.rate}).first->second;
}

// Computes one investor's performance fee in `charged` again without `gain_part`, and moves the difference to the booking.
void move_performance_fee(std::map<FeeScope, BookedFee>& charged, Booking& booking, InvestorId investor, Money gain_part,
                          Money unit) {
  const FeeScope scope{investor, FactKind::performance_fee, {}};
  BookedFee& fee = charged.at(scope);
  if (fee.charged <= Money{}) return;
  BookedFee& caused = fee_like(booking, scope, fee);
  const Money gain = fee.high_water_mark + fee.charged - gain_part + caused.high_water_mark + caused.charged;
  const Money amount = fee_on_gain(gain, fee.rate, unit);
  const Money mark = amount == Money{} ? Money{} : gain - amount;
  const Money excess = fee.charged - amount;
  // The excess has lowered the base of the management fee since.
  if (const auto daily = charged.find({investor, FactKind::management_fee, {}}); daily != charged.end()) {
    const Money size =
        proportion_of(abs(daily->second.accrued), abs(excess).units(), (fee.charged + daily->second.charged).units());
    const Money saved = excess < Money{} ? -size : size;
    daily->second.accrued += saved;
    fee_like(booking, daily->first, daily->second).accrued -= saved;
  }
  caused.charged += excess;
  caused.high_water_mark += fee.high_water_mark - mark;
  fee.charged = amount;
  fee.high_water_mark = mark;
}

}  // namespace

RestatedFees restate_later_fees(const TreasuryState& state, const Booking& booking) {
  RestatedFees restated{booking};
  for (const auto& [serial, charge] : state.bookings.kept) {
    if (charge.reversed_by) continue;
    for (const auto& [cause, gain] : charge.gain_parts) {
      if (cause.first != booking.id) continue;
      auto& fees = restated.charges.try_emplace(charge.id, charge.fees).first->second;
      move_performance_fee(fees, restated.booking, cause.second, gain, state.minimum_unit);
    }
    for (const auto& [place, paid] : charge.fees_paid)
      if (charge.gain_parts.contains({booking.id, place.first})) restated.booking.fees_paid[place] += paid;
  }
  return restated;
}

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
  const Time end = assessed.effective_at;
  if (booking && assessed.occasion == FeeOccasion::day_end && month_number(state, end) != month_number(state, end + -1))
    note_gain_parts(state, *booking, end);
}

}  // namespace tally
