// The interface between the network transport (Connection) and the protocol logic (ProtocolHandler). It is kept small so that the
// slow Boost.Beast sources rarely need recompiling.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "messages/ids.hpp"

namespace tally::binance_spot {

// ---- commands for the transport. A `link` is the number of a WebSocket connection. ----
struct LinkCommand {
  enum class Kind : std::uint8_t { open, close, ping };
  Kind kind = Kind::open;
  unsigned link = 0;
  std::string why;
};
struct WriteText {
  unsigned link = 0;
  std::string text;
};
struct HttpRequest {
  std::string verb, target;
  std::string key_name;  // value of the X-MBX-APIKEY header, or empty to omit it
};
struct Fetch {
  std::uint64_t id = 0;  // passed back to ProtocolHandler::fetched()
  HttpRequest request;
};
using Action = std::variant<LinkCommand, WriteText, Fetch>;

struct HttpAnswer {
  unsigned status = 0;  // HTTP status. If 0, there was no response and `body` holds the error
  std::string body;
  std::int64_t retry_after_s = 0;  // this and weight_used come from headers, and are 0 if absent
  std::int64_t weight_used = 0;
};

// The protocol handler. All calls come from the I/O thread, which then performs the commands from take_actions().
class ProtocolHandler {
 public:
  virtual ~ProtocolHandler() = default;
  virtual void tick(Time now) = 0;  // every 20 ms or so
  virtual void opened(unsigned link, Time now) = 0;
  virtual void heard(unsigned link, Time now) = 0;  // a ping or pong was received
  virtual void text(unsigned link, std::string_view frame, Time now) = 0;
  virtual void lost(unsigned link, const std::string& why, Time now) = 0;
  virtual void fetched(std::uint64_t id, const HttpAnswer& answer, Time now) = 0;
  virtual std::vector<Action> take_actions() = 0;
};

}  // namespace tally::binance_spot
