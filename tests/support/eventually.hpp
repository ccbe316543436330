// Polling of a condition in tests. The timeout is generous, because only a failing test reaches it.
#pragma once

#include <algorithm>
#include <chrono>
#include <exception>
#include <string>
#include <thread>

#include "tests/support/catch.hpp"

namespace tally {

// An exception from the condition counts as false, because the responses of a node that has just started may lack fields. The
// last exception is reported with the failure.
template <class Condition>
bool eventually(Condition condition, std::chrono::seconds timeout = std::chrono::seconds(30)) {
  using Clock = std::chrono::steady_clock;
  constexpr Clock::duration pause_min = std::chrono::milliseconds(5), pause_max = std::chrono::milliseconds(200);
  const auto start = Clock::now();
  for (;;) {
    const auto attempt = Clock::now();
    std::string last_error;
    try {
      if (condition()) return true;
    } catch (const std::exception& error) {
      last_error = error.what();
    }
    if (Clock::now() > start + timeout) {
      if (!last_error.empty()) UNSCOPED_INFO("asked last, it said: " << last_error);
      return false;
    }
    // During a long wait, a costly condition, such as one that runs a program, must not keep a core busy.
    std::this_thread::sleep_for(std::clamp(std::min(4 * (Clock::now() - attempt), (attempt - start) / 4), pause_min, pause_max));
  }
}

}  // namespace tally
