// One session with the broker and what is known of it. Words of the library and of the broker about a session that does not come
// about are kept for whoever asks why.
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

// Throws NameError or std::runtime_error, saying which setting cannot be. Makes the directory, for its owner alone.
FixSessionTerms fix_terms(const FixLineSettings& settings, const std::filesystem::path& directory);

class FixLine final : private FixSessionEvents {
 public:
  // `heard` is called on the session's threads; where it throws, the message comes again.
  using Heard = std::function<void(const FixMessage&)>;
  FixLine(const FixLineSettings& settings, const std::filesystem::path& directory, Heard heard);
  ~FixLine() override;

  FixSession& session() { return *session_; }
  std::uint64_t logons() const { return logons_; }
  bool take_withheld() { return withheld_.exchange(false); }
  std::string why() const;       // the newest word about its end
  std::string take_complaint();  // the broker's own reason for a logout, or ours: once

 private:
  void logged_on() override { ++logons_; }
  void logged_out() override {}
  void withheld() override { withheld_ = true; }
  void received(const FixMessage& message) override;
  void event(const std::string& text) override;
  void complain(const std::string& text);

  Heard heard_;
  std::atomic<std::uint64_t> logons_{0};
  std::atomic<bool> withheld_{false};
  mutable std::mutex mutex_;  // of the two texts, and held for a line alone: events come under the session's lock
  std::string why_ = "not logged on yet";
  std::string complaint_;
  std::unique_ptr<FixSession> session_;  // the last, since it calls the others
};

}  // namespace tally
