// Protocol state machine for one Binance spot account. It schedules requests, and handles responses and account events. Orders
// and reports are recorded by the BrokerDesk, which passes them to the account.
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
  if (std::ranges::none_of(trades_, [](const Trades& trades) { return trades.next_query_id.has_value(); }))
    load_recorded_trades(now);
  for (const DeskOrder& order : desk_.open_orders())
    if (const auto market = market_of(order.command.batch.product); market && order.restored)
      orders_.restore(order, markets_[*market].symbol, now);
}

void Session::proceed(const PlacementDecided& decided, Time now) {
  orders_.resume(decided.order, now);
  tick(now);
}

// Returns why a sell must be refused because the position may have been closed manually (see ManualTradeGuard). While the event
// stream is uninterrupted, the fills count as up to date. An order without placements is never refused here.
std::optional<std::string> Session::exit_refusal(const OrderCommanded& order, Time now) {
  const auto recorded = desk_.find(std::string(order.order.text()));
  if (order.side != Side::sell || !recorded || recorded->placements.empty()) return std::nullopt;
  manual_trades_.record_fills_queried(order.batch.product, may_lack_trades_ ? Time{} : now);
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
  else if (links_.active_link() == 0 || !connected_)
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
  OrderEffects output;
  orders_.place(order, markets_[*market].symbol, now, output);
  dispatch(std::move(output), now);
}

void Session::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (!market) return;
  if (!order.closed) orders_.restore(order, markets_[*market].symbol, now);
  OrderEffects output;
  orders_.cancel(cancel.order, now, output);
  dispatch(std::move(output), now);
}

void Session::change(const OrderChangeCommanded& change, const DeskOrder& order, Time now) {
  const auto market = market_of(order.command.batch.product);
  if (market && !order.closed) orders_.restore(order, markets_[*market].symbol, now);
  if (!orders_.knows(change.order))
    return report_to_account(
        {OrderChangeReported{change.order, change.number, false, "the order is no longer open", now, account_}});
  OrderEffects output;
  orders_.change(change, now, output);
  dispatch(std::move(output), now);
}

void Session::report_to_account(std::vector<Message> reports) {
  if (!reports.empty()) desk_.say(std::move(reports));
}

void Session::dispatch(OrderEffects output, Time now) {
  auto [reports, requests, alerts, new_client_ids] = std::move(output);
  for (const auto& [order, client_id] : new_client_ids) desk_.name(order, client_id);
  report_to_account(std::move(reports));
  for (const OrderAlert& alert : alerts)
    desk_.note(Code::ORDER_UNANSWERED, Severity::critical, std::string(alert.order.text()), alert.text);
  for (const Step& request : requests) dispatch(request, now);
}

void Session::dispatch(const Step& step, Time now) {
  Query query;
  query.client_id = step.name;
  query.market = *market_of(step.symbol);
  const unsigned link = links_.active_link();
  switch (step.kind) {
    case Step::Kind::place:
      if (link == 0 || limiter_.orders_paused(now)) return;  // Orders::run_timers() repeats the step
      return send_order(step, std::move(query), now);
    case Step::Kind::cancel:
      if (limiter_.paused(now)) return;
      query.purpose = Purpose::cancel;
      query.request =
          step.number != 0 ? cancel_by_venue_id(step.symbol, step.number) : binance_spot::cancel(step.symbol, step.name);
      return send_now(std::move(query), link, now);
    case Step::Kind::status:
      query.purpose = Purpose::order_status;
      query.request =
          step.number != 0 ? status_by_venue_id(step.symbol, step.number) : status_by_client_id(step.symbol, step.name);
      return enqueue(std::move(query));
    case Step::Kind::trades:
      query.purpose = Purpose::trades_of_order;
      query.venue_id = step.number;
      query.request = trades_of(step.symbol, step.number);
      return enqueue(std::move(query));
  }
}

// Sends a new order, or the replacement of an amended one. The account must first permit its client order ID and set a send
// deadline (a Placement). Until then nothing is sent, and Orders::run_timers() repeats the request.
void Session::send_order(const Step& step, Query query, Time now) {
  if (const auto order = desk_.find(std::string(step.order.text())); order && !order->placements.empty()) {
    const auto placement = std::ranges::find(order->placements, step.name, &Placement::client_id);
    if (placement == order->placements.end()) return report_to_account({order->next_placement(step.name)});
    if (placement->deadline - now < ns_per_ms || order->sent_elsewhere) {
      OrderEffects output;
      orders_.on_sent(step.name, now);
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
  send_now(std::move(query), links_.active_link(), now);
  orders_.on_sent(step.name, now);
}

// ---- requests ----
void Session::enqueue(Query query) {
  const auto same = [&](const Query& other) {
    return other.purpose == query.purpose && other.client_id == query.client_id && other.market == query.market &&
           other.venue_id == query.venue_id && !query.for_snapshot && !other.for_snapshot;
  };
  const auto same_in_flight = [&](const auto& one) { return same(one.second); };
  if (waiting_.size() >= waiting_max || std::ranges::any_of(waiting_, same) || std::ranges::any_of(in_flight_, same_in_flight))
    return;
  waiting_.push_back(std::move(query));
}

// Sends over the WebSocket connection `link`, or over REST if it is 0.
void Session::send_now(Query query, unsigned link, Time now) {
  const std::uint64_t id = ++last_request_id_;
  if (link != 0) {
    Stamp window = stamp(now);
    if (query.deadline != Time{}) window.window_ms = std::min(window.window_ms, (query.deadline - now) / ns_per_ms);
    if (query.purpose == Purpose::place) window.at_ms -= clock_error_ms_;  // a stamp that is too late would extend the deadline
    std::string text = frame(id, query.request, window);
    return write(std::move(query), link, std::move(text), id, now);
  }
  query.link = 0;
  query.sent_at = now;
  query.timeout_at = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(Fetch{id, http(query.request, key_, stamp(now))});
  in_flight_.emplace(id, std::move(query));
}

void Session::write(Query query, unsigned link, std::string text, std::uint64_t id, Time now) {
  query.link = link;
  query.sent_at = now;
  query.timeout_at = now + settings_.rules.answer_within_ms * ns_per_ms;
  actions_.emplace_back(WriteText{link, std::move(text)});
  in_flight_.emplace(id, std::move(query));
}

void Session::send_queued(Time now) {
  while (in_flight_.size() < in_flight_max) {
    const auto due = std::ranges::find_if(waiting_, [&](const Query& query) { return query.not_before <= now; });
    if (due == waiting_.end() || !limiter_.take(weight_of(due->request.call), now)) return;
    Query next = std::move(*due);
    waiting_.erase(due);
    send_now(std::move(next), links_.active_link(), now);
  }
}

void Session::expire_requests(Time now) {
  std::vector<std::uint64_t> late;
  for (const auto& [id, query] : in_flight_)
    if (now >= query.timeout_at) late.push_back(id);
  for (const std::uint64_t id : late) {
    Reply no_response;
    no_response.text = "the request timed out";
    if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), std::move(no_response), now);
  }
}

// ---- the connections ----
void Session::tick(Time now) {
  std::vector<LinkCommand> link_commands;
  links_.tick(now, limiter_.paused(now), link_commands);
  for (LinkCommand& one : link_commands) actions_.emplace_back(std::move(one));
  expire_requests(now);
  if (now - instruments_at_ >= settings_.rules.instruments_every_ms * ns_per_ms) {
    instruments_at_ = now;
    for (std::size_t i = 0; i < markets_.size(); ++i) enqueue({Purpose::instrument, instrument(markets_[i].symbol), i});
  }
  if (now - clock_at_ >= clock_every_ns || now < clock_at_) {
    clock_at_ = now;
    enqueue({Purpose::clock, {}});
  }
  OrderEffects output;
  orders_.run_timers(now, output);
  dispatch(std::move(output), now);
  continue_snapshot(now);
  send_queued(now);
}

void Session::opened(unsigned link, Time now) {
  links_.opened(link, now);
  send_now({Purpose::handshake_clock, {}}, link, now);
}

void Session::lost(unsigned link, const std::string& why, Time now) {
  const bool was_active = links_.active_link() == link;
  links_.lost(link, now);
  std::vector<std::uint64_t> unanswered;
  for (const auto& [id, query] : in_flight_)
    if (query.link == link) unanswered.push_back(id);
  if (was_active) report_connection(why);
  for (const std::uint64_t id : unanswered) {
    Reply no_response;
    no_response.text = "the connection was lost: " + why;
    if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), std::move(no_response), now);
  }
  send_queued(now);
}

void Session::report_connection(const std::string& why) {
  const bool has_instruments = std::ranges::all_of(instruments_, [](const auto& one) { return one.has_value(); });
  const bool is_connected = links_.active_link() != 0 && has_instruments;
  if (is_connected == connected_) return;
  connected_ = is_connected;
  desk_.connected(is_connected, is_connected ? std::string() : why);
}

// Handles an incoming WebSocket text frame.
void Session::text(unsigned link, std::string_view payload, Time now) {
  links_.on_frame(link, now);
  ParsedFrame parsed_frame = Notice::other;
  try {
    parsed_frame = read_frame(payload);
  } catch (const std::exception& error) {
    desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
               std::string("cannot parse a message from the venue: ") + error.what());
    orders_.query_all_open(now);  // the message may have concerned any order
    return;
  }
  if (Reply* reply = std::get_if<Reply>(&parsed_frame)) {
    if (auto found = in_flight_.extract(reply->id)) {
      handle_reply(found.mapped(), std::move(*reply), now);
    } else if (reply->id == 0 && reply->status == 401) {
      actions_.emplace_back(LinkCommand{LinkCommand::Kind::close, link, "the venue closed the session: " + reply->text});
    } else {
      limiter_.heard(*reply, now);  // a late response to a timed-out request matters only to the rate limiter
    }
  } else if (const auto* order = std::get_if<OrderEvent>(&parsed_frame)) {
    handle_order_event(*order, now);
  } else if (const auto* transfer = std::get_if<TransferSeen>(&parsed_frame)) {
    if (auto fact = transfer_report(*transfer, markets_, settings_.currency, account_)) report_to_account({*std::move(fact)});
  } else if (std::get<Notice>(parsed_frame) != Notice::other) {
    links_.ends_soon(link);
  }
  send_queued(now);
}

// Handles a REST response.
void Session::fetched(std::uint64_t id, const HttpAnswer& answer, Time now) {
  if (auto found = in_flight_.extract(id)) handle_reply(found.mapped(), read_body(answer, now), now);
  send_queued(now);
}

// ---- responses ----
void Session::handle_reply(const Query& query, Reply reply, Time now) {
  if (limiter_.heard(reply, now))
    desk_.note(Code::VENUE_PAUSE, Severity::warning, "binance",
               "rate limited by the venue, pausing requests for " + std::to_string((limiter_.paused_until() - now) / ns_per_s) +
                   " s: " + reply.text);
  if (reply.code == outside_recv_window) clock_at_ = {};  // the clocks have drifted apart, so measure the offset again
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
  if (query.for_snapshot && snapshot_ && snapshot_->pending_queries > 0) --snapshot_->pending_queries;
}

void Session::handle_success(const Query& query, const Reply& reply, Time now) {
  OrderEffects output;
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
      orders_.on_order_update(read_order(reply.result), {}, now, output);
      break;
    case Purpose::order_status: {
      OrderSeen seen = read_order(reply.result);
      seen.name = query.client_id;
      orders_.on_status_result(seen, now, output);
      break;
    }
    case Purpose::order_of_trade:
      return handle_order_of_trade(query, read_order(reply.result), now);
    case Purpose::open_orders:
      for (const OrderSeen& order : read_orders(reply.result))
        if (snapshot_ && !orders_.owner(orders_.placed_as(order))) snapshot_->external_orders.push_back(order);
      return;
    case Purpose::trades_of_order:
    case Purpose::trades:
      return handle_trades(query, reply, now);
    case Purpose::balances:
      if (snapshot_) snapshot_->balances = read_balances(reply.result);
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
  OrderEffects output;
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
      if (reply.status != 0 && reply.status < 500 && reply.status != 429 && reply.status != 418 &&
          reply.code != outside_recv_window)
        orders_.cancel_refused(query.client_id, reply.text, now);
      else
        orders_.unanswered(query.client_id, reply.text, now, output);
      return dispatch(std::move(output), now);
    case Purpose::order_status:
      if (reply.code == no_such_order && orders_.note_absence(query.client_id, query.sent_at)) {
        const std::string& symbol = markets_[query.market].symbol;
        const auto& from = trades_[query.market].next_query_id;
        enqueue(
            {Purpose::absence_trades, from ? trades_from(symbol, *from) : newest_trade(symbol), query.market, query.client_id});
      }
      return;  // Orders::run_timers() repeats the query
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
  if (query.purpose == Purpose::trades_of_order) return;  // Orders::run_timers() repeats the query
  if (query.tries + 1 < tries_max || query.purpose == Purpose::instrument) {
    Query retry = query;
    ++retry.tries;
    retry.not_before = now + (query_retry_delay_ns << std::min(query.tries, 6u));
    if (retry.for_snapshot && snapshot_) ++snapshot_->pending_queries;
    waiting_.push_back(std::move(retry));
  } else if (query.for_snapshot && snapshot_) {
    snapshot_->failed = true;
    if (query.purpose == Purpose::balances)
      desk_.note(Code::VENUE_UNREADABLE, Severity::warning, "binance",
                 "cannot read the balances, so the account is not reconciled: " + reply.text);
  }
  if (query.purpose == Purpose::order_of_trade && query.tries + 1 >= tries_max)
    trades_[query.market].unidentified.erase(query.venue_id);
}

void Session::handle_order_error(const Query& query, const Reply& reply, Time now) {
  OrderEffects output;
  if (classify_placement_error(reply) == PlacementResult::in_doubt)
    orders_.unanswered(query.client_id, reply.text, now, output);
  else
    orders_.refused(query.client_id, order_obstacle::text(cause_of(reply), reply.text), now, output);
  if (reply.code == symbol_filter_violated)  // the symbol's filters may have changed since they were loaded
    enqueue({Purpose::instrument, instrument(markets_[query.market].symbol), query.market});
  dispatch(std::move(output), now);
}

// Advances the handshake: clock sync, logon, event subscription. The clock comes first, because a logon with a wrong timestamp is
// rejected.
void Session::continue_handshake(const Query& query, const Reply& reply, Time now) {
  const unsigned link = query.link;
  if (!reply.good()) {
    actions_.emplace_back(LinkCommand{LinkCommand::Kind::close, link, reply.text});
    const bool key_is_wrong = reply.status >= 400 && reply.status < 500 && reply.code <= -1022;
    if (key_is_wrong && std::exchange(key_error_, reply.text) != reply.text)
      desk_.note(Code::KEY_REFUSED, Severity::critical, "binance", "the venue rejected the API key: " + reply.text);
    return;
  }
  const std::uint64_t id = ++last_request_id_;
  if (query.purpose == Purpose::handshake_clock) {
    set_clock(query, reply, now);
    return write({Purpose::logon, {Call::logon, {}}}, link, logon_frame(id, key_, stamp(now)), id, now);
  }
  if (query.purpose == Purpose::logon) {
    const Request subscribe{Call::subscribe, {}};
    return write({Purpose::subscribe, subscribe}, link, frame(id, subscribe, stamp(now)), id, now);
  }
  key_error_.clear();
  const bool missed_events = links_.active_link() == 0;
  links_.on_handshake_done(link, now);
  if (missed_events) {
    orders_.query_all_open(now);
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
void Session::handle_order_event(const OrderEvent& event, Time now) {
  const auto market = market_of(event.order.symbol);
  if (!market) {
    if (!event.trade) return;
    if (auto fact = unlisted_symbol_trade_report(*event.trade, settings_.currency, account_))
      report_to_account({*std::move(fact)});
    return;
  }
  const std::string client_id = orders_.placed_as(event.order);
  if (!orders_.owner(client_id)) return report_external_order(event, *market, now);
  OrderEffects output;
  orders_.on_order_update(event.order, event.reason, now, output);
  if (event.trade) report_trade(*event.trade, client_id, now, output);
  dispatch(std::move(output), now);
}

// Reports an external order, placed manually or by another program. The adapter does not manage it.
void Session::report_external_order(const OrderEvent& event, std::size_t market, Time now) {
  if (event.trade) {
    OrderEffects output;
    report_trade(*event.trade, event.order.name, now, output);
    return dispatch(std::move(output), now);
  }
  if (desk_.find(event.order.name)) return;  // one of our orders that closed long ago
  ExecutionReported report;
  report.order = order_id_of(event.order.name, event.order.number);
  report.venue_order = VenueOrderId(std::to_string(event.order.number));
  report.type = event.order.standing == SpotOrderStatus::open       ? ExecutionType::accepted
                : event.order.standing == SpotOrderStatus::rejected ? ExecutionType::rejected
                : event.order.standing == SpotOrderStatus::expired  ? ExecutionType::expired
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

void Session::report_trade(const TradeSeen& trade, const std::string& client_id, Time now, OrderEffects& output) {
  const std::size_t market = *market_of(trade.symbol);
  const bool is_new = trades_[market].reported.insert(trade.id).second;
  if (is_new) ++trades_seen_;
  const auto own = orders_.owner(client_id);
  if (is_new && !own) {  // an external trade, which is reported to the account immediately
    manual_trades_.record_external_fill(markets_[market].product, trade.side);
    manual_trades_.record_state_reported(now);
  }
  ClientOrderId order = own ? *own : order_id_of(client_id, trade.order);
  if (!own)
    if (const auto recorded = desk_.find(client_id)) order = recorded->command.order;
  Message report = trade_report(trade, order, markets_[market], settings_.currency, account_);
  if (auto* with_fee = get_if<TradeReported>(&report)) with_fee->fee_product = product_of_asset(with_fee->fee_asset, markets_);
  if (!orders_.traded(trade, report, now, output) && is_new) output.say.emplace_back(report);
}

}  // namespace tally::binance_spot
