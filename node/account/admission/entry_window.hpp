// A signal's entry window, which is the period in which it may open a position. It is set before the signal is journaled.
#pragma once

#include "messages/message.hpp"

namespace tally {

// An external signal's window comes from the profile, and overrides the sender's value. `expiry_ns` is zero if the profile sets
// no expiry.
inline void write_entry_window(Message& command, Time now, std::int64_t expiry_ns) {
  auto* signal = get_if<SendSignal>(&command);
  if (!signal) return;
  signal->window.reset();
  if (expiry_ns > 0 && signal->direction.value != 0) signal->window = EntryWindow{now, now + expiry_ns};
}

}  // namespace tally
