// Everything that somebody watches over WebSockets. Rows are read once for all who see the same, and only while somebody does.
//
//   -> {"watch": [{"id": 7, "path": "/v1/accounts/demo/orders?open=true", "since": "EPOCH.VERSION"}], "unwatch": [3]}
//   <- {"id": 7, "begin": true}                                       forget what you had: all of it follows
//   <- {"id": 7, "rows": [["KEY", {...}], ...], "gone": ["KEY"], "offset": "12", "at": "...", "place": "EPOCH.VERSION",
//   "reached": true}
//   <- {"id": 7, "problem": {...}}                                    and 7 is over
//   <- {"node": {"connected": false, "why": "..."}}                   what was told is the last that is known
//   <- {"status": {...}}                                              a ConsoleStatus: at first, on a change and every 2 s
//   <- {"ping": 5}                                                    every few seconds: this side is there
//   <- {"bye": "..."}                                                 and the connection ends
//
// Bounds: watches_max a connection, frames of frame_bytes and one row, reads of past moments one at a time.
#pragma once

#include <deque>
#include <functional>
#include <mutex>
#include <set>

#include "app/gateway/http/http_server.hpp"
#include "app/gateway/reads/target.hpp"
#include "app/gateway/stream/watched_rows.hpp"
#include "node/core/worker.hpp"

namespace tally {

class Watches {
 public:
  static constexpr std::size_t watches_max = 64;
  static constexpr std::size_t frame_bytes = std::size_t{128} << 10;

  // `still_in`: whether someone may go on. Follows the node in a worker that no read delays.
  Watches(Mirrors& mirrors, std::function<bool(const Principal&)> still_in);
  ~Watches();
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;

  void stop();  // tells nobody anything more

  std::shared_ptr<WebSocketHandler> begin(const Principal& who, HttpServer::Wake wake);

  // The console rests while it has no request or viewer. This brings it up to date, and keeps it awake while the result exists.
  [[nodiscard]] std::shared_ptr<void> use();

 private:
  class Viewer;
  struct Watch;
  using Clock = std::chrono::steady_clock;

  void follow();
  void read_present();
  void look(const std::set<Symbol>& moved);
  void report_status();
  void read(Watch& watch);
  void say_connected(bool connected, const std::string& why);
  void read_past(const std::shared_ptr<Watch>& watch);
  bool is_in_use();
  std::shared_ptr<Watch> watch_of(Target target);
  void tick();
  std::string node_text() const;  // with the lock held

  Mirrors& mirrors_;
  const std::function<bool(const Principal&)> still_in_;
  std::mutex waking_;     // held while use() ends a rest
  std::mutex use_mutex_;  // over the next three
  std::size_t users_ = 0;
  Clock::time_point used_at_ = Clock::now();
  bool rests_ = false;
  std::mutex mutex_;  // over what follows
  std::map<std::string, std::shared_ptr<Watch>> watches_;
  std::set<Viewer*> viewers_;
  std::set<Symbol> moved_;  // accounts that changed since their watches were last read
  std::uint64_t epochs_;
  bool connected_ = false;
  std::string why_not_;
  Clock::time_point ticked_{};
  Worker past_reader_;
  Worker present_reader_;
  Worker status_reporter_;
  Worker follower_;  // last: everything else is there when it starts
};

}  // namespace tally
