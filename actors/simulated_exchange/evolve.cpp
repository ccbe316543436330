// How the simulated exchange records: its inputs, then its own events.
#include <algorithm>
#include <utility>

#include "actors/rules/old_journals.hpp"
#include "actors/simulated_exchange/open_bar.hpp"
#include "market/boundary/possible.hpp"
#include "actors/simulated_exchange/bar_path.hpp"
#include "actors/simulated_exchange/book.hpp"
#include "actors/simulated_exchange/book_trading.hpp"
#include "actors/simulated_exchange/halts.hpp"
#include "actors/simulated_exchange/latency.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"
#include "actors/simulated_exchange/resting_stop.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"

namespace tally {
namespace {

using State = SimulatedExchangeState;

void forget_oldest(State& state, Time now) {
  const auto too_many = [&] { return state.closed.size() > SimulatedExchange::closed_orders_max; };
  while (!state.closed.empty() && (too_many() || now - state.closed.front().at > SimulatedExchange::memory_ns)) {
    state.since = std::max(state.since, state.closed.front().at + 1);
    state.orders.erase(state.closed.front().order);
    state.closed.pop_front();
  }
}

RecordedBook* book_of(State& state, ProductId product) {
  if (state.books.empty()) return nullptr;
  const auto it = state.books.find(product);
  return it == state.books.end() ? nullptr : &it->second;
}

bool has_negative_prices(const State& state, ProductId product) {
  const VenueMarket* market = state.market(product);
  return market && market->product.negative_prices;
}

void close(State& state, const ClientOrderId& id, VenueOrder& order, VenueOrderStatus status, Time at) {
  order.status = status;
  order.closed_at = at;
  if (const auto market = state.markets.find(order.command.batch.product); market != state.markets.end())
    std::erase(market->second.working, id);
  if (RecordedBook* book = book_of(state, order.command.batch.product)) book::leave(*book, id);
  state.closed.push_back({id, at});
  forget_oldest(state, at);
}

void add_trade(State& state, VenueOrder& order, const ExecutionReported& trade) {
  order.trades.push_back({++state.trades, trade.last_quantity, trade.last_price, trade.fee, trade.cumulative_quantity, trade.at});
  order.filled = trade.cumulative_quantity;
  VenueMarket& market = state.markets.at(trade.product);
  market.taken += trade.last_quantity;
  if (RecordedBook* book = book_of(state, trade.product))
    book::record_trade(*book, trade.order, market.product.lot, trade.last_quantity);
  state.positions[{trade.account, trade.product}] += trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity;
  if (order.leaves() == Quantity{}) close(state, trade.order, order, VenueOrderStatus::filled, trade.at);
}

}  // namespace

// ---- inputs ----
void SimulatedExchange::evolve(State& state, const VenueConfigured& settings) { state.settings = settings; }

// A product that is named again keeps its book.
void SimulatedExchange::evolve(State& state, const VenueModelsConfigured& models) {
  state.models = models;
  boost::container::flat_map<ProductId, RecordedBook> books;
  for (const ProductId product : models.books)
    if (const auto kept = state.books.find(product); kept != state.books.end()) books[product] = std::move(kept->second);
    else books[product];
  state.books = std::move(books);
}

// A bar of a time that had not come would be the newest for ever, and an order of then would never arrive.
void SimulatedExchange::evolve(State& state, const ShardStarted& started) {
  state.rules = started.rules;
  for (auto& [product, market] : state.markets)
    if (market.bar && boundary::is_future(market.bar->closed_at, started.at)) market.bar.reset();
  for (auto& [id, order] : state.orders)
    if (boundary::is_future(order.arrives_at, started.at)) order.arrives_at = started.at;
}

void SimulatedExchange::evolve(State& state, const ProductDefined& product) { state.markets[product.product].product = product; }

void SimulatedExchange::evolve(State& state, const BarObserved& bar) {
  const auto it = state.markets.find(bar.product);
  if (it == state.markets.end()) return;
  VenueMarket& market = it->second;
  market.bar_is_new = !market.bar || bar.closed_at > market.bar->closed_at;
  if (!market.bar_is_new) return;
  const std::optional<BarObserved> previous = std::exchange(market.bar, bar);
  if (!market.open_bar || market.open_bar->closed_at != bar.closed_at) market.taken = {};
  market.open_bar.reset();
  for (const ClientOrderId& id : market.working) {
    VenueOrder& order = state.orders.at(id);
    // A day order that arrived while the market was closed is valid for the next session.
    const bool first_bar = !previous || previous->closed_at <= order.arrives_at;
    if (carries_day_orders_over(state.rules) && first_bar && order.command.time_in_force == TimeInForce::day)
      order.arrives_at = std::max(order.arrives_at, bar.opened_at);
    if (!has_stop(order.command.type) || order.stop_reached_at != Time{} || !state.settings) continue;
    if (matching::is_protective(order)) {
      matching::trigger_in_closed_bar(*state.settings, market, order.arrives_at, order);
      continue;
    }
    const auto met = matching::side_of_market(order.command.side, *state.settings, market.product, bar, market.quotes_of(bar));
    const auto stop = matching::reached(order.command, order.arrives_at, met.bar);
    if (!stop) continue;
    order.stop_reached_at = stop->at;
    order.stop_reached_with = stop->price;
  }
}

void SimulatedExchange::evolve(State& state, const BarQuoted& quotes) {
  const auto it = state.markets.find(quotes.product);
  if (it != state.markets.end() && (!it->second.bar || it->second.bar->closed_at < quotes.closed_at)) it->second.quotes = quotes;
}

void SimulatedExchange::evolve(State& state, const BarOpened& bar) {
  if (state.settings && state.settings->fills == FillModel::same_close) return;  // orders still share the last bar's volume
  const auto it = state.markets.find(bar.product);
  if (it == state.markets.end()) return;
  VenueMarket& market = it->second;
  if (const auto& newest = market.open_bar ? market.open_bar : market.bar; newest && newest->closed_at >= bar.closed_at) return;
  market.open_bar = matching::bar_opened_by(bar);
  market.taken = {};
  for (const ClientOrderId& id : market.working)
    if (VenueOrder& order = state.orders.at(id); matching::is_protective(order))
      matching::trigger_at_open(*state.settings, market, order);
}

// A known id keeps its first order.
void SimulatedExchange::evolve(State& state, const OrderCommanded& command) {
  VenueOrder order;
  order.command = command;
  order.arrives_at = command.commanded_at;
  if (state.settings)
    order.arrives_at =
        order.arrives_at + latency::of(*state.settings, state.models_or_null(), command.order, latency::Way::order);
  if (matching::is_protective(order)) matching::trigger_on_arrival(state, order);
  state.orders.try_emplace(command.order, std::move(order));
}

// A cancel does not overtake its order. That of a protective stop has no latency: a delayed cancel is confirmed only at the bar's
// close, so the exit behind it would lose a whole bar.
void SimulatedExchange::evolve(State& state, const OrderCancelCommanded& command) {
  const auto it = state.orders.find(command.order);
  if (it == state.orders.end() || it->second.cancel_at) return;
  Time at = command.commanded_at;
  if (matching::is_protective(it->second)) return void(it->second.cancel_at = at);
  if (state.settings) at = at + latency::of(*state.settings, state.models_or_null(), command.order, latency::Way::cancel);
  it->second.cancel_at = state.models ? std::max(at, it->second.arrives_at) : at;
}

// From its arrival on the order is as it shall be; until then the bar that is under way is taken to have passed it by.
void SimulatedExchange::evolve(State& state, const OrderChangeCommanded& change) {
  const auto it = state.orders.find(change.order);
  if (it == state.orders.end() || it->second.status != VenueOrderStatus::working) return;
  VenueOrder& order = it->second;
  order.command.type = change.type;
  order.command.limit = change.limit;
  order.command.commanded_at = change.commanded_at;
  Time at = change.commanded_at;
  if (state.settings) at = at + latency::of(*state.settings, state.models_or_null(), change.order, latency::Way::order);
  order.arrives_at = std::max(order.arrives_at, at);
  RecordedBook* book = book_of(state, order.command.batch.product);
  if (!book) return;
  book::leave(*book, change.order);
  if (arrives_at_once(order)) book::arrive(*book, order.command);
}

// The adjustments are totals, so a request that is lost or repeated does no harm.
void SimulatedExchange::evolve(State& state, const VenueStateRequested& request) {
  for (const VenuePosition& total : request.adjustments) {
    const AccountProduct place{request.account, total.product};
    state.positions[place] += total.quantity - std::exchange(state.adjustments[place], total.quantity);
  }
}

// ---- the recorded market ----
void SimulatedExchange::evolve(State& state, const DepthSnapshot& snapshot) {
  if (RecordedBook* book = book_of(state, snapshot.product))
    book::take(*book, snapshot, has_negative_prices(state, snapshot.product));
}

void SimulatedExchange::evolve(State& state, const DepthUpdate& update) {
  if (RecordedBook* book = book_of(state, update.product))
    book::take(*book, *state.models, update, has_negative_prices(state, update.product));
}

void SimulatedExchange::evolve(State& state, const QuoteTick& quote) {
  if (RecordedBook* book = book_of(state, quote.product)) book::take(*book, quote, has_negative_prices(state, quote.product));
}

// In a halt the real venue's trades are nothing to our orders.
void SimulatedExchange::evolve(State& state, const TradeTick& trade) {
  RecordedBook* book = book_of(state, trade.product);
  if (!book || halts::at(state.models_or_null(), trade.product, trade.at)) return;
  book::take(*book, trade, has_negative_prices(state, trade.product),
             [&](const ClientOrderId& order) { return state.orders.at(order).leaves(); });
}

// An order that was under way is there.
void SimulatedExchange::evolve(State& state, const DeadlineReached& reached) {
  const auto id = arriving_order(reached);
  const auto it = id ? state.orders.find(*id) : state.orders.end();
  if (it == state.orders.end() || it->second.status != VenueOrderStatus::working) return;
  if (RecordedBook* book = book_of(state, it->second.command.batch.product)) book::arrive(*book, it->second.command);
}

// ---- its own events ----
// What is said again (a repeated answer, a report that comes twice) is known and changes nothing.
void SimulatedExchange::evolve(State& state, const ExecutionReported& report) {
  const auto it = state.orders.find(report.order);
  if (it == state.orders.end()) return;
  VenueOrder& order = it->second;
  switch (report.type) {
    case ExecutionType::accepted:
      if (order.status != VenueOrderStatus::received) return;
      order.status = VenueOrderStatus::working;
      if (RecordedBook* book = book_of(state, report.product); book && arrives_at_once(order)) book::arrive(*book, order.command);
      return state.markets.at(report.product).working.push_back(report.order);
    case ExecutionType::rejected:
      if (order.status != VenueOrderStatus::received) return;
      order.text = report.text;
      return close(state, report.order, order, VenueOrderStatus::rejected, report.at);
    case ExecutionType::trade:
      if (report.cumulative_quantity > order.filled) add_trade(state, order, report);
      return;
    case ExecutionType::canceled:
    case ExecutionType::expired:
      if (order.status != VenueOrderStatus::working) return;
      order.text = report.text;
      return close(state, report.order, order, VenueOrderStatus::canceled, report.at);
    case ExecutionType::cancel_rejected:
    case ExecutionType::status: return;
  }
}

void SimulatedExchange::evolve(State&, const VenueStateReported&) {}
void SimulatedExchange::evolve(State&, const DeadlineSet&) {}

}  // namespace tally
