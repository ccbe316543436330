// What is said to Binance spot: one request in the form of the WebSocket API and in that of REST, signed over a given time. Pure.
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

// The key that the venue knows an account by. Neither is ever written anywhere.
struct ApiKey {
  std::string name;                                   // the venue's public name of it
  std::function<std::string(std::string_view)> sign;  // Ed25519, in base64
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
// What a call costs of the address's weight a minute.
std::int64_t weight_of(Call call);

struct Field {
  std::string name, value;
  bool number = false;  // JSON has it without quotes
};
struct Request {
  Call call = Call::time;
  std::vector<Field> fields{};
};

// When it is written, by the venue's clock: it is refused where it arrives later than the window allows.
struct Stamp {
  std::int64_t at_ms = 0;
  std::int64_t window_ms = 5'000;
};

// `name` is what the venue will know the order by, `quantity` what is left of it.
Request place(const OrderCommanded& order, const std::string& name, Quantity quantity, const std::string& symbol,
              SelfTrade self_trade);
// Why the venue has no such order at all; empty: it has.
std::string cannot_place(const OrderCommanded& order);
Request cancel(const std::string& symbol, const std::string& name);
Request cancel_numbered(const std::string& symbol, std::int64_t number);
Request order_named(const std::string& symbol, const std::string& name);
Request order_numbered(const std::string& symbol, std::int64_t number);
Request open_orders(const std::string& symbol);
Request trades_from(const std::string& symbol, std::int64_t id);  // that one included, at most trades_max
Request newest_trade(const std::string& symbol);
Request trades_of(const std::string& symbol, std::int64_t order);
Request instrument(const std::string& symbol);
Request commission(const std::string& symbol);
inline constexpr std::size_t trades_max = 1'000;

// On a connection that has logged on; `logon_frame` does that.
std::string frame(std::uint64_t id, const Request& request, const Stamp& stamp);
std::string logon_frame(std::uint64_t id, const ApiKey& key, const Stamp& stamp);

HttpRequest http(const Request& request, const ApiKey& key, const Stamp& stamp);

}  // namespace tally::binance_spot
