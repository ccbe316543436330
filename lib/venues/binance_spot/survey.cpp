// The part of Session that takes a snapshot of the account for reconciliation: open orders, trades and balances.
#include <algorithm>

#include "venues/binance_spot/session.hpp"

namespace tally::binance_spot {
namespace {

constexpr std::int64_t look_back_ns = 2 * ns_per_day;  // recorded fills of this period determine where trade queries start

// The inverse of execution_of(): extracts Binance's trade ID.
std::optional<std::int64_t> trade_of(const ExecutionId& execution, const std::string& symbol) {
  const std::string_view text = execution.text();
  const auto dash = text.rfind('-');
  if (dash == std::string_view::npos || dash + 1 == text.size() || text.size() - dash > 19) return std::nullopt;
  std::int64_t number = 0;
  for (const char c : text.substr(dash + 1)) {
    if (c < '0' || c > '9') return std::nullopt;
    number = number * 10 + (c - '0');
  }
  return execution_of(symbol, number) == execution ? std::optional(number) : std::nullopt;
}

Money balance_in(const std::vector<Balance>& balances, const std::string& asset) {
  const auto found = std::ranges::find(balances, asset, &Balance::asset);
  return found == balances.end() ? Money{} : found->total;
}

}  // namespace

// Loads the IDs of the recently recorded trades, or of all recorded trades if none is recent. Trade queries then start at the
// oldest loaded ID.
void Session::load_recorded_trades(Time now) {
  for (const Time from : {now + -look_back_ns, Time{}}) {
    bool found = false;
    for (const ExecutionReported& one : desk_.executions(from)) {
      const auto market = market_of(one.product);
      const auto trade = market ? trade_of(one.execution, markets_[*market].symbol) : std::nullopt;
      if (!trade) continue;
      trades_[*market].reported.insert(*trade);
      found = true;
    }
    if (found) break;
  }
  for (Trades& trades : trades_)
    if (!trades.reported.empty()) trades.next_query_id = *trades.reported.begin();
}

// Queues a request for the account's state.
void Session::ask(const VenueStateRequested& query, Time now) {
  constexpr std::size_t state_requests_max = 64;
  if (state_requests_.size() >= state_requests_max) state_requests_.pop_front();
  state_requests_.push_back(query);
  continue_snapshot(now);
  send_queued(now);
}

void Session::begin_snapshot(Time now) {
  snapshot_ = AccountSnapshot{};
  snapshot_->query = state_requests_.front();
  snapshot_->timeout_at = now + settings_.rules.ask_within_ms * ns_per_ms;
  state_requests_.pop_front();
  orders_.query_all_open(now);
  for (std::size_t i = 0; i < markets_.size(); ++i) {
    if (is_unlisted_symbol(i)) continue;
    ++snapshot_->pending_queries;
    enqueue({Purpose::open_orders, open_orders(markets_[i].symbol), i, {}, 0, true});
    query_trades(i, true);
  }
}

void Session::query_trades(std::size_t market, bool for_snapshot) {
  const std::string& symbol = markets_[market].symbol;
  const auto& from = trades_[market].next_query_id;
  if (for_snapshot) ++snapshot_->pending_queries;
  enqueue({Purpose::trades, from ? trades_from(symbol, *from) : newest_trade(symbol), market, {}, 0, for_snapshot});
}

void Session::continue_snapshot(Time now) {
  if (!snapshot_ && !state_requests_.empty()) begin_snapshot(now);
  if (!snapshot_) return;
  if (snapshot_->failed || now >= snapshot_->timeout_at) return finish_snapshot(false, now);
  const bool has_instruments = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  if (snapshot_->pending_queries > 0 || !has_instruments || orders_.unsettled(now)) return;
  if (snapshot_->stage == Stage::balances) {  // the balances may include trades that have not been reported yet
    snapshot_->stage = Stage::late_trades;
    for (std::size_t i = 0; i < markets_.size(); ++i)
      if (!is_unlisted_symbol(i)) query_trades(i, true);
    return;
  }
  if (snapshot_->stage == Stage::late_trades && trades_seen_ == snapshot_->trades_seen_before) return finish_snapshot(true, now);
  snapshot_->stage = Stage::balances;
  snapshot_->trades_seen_before = trades_seen_;
  ++snapshot_->pending_queries;
  enqueue({Purpose::balances, {Call::account, {}}, 0, {}, 0, true});
}

void Session::handle_trades(const Query& query, const Reply& reply, Time now) {
  const std::vector<TradeSeen> page = read_trades(reply.result);
  Trades& trades = trades_[query.market];
  if (query.purpose == Purpose::trades && !trades.next_query_id) {  // earlier trades are already part of the opening balances
    trades.next_query_id = page.empty() ? 0 : page.back().id + 1;
    return;
  }
  OrderEffects output;  // collects the page, so that it is recorded as one journal entry
  for (const TradeSeen& one : page) {
    const auto own = orders_.owner(one.symbol, one.order);
    if (own) {
      report_trade(one, std::string(own->text()), now, output);
    } else if (!trades.reported.contains(one.id)) {
      std::vector<TradeSeen>& waiting = trades.unidentified[one.order];
      if (waiting.empty()) {
        if (query.for_snapshot && snapshot_) ++snapshot_->pending_queries;
        enqueue({Purpose::order_of_trade,
                 status_by_venue_id(one.symbol, one.order),
                 query.market,
                 {},
                 one.order,
                 query.for_snapshot});
      }
      if (std::ranges::find(waiting, one.id, &TradeSeen::id) == waiting.end()) waiting.push_back(one);
    }
  }
  dispatch(std::move(output), now);
  if (query.purpose != Purpose::trades || page.empty()) return;
  trades.next_query_id = page.back().id;
  std::erase_if(trades.reported, [&](std::int64_t id) { return id < page.front().id; });
  if (page.size() >= trades_max) query_trades(query.market, query.for_snapshot && snapshot_.has_value());
}

void Session::handle_order_of_trade(const Query& query, const OrderSeen& order, Time now) {
  auto waiting = trades_[query.market].unidentified.extract(query.venue_id);
  if (!waiting) return;
  OrderEffects output;
  orders_.on_order_update(order, {}, now, output);  // it may be one of our in-doubt orders
  for (const TradeSeen& one : waiting.mapped()) report_trade(one, orders_.placed_as(order), now, output);
  dispatch(std::move(output), now);
}

// The account still holds the coins of a symbol that the venue no longer lists.
Quantity Session::position_in(const std::vector<Balance>& balances, std::size_t market) const {
  const Market& listing = markets_[market];
  const std::string asset =
      listing.base.empty() ? listing.symbol.substr(0, listing.symbol.rfind(settings_.currency)) : listing.base;
  return Quantity::from_units(balance_in(balances, asset).units() / 1'000'000'000);
}

// The venue's order list may lag. An order is closed as never received only if neither the trades nor the balance show a fill.
void Session::handle_absence_check(const Query& query, const Reply& reply, Time now) {
  if (query.purpose == Purpose::absence_trades) {
    if (trades_[query.market].next_query_id) handle_trades(query, reply, now);
    return enqueue({Purpose::absence_balances, {Call::account, {}}, query.market, query.client_id});
  }
  const std::optional<OrderCommanded> order = orders_.note_absence(query.client_id, now);
  if (!order || !trades_[query.market].unidentified.empty()) return;
  const Quantity held = position_in(read_balances(reply.result), query.market);
  if (possible_fill(desk_, *order, order->quantity, held) != Quantity{}) return;
  OrderEffects output;
  orders_.not_found(query.client_id, now, output);
  dispatch(std::move(output), now);
}

void Session::finish_snapshot(bool complete, Time now) {
  const AccountSnapshot done = *std::exchange(snapshot_, std::nullopt);
  std::erase_if(waiting_, [](const Query& query) { return query.for_snapshot; });
  for (auto& [id, query] : in_flight_) query.for_snapshot = false;
  VenueStateReported report;
  report.request = done.query.request;
  report.account = account_;
  report.at = now;
  if (!complete) return report_to_account({report});
  report.complete = true;
  may_lack_trades_ = false;
  report.executions = desk_.executions(done.query.executions_from);
  report.open_orders = orders_.open(now);
  std::vector<DeskOrder> unlisted;
  for (const DeskOrder& order : desk_.open_orders()) {
    const bool listed = std::ranges::count(report.open_orders, order.command.order, &ExecutionReported::order) > 0;
    if (!listed) unlisted.push_back(order);
    if (!listed && (order.sent_elsewhere || now - order.command.commanded_at >= order_in_flight_ns))
      leave_in_doubt(report, order.command);
  }
  for (const OrderSeen& order : done.external_orders) {
    ExecutionReported& open = report.open_orders.emplace_back();
    open.order = order_id_of(order.name, order.number);
    open.venue_order = VenueOrderId(std::to_string(order.number));
    open.type = ExecutionType::status;
    open.product = markets_[*market_of(order.symbol)].product;
    open.side = order.side;
    open.cumulative_quantity = order.executed;
    open.leaves_quantity = order.quantity - order.executed;
    open.at = now;
    open.account = account_;
  }
  BalanceNotes& notes = report.notes.emplace();
  for (std::size_t i = 0; i < markets_.size(); ++i) {
    report.positions.push_back({markets_[i].product, position_in(done.balances, i)});
    notes.coins.push_back(markets_[i].product);
  }
  report.cash = balance_in(done.balances, settings_.currency);
  for (const DeskOrder& order : unlisted) omit_possible_fill(report, desk_, order);
  report_to_account({report});
}

}  // namespace tally::binance_spot
