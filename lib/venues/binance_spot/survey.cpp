// What a Session does to answer a question about the whole account.
#include <algorithm>

#include "venues/binance_spot/session.hpp"

namespace tally::binance_spot {
namespace {

constexpr std::int64_t look_back_ns = 2 * ns_per_day;  // at the record, for where to begin to ask for trades

// Of an id that execution_of made.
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

// Which trades the desk has: the newest of them is where to go on.
void Session::read_record(Time now) {
  for (const Time from : {now + -look_back_ns, Time{}}) {
    bool found = false;
    for (const ExecutionReported& one : desk_.executions(from)) {
      const auto market = market_of(one.product);
      const auto trade = market ? trade_of(one.execution, markets_[*market].symbol) : std::nullopt;
      if (!trade) continue;
      trades_[*market].said.insert(*trade);
      found = true;
    }
    if (found) break;
  }
  for (Trades& trades : trades_)
    if (!trades.said.empty()) trades.from = *trades.said.begin();
}

void Session::ask(const VenueStateRequested& question, Time now) {
  constexpr std::size_t questions_max = 64;
  if (questions_.size() >= questions_max) questions_.pop_front();
  questions_.push_back(question);
  go_on_with_survey(now);
  flush(now);
}

void Session::begin_survey(Time now) {
  survey_ = Survey{};
  survey_->question = questions_.front();
  survey_->until = now + settings_.rules.ask_within_ms * ns_per_ms;
  questions_.pop_front();
  orders_.look_at_all(now);
  for (std::size_t i = 0; i < markets_.size(); ++i) {
    if (is_unknown(i)) continue;
    ++survey_->open;
    want({About::open_orders, open_orders(markets_[i].symbol), i, {}, 0, true});
    ask_trades(i, true);
  }
}

void Session::ask_trades(std::size_t market, bool of_survey) {
  const std::string& symbol = markets_[market].symbol;
  const auto& from = trades_[market].from;
  if (of_survey) ++survey_->open;
  want({About::trades, from ? trades_from(symbol, *from) : newest_trade(symbol), market, {}, 0, of_survey});
}

void Session::go_on_with_survey(Time now) {
  if (!survey_ && !questions_.empty()) begin_survey(now);
  if (!survey_) return;
  if (survey_->failed || now >= survey_->until) return answer_survey(false, now);
  const bool known = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  if (survey_->open > 0 || !known || orders_.unsettled(now)) return;
  if (survey_->stage == Stage::balances) {  // trades that the balances have in them, and nobody has told of yet
    survey_->stage = Stage::late_trades;
    for (std::size_t i = 0; i < markets_.size(); ++i)
      if (!is_unknown(i)) ask_trades(i, true);
    return;
  }
  if (survey_->stage == Stage::late_trades && news_ == survey_->news_before) return answer_survey(true, now);
  survey_->stage = Stage::balances;
  survey_->news_before = news_;
  ++survey_->open;
  want({About::balances, {Call::account, {}}, 0, {}, 0, true});
}

void Session::take_trades(const Question& question, const Reply& reply, Time now) {
  const std::vector<TradeSeen> page = read_trades(reply.result);
  Trades& trades = trades_[question.market];
  if (question.about == About::trades && !trades.from) {  // what was before this account began is in its opening balances
    trades.from = page.empty() ? 0 : page.back().id + 1;
    return;
  }
  Told told;  // all in one entry of the record
  for (const TradeSeen& one : page) {
    const auto own = orders_.owner(one.symbol, one.order);
    if (own) {
      trade(one, std::string(own->text()), now, told);
    } else if (!trades.said.contains(one.id)) {
      std::vector<TradeSeen>& waiting = trades.ownerless[one.order];
      if (waiting.empty()) {
        if (question.of_survey && survey_) ++survey_->open;
        want({About::owner, order_numbered(one.symbol, one.order), question.market, {}, one.order, question.of_survey});
      }
      if (std::ranges::find(waiting, one.id, &TradeSeen::id) == waiting.end()) waiting.push_back(one);
    }
  }
  carry_out(std::move(told), now);
  if (question.about != About::trades || page.empty()) return;
  trades.from = page.back().id;
  std::erase_if(trades.said, [&](std::int64_t id) { return id < page.front().id; });
  if (page.size() >= trades_max) ask_trades(question.market, question.of_survey && survey_.has_value());
}

void Session::take_owner(const Question& question, const OrderSeen& order, Time now) {
  auto waiting = trades_[question.market].ownerless.extract(question.number);
  if (!waiting) return;
  Told told;
  orders_.seen(order, {}, now, told);  // it may be one in doubt
  for (const TradeSeen& one : waiting.mapped()) trade(one, orders_.placed_as(order), now, told);
  carry_out(std::move(told), now);
}

// The account still holds the coins of a symbol that the venue no longer lists.
Quantity Session::position_in(const std::vector<Balance>& balances, std::size_t market) const {
  const Market& its = markets_[market];
  const std::string asset = its.base.empty() ? its.symbol.substr(0, its.symbol.rfind(settings_.currency)) : its.base;
  return Quantity::from_units(balance_in(balances, asset).units() / 1'000'000'000);
}

// The venue's order list may lag. An order ends as absent only if neither the trades nor the balance show a fill of it.
void Session::take_absence_check(const Question& question, const Reply& reply, Time now) {
  if (question.about == About::absence_trades) {
    if (trades_[question.market].from) take_trades(question, reply, now);
    return want({About::absence_balances, {Call::account, {}}, question.market, question.name});
  }
  const std::optional<OrderCommanded> order = orders_.note_absence(question.name, now);
  if (!order || !trades_[question.market].ownerless.empty()) return;
  const Quantity held = position_in(read_balances(reply.result), question.market);
  if (possible_fill(desk_, *order, order->quantity, held) != Quantity{}) return;
  Told told;
  orders_.not_found(question.name, now, told);
  carry_out(std::move(told), now);
}

void Session::answer_survey(bool complete, Time now) {
  const Survey done = *std::exchange(survey_, std::nullopt);
  std::erase_if(waiting_, [](const Question& question) { return question.of_survey; });
  for (auto& [id, question] : asked_) question.of_survey = false;
  VenueStateReported report;
  report.request = done.question.request;
  report.account = account_;
  report.at = now;
  if (!complete) return say({report});
  report.complete = true;
  may_lack_trades_ = false;
  report.executions = desk_.executions(done.question.executions_from);
  report.open_orders = orders_.open(now);
  std::vector<DeskOrder> unlisted;
  for (const DeskOrder& order : desk_.open_orders()) {
    const bool listed = std::ranges::count(report.open_orders, order.command.order, &ExecutionReported::order) > 0;
    if (!listed) unlisted.push_back(order);
    if (!listed && (order.sent_elsewhere || now - order.command.commanded_at >= order_in_flight_ns))
      leave_in_doubt(report, order.command);
  }
  for (const OrderSeen& order : done.strangers) {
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
  say({report});
}

}  // namespace tally::binance_spot
