#include "actors/simulated_exchange/simulated_exchange.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/simulated_exchange/book_trading.hpp"
#include "actors/simulated_exchange/draw.hpp"
#include "actors/simulated_exchange/halts.hpp"
#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/open_bar.hpp"
#include "actors/simulated_exchange/order_costs.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"
#include "actors/simulated_exchange/reports.hpp"
#include "actors/simulated_exchange/resting_stop.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace {

using Events = SimulatedExchange::Events;
using State = SimulatedExchangeState;
using namespace reports;

bool same_order(const OrderCommanded& a, const OrderCommanded& b) {
  return a.account == b.account && a.batch == b.batch && a.side == b.side && a.type == b.type && a.quantity == b.quantity &&
         a.limit == b.limit;
}

// Why the venue does not take an order; empty where it does.
std::string refusal(const State& state, const VenueOrder& order) {
  const OrderCommanded& command = order.command;
  const VenueMarket* market = state.market(command.batch.product);
  if (!state.settings) return "the venue is not configured";
  if (!market) return "unknown product";
  const ProductDefined& product = market->product;
  if (product.lot <= Quantity{} || product.tick <= Price{}) return "the product has no lot size or no tick size";
  if (command.quantity <= Quantity{}) return "the quantity is not positive";
  if (command.quantity.units() % product.lot.units() != 0) return "the quantity is not a whole number of lots";
  if (has_limit(command.type) && command.limit.units() % product.tick.units() != 0)
    return "the limit is not a whole number of ticks";
  if (has_stop(command.type) && command.stop.units() % product.tick.units() != 0)
    return "the stop is not a whole number of ticks";
  if (matching::is_protective(order) && state.book(product.product))
    return order_obstacle::text(order_obstacle::stops_unsupported, "a recorded order book has no stop orders");
  if (state.book(product.product) && (has_stop(command.type) || command.time_in_force != TimeInForce::until_cancelled))
    return "a recorded order book supports only GTC market and limit orders";
  const VenueHalt* halt = halts::at(state.models_or_null(), command.batch.product, order.arrives_at);
  if (halt && halt->orders == HaltedOrders::rejected)
    return order_obstacle::text(matching::is_protective(order) ? OrderCause::market_closed : OrderCause::other, "halted (simulated)");
  if (draw::chance(state.settings->seed, command.order, "reject", state.settings->reject_probability))
    return "refused (simulated)";
  return {};
}

// An order's execution price in a bar. A stop order has none until it is triggered, and then trades as a market or limit order.
inline std::optional<matching::Quote> quote_in(const State& state, const VenueConfigured& settings, const VenueMarket& market,
                                               const VenueOrder& order, Time arrives_at, const BarObserved& bar, Quantity fills) {
  const VenueModelsConfigured* models = state.models_or_null();
  if (!has_stop(order.command.type))
    return matching::quote(settings, models, market.product, order.command, arrives_at, bar, fills);
  if (order.stop_reached_at == Time{}) return std::nullopt;
  OrderCommanded now = order.command;
  now.type = has_limit(now.type) ? OrderType::limit : OrderType::market;
  if (order.stop_reached_at >= bar.opened_at)
    return matching::quote(settings, models, market.product, now, {order.stop_reached_at, order.stop_reached_with}, bar, fills);
  return matching::quote(settings, models, market.product, now, std::max(arrives_at, order.stop_reached_at), bar, fills);
}

std::optional<matching::Quote> quote_of(const State& state, const VenueMarket& market, const VenueOrder& order, Time arrives_at,
                                        const BarObserved& observed, Quantity fills) {
  const BarQuoted* quotes = market.quotes_of(observed);
  if (!quotes) return quote_in(state, *state.settings, market, order, arrives_at, observed, fills);
  const auto [settings, bar] = matching::side_of_market(order.command.side, *state.settings, market.product, observed, quotes);
  return quote_in(state, settings, market, order, arrives_at, bar, fills);
}

bool waits_for_its_stop(const VenueOrder& order) { return has_stop(order.command.type) && order.stop_reached_at == Time{}; }

// Whether the order does not wait, and has had its chance in this bar.
bool had_its_chance(const State& state, const VenueMarket& market, const VenueOrder& order, Time arrives_at, const BarObserved& bar) {
  const TimeInForce time = order.command.time_in_force;
  if (time != TimeInForce::immediate && time != TimeInForce::whole_or_none) return false;
  return !waits_for_its_stop(order) && matching::meets(*state.settings, market.product, order.command.side, arrives_at, bar);
}

bool is_of_an_earlier_day(const VenueOrder& order, const BarObserved& bar) {
  return order.command.time_in_force == TimeInForce::day && utc_day_number(bar.opened_at) > utc_day_number(order.arrives_at);
}

// What `bar` does to a working order: perhaps a cancel before it, a fill of what is left of it, a cancel after it. Adds to
// `taken`.
void trade_in_bar(const State& state, const VenueMarket& market, const VenueOrder& order, const BarObserved& bar, Quantity& taken,
                  Out<Events>& out) {
  const VenueConfigured& settings = *state.settings;
  if (is_of_an_earlier_day(order, bar)) return send(settings, expiry_of(order, bar.opened_at), out);
  const VenueModelsConfigured* models = state.models_or_null();
  Quantity filled = order.filled;
  const Time opens = models ? halts::resumption(models, bar.product, bar.opened_at) : bar.opened_at;
  const Time arrives_at = opens == bar.opened_at ? order.arrives_at : std::max(order.arrives_at, opens);
  const Quantity fills = matching::fillable(settings, market.product, order.leaves(), bar.volume, taken);
  const auto quote = quote_of(state, market, order, arrives_at, bar, fills);
  const bool enough = fills > Quantity{} && (order.command.time_in_force != TimeInForce::whole_or_none || fills == order.leaves());
  const bool trades = quote && enough && !halts::at(models, bar.product, quote->at);
  if (trades && !(order.cancel_at && *order.cancel_at <= quote->at)) {
    taken += fills;
    VenueTrade trade;
    trade.quantity = fills;
    trade.price = quote->price;
    trade.fee = matching::OrderCosts(settings, market.product, &order).charge(trade.price, trade.quantity, quote->maker);
    trade.cumulative = filled = order.filled + trade.quantity;
    trade.at = quote->at;
    send(settings, trade_of(order, order.trades.size() + 1, trade), out);
  }
  if (filled == order.command.quantity) return;
  if (order.cancel_at && *order.cancel_at <= bar.closed_at)
    send(settings, cancellation_of(order, filled, *order.cancel_at, "cancelled on request"), out);
  else if (had_its_chance(state, market, order, arrives_at, bar))
    send(settings,
         cancellation_of(order, filled, quote ? quote->at : std::max(arrives_at, bar.opened_at),
                         "the IOC or FOK order could not be filled completely"),
         out);
}

// Only a market order that trades on arrival is matched before the close. Any other report would reveal the bar's later prices.
void trade_in_open_bar(const State& state, const VenueMarket& market, const VenueOrder& order, Quantity& taken, Out<Events>& out) {
  const BarObserved& bar = *market.open_bar;
  const FillModel fills = state.settings->fills;
  if (fills != FillModel::next_open && fills != FillModel::high_low_path) return;
  const bool is_triggered = matching::is_protective(order) && !waits_for_its_stop(order);
  if ((order.command.type != OrderType::market && !is_triggered) || order.cancel_at || is_of_an_earlier_day(order, bar)) return;
  if (halts::at(state.models_or_null(), bar.product, bar.opened_at)) return;
  trade_in_bar(state, market, order, matching::with_open_held(bar, order.arrives_at), taken, out);
}

}  // namespace

void SimulatedExchange::decide(const State& state, const BarObserved& bar, const Moment&, Out<Events>& out) {
  const VenueMarket* market = state.market(bar.product);
  if (!market || !market->bar_is_new || bar.closed_at != market->bar->closed_at || !state.settings) return;
  if (state.book(bar.product)) return;
  Quantity taken = market->taken;
  for (const ClientOrderId& id : market->working) trade_in_bar(state, *market, state.orders.at(id), bar, taken, out);
}

void SimulatedExchange::decide(const State& state, const BarOpened& bar, const Moment&, Out<Events>& out) {
  const VenueMarket* market = state.market(bar.product);
  if (!market || !market->open_bar || !state.settings || state.book(bar.product)) return;
  Quantity taken = market->taken;
  for (const ClientOrderId& id : market->working) trade_in_open_bar(state, *market, state.orders.at(id), taken, out);
}

void SimulatedExchange::decide(const State& state, const OrderCommanded& command, const Moment& moment, Out<Events>& out) {
  const VenueOrder& order = state.orders.at(command.order);
  if (!same_order(order.command, command)) {
    ExecutionReported other = report_of(order, ExecutionType::status, "s", command.commanded_at);
    other.text = "the client order id is already used by a different order";
    return out(std::move(other));
  }
  if (order.status == VenueOrderStatus::rejected) return out(rejection_of(order, order.text));
  if (order.status != VenueOrderStatus::received) return out(acceptance_of(order));
  if (std::string why = refusal(state, order); !why.empty()) return out(rejection_of(order, std::move(why)));

  send(*state.settings, acceptance_of(order), out);
  if (const RecordedBook* book = state.book(command.batch.product)) return enter_book(state, *book, order, moment, out);
  const VenueMarket& market = *state.market(command.batch.product);
  Quantity taken = market.taken;
  const bool met_closed_bar = order.stop_reached_at != Time{} && !market.open_bar;
  if ((state.settings->fills == FillModel::same_close || met_closed_bar) && market.bar)  // the bar that closed at this very moment
    trade_in_bar(state, market, order, *market.bar, taken, out);
  if (market.open_bar && order.arrives_at < market.open_bar->closed_at) trade_in_open_bar(state, market, order, taken, out);
}

void SimulatedExchange::decide(const State& state, const OrderCancelCommanded& command, const Moment& moment, Out<Events>& out) {
  const auto refuse = [&](ExecutionReported report, std::string text) {
    report.text = std::move(text);
    out(std::move(report));
  };
  const auto it = state.orders.find(command.order);
  if (it == state.orders.end()) {
    VenueOrder unknown;
    unknown.command.order = command.order;
    unknown.command.batch.product = command.product;
    unknown.command.account = command.account;
    return refuse(report_of(unknown, ExecutionType::cancel_rejected, "x", moment.now), "unknown order");
  }
  const VenueOrder& order = it->second;
  if (order.status == VenueOrderStatus::canceled) return out(cancellation_of(order, order.filled, order.closed_at, order.text));
  if (order.status != VenueOrderStatus::working)
    return refuse(report_of(order, ExecutionType::cancel_rejected, "x", moment.now), "the order is closed");
  if (*order.cancel_at <= moment.now || matching::is_protective(order))
    return send(*state.settings, cancellation_of(order, order.filled, *order.cancel_at, "cancelled on request"), out);
  if (state.book(order.command.batch.product)) await_cancel(order, moment, out);
}

void SimulatedExchange::decide(const State& state, const OrderChangeCommanded& change, const Moment& moment, Out<Events>& out) {
  const auto order = state.orders.find(change.order);
  const bool works = order != state.orders.end() && order->second.status == VenueOrderStatus::working;
  out(OrderChangeReported{change.order, change.number, works, works ? "" : "the order is not open", moment.now, change.account});
  if (!works) return;
  if (const RecordedBook* book = state.book(change.product)) enter_book(state, *book, order->second, moment, out);
}

void SimulatedExchange::decide(const State& state, const VenueStateRequested& request, const Moment& moment, Out<Events>& out) {
  VenueStateReported report;
  report.request = request.request;
  report.complete = true;
  report.at = moment.now;
  report.account = request.account;
  report.since = state.since;
  std::vector<std::pair<std::uint64_t, ExecutionReported>> trades;
  for (const auto& [id, order] : state.orders) {
    if (order.command.account != request.account) continue;
    for (std::size_t n = 0; n < order.trades.size(); ++n)
      if (order.trades[n].at >= request.executions_from)
        trades.emplace_back(order.trades[n].sequence, trade_of(order, n + 1, order.trades[n]));
    if (order.status == VenueOrderStatus::working)
      report.open_orders.push_back(report_of(order, ExecutionType::status, "s", moment.now));
  }
  std::sort(trades.begin(), trades.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (auto& [sequence, trade] : trades) report.executions.push_back(std::move(trade));
  for (const auto& [place, quantity] : state.positions)
    if (place.account == request.account && quantity != Quantity{}) report.positions.push_back({place.product, quantity});
  out(std::move(report));
}

bool needs_bars(const State& state, ProductId product) {
  const VenueMarket* market = state.market(product);
  return market && !market->working.empty() && !state.book(product);
}

std::optional<MarkCaptured> mark(const State& state, ProductId product) {
  const VenueMarket* market = state.market(product);
  if (!market || !market->bar) return std::nullopt;
  return MarkCaptured{product, market->bar->close, "sim:bar-close", market->bar->closed_at, {}};
}

MidPriceCaptured book_top(const State& state, ProductId product) {
  MidPriceCaptured top;
  top.product = product;
  top.source = "sim:book-top";
  const VenueMarket* market = state.market(product);
  if (!market || !market->bar || !state.settings) return top;
  const Price half = Price::from_units(market->product.tick.units() * state.settings->half_spread_ticks);
  top.mid = market->bar->close;
  top.bid = top.mid - half;
  top.ask = top.mid + half;
  top.state = half == Price{} ? BookState::locked : BookState::two_sided;
  top.at = market->bar->closed_at;
  const std::int64_t levels[] = {top.bid.units(), top.ask.units(), top.at.ns};
  top.book_hash = XXH3_64bits(levels, sizeof levels);
  return top;
}

}  // namespace tally
