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

  // Calls question(NodeAccess&) and passes on its exceptions. Unreachable and OutcomeUnknown are retried for `restart_wait`.
  template <class Question>
  auto ask(Question question) {
    const auto until = std::chrono::steady_clock::now() + restart_wait;
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) try {
        if (!node_) node_ = gone_ ? access_running_node(data_directory(where_), account_) : open_node(where_);
        gone_ = false;
        return question(*node_);
      } catch (const Failure& failure) {
        const bool gone = dynamic_cast<const Unreachable*>(&failure) || dynamic_cast<const OutcomeUnknown*>(&failure);
        if (!gone || std::chrono::steady_clock::now() > until) throw;
        node_.reset();
        gone_ = true;
      }
  }

 private:
  const Where where_;
  std::unique_ptr<NodeAccess> node_;
  const std::string account_;
  bool gone_ = false;  // the node went down, so wait for it instead of opening the directory
};

}  // namespace tally
