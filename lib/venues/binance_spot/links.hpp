// The connections to the WebSocket API: one that serves, and for a while the next one, which takes over once account events come
// on it. Pure: what happened goes in with its time, what to do comes out.
//
//   opening ──opened──> greeting (clock, key, events) ──greeted──> serving ──age, serverShutdown, a successor──> leaving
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

  // `paused`: the venue has told us to wait, so none is opened.
  void tick(Time now, bool paused, std::vector<LinkOrder>& out);
  void opened(unsigned link, Time now);
  void greeted(unsigned link, Time now);
  void heard(unsigned link, Time now);
  void ends_soon(unsigned link);
  void lost(unsigned link, Time now);

  unsigned serving() const { return serving_; }  // 0: none

 private:
  enum class Stage : std::uint8_t { opening, greeting, ready, leaving };
  struct Link {
    Stage stage = Stage::opening;
    Time since;  // of the stage
    Time heard_at;
    bool pinged = false;
    bool worn_out = false;  // the next one shall take over
    bool closing = false;
  };

  void see_to(unsigned number, Link& link, Time now, std::vector<LinkOrder>& out);

  BinanceRules rules_;
  binance::Backoff backoff_;
  std::map<unsigned, Link> links_;
  unsigned last_ = 0, serving_ = 0;
  Time open_from_;
};

}  // namespace tally::binance_spot
