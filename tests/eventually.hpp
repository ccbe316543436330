// Waits until something is so; only a broken program waits for long.
#pragma once

#include <chrono>
#include <exception>
#include <string>
#include <thread>

#include "tests/catch.hpp"

namespace tally {

// An answer that lacks something, so that reading it throws, is not so yet: a node that has just begun knows little. What it
// lacked last is told with the failure.
template <class Condition>
bool eventually(Condition condition, std::chrono::seconds patience = std::chrono::seconds(30)) {
  const auto until = std::chrono::steady_clock::now() + patience;
  for (;;) {
    std::string lacked;
    try {
      if (condition()) return true;
    } catch (const std::exception& error) {
      lacked = error.what();
    }
    if (std::chrono::steady_clock::now() > until) {
      if (!lacked.empty()) UNSCOPED_INFO("asked last, it said: " << lacked);
      return false;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

}  // namespace tally
