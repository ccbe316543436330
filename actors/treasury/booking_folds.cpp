#include "actors/treasury/booking_folds.hpp"

#include <algorithm>
#include <ranges>

#include "actors/transfers/transfer_keys.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

Booking* booking_with_serial(BookingRegister& bookings, std::uint64_t serial) {
  const auto found = bookings.kept.find(serial);
  return found == bookings.kept.end() ? nullptr : &found->second;
}

Booking* kept_booking(BookingRegister& bookings, BookingId id) {
  const Booking* found = find_booking(bookings, id);
  return found ? &bookings.kept.at(bookings.serials.at(found->id)) : nullptr;
}

void drop_booking(BookingRegister& bookings, std::uint64_t serial) {
  const Booking& booking = bookings.kept.at(serial);
  bookings.rows -= booking.rows.size() + booking.fees.size();
  bookings.serials.erase(booking.id);
  bookings.kept.erase(serial);
}

// A clock of bars is at zero until the first bar, so such a booking is as old as the first one that has a date.
bool holds_too_much(const BookingRegister& bookings, Time now) {
  if (bookings.kept.size() >= bookings_kept_max || bookings.rows > booking_rows_max) return true;
  if (now.ns < ns_per_day) return false;
  const auto dated = std::ranges::find_if(bookings.kept, [](const auto& kept) { return kept.second.at.ns >= ns_per_day; });
  return dated != bookings.kept.end() && now - dated->second.at > booking_age_max_ns;
}

// A number of zero stands for the next one of its kind.
Booking& add_booking(BookingRegister& bookings, BookingId id, IdempotencyKey key, Time at) {
  while (holds_too_much(bookings, at)) drop_booking(bookings, bookings.kept.begin()->first);
  std::uint64_t& newest = bookings.newest[id.kind];
  if (id.number == 0) id.number = newest + 1;
  newest = std::max(newest, id.number);
  if (const auto known = bookings.serials.find(id); known != bookings.serials.end()) drop_booking(bookings, known->second);
  bookings.serials[id] = ++bookings.count;
  return bookings.kept[bookings.count] = Booking{id, key, at};
}

BookedRow& booked_row(BookingRegister& bookings, Booking& booking, const CashPlace& place) {
  const auto [row, is_new] = booking.rows.try_emplace(place, BookedRow{place.first});
  if (is_new) ++bookings.rows;
  return row->second;
}

BookedFee& booked_fee(BookingRegister& bookings, Booking& booking, const FeeBalance& balance) {
  const auto [fee, is_new] =
      booking.fees.try_emplace({balance.investor, balance.kind, balance.source}, BookedFee{balance.recipient, balance.rate});
  if (is_new) ++bookings.rows;
  return fee->second;
}

BookedRow& note_position_row(TreasuryState& state, Booking& booking, const CashPlace& place, ProductId product, Quantity change,
                             Time at) {
  const HeldMarket& market = state.markets[product];
  const auto found = market.holders.find(place.second);
  const ProductHolder holder = found == market.holders.end() ? ProductHolder{} : found->second;
  BookedRow& row = booked_row(state.bookings, booking, place);
  if (row.product.empty()) {
    row.product = product;
    row.position_after = holder.position;
    row.traded_before = row.traded_after = holder.traded_at;
  }
  row.quantity += change;
  if (change == Quantity{} || !market.terms.base_currency.empty()) return row;
  row.position_after += change;
  if (row.traded_after == holder.traded_at) row.traded_after = std::max({holder.traded_at, at, market.marked_at});
  return row;
}

void note_mark_before(TreasuryState& state, Booking& booking, ProductId product) {
  const HeldMarket& market = state.markets[product];
  BookedMark mark{market.price, market.priced_at, market.marked_at};
  if (market.last_jump) {
    mark.jumped_at = market.last_jump->at;
    mark.jumped_from = market.last_jump->from;
    mark.jumped_to = market.last_jump->to;
  }
  booking.marks.try_emplace(product, mark);
}

// A fact that is booked again after its reversal follows the bookings in between.
Booking* position_booking(TreasuryState& state, std::uint64_t fact, Time at) {
  Booking* booking = kept_booking(state.bookings, {BookingKind::fact, fact});
  if (!booking || !booking->rows.empty() || booking == &state.bookings.kept.rbegin()->second) return booking;
  return &add_booking(state.bookings, booking->id, booking->key, at);
}

// The investor's newest opening balance, unless it was reversed.
Booking* opening_of(BookingRegister& bookings, InvestorId investor) {
  for (auto& [serial, booking] : std::views::reverse(bookings.kept))
    if (booking.id.kind == BookingKind::opening && booking.rows.contains({investor, {}}))
      return booking.reversed_by ? nullptr : &booking;
  return nullptr;
}

void note_opening_lots(TreasuryState& state, const PositionsConverted& event) {
  for (const ConvertedRow& row : event.rows)
    if (Booking* opening = opening_of(state.bookings, row.investor))
      note_position_row(state, *opening, {row.investor, row.subscription}, event.product, row.after - row.before,
                        event.effective_at)
          .amount += row.cash;
}

void note_opening_cash(BookingRegister& bookings, const CashAttributed& cash) {
  for (const CashRow& row : cash.rows)
    if (Booking* opening = opening_of(bookings, row.investor); opening && cash.currency.empty())
      booked_row(bookings, *opening, {row.investor, row.subscription}).converted += row.cash;
}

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

void restore_traded_at(HeldMarket& market, SubscriptionId subscription, const BookedRow& row) {
  const auto holder = market.holders.find(subscription);
  if (holder != market.holders.end() && row.quantity != Quantity{}) holder->second.traded_at = row.traded_before;
}

}  // namespace

const Booking* find_booking(const BookingRegister& bookings, BookingId id) {
  if (const auto serial = bookings.serials.find(id); serial != bookings.serials.end()) return &bookings.kept.at(serial->second);
  if (id.kind != BookingKind::drift) return nullptr;
  for (const auto& [serial, booking] : bookings.kept)
    if (booking.drift && id.number >= booking.drift->first_share &&
        id.number - booking.drift->first_share < booking.drift->shares.size())
      return &booking;
  return nullptr;
}

std::map<InvestorId, Money> equity_from(const TreasuryState& state, const Booking& booking) {
  std::map<InvestorId, Money> equities;
  const auto fact =
      booking.id.kind == BookingKind::fact ? state.facts.records.find(booking.id.number) : state.facts.records.end();
  const bool is_split = fact != state.facts.records.end() && fact->second.fact.kind == FactKind::split;
  for (const auto& [place, row] : booking.rows) {
    Money value = row.amount;
    if (!row.product.empty()) {
      const HeldMarket& market = state.markets.at(row.product);
      const auto mark = booking.marks.find(row.product);
      // Without the booking, a price that it set would be the one before.
      const bool set_price = mark != booking.marks.end() && mark->second.price && market.priced_at == mark->second.priced_after;
      if (set_price && is_split && mark->second.price != market.price) continue;
      value +=
          market_value(market, row.position_after) - notional(set_price ? *mark->second.price : market.price.value_or(Price{}),
                                                              row.position_after - row.quantity, market.multiplier);
    }
    equities[row.investor] += booking.currency.empty() ? value : in_account_currency(value, rate_of(state, booking.currency));
  }
  return equities;
}

std::string booking_name(BookingId id) { return std::string(shape::enumerator_name(id.kind)) + ' ' + std::to_string(id.number); }

std::uint32_t reversal_digest(BookingId id) { return static_cast<std::uint32_t>(fingerprint_of(booking_name(id))); }

// The retry of a charge without a date gets later times.
std::uint32_t charge_digest(AccountFact charge) {
  charge.effective_at = {};
  charge.period_from.reset();
  return static_cast<std::uint32_t>(digest_of(charge));
}

void note_booking(TreasuryState& state, const InvestorLedgerUpdated& moved) {
  const bool is_deposit = moved.reason == LedgerReason::deposit;
  if (moved.reverses || (!is_deposit && moved.reason != LedgerReason::withdrawal)) return;
  const BookingKind deposit = state.opening.contains(moved.investor) ? BookingKind::opening : BookingKind::deposit;
  const std::uint64_t transfer = is_deposit ? transfer_of_deposit_key(moved.key) : 0;
  if (is_deposit && moved.amount < Money{}) {  // the bank has taken it back
    for (auto& [serial, booking] : state.bookings.kept)
      if (transfer != 0 && booking.transfer == transfer) booking.reversed_by = moved.key;
    return;
  }
  Booking& booking = add_booking(state.bookings, {is_deposit ? deposit : BookingKind::withdrawal}, moved.key, moved.at);
  booked_row(state.bookings, booking, {moved.investor, {}}).amount = moved.amount;
  booking.transfer = transfer;
  if (!is_deposit && state.fees.balances.contains(moved.investor))
    state.bookings.unassessed[moved.investor] = state.bookings.count;
}

void note_booking(TreasuryState& state, const DriftDetected& found) {
  if (found.kind == DriftKind::target_residual) return;
  state.bookings.open_drifts[found.drift] = {found.kind,   found.product,
                                             found.amount, found.currency,
                                             found.cause,  found.origin.value_or(DriftOrigin{0, found.at, found.at, {}, {}, {}})};
}

// A drift that several subscriptions take is superseded under the command's key, and its shares follow under the same key.
void note_booking(TreasuryState& state, const DriftResolved& resolved) {
  BookingRegister& bookings = state.bookings;
  auto open = bookings.open_drifts.extract(resolved.drift);
  if (!open || resolved.key.empty() || resolved.reverses != 0) return;
  const bool is_assigned = resolved.resolution == DriftResolution::assigned;
  if (is_assigned && !resolved.investor) return;  // rules 1 did not record the investor
  Booking* booking = booking_with_serial(bookings, bookings.count);
  if (!booking || !booking->drift || booking->key != resolved.key || booking->at != resolved.at) {
    booking = &add_booking(bookings, {BookingKind::drift, resolved.drift}, resolved.key, resolved.at);
    booking->drift = std::move(open.mapped());
  }
  if (!is_assigned) return;
  DriftAssignment& drift = *booking->drift;
  const CashPlace place{*resolved.investor, resolved.subscription.value_or(SubscriptionId{})};
  if (drift.shares.empty()) drift.first_share = resolved.drift;
  drift.shares.push_back({place.first, place.second, resolved.quantity, resolved.amount});
  drift.price = resolved.price;
  drift.cash_currency = booking->currency = resolved.cash_currency;
  if (resolved.kind == DriftKind::cash)
    booked_row(bookings, *booking, place).amount += resolved.amount;
  else
    note_position_row(state, *booking, place, resolved.product, resolved.quantity, resolved.at).amount -=
        notional(resolved.price, resolved.quantity, multiplier_of(resolved));
}

// Funding and the fees of fills are so frequent that they would displace everything else. The fact register can reverse them.
void note_booking(TreasuryState& state, const FactRecorded& recorded) {
  const BookingId id{BookingKind::fact, recorded.number};
  if (recorded.status == FactStatus::reversed) {
    if (Booking* booking = kept_booking(state.bookings, id)) booking->reversed_by = recorded.key;
    return;
  }
  const auto known = state.facts.records.find(recorded.number);
  const FactStatus before = known == state.facts.records.end() ? FactStatus::scheduled : known->second.status;
  const FactKind kind = recorded.fact->kind;
  if (recorded.status == FactStatus::scheduled || before == FactStatus::booked || before == FactStatus::confirmed) return;
  if (kind == FactKind::funding || (kind == FactKind::broker_fee && recorded.by.empty())) return;
  add_booking(state.bookings, id, recorded.key, recorded.at).currency = recorded.fact->currency;
}

void note_booking(TreasuryState& state, const CashAttributed& cash) {
  if (is_fee(cash.kind)) return note_fee_payments(state, cash);
  if (cash.kind == FactKind::conversion) return note_opening_cash(state.bookings, cash);
  const bool ends_day = state.day_end == cash.effective_at || state.waiting.ends.contains(cash.effective_at);
  if (cash.fact == 0 && cash.kind == FactKind::interest && cash.currency.empty() && ends_day)
    note_interest_day(state, cash.effective_at);
  Booking* booking = kept_booking(state.bookings, {BookingKind::fact, cash.fact});
  if (!booking || booking->reversed_by) return;
  for (const CashRow& row : cash.rows)
    booked_row(state.bookings, *booking, {row.investor, row.subscription}).amount += row.amount();
}

void note_booking(TreasuryState& state, const PositionsConverted& event) {
  if (event.kind == FactKind::opening_balance) return note_opening_lots(state, event);
  Booking* booking = event.reversal ? nullptr : position_booking(state, event.fact, event.at);
  if (!booking) return;
  booking->currency = event.currency;
  note_mark_before(state, *booking, event.product);
  if (!event.into.empty()) note_mark_before(state, *booking, event.into);
  for (const ConvertedRow& row : event.rows) {
    BookedRow* paid = &note_position_row(state, *booking, {row.investor, row.subscription}, event.product, row.after - row.before,
                                         event.effective_at);
    if (!row.receiver.empty())
      paid = &note_position_row(state, *booking, {row.investor, row.receiver}, event.into, row.delivered, event.effective_at);
    paid->amount += row.cash + row.residual;
    paid->fee += row.fee;
  }
}

void note_booking(TreasuryState& state, const PositionsSettled& event) {
  Booking* booking = position_booking(state, event.fact, event.at);
  if (!booking) return;
  booking->currency = event.currency;
  note_mark_before(state, *booking, event.product);
  for (const SettledRow& row : event.rows) {
    BookedRow& paid =
        note_position_row(state, *booking, {row.investor, row.subscription}, event.product, row.quantity, event.effective_at);
    paid.amount += row.cash + row.residual;
    paid.fee += row.fee;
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

void note_marks_after(TreasuryState& state, std::uint64_t fact) {
  Booking* booking = kept_booking(state.bookings, {BookingKind::fact, fact});
  if (!booking) return;
  for (auto& [product, mark] : booking->marks) {
    if (mark.price_after) continue;
    mark.price_after = state.markets.at(product).price;
    mark.priced_after = state.markets.at(product).priced_at;
  }
}

void restore_market(TreasuryState& state, const PositionsConverted& reversal) {
  HeldMarket& market = state.markets.at(reversal.product);
  market.ended = false;
  Booking* booking = kept_booking(state.bookings, {BookingKind::fact, reversal.fact});
  if (!booking || !booking->marks.contains(reversal.product)) return;
  const BookedMark mark = booking->marks.extract(reversal.product).mapped();
  if (market.priced_at == mark.priced_after && market.price == mark.price_after) {
    market.price = mark.price;
    market.priced_at = mark.priced_at;
    market.marked_at = mark.marked_at;
  }
  // A jump from the price that the booking set is really one from the price before it.
  std::optional<PriceJump> jump;
  if (mark.jumped_at) jump = PriceJump{mark.jumped_from, mark.jumped_to, *mark.jumped_at};
  if (mark.price && market.price && mark.price != mark.price_after && !market.terms.contract &&
      is_price_jump(*mark.price, *market.price, state.price_jump_factor))
    jump = PriceJump{*mark.price, *market.price, market.last_jump ? market.last_jump->at : market.priced_at};
  if (jump || (market.last_jump && mark.price != mark.price_after && market.last_jump->from == mark.price_after))
    market.last_jump = jump;
  state.unverified = BrokerDoubt{reversal.at, 0};
  for (const auto& [place, row] : booking->rows)
    if (row.product == reversal.product) restore_traded_at(market, place.second, row);
  state.bookings.rows -= std::erase_if(booking->rows, [&](const auto& row) { return row.second.product == reversal.product; });
}

void restore_holder(TreasuryState& state, const DriftResolved& reversal) {
  if (const Booking* booking = find_booking(state.bookings, {BookingKind::drift, reversal.reverses}))
    restore_traded_at(state.markets.at(reversal.product), *reversal.subscription,
                      booking->rows.at({*reversal.investor, *reversal.subscription}));
}

void Treasury::evolve(State& state, const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  if (transfer.kind != TransferKind::withdrawal || transfer.status < TransferStatus::collected ||
      transfer.status > TransferStatus::confirmed)
    return;
  for (auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (booking.id.kind != BookingKind::withdrawal || booking.key != transfer.key ||
        !booking.rows.contains({transfer.investor, {}}))
      continue;
    booking.transfer = transfer.number;
    booking.sent = transfer.status != TransferStatus::collected;
    return;
  }
}

void Treasury::evolve(State& state, const BookingReversed& reversed) {
  if (Booking* booking = kept_booking(state.bookings, reversed.booking)) booking->reversed_by = reversed.key;
  const std::uint64_t key = fingerprint_of(reversed.key.text());
  if (!state.bookings.keys.find(key)) state.bookings.keys.add(key, reversal_digest(reversed.booking));
}

void Treasury::evolve(State& state, const BookingHeld& held) {
  state.bookings.held.push_back(held);
  state.bookings.keys.add(fingerprint_of(held.key.text()),
                          held.reverses ? reversal_digest(*held.reverses) : charge_digest(*held.charge));
}

void Treasury::evolve(State& state, const BookingReleased& released) {
  std::erase_if(state.bookings.held, [&](const BookingHeld& held) { return held.key == released.key; });
}

}  // namespace tally
