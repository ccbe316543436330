// The status messages of a WebSocket connection. Only the newest one waits to be sent.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "app/gateway/users/principal.hpp"

namespace tally {

class Mirrors;

struct StatusFrame {
  std::string text;
  std::string change_key;  // the status without its ever-changing ages and price times; used to detect changes
};

StatusFrame status_frame(const Mirrors& mirrors, const Principal& who);

class StatusOutbox {
 public:
  static constexpr std::chrono::seconds repeat_interval{2};

  // Queues the frame if the condition has changed or a repetition is due, and returns whether it did.
  bool offer(const StatusFrame& frame);
  std::optional<std::string> take();

 private:
  std::optional<std::string> queued_;
  std::string last_change_key_;
  std::chrono::steady_clock::time_point queued_at_{};
};

}  // namespace tally
