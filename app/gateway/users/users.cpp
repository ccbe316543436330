// Authentication of console users: passwords, sessions, API tokens and the creation of the first operator. The persistent state
// is in the user log, and a Directory is an immutable snapshot of the users in that log.
#include "app/gateway/users/users.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cctype>

#include "files/wall_time.hpp"
#include "app/gateway/users/peer_address.hpp"
#include "node/storage/secret.hpp"
#include "app/gateway/users/user_rules.hpp"

namespace tally {
namespace {

constexpr auto users_maintenance_interval = std::chrono::seconds(2);

UsersSettings with_clock(UsersSettings settings) {
  if (!settings.now) settings.now = wall_time;
  return settings;
}

void validate_password_length(std::string_view password) {
  if (password.size() < Users::password_min) throw BadRequest("the password must have at least 8 characters");
  if (password.size() > Users::password_max) throw BadRequest("the password must not exceed 1,024 bytes");
}

Principal principal_of(const StoredUser& user, const StoredToken& token) {
  const Role role = stored_role(token.role);
  return {user.name,
          role,
          token.of,
          token.expires,
          id_of_secret(token.hash),
          true,
          role != user.role || token.of != user.of,
          account_of_token(user, token)};
}

Principal session_principal(const UserDirectory& users, const StoredUser& user, const std::string& hash, Time expires) {
  Principal who{user.name, user.role, user.of, expires, id_of_secret(hash)};
  who.account = user.account;
  who.needs_second_factor = !user.second_factor && users.requires_second_factor(user);
  return who;
}

// Runs `work` and only logs a failure. Use it for work that is retried later.
void log_users_failure(const char* what, const std::function<void()>& work) {
  try {
    work();
  } catch (const std::exception& error) {
    spdlog::warn("console: cannot {}: {}", what, error.what());
  }
}

}  // namespace

// A scoped lock that serializes password hashing. The number of waiting callers is bounded.
class Users::HashingLock {
 public:
  explicit HashingLock(Users& users) : waiting_(users.waiting_) {
    if (++waiting_ > waiting_max) {
      --waiting_;
      throw TooManyLogins("too many logins are in progress. Try again in a moment", 2);
    }
    lock_ = std::unique_lock(users.hashing_mutex_);
  }
  ~HashingLock() { --waiting_; }
  HashingLock(const HashingLock&) = delete;
  HashingLock& operator=(const HashingLock&) = delete;

 private:
  std::atomic<int>& waiting_;
  std::unique_lock<std::mutex> lock_;
};

Users::Users(const DataDirectory& data, UsersSettings settings)
    : settings_(with_clock(std::move(settings))),
      dummy_hash_(dummy_password_hash(settings_.cost)),
      node_(cluster_node_name(data)),
      log_(data) {
  if (settings_.record)
    maintenance_.start({.name = "users",
                        .step = [this] { maintain(); },
                        .interval = users_maintenance_interval,
                        .silence_limit = std::chrono::minutes(10),
                        .consequence = "failed logins and refused signals raise no alert"});
}

Users::~Users() {
  maintenance_.stop();
  log_users_failure("record the use of sessions", [this] { record_session_use(1); });
  record_failed_logins();
  log_users_failure("raise an alert about users", [this] { raise_alerts(); });
}

Users::Directory Users::directory() { return directory_of(log_.read()); }

Users::Directory Users::directory_of(const UserLog::Contents& log) {
  const std::scoped_lock lock(directory_mutex_);
  if (!directory_ || directory_->log() != log) directory_ = std::make_shared<const UserDirectory>(log);
  return directory_;
}

// ---- Maintenance

void Users::on_maintenance(std::function<void()> task) {
  const std::scoped_lock lock(task_mutex_);
  task_ = std::move(task);
}

void Users::maintain() {
  if (const std::scoped_lock lock(task_mutex_); task_) task_();
  try {
    record_failed_logins();
    record_session_use(settings_.idle_ns / 4);
    raise_alerts();
    const std::size_t unassigned = logins_without_account(*directory(), now()).size();
    if (unassigned > left_unassigned_) assign_accounts();
    left_unassigned_ = std::min(unassigned, logins_without_account(*directory(), now()).size());
  } catch (const std::exception& error) {
    spdlog::debug("console: user maintenance will be retried: {}", error.what());
  }
}

void Users::record_failed_logins() {
  std::unique_lock lock(mutex_);
  const std::optional<AlertTriggered> due = failures_.due(now());
  if (!due) return;
  if (due->severity != Severity::info) alerts_.insert_or_assign(std::string(due->rule.text()), *due);
  lock.unlock();
  log_users_failure("record failed logins", [&] {
    log_.append(settings_.now(), [&](const UserLog::Contents&) {
      std::string audit_text = due->text + '.';
      audit_text.front() = static_cast<char>(std::toupper(audit_text.front()));
      return std::vector{new_record(AuditEvent::login_failed, "", std::move(audit_text))};
    });
  });
}

void Users::queue_alert(Code rule, const std::string& subject, std::string text) {
  const std::scoped_lock lock(mutex_);
  alerts_.insert_or_assign(std::string(text_of(rule)), AlertTriggered{rule, Severity::warning, subject, std::move(text), now()});
}

void Users::raise_alerts() {
  if (!settings_.record) return;
  std::unique_lock lock(mutex_);
  const std::map<std::string, AlertTriggered> due = alerts_;
  for (const auto& [rule, alert] : due) {
    lock.unlock();
    settings_.record(alert);
    lock.lock();
    if (alerts_.at(rule).text == alert.text) alerts_.erase(rule);
  }
}

// Writes each session's last use to the log if it is at least `unrecorded_ns` newer than the logged time, so that the session
// survives a restart or a failover. Also forgets the sessions that have ended.
void Users::record_session_use(std::int64_t unrecorded_ns) {
  std::unique_lock lock(mutex_);
  std::map<std::string, Time, std::less<>> ended = session_last_use_;
  lock.unlock();
  if (ended.empty()) return;
  const Directory users = directory();
  std::vector<UserRecord> records;
  for (const auto& [name, user] : users->users())
    for (const StoredSession& session : user.sessions) {
      const auto use = ended.extract(session.hash);
      if (!use || use.mapped() < session.used + unrecorded_ns) continue;
      UserRecord& record = records.emplace_back(new_record(AuditEvent::session_used, name, ""));
      record.at = use.mapped();
      record.target = id_of_secret(session.hash);
    }
  if (!records.empty()) log_.append(settings_.now(), [&](const UserLog::Contents&) { return records; });
  lock.lock();
  for (const auto& entry : ended) session_last_use_.erase(entry.first);
}

// ---- Sessions and tokens

Time Users::expiry_of(const StoredSession& session) {
  const std::scoped_lock lock(mutex_);
  const auto used = session_last_use_.find(session.hash);
  const Time last = used == session_last_use_.end() ? session.used : std::max(session.used, used->second);
  return std::min(session.made + settings_.session_ns, last + settings_.idle_ns);
}

Users::LoginResult Users::begin_session(const std::string& name, const PasswordHash& verified_hash, const std::string& address,
                                        const std::optional<std::string>& checked_factor) {
  const std::string cookie = fresh_secret(), hash = hash_of_secret(cookie);
  UserRecord login = new_record(AuditEvent::login, name, "User " + name + " logged in from " + address + ".");
  login.address = address;
  login.target = hash;
  login.extension.checked_factor = checked_factor;
  Principal who;
  commit(std::move(login), name, [&](const UserDirectory& users, UserRecord& record) {
    const StoredUser* user = users.find(name);
    if (!user || user->password != verified_hash)
      throw AuthenticationFailed("the password was changed during login. Log in again");
    if (!passes_second_factor(*user, record))
      throw AuthenticationFailed("the second factor was changed during login. Log in again");
    record.version = user->version();
    who = session_principal(users, *user, hash, record.at + settings_.session_ns);
  });
  return {with_account(std::move(who)), cookie};
}

std::optional<Principal> Users::by_session(std::string_view cookie) {
  const Directory users = directory();
  const std::string hash = hash_of_secret(cookie);
  for (const auto& [name, user] : users->users())
    for (const StoredSession& session : user.sessions) {
      if (session.hash != hash) continue;
      if (expiry_of(session) <= now()) return std::nullopt;
      std::unique_lock lock(mutex_);
      session_last_use_[hash] = now();
      lock.unlock();
      return with_account(session_principal(*users, user, hash, session.made + settings_.session_ns));
    }
  return std::nullopt;
}

std::optional<Principal> Users::by_token(std::string_view token) {
  const Directory users = directory();
  const std::string hash = hash_of_secret(token);
  for (const auto& [name, user] : users->users())
    for (const StoredToken& stored : user.tokens)
      if (stored.hash == hash)
        return stored.expires > now() ? std::optional(with_account(principal_of(user, stored))) : std::nullopt;
  return std::nullopt;
}

bool Users::is_still_authorized(const Principal& who) {
  const Directory users = directory();
  if (!is_valid(*users, who)) return false;
  const StoredUser& user = existing_user(*users, who.name);
  const Principal current =
      who.by_token ? principal_of(user, *user.token(who.session)) : session_principal(*users, user, who.session, who.expires);
  return current.account == who.account && !current.needs_second_factor;
}

bool Users::is_valid(const UserDirectory& users, const Principal& who) {
  const StoredUser* user = users.find(who.name);
  if (!user) return false;
  if (const StoredSession* session = user->session(who.session)) return expiry_of(*session) > now();  // a role change ends it
  const StoredToken* token = user->token(who.session);
  return token && token->expires > now();
}

void Users::log_out(const Principal& who, const std::string& address) {
  if (who.by_token || !is_valid(*directory(), who)) return;
  UserRecord logout = new_record(AuditEvent::logout, who.name, "User " + who.name + " logged out.");
  logout.address = address;
  logout.target = who.session;
  commit(std::move(logout), who.name, [](const UserDirectory&, UserRecord&) {});
}

// ---- Passwords

void Users::refuse_if_throttled(const std::string& name, const std::string& address) {
  const std::scoped_lock lock(mutex_);
  const std::int64_t pause_s = throttle_.pause_s(name, address, now());
  if (pause_s > 0)
    throw TooManyLogins(
        "too many failed logins. Try again in " + std::to_string(pause_s) + (pause_s == 1 ? " second" : " seconds"), pause_s);
}

PasswordHash Users::validate_and_hash(std::string_view password) {
  validate_password_length(password);
  const HashingLock hashing(*this);
  return hash_password(password, settings_.cost);
}

// Returns the hash that the password matched. An unknown name takes as long as a known one.
PasswordHash Users::verify_password(const std::string& name, std::string_view password, const std::string& address) {
  refuse_if_throttled(name, address);  // checked first, so that a throttled login is not queued
  const Directory users = directory();
  const StoredUser* person = users->find(name);
  const PasswordHash& password_hash = person && person->password ? *person->password : dummy_hash_;
  {
    const HashingLock hashing(*this);
    refuse_if_throttled(name, address);  // the logins that were ahead in the queue may have failed
    const bool matches = password_matches(password, password_hash);
    const std::scoped_lock lock(mutex_);
    if (matches) {
      throttle_.succeeded(name, address);
      return password_hash;
    }
    throttle_.failed(name, address, now());
    failures_.add(person ? std::optional(name) : std::nullopt, address, now());
  }
  record_failed_logins();
  throw AuthenticationFailed("incorrect username or password. If you forgot the password, ask an operator to reset it");
}

Users::LoginResult Users::log_in(const std::string& name, std::string_view password, const std::string& address,
                                 std::string_view code) {
  const std::string bounded = name.substr(0, Symbol::length_max + 1);  // one extra byte keeps an overlong name invalid
  const PasswordHash verified_hash = verify_password(bounded, password, address);
  return begin_session(bounded, verified_hash, address, check_code(bounded, code, address));
}

void Users::change_password(const Principal& who, std::string_view old_password, std::string_view new_password,
                            const std::string& address) {
  validate_password_length(new_password);
  const PasswordHash verified_hash = verify_password(who.name, old_password, address), new_hash = validate_and_hash(new_password);
  UserRecord change = new_record(AuditEvent::password_changed, who.name, "User " + who.name + " changed their password.");
  change.password = new_hash;
  change.target = who.session;
  commit(std::move(change), {who, address}, [&](const UserDirectory& users, UserRecord&) {
    if (users.find(who.name)->password != verified_hash)
      throw AuthenticationFailed("the password was changed by another request. Log in again");
  });
}

// ---- Creation of the first operator with a one-time setup token

std::string Users::create_setup_token() {
  if (directory()->operators() > 0) return {};
  std::string secret = fresh_secret();
  const std::scoped_lock lock(mutex_);
  setup_token_hash_ = hash_of_secret(secret);
  return secret;
}

Users::LoginResult Users::first(std::string_view token, const std::string& name, std::string_view password,
                                const std::string& address) {
  if (!is_this_machine(address))
    throw Denied("the first operator cannot be created remotely. Open the setup link on the machine that runs the console");
  {
    const std::scoped_lock lock(mutex_);
    if (setup_token_hash_.empty() || setup_token_hash_ != hash_of_secret(token))
      throw AuthenticationFailed("this setup link was already used or is out of date. Restart the console to get a new link");
  }
  const PasswordHash password_hash = validate_and_hash(password);
  UserRecord added = new_record(AuditEvent::user_added, name, "User " + name + " was added as the first operator.");
  added.address = address;
  added.role = text_of(Role::operator_);
  added.password = password_hash;
  add_user(std::move(added), name, true);
  {
    const std::scoped_lock lock(mutex_);
    setup_token_hash_.clear();
  }
  return begin_session(name, password_hash, address);
}

}  // namespace tally
