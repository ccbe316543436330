// A connection to an account for long-running commands. If the node restarts, it waits for the node and sends the request again.
// Requests must therefore carry an idempotency key.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include "node/core/failure.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

class ReconnectingAccess {
 public:
  static constexpr auto restart_wait = std::chrono::seconds(60);

  explicit ReconnectingAccess(const Where& where) : where_(where), node_(open_node(where)), account_(node_->account().text()) {}

  // Releases the data directory until the next request, so that a node can start on it.
  void let_go() { node_.reset(); }

  // Calls request(NodeAccess&) and propagates its exceptions. Unreachable and OutcomeUnknown are retried for `restart_wait`.
  template <class Request>
  auto ask(Request request) {
    const auto deadline = std::chrono::steady_clock::now() + restart_wait;
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) try {
        if (!node_) node_ = node_down_ ? access_running_node(data_directory(where_), account_) : open_node(where_);
        node_down_ = false;
        return request(*node_);
      } catch (const Failure& failure) {
        const bool is_down = dynamic_cast<const Unreachable*>(&failure) || dynamic_cast<const OutcomeUnknown*>(&failure);
        if (!is_down || std::chrono::steady_clock::now() > deadline) throw;
        node_.reset();
        node_down_ = true;
      }
  }

 private:
  const Where where_;
  std::unique_ptr<NodeAccess> node_;
  const std::string account_;
  bool node_down_ = false;  // the node went down, so wait for it instead of opening the directory
};

}  // namespace tally
