#include "venues/binance_spot/session.hpp"

#include <algorithm>

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::binance_spot {
namespace {

constexpr std::size_t in_flight_max = 8, waiting_max = 10'000;
constexpr std::int64_t clock_every_ns = 600 * ns_per_s;
constexpr unsigned tries_max = 4;
constexpr std::int64_t again_after_ns = 250 * ns_per_ms;  // doubled each time

std::vector<Market> markets_of(const BinanceSettings& settings) {
  std::vector<Market> markets;
  for (const BinanceProduct& product : settings.products) markets.push_back({product.product, product.symbol, {}});
  return markets;
}

}  // namespace

Session::Session(const BinanceSettings& settings, ApiKey key, BrokerDesk& desk, std::uint64_t seed)
    : settings_(settings),
      key_(std::move(key)),
      desk_(desk),
      account_(desk.account()),
      links_(settings.rules, seed),
      pace_(settings.rules.weight_per_minute),
      orders_(account_, settings.rules),
      markets_(markets_of(settings)),
      instruments_(markets_.size()),
      trades_(markets_.size()) {}

std::optional<std::size_t> Session::market_of(const std::string& symbol) const {
  const auto found = std::ranges::find(markets_, symbol, &Market::symbol);
  return found == markets_.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - markets_.begin()));
}
std::optional<std::size_t> Session::market_of(ProductId product) const {
  const auto found = std::ranges::find(markets_, product, &Market::product);
  return found == markets_.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - markets_.begin()));
}

// ---- what the account wants ----
void Session::start(Time now) {
  read_record(now);
  for (const DeskOrder& order : desk_.open_orders())
    if (const auto market = market_of(order.command.batch.product)) orders_.restore(order, markets_[*market].symbol, now);
  tick(now);
}

void Session::restore(Time now) {
  if (std::ranges::none_of(trades_, [](const Trades& trades) { return trades.from.has_value(); })) read_record(now);
  for (const DeskOrder& order : desk_.open_orders())
    if (const auto market = market_of(order.command.batch.product); market && order.restored)
      orders_.restore(order, markets_[*market].symbol, now);
}

void Session::proceed(const PlacementDecided& decided, Time now) {
  orders_.resume(decided.order, now);
  tick(now);
}

// Account events without a gap are as good as a current list of trades. A node of an earlier release fixes no placement, and
// holds no exit back.
std::optional<std::string> Session::exit_refusal(const OrderCommanded& order, Time now) {
  const auto known = desk_.find(std::string(order.order.text()));
  if (order.side != Side::sell || !known || known->placements.empty()) return std::nullopt;
  manual_trades_.take_list(order.batch.product, may_lack_trades_ ? Time{} : now);
  return manual_trades_.refusal(order, true, desk_, now);
}

void Session::place(const OrderCommanded& order, Time now) {
  if (orders_.knows(order.order)) return;
  const auto market = market_of(order.batch.product);
  std::string why;
  if (!market)
    why = "the broker settings have no symbol for " + std::string(order.batch.product.text());
  else if (pace_.paused(now))
    why = order_obstacle::text(order_obstacle::rate_limited, "requests are paused by the venue's rate limit");
  else if (pace_.orders_paused(now))
    why = order_obstacle::text(order_obstacle::rate_limited, "new orders are paused by the venue's order rate limit");
  else if (links_.serving() == 0 || !connected_)
    why = text_of(Code::NOT_CONNECTED);
  else
    why = exit_refusal(order, now).value_or("");
  if (!why.empty()) {  // it has not left, and never will
    ExecutionReported refused;
    refused.order = order.order;
    refused.type = ExecutionType::rejected;
    refused.product = order.batch.product;
    refused.side = order.side;
    refused.text = why;
    refused.at = now;
    refused.account = account_;
    return say({refused});
  }
  Told told;
  orders_.place(order, markets_[*market].symbol, now, told);
  carry_out(std::move(told), now);
}

void Session::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (!market) return;
  if (!order.closed) orders_.restore(order, markets_[*market].symbol, now);
  Told told;
  orders_.cancel(cancel.order, now, told);
  carry_out(std::move(told), now);
}

void Session::change(const OrderChangeCommanded& change, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (market && !order.closed) orders_.restore(order, markets_[*market].symbol, now);
  if (!orders_.knows(change.order))
    return say({OrderChangeReported{change.order, change.number, false, "the order is no longer open", now, account_}});
  Told told;
  orders_.change(change, now, told);
  carry_out(std::move(told), now);
}

void Session::say(std::vector<Message> reports) {
  if (!reports.empty()) desk_.say(std::move(reports));
}

void Session::carry_out(Told told, Time now) {
  for (const auto& [order, name] : told.names) desk_.name(order, name);
  say(std::move(told.say));
  for (const Trouble& trouble : told.troubles)
    desk_.note(Code::ORDER_UNANSWERED, Severity::critical, std::string(trouble.order.text()), trouble.text);
  for (const Step& step : told.steps) carry_out(step, now);
}

void Session::carry_out(const Step& step, Time now) {
  Question question;
  question.name = step.name;
  question.market = *market_of(step.symbol);
  const unsigned link = links_.serving();
  switch (step.kind) {
    case Step::Kind::place:
      if (link == 0 || pace_.orders_paused(now)) return;  // it comes again
      return send_order(step, std::move(question), now);
    case Step::Kind::cancel:
      if (pace_.paused(now)) return;
      question.about = About::cancel;
      question.request =
          step.number != 0 ? cancel_numbered(step.symbol, step.number) : binance_spot::cancel(step.symbol, step.name);
      return put(std::move(question), link, now);
    case Step::Kind::look:
      question.about = About::look;
      question.request = step.number != 0 ? order_numbered(step.symbol, step.number) : order_named(step.symbol, step.name);
      return want(std::move(question));
    case Step::Kind::trades:
      question.about = About::trades_of_order;
      question.number = step.number;
      question.request = trades_of(step.symbol, step.number);
      return want(std::move(question));
  }
}

// A part whose placement is not decided yet stays unsent, and its step comes again.
void Session::send_order(const Step& step, Question question, Time now) {
  if (const auto order = desk_.find(std::string(step.order.text())); order && !order->placements.empty()) {
    const auto placement = std::ranges::find(order->placements, step.name, &Placement::client_id);
    if (placement == order->placements.end()) return say({order->next_placement(step.name)});
    if (placement->deadline - now < ns_per_ms || order->sent_elsewhere) {
      Told told;
      orders_.written(step.name, now);
      if (!order->sent_elsewhere)
        orders_.refused(step.name,
                        placement->deadline == Time{} ? "the rest of the order was not placed"
                                                      : order_obstacle::text(order_obstacle::broker_unavailable,
                                                                             "the order's deadline passed before it was sent"),
                        now, told);
      return carry_out(std::move(told), now);
    }
    question.deadline = placement->deadline;
  } else if (step.renamed) {
    desk_.name(step.order, step.name);
  }
  question.about = About::place;
  question.request = binance_spot::place(step.terms, step.name, step.quantity, step.symbol, settings_.self_trade);
  put(std::move(question), links_.serving(), now);
  orders_.written(step.name, now);
}

// ---- requests ----
void Session::want(Question question) {
  const auto same = [&](const Question& other) {
    return other.about == question.about && other.name == question.name && other.market == question.market &&
           other.number == question.number && !question.of_survey && !other.of_survey;
  };
  const auto asked = [&](const auto& one) { return same(one.second); };
  if (waiting_.size() >= waiting_max || std::ranges::any_of(waiting_, same) || std::ranges::any_of(asked_, asked)) return;
  waiting_.push_back(std::move(question));
}

void Session::put(Question question, unsigned link, Time now) {
  const std::uint64_t id = ++ids_;
  if (link != 0) {
    Stamp window = stamp(now);
    if (question.deadline != Time{}) window.window_ms = std::min(window.window_ms, (question.deadline - now) / ns_per_ms);
    if (question.about == About::place) window.at_ms -= clock_error_ms_;  // a stamp that is too late would extend the deadline
    std::string text = frame(id, question.request, window);
    return write(std::move(question), link, std::move(text), id, now);
  }
  question.link = 0;
  question.asked_at = now;
  question.until = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(Fetch{id, http(question.request, key_, stamp(now))});
  asked_.emplace(id, std::move(question));
}

void Session::write(Question question, unsigned link, std::string text, std::uint64_t id, Time now) {
  question.link = link;
  question.asked_at = now;
  question.until = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(WriteText{link, std::move(text)});
  asked_.emplace(id, std::move(question));
}

void Session::flush(Time now) {
  while (asked_.size() < in_flight_max) {
    const auto due = std::ranges::find_if(waiting_, [&](const Question& question) { return question.from <= now; });
    if (due == waiting_.end() || !pace_.take(weight_of(due->request.call), now)) return;
    Question next = std::move(*due);
    waiting_.erase(due);
    put(std::move(next), links_.serving(), now);
  }
}

void Session::time_out(Time now) {
  std::vector<std::uint64_t> late;
  for (const auto& [id, question] : asked_)
    if (now >= question.until) late.push_back(id);
  for (const std::uint64_t id : late) {
    Reply none;
    none.text = "the request timed out";
    if (auto found = asked_.extract(id)) take(found.mapped(), std::move(none), now);
  }
}

// ---- the connections ----
void Session::tick(Time now) {
  std::vector<LinkOrder> wanted;
  links_.tick(now, pace_.paused(now), wanted);
  for (LinkOrder& one : wanted) actions_.emplace_back(std::move(one));
  time_out(now);
  if (now - instruments_at_ >= settings_.rules.instruments_every_ms * ns_per_ms) {
    instruments_at_ = now;
    for (std::size_t i = 0; i < markets_.size(); ++i) want({About::instrument, instrument(markets_[i].symbol), i});
  }
  if (now - clock_at_ >= clock_every_ns || now < clock_at_) {
    clock_at_ = now;
    want({About::clock, {}});
  }
  Told told;
  orders_.due(now, told);
  carry_out(std::move(told), now);
  go_on_with_survey(now);
  flush(now);
}

void Session::opened(unsigned link, Time now) {
  links_.opened(link, now);
  put({About::greeting_clock, {}}, link, now);
}

void Session::lost(unsigned link, const std::string& why, Time now) {
  const bool served = links_.serving() == link;
  links_.lost(link, now);
  std::vector<std::uint64_t> unanswered;
  for (const auto& [id, question] : asked_)
    if (question.link == link) unanswered.push_back(id);
  if (served) tell_connected(why);
  for (const std::uint64_t id : unanswered) {
    Reply none;
    none.text = "the connection was lost: " + why;
    if (auto found = asked_.extract(id)) take(found.mapped(), std::move(none), now);
  }
  flush(now);
}

void Session::tell_connected(const std::string& why) {
  const bool known = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  const bool yes = links_.serving() != 0 && known;
  if (yes == connected_) return;
  connected_ = yes;
  desk_.connected(yes, yes ? std::string() : why);
}

void Session::text(unsigned link, std::string_view said, Time now) {
  links_.heard(link, now);
  Word word = Notice::other;
  try {
    word = read_frame(said);
  } catch (const std::exception& error) {
    desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
               std::string("cannot parse a message from the venue: ") + error.what());
    orders_.look_at_all(now);  // it may have been about any
    return;
  }
  if (Reply* reply = std::get_if<Reply>(&word)) {
    if (auto found = asked_.extract(reply->id)) {
      take(found.mapped(), std::move(*reply), now);
    } else if (reply->id == 0 && reply->status == 401) {
      actions_.emplace_back(LinkOrder{LinkOrder::Kind::close, link, "the venue closed the session: " + reply->text});
    } else {
      pace_.heard(*reply, now);  // an answer that came too late: the question was asked again
    }
  } else if (const auto* order = std::get_if<OrderEvent>(&word)) {
    event(*order, now);
  } else if (const auto* transfer = std::get_if<TransferSeen>(&word)) {
    if (auto fact = transfer_report(*transfer, markets_, settings_.currency, account_)) say({*std::move(fact)});
  } else if (std::get<Notice>(word) != Notice::other) {
    links_.ends_soon(link);
  }
  flush(now);
}

void Session::fetched(std::uint64_t id, const HttpAnswer& answer, Time now) {
  if (auto found = asked_.extract(id)) take(found.mapped(), read_body(answer, now), now);
  flush(now);
}

// ---- answers ----
void Session::take(const Question& question, Reply reply, Time now) {
  if (pace_.heard(reply, now))
    desk_.note(Code::VENUE_PAUSE, Severity::warning, "binance",
               "rate limited by the venue, pausing requests for " + std::to_string((pace_.paused_until() - now) / ns_per_s) +
                   " s: " + reply.text);
  if (reply.code == out_of_window) clock_at_ = {};  // the clocks have parted: measured again at once
  try {
    if (reply.good())
      take_good(question, reply, now);
    else
      take_bad(question, reply, now);
  } catch (const std::exception& error) {
    reply.status = 0;
    reply.text = std::string("cannot parse the response: ") + error.what();
    take_bad(question, reply, now);
  }
  if (question.of_survey && survey_ && survey_->open > 0) --survey_->open;
}

void Session::take_good(const Question& question, const Reply& reply, Time now) {
  Told told;
  switch (question.about) {
    case About::clock:
      return set_clock(question, reply, now);
    case About::greeting_clock:
    case About::logon:
    case About::subscribe:
      return greet(question, reply, now);
    case About::instrument:
      return take_instrument(question, reply, now);
    case About::place:
    case About::cancel:
      orders_.seen(read_order(reply.result), {}, now, told);
      break;
    case About::look: {
      OrderSeen seen = read_order(reply.result);
      seen.name = question.name;
      orders_.looked(seen, now, told);
      break;
    }
    case About::owner:
      return take_owner(question, read_order(reply.result), now);
    case About::open_orders:
      for (const OrderSeen& order : read_orders(reply.result))
        if (survey_ && !orders_.owner(orders_.placed_as(order))) survey_->strangers.push_back(order);
      return;
    case About::trades_of_order:
    case About::trades:
      return take_trades(question, reply, now);
    case About::balances:
      if (survey_) survey_->balances = read_balances(reply.result);
      return;
    case About::absence_trades:
    case About::absence_balances:
      return take_absence_check(question, reply, now);
    case About::commission: {
      const std::optional<Ratio> rate = read_fee_rate(reply.result);
      if (rate || question.request.call == Call::account) return on_fee_rate(markets_[question.market].product, rate);
      return want({About::commission, {Call::account, {}}, question.market});
    }
  }
  carry_out(std::move(told), now);
}

void Session::take_bad(const Question& question, const Reply& reply, Time now) {
  Told told;
  switch (question.about) {
    case About::clock:
      return;
    case About::greeting_clock:
    case About::logon:
    case About::subscribe:
      return greet(question, reply, now);
    case About::place:
      return take_refused_order(question, reply, now);
    case About::cancel:
      if (reply.status != 0 && reply.status < 500 && reply.status != 429 && reply.status != 418 && reply.code != out_of_window)
        orders_.cancel_refused(question.name, reply.text, now);
      else
        orders_.unanswered(question.name, reply.text, now, told);
      return carry_out(std::move(told), now);
    case About::look:
      if (reply.code == no_such_order && orders_.note_absence(question.name, question.asked_at)) {
        const std::string& symbol = markets_[question.market].symbol;
        const auto& from = trades_[question.market].from;
        want({About::absence_trades, from ? trades_from(symbol, *from) : newest_trade(symbol), question.market, question.name});
      }
      return;  // it is looked at again
    case About::absence_trades:
    case About::absence_balances:
      return;
    case About::commission:
      if (question.tries + 1 >= tries_max) on_fee_rate(markets_[question.market].product, std::nullopt);
      break;
    case About::instrument:
      if (reply.code == unknown_symbol) return take_instrument(question, reply, now);
      break;
    default:
      break;
  }
  if (question.about == About::trades_of_order) return;  // it comes again
  if (question.tries + 1 < tries_max || question.about == About::instrument) {
    Question again = question;
    ++again.tries;
    again.from = now + (again_after_ns << std::min(question.tries, 6u));
    if (again.of_survey && survey_) ++survey_->open;
    waiting_.push_back(std::move(again));
  } else if (question.of_survey && survey_) {
    survey_->failed = true;
    if (question.about == About::balances)
      desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
                 "cannot read the balances, so the account is not reconciled: " + reply.text);
  }
  if (question.about == About::owner && question.tries + 1 >= tries_max)
    trades_[question.market].ownerless.erase(question.number);
}

void Session::take_refused_order(const Question& question, const Reply& reply, Time now) {
  Told told;
  if (fate_of(reply) == PlacementResult::in_doubt)
    orders_.unanswered(question.name, reply.text, now, told);
  else
    orders_.refused(question.name, order_obstacle::text(cause_of(reply), reply.text), now, told);
  if (reply.code == against_filters)  // they may have changed since morning
    want({About::instrument, instrument(markets_[question.market].symbol), question.market});
  carry_out(std::move(told), now);
}

// clock -> key -> events. The clock comes first: a key is refused where the time is wrong.
void Session::greet(const Question& question, const Reply& reply, Time now) {
  const unsigned link = question.link;
  if (!reply.good()) {
    actions_.emplace_back(LinkOrder{LinkOrder::Kind::close, link, reply.text});
    const bool key_is_wrong = reply.status >= 400 && reply.status < 500 && reply.code <= -1022;
    if (key_is_wrong && std::exchange(trouble_, reply.text) != reply.text)
      desk_.note(Code::KEY_REFUSED, Severity::critical, "binance", "the venue rejected the API key: " + reply.text);
    return;
  }
  const std::uint64_t id = ++ids_;
  if (question.about == About::greeting_clock) {
    set_clock(question, reply, now);
    return write({About::logon, {Call::logon, {}}}, link, logon_frame(id, key_, stamp(now)), id, now);
  }
  if (question.about == About::logon) {
    const Request subscribe{Call::subscribe, {}};
    return write({About::subscribe, subscribe}, link, frame(id, subscribe, stamp(now)), id, now);
  }
  trouble_.clear();
  const bool gap = links_.serving() == 0;
  links_.greeted(link, now);
  if (gap) {
    orders_.look_at_all(now);
    may_lack_trades_ = true;
    ++news_;  // a survey that is under way reads the trades once more
  }
  tell_connected("");
}

void Session::set_clock(const Question& question, const Reply& reply, Time now) {
  const auto venue_ms = reply.result.as_object().at("serverTime").to_number<std::int64_t>();
  clock_ahead_ms_ = venue_ms - (question.asked_at.ns + (now - question.asked_at) / 2) / ns_per_ms;
  clock_error_ms_ = (now - question.asked_at) / 2 / ns_per_ms;
  clock_at_ = now;
}

void Session::take_instrument(const Question& question, const Reply& reply, Time now) {
  Market& market = markets_[question.market];
  InstrumentReported report;
  if (reply.good()) {
    const Instrument known = read_instrument(reply.result, market.symbol);
    market.base = known.base;
    report = report_of(known, market.product, account_, now);
    if (known.quote != settings_.currency) {
      report.trades = false;
      report.status = "quoted in " + known.quote + ", but the account currency is " + settings_.currency;
    }
  } else {
    report.product = market.product;
    report.account = account_;
    report.trades = false;
    report.status = "the venue does not list symbol " + market.symbol;
    report.at = now;
  }
  instruments_[question.market] = report;
  if (on_fee_rate) want({About::commission, commission(market.symbol), question.market});
  say({report});
  tell_connected("");
}

// ---- account events ----
void Session::event(const OrderEvent& event, Time now) {
  const auto market = market_of(event.order.symbol);
  if (!market) {
    if (!event.trade) return;
    if (auto fact = stranger_trade(*event.trade, settings_.currency, account_)) say({*std::move(fact)});
    return;
  }
  const std::string name = orders_.placed_as(event.order);
  if (!orders_.owner(name)) return stranger(event, *market, now);
  Told told;
  orders_.seen(event.order, event.reason, now, told);
  if (event.trade) trade(*event.trade, name, now, told);
  carry_out(std::move(told), now);
}

// An order of a person or of another program: told as it is, and left alone.
void Session::stranger(const OrderEvent& event, std::size_t market, Time now) {
  if (event.trade) {
    Told told;
    trade(*event.trade, event.order.name, now, told);
    return carry_out(std::move(told), now);
  }
  if (desk_.find(event.order.name)) return;  // ours, and closed long ago
  ExecutionReported report;
  report.order = order_id_of(event.order.name, event.order.number);
  report.venue_order = VenueOrderId(std::to_string(event.order.number));
  report.type = event.order.standing == Standing::works      ? ExecutionType::accepted
                : event.order.standing == Standing::rejected ? ExecutionType::rejected
                : event.order.standing == Standing::expired  ? ExecutionType::expired
                                                             : ExecutionType::canceled;
  report.product = markets_[market].product;
  report.side = event.order.side;
  report.cumulative_quantity = event.order.executed;
  report.leaves_quantity = event.order.quantity - event.order.executed;
  report.text = "the order was not placed by this node";
  report.at = event.order.at;
  report.account = account_;
  say({report});
}

// `name`: of its order.
void Session::trade(const TradeSeen& trade, const std::string& name, Time now, Told& told) {
  const std::size_t market = *market_of(trade.symbol);
  const bool is_news = trades_[market].said.insert(trade.id).second;
  if (is_news) ++news_;
  const auto own = orders_.owner(name);
  if (is_news && !own) {  // the account learns of it at once
    manual_trades_.take_trade(markets_[market].product, trade.side);
    manual_trades_.take_state(now);
  }
  ClientOrderId order = own ? *own : order_id_of(name, trade.order);
  if (!own)
    if (const auto known = desk_.find(name)) order = known->command.order;
  Message report = trade_report(trade, order, markets_[market], settings_.currency, account_);
  if (auto* with_fee = std::get_if<TradeReported>(&report))
    with_fee->fee_product = product_of_asset(with_fee->fee_asset, markets_);
  if (!orders_.traded(trade, report, now, told) && is_news) told.say.emplace_back(report);
}

}  // namespace tally::binance_spot
