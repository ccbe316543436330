// Chooses the type and price of the order for a batch of intents, and handles the timeout of limit and stop entry orders.
#include "actors/netting_book/entry.hpp"

#include "market/boundary/possible.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/stalled_orders.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

using State = NettingBook::State;

const RuleId entry_given_up{Code::ENTRY_GIVEN_UP};

// Returns the entry terms that all intents on `side` share. Returns nullopt if they differ, or if any intent includes an exit.
std::optional<EntryTerms> common_entry(const State& state, const Batch& batch, Side side) {
  std::uint32_t common = 0;
  for (const Member& member : batch.members) {
    if (!on_side(member, side)) continue;
    if (member.entry == 0 || member.wish.close != Quantity{} || (common != 0 && common != member.entry)) return std::nullopt;
    common = member.entry;
  }
  return entry_at(state, common);
}

Price rounded_to_price_step(Price price, Price step, bool up) {
  const auto rest = price.units() % step.units();
  const Price below = Price::from_units(price.units() - rest - (rest < 0 ? step.units() : 0));
  return up && below != price ? below + step : below;
}

Price ticks(Price step, std::int64_t count) { return Price::from_units(step.units() * count); }

// Sets the order's limit and stop prices relative to the mark. Returns false if no valid price results.
bool set_entry_order_prices(const State& state, const EntryTerms& entry, NetOrderRequested& order) {
  const bool has_venue_tick = state.bounds && state.bounds->tick > Price{};
  const Price step = has_venue_tick ? state.bounds->tick : state.tick;
  if (state.mark == Price{} || step <= Price{}) return false;
  const bool buys = order.side == Side::buy;
  const auto offset_adversely = [&](Price from, std::int64_t count) { return from + ticks(step, buys ? count : -count); };
  if (has_stop(entry.type)) {
    order.stop = offset_adversely(rounded_to_price_step(state.mark, step, buys), entry.ticks);
    if (has_limit(entry.type)) order.limit = offset_adversely(order.stop, entry.limit_ticks);
  } else {
    order.limit = offset_adversely(rounded_to_price_step(state.mark, step, !buys), entry.ticks);
  }
  const auto is_valid_price = [&](Price at) { return boundary::may_trade_at(at, state.negative_prices); };
  return (!has_stop(entry.type) || is_valid_price(order.stop)) && (!has_limit(entry.type) || is_valid_price(order.limit));
}

}  // namespace

// Looks up entry terms by their 1-based index. Zero means a market entry.
std::optional<EntryTerms> entry_at(const State& state, std::uint32_t entry_index) {
  return entry_index == 0 ? std::nullopt : std::optional(state.entries.at(entry_index - 1));
}

void order(const State& state, const Batch& batch, Side side, std::int64_t lots, const Moment& moment, Output& out) {
  NetOrderRequested order{batch.id, side, quantity_of(lots, batch.lot)};
  const auto entry = common_entry(state, batch, side);
  // Other intents are waiting, so the order would be changed to a market order in this step. The broker session has no order to
  // change yet, so a market order is sent from the start.
  const bool must_use_market_order = entry && !entry->gives_up && !state.shared.waiting.empty();
  if (!entry || must_use_market_order || !set_entry_order_prices(state, *entry, order))
    return out(NetOrderRequested{batch.id, side, quantity_of(lots, batch.lot)});
  order.type = entry->type;
  order.time_in_force = entry->time_in_force;
  out(order);
  if (entry->patience_ms > 0)
    out(DeadlineSet{{NettingBook::kind, moment.self}, patience_deadline(batch.id), moment.now + entry->patience_ms * ns_per_ms});
}

// Whether a limit or stop entry must stop waiting, because it has timed out or other intents are queued behind it.
bool patience_ends(const State& state, const Batch& ordered) {
  return ordered.patient && (ordered.patience_over || (ordered.id.kind == BatchKind::shared && !state.shared.waiting.empty()));
}

// Cancels such an order or changes it to a market order, as its entry terms (`patient`) specify.
void end_patience(const Batch& ordered, Output& out) {
  if (ordered.patient->gives_up || (ordered.side == Side::buy && is_cash_bound(ordered)))  // a cash-bound buy needs a new quote
    out(CancelRequested{ordered.id});
  else
    out(OrderChangeRequested{ordered.id, OrderType::market, {}});
}

// The reason that subscriptions get for the unfilled part of an entry order that the book cancelled.
std::optional<GivenUp> given_up(const Batch& ended) {
  if (!ended.cancel_requested || !ended.patient) return std::nullopt;
  if (!ended.patience_over) return GivenUp{given_back::ask_again, "the order was withdrawn so that other intents can proceed"};
  return GivenUp{entry_given_up, "the entry order was not filled before its timeout"};
}

}  // namespace tally::netting
