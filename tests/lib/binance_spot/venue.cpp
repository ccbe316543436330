// A mock Binance spot venue for adapter tests. It serves the WebSocket and REST protocols for BTCUSDT, matches orders at one
// price, and injects the faults that a test requests.
#include "tests/lib/binance_spot/venue.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace tally::test {

namespace json = boost::json;

namespace {

constexpr const char* symbol = "BTCUSDT";
constexpr std::int64_t eight_decimals = 10;  // 1e-8 in Quantity units. Multiply by 1e9 for Money units

Money rounded(Money amount) {
  const Int128 unit = Int128{eight_decimals} * 1'000'000'000;
  return Money::from_units(amount.units() / unit * unit);
}
Money money_of(Quantity quantity) { return Money::from_units(quantity.units() * 1'000'000'000); }
bool is_final_spot_status(const std::string& status) { return status != "NEW" && status != "PARTIALLY_FILLED"; }

std::string text_of_value(const json::value& value) {
  return value.is_string() ? std::string(value.as_string()) : json::serialize(value);
}

std::string decoded(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out += text[i];
      continue;
    }
    out += static_cast<char>(std::stoi(text.substr(i + 1, 2), nullptr, 16));
    i += 2;
  }
  return out;
}

}  // namespace

SpotVenue::SpotVenue() {
  balances_["USDT"] = Money::whole(100'000);
  balances_["BTC"] = Money::whole(2);
  balances_["BNB"] = Money::whole(10);
  price_ = Price::whole(50'000);
  lot_ = Quantity::parse("0.00001");
}

bool SpotVenue::connected(unsigned connection) {
  const std::lock_guard lock(mutex_);
  if (faults_.refuse_streams) return false;
  open_.insert(connection);
  ++connections_;
  return true;
}

// Handles a closed connection.
void SpotVenue::on_disconnect(unsigned connection) {
  const std::lock_guard lock(mutex_);
  open_.erase(connection);
  subscribed_.erase(connection);
  logged_on_.erase(connection);
}

// Places the delayed orders that have arrived by now, and returns the messages that are due for delivery.
std::vector<OutgoingFrame> SpotVenue::due(std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  now_ms_ = now_ms;
  for (const DelayedOrder& late : std::exchange(delayed_orders_, {})) {
    if (now_ms < late.at_ms) {
      delayed_orders_.push_back(late);
      continue;
    }
    try {
      if (faults_.checks_late_orders) check_timestamp(late.fields, now_ms);
      place(late.fields, now_ms);
    } catch (const Problem&) {
    }
  }
  std::vector<OutgoingFrame> out;
  std::erase_if(outgoing_, [&](const OutgoingFrame& text) {
    if (text.at_ms > now_ms) return false;
    if (open_.contains(text.connection)) out.push_back(text);
    return true;
  });
  return out;
}

// ---- Transport ----
void SpotVenue::receive(unsigned connection, const std::string& text, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  now_ms_ = now_ms;
  received_.push_back(text);
  const json::object request = json::parse(text).as_object();
  const std::string method(request.at("method").as_string());
  Fields fields;
  if (const json::value* params = request.if_contains("params"))
    for (const auto& [name, value] : params->as_object()) fields[std::string(name)] = text_of_value(value);
  ++request_counts_[method];
  if (method == "time") now_ms += faults_.time_request_ms;

  const bool is_order = method == "order.place";
  const bool fail = is_order && faults_.fail_but_place > 0 && faults_.fail_but_place--;
  const bool lose = is_order && faults_.lose_responses > 0 && faults_.lose_responses--;
  const bool cut = is_order && faults_.truncate_responses > 0 && faults_.truncate_responses--;
  if (is_order && faults_.lose_orders > 0 && faults_.lose_orders--) return;
  if (is_order && faults_.late_orders > 0 && faults_.late_orders--) {
    delayed_orders_.push_back({now_ms + std::stoll(fields.at("recvWindow")) + faults_.late_by_ms, fields});
    return;
  }
  json::object response{{"id", request.at("id")}, {"status", 200}};
  hold_events_ = !faults_.events_first;
  try {
    if (method == "session.logon") {
      if (faults_.refuse_key) throw Problem{401, -2015, "Invalid API-key, IP, or permissions for action."};
      check_timestamp(fields, now_ms);
      const std::string payload =
          "apiKey=" + fields.at("apiKey") + "&recvWindow=" + fields.at("recvWindow") + "&timestamp=" + fields.at("timestamp");
      if (verify && !verify(payload, fields.at("signature")))
        throw Problem{400, -1022, "Signature for this request is not valid."};
      logged_on_.insert(connection);
      response["result"] = json::object{{"apiKey", fields.at("apiKey")}};
    } else if (method == "userDataStream.subscribe") {
      if (!logged_on_.contains(connection)) throw Problem{401, -2015, "Invalid API-key, IP, or permissions for action."};
      subscribed_.insert(connection);
      response["result"] = json::object{{"subscriptionId", 0}};
    } else {
      response["result"] = perform(method, fields, now_ms);
    }
    if (fail) throw Problem{500, -1006, "An unexpected response was received from the message bus. Execution status unknown."};
  } catch (const Problem& problem) {
    response.erase("result");
    response["status"] = problem.status;
    json::object error{{"code", problem.code}, {"msg", problem.text}};
    if (problem.status == 429 || problem.status == 418)
      error["data"] = json::object{{"serverTime", now_ms}, {"retryAfter", forbidden_until_ms_}};
    response["error"] = error;
  }
  response["rateLimits"] = json::array{json::object{
      {"rateLimitType", "REQUEST_WEIGHT"}, {"interval", "MINUTE"}, {"intervalNum", 1}, {"limit", 6'000}, {"count", 10}}};
  if (!lose) outgoing_.push_back({now_ms, connection, json::serialize(response), cut, false});
  hold_events_ = false;
  for (const std::string& one : std::exchange(late_events_, {})) send_event(one, now_ms);
}

VenueHttpResponse SpotVenue::http(const std::string& verb, const std::string& target, const std::string& key,
                                  std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  now_ms_ = now_ms;
  const auto mark = target.find('?');
  const std::string path = target.substr(0, mark);
  const std::string query = mark == std::string::npos ? "" : target.substr(mark + 1);
  Fields fields;
  for (std::size_t at = 0; at < query.size();) {
    const auto end = std::min(query.find('&', at), query.size());
    const auto equal = query.find('=', at);
    fields[query.substr(at, equal - at)] = decoded(query.substr(equal + 1, end - equal - 1));
    at = end + 1;
  }
  static const std::map<std::string, std::string> methods{{"GET /api/v3/time", "time"},
                                                          {"GET /api/v3/exchangeInfo", "exchangeInfo"},
                                                          {"GET /api/v3/ticker/price", "ticker.price"},
                                                          {"GET /api/v3/order", "order.status"},
                                                          {"DELETE /api/v3/order", "order.cancel"},
                                                          {"POST /api/v3/order/test", "order.test"},
                                                          {"GET /api/v3/openOrders", "openOrders.status"},
                                                          {"GET /api/v3/myTrades", "myTrades"},
                                                          {"GET /api/v3/account", "account.status"},
                                                          {"GET /api/v3/account/commission", "account.commission"},
                                                          {"GET /sapi/v1/account/apiRestrictions", "rights"}};
  const auto method = methods.find(verb + " " + path);
  if (method == methods.end()) return {404, "<html>no such page</html>", {}};
  ++request_counts_["REST " + method->second];
  try {
    if (fields.contains("signature")) {
      if (key.empty() || faults_.refuse_key) throw Problem{401, -2015, "Invalid API-key, IP, or permissions for action."};
      const std::string payload = query.substr(0, query.find("&signature="));
      if (verify && !verify(payload, fields.at("signature")))
        throw Problem{400, -1022, "Signature for this request is not valid."};
    }
    VenueHttpResponse response{200, json::serialize(perform(method->second, fields, now_ms)), {{"X-MBX-USED-WEIGHT-1M", "20"}}};
    for (const std::string& one : std::exchange(late_events_, {})) send_event(one, now_ms);
    return response;
  } catch (const Problem& problem) {
    VenueHttpResponse response{problem.status, json::serialize(json::object{{"code", problem.code}, {"msg", problem.text}}), {}};
    if (problem.status == 429 || problem.status == 418)
      response.headers["Retry-After"] = std::to_string(std::max<std::int64_t>(1, (forbidden_until_ms_ - now_ms) / 1'000));
    return response;
  }
}

// ---- Requests ----
void SpotVenue::check_timestamp(const Fields& fields, std::int64_t now_ms) const {
  const std::int64_t sent_ms = std::stoll(fields.at("timestamp")), window = std::stoll(fields.at("recvWindow"));
  const std::int64_t server_ms = now_ms + faults_.clock_ahead_ms;
  if (sent_ms > server_ms + 1'000 || sent_ms < server_ms - window)
    throw Problem{400, -1021, "Timestamp for this request is outside of the recvWindow."};
}

json::value SpotVenue::perform(const std::string& method, const Fields& fields, std::int64_t now_ms) {
  const bool orders = method == "order.place" || method == "order.cancel";
  const bool forbid = !orders && method != "time" && (faults_.too_many_requests > 0 || faults_.bans > 0);
  if (forbid || now_ms < forbidden_until_ms_) {
    const bool ban = faults_.bans > 0;
    if (forbid) {
      --(ban ? faults_.bans : faults_.too_many_requests);
      forbidden_until_ms_ = now_ms + faults_.wait_ms;
    } else {
      ++request_counts_["while forbidden"];
    }
    throw Problem{ban ? 418u : 429u, -1003, "Too much request weight used."};
  }
  if (method == "time") return json::object{{"serverTime", now_ms + faults_.clock_ahead_ms}};
  if (method == "exchangeInfo") return exchange_info(fields.at("symbol"));
  if (fields.contains("symbol") && (fields.at("symbol") != symbol || faults_.delisted))
    throw Problem{400, -1121, "Invalid symbol."};
  if (method == "ticker.price") return json::object{{"symbol", symbol}, {"price", price_.text()}};
  check_timestamp(fields, now_ms);
  if (method == "order.place" && faults_.too_many_orders > 0) {
    --faults_.too_many_orders;
    throw Problem{429, -1015, "Too many new orders."};
  }
  if (method == "order.place") return place(fields, now_ms);
  if (method == "order.cancel") return cancel(fields, now_ms);
  if (method == "order.status" && faults_.lists_lag) throw Problem{400, -2013, "Order does not exist."};
  if (method == "myTrades" && faults_.lists_lag) return json::array{};
  if (method == "order.status") return json_of(order_by(fields));
  if (method == "order.test") return json::object{};
  if (method == "myTrades") return trades(fields);
  if (method == "rights")
    return json::object{
        {"ipRestrict", true}, {"enableReading", true}, {"enableWithdrawals", true}, {"enableSpotAndMarginTrading", true}};
  if (method == "account.commission")
    return json::object{{"symbol", symbol},
                        {"standardCommission", json::object{{"maker", "0.0005"}, {"taker", "0.0008"}, {"buyer", "0"}}},
                        {"taxCommission", json::object{{"taker", "0.0001"}, {"buyer", "0.0001"}}},
                        {"discount", json::object{{"enabledForAccount", faults_.fees_in_bnb}, {"discountAsset", "BNB"}}}};
  if (method == "openOrders.status") {
    json::array rows;
    for (const Order& order : orders_)
      if (!is_final_spot_status(order.status)) rows.push_back(json_of(order));
    return rows;
  }
  if (method != "account.status") throw Problem{400, -1100, "Unknown method " + method};
  json::array balances;
  for (const auto& [asset, total] : balances_)
    balances.push_back(
        json::object{{"asset", asset}, {"free", faults_.garbles_balances ? "n/a" : total.text()}, {"locked", "0"}});
  return json::object{{"accountType", "SPOT"}, {"canTrade", true}, {"canWithdraw", true}, {"balances", balances}};
}

json::value SpotVenue::exchange_info(const std::string& requested_symbol) const {
  if (requested_symbol != symbol || faults_.delisted) throw Problem{400, -1121, "Invalid symbol."};
  const json::array filters{
      json::object{{"filterType", "PRICE_FILTER"}, {"minPrice", "0.01"}, {"maxPrice", "1000000.00"}, {"tickSize", "0.01"}},
      json::object{{"filterType", "LOT_SIZE"}, {"minQty", lot_.text()}, {"maxQty", "9000.0"}, {"stepSize", lot_.text()}},
      json::object{{"filterType", "MARKET_LOT_SIZE"}, {"minQty", "0.00000000"}, {"maxQty", "120.5"}, {"stepSize", "0.00000000"}},
      json::object{{"filterType", "NOTIONAL"},
                   {"minNotional", "5.00000000"},
                   {"applyMinToMarket", true},
                   {"maxNotional", "9000000.00"},
                   {"applyMaxToMarket", faults_.caps_market_notional}}};
  return json::object{
      {"symbols",
       json::array{json::object{
           {"symbol", symbol}, {"status", status_}, {"baseAsset", "BTC"}, {"quoteAsset", "USDT"}, {"filters", filters}}}}};
}

json::value SpotVenue::place(const Fields& fields, std::int64_t now_ms) {
  const std::string name = fields.at("newClientOrderId");
  for (const Order& order : orders_)
    if (order.name == name && !is_final_spot_status(order.status)) throw Problem{400, -2010, "Duplicate order sent."};
  Order order;
  order.name = name;
  order.side = fields.at("side");
  order.type = fields.at("type");
  order.quantity = Quantity::parse(fields.at("quantity"));
  if (fields.contains("price")) order.limit = Price::parse(fields.at("price"));
  if (fields.contains("stopPrice")) order.stop = Price::parse(fields.at("stopPrice"));
  order.time_in_force = fields.contains("timeInForce") ? fields.at("timeInForce") : "GTC";
  order.at_ms = now_ms;
  if (order.quantity.units() % lot_.units() != 0) throw Problem{400, -1013, "Filter failure: LOT_SIZE"};
  if (status_ != "TRADING") throw Problem{400, -2010, "Market is closed."};
  const std::string paying_asset = order.side == "BUY" ? "USDT" : "BTC";
  const Money trade_value =
      order.side == "BUY" ? notional(order.limit == Price{} ? price_ : order.limit, order.quantity) : money_of(order.quantity);
  if (trade_value > balances_[paying_asset]) throw Problem{400, -2010, "Account has insufficient balance for requested action."};
  order.number = 1'000 + static_cast<std::int64_t>(orders_.size());
  ++placed_[name];
  orders_.push_back(order);
  const std::size_t index = orders_.size() - 1;
  event(orders_[index], "NEW", nullptr, now_ms);
  match(orders_[index], now_ms);
  return json_of(orders_[index]);
}

json::value SpotVenue::cancel(const Fields& fields, std::int64_t now_ms) {
  Order* order = nullptr;
  for (Order& one : orders_)
    if (!is_final_spot_status(one.status) && (fields.contains("orderId") ? std::to_string(one.number) == fields.at("orderId")
                                                                         : one.name == fields.at("origClientOrderId")))
      order = &one;
  if (!order) throw Problem{400, -2011, "Unknown order sent."};
  std::vector<std::string> delayed_fill_events;
  if (faults_.fill_during_cancel > 0 && faults_.fill_during_cancel--) {
    const bool was_holding = std::exchange(hold_events_, true);
    const std::size_t before = late_events_.size();
    execute(*order, Quantity::from_units(order->quantity.units() / 2 / lot_.units() * lot_.units()), order->limit, now_ms);
    delayed_fill_events.assign(late_events_.begin() + static_cast<std::ptrdiff_t>(before), late_events_.end());
    late_events_.resize(before);
    hold_events_ = was_holding;
  }
  order->status = "CANCELED";
  event(*order, "CANCELED", nullptr, now_ms, "cancel-of-" + std::to_string(order->number));
  for (std::string& one : delayed_fill_events) late_events_.push_back(std::move(one));
  json::object response = json_of(*order);
  response["origClientOrderId"] = order->name;
  response["clientOrderId"] = "cancel-of-" + std::to_string(order->number);
  order->name = "cancel-of-" + std::to_string(order->number);  // from now on, its first client id finds nothing
  return response;
}

SpotVenue::Order& SpotVenue::order_by(const Fields& fields) {
  for (auto order = orders_.rbegin(); order != orders_.rend(); ++order)
    if (fields.contains("orderId") ? std::to_string(order->number) == fields.at("orderId")
                                   : order->name == fields.at("origClientOrderId"))
      return *order;
  ++request_counts_["an order that is not there"];
  throw Problem{400, -2013, "Order does not exist."};
}

json::value SpotVenue::trades(const Fields& fields) const {
  const auto limit = static_cast<std::size_t>(std::stoll(fields.at("limit")));
  std::vector<const Trade*> found;
  for (const Trade& trade : trades_) {
    if (fields.contains("orderId") && std::to_string(trade.order) != fields.at("orderId")) continue;
    if (fields.contains("fromId") && trade.id < std::stoll(fields.at("fromId"))) continue;
    found.push_back(&trade);
  }
  const bool newest = !fields.contains("fromId") && !fields.contains("orderId");
  if (found.size() > limit)
    newest ? found.erase(found.begin(), found.end() - static_cast<std::ptrdiff_t>(limit))
           : found.erase(found.begin() + static_cast<std::ptrdiff_t>(limit), found.end());
  json::array rows;
  for (const Trade* trade : found) {
    const auto order = std::ranges::find(orders_, trade->order, &Order::number);
    rows.push_back(json::object{{"symbol", symbol},
                                {"id", trade->id},
                                {"orderId", trade->order},
                                {"price", trade->price.text()},
                                {"qty", trade->quantity.text()},
                                {"commission", trade->fee.text()},
                                {"commissionAsset", trade->fee_asset},
                                {"time", trade->at_ms},
                                {"isBuyer", order->side == "BUY"}});
  }
  return rows;
}

json::object SpotVenue::json_of(const Order& order) {
  return {{"symbol", symbol},
          {"orderId", order.number},
          {"clientOrderId", order.name},
          {"transactTime", order.at_ms},
          {"price", order.limit.text()},
          {"origQty", order.quantity.text()},
          {"executedQty", order.executed.text()},
          {"status", order.status},
          {"timeInForce", order.time_in_force},
          {"type", order.type},
          {"side", order.side}};
}

// ---- Matching ----
bool SpotVenue::crosses(const Order& order) const {
  if (order.stop != Price{}) return order.side == "BUY" ? price_ >= order.stop : price_ <= order.stop;
  return order.type == "MARKET" || (order.side == "BUY" ? price_ <= order.limit : price_ >= order.limit);
}

void SpotVenue::match(Order& order, std::int64_t now_ms) {
  if (!is_final_spot_status(order.status) && crosses(order)) {
    const Price at = order.limit == Price{} ? price_ : order.limit;
    const Quantity part =
        Quantity::from_units(order.quantity.units() / faults_.fills_per_market_order / lot_.units() * lot_.units());
    for (int i = 1; i < faults_.fills_per_market_order && part > Quantity{}; ++i) execute(order, part, at, now_ms);
    execute(order, order.quantity - order.executed, at, now_ms);
  }
  if (is_final_spot_status(order.status) || order.time_in_force == "GTC") return;
  order.status = "EXPIRED";
  event(order, "EXPIRED", nullptr, now_ms);
}

void SpotVenue::execute(Order& order, Quantity quantity, Price price, std::int64_t now_ms) {
  const bool buy = order.side == "BUY";
  const Money trade_value = notional(price, quantity);
  const Money received = buy ? money_of(quantity) : trade_value;
  const std::string asset = faults_.fees_in_bnb ? "BNB" : buy ? "BTC" : "USDT";
  const Money fee = faults_.fees_in_bnb ? Money::parse("0.00012345") : rounded(Money::from_units(received.units() / 1'000));
  balances_["BTC"] += buy ? money_of(quantity) : -money_of(quantity);
  balances_["USDT"] += buy ? -trade_value : trade_value;
  balances_[asset] -= fee;
  order.executed += quantity;
  order.status = order.executed == order.quantity ? "FILLED" : "PARTIALLY_FILLED";
  trades_.push_back({500 + 3 * static_cast<std::int64_t>(trades_.size()), order.number, quantity, price, fee, asset, now_ms});
  const Trade trade = trades_.back();
  event(order, "TRADE", &trade, now_ms);
}

void SpotVenue::event(const Order& order, const std::string& execution_type, const Trade* trade, std::int64_t now_ms,
                      const std::string& cancel_name) {
  json::object event{{"e", "executionReport"},
                     {"E", now_ms},
                     {"s", symbol},
                     {"c", cancel_name.empty() ? order.name : cancel_name},
                     {"C", cancel_name.empty() ? "" : order.name},
                     {"S", order.side},
                     {"o", order.type},
                     {"q", order.quantity.text()},
                     {"p", order.limit.text()},
                     {"x", execution_type},
                     {"X", order.status},
                     {"r", "NONE"},
                     {"i", order.number},
                     {"l", trade ? trade->quantity.text() : "0"},
                     {"z", order.executed.text()},
                     {"L", trade ? trade->price.text() : "0"},
                     {"n", trade ? trade->fee.text() : "0"},
                     {"N", trade ? json::value(trade->fee_asset) : json::value()},
                     {"T", now_ms},
                     {"t", trade ? trade->id : -1}};
  const std::string text = json::serialize(json::object{{"subscriptionId", 0}, {"event", event}});
  if (hold_events_)
    late_events_.push_back(text);
  else
    send_event(text, now_ms);
}

void SpotVenue::send_event(const std::string& text, std::int64_t now_ms) {
  if (faults_.lose_events > 0 && faults_.lose_events--) return;
  for (const unsigned connection : subscribed_)
    for (int i = 0; i < (faults_.events_twice ? 2 : 1); ++i) outgoing_.push_back({now_ms, connection, text, false, false});
}

// ---- Test interface ----
void SpotVenue::inject_faults(const std::function<void(VenueFaults&)>& change) {
  const std::lock_guard lock(mutex_);
  change(faults_);
}

void SpotVenue::set_price(const std::string& price) {
  const std::lock_guard lock(mutex_);
  price_ = Price::parse(price);
  for (std::size_t i = 0; i < orders_.size(); ++i)
    if (!is_final_spot_status(orders_[i].status)) match(orders_[i], now_ms_);
}

void SpotVenue::fill(const std::string& name, const std::string& quantity) {
  const std::lock_guard lock(mutex_);
  for (Order& order : orders_)
    if (order.name == name && !is_final_spot_status(order.status))
      return execute(order, Quantity::parse(quantity), order.limit, now_ms_);
  throw std::runtime_error("the test fills an order that is not open: " + name);
}

void SpotVenue::cancel_unreported(const std::string& name, const std::string& filled) {
  const std::lock_guard lock(mutex_);
  const std::set<unsigned> subscribed = std::exchange(subscribed_, {});
  fill(name, filled);
  cancel({{"origClientOrderId", name}}, now_ms_);
  subscribed_ = subscribed;
}

void SpotVenue::place_manual_order(Side side, const std::string& quantity, const std::string& limit) {
  const std::lock_guard lock(mutex_);
  Fields fields{{"newClientOrderId", "web_0123456789abcdef0123456789ab" + std::to_string(orders_.size())},
                {"side", side == Side::buy ? "BUY" : "SELL"},
                {"type", limit.empty() ? "MARKET" : "LIMIT"},
                {"quantity", quantity}};
  if (!limit.empty()) fields["price"] = limit;
  place(fields, now_ms_);
}

void SpotVenue::set_lot(const std::string& lot) {
  const std::lock_guard lock(mutex_);
  lot_ = Quantity::parse(lot);
}

void SpotVenue::set_status(const std::string& status) {
  const std::lock_guard lock(mutex_);
  status_ = status;
}

void SpotVenue::end_connections(bool with_notice) {
  const std::lock_guard lock(mutex_);
  for (const unsigned connection : open_) {
    if (with_notice)
      outgoing_.push_back({now_ms_, connection, R"({"event":{"e":"serverShutdown","E":1760000000000}})", false, false});
    else
      outgoing_.push_back({now_ms_, connection, {}, false, true});
  }
}

void SpotVenue::move_money(const std::string& asset, const std::string& amount) {
  const std::lock_guard lock(mutex_);
  balances_[asset] += Money::parse(amount);
  send_event(json::serialize(json::object{
                 {"event", json::object{{"e", "balanceUpdate"}, {"E", now_ms_}, {"a", asset}, {"d", amount}, {"T", now_ms_}}}}),
             now_ms_);
}

Money SpotVenue::balance(const std::string& asset) const {
  const std::lock_guard lock(mutex_);
  return balances_.at(asset);
}
std::size_t SpotVenue::placed(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = placed_.find(name);
  return found == placed_.end() ? 0 : found->second;
}
std::size_t SpotVenue::placed_more_than_once() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::ranges::count_if(placed_, [](const auto& one) { return one.second > 1; }));
}
std::size_t SpotVenue::orders() const {
  const std::lock_guard lock(mutex_);
  return orders_.size();
}
std::size_t SpotVenue::open() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(
      std::ranges::count_if(orders_, [](const Order& order) { return !is_final_spot_status(order.status); }));
}
// Counts the requests for this API method.
std::size_t SpotVenue::request_count(const std::string& method) const {
  const std::lock_guard lock(mutex_);
  const auto found = request_counts_.find(method);
  return found == request_counts_.end() ? 0 : found->second;
}
std::size_t SpotVenue::connections() const {
  const std::lock_guard lock(mutex_);
  return connections_;
}
std::vector<std::string> SpotVenue::texts() const {
  const std::lock_guard lock(mutex_);
  return received_;
}

}  // namespace tally::test
