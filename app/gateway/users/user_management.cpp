// Management of console users and their API tokens. Each change is validated under the lock of the user log, and appended to it
// as one record. `of` is the investor or signal source that a user represents.
#include <algorithm>

#include "files/time_text.hpp"
#include "app/gateway/users/users.hpp"
#include "node/storage/secret.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::string_view token_prefix = "tally_";

void validate_token_description(std::string_view description) {
  const bool printable =
      std::none_of(description.begin(), description.end(), [](char c) { return static_cast<unsigned char>(c) < ' '; });
  if (description.empty() || description.size() > Users::token_description_max || !printable ||
      as_utf8(description) != description)
    throw BadRequest("the token description must be a single line of 1 to 100 bytes");
}

// The log keeps changes permanently, so their number is limited. Removals and revocations are exempt, because each needs an
// earlier addition.
void refuse_too_many_changes(const UserLogContents& log, const UserRecord& record, const Requester& by) {
  if (record.is_activity() || record.event == AuditEvent::user_removed || record.event == AuditEvent::token_revoked ||
      record.event == AuditEvent::recovery_code_used)
    return;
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

std::string revocation_text(const std::string& id, const std::string& name, const std::string& by) {
  return "API token " + id + " of user " + name + " was revoked by " + by + ".";
}

Users::Token token_summary_of(const StoredToken& token, const std::string& account) {
  return {id_of_secret(token.hash),  token.what, stored_role(token.role), token.of, token.made, token.expires,
          token.parent.value_or(""), account};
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
      if (!is_valid(*users, *by.principal)) throw AuthenticationFailed("your session or token is no longer valid. Log in again");
      record.address = by.address;
      record.credential = {by.name, users->find(by.name)->version(), by.principal->by_token ? by.principal->session : ""};
    }
    decide(*users, record);
    refuse_too_many_changes(*log, record, by);
    return std::vector{record};
  });
}

void Users::add_note(const char* kind, const std::string& content, const std::string& by, const std::string& audit_text) {
  UserRecord note = new_record(audit_text.empty() ? AuditEvent::session_used : AuditEvent::imported, "", audit_text);
  note.role = kind;
  note.target = content;
  commit(std::move(note), by, [](const UserDirectory&, UserRecord&) {});
}

std::vector<Users::User> Users::list() {
  const Directory users = directory();
  std::vector<User> people;
  for (const auto& [name, user] : users->users()) {
    User person{name, user.role, user.of, user.password.has_value(), user.since, user.last_login, {}, user.account};
    for (const StoredToken& token : user.tokens) person.tokens.push_back(token_summary_of(token, account_of_token(user, token)));
    person.second_factor = user.second_factor.has_value();
    if (user.second_factor) person.recovery_codes = user.second_factor->secrets.recovery_hashes.size();
    if (users->has_valid_link(user, now())) person.link_expires = user.link->expires;
    people.push_back(std::move(person));
  }
  return people;
}

void Users::add_user(UserRecord record, const Requester& by, bool first_operator) {
  commit(std::move(record), by, [first_operator](const UserDirectory& users, UserRecord& added) {
    if (first_operator && users.operators() > 0) throw Denied("an operator already exists. Ask them to add you as a user");
    refuse_unless_new_user(users, added.user);
  });
}

void Users::add(const std::string& name, Role role, const std::string& of, std::optional<std::string_view> password,
                const Requester& by, const std::string& account) {
  validate_user_field_name(name, "the username");
  validate_role_scope(role, of, account);
  if (!password && role == Role::operator_)
    throw BadRequest("an operator must have a password. Enter a password of at least 8 characters, and omit --no-password");
  UserRecord added =
      new_record(AuditEvent::user_added, name,
                 "User " + name + " was added by " + by.name + " with the role " + describe_user_scope(role, of, account) + ".");
  added.role = text_of(role);
  added.of = of;
  if (!account.empty()) added.extension.account = account;
  if (password) added.password = validate_and_hash(*password);
  add_user(std::move(added), by, false);
}

void Users::set_password(const std::string& name, std::string_view password, const Requester& by) {
  UserRecord change =
      new_record(AuditEvent::password_changed, name, "The password of user " + name + " was changed by " + by.name + ".");
  change.password = validate_and_hash(password);
  commit(std::move(change), by, [&](const UserDirectory& users, UserRecord&) { existing_user(users, name); });
}

Users::CreatedToken Users::make_token(const std::string& name, const TokenRequest& request, const Requester& by) {
  validate_token_description(request.what);
  if (request.days < 1 || request.days > days_max) throw BadRequest("the token lifetime must be 1 to 3,650 days");
  if (request.role) validate_role_scope(*request.role, request.of, request.account);
  if (!request.role && !request.of.empty())
    throw BadRequest(
        "a token that is limited to one investor or signal source also needs a role. Specify the role investor or provider");
  std::string secret = std::string(token_prefix) + fresh_secret();
  const Time made = now();
  StoredToken token{hash_of_secret(secret), request.what, {}, {}, made, made + request.days * ns_per_day};
  if (by.principal && by.principal->by_token) {
    token.parent = by.principal->session;
    token.expires = std::min(token.expires, by.principal->expires);
  }
  const std::string text = "API token " + id_of_secret(token.hash) + " (" + request.what + ") was created by " + by.name +
                           (token.parent ? " with token " + *token.parent : "") + " for user " + name + ", and expires on " +
                           iso_date(token.expires) + ".";
  commit(new_record(AuditEvent::token_created, name, text), by, [&](const UserDirectory& users, UserRecord& record) {
    const StoredUser& user = existing_user(users, name);
    const Role role = request.role.value_or(user.role);
    token.role = text_of(role);
    token.of = request.role ? request.of : user.of;
    if (user.role != Role::operator_ && (role != user.role || token.of != user.of))
      throw Denied("a token cannot have a different role than user '" + name + "', who has the role " +
                   describe_user_role(user.role, user.of) + ". Omit the role");
    token.account = request.role && !is_account_bound(user.role) ? request.account : user.account;
    if (!request.account.empty() && request.account != token.account)
      throw Denied("a token cannot have a different account than user '" + name + "'. Omit the account");
    if (!token.account.empty()) record.extension.account = token.account;
    const auto valid = std::ranges::count_if(user.tokens, [made](const StoredToken& one) { return one.expires > made; });
    if (static_cast<std::size_t>(valid) >= tokens_max)
      throw Denied("user '" + name + "' has reached the limit of 32 tokens. Revoke an unused token first");
    record.version = user.version();
    record.token = token;
  });
  return {secret, token_summary_of(token, token.account)};
}

void Users::revoke_token(const std::string& name, const std::string& id, const Requester& by) {
  const std::string text = revocation_text(id, name, by.name);
  commit(new_record(AuditEvent::token_revoked, name, text), by, [&](const UserDirectory& users, UserRecord& record) {
    if (!existing_user(users, name).token(id))
      throw NotFound("user '" + name + "' has no token '" + id + "'. Run `tally user token " + name + "` to list the tokens");
    record.target = id;
  });
}

// All revocations are one write, so that no token can create another token in between.
void Users::revoke_all_tokens(const std::string& name, const std::string& by) {
  log_.append(settings_.now(), [&](const UserLog::Contents& log) {
    const Directory users = directory_of(log);
    std::vector<UserRecord> records;
    for (const StoredToken& token : existing_user(*users, name).tokens) {
      const std::string id = id_of_secret(token.hash);
      UserRecord& record = records.emplace_back(new_record(AuditEvent::token_revoked, name, revocation_text(id, name, by)));
      record.by = by;
      record.target = id;
    }
    return records;
  });
}

}  // namespace tally
