// Builds the current users, tokens and sessions by applying the replicated user log in logical clock order. A version is the id
// of the record that set a user's role or password. A record that depends on a superseded version is discarded.
#include "node/storage/users/user_directory.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include "node/storage/secret.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

int privilege_of(Role role) { return role == Role::operator_ ? 2 : role == Role::auditor ? 1 : 0; }

bool has_version(const std::vector<std::string>& versions, const std::string& version) {
  return std::find(versions.rbegin(), versions.rend(), version) != versions.rend();
}

bool is_secret_named(const std::string& hash, std::string_view id) { return id_of_secret(hash) == id_of_secret(id); }

// A new invitation or reset link replaces the previous one. A change of role or password invalidates it.
void replace_link(StoredUser& user, const UserRecord& record) {
  user.link = record.extension.link;
  user.link_issuer = record.credential;
}

bool apply_password(StoredUser& user, const UserRecord& record) {
  if (record.extension.used_link) {
    if (!user.link || user.link->hash != *record.extension.used_link) return false;
    if (user.link->removes_second_factor) user.second_factor.reset();
  }
  replace_link(user, record);
  user.password = record.password;
  user.role_versions.push_back(record.id);
  user.password_versions = {record.id};
  return true;
}

void apply_code_check(StoredUser& user, const UserRecord& record) {
  if (!user.second_factor || !passes_second_factor(user, record)) return;
  SecondFactor& factor = *user.second_factor;
  if (record.event == AuditEvent::login_failed) {
    ++factor.failures;
    factor.last_failure = record.at;
    return;
  }
  factor.failures = 0;
  factor.last_step = std::max(factor.last_step, record.extension.totp_step.value_or(0));
  std::erase(factor.secrets.recovery_hashes, record.target);
}

bool apply_account(StoredUser& user, const UserRecord& record) {
  std::string* account = record.target.empty() ? &user.account : nullptr;
  for (StoredToken& token : user.tokens)
    if (is_secret_named(token.hash, record.target)) account = &token.account;
  if (!account || !has_version(user.role_versions, record.version)) return false;
  if (account->empty()) *account = record.extension.account.value_or("");
  return *account == record.extension.account;
}

}  // namespace

const StoredToken* StoredUser::token(std::string_view id) const {
  const auto found = std::ranges::find_if(tokens, [id](const StoredToken& one) { return id_of_secret(one.hash) == id; });
  return found == tokens.end() ? nullptr : &*found;
}

const StoredSession* StoredUser::session(std::string_view id) const {
  const auto found = std::ranges::find_if(sessions, [id](const StoredSession& one) { return id_of_secret(one.hash) == id; });
  return found == sessions.end() ? nullptr : &*found;
}

Role stored_role(const std::string& text) {
  if (const auto role = role_of(text)) return *role;
  throw Damaged("the user log contains the unknown role '" + text + "'. Install the version of Tallystick that wrote it");
}

UserDirectory::UserDirectory(UserLog::Contents log) : log_(std::move(log)) {
  for (const UserRecordPtr& record : log_->records) ordered_.push_back(record.get());
  std::ranges::sort(
      ordered_, [](const UserRecord* a, const UserRecord* b) { return std::tie(a->clock, a->id) < std::tie(b->clock, b->id); });
  for (const UserRecord* record : ordered_)
    if (!apply(*record)) discarded_.insert(record);
}

const StoredUser* UserDirectory::find(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second;
}

std::size_t UserDirectory::operators() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(users_, [](const auto& entry) { return entry.second.is_active_operator(); }));
}

bool UserDirectory::is_valid(const UserCredential& credential) const {
  const StoredUser* user = find(credential.user);
  if (!user) return false;
  return credential.token.empty() ? has_version(user->password_versions, credential.version)
                                  : user->token(credential.token) != nullptr;
}

bool UserDirectory::has_valid_link(const StoredUser& user, Time now) const {
  if (!user.link || user.link->expires <= now) return false;
  if (!user.link_issuer) return true;
  const StoredUser* issuer = find(user.link_issuer->user);
  return issuer && has_version(issuer->role_versions, user.link_issuer->version) &&
         (user.link_issuer->token.empty() || issuer->token(user.link_issuer->token));
}

// A user with no account either has access to all accounts or can later be assigned to any of them.
bool UserDirectory::requires_second_factor(const StoredUser& user) const {
  return user.account.empty() ? !second_factor_accounts_.empty() : second_factor_accounts_.contains(user.account);
}

bool UserDirectory::apply(const UserRecord& record) {
  if (record.role == proxy_note) proxy_ = &record;
  const bool revokes =
      record.event == AuditEvent::user_removed || record.event == AuditEvent::token_revoked || record.event == AuditEvent::logout;
  if ((record.event == AuditEvent::login_failed && !record.extension.checked_factor) || record.event == AuditEvent::imported)
    return true;
  if (!revokes && record.credential && !is_valid(*record.credential)) return false;
  if (record.extension.decides && !decided_requests_.insert(*record.extension.decides).second && !revokes) return false;
  if (record.event == AuditEvent::change_requested || record.event == AuditEvent::change_rejected) return true;
  if (record.event == AuditEvent::second_factor_required || record.event == AuditEvent::second_factor_optional) {
    const std::string account = record.extension.account.value_or("");
    second_factor_accounts_.erase(account);
    if (record.event == AuditEvent::second_factor_required) second_factor_accounts_.insert(account);
    return true;
  }
  if (record.event == AuditEvent::user_added) return add(record);
  const auto found = users_.find(record.user);
  if (found == users_.end()) return revokes;
  if (record.event != AuditEvent::user_removed) return change(found->second, record);
  revoke_descendants(users_.extract(found).mapped().tokens);
  return true;
}

bool UserDirectory::add(const UserRecord& record) {
  const Role role = stored_role(record.role);
  const auto [entry, is_new] = users_.try_emplace(record.user);
  StoredUser& user = entry->second;
  const std::string account = record.extension.account.value_or("");
  if (is_new || user.role != role || user.of != record.of || user.account != account) {
    if (!is_new && privilege_of(role) >= privilege_of(user.role)) return false;
    revoke_descendants(std::exchange(user, {record.user, role, record.of, account, record.at}).tokens);
  }
  if (record.password) user.password = record.password;
  replace_link(user, record);
  user.last_login = std::max(user.last_login, record.last_login);
  user.role_versions.push_back(record.id);
  user.password_versions.push_back(record.id);
  return true;
}

bool UserDirectory::change(StoredUser& user, const UserRecord& record) {
  const auto is_target = [&](const auto& stored) { return is_secret_named(stored.hash, record.target); };
  const auto end_other_sessions = [&] { std::erase_if(user.sessions, std::not_fn(is_target)); };
  switch (record.event) {
    case AuditEvent::login:
      if (!has_version(user.password_versions, record.version) || !passes_second_factor(user, record)) return false;
      user.last_login = std::max(user.last_login, std::optional(record.at));
      // If the login is older than the archive threshold, its logout may already be archived, so no session is opened.
      if (record.clock < log_->activity_floor || std::ranges::any_of(user.sessions, is_target)) return true;
      if (user.sessions.size() >= sessions_max) user.sessions.erase(user.sessions.begin());
      user.sessions.push_back({record.target, record.at, record.at});
      return true;
    case AuditEvent::login_failed:
    case AuditEvent::recovery_code_used:
      apply_code_check(user, record);
      return true;
    case AuditEvent::session_used:
      apply_code_check(user, record);
      for (StoredSession& session : user.sessions)
        if (is_target(session)) session.used = std::max(session.used, record.at);
      return true;
    case AuditEvent::logout:
      std::erase_if(user.sessions, is_target);
      return true;
    case AuditEvent::role_changed:
      user.role = stored_role(record.role);
      user.of = record.of;
      user.account = record.extension.account.value_or("");
      replace_link(user, record);
      if (user.link) {
        user.password.reset();
        user.second_factor.reset();
      }
      user.role_versions = user.password_versions = {record.id};
      user.sessions.clear();
      revoke_descendants(std::exchange(user.tokens, {}));
      return true;
    case AuditEvent::password_changed:
      if (!apply_password(user, record)) return false;
      end_other_sessions();
      return true;
    case AuditEvent::link_created:
      if (!has_version(user.role_versions, record.version)) return false;
      replace_link(user, record);
      return true;
    case AuditEvent::account_assigned:
      return apply_account(user, record);
    case AuditEvent::second_factor_enabled:
    case AuditEvent::second_factor_disabled:
      if (!passes_second_factor(user, record)) return false;
      user.second_factor.reset();
      if (const auto& secrets = record.extension.second_factor)
        user.second_factor = SecondFactor{record.id, *secrets, record.extension.totp_step.value_or(0)};
      end_other_sessions();
      return true;
    case AuditEvent::token_created:
      if (!record.token || !has_version(user.role_versions, record.version)) return false;
      std::erase_if(user.tokens,
                    [&](const StoredToken& one) { return one.expires <= record.at || one.hash == record.token->hash; });
      user.tokens.push_back(*record.token);
      user.tokens.back().account = record.extension.account.value_or("");
      return true;
    case AuditEvent::token_revoked:
      if (const StoredToken* token = user.token(record.target)) {
        const std::vector<StoredToken> revoked{*token};
        std::erase_if(user.tokens, is_target);
        revoke_descendants(revoked);
      }
      return true;
    default:
      return false;
  }
}

// An operator's token can create tokens for other users, so descendants may belong to anyone.
void UserDirectory::revoke_descendants(const std::vector<StoredToken>& revoked) {
  std::set<std::string> generation;
  for (const StoredToken& token : revoked) generation.insert(id_of_secret(token.hash));
  while (!generation.empty()) {
    const std::set<std::string> parents = std::exchange(generation, {});
    for (auto& entry : users_)
      std::erase_if(entry.second.tokens, [&](const StoredToken& token) {
        const bool orphaned = token.parent && parents.contains(*token.parent);
        if (orphaned) generation.insert(id_of_secret(token.hash));
        return orphaned;
      });
  }
}

}  // namespace tally
