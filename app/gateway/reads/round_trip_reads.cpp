// API reads of open positions, closed trades and their statistics. A signal source's rows include amounts only if the user's role
// may see the whole account.
#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "app/gateway/charts/charts.hpp"
#include "app/gateway/reads/history_query.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/views/protection.hpp"
#include "strategy/statistics/ratio.hpp"

namespace tally {
namespace {

constexpr int trades_poll_ms = 1'000;

struct TradeHead {
  SignalSourceId source{};
  ProductId product{};
  Direction direction{};
  Time opened_at{};
  Price entry_price{};                  // average
  std::optional<Ratio> profit_ratio{};  // profit as a fraction of the entry value
  std::optional<Money> profit{};        // in the account's currency
  std::optional<Quantity> quantity{};   // unsigned
  std::optional<SubscriptionId> subscription{};
};
BOOST_DESCRIBE_STRUCT(TradeHead, (),
                      (source, product, direction, opened_at, entry_price, profit_ratio, profit, quantity, subscription))

// The part of a PositionStop that the reader may see.
struct TradeStop {
  std::optional<Price> level{};
  std::optional<Ratio> distance{};
  std::optional<Money> loss{};
  std::optional<Quantity> resting{};
  std::optional<Quantity> watched{};
  std::string note{};
};
BOOST_DESCRIBE_STRUCT(TradeStop, (), (level, distance, loss, resting, watched, note))

// An open position. `profit` is its unrealized P&L.
struct OpenTradeRow : TradeHead {
  std::optional<InvestorId> investor{};
  std::optional<Price> price{};
  std::string currency{};              // currency of the prices; empty for the account's currency
  std::optional<Price> sizing_stop{};  // the stop level assumed by position sizing; no order enforces it
  std::optional<TradeStop> stop{};
};
BOOST_DESCRIBE_STRUCT(OpenTradeRow, (TradeHead), (investor, price, currency, sizing_stop, stop))

struct ClosedTradeRow : TradeHead {
  std::uint64_t number = 0;  // sequence number per investor or source, starting at 1
  Time closed_at{};
  std::int64_t duration_s = 0;
  std::optional<Price> exit_price{};
  std::string exit_reason{};
};
BOOST_DESCRIBE_STRUCT(ClosedTradeRow, (TradeHead), (number, closed_at, duration_s, exit_price, exit_reason))

struct SourceStatistics {
  std::optional<std::uint64_t> trades{};
  std::optional<Ratio> win_rate{};
  std::optional<Ratio> profit_factor{};  // none without a losing trade
  std::optional<Ratio> max_drawdown{};   // measured on the time-weighted return; <= 0
};
BOOST_DESCRIBE_STRUCT(SourceStatistics, (), (trades, win_rate, profit_factor, max_drawdown))

std::optional<Ratio> trade_ratio(double value) { return return_of_growth(1 + value); }

OpenTradeRow open_trade_of(const SubscriptionStatement& line, const Subscription::State& state, Price tick) {
  const Price entry = *line.average_price;
  const Direction direction{static_cast<std::int8_t>(line.position > Quantity{} ? 1 : -1)};
  OpenTradeRow row{{line.source, line.product, direction, line.lots.front().opened_at, entry}, {}, line.mark, line.currency};
  if (line.mark)
    row.profit_ratio = trade_ratio(statistics::ratio_of(line.unrealized, abs(cost_basis(state.lots, state.multiplier))));
  if (state.stop_loss_ratio && (direction.value < 0 || *state.stop_loss_ratio < Ratio::whole(1))) {  // a held part has 1
    const Int128 distance = Int128{abs(entry).units()} * state.stop_loss_ratio->units() / Ratio::whole(1).units();
    row.sizing_stop = entry - Price::from_units(static_cast<std::int64_t>(distance) * direction.value);
    if (tick > Price{})
      row.sizing_stop = Price::from_units((row.sizing_stop->units() + tick.units() / 2) / tick.units() * tick.units());
  }
  return row;
}

TradeStop trade_stop_of(PositionStop stop, std::optional<Price> price, const Principal& who) {
  if (price) stop.set_price(*price);
  if (who.role == Role::provider) return {stop.level, stop.distance};
  return {stop.level, stop.distance, stop.loss, stop.resting, stop.watched, sees_everything(who) ? stop.note : ""};
}

// Lists open positions. A signal provider gets one row per product and direction, taken from the follower who entered first.
Keyed<OpenTradeRow> listed_open_trades(QueryContext& query) {
  const auto investor = query.investor(), source = query.source();
  const auto product = query.parameters.given("product"), subscription = query.parameters.given("subscription");
  const bool is_provider = query.who.role == Role::provider;
  if (is_provider && (investor || subscription)) return {};
  const auto passes = [](const std::optional<std::string>& only, const auto& name) { return !only || *only == name.text(); };
  std::map<SubscriptionId, PositionStop> stops;
  for (const PositionStop& stop : position_stops(query.account.states(), query.account.account(), {}))
    stops.emplace(stop.subscription, stop);
  std::map<std::string, OpenTradeRow> rows;
  for (const InvestorStatement& one : query.account.statement().investors)
    for (const SubscriptionStatement& line : one.subscriptions) {
      if (!line.average_price || line.lots.empty() || !passes(investor, one.investor) || !passes(source, line.source)) continue;
      if (!passes(product, line.product) || !passes(subscription, line.subscription)) continue;
      const auto& state = query.account.states().state<Subscription>(line.subscription.symbol());
      if (held(state) == Quantity{}) continue;
      OpenTradeRow row = open_trade_of(line, state, query.account.books().products.at(line.product).tick);
      if (const auto stop = stops.find(line.subscription); stop != stops.end())
        row.stop = trade_stop_of(stop->second, line.mark, query.who);
      std::string key = std::string(line.product.text()) + (row.direction.value > 0 ? " long " : " short ");
      if (!is_provider) {
        key += line.subscription.text();
        row.investor = one.investor;
        row.subscription = line.subscription;
        row.quantity = abs(line.position);
        if (line.mark) row.profit = line.in_account(line.unrealized);
      }
      if (!rows.contains(key) || row.opened_at < rows.at(key).opened_at) rows[key] = std::move(row);
    }
  return {rows.begin(), rows.end()};
}

ClosedTradeRow closed_trade_of(const LoggedTrade& trade, std::uint64_t number, bool with_amounts) {
  const auto price = [](const AverageFill& side) { return Price::from_units(std::llround(side.price)); };
  const Direction direction{static_cast<std::int8_t>(trade.is_long ? 1 : -1)};
  ClosedTradeRow row{{trade.source, trade.product, direction, trade.opened_at, price(trade.entry)}, number, trade.closed_at};
  row.profit_ratio = trade_ratio(statistics::ratio_of(trade.profit, trade.invested));
  row.duration_s = (trade.closed_at - trade.opened_at) / ns_per_s;
  row.exit_reason = trade.exit_reason.text();
  if (trade.exit.quantity > 0) row.exit_price = price(trade.exit);
  if (!with_amounts) return row;
  row.profit = trade.profit;
  row.quantity = Quantity::from_units(static_cast<Int128>(std::round(trade.entry.quantity)));
  if (!trade.subscription.empty()) row.subscription = trade.subscription;
  return row;
}

template <class Id>
const ClosedTrades& closed_trades_named(const std::map<Id, ClosedTrades>& all, const std::string& name) {
  static const ClosedTrades none;
  const auto found = std::ranges::find(all, name, [](const auto& one) { return one.first.text(); });
  return found == all.end() ? none : found->second;
}

Keyed<ClosedTradeRow> listed_closed_trades(QueryContext& query) {
  const auto source = query.followed_source();
  const HistoryRequest request(query);
  Keyed<ClosedTradeRow> rows;
  query.charts->read_history(request.account, query.may_wait, [&](const EquityHistory& history) {
    const ClosedTrades& closed = source ? closed_trades_named(history.trades().by_source(), *source)
                                        : closed_trades_named(history.trades().by_investor(), *request.filter.investor);
    std::uint64_t number = closed.dropped.trades + closed.newest.size();
    for (auto trade = closed.newest.rbegin(); trade != closed.newest.rend(); ++trade, --number)
      if (trade->closed_in <= request.filter.upto)
        rows.emplace_back(std::to_string(number), closed_trade_of(*trade, number, !source || query.sees_all()));
  });
  return rows;
}

Keyed<SourceStatistics> shown_source_statistics(QueryContext& query) {
  const std::string name = *query.followed_source();
  EquityQuery subject;
  if (!query.now) subject.to = query.account.at();
  for (const SourcePnl& one : query.account.statement().sources)
    if (one.source.text() == name) subject.source = one.source;
  const HistoryRequest request(query);
  SourceStatistics row;
  query.charts->read_history(request.account, query.may_wait, [&](const EquityHistory& history) {
    if (const auto totals = closed_trades_named(history.trades().by_source(), name).totals(request.filter.upto))
      row = {totals->trades, trade_ratio(totals->win_rate()), trade_ratio(totals->profit_factor())};
    if (subject.source) row.max_drawdown = drawdown_of_returns(history.points(subject));
  });
  return {{"", row}};
}

}  // namespace

std::vector<Read> round_trip_reads() {
  return {
      read_of<OpenTradeRow>("trades/open", "Open positions with their entry, price and P&L (providers: without amounts)",
                            Visibility::by_investors_and_providers, true, listed_open_trades,
                            {{"investor", "Filter by investor"},
                             {"source", "Filter by signal source"},
                             {"product", "Filter by product"},
                             {"subscription", "Filter by subscription"}})
          .with_prices()
          .with_default_limit(),
      read_of<ClosedTradeRow>("investors/{investor}/trades", "An investor's last 100 closed trades, newest first",
                              Visibility::by_investors, true, listed_closed_trades)
          .polled_every(trades_poll_ms),
      read_of<ClosedTradeRow>("sources/{source}/trades",
                              "A source's last 1,000 closed trades, newest first (investors and providers: without amounts)",
                              Visibility::by_investors_and_providers, true, listed_closed_trades)
          .polled_every(trades_poll_ms),
      read_of<SourceStatistics>("sources/{source}/statistics", "A source's live win rate, profit factor and maximum drawdown",
                                Visibility::by_investors_and_providers, false, shown_source_statistics)
          .polled_every(trades_poll_ms),
  };
}

}  // namespace tally
