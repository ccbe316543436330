// Builds Binance spot requests, and encodes them for the WebSocket API or REST.
#include "venues/binance_spot/requests.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>

#include "venues/binance/percent_encoding.hpp"

namespace tally::binance_spot {

using binance::percent_encoded;

namespace {

// An endpoint: its WebSocket method, its REST verb and path (empty if unavailable), and its rate limit weight.
struct SpotEndpoint {
  Call call;
  std::string_view method, verb, path;
  bool is_signed;
  std::int64_t weight;
};
constexpr std::array<SpotEndpoint, 13> spot_endpoints{{
    {Call::time, "time", "GET", "/api/v3/time", false, 1},
    {Call::logon, "session.logon", "", "", true, 2},
    {Call::subscribe, "userDataStream.subscribe", "", "", false, 2},
    {Call::instrument, "exchangeInfo", "GET", "/api/v3/exchangeInfo", false, 20},
    {Call::place, "order.place", "POST", "/api/v3/order", true, 0},
    {Call::test, "order.test", "POST", "/api/v3/order/test", true, 1},
    {Call::cancel, "order.cancel", "DELETE", "/api/v3/order", true, 0},
    {Call::order, "order.status", "GET", "/api/v3/order", true, 4},
    {Call::open_orders, "openOrders.status", "GET", "/api/v3/openOrders", true, 6},
    {Call::trades, "myTrades", "GET", "/api/v3/myTrades", true, 20},
    {Call::account, "account.status", "GET", "/api/v3/account", true, 20},
    {Call::commission, "account.commission", "GET", "/api/v3/account/commission", true, 20},
    {Call::rights, "", "GET", "/sapi/v1/account/apiRestrictions", true, 1},
}};

const SpotEndpoint& spot_endpoint_of(Call call) { return *std::ranges::find(spot_endpoints, call, &SpotEndpoint::call); }

Field number(std::string name, std::int64_t value) { return {std::move(name), std::to_string(value), true}; }

void add_stamp(std::vector<Field>& fields, const Stamp& stamp) {
  fields.push_back(number("recvWindow", stamp.window_ms));
  fields.push_back(number("timestamp", stamp.at_ms));
}

std::string query_of(const std::vector<Field>& fields) {
  std::string query;
  for (const Field& field : fields) {
    if (!query.empty()) query += '&';
    query += field.name + "=" + percent_encoded(field.value);
  }
  return query;
}

std::string frame_of(std::uint64_t id, std::string_view method, const std::vector<Field>& fields) {
  std::string text = R"({"id":")" + std::to_string(id) + R"(","method":")" + std::string(method) + '"';
  if (fields.empty()) return text + '}';
  text += R"(,"params":{)";
  for (const Field& field : fields) {
    if (&field != &fields.front()) text += ',';
    text += '"' + field.name + R"(":)" + (field.number ? field.value : boost::json::serialize(boost::json::string(field.value)));
  }
  return text + "}}";
}

const char* type_of(OrderType type) {
  switch (type) {
    case OrderType::market:
      return "MARKET";
    case OrderType::limit:
      return "LIMIT";
    case OrderType::stop:
      return "STOP_LOSS";
    case OrderType::stop_limit:
      return "STOP_LOSS_LIMIT";
  }
  return "";
}

const char* time_in_force_of(TimeInForce time) {
  if (time == TimeInForce::immediate) return "IOC";
  return time == TimeInForce::whole_or_none ? "FOK" : "GTC";
}

const char* prevention_of(SelfTrade self_trade) {
  if (self_trade == SelfTrade::expire_maker) return "EXPIRE_MAKER";
  return self_trade == SelfTrade::expire_both ? "EXPIRE_BOTH" : "EXPIRE_TAKER";
}

}  // namespace

std::int64_t weight_of(Call call) { return spot_endpoint_of(call).weight; }

std::string cannot_place(const OrderCommanded& order) {
  if (order.time_in_force == TimeInForce::day) return "Binance does not support day orders. Use time in force GTC, IOC or FOK";
  if (!has_limit(order.type) && order.time_in_force == TimeInForce::whole_or_none)
    return "Binance does not support FOK market orders. Use a limit order";
  if (has_limit(order.type) && order.limit <= Price{}) return "the limit order has no limit price";
  if (has_stop(order.type) && order.stop <= Price{}) return "the stop order has no stop price";
  return {};
}

Request place(const OrderCommanded& order, const std::string& client_id, Quantity quantity, const std::string& symbol,
              SelfTrade self_trade) {
  Request request{Call::place,
                  {{"symbol", symbol},
                   {"side", order.side == Side::buy ? "BUY" : "SELL"},
                   {"type", type_of(order.type)},
                   {"quantity", quantity.text()},
                   {"newClientOrderId", client_id},
                   {"newOrderRespType", "RESULT"},
                   {"selfTradePreventionMode", prevention_of(self_trade)}}};
  if (has_limit(order.type)) {
    request.fields.push_back({"price", order.limit.text()});
    request.fields.push_back({"timeInForce", time_in_force_of(order.time_in_force)});
  }
  if (has_stop(order.type)) request.fields.push_back({"stopPrice", order.stop.text()});
  return request;
}

Request cancel(const std::string& symbol, const std::string& client_id) {
  return {Call::cancel, {{"symbol", symbol}, {"origClientOrderId", client_id}}};
}
Request cancel_by_venue_id(const std::string& symbol, std::int64_t venue_id) {
  return {Call::cancel, {{"symbol", symbol}, number("orderId", venue_id)}};
}
Request status_by_client_id(const std::string& symbol, const std::string& client_id) {
  return {Call::order, {{"symbol", symbol}, {"origClientOrderId", client_id}}};
}
Request status_by_venue_id(const std::string& symbol, std::int64_t venue_id) {
  return {Call::order, {{"symbol", symbol}, number("orderId", venue_id)}};
}
Request open_orders(const std::string& symbol) { return {Call::open_orders, {{"symbol", symbol}}}; }
Request trades_from(const std::string& symbol, std::int64_t id) {
  return {Call::trades, {{"symbol", symbol}, number("fromId", id), number("limit", static_cast<std::int64_t>(trades_max))}};
}
Request newest_trade(const std::string& symbol) { return {Call::trades, {{"symbol", symbol}, number("limit", 1)}}; }
Request trades_of(const std::string& symbol, std::int64_t venue_id) {
  return {Call::trades,
          {{"symbol", symbol}, number("orderId", venue_id), number("limit", static_cast<std::int64_t>(trades_max))}};
}
Request instrument(const std::string& symbol) { return {Call::instrument, {{"symbol", symbol}}}; }
Request commission(const std::string& symbol) { return {Call::commission, {{"symbol", symbol}}}; }

std::string frame(std::uint64_t id, const Request& request, const Stamp& stamp) {
  const SpotEndpoint& row = spot_endpoint_of(request.call);
  std::vector<Field> fields = request.fields;
  if (row.is_signed) add_stamp(fields, stamp);
  return frame_of(id, row.method, fields);
}

std::string logon_frame(std::uint64_t id, const ApiKey& key, const Stamp& stamp) {
  std::vector<Field> fields{{"apiKey", key.name}};  // the signature requires the fields in alphabetical order
  add_stamp(fields, stamp);
  fields.push_back({"signature", key.sign(query_of(fields))});
  return frame_of(id, spot_endpoint_of(Call::logon).method, fields);
}

HttpRequest http(const Request& request, const ApiKey& key, const Stamp& stamp) {
  const SpotEndpoint& row = spot_endpoint_of(request.call);
  std::vector<Field> fields = request.fields;
  if (row.is_signed) {
    add_stamp(fields, stamp);
    fields.push_back({"signature", key.sign(query_of(fields))});
  }
  HttpRequest out{std::string(row.verb), std::string(row.path), row.is_signed ? key.name : ""};
  if (!fields.empty()) out.target += '?' + query_of(fields);
  return out;
}

}  // namespace tally::binance_spot
