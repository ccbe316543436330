// Reverses the position changes of a booked corporate action (a fact). This is refused if a later trade or booking has changed
// the same positions.
#include "actors/treasury/facts/position_reversal.hpp"

#include <algorithm>
#include <ranges>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

bool involves_position(const BookedRow& row) {
  return !row.product.empty() && (row.quantity != Quantity{} || row.position_after != Quantity{});
}

bool changes_same_positions(const Booking& later, const Booking& booking) {
  const auto same_product = [&](const auto& mark) { return later.marks.contains(mark.first); };
  const auto same_position = [&](const auto& row) {
    const auto earlier_row = booking.rows.find(row.first);
    return earlier_row != booking.rows.end() && involves_position(earlier_row->second) &&
           earlier_row->second.product == row.second.product;
  };
  return !later.reversed_by &&
         (std::ranges::any_of(booking.marks, same_product) || std::ranges::any_of(later.rows, same_position));
}

}  // namespace

FactRefusal reverse_first(BookingId later, const std::string& why) {
  const std::string name = booking_name(later);
  return {Code::LATER_BOOKING, name + ' ' + why + ". Reverse it first with `tally undo " + name + '`'};
}

std::optional<FactRefusal> check_positions_unchanged(const TreasuryState& state, const Booking& booking) {
  for (const auto& [serial, later] : std::views::reverse(state.bookings.kept)) {
    if (later.id == booking.id) break;
    if (changes_same_positions(later, booking)) return reverse_first(later.id, "has changed the same positions since");
  }
  for (const auto& [holder_key, row] : booking.rows) {
    if (!involves_position(row)) continue;
    const std::string name(holder_key.second.text());
    const HeldMarket& market = state.markets.at(row.product);
    if (state.book_of(holder_key.second).product != row.product && market.terms.base_currency.empty())
      return FactRefusal{Code::TRADED_SINCE, "subscription " + name + " has moved to another product since " +
                                                 booking_name(booking.id) + ". Correct a settlement price by booking it again"};
    const ProductHolder& holder = market.holders.at(holder_key.second);
    if (holder.position != row.position_after || holder.traded_at != row.traded_after)
      return FactRefusal{Code::TRADED_SINCE, "subscription " + name + " has traded " + std::string(row.product.text()) +
                                                 " since " + booking_name(booking.id) +
                                                 ", so its position cannot be restored. Assign any "
                                                 "difference to the broker as a drift (see `tally drift list`)"};
  }
  return std::nullopt;
}

std::optional<FactRefusal> check_position_reversal(const TreasuryState& state, std::uint64_t number) {
  const Booking* booking = find_booking(state.bookings, {BookingKind::fact, number});
  const AccountFact& fact = state.facts.records.at(number).fact;
  if (fact.kind == FactKind::broker_fee && (!booking || fact.into == fact.product))
    return FactRefusal{Code::FACT_IRREVERSIBLE, "fact " + std::to_string(number) +
                                                    " is a fee that the broker took in kind. Assign any difference as a drift"};
  if (!booking)
    return FactRefusal{Code::FACT_TOO_OLD,
                       "fact " + std::to_string(number) + " is too old to be reversed. Assign any difference as a drift"};
  return check_positions_unchanged(state, *booking);
}

void emit_position_reversal(const TreasuryState& state, std::uint64_t number, TreasuryDraft& draft) {
  const Booking& booking = *find_booking(state.bookings, {BookingKind::fact, number});
  const AccountFact& fact = state.facts.records.at(number).fact;
  for (const auto& [product, mark] : booking.marks) {
    const HeldMarket& market = state.markets.at(product);
    PositionsConverted event;
    event.sequence = draft.next_sequence();
    event.fact = number;
    event.kind = fact.kind;
    event.product = product;
    event.currency = booking.currency;
    if (fact.kind == FactKind::split) std::tie(event.new_shares, event.old_shares) = std::pair(fact.old_shares, fact.new_shares);
    event.effective_at = fact.effective_at;
    event.at = draft.now();
    const bool has_newer_price = market.priced_at != mark.priced_after || market.price != mark.price_after;
    event.mark = (has_newer_price ? market.price : mark.price).value_or(Price{});
    event.price = is_settlement(fact.kind) ? fact.price.value_or(Price{}) : event.mark;
    event.reversal = true;
    event.ends_dust = fact.kind == FactKind::split;
    for (const auto& [holder_key, row] : booking.rows) {
      if (row.product != product || (state.book_of(holder_key.second).product != product && row.amount == Money{})) continue;
      const Quantity position = market.holders.at(holder_key.second).position;
      const WholeUnits cash = whole_units(-row.amount, market.terms.minimum_unit);
      event.rows.push_back(
          {holder_key.first, holder_key.second, position, position - row.quantity, {}, {}, cash.whole, cash.residual, -row.fee});
      event.broker_cash -= row.amount;
    }
    draft(std::move(event));
  }
  draft.may_cause_shortfall = true;
}

}  // namespace tally
