// Parsers for Binance spot responses and account events.
#include "venues/binance_spot/protocol.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>

namespace tally::binance_spot {
namespace {

namespace json = boost::json;

std::string text_at(const json::object& object, const char* name) { return std::string(object.at(name).as_string()); }
std::int64_t int64_field_at(const json::object& object, const char* name) { return object.at(name).to_number<std::int64_t>(); }
template <class D>
D decimal_at(const json::object& object, const char* name) {
  return D::parse(object.at(name).as_string());
}
Time time_at(const json::object& object, const char* name) {
  const std::int64_t ms = int64_field_at(object, name);
  if (ms < 0 || ms > INT64_MAX / ns_per_ms) throw std::runtime_error("timestamp out of range");
  return {ms * ns_per_ms};
}
Time first_time_of(const json::object& object, std::initializer_list<const char*> names) {
  for (const char* name : names)
    if (object.contains(name)) return time_at(object, name);
  return {};
}

SpotOrderStatus parse_spot_status(std::string_view status) {
  if (status == "FILLED") return SpotOrderStatus::filled;
  if (status == "CANCELED") return SpotOrderStatus::canceled;
  if (status == "REJECTED") return SpotOrderStatus::rejected;
  if (status.starts_with("EXPIRED")) return SpotOrderStatus::expired;  // includes EXPIRED_IN_MATCH (self-trade prevention)
  return SpotOrderStatus::open;                                        // NEW, PENDING_NEW, PARTIALLY_FILLED, PENDING_CANCEL
}

Side side_of(std::string_view side) {
  if (side != "BUY" && side != "SELL") throw std::runtime_error("invalid order side: expected BUY or SELL");
  return side == "BUY" ? Side::buy : Side::sell;
}

OrderEvent read_order_event(const json::object& event) {
  OrderEvent out;
  OrderSeen& order = out.order;
  order.symbol = text_at(event, "s");
  const std::string original = text_at(event, "C");  // in a cancel event, "c" is the ID of the cancel request
  order.name = original.empty() ? text_at(event, "c") : original;
  order.number = int64_field_at(event, "i");
  order.status = text_at(event, "X");
  order.standing = parse_spot_status(order.status);
  order.side = side_of(text_at(event, "S"));
  order.quantity = decimal_at<Quantity>(event, "q");
  order.executed = decimal_at<Quantity>(event, "z");
  order.limit = decimal_at<Price>(event, "p");
  order.at = time_at(event, "T");
  if (const std::string reason = text_at(event, "r"); reason != "NONE") out.reason = reason;
  if (text_at(event, "x") != "TRADE") return out;
  TradeSeen& trade = out.trade.emplace();
  trade.symbol = order.symbol;
  trade.id = int64_field_at(event, "t");
  trade.order = order.number;
  trade.side = order.side;
  trade.quantity = decimal_at<Quantity>(event, "l");
  trade.price = decimal_at<Price>(event, "L");
  trade.fee = decimal_at<Money>(event, "n");
  if (!event.at("N").is_null()) trade.fee_asset = text_at(event, "N");
  trade.at = order.at;
  return out;
}

ParsedFrame read_event(const json::object& event) {
  const std::string kind = text_at(event, "e");
  if (kind == "executionReport") return read_order_event(event);
  if (kind == "balanceUpdate") return TransferSeen{text_at(event, "a"), decimal_at<Money>(event, "d"), time_at(event, "T")};
  if (kind == "serverShutdown") return Notice::ends_soon;
  if (kind == "eventStreamTerminated") return Notice::events_end;
  return Notice::other;
}

void read_error(const json::object& error, Reply& reply) {
  reply.code = int64_field_at(error, "code");
  reply.text = text_at(error, "msg");
  if (const json::value* data = error.if_contains("data"); data && data->is_object() && data->as_object().contains("retryAfter"))
    reply.retry_at_ms = int64_field_at(data->as_object(), "retryAfter");
}

std::optional<WeightUsed> read_weight(const json::object& frame) {
  const json::value* const limits = frame.if_contains("rateLimits");
  if (!limits || !limits->is_array()) return std::nullopt;
  for (const json::value& one : limits->as_array()) {
    const json::object& limit = one.as_object();
    if (text_at(limit, "rateLimitType") == "REQUEST_WEIGHT" && text_at(limit, "interval") == "MINUTE")
      return WeightUsed{int64_field_at(limit, "count"), int64_field_at(limit, "limit")};
  }
  return std::nullopt;
}

Reply read_reply(json::object& frame) {
  Reply reply;
  if (const json::value& id = frame.at("id"); id.is_string()) reply.id = std::stoull(std::string(id.as_string()));
  reply.status = static_cast<unsigned>(int64_field_at(frame, "status"));
  if (const json::value* error = frame.if_contains("error")) read_error(error->as_object(), reply);
  reply.weight = read_weight(frame);
  if (json::value* result = frame.if_contains("result")) reply.result = std::move(*result);
  return reply;
}

}  // namespace

ParsedFrame read_frame(std::string_view text) {
  json::value value = json::parse(text);
  json::object& frame = value.as_object();
  if (frame.contains("status")) return read_reply(frame);
  if (const json::value* event = frame.if_contains("event")) return read_event(event->as_object());
  return frame.contains("e") ? read_event(frame) : ParsedFrame(Notice::other);
}

Reply read_body(const HttpAnswer& answer, Time now) {
  Reply reply;
  reply.status = answer.status;
  if (answer.status == 0) {
    reply.text = answer.body;
    return reply;
  }
  constexpr std::int64_t longest_s = 1'000'000;
  if (answer.retry_after_s > 0) reply.retry_at_ms = now.ns / ns_per_ms + std::min(answer.retry_after_s, longest_s) * 1'000;
  if (answer.weight_used > 0) reply.weight = WeightUsed{answer.weight_used, 0};
  boost::system::error_code parse_error;  // a proxy in front of the venue may respond with HTML
  json::value value = json::parse(answer.body, parse_error);
  if (answer.status == 200 && !parse_error) {
    reply.result = std::move(value);
  } else if (!parse_error && value.is_object() && value.as_object().contains("code")) {
    read_error(value.as_object(), reply);
  } else {
    reply.text = "HTTP " + std::to_string(answer.status);
    if (answer.status == 200) reply.status = 0;
  }
  return reply;
}

OrderSeen read_order(const json::value& from) {
  const json::object& row = from.as_object();
  OrderSeen order;
  order.symbol = text_at(row, "symbol");
  order.name = text_at(row, row.contains("origClientOrderId") ? "origClientOrderId" : "clientOrderId");
  order.number = int64_field_at(row, "orderId");
  order.status = text_at(row, "status");
  order.standing = parse_spot_status(order.status);
  order.side = side_of(text_at(row, "side"));
  order.quantity = decimal_at<Quantity>(row, "origQty");
  order.executed = decimal_at<Quantity>(row, "executedQty");
  order.limit = decimal_at<Price>(row, "price");
  order.at = first_time_of(row, {"updateTime", "transactTime", "time"});
  return order;
}

std::vector<OrderSeen> read_orders(const json::value& from) {
  std::vector<OrderSeen> orders;
  for (const json::value& row : from.as_array()) orders.push_back(read_order(row));
  return orders;
}

std::vector<TradeSeen> read_trades(const json::value& from) {
  std::vector<TradeSeen> trades;
  for (const json::value& value : from.as_array()) {
    const json::object& row = value.as_object();
    TradeSeen& trade = trades.emplace_back();
    trade.symbol = text_at(row, "symbol");
    trade.id = int64_field_at(row, "id");
    trade.order = int64_field_at(row, "orderId");
    trade.side = row.at("isBuyer").as_bool() ? Side::buy : Side::sell;
    trade.quantity = decimal_at<Quantity>(row, "qty");
    trade.price = decimal_at<Price>(row, "price");
    trade.fee = decimal_at<Money>(row, "commission");
    trade.fee_asset = text_at(row, "commissionAsset");
    trade.at = time_at(row, "time");
  }
  std::ranges::sort(trades, {}, &TradeSeen::id);
  return trades;
}

std::vector<Balance> read_balances(const json::value& from) {
  std::vector<Balance> balances;
  for (const json::value& value : from.as_object().at("balances").as_array()) {
    const json::object& row = value.as_object();
    balances.push_back({text_at(row, "asset"), decimal_at<Money>(row, "free") + decimal_at<Money>(row, "locked")});
  }
  return balances;
}

std::optional<Ratio> read_fee_rate(const json::value& from) {
  std::optional<Ratio> rate;
  for (const char* kind : {"commissionRates", "standardCommission", "specialCommission", "taxCommission"})
    if (const json::value* rates = from.as_object().if_contains(kind))
      for (const char* role : {"taker", "buyer"})
        if (rates->as_object().contains(role)) rate = rate.value_or(Ratio{}) + decimal_at<Ratio>(rates->as_object(), role);
  return rate;
}

}  // namespace tally::binance_spot
