// What the sockets and who speaks through them say to each other. Small, so that what has Boost.Beast in it is seldom compiled
// anew.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "messages/ids.hpp"

namespace tally::binance_spot {

// ---- what the sockets are to do ----
struct LinkOrder {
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
  std::string key_name;  // the header X-MBX-APIKEY; empty: none
};
struct Fetch {
  std::uint64_t id = 0;  // handed back with the answer
  HttpRequest request;
};
using Action = std::variant<LinkOrder, WriteText, Fetch>;

struct HttpAnswer {
  unsigned status = 0;  // 0: none came, and `body` says why
  std::string body;
  std::int64_t retry_after_s = 0;  // headers; 0 without one
  std::int64_t weight_used = 0;
};

// Who speaks. All calls come from the sockets' thread; after each, what there is to do is taken and done.
class Speaker {
 public:
  virtual ~Speaker() = default;
  virtual void tick(Time now) = 0;  // every 20 ms or so
  virtual void opened(unsigned link, Time now) = 0;
  virtual void heard(unsigned link, Time now) = 0;  // a ping or pong
  virtual void text(unsigned link, std::string_view frame, Time now) = 0;
  virtual void lost(unsigned link, const std::string& why, Time now) = 0;
  virtual void fetched(std::uint64_t id, const HttpAnswer& answer, Time now) = 0;
  virtual std::vector<Action> take_actions() = 0;
};

}  // namespace tally::binance_spot
