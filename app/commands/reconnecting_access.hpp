// An account as a command reaches it over hours, by questions with keys: a node that is started anew meanwhile is waited for, and
// asked again with the same key.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include "node/core/failure.hpp"
#include "node/access/node_access.hpp"

namespace tally {

class ReconnectingAccess {
 public:
  static constexpr auto restart_wait = std::chrono::seconds(60);

  explicit ReconnectingAccess(const Where& where) : where_(where), node_(open_node(where)), account_(node_->account().text()) {}

  // Until the next question: where no node runs, one can start.
  void let_go() { node_.reset(); }

  // Throws what `question(NodeAccess&)` throws; Unreachable and OutcomeUnknown where no node came back in time.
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
  bool gone_ = false;  // the node that ran: another one will
};

}  // namespace tally
