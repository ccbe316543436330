// A FIX 4.4 initiator session that wraps QuickFIX behind plain types. QuickFIX does not compile as C++17 or later, so this header
// is C++14 and is the only interface between it and the C++23 code.
//
// Invariants
// - If send() returns false, the message is never sent. No message is sent twice: a ResendRequest gets a gap fill.
// - A message counts as received when FixSessionEvents::received returns. If that throws, the session disconnects and the broker
//   resends the message after the next logon.
// - A message that QuickFIX rejects as malformed is not lost. take_refused() returns it.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace tally {

struct FixField {
  int tag;
  std::string value;
};

// A repeating group of an outgoing message. All entries start with the same tag.
struct FixGroup {
  int count;  // the NumInGroup tag
  std::vector<std::vector<FixField>> entries;
};

struct FixMessage {
  std::string type;                // MsgType (35)
  std::vector<FixField> fields;    // in wire order. An incoming message includes its header and group fields
  bool repeated = false;           // PossDupFlag (43) or PossResend (97) is set
  std::vector<FixGroup> groups{};  // outgoing messages only

  const std::string* find(int tag) const {
    for (const FixField& field : fields)
      if (field.tag == tag) return &field.value;
    return nullptr;
  }
  std::string text(int tag) const {
    const std::string* found = find(tag);
    return found ? *found : std::string();
  }
};

struct FixSessionTerms {
  std::string host;
  int port = 0;
  std::string sender;
  std::string target;
  std::string username;  // optional
  std::string password;
  std::vector<FixField> fields;  // extra fields. Header fields go in every message, others in the Logon
  int heartbeat_s = 30;
  int reconnect_s = 5;
  std::string start_time;  // UTC, such as "21:05:00". Sequence numbers reset between end_time and start_time
  std::string end_time;
  std::string start_day;  // empty: every day
  std::string end_day;
  std::string directory;        // stores the sequence numbers and sent messages
  bool reset_on_logon = false;  // request a sequence reset until the first message has arrived
};

// The next incoming and outgoing sequence numbers.
struct FixNumbers {
  int in = 1;
  int out = 1;
};

// Callbacks, which run on the session's threads.
class FixSessionEvents {
 public:
  virtual ~FixSessionEvents() = default;
  // These three run under the session's lock. They must not take a lock or call the session.
  virtual void logged_on() = 0;
  virtual void logged_out() = 0;
  virtual void withheld() = 0;  // the broker requested a resend of a message that is never sent twice

  // Receives all application messages, and admin messages such as heartbeats, rejects, logons and logouts.
  virtual void received(const FixMessage& message) = 0;
  virtual void event(const std::string& text) = 0;  // a QuickFIX log message
};

class FixSession {
 public:
  // Prepares the files in terms.directory. Throws std::runtime_error if a setting is invalid.
  FixSession(const FixSessionTerms& terms, FixSessionEvents& events);
  ~FixSession();
  FixSession(const FixSession&) = delete;
  FixSession& operator=(const FixSession&) = delete;

  void start();  // connects and keeps reconnecting
  void stop();   // logs out and waits for its threads
  bool logged_on() const;

  // Returns true if the message was or may have been sent, and false if it will never be sent.
  bool send(const FixMessage& message);
  std::vector<FixMessage> take_refused();
  // The message that was sent under this sequence number, also before a restart. Its type is empty if there is none.
  FixMessage sent(int number) const;

  FixNumbers numbers() const;
  void set_numbers(FixNumbers numbers);  // only while logged out

 private:
  struct Engine;
  std::unique_ptr<Engine> engine_;
};

}  // namespace tally
