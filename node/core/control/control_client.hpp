// The other end of ControlServer: asks a running node.
//
// A client may be idle for any time. If the node has closed the connection, the next request opens a new one. A request that was
// written completely is never sent again.
#pragma once

#include <boost/json/object.hpp>
#include <optional>

#include "node/core/control/line_socket.hpp"

namespace tally {

class ControlClient {
 public:
  // Bytes: an entry of the log can hold what a hundred thousand subscriptions decided at once.
  static constexpr std::size_t answer_max = std::size_t{512} << 20;

  // nullopt where no node answers a ping there. `patience_seconds`: of every answer, that one included; 0: for ever,
  // but for that one, which a node that runs gives at once.
  static std::optional<ControlClient> connect(const std::filesystem::path& socket, int patience_seconds = 0);

  const std::string& release() const { return release_; }  // the node's, as of the newest connection

  // What is asked from here on is about that account; none: the node's only one.
  void about(std::optional<std::string> account) { account_ = std::move(account); }

  // Throws Failure with the node's code and words where it answers "ok": false, and Unreachable where it went away. Of what it
  // may have done, OutcomeUnknown, which says what to do next: the key under which it can be asked again, for one.
  boost::json::object ask(const boost::json::object& request);

 private:
  ControlClient(std::filesystem::path path, int timeout_seconds) : path_(std::move(path)), timeout_seconds_(timeout_seconds) {}

  bool open();  // false if no node responds to a ping
  void send(const std::string& line);
  std::string exchange(const boost::json::object& request);

  std::filesystem::path path_;
  int timeout_seconds_;
  LineSocket socket_;
  std::string release_;
  std::optional<std::string> account_;
};

}  // namespace tally
