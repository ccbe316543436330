// A bounded wait for a data directory that another process holds for a moment, such as a command or a process that is ending.
#pragma once

#include <chrono>
#include <thread>

#include "node/core/failure.hpp"
#include "persistence/journal_opening.hpp"

namespace tally {

// Repeats `open` while it throws Unreachable or JournalLocked. After `timeout`, that error is passed on.
template <class Open>
auto patiently(Open open, std::chrono::milliseconds timeout = std::chrono::seconds(10)) {
  for (const auto until = std::chrono::steady_clock::now() + timeout;;
       std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    try {
      return open();
    } catch (const Unreachable&) {
      if (std::chrono::steady_clock::now() > until) throw;
    } catch (const JournalLocked&) {
      if (std::chrono::steady_clock::now() > until) throw;
    }
  }
}

}  // namespace tally
