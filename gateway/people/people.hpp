// Who gets into the console of a node, and as what. People, their tokens and their sessions are kept in DATA/console/people.json
// (docs/console-and-api.md), which `tally user` changes, too: what it did counts from the next call on.
//
// Every call may come from any thread. Those that take a password cost a tenth of a second, and those that change something a
// write that is synced: both belong on a worker. The others are quick.
//
// All throw Failure: BadRequest (malformed), Denied (against a rule), NotFound, TryAgain (busy), Damaged (the file cannot be
// believed: nobody gets in, and nothing is written); and std::system_error where the disk does not do its part.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "gateway/people/failed_logins.hpp"
#include "gateway/people/login_pauses.hpp"
#include "gateway/people/password.hpp"
#include "gateway/people/people_file.hpp"
#include "gateway/people/principal.hpp"
#include "gateway/people/recorder.hpp"
#include "node/core/failure.hpp"

namespace tally {

struct NotLetIn : Denied {  // a wrong name, password or first token
  using Denied::Denied;
};
struct TooManyLogins : TryAgain {
  TooManyLogins(const std::string& why, std::int64_t pause) : TryAgain(why), pause_s(pause) {}
  std::int64_t pause_s;  // until it is worth asking again
};

struct PeopleSettings {
  PasswordCost cost = {};
  std::int64_t idle_ns = ns_per_day / 2;  // a session that asked for nothing for so long is over
  std::int64_t session_ns = 7 * ns_per_day;
  std::function<Time()> now = {};  // the machine's clock where it is left out
  // Told of each login and change, never of a secret, on a thread of its own. Where it throws it is told again later; where there
  // is none, events are kept in the file for the next who has one.
  std::function<void(const AlertTriggered&)> record = {};
};

class People {
 public:
  static constexpr std::size_t people_max = 1'000, tokens_max = 32, sessions_max = 16;  // the last two: of one person
  static constexpr std::size_t password_min = 8, password_max = 1'024, what_max = 100;  // bytes
  static constexpr int waiting_max = 8;                                                 // logins; one is looked at at a time
  static constexpr int days_max = 3'650;

  explicit People(const DataDirectory& data, PeopleSettings settings = {});
  ~People();  // keeps when sessions were last used, and what is not on record yet
  People(const People&) = delete;
  People& operator=(const People&) = delete;

  // ---- Getting in. `address`: the other side's, as text, without its port.

  struct LetIn {
    Principal who;
    std::string cookie;  // the secret of the session
  };
  LetIn log_in(const std::string& name, std::string_view password, const std::string& address);

  // Lets the first operator in from this machine, once; empty where there is an operator already. Each call makes another one.
  std::string first_token();
  LetIn first(std::string_view token, const std::string& name, std::string_view password, const std::string& address);

  std::optional<Principal> by_session(std::string_view cookie);
  std::optional<Principal> by_token(std::string_view token);
  // Whether that session or token still counts, as the same role: for streams, which ask once and go on. It is no use of the
  // session.
  bool still_in(const Principal& who);

  void log_out(const Principal& who);
  // Ends their other sessions. Tokens stay.
  void change_password(const Principal& who, std::string_view old, std::string_view fresh, const std::string& address);

  // ---- Who gets in. `by`: who says so, for the record.

  struct Token {
    std::string id;
    std::string what;
    Role role = Role::investor;
    std::string of;
    Time made, expires;
  };
  struct Person {
    std::string name;
    Role role = Role::investor;
    std::string of;
    bool password = false;  // without one, tokens alone let them in
    Time since;
    std::optional<Time> last_login;
    std::vector<Token> tokens;
  };
  std::vector<Person> list();  // by name

  void add(const std::string& name, Role role, const std::string& of, std::optional<std::string_view> password,
           std::string_view by);
  void remove(const std::string& name, std::string_view by);
  // Ends their sessions, and tokens: they were made for the other role.
  void change_role(const std::string& name, Role role, const std::string& of, std::string_view by);
  // Ends their sessions.
  void set_password(const std::string& name, std::string_view password, std::string_view by);

  struct TokenWish {
    std::string what;  // what it is for
    int days = 90;
    // An operator's token may reach less than they do; anybody else's is as its owner.
    std::optional<Role> role = {};
    std::string of = {};
    std::optional<Time> expires_by = {};  // shortens the lifetime, if needed
  };
  struct MadeToken {
    std::string secret;  // shown once: only its hash is kept
    Token token;
  };
  MadeToken make_token(const std::string& name, const TokenWish& wish, std::string_view by);
  void revoke_token(const std::string& name, const std::string& id, std::string_view by);

 private:
  class Turn;
  using Edit = std::function<void(PeopleBook&)>;

  Time now() const {  // in whole seconds: people read them
    const Time now = settings_.now();
    return {now.ns - now.ns % ns_per_s};
  }

  AlertTriggered told(const char* rule, std::string_view subject, std::string text) const;
  void tell_failures();
  PeopleFile::Book read();
  void change(const Edit& edit, const std::optional<AlertTriggered>& what);
  void drop_told(PeopleBook& book);

  Time end_of(const StoredSession& session);
  void keep_use(PeopleBook& book);
  LetIn begin_session(const std::string& name, const PasswordHash& proven, const std::string& address);

  void refuse_in_pause(const std::string& name, const std::string& address);
  PasswordHash hashed(std::string_view password);
  PasswordHash prove(const std::string& name, std::string_view password, const std::string& address);

  const PeopleSettings settings_;
  const PasswordHash nobody_;  // what the password of an unknown name is compared with
  PeopleFile file_;
  Recorder recorder_;
  std::mutex turn_;  // held while a password is hashed: it takes 32 MB
  std::atomic<int> waiting_ = 0;
  std::mutex mutex_;  // over what follows
  LoginPauses pauses_;
  FailedLogins failures_;
  std::map<std::string, Time, std::less<>> used_;  // sessions since they were last written, by hash
  std::string first_;                              // the first token's hash
  std::uint64_t delivered_ = 0;                    // what others did: the number of the first that was not told yet
};

}  // namespace tally
