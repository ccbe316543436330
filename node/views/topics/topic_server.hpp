// Serves topics on <data>/topics.sock, to this user: a line that says what is wanted, then lines as in topic_stream.hpp until one
// side ends it. The consumer may send acknowledgements meanwhile; nothing answers them.
//
//   -> {"topics": "order.*,risk.*", "places": [{"shard": "demo", "offset": 12, "mark": 77}], "until_end": false}
//   <- lines
//   -> {"ack": {"name": "books", "shard": "demo", "epoch": 1, "offset": 20}}
//   <- {"error": "...", "code": 2}      instead of anything else, where it is not served
//
// One thread for all followers, whatever they do: nothing of the node waits for one of them, and all of them together take one
// core at most. Bounds: followers_max at once, one more is told so; a line of request_max bytes; what waits as in
// TopicStreamSettings.
#pragma once

#include <atomic>
#include <filesystem>
#include <list>
#include <memory>
#include <thread>

#include "node/core/control/line_socket.hpp"
#include "node/views/topics/cursor_keeper.hpp"
#include "node/views/topics/topic_stream.hpp"

namespace tally {

class TopicServer {
 public:
  static constexpr std::size_t followers_max = 64;
  static constexpr std::size_t request_max = std::size_t{16} << 10;

  // `journal` and `cursors` outlive it. Throws SocketError.
  TopicServer(const std::filesystem::path& socket, const Journal& journal, CursorKeeper& cursors,
              TopicStreamSettings settings = {});
  ~TopicServer();
  TopicServer(const TopicServer&) = delete;
  TopicServer& operator=(const TopicServer&) = delete;

 private:
  struct Follower;
  using Clock = std::chrono::steady_clock;

  void serve();
  void admit(Clock::time_point now);
  void hear(Follower& follower, Clock::time_point now);
  void take_line(Follower& follower, const std::string& line, Clock::time_point now);
  bool give(Follower& follower, Clock::time_point now);   // true: more can be given at once

  const std::filesystem::path path_;
  const Journal& journal_;
  CursorKeeper& cursors_;
  const TopicStreamSettings settings_;
  LineSocket listener_;
  LineSocket wake_;
  std::atomic<bool> stopping_{false};
  std::list<Follower> followers_;   // thread_'s
  std::thread thread_;
};

}  // namespace tally
