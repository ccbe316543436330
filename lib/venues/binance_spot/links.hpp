// Lifecycle of the WebSocket API connections ("links"). One connection is active. When it gets too old or the server announces a
// shutdown, a replacement is opened, which takes over once it is subscribed to account events. Pure: timestamped events go in,
// and socket commands come out.
//
//   opening ──opened()──> handshake (clock, logon, subscription) ──on_handshake_done()──> ready ──replaced──> draining
#pragma once

#include <map>
#include <string>
#include <vector>

#include "venues/binance/backoff.hpp"
#include "venues/binance_spot/settings.hpp"
#include "venues/binance_spot/wire.hpp"

namespace tally::binance_spot {

class Links {
 public:
  Links(const BinanceRules& rules, std::uint64_t seed) : rules_(rules), backoff_(rules.backoff_ms, rules.backoff_ms_max, seed) {}

  // No connection is opened while `paused` by the venue's rate limit.
  void tick(Time now, bool paused, std::vector<LinkCommand>& out);
  void opened(unsigned link, Time now);
  void on_handshake_done(unsigned link, Time now);
  void on_frame(unsigned link, Time now);
  void ends_soon(unsigned link);  // the server announced the end of the connection or its event stream
  void lost(unsigned link, Time now);

  unsigned active_link() const { return active_; }  // the active connection, or 0 if there is none

 private:
  enum class Stage : std::uint8_t { opening, handshake, ready, draining };
  struct Link {
    Stage stage = Stage::opening;
    Time since;  // start of the stage's timeout
    Time received_at;
    bool pinged = false;
    bool needs_replacement = false;
    bool closing = false;
  };

  void check_timeouts(unsigned number, Link& link, Time now, std::vector<LinkCommand>& out);

  BinanceRules rules_;
  binance::Backoff backoff_;
  std::map<unsigned, Link> links_;
  unsigned last_number_ = 0, active_ = 0;
  Time reconnect_at_;
};

}  // namespace tally::binance_spot
