// Event handlers that maintain the treasury's register of recent bookings, with the data needed to reverse each one. Corporate
// actions and non-trade payments are bookings of the kind `fact`.
#include "actors/treasury/bookings/booking_folds.hpp"

#include <algorithm>
#include <ranges>

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/payouts/write_off.hpp"
#include "actors/rules/venue_operator.hpp"
#include "actors/treasury/bookings/booking_edits.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/bookings/opening_balances.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/facts/payment_currency.hpp"
#include "market/lots/conversion.hpp"

namespace tally {
namespace {

BookedRow& record_position_change(TreasuryState& state, Booking& booking, const CashOwnerKey& place, ProductId product,
                                  Quantity change, Time at) {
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

void record_price_before_booking(TreasuryState& state, Booking& booking, ProductId product) {
  const HeldMarket& market = state.markets[product];
  BookedMark mark{market.price, market.priced_at, market.marked_at};
  if (market.last_jump) {
    mark.jumped_at = market.last_jump->at;
    mark.jumped_from = market.last_jump->from;
    mark.jumped_to = market.last_jump->to;
  }
  booking.marks.try_emplace(product, mark);
}

Booking* mutable_opening_balance(BookingRegister& bookings, InvestorId investor) {
  const Booking* opening = current_opening_balance(bookings, investor);
  return opening ? find_mutable_booking(bookings, opening->id) : nullptr;
}

void record_imported_lots(TreasuryState& state, const PositionsConverted& event) {
  const ConvertedRow& row = event.rows.at(0);
  Booking* opening = mutable_opening_balance(state.bookings, row.investor);
  if (!opening) return;
  if (event.corrected_lot) {
    for (ImportedLot& imported : opening->lots)
      if (imported.name == *event.corrected_lot) imported.lot = event.lots.back();
    return;
  }
  record_position_change(state, *opening, {row.investor, row.subscription}, event.product, row.after - row.before,
                         event.effective_at)
      .amount += row.cash;
  for (std::size_t i = 0; i < event.lots.size(); ++i)
    opening->lots.push_back({imported_lot_name(event, i), row.subscription, event.product, event.lots[i]});
}

std::uint32_t approval_request_digest(const BookingHeld& held) {
  if (held.reverses) return reversal_digest(*held.reverses);
  if (held.instructions) return instruction_digest(*held.instructions);
  if (held.plan) return plan_digest(*held.plan);
  if (held.following) return plan_digest(*held.following);
  if (!held.deposits.empty()) return deposits_digest(held.deposits);
  if (held.opening) return opening_digest(held.opening->rows);
  if (held.write_off) return write_off_digest(held.write_off->investor, held.write_off->undo);
  return held.amendment ? amendment_digest(*held.amendment) : charge_digest(*held.charge);
}

void record_imported_cash(BookingRegister& bookings, const CashAttributed& cash) {
  for (const CashRow& row : cash.rows)
    if (Booking* opening = mutable_opening_balance(bookings, row.investor); opening && cash.currency.empty())
      booked_row(bookings, *opening, {row.investor, row.subscription}).converted += row.cash;
}

void restore_traded_at(HeldMarket& market, SubscriptionId subscription, const BookedRow& row) {
  const auto holder = market.holders.find(subscription);
  if (holder != market.holders.end() && row.quantity != Quantity{}) holder->second.traded_at = row.traded_before;
}

// An assignment that has changed a later split can still be undone, because its undo changes the split back.
void add_to_lost_fill(TreasuryState& state, const PositionsConverted& correction) {
  Booking* booking = booking_with_serial(state.bookings, state.bookings.count);
  if (!completes_lost_bookings(state.rules) || !booking || !assigns_lost_fill(*booking) || booking->reversed_by) return;
  for (const ConvertedRow& row : correction.rows)
    if (const auto assigned = booking->rows.find({row.investor, row.subscription});
        assigned != booking->rows.end() && assigned->second.product == correction.product && booking->at == correction.at)
      assigned->second.position_after += row.after - row.before;
}

}  // namespace

// The investor's latest opening balance. Null if it was reversed or is no longer in the register.
const Booking* current_opening_balance(const BookingRegister& bookings, InvestorId investor) {
  for (const auto& [serial, booking] : std::views::reverse(bookings.kept))
    if (booking.id.kind == BookingKind::opening && booking.rows.contains({investor, {}}))
      return booking.reversed_by ? nullptr : &booking;
  return nullptr;
}

void update_booking_register(TreasuryState& state, const InvestorOpened& opened) {
  if (Booking* opening = mutable_opening_balance(state.bookings, opened.investor))
    opening->high_water_mark = opened.balance.high_water_mark;
}

void update_booking_register(TreasuryState& state, const InvestorLedgerUpdated& moved) {
  const bool is_deposit = moved.reason == LedgerReason::deposit;
  if (moved.reverses || (!is_deposit && moved.reason != LedgerReason::withdrawal)) return;
  const BookingKind deposit = state.opening.contains(moved.investor) ? BookingKind::opening : BookingKind::deposit;
  const std::uint64_t transfer = is_deposit ? transfer_of_deposit_key(moved.key) : 0;
  if (is_deposit && moved.amount < Money{}) {  // the bank has reversed the deposit
    for (auto& [serial, booking] : state.bookings.kept)
      if (transfer != 0 && booking.transfer == transfer) booking.reversed_by = moved.key;
    return;
  }
  Booking& booking = add_booking(state.bookings, {is_deposit ? deposit : BookingKind::withdrawal}, moved.key, moved.at);
  booked_row(state.bookings, booking, {moved.investor, {}}).amount = moved.amount;
  booking.transfer = transfer;
  booking.value_at = moved.value_at;
  if (const auto index = state.account_index.find(moved.investor); is_deposit && index != state.account_index.end()) {
    const InvestorAccount& account = state.accounts[index->second];
    booking.overdraft = std::max(-unallotted_cash(state, account) - account.payable, Money{});
  }
  if (moved.rebooked && !is_deposit)
    for (const auto& [serial, earlier] : state.bookings.kept) {
      if (earlier.reversed_by != rebooking_key(moved.key)) continue;
      booking.sent = earlier.sent;
      if (!lists_pending_transfers(state.rules)) continue;
      booking.transfer = earlier.transfer;
      booking.pending = earlier.pending;
    }
  if (!is_deposit && state.fees.balances.contains(moved.investor))
    state.bookings.unassessed[moved.investor] = state.bookings.count;
}

void update_booking_register(TreasuryState& state, const DriftDetected& found) {
  if (found.kind == DriftKind::target_residual) return;
  state.bookings.open_drifts[found.drift] = {found.kind,   found.product,
                                             found.amount, found.currency,
                                             found.cause,  found.origin.value_or(DriftOrigin{0, found.at, found.at, {}, {}, {}})};
}

// If a drift (reconciliation break) is assigned to several subscriptions, the first event supersedes it and carries the command's
// key. One event per share follows, without a key.
void update_booking_register(TreasuryState& state, const DriftResolved& resolved) {
  BookingRegister& bookings = state.bookings;
  auto open = bookings.open_drifts.extract(resolved.drift);
  if (!open || resolved.reverses != 0) return;
  const bool is_assigned = resolved.resolution == DriftResolution::assigned;
  if (is_assigned && !resolved.investor) return;  // rules version 1 did not record the investor
  Booking* booking = booking_with_serial(bookings, bookings.count);
  if (!resolved.key.empty()) {
    booking = &add_booking(bookings, {BookingKind::drift, resolved.drift}, resolved.key, resolved.at);
    booking->drift = std::move(open.mapped());
  }
  if (!is_assigned || !booking || !booking->drift) return;
  DriftAssignment& drift = *booking->drift;
  const CashOwnerKey place{*resolved.investor, resolved.subscription.value_or(SubscriptionId{})};
  if (drift.shares.empty()) drift.first_share = resolved.drift;
  drift.shares.push_back({place.first, place.second, resolved.quantity, resolved.amount});
  drift.price = resolved.price;
  drift.cash_currency = booking->currency = resolved.cash_currency;
  if (resolved.kind == DriftKind::cash)
    booked_row(bookings, *booking, place).amount += resolved.amount;
  else
    record_position_change(state, *booking, place, resolved.product, resolved.quantity, resolved.trade_time()).amount -=
        notional(resolved.price, resolved.quantity, multiplier_of(resolved));
}

// Funding payments and fill fees are skipped, because they are so frequent that they would evict all other bookings. They can
// still be reversed through the fact register.
void update_booking_register(TreasuryState& state, const FactRecorded& recorded) {
  const BookingId id{BookingKind::fact, recorded.number};
  if (recorded.status == FactStatus::reversed) {
    if (Booking* booking = find_mutable_booking(state.bookings, id)) booking->reversed_by = recorded.key;
    return;
  }
  const auto existing = state.facts.records.find(recorded.number);
  const FactStatus before = existing == state.facts.records.end() ? FactStatus::scheduled : existing->second.status;
  const FactKind kind = recorded.fact->kind;
  if (recorded.status == FactStatus::scheduled || before == FactStatus::booked || before == FactStatus::confirmed) return;
  if (kind == FactKind::funding || (kind == FactKind::broker_fee && (recorded.by.empty() || recorded.by == venue_as_operator)))
    return;
  add_booking(state.bookings, id, recorded.key, recorded.at).currency = cash_currency(state, *recorded.fact);
}

void update_booking_register(TreasuryState& state, const CashAttributed& cash) {
  if (is_fee(cash.kind)) return note_fee_payments(state, cash);
  if (cash.kind == FactKind::conversion) return record_imported_cash(state.bookings, cash);
  const bool ends_day = state.day_end == cash.effective_at || state.waiting.ends.contains(cash.effective_at);
  if (cash.fact == 0 && cash.kind == FactKind::interest && cash.currency.empty() && ends_day && !state.facts.accrued.began)
    note_interest_day(state, cash.effective_at);
  Booking* booking = find_mutable_booking(state.bookings, {BookingKind::fact, cash.fact});
  if (!booking || booking->reversed_by) return;
  for (const CashRow& row : cash.rows)
    booked_row(state.bookings, *booking, {row.investor, row.subscription}).amount += row.amount();
}

void update_booking_register(TreasuryState& state, const PositionsConverted& event) {
  if (event.kind == FactKind::opening_balance) return record_imported_lots(state, event);
  Booking* booking = event.reversal ? nullptr : find_mutable_booking(state.bookings, {BookingKind::fact, event.fact});
  if (!booking) return;
  add_to_lost_fill(state, event);
  booking->currency = event.currency;
  record_price_before_booking(state, *booking, event.product);
  if (!event.into.empty()) record_price_before_booking(state, *booking, event.into);
  for (const ConvertedRow& row : event.rows) {
    BookedRow* paid = &record_position_change(state, *booking, {row.investor, row.subscription}, event.product,
                                              row.after - row.before, event.effective_at);
    if (!row.receiver.empty())
      paid =
          &record_position_change(state, *booking, {row.investor, row.receiver}, event.into, row.delivered, event.effective_at);
    paid->amount += row.cash + row.residual;
    paid->fee += row.fee;
  }
}

void update_booking_register(TreasuryState& state, const PositionsSettled& event) {
  Booking* booking = find_mutable_booking(state.bookings, {BookingKind::fact, event.fact});
  if (!booking) return;
  booking->currency = event.currency;
  record_price_before_booking(state, *booking, event.product);
  for (const SettledRow& row : event.rows) {
    BookedRow& paid = record_position_change(state, *booking, {row.investor, row.subscription}, event.product, row.quantity,
                                             event.effective_at);
    paid.amount += row.cash + row.residual;
    paid.fee += row.fee;
  }
}

void record_prices_after_booking(TreasuryState& state, std::uint64_t fact) {
  Booking* booking = find_mutable_booking(state.bookings, {BookingKind::fact, fact});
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
  Booking* booking = find_mutable_booking(state.bookings, {BookingKind::fact, reversal.fact});
  if (!booking || !booking->marks.contains(reversal.product)) return;
  const BookedMark& mark = booking->marks.at(reversal.product);
  if (market.priced_at == mark.priced_after && market.price == mark.price_after) {
    market.price = mark.price;
    market.priced_at = mark.priced_at;
    market.marked_at = mark.marked_at;
  }
  // After the reversal, a price jump is measured from the price before the booking, not from the price that the booking set.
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
}

void restore_holder(TreasuryState& state, const DriftResolved& reversal) {
  if (const Booking* booking = find_booking(state.bookings, {BookingKind::drift, reversal.reverses}))
    restore_traded_at(state.markets.at(reversal.product), *reversal.subscription,
                      booking->rows.at({*reversal.investor, *reversal.subscription}));
}

void Treasury::evolve(State& state, const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  update_pending_transfer(state, updated);
  update_plan_register(state, updated);
  if (const auto index = state.account_index.find(transfer.investor);
      transfer.kind == TransferKind::withdrawal && transfer.status <= TransferStatus::approved &&
      transfer.requested_by.text() == transfer.investor.text() && index != state.account_index.end())
    state.accounts[index->second].own_withdrawal = transfer.key;
  const BookingKind kind = transfer.is_recorded_deposit() ? BookingKind::deposit : BookingKind::withdrawal;
  if ((kind != BookingKind::deposit && transfer.kind != TransferKind::withdrawal) ||
      transfer.status < TransferStatus::collected || transfer.status > TransferStatus::confirmed)
    return;
  for (auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (booking.id.kind != kind || (booking.key != transfer.key && booking.transfer != transfer.number) ||
        !booking.rows.contains({transfer.investor, {}}))
      continue;
    booking.transfer = transfer.number;
    booking.pending = transfer.is_open();
    // A backdated withdrawal starts with the status `sent`, but may be a typing mistake until it is confirmed.
    if (kind == BookingKind::withdrawal && (transfer.status != TransferStatus::sent || !updated.by.empty()))
      booking.sent = transfer.status != TransferStatus::collected;
    return;
  }
}

void Treasury::evolve(State& state, const BookingReversed& reversed) {
  update_plan_register(state, reversed);
  if (Booking* booking = find_mutable_booking(state.bookings, reversed.booking)) booking->reversed_by = reversed.key;
  const std::uint64_t key = fingerprint_of(reversed.key.text());
  if (!state.bookings.keys.find(key)) state.bookings.keys.add(key, reversal_digest(reversed.booking));
}

void Treasury::evolve(State& state, const BooksAmended& amended) {
  if (amended.amount != Money{}) open_account(state, amended.investor);
  if (amended.high_water_mark)
    mutable_opening_balance(state.bookings, amended.investor)->high_water_mark = *amended.high_water_mark;
  const std::uint64_t key = fingerprint_of(amended.key.text());
  if (!state.bookings.keys.find(key)) state.bookings.keys.add(key, static_cast<std::uint32_t>(amended.digest));
}

void Treasury::evolve(State& state, const BookingHeld& held) {
  state.bookings.held.push_back(held);
  state.bookings.keys.add(fingerprint_of(held.key.text()), approval_request_digest(held));
}

void Treasury::evolve(State& state, const BookingReleased& released) {
  std::erase_if(state.bookings.held, [&](const BookingHeld& held) { return held.key == released.key; });
}

}  // namespace tally
