// Authentication and management of the console's users (docs/reference/users.md). All state is in the user log, which other
// processes and nodes also change. Their changes count from the next call on.
//
// Thread-safe. Calls that take a password cost a tenth of a second, and calls that change something cost a synced write, so both
// belong on a worker. The others never wait for a password, the node or a quorum.
//
// All calls throw Failure: BadRequest (malformed), Denied (against a rule), NotFound, TryAgain (busy), or Damaged (the log is
// corrupt, so nobody can log in and nothing is written). They throw std::system_error if the disk fails.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/gateway/users/failed_logins.hpp"
#include "app/gateway/users/login_pauses.hpp"
#include "app/gateway/users/password.hpp"
#include "app/gateway/users/principal.hpp"
#include "messages/codes.hpp"
#include "node/storage/users/user_directory.hpp"
#include "node/core/failure.hpp"
#include "node/core/worker.hpp"

namespace tally {

struct AuthenticationFailed : Denied {  // authentication failed: a wrong name, password or setup token
  using Denied::Denied;
};
struct CodeRequired : AuthenticationFailed {  // the password is right, and the user has a second factor
  using AuthenticationFailed::AuthenticationFailed;
};
struct TooManyLogins : TryAgain {
  TooManyLogins(const std::string& why, std::int64_t pause) : TryAgain(why), pause_s(pause) {}
  std::int64_t pause_s;  // until the next attempt is accepted
};

struct UsersSettings {
  PasswordCost cost = {};
  std::int64_t idle_ns = ns_per_day / 2;  // a session ends after this long without a request
  std::int64_t session_ns = 7 * ns_per_day;
  std::function<Time()> now = {};  // default: the wall clock
  // Raises an alert. It is called on a background thread, and again later if it throws.
  std::function<void(const AlertTriggered&)> record = {};
  // The accounts to which a login for this investor or signal source may belong. Throws Failure if that is not known yet.
  std::function<std::vector<std::string>(Role, const std::string& of)> candidate_accounts = {};
};

// Whether any account requires a second approval. The policy does not apply to the command line.
struct ApprovalPolicy {
  bool known = true;
  std::optional<std::int64_t> expiry_ns{};  // the lifetime of a request; unset if no approval is required

  bool required() const;  // throws TryAgain if it is not known
};

// The origin of a change: a name on the command line, or an authenticated user of the API.
struct Requester {
  Requester(const char* by) : name(by) {}
  Requester(std::string by) : name(std::move(by)) {}
  Requester(const Principal& who, std::string from) : name(who.name), address(std::move(from)), principal(who) {}

  std::string name;
  std::string address;
  std::optional<Principal> principal;
};

class Users {
 public:
  static constexpr std::size_t console_users_max = 1'000;
  static constexpr std::size_t tokens_max = 32, sessions_max = UserDirectory::sessions_max;          // per user
  static constexpr std::size_t password_min = 8, password_max = 1'024, token_description_max = 100;  // bytes
  static constexpr std::size_t daily_changes_max = 200;  // per user; operators are exempt
  // Total changes in the log. Beyond this limit, only changes that revoke access are accepted.
  static constexpr std::size_t changes_max = 200'000;
  static constexpr int waiting_max = 8;  // queued logins; passwords are hashed one at a time
  static constexpr int days_max = 3'650;

  explicit Users(const DataDirectory& data, UsersSettings settings = {});
  ~Users();  // records when sessions were last used
  Users(const Users&) = delete;
  Users& operator=(const Users&) = delete;

  using Directory = std::shared_ptr<const UserDirectory>;
  Directory directory();

  // Appends application data of the given `kind` to the user log (see user_record.hpp). If `audit_text` is given, the record is
  // permanent and appears in the audit log. Otherwise it is stored as an activity record.
  void add_note(const char* kind, const std::string& content, const std::string& by, const std::string& audit_text = {});
  // Runs `task` every two seconds on the worker that raises the alerts. Waits for a running call of the previous task.
  void on_maintenance(std::function<void()> task);

  // ---- Authentication (users.cpp). `address` is the client's, without its port.

  struct LoginResult {
    Principal who;
    std::string cookie;  // the secret of the session
  };
  // `code` is a TOTP code or a recovery code.
  LoginResult log_in(const std::string& name, std::string_view password, const std::string& address, std::string_view code = {});

  // A single-use token that creates the first operator from this machine. Empty if there is an operator. Replaces the last one.
  std::string create_setup_token();
  LoginResult first(std::string_view token, const std::string& name, std::string_view password, const std::string& address);

  std::optional<Principal> by_session(std::string_view cookie);
  std::optional<Principal> by_token(std::string_view token);
  // Whether the session or token is still valid. Streams call this, and it does not count as a use of the session.
  bool is_still_authorized(const Principal& who);

  void log_out(const Principal& who, const std::string& address = {});
  void confirm_password(const Principal& who, std::string_view password, const std::string& address) {
    verify_password(who.name, password, address);
  }
  // Ends the user's other sessions. Tokens stay valid.
  void change_password(const Principal& who, std::string_view old_password, std::string_view new_password,
                       const std::string& address);

  // ---- The second factor (second_factor.cpp)

  struct Reauthentication {
    std::string password{};
    std::string code{};  // a code from the current second factor, if there is one
    std::string address{};
  };
  // Replaces any existing second factor, and ends the user's other sessions. `code` must match `key`. Returns new recovery codes.
  std::vector<std::string> enable_second_factor(const Principal& who, const Reauthentication& proof, const std::string& key,
                                                std::string_view code);
  void disable_second_factor(const Principal& who, const Reauthentication& proof);

  // ---- Changes that may need a second operator (access_changes.cpp)

  static constexpr std::size_t requests_max = 100;  // pending approval requests

  struct ChangeResult {
    std::string request{};          // the request's id, if the change awaits approval
    std::string link{};             // the secret, for the requester
    std::string code{};             // the link's confirmation code, for the approver
    std::optional<Time> expires{};  // when the approval request expires; without a request, when the link does
  };
  ChangeResult submit(const AccessChange& change, const Requester& by, const ApprovalPolicy& policy = {});
  ChangeResult approve(const std::string& request, const Requester& by);
  void reject(const std::string& request, const Requester& by);

  // ---- Invitation and reset links (password_links.cpp)

  struct LinkTarget {
    std::string user{};
    bool needs_code = false;
  };
  LinkTarget inspect_link(std::string_view link);
  // Sets the password and ends the user's sessions. It opens no session, so a second factor still applies.
  void use_link(std::string_view link, std::string_view code, std::string_view password, const std::string& address,
                const ApprovalPolicy& policy = {});

  // ---- Management (user_management.cpp)

  struct Token {
    std::string id;
    std::string what;  // the description
    Role role = Role::investor;
    std::string of;  // the investor or signal source that it represents
    Time made, expires;
    std::string parent;  // the id of the token that created it, if one did
    std::string account{};
  };
  struct User {
    std::string name;
    Role role = Role::investor;
    std::string of;
    bool password = false;  // without one, the user can only use tokens
    Time since;
    std::optional<Time> last_login;
    std::vector<Token> tokens;
    std::string account{};
    bool second_factor = false;
    std::size_t recovery_codes = 0;  // the number of unused codes
    std::optional<Time> link_expires{};
  };
  std::vector<User> list();  // sorted by name

  void add(const std::string& name, Role role, const std::string& of, std::optional<std::string_view> password,
           const Requester& by, const std::string& account = {});
  void remove(const std::string& name, const Requester& by);
  // Ends the user's sessions and revokes their tokens.
  void change_role(const std::string& name, Role role, const std::string& of, const Requester& by);
  // Ends the user's sessions.
  void set_password(const std::string& name, std::string_view password, const Requester& by);

  struct TokenRequest {
    std::string what;  // the description
    int days = 90;     // a token created by another token expires no later than its parent
    // An operator's token may be restricted to another role. Any other token has the role of its user.
    std::optional<Role> role = {};
    std::string of = {};
    std::string account = {};
  };
  struct CreatedToken {
    std::string secret;  // shown once, because only its hash is stored
    Token token;
  };
  CreatedToken make_token(const std::string& name, const TokenRequest& request, const Requester& by);
  // Also revokes, recursively, the tokens that were created with this token.
  void revoke_token(const std::string& name, const std::string& id, const Requester& by);
  void revoke_all_tokens(const std::string& name, const std::string& by);

  // ---- Refused requests (refused_requests.cpp)

  static constexpr std::size_t daily_refusals_max = 200;  // per user, because the records are permanent

  enum class Repeats : std::uint8_t { record, omit };
  // Adds a record to the audit log. A failure to write it is only logged, so that the caller can still report the refusal.
  void record_refusal(const Requester& by, const std::string& request, const std::string& reason, Repeats repeats);

 private:
  class HashingLock;
  // Validates a change against the current users and completes its record. If it throws, nothing is recorded.
  using Decide = std::function<void(const UserDirectory&, UserRecord&)>;

  Time now() const {  // in whole seconds, for display
    const Time now = settings_.now();
    return {now.ns - now.ns % ns_per_s};
  }

  Directory directory_of(const UserLog::Contents& log);
  UserRecord new_record(AuditEvent event, const std::string& user, std::string text) const;
  void commit(UserRecord record, const Requester& by, const Decide& decide);
  bool is_valid(const UserDirectory& users, const Principal& who);
  void add_user(UserRecord record, const Requester& by, bool first_operator);

  Time expiry_of(const StoredSession& session);
  LoginResult begin_session(const std::string& name, const PasswordHash& verified_hash, const std::string& address,
                            const std::optional<std::string>& checked_factor = {});
  void record_session_use(std::int64_t unrecorded_ns);
  void record_failed_logins();
  void queue_alert(Code rule, const std::string& subject, std::string text);
  void raise_alerts();
  void maintain();

  // The migration of logins that have no account (account_assignment.cpp).
  std::vector<std::string> assign_if_unique(const Principal& who);
  Principal with_account(Principal who);
  void assign_accounts();

  std::optional<std::string> check_code(const std::string& name, std::string_view code, const std::string& address);
  void change_second_factor(UserRecord change, const Principal& who, const Reauthentication& proof);

  void refuse_if_throttled(const std::string& name, const std::string& address);
  PasswordHash validate_and_hash(std::string_view password);
  PasswordHash verify_password(const std::string& name, std::string_view password, const std::string& address);

  const UsersSettings settings_;
  const PasswordHash dummy_hash_;  // a dummy hash that is checked for unknown usernames
  const std::string node_;
  UserLog log_;
  std::mutex directory_mutex_;  // guards directory_
  Directory directory_;
  std::mutex hashing_mutex_;  // held while a password is hashed, which takes 32 MB
  std::atomic<int> waiting_ = 0;
  std::mutex mutex_;  // guards the members below
  LoginThrottle throttle_;
  FailedLogins failures_;
  std::map<std::string, AlertTriggered> alerts_;               // for each rule, the newest one that has not been raised yet
  std::map<std::string, Time, std::less<>> session_last_use_;  // the last use of sessions, by hash
  std::string setup_token_hash_;                               // the hash of the setup token
  // The number of logins that the last migration left without an account. The migration runs again only if that number grows.
  std::size_t left_unassigned_ = 0;
  std::mutex task_mutex_;  // held while task_ runs
  std::function<void()> task_;
  Worker maintenance_;
};

}  // namespace tally
