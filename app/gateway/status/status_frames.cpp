// Status messages for WebSocket clients. A frame is sent when the status changes, ignoring ages and price times, and is otherwise
// repeated at a fixed interval.
#include "app/gateway/status/status_frames.hpp"

#include <boost/json.hpp>
#include <utility>

#include "app/gateway/status/console_status.hpp"
#include "app/gateway/wire/api_json.hpp"

namespace tally {

StatusFrame status_frame(const Mirrors& mirrors, const Principal& who) {
  ConsoleStatus status = console_status(mirrors, who);
  std::string text = boost::json::serialize(boost::json::object{{"status", api::json_of(status)}});
  for (AccountStatus& account : status.accounts) {
    account.age_ms.reset();
    account.prices_at.reset();
  }
  return {std::move(text), boost::json::serialize(api::json_of(status))};
}

bool StatusOutbox::offer(const StatusFrame& frame) {
  const auto now = std::chrono::steady_clock::now();
  if (frame.change_key == last_change_key_ && now - queued_at_ < repeat_interval) return false;
  queued_ = frame.text;
  last_change_key_ = frame.change_key;
  queued_at_ = now;
  return true;
}

std::optional<std::string> StatusOutbox::take() { return std::exchange(queued_, std::nullopt); }

}  // namespace tally
