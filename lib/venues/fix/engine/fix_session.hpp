// A FIX 4.4 session as its initiator, in plain types. The library behind it refuses C++17 and later, so this header is C++14 and
// all that the two sides share.
//
// Laws
//  - What send() refused never leaves. What was sent once is never sent again: a broker that asks for it is answered by a
//    gap fill.
//  - A message counts as received when FixSessionEvents::received returns. Where that throws, the session ends and the message
//    comes again at the next logon.
//  - A message that the library refuses for its form is no message lost: take_refused() has it.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace tally {

struct FixField {
  int tag;
  std::string value;
};

// Entries of a repeating group, for a message that is sent: their first fields are of one tag.
struct FixGroup {
  int count;  // the field that says how many there are
  std::vector<std::vector<FixField>> entries;
};

struct FixMessage {
  std::string type;                // 35
  std::vector<FixField> fields;    // in their order, those of groups among them; of one that came also the header's
  bool repeated = false;           // it says that it may have come before
  std::vector<FixGroup> groups{};  // of one that is sent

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
  std::string username;  // empty: none
  std::string password;
  std::vector<FixField> fields;  // more of them: those of the header in every message, the others in the logon
  int heartbeat_s = 30;
  int reconnect_s = 5;
  std::string start_time;  // UTC, "21:05:00": numbers begin anew between the end and this
  std::string end_time;
  std::string start_day;  // empty: every day
  std::string end_day;
  std::string directory;        // of the numbers and of what was sent
  bool reset_on_logon = false;  // request a sequence reset until the first message has arrived
};

struct FixNumbers {
  int in = 1;  // expected next
  int out = 1;
};

// Called on threads of the session.
class FixSessionEvents {
 public:
  virtual ~FixSessionEvents() = default;
  // These three under its lock: they take none, and call nothing of it.
  virtual void logged_on() = 0;
  virtual void logged_out() = 0;
  virtual void withheld() = 0;  // the broker asked again for something that is not sent twice

  // Every message of an application, and of the session's own: heartbeats that answer, rejects, logons and logouts.
  virtual void received(const FixMessage& message) = 0;
  virtual void event(const std::string& text) = 0;  // the library's words
};

class FixSession {
 public:
  // Makes what lies in the directory ready. Throws std::runtime_error where a term cannot be.
  FixSession(const FixSessionTerms& terms, FixSessionEvents& events);
  ~FixSession();
  FixSession(const FixSession&) = delete;
  FixSession& operator=(const FixSession&) = delete;

  void start();  // connects and goes on trying
  void stop();   // logs out and waits for its threads
  bool logged_on() const;

  // False: it did not leave, and never will. True: it left, or may have.
  bool send(const FixMessage& message);
  std::vector<FixMessage> take_refused();
  // The message that was sent under this sequence number, also before a restart. Its type is empty if there is none.
  FixMessage sent(int number) const;

  FixNumbers numbers() const;
  void set_numbers(FixNumbers numbers);  // while it is not logged on

 private:
  struct Engine;
  std::unique_ptr<Engine> engine_;
};

}  // namespace tally
