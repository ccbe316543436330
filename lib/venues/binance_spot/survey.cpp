// The part of Session that collects the account state (a "survey") for reconciliation: open orders, trades and balances. The desk
// (BrokerDesk) holds the adapter's record of orders and fills. Told holds the reports and requests that Orders produces.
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

// Loads the IDs of the trades that the desk has recorded recently, or of all if none is recent. Trade queries resume at the
// oldest.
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
    if (!trades.reported.empty()) trades.from = *trades.reported.begin();
}

void Session::ask(const VenueStateRequested& query, Time now) {
  constexpr std::size_t state_requests_max = 64;
  if (state_requests_.size() >= state_requests_max) state_requests_.pop_front();
  state_requests_.push_back(query);
  continue_survey(now);
  flush(now);
}

void Session::begin_survey(Time now) {
  survey_ = Survey{};
  survey_->query = state_requests_.front();
  survey_->until = now + settings_.rules.ask_within_ms * ns_per_ms;
  state_requests_.pop_front();
  orders_.look_at_all(now);
  for (std::size_t i = 0; i < markets_.size(); ++i) {
    if (is_unknown(i)) continue;
    ++survey_->open;
    enqueue({Purpose::open_orders, open_orders(markets_[i].symbol), i, {}, 0, true});
    query_trades(i, true);
  }
}

void Session::query_trades(std::size_t market, bool of_survey) {
  const std::string& symbol = markets_[market].symbol;
  const auto& from = trades_[market].from;
  if (of_survey) ++survey_->open;
  enqueue({Purpose::trades, from ? trades_from(symbol, *from) : newest_trade(symbol), market, {}, 0, of_survey});
}

void Session::continue_survey(Time now) {
  if (!survey_ && !state_requests_.empty()) begin_survey(now);
  if (!survey_) return;
  if (survey_->failed || now >= survey_->until) return finish_survey(false, now);
  const bool has_instruments = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  if (survey_->open > 0 || !has_instruments || orders_.unsettled(now)) return;
  if (survey_->stage == Stage::balances) {  // the balances may include trades that have not been reported yet
    survey_->stage = Stage::late_trades;
    for (std::size_t i = 0; i < markets_.size(); ++i)
      if (!is_unknown(i)) query_trades(i, true);
    return;
  }
  if (survey_->stage == Stage::late_trades && trades_seen_ == survey_->trades_seen_before) return finish_survey(true, now);
  survey_->stage = Stage::balances;
  survey_->trades_seen_before = trades_seen_;
  ++survey_->open;
  enqueue({Purpose::balances, {Call::account, {}}, 0, {}, 0, true});
}

void Session::handle_trades(const Query& query, const Reply& reply, Time now) {
  const std::vector<TradeSeen> page = read_trades(reply.result);
  Trades& trades = trades_[query.market];
  if (query.purpose == Purpose::trades && !trades.from) {  // earlier trades are already part of the opening balances
    trades.from = page.empty() ? 0 : page.back().id + 1;
    return;
  }
  Told output;  // collects the page, so that it is recorded as one journal entry
  for (const TradeSeen& one : page) {
    const auto own = orders_.owner(one.symbol, one.order);
    if (own) {
      trade(one, std::string(own->text()), now, output);
    } else if (!trades.reported.contains(one.id)) {
      std::vector<TradeSeen>& waiting = trades.ownerless[one.order];
      if (waiting.empty()) {
        if (query.of_survey && survey_) ++survey_->open;
        enqueue({Purpose::owner, order_numbered(one.symbol, one.order), query.market, {}, one.order, query.of_survey});
      }
      if (std::ranges::find(waiting, one.id, &TradeSeen::id) == waiting.end()) waiting.push_back(one);
    }
  }
  dispatch(std::move(output), now);
  if (query.purpose != Purpose::trades || page.empty()) return;
  trades.from = page.back().id;
  std::erase_if(trades.reported, [&](std::int64_t id) { return id < page.front().id; });
  if (page.size() >= trades_max) query_trades(query.market, query.of_survey && survey_.has_value());
}

void Session::handle_trade_owner(const Query& query, const OrderSeen& order, Time now) {
  auto waiting = trades_[query.market].ownerless.extract(query.number);
  if (!waiting) return;
  Told output;
  orders_.seen(order, {}, now, output);  // it may be one of our in-doubt orders
  for (const TradeSeen& one : waiting.mapped()) trade(one, orders_.placed_as(order), now, output);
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
    if (trades_[query.market].from) handle_trades(query, reply, now);
    return enqueue({Purpose::absence_balances, {Call::account, {}}, query.market, query.name});
  }
  const std::optional<OrderCommanded> order = orders_.note_absence(query.name, now);
  if (!order || !trades_[query.market].ownerless.empty()) return;
  const Quantity held = position_in(read_balances(reply.result), query.market);
  if (possible_fill(desk_, *order, order->quantity, held) != Quantity{}) return;
  Told output;
  orders_.not_found(query.name, now, output);
  dispatch(std::move(output), now);
}

void Session::finish_survey(bool complete, Time now) {
  const Survey done = *std::exchange(survey_, std::nullopt);
  std::erase_if(waiting_, [](const Query& query) { return query.of_survey; });
  for (auto& [id, query] : in_flight_) query.of_survey = false;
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
