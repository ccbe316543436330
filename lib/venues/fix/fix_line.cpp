// One FIX session. It keeps the latest reason for being disconnected, and any session error that the adapter should raise as an
// alert.
#include "venues/fix/fix_line.hpp"

#include <fstream>
#include <utility>

#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

std::string read_password(const std::string& path) {
  if (path.empty()) return {};
  const fs::perms others = fs::perms::group_all | fs::perms::others_all;
  std::ifstream file(path);
  std::string password;
  if (!std::getline(file, password) || password.empty()) throw std::runtime_error("cannot read a password from " + path);
  if ((fs::status(path).permissions() & others) != fs::perms::none)
    throw std::runtime_error(path + " is accessible to other users. Run chmod 600 " + path);
  return password;
}

}  // namespace

FixSessionTerms fix_terms(const FixLineSettings& settings, const fs::path& directory) {
  FixSessionTerms terms;
  terms.host = settings.host;
  terms.port = static_cast<int>(settings.port);
  terms.sender = settings.sender;
  terms.target = settings.target;
  terms.username = settings.username;
  terms.password = read_password(settings.password_file);
  for (const std::string& field : settings.fields) terms.fields.push_back(read_fix_field(field));
  terms.heartbeat_s = static_cast<int>(settings.heartbeat_s);
  terms.reconnect_s = static_cast<int>(settings.reconnect_s);
  terms.start_time = settings.start_time;
  terms.end_time = settings.end_time;
  terms.start_day = settings.start_day;
  terms.end_day = settings.end_day;
  terms.reset_on_logon = settings.reset_on_logon;
  terms.directory = directory.string();
  fs::create_directories(directory);
  fs::permissions(directory, fs::perms::owner_all);
  return terms;
}

FixLine::FixLine(const FixLineSettings& settings, const fs::path& directory, Heard on_message)
    : on_message_(std::move(on_message)),
      session_(std::make_unique<FixSession>(fix_terms(settings, directory), static_cast<FixSessionEvents&>(*this))) {}

FixLine::~FixLine() { session_->stop(); }

std::string FixLine::why() const {
  const std::lock_guard lock(mutex_);
  return disconnect_reason_;
}

std::string FixLine::take_complaint() {
  const std::lock_guard lock(mutex_);
  return std::exchange(pending_error_, {});
}

void FixLine::record_error(const std::string& text) {
  const std::lock_guard lock(mutex_);
  disconnect_reason_ = text;
  pending_error_ = text;
}

void FixLine::received(const FixMessage& message) {
  if (message.type == "5" && !message.text(58).empty()) record_error("the broker logged out: " + message.text(58));
  if (message.type != "5" && message.type != "A") on_message_(message);
}

// Keeps those QuickFIX log messages that explain why the session is down.
void FixLine::event(const std::string& text) {
  if (text.starts_with("MsgSeqNum too low")) return record_error("sequence number error from the broker: " + text);
  for (const char* word : {"Timed out", "Connection failed", "Socket Error", "Received logout", "rejected as malformed"}) {
    if (text.find(word) == std::string::npos) continue;
    const std::lock_guard lock(mutex_);
    disconnect_reason_ = text;
  }
}

}  // namespace tally
