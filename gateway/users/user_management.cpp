// The changes that Users makes to users and tokens. Each is validated under the log's lock, and becomes one record.
#include <algorithm>

#include "files/time_text.hpp"
#include "gateway/users/users.hpp"
#include "gateway/users/secret.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::string_view token_prefix = "tally_";

void refuse_unless_name(std::string_view name, const std::string& what) {
  if (name.empty()) throw BadRequest(what + " must not be empty");
  try {
    const Symbol judged(name);
  } catch (const NameError& error) {
    throw BadRequest(what + ": " + error.what());
  }
}

// Only investors and providers represent someone.
void refuse_unless_scope(Role role, const std::string& of) {
  const std::string text(text_of(role));
  const bool own = rights_of(role).sees == Reach::own;
  if (own && of.empty())
    throw BadRequest("role " + text + " requires the name of the " + (role == Role::investor ? "investor" : "signal source") +
                     " that the user represents. Give the name with --of, or in the API field 'of'");
  if (own) return refuse_unless_name(of, role == Role::investor ? "the investor's name" : "the signal source's name");
  if (!of.empty())
    throw BadRequest("role " + text + " cannot be limited to one investor or signal source. Omit --of, or the API field 'of'");
}

void refuse_unless_what(std::string_view what) {
  const bool printable = std::none_of(what.begin(), what.end(), [](char c) { return static_cast<unsigned char>(c) < ' '; });
  if (what.empty() || what.size() > Users::what_max || !printable || as_utf8(what) != what)
    throw BadRequest("the token description must be a single line of 1 to 100 bytes");
}

const StoredUser& existing_user(const UserDirectory& users, std::string_view name) {
  if (const StoredUser* user = users.find(name)) return *user;
  throw NotFound("user '" + std::string(name) + "' not found. Run `tally user list` to see all users");
}

void refuse_last_operator(const UserDirectory& users, const StoredUser& user) {
  if (user.role == Role::operator_ && users.operators() == 1)
    throw Denied("'" + user.name + "' is the last operator, and someone must keep full access. Add another operator first");
}

// Changes stay in the log for good. Removals and revocations are not limited, because each needs an earlier addition.
void refuse_too_many_changes(const UserLogContents& log, const UserRecord& record, const Requester& by) {
  if (record.is_activity() || record.event == AuditEvent::user_removed || record.event == AuditEvent::token_revoked) return;
  if (log.records.size() - log.activity >= Users::changes_max)
    throw Denied(
        "the user log has reached its limit of 200,000 changes. Stop all nodes, move console/users.log away on each, "
        "and add the users again");
  if (!by.principal || by.principal->role == Role::operator_) return;
  const auto today = std::ranges::count_if(log.records, [&](const UserRecordPtr& earlier) {
    return earlier->credential && earlier->by == by.name && record.at < earlier->at + ns_per_day;
  });
  if (static_cast<std::size_t>(today) >= Users::daily_changes_max)
    throw Denied("you have reached the limit of 200 changes to tokens and passwords in 24 hours. Try later, or ask an operator");
}

Users::Token shown(const StoredToken& token) {
  return {id_of_secret(token.hash), token.what, stored_role(token.role), token.of, token.made, token.expires,
          token.parent.value_or("")};
}

}  // namespace

UserRecord Users::new_record(AuditEvent event, const std::string& user, std::string text) const {
  UserRecord record;
  record.at = now();
  record.event = event;
  record.user = user;
  record.node = node_;
  record.text = std::move(text);
  return record;
}

void Users::commit(UserRecord record, const Requester& by, const Decide& decide) {
  log_.append(settings_.now(), [&](const UserLog::Contents& log) {
    const Directory users = directory_of(log);
    record.by = by.name;
    if (by.principal) {
      if (!is_valid(*users, *by.principal)) throw NotLetIn("your session or token is no longer valid. Log in again");
      record.address = by.address;
      record.credential = {by.name, users->find(by.name)->version(), by.principal->by_token ? by.principal->session : ""};
    }
    refuse_too_many_changes(*log, record, by);
    decide(*users, record);
    return std::vector{record};
  });
}

std::vector<Users::User> Users::list() {
  const Directory users = directory();
  std::vector<User> people;
  for (const auto& [name, user] : users->users()) {
    User person{name, user.role, user.of, user.password.has_value(), user.since, user.last_login, {}};
    std::ranges::transform(user.tokens, std::back_inserter(person.tokens), shown);
    people.push_back(std::move(person));
  }
  return people;
}

void Users::add_user(UserRecord record, const Requester& by, bool first_operator) {
  refuse_unless_name(record.user, "the username");
  commit(std::move(record), by, [first_operator](const UserDirectory& users, UserRecord& added) {
    if (first_operator && users.operators() > 0) throw Denied("an operator already exists. Ask them to add you as a user");
    if (users.find(added.user)) throw Denied("user '" + added.user + "' already exists. Choose another username");
    if (users.users().size() >= people_max) throw Denied("the limit of 1,000 users is reached. Remove a user first");
  });
}

void Users::add(const std::string& name, Role role, const std::string& of, std::optional<std::string_view> password,
                const Requester& by, const std::string& account) {
  refuse_unless_name(name, "the username");
  refuse_unless_scope(role, of);
  if (!password && role == Role::operator_)
    throw BadRequest("an operator must have a password. Enter a password of at least 8 characters, and omit --no-password");
  UserRecord added = new_record(AuditEvent::user_added, name,
                                "User " + name + " was added by " + by.name + " with the role " + role_in_words(role, of) + ".");
  added.role = text_of(role);
  added.of = of;
  if (!account.empty()) added.extension.account = account;
  if (password) added.password = hashed(*password);
  add_user(std::move(added), by, false);
}

void Users::remove(const std::string& name, const Requester& by) {
  commit(new_record(AuditEvent::user_removed, name, "User " + name + " was removed by " + by.name + "."), by,
         [&](const UserDirectory& users, UserRecord&) { refuse_last_operator(users, existing_user(users, name)); });
}

void Users::change_role(const std::string& name, Role role, const std::string& of, const Requester& by) {
  refuse_unless_scope(role, of);
  const std::string text = "The role of user " + name + " was changed by " + by.name + " to " + role_in_words(role, of) + ".";
  commit(new_record(AuditEvent::role_changed, name, text), by, [&](const UserDirectory& users, UserRecord& record) {
    const StoredUser& user = existing_user(users, name);
    if (role == Role::operator_ && !user.password)
      throw Denied("an operator must have a password. First run `tally user password " + name + "`");
    if (role != Role::operator_) refuse_last_operator(users, user);
    record.role = text_of(role);
    record.of = of;
  });
}

void Users::set_password(const std::string& name, std::string_view password, const Requester& by) {
  UserRecord change =
      new_record(AuditEvent::password_changed, name, "The password of user " + name + " was changed by " + by.name + ".");
  change.password = hashed(password);
  commit(std::move(change), by, [&](const UserDirectory& users, UserRecord&) { existing_user(users, name); });
}

Users::MadeToken Users::make_token(const std::string& name, const TokenRequest& wish, const Requester& by) {
  refuse_unless_what(wish.what);
  if (wish.days < 1 || wish.days > days_max) throw BadRequest("the token lifetime must be 1 to 3,650 days");
  if (wish.role) refuse_unless_scope(*wish.role, wish.of);
  if (!wish.role && !wish.of.empty())
    throw BadRequest(
        "a token that is limited to one investor or signal source also needs a role. Specify the role investor or provider");
  std::string secret = std::string(token_prefix) + fresh_secret();
  const Time made = now();
  StoredToken token{hash_of_secret(secret), wish.what, {}, {}, made, made + wish.days * ns_per_day};
  if (by.principal && by.principal->by_token) {
    token.parent = by.principal->session;
    token.expires = std::min(token.expires, by.principal->expires);
  }
  const std::string text = "API token " + id_of_secret(token.hash) + " (" + wish.what + ") was created by " + by.name +
                           (token.parent ? " with token " + *token.parent : "") + " for user " + name + ", and expires on " +
                           iso_date(token.expires) + ".";
  commit(new_record(AuditEvent::token_created, name, text), by, [&](const UserDirectory& users, UserRecord& record) {
    const StoredUser& user = existing_user(users, name);
    const Role role = wish.role.value_or(user.role);
    token.role = text_of(role);
    token.of = wish.role ? wish.of : user.of;
    if (user.role != Role::operator_ && (role != user.role || token.of != user.of))
      throw Denied("a token cannot have a different role than user '" + name + "', who has the role " +
                   role_in_words(user.role, user.of) + ". Omit the role");
    const auto valid = std::ranges::count_if(user.tokens, [made](const StoredToken& one) { return one.expires > made; });
    if (static_cast<std::size_t>(valid) >= tokens_max)
      throw Denied("user '" + name + "' has reached the limit of 32 tokens. Revoke an unused token first");
    record.version = user.version();
    record.token = token;
  });
  return {secret, shown(token)};
}

void Users::revoke_token(const std::string& name, const std::string& id, const Requester& by) {
  const std::string text = "API token " + id + " of user " + name + " was revoked by " + by.name + ".";
  commit(new_record(AuditEvent::token_revoked, name, text), by, [&](const UserDirectory& users, UserRecord& record) {
    if (!existing_user(users, name).token(id))
      throw NotFound("user '" + name + "' has no token '" + id + "'. Run `tally user token " + name + "` to list the tokens");
    record.target = id;
  });
}

}  // namespace tally
