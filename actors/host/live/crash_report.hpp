// The result of a crash test: an entity's actor is made to throw, and its supervisor rebuilds it from the journal.
#pragma once

#include <cstdint>

#include "messages/ids.hpp"

namespace tally {

struct CrashReport {
  enum class Result : std::uint8_t { restarted, unknown_entity, entity_stopped, busy, interrupted };

  Result result = Result::restarted;  // the other members are set only for `restarted`
  Offset snapshot = 0;                // where the replay began; 0: at the start of the journal
  std::uint64_t entries = 0;          // journal entries read
  std::uint64_t events = 0;           // those of their events that the entity applied
  std::int64_t duration_us = 0;       // from the crash until the state was rebuilt
  std::uint64_t state_bytes = 0;
  bool state_equal = false;  // the stored form of the state and the stream version are as before the crash
};

}  // namespace tally
