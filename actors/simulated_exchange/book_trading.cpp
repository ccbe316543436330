#include "actors/simulated_exchange/book_trading.hpp"

#include <algorithm>

#include "actors/simulated_exchange/book.hpp"
#include "actors/simulated_exchange/halts.hpp"
#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/order_costs.hpp"
#include "actors/simulated_exchange/reports.hpp"

namespace tally {
namespace {

using Events = SimulatedExchange::Events;
using State = SimulatedExchangeState;

constexpr std::string_view arrival_prefix = "arrives/", cancel_prefix = "cancels/";

std::optional<ClientOrderId> order_after(std::string_view prefix, const DeadlineReached& reached) {
  if (!reached.name.starts_with(prefix)) return std::nullopt;
  return ClientOrderId(std::string_view(reached.name).substr(prefix.size()));
}

void set_deadline(std::string_view prefix, const VenueOrder& order, Time at, const Moment& moment, Out<Events>& out) {
  out(DeadlineSet{{SimulatedExchange::kind, moment.self}, std::string(prefix) + std::string(order.command.order.text()), at});
}

// The trades of one order in one decision.
class Trades {
 public:
  Trades(const State& state, const VenueOrder& order, Time at, Out<Events>& out)
      : state_(state), order_(order), product_(state.market(order.command.batch.product)->product), at_(at), out_(out),
        left_(order.leaves()), costs_(*state.settings, product_, &order) {}

  Quantity left() const { return left_; }
  Quantity lot() const { return product_.lot; }

  void add(Price price, Quantity quantity, bool maker) {
    const VenueConfigured& settings = *state_.settings;
    left_ -= quantity;
    VenueTrade trade;
    trade.quantity = quantity;
    trade.price = price;
    trade.fee = costs_.charge(price, quantity, maker);
    trade.cumulative = order_.command.quantity - left_;
    trade.at = at_;
    reports::send(settings, reports::trade_of(order_, order_.trades.size() + ++count_, trade), out_);
  }

  // Of what the other side offers, after the first `gone`; returns how much it was. Whoever rested trades at his limit.
  Quantity take_offers(const RecordedBook& book, const std::optional<Price>& limit, bool rested, Quantity gone) {
    const Quantity before = left_;
    for (const book::Offer& offer : book::offers(book, order_.command.side, limit, lot(), gone, left_))
      add(rested ? *limit : offer.price, offer.quantity, rested);
    return before - left_;
  }

 private:
  const State& state_;
  const VenueOrder& order_;
  const ProductDefined& product_;
  Time at_;
  Out<Events>& out_;
  Quantity left_;
  matching::OrderCosts costs_;
  std::size_t count_ = 0;
};

bool trades_now(const State& state, const RecordedBook& book, ProductId product, Time now) {
  return book.known && !halts::at(state.models_or_null(), product, now);
}

// What arrives takes what is offered.
void arrive(const State& state, const RecordedBook& book, const VenueOrder& order, Time now, Out<Events>& out) {
  const OrderCommanded& command = order.command;
  if (!trades_now(state, book, command.batch.product, now)) return;
  const auto limit = command.type == OrderType::limit ? std::optional(command.limit) : std::nullopt;
  Trades(state, order, now, out).take_offers(book, limit, false, {});
}

// What the market's newest message brings to the orders in the book, in order of arrival.
void trade_in_book(const State& state, ProductId product, Time now, Out<Events>& out) {
  const RecordedBook* book = state.book(product);
  if (!book || book->orders.empty() || !state.settings || !trades_now(state, *book, product, now)) return;
  Quantity bought, sold;  // of what is offered
  for (const BookOrder& present : book->orders) {
    Trades trades(state, state.orders.at(present.order), now, out);
    const Quantity due = std::min(book::whole_lots(present.queue.due, trades.lot()), trades.left());
    if (due > Quantity{}) trades.add(*present.limit, due, true);
    Quantity& gone = present.side == Side::buy ? bought : sold;
    gone += trades.take_offers(*book, present.limit, present.limit.has_value(), gone);
  }
}

}  // namespace

std::optional<ClientOrderId> arriving_order(const DeadlineReached& reached) { return order_after(arrival_prefix, reached); }

void enter_book(const State& state, const RecordedBook& book, const VenueOrder& order, const Moment& moment, Out<Events>& out) {
  if (arrives_at_once(order)) return arrive(state, book, order, moment.now, out);
  set_deadline(arrival_prefix, order, order.arrives_at, moment, out);
}

void await_cancel(const VenueOrder& order, const Moment& moment, Out<Events>& out) {
  set_deadline(cancel_prefix, order, *order.cancel_at, moment, out);
}

void SimulatedExchange::decide(const State& state, const DepthSnapshot& snapshot, const Moment& moment, Out<Events>& out) {
  trade_in_book(state, snapshot.product, moment.now, out);
}

void SimulatedExchange::decide(const State& state, const DepthUpdate& update, const Moment& moment, Out<Events>& out) {
  trade_in_book(state, update.product, moment.now, out);
}

void SimulatedExchange::decide(const State& state, const TradeTick& trade, const Moment& moment, Out<Events>& out) {
  trade_in_book(state, trade.product, moment.now, out);
}

void SimulatedExchange::decide(const State& state, const QuoteTick& quote, const Moment& moment, Out<Events>& out) {
  trade_in_book(state, quote.product, moment.now, out);
}

void SimulatedExchange::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  const auto arriving = arriving_order(reached), cancelled = order_after(cancel_prefix, reached);
  const auto it = arriving ? state.orders.find(*arriving) : cancelled ? state.orders.find(*cancelled) : state.orders.end();
  if (it == state.orders.end() || it->second.status != VenueOrderStatus::working) return;
  const VenueOrder& order = it->second;
  const RecordedBook* book = state.book(order.command.batch.product);
  if (cancelled)
    reports::send(*state.settings, reports::cancellation_of(order, order.filled, *order.cancel_at, "cancelled on request"), out);
  else if (book)
    arrive(state, *book, order, moment.now, out);
}

}  // namespace tally
