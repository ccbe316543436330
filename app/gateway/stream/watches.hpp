// Live queries ("watches") over WebSocket. Clients that watch the same rows share one read, which runs only while it is watched.
//
//   -> {"watch": [{"id": 7, "path": "/v1/accounts/demo/orders?open=true", "since": "EPOCH.VERSION"}], "unwatch": [3]}
//   <- {"id": 7, "begin": true}                       discard cached rows; a full snapshot follows
//   <- {"id": 7, "rows": [["KEY", {...}], ...], "gone": ["KEY"], "offset": "12", "at": "...", "place": "EPOCH.VERSION",
//       "reached": true}                              changed and deleted rows; "reached" means that the client is up to date
//   <- {"id": 7, "problem": {...}}                    watch 7 failed and has ended
//   <- {"node": {"connected": false, "why": "..."}}   the node is unreachable, so the rows may be stale
//   <- {"status": {...}}                              a ConsoleStatus, sent on connect, on a change and every 2 s
//   <- {"ping": 5}                                    a heartbeat, every few seconds
//   <- {"bye": "..."}                                 the server closes the connection
//
// A connection has at most watches_max watches. A frame holds at most frame_bytes plus one row. Historical reads run one at a
// time.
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

  // `is_logged_in` checks that a user's session is still valid. A dedicated worker follows the node's journal, so reads never
  // delay it.
  Watches(Mirrors& mirrors, std::function<bool(const Principal&)> is_logged_in);
  ~Watches();
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;

  void stop();  // no updates are produced after this

  std::shared_ptr<WebSocketHandler> begin(const Principal& who, HttpServer::Wake wake);

  // The console is idle while it has no request or viewer. This call brings it up to date, and keeps it active until the returned
  // handle is destroyed.
  [[nodiscard]] std::shared_ptr<void> use();

 private:
  class Viewer;
  struct Watch;
  using Clock = std::chrono::steady_clock;

  void follow();
  void refresh_live_watches();
  void refresh(const std::set<Symbol>& changed_accounts);
  void report_status();
  void read(Watch& watch);
  void set_connected(bool connected, const std::string& why);
  void load_historical_watch(const std::shared_ptr<Watch>& watch);
  bool is_in_use();
  std::shared_ptr<Watch> watch_of(Target target);
  void ping_viewers();
  std::string node_status_frame() const;  // the caller holds mutex_

  Mirrors& mirrors_;
  const std::function<bool(const Principal&)> is_logged_in_;
  std::mutex waking_;     // held while use() wakes an idle console
  std::mutex use_mutex_;  // guards the next three members
  std::size_t active_uses_ = 0;
  Clock::time_point used_at_ = Clock::now();
  bool idle_ = false;
  std::mutex mutex_;  // guards the members below
  std::map<std::string, std::shared_ptr<Watch>> watches_;
  std::set<Viewer*> viewers_;
  std::set<Symbol> changed_accounts_;  // accounts that changed since their watches were last read
  std::uint64_t last_epoch_;
  bool connected_ = false;
  std::string disconnect_reason_;
  Clock::time_point last_ping_at_{};
  Worker historical_reader_;
  Worker live_reader_;
  Worker status_reporter_;
  Worker follower_;  // declared last, because it uses all other members
};

}  // namespace tally
