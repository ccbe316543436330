// Protocol state machine for one Binance spot account. It schedules requests, and handles responses and account events.
//
// The desk (BrokerDesk) records orders and passes reports to the account. A link is a WebSocket connection, or 0 for REST. A
// survey collects the account state for reconciliation (survey.cpp). Told holds the reports and requests that Orders produces.
#include "venues/binance_spot/session.hpp"

#include <algorithm>

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::binance_spot {
namespace {

constexpr std::size_t in_flight_max = 8, waiting_max = 10'000;
constexpr std::int64_t clock_every_ns = 600 * ns_per_s;
constexpr unsigned tries_max = 4;
constexpr std::int64_t query_retry_delay_ns = 250 * ns_per_ms;  // doubles with each retry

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
      limiter_(settings.rules.weight_per_minute),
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

// ---- commands from the account ----
void Session::start(Time now) {
  load_recorded_trades(now);
  for (const DeskOrder& order : desk_.open_orders())
    if (const auto market = market_of(order.command.batch.product)) orders_.restore(order, markets_[*market].symbol, now);
  tick(now);
}

void Session::restore(Time now) {
  if (std::ranges::none_of(trades_, [](const Trades& trades) { return trades.from.has_value(); })) load_recorded_trades(now);
  for (const DeskOrder& order : desk_.open_orders())
    if (const auto market = market_of(order.command.batch.product); market && order.restored)
      orders_.restore(order, markets_[*market].symbol, now);
}

void Session::proceed(const PlacementDecided& decided, Time now) {
  orders_.resume(decided.order, now);
  tick(now);
}

// Returns why a sell must be refused because of a possible manual trade (see ManualTradeGuard). An uninterrupted event stream
// counts as a current list of trades. Orders from a node of an earlier release have no placements and are never refused here.
std::optional<std::string> Session::exit_refusal(const OrderCommanded& order, Time now) {
  const auto recorded = desk_.find(std::string(order.order.text()));
  if (order.side != Side::sell || !recorded || recorded->placements.empty()) return std::nullopt;
  manual_trades_.take_list(order.batch.product, may_lack_trades_ ? Time{} : now);
  return manual_trades_.refusal(order, true, desk_, now);
}

void Session::place(const OrderCommanded& order, Time now) {
  if (orders_.knows(order.order)) return;
  const auto market = market_of(order.batch.product);
  std::string why;
  if (!market)
    why = "the broker settings have no symbol for " + std::string(order.batch.product.text());
  else if (limiter_.paused(now))
    why = order_obstacle::text(order_obstacle::rate_limited, "requests are paused by the venue's rate limit");
  else if (limiter_.orders_paused(now))
    why = order_obstacle::text(order_obstacle::rate_limited, "new orders are paused by the venue's order rate limit");
  else if (links_.serving() == 0 || !connected_)
    why = text_of(Code::NOT_CONNECTED);
  else
    why = exit_refusal(order, now).value_or("");
  if (!why.empty()) {  // the order was never sent, so it is safe to reject
    ExecutionReported refused;
    refused.order = order.order;
    refused.type = ExecutionType::rejected;
    refused.product = order.batch.product;
    refused.side = order.side;
    refused.text = why;
    refused.at = now;
    refused.account = account_;
    return report_to_account({refused});
  }
  Told output;
  orders_.place(order, markets_[*market].symbol, now, output);
  dispatch(std::move(output), now);
}

void Session::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (!market) return;
  if (!order.closed) orders_.restore(order, markets_[*market].symbol, now);
  Told output;
  orders_.cancel(cancel.order, now, output);
  dispatch(std::move(output), now);
}

void Session::change(const OrderChangeCommanded& change, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (market && !order.closed) orders_.restore(order, markets_[*market].symbol, now);
  if (!orders_.knows(change.order))
    return report_to_account(
        {OrderChangeReported{change.order, change.number, false, "the order is no longer open", now, account_}});
  Told output;
  orders_.change(change, now, output);
  dispatch(std::move(output), now);
}

void Session::report_to_account(std::vector<Message> reports) {
  if (!reports.empty()) desk_.say(std::move(reports));
}

void Session::dispatch(Told output, Time now) {
  for (const auto& [order, name] : output.names) desk_.name(order, name);
  report_to_account(std::move(output.say));
  for (const Trouble& trouble : output.troubles)
    desk_.note(Code::ORDER_UNANSWERED, Severity::critical, std::string(trouble.order.text()), trouble.text);
  for (const Step& step : output.steps) dispatch(step, now);
}

void Session::dispatch(const Step& step, Time now) {
  Query query;
  query.name = step.name;
  query.market = *market_of(step.symbol);
  const unsigned link = links_.serving();
  switch (step.kind) {
    case Step::Kind::place:
      if (link == 0 || limiter_.orders_paused(now)) return;  // Orders::due() repeats the step
      return send_order(step, std::move(query), now);
    case Step::Kind::cancel:
      if (limiter_.paused(now)) return;
      query.purpose = Purpose::cancel;
      query.request = step.number != 0 ? cancel_numbered(step.symbol, step.number) : binance_spot::cancel(step.symbol, step.name);
      return send_now(std::move(query), link, now);
    case Step::Kind::look:
      query.purpose = Purpose::look;
      query.request = step.number != 0 ? order_numbered(step.symbol, step.number) : order_named(step.symbol, step.name);
      return enqueue(std::move(query));
    case Step::Kind::trades:
      query.purpose = Purpose::trades_of_order;
      query.number = step.number;
      query.request = trades_of(step.symbol, step.number);
      return enqueue(std::move(query));
  }
}

// If the account has not yet decided the part's placement (its client order ID and deadline), the part stays unsent and
// Orders::due() repeats the step.
void Session::send_order(const Step& step, Query query, Time now) {
  if (const auto order = desk_.find(std::string(step.order.text())); order && !order->placements.empty()) {
    const auto placement = std::ranges::find(order->placements, step.name, &Placement::client_id);
    if (placement == order->placements.end()) return report_to_account({order->next_placement(step.name)});
    if (placement->deadline - now < ns_per_ms || order->sent_elsewhere) {
      Told output;
      orders_.written(step.name, now);
      if (!order->sent_elsewhere)
        orders_.refused(step.name,
                        placement->deadline == Time{} ? "the rest of the order was not placed"
                                                      : order_obstacle::text(order_obstacle::broker_unavailable,
                                                                             "the order's deadline passed before it was sent"),
                        now, output);
      return dispatch(std::move(output), now);
    }
    query.deadline = placement->deadline;
  } else if (step.renamed) {
    desk_.name(step.order, step.name);
  }
  query.purpose = Purpose::place;
  query.request = binance_spot::place(step.terms, step.name, step.quantity, step.symbol, settings_.self_trade);
  send_now(std::move(query), links_.serving(), now);
  orders_.written(step.name, now);
}

// ---- requests ----
void Session::enqueue(Query query) {
  const auto same = [&](const Query& other) {
    return other.purpose == query.purpose && other.name == query.name && other.market == query.market &&
           other.number == query.number && !query.of_survey && !other.of_survey;
  };
  const auto same_in_flight = [&](const auto& one) { return same(one.second); };
  if (waiting_.size() >= waiting_max || std::ranges::any_of(waiting_, same) || std::ranges::any_of(in_flight_, same_in_flight))
    return;
  waiting_.push_back(std::move(query));
}

void Session::send_now(Query query, unsigned link, Time now) {
  const std::uint64_t id = ++ids_;
  if (link != 0) {
    Stamp window = stamp(now);
    if (query.deadline != Time{}) window.window_ms = std::min(window.window_ms, (query.deadline - now) / ns_per_ms);
    if (query.purpose == Purpose::place) window.at_ms -= clock_error_ms_;  // a stamp that is too late would extend the deadline
    std::string text = frame(id, query.request, window);
    return write(std::move(query), link, std::move(text), id, now);
  }
  query.link = 0;
  query.sent_at = now;
  query.until = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(Fetch{id, http(query.request, key_, stamp(now))});
  in_flight_.emplace(id, std::move(query));
}

void Session::write(Query query, unsigned link, std::string text, std::uint64_t id, Time now) {
  query.link = link;
  query.sent_at = now;
  query.until = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(WriteText{link, std::move(text)});
  in_flight_.emplace(id, std::move(query));
}

void Session::flush(Time now) {
  while (in_flight_.size() < in_flight_max) {
    const auto due = std::ranges::find_if(waiting_, [&](const Query& query) { return query.from <= now; });
    if (due == waiting_.end() || !limiter_.take(weight_of(due->request.call), now)) return;
    Query next = std::move(*due);
    waiting_.erase(due);
    send_now(std::move(next), links_.serving(), now);
  }
}

void Session::time_out(Time now) {
  std::vector<std::uint64_t> late;
  for (const auto& [id, query] : in_flight_)
    if (now >= query.until) late.push_back(id);
  for (const std::uint64_t id : late) {
    Reply no_response;
    no_response.text = "the request timed out";
    if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), std::move(no_response), now);
  }
}

// ---- the connections ----
void Session::tick(Time now) {
  std::vector<LinkOrder> link_commands;
  links_.tick(now, limiter_.paused(now), link_commands);
  for (LinkOrder& one : link_commands) actions_.emplace_back(std::move(one));
  time_out(now);
  if (now - instruments_at_ >= settings_.rules.instruments_every_ms * ns_per_ms) {
    instruments_at_ = now;
    for (std::size_t i = 0; i < markets_.size(); ++i) enqueue({Purpose::instrument, instrument(markets_[i].symbol), i});
  }
  if (now - clock_at_ >= clock_every_ns || now < clock_at_) {
    clock_at_ = now;
    enqueue({Purpose::clock, {}});
  }
  Told output;
  orders_.due(now, output);
  dispatch(std::move(output), now);
  continue_survey(now);
  flush(now);
}

void Session::opened(unsigned link, Time now) {
  links_.opened(link, now);
  send_now({Purpose::handshake_clock, {}}, link, now);
}

void Session::lost(unsigned link, const std::string& why, Time now) {
  const bool served = links_.serving() == link;
  links_.lost(link, now);
  std::vector<std::uint64_t> unanswered;
  for (const auto& [id, query] : in_flight_)
    if (query.link == link) unanswered.push_back(id);
  if (served) report_connection(why);
  for (const std::uint64_t id : unanswered) {
    Reply no_response;
    no_response.text = "the connection was lost: " + why;
    if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), std::move(no_response), now);
  }
  flush(now);
}

void Session::report_connection(const std::string& why) {
  const bool has_instruments = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  const bool is_connected = links_.serving() != 0 && has_instruments;
  if (is_connected == connected_) return;
  connected_ = is_connected;
  desk_.connected(is_connected, is_connected ? std::string() : why);
}

void Session::text(unsigned link, std::string_view payload, Time now) {
  links_.heard(link, now);
  Word parsed_frame = Notice::other;
  try {
    parsed_frame = read_frame(payload);
  } catch (const std::exception& error) {
    desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
               std::string("cannot parse a message from the venue: ") + error.what());
    orders_.look_at_all(now);  // the message may have concerned any order
    return;
  }
  if (Reply* reply = std::get_if<Reply>(&parsed_frame)) {
    if (auto found = in_flight_.extract(reply->id)) {
      handle_reply(found.mapped(), std::move(*reply), now);
    } else if (reply->id == 0 && reply->status == 401) {
      actions_.emplace_back(LinkOrder{LinkOrder::Kind::close, link, "the venue closed the session: " + reply->text});
    } else {
      limiter_.heard(*reply, now);  // a late response to a timed-out request matters only to the rate limiter
    }
  } else if (const auto* order = std::get_if<OrderEvent>(&parsed_frame)) {
    event(*order, now);
  } else if (const auto* transfer = std::get_if<TransferSeen>(&parsed_frame)) {
    if (auto fact = transfer_report(*transfer, markets_, settings_.currency, account_)) report_to_account({*std::move(fact)});
  } else if (std::get<Notice>(parsed_frame) != Notice::other) {
    links_.ends_soon(link);
  }
  flush(now);
}

void Session::fetched(std::uint64_t id, const HttpAnswer& answer, Time now) {
  if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), read_body(answer, now), now);
  flush(now);
}

// ---- responses ----
void Session::handle_reply(const Query& query, Reply reply, Time now) {
  if (limiter_.heard(reply, now))
    desk_.note(Code::VENUE_PAUSE, Severity::warning, "binance",
               "rate limited by the venue, pausing requests for " + std::to_string((limiter_.paused_until() - now) / ns_per_s) +
                   " s: " + reply.text);
  if (reply.code == out_of_window) clock_at_ = {};  // the clocks have drifted apart, so measure the offset again
  try {
    if (reply.good())
      handle_success(query, reply, now);
    else
      handle_failure(query, reply, now);
  } catch (const std::exception& error) {
    reply.status = 0;
    reply.text = std::string("cannot parse the response: ") + error.what();
    handle_failure(query, reply, now);
  }
  if (query.of_survey && survey_ && survey_->open > 0) --survey_->open;
}

void Session::handle_success(const Query& query, const Reply& reply, Time now) {
  Told output;
  switch (query.purpose) {
    case Purpose::clock:
      return set_clock(query, reply, now);
    case Purpose::handshake_clock:
    case Purpose::logon:
    case Purpose::subscribe:
      return continue_handshake(query, reply, now);
    case Purpose::instrument:
      return handle_instrument(query, reply, now);
    case Purpose::place:
    case Purpose::cancel:
      orders_.seen(read_order(reply.result), {}, now, output);
      break;
    case Purpose::look: {
      OrderSeen seen = read_order(reply.result);
      seen.name = query.name;
      orders_.looked(seen, now, output);
      break;
    }
    case Purpose::owner:
      return handle_trade_owner(query, read_order(reply.result), now);
    case Purpose::open_orders:
      for (const OrderSeen& order : read_orders(reply.result))
        if (survey_ && !orders_.owner(orders_.placed_as(order))) survey_->external_orders.push_back(order);
      return;
    case Purpose::trades_of_order:
    case Purpose::trades:
      return handle_trades(query, reply, now);
    case Purpose::balances:
      if (survey_) survey_->balances = read_balances(reply.result);
      return;
    case Purpose::absence_trades:
    case Purpose::absence_balances:
      return handle_absence_check(query, reply, now);
    case Purpose::commission: {
      const std::optional<Ratio> rate = read_fee_rate(reply.result);
      if (rate || query.request.call == Call::account) return on_fee_rate(markets_[query.market].product, rate);
      return enqueue({Purpose::commission, {Call::account, {}}, query.market});
    }
  }
  dispatch(std::move(output), now);
}

void Session::handle_failure(const Query& query, const Reply& reply, Time now) {
  Told output;
  switch (query.purpose) {
    case Purpose::clock:
      return;
    case Purpose::handshake_clock:
    case Purpose::logon:
    case Purpose::subscribe:
      return continue_handshake(query, reply, now);
    case Purpose::place:
      return handle_order_error(query, reply, now);
    case Purpose::cancel:
      if (reply.status != 0 && reply.status < 500 && reply.status != 429 && reply.status != 418 && reply.code != out_of_window)
        orders_.cancel_refused(query.name, reply.text, now);
      else
        orders_.unanswered(query.name, reply.text, now, output);
      return dispatch(std::move(output), now);
    case Purpose::look:
      if (reply.code == no_such_order && orders_.note_absence(query.name, query.sent_at)) {
        const std::string& symbol = markets_[query.market].symbol;
        const auto& from = trades_[query.market].from;
        enqueue({Purpose::absence_trades, from ? trades_from(symbol, *from) : newest_trade(symbol), query.market, query.name});
      }
      return;  // Orders::due() repeats the query
    case Purpose::absence_trades:
    case Purpose::absence_balances:
      return;
    case Purpose::commission:
      if (query.tries + 1 >= tries_max) on_fee_rate(markets_[query.market].product, std::nullopt);
      break;
    case Purpose::instrument:
      if (reply.code == unknown_symbol) return handle_instrument(query, reply, now);
      break;
    default:
      break;
  }
  if (query.purpose == Purpose::trades_of_order) return;  // Orders::due() repeats the query
  if (query.tries + 1 < tries_max || query.purpose == Purpose::instrument) {
    Query retry = query;
    ++retry.tries;
    retry.from = now + (query_retry_delay_ns << std::min(query.tries, 6u));
    if (retry.of_survey && survey_) ++survey_->open;
    waiting_.push_back(std::move(retry));
  } else if (query.of_survey && survey_) {
    survey_->failed = true;
    if (query.purpose == Purpose::balances)
      desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
                 "cannot read the balances, so the account is not reconciled: " + reply.text);
  }
  if (query.purpose == Purpose::owner && query.tries + 1 >= tries_max) trades_[query.market].ownerless.erase(query.number);
}

void Session::handle_order_error(const Query& query, const Reply& reply, Time now) {
  Told output;
  if (fate_of(reply) == PlacementResult::in_doubt)
    orders_.unanswered(query.name, reply.text, now, output);
  else
    orders_.refused(query.name, order_obstacle::text(cause_of(reply), reply.text), now, output);
  if (reply.code == against_filters)  // the symbol's filters may have changed since they were loaded
    enqueue({Purpose::instrument, instrument(markets_[query.market].symbol), query.market});
  dispatch(std::move(output), now);
}

// Advances the handshake: clock sync, logon, event subscription. The clock comes first, because a logon with a wrong timestamp is
// rejected.
void Session::continue_handshake(const Query& query, const Reply& reply, Time now) {
  const unsigned link = query.link;
  if (!reply.good()) {
    actions_.emplace_back(LinkOrder{LinkOrder::Kind::close, link, reply.text});
    const bool key_is_wrong = reply.status >= 400 && reply.status < 500 && reply.code <= -1022;
    if (key_is_wrong && std::exchange(key_error_, reply.text) != reply.text)
      desk_.note(Code::KEY_REFUSED, Severity::critical, "binance", "the venue rejected the API key: " + reply.text);
    return;
  }
  const std::uint64_t id = ++ids_;
  if (query.purpose == Purpose::handshake_clock) {
    set_clock(query, reply, now);
    return write({Purpose::logon, {Call::logon, {}}}, link, logon_frame(id, key_, stamp(now)), id, now);
  }
  if (query.purpose == Purpose::logon) {
    const Request subscribe{Call::subscribe, {}};
    return write({Purpose::subscribe, subscribe}, link, frame(id, subscribe, stamp(now)), id, now);
  }
  key_error_.clear();
  const bool gap = links_.serving() == 0;
  links_.greeted(link, now);
  if (gap) {
    orders_.look_at_all(now);
    may_lack_trades_ = true;
    ++trades_seen_;  // makes an account state query in progress read the trades again
  }
  report_connection("");
}

void Session::set_clock(const Query& query, const Reply& reply, Time now) {
  const auto venue_ms = reply.result.as_object().at("serverTime").to_number<std::int64_t>();
  clock_ahead_ms_ = venue_ms - (query.sent_at.ns + (now - query.sent_at) / 2) / ns_per_ms;
  clock_error_ms_ = (now - query.sent_at) / 2 / ns_per_ms;
  clock_at_ = now;
}

void Session::handle_instrument(const Query& query, const Reply& reply, Time now) {
  Market& market = markets_[query.market];
  InstrumentReported report;
  if (reply.good()) {
    const Instrument listing = read_instrument(reply.result, market.symbol);
    market.base = listing.base;
    report = report_of(listing, market.product, account_, now);
    if (listing.quote != settings_.currency) {
      report.trades = false;
      report.status = "quoted in " + listing.quote + ", but the account currency is " + settings_.currency;
    }
  } else {
    report.product = market.product;
    report.account = account_;
    report.trades = false;
    report.status = "the venue does not list symbol " + market.symbol;
    report.at = now;
  }
  instruments_[query.market] = report;
  if (on_fee_rate) enqueue({Purpose::commission, commission(market.symbol), query.market});
  report_to_account({report});
  report_connection("");
}

// ---- account events ----
void Session::event(const OrderEvent& event, Time now) {
  const auto market = market_of(event.order.symbol);
  if (!market) {
    if (!event.trade) return;
    if (auto fact = stranger_trade(*event.trade, settings_.currency, account_)) report_to_account({*std::move(fact)});
    return;
  }
  const std::string name = orders_.placed_as(event.order);
  if (!orders_.owner(name)) return report_external_order(event, *market, now);
  Told output;
  orders_.seen(event.order, event.reason, now, output);
  if (event.trade) trade(*event.trade, name, now, output);
  dispatch(std::move(output), now);
}

// Reports an external order, placed manually or by another program. The adapter does not manage it.
void Session::report_external_order(const OrderEvent& event, std::size_t market, Time now) {
  if (event.trade) {
    Told output;
    trade(*event.trade, event.order.name, now, output);
    return dispatch(std::move(output), now);
  }
  if (desk_.find(event.order.name)) return;  // one of our orders that closed long ago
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
  report_to_account({report});
}

// `name` is the client order ID of the trade's order.
void Session::trade(const TradeSeen& trade, const std::string& name, Time now, Told& output) {
  const std::size_t market = *market_of(trade.symbol);
  const bool is_new = trades_[market].reported.insert(trade.id).second;
  if (is_new) ++trades_seen_;
  const auto own = orders_.owner(name);
  if (is_new && !own) {  // an external trade, which is reported to the account immediately
    manual_trades_.take_trade(markets_[market].product, trade.side);
    manual_trades_.take_state(now);
  }
  ClientOrderId order = own ? *own : order_id_of(name, trade.order);
  if (!own)
    if (const auto recorded = desk_.find(name)) order = recorded->command.order;
  Message report = trade_report(trade, order, markets_[market], settings_.currency, account_);
  if (auto* with_fee = std::get_if<TradeReported>(&report))
    with_fee->fee_product = product_of_asset(with_fee->fee_asset, markets_);
  if (!orders_.traded(trade, report, now, output) && is_new) output.say.emplace_back(report);
}

}  // namespace tally::binance_spot
