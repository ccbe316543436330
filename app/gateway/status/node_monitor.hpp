// The console's view of its node's health. A worker with its own connection polls the node, so the view stays fresh while the
// console loads a journal or serves a slow read.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <memory>
#include <mutex>

#include "app/gateway/status/known_modes.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

struct NodeStatus {
  bool reachable = false;
  std::shared_ptr<const NodeHealth> health = std::make_shared<const NodeHealth>();  // the last report, even if unreachable
  std::chrono::steady_clock::time_point received{};
};

class NodeMonitor {
 public:
  explicit NodeMonitor(std::filesystem::path control_socket);

  // These methods are thread-safe and never wait for the node.
  NodeStatus latest() const;
  void announce_console(std::string url);  // the node passes it on to the other nodes
  std::string console() const;
  std::filesystem::path data_directory() const { return std::filesystem::absolute(socket_).parent_path(); }

  // enter_idle() slows the polling of a standalone node while the console is idle. resume() restores it and waits for a fresh
  // report.
  void enter_idle() { console_idle_ = true; }
  void resume(std::chrono::milliseconds timeout);

 private:
  void poll();

  const std::filesystem::path socket_;
  mutable std::mutex mutex_;
  NodeStatus status_;
  std::string console_;
  std::atomic<bool> console_idle_{false};
  std::optional<ControlClient> client_;
  KnownModes modes_;
  Worker worker_;
};

}  // namespace tally
