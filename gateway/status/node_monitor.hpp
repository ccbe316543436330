// The console's view of its node's health. A thread with its own connection polls the node, so the view stays fresh while the
// console loads a journal or serves a slow read.
#pragma once

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <memory>
#include <mutex>
#include <thread>

#include "node/core/health.hpp"

namespace tally {

struct NodeStatus {
  bool reachable = false;
  std::shared_ptr<const NodeHealth> health = std::make_shared<const NodeHealth>();  // the last report, even if unreachable
  std::chrono::steady_clock::time_point received{};
};

class NodeMonitor {
 public:
  explicit NodeMonitor(std::filesystem::path control_socket);

  // Thread-safe, and they never wait for the node.
  NodeStatus latest() const;
  void announce_console(std::string url);  // the node passes it on to the other nodes
  std::string console() const;
  std::filesystem::path data_directory() const { return std::filesystem::absolute(socket_).parent_path(); }

 private:
  void poll(const std::stop_token& stop);

  const std::filesystem::path socket_;
  mutable std::mutex mutex_;
  std::condition_variable_any stopped_;
  NodeStatus status_;
  std::string console_;
  std::jthread thread_;
};

}  // namespace tally
