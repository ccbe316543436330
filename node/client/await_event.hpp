// Polling of the journal for an event that comes later than a command's immediate results.
#pragma once

#include <chrono>
#include <thread>

#include "node/account/access/node_access.hpp"

namespace tally {

// Polls the committed events, starting at the journal offset `from`. Returns true as soon as `is_last` accepts an event, and
// false after `timeout`.
template <class IsLast>
bool await_event(NodeAccess& node, Offset from, std::chrono::milliseconds timeout, IsLast is_last) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (bool found = false;; std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    const auto journal = node.journal();
    for_each_entry(*journal, node.account(), from, journal->committed(node.account()), [&](const Entry& entry) {
      for (const Event& event : entry.events) found = found || is_last(event.body);
      from = entry.offset + 1;
    });
    if (found || std::chrono::steady_clock::now() >= deadline) return found;
  }
}

}  // namespace tally
