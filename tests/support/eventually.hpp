// Waits until something is so; only a broken program waits for long.
#pragma once

#include <algorithm>
#include <chrono>
#include <exception>
#include <string>
#include <thread>

#include "tests/support/catch.hpp"

namespace tally {

// An answer that lacks something, so that reading it throws, is not so yet: a node that has just begun knows little. What it
// lacked last is told with the failure.
template <class Condition>
bool eventually(Condition condition, std::chrono::seconds patience = std::chrono::seconds(30)) {
  using Clock = std::chrono::steady_clock;
  constexpr Clock::duration pause_min = std::chrono::milliseconds(5), pause_max = std::chrono::milliseconds(200);
  const auto start = Clock::now();
  for (;;) {
    const auto attempt = Clock::now();
    std::string lacked;
    try {
      if (condition()) return true;
    } catch (const std::exception& error) {
      lacked = error.what();
    }
    if (Clock::now() > start + patience) {
      if (!lacked.empty()) UNSCOPED_INFO("asked last, it said: " << lacked);
      return false;
    }
    // During a long wait, a costly condition, such as one that runs a program, must not keep a core busy.
    std::this_thread::sleep_for(std::clamp(std::min(4 * (Clock::now() - attempt), (attempt - start) / 4), pause_min, pause_max));
  }
}

}  // namespace tally
