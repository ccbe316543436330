// Builders for Binance spot requests. A request can be encoded for the WebSocket API or for REST. Pure: the timestamp to sign is
// an input.
//
//   {"id":"7","method":"order.place","params":{"symbol":"BTCUSDT",...,"recvWindow":5000,"timestamp":1760000000000}}
//   GET /api/v3/order?symbol=BTCUSDT&...&recvWindow=5000&timestamp=1760000000000&signature=...
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "venues/binance_spot/settings.hpp"
#include "venues/binance_spot/wire.hpp"
#include "messages/orders.hpp"

namespace tally::binance_spot {

// The account's API credentials. Neither the API key nor the private key is ever logged or stored.
struct ApiKey {
  std::string name;                                   // the API key that Binance issued
  std::function<std::string(std::string_view)> sign;  // returns the Ed25519 signature in base64
};

enum class Call : std::uint8_t {
  time,
  logon,
  subscribe,
  instrument,
  place,
  test,
  cancel,
  order,
  open_orders,
  trades,
  account,
  commission,
  rights
};
// The call's request weight, which counts against the per-minute limit of the IP address.
std::int64_t weight_of(Call call);

struct Field {
  std::string name, value;
  bool number = false;  // written to JSON without quotes
};
struct Request {
  Call call = Call::time;
  std::vector<Field> fields{};
};

// A request's timestamp, on the venue's clock, and its recvWindow. The venue rejects a request that arrives after the window.
struct Stamp {
  std::int64_t at_ms = 0;
  std::int64_t window_ms = 5'000;
};

// `quantity` is the order's remaining quantity.
Request place(const OrderCommanded& order, const std::string& client_id, Quantity quantity, const std::string& symbol,
              SelfTrade self_trade);
// Returns why Binance cannot accept an order with these terms, or an empty string if it can.
std::string cannot_place(const OrderCommanded& order);
Request cancel(const std::string& symbol, const std::string& client_id);
Request cancel_by_venue_id(const std::string& symbol, std::int64_t venue_id);
Request status_by_client_id(const std::string& symbol, const std::string& client_id);
Request status_by_venue_id(const std::string& symbol, std::int64_t venue_id);
Request open_orders(const std::string& symbol);
Request trades_from(const std::string& symbol, std::int64_t id);  // up to trades_max trades, starting with `id`
Request newest_trade(const std::string& symbol);
Request trades_of(const std::string& symbol, std::int64_t order);
Request instrument(const std::string& symbol);
Request commission(const std::string& symbol);
inline constexpr std::size_t trades_max = 1'000;

// Encodes an unsigned WebSocket request. The connection must first be authenticated with logon_frame().
std::string frame(std::uint64_t id, const Request& request, const Stamp& stamp);
std::string logon_frame(std::uint64_t id, const ApiKey& key, const Stamp& stamp);

HttpRequest http(const Request& request, const ApiKey& key, const Stamp& stamp);

}  // namespace tally::binance_spot
