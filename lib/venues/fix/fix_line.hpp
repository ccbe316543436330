// One FIX session ("line") and its connection status. It keeps the latest error from QuickFIX or the broker, to explain a failed
// logon or a disconnect.
#pragma once

#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"

namespace tally {

// Converts the settings and creates `directory` with owner-only access. Throws NameError or std::runtime_error, naming the
// invalid setting.
FixSessionTerms fix_terms(const FixLineSettings& settings, const std::filesystem::path& directory);

class FixLine final : private FixSessionEvents {
 public:
  // Message handler, called on the session's threads. If it throws, the broker resends the message.
  using Heard = std::function<void(const FixMessage&)>;
  FixLine(const FixLineSettings& settings, const std::filesystem::path& directory, Heard on_message);
  ~FixLine() override;

  FixSession& session() { return *session_; }
  std::uint64_t logons() const { return logons_; }
  // Returns and clears whether the broker requested a resend that we declined.
  bool take_withheld() { return withheld_.exchange(false); }
  std::string why() const;       // the latest reason for being disconnected
  std::string take_complaint();  // returns and clears the broker's logout text or a sequence number error

 private:
  void logged_on() override { ++logons_; }
  void logged_out() override {}
  void withheld() override { withheld_ = true; }
  void received(const FixMessage& message) override;
  void event(const std::string& text) override;
  void record_error(const std::string& text);

  Heard on_message_;
  std::atomic<std::uint64_t> logons_{0};
  std::atomic<bool> withheld_{false};
  mutable std::mutex mutex_;  // guards the two strings. Held only briefly, because events arrive under the session's lock
  std::string disconnect_reason_ = "not logged on yet";
  std::string pending_error_;
  std::unique_ptr<FixSession> session_;  // declared last, because its callbacks use the other members
};

}  // namespace tally
