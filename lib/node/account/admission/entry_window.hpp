// The entry window of a signal as it enters the journal.
#pragma once

#include "messages/message.hpp"

namespace tally {

// An outside signal's window comes from the profile alone, whatever the sender wrote. `expiry_ns` is zero if the profile has
// none.
inline void write_entry_window(Message& command, Time now, std::int64_t expiry_ns) {
  auto* signal = std::get_if<SendSignal>(&command);
  if (!signal) return;
  signal->window.reset();
  if (expiry_ns > 0 && signal->direction.value != 0) signal->window = EntryWindow{now, now + expiry_ns};
}

// For a cluster in which some nodes know no windows. If the entry has expired, only the exit remains.
inline void remove_entry_window(Message& message, Time now) {
  auto* signal = std::get_if<SendSignal>(&message);
  if (!signal || !signal->window) return;
  if (now > signal->window->until) {
    signal->direction = {};
    signal->stop_loss_ratio.reset();
  }
  signal->window.reset();
}

}  // namespace tally
