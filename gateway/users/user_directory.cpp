#include "gateway/users/user_directory.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "gateway/users/secret.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

int privilege_of(Role role) { return role == Role::operator_ ? 2 : role == Role::auditor ? 1 : 0; }

bool has_version(const std::vector<std::string>& versions, const std::string& version) {
  return std::find(versions.rbegin(), versions.rend(), version) != versions.rend();
}

bool is_secret_named(const std::string& hash, std::string_view id) { return id_of_secret(hash) == id_of_secret(id); }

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
      std::ranges::count_if(users_, [](const auto& entry) { return entry.second.role == Role::operator_; }));
}

bool UserDirectory::is_valid(const UserCredential& credential) const {
  const StoredUser* user = find(credential.user);
  if (!user) return false;
  return credential.token.empty() ? has_version(user->password_versions, credential.version)
                                  : user->token(credential.token) != nullptr;
}

bool UserDirectory::apply(const UserRecord& record) {
  const bool revokes =
      record.event == AuditEvent::user_removed || record.event == AuditEvent::token_revoked || record.event == AuditEvent::logout;
  if (record.event == AuditEvent::login_failed || record.event == AuditEvent::imported) return true;
  if (!revokes && record.credential && !is_valid(*record.credential)) return false;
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
  if (is_new || user.role != role || user.of != record.of) {
    if (!is_new && privilege_of(role) >= privilege_of(user.role)) return false;
    revoke_descendants(std::exchange(user, {record.user, role, record.of, {}, record.at}).tokens);
  }
  if (record.password) user.password = record.password;
  user.last_login = std::max(user.last_login, record.last_login);
  user.role_versions.push_back(record.id);
  user.password_versions.push_back(record.id);
  return true;
}

bool UserDirectory::change(StoredUser& user, const UserRecord& record) {
  const auto is_target = [&](const auto& stored) { return is_secret_named(stored.hash, record.target); };
  switch (record.event) {
    case AuditEvent::login:
      if (!has_version(user.password_versions, record.version)) return false;
      user.last_login = std::max(user.last_login, std::optional(record.at));
      // Below the floor, the logout of this session may have been archived already.
      if (record.clock < log_->activity_floor || std::ranges::any_of(user.sessions, is_target)) return true;
      if (user.sessions.size() >= sessions_max) user.sessions.erase(user.sessions.begin());
      user.sessions.push_back({record.target, record.at, record.at});
      return true;
    case AuditEvent::session_used:
      for (StoredSession& session : user.sessions)
        if (is_target(session)) session.used = std::max(session.used, record.at);
      return true;
    case AuditEvent::logout:
      std::erase_if(user.sessions, is_target);
      return true;
    case AuditEvent::role_changed:
      user.role = stored_role(record.role);
      user.of = record.of;
      user.role_versions = user.password_versions = {record.id};
      user.sessions.clear();
      revoke_descendants(std::exchange(user.tokens, {}));
      return true;
    case AuditEvent::password_changed:
      user.password = record.password;
      user.role_versions.push_back(record.id);
      user.password_versions = {record.id};
      std::erase_if(user.sessions, [&](const StoredSession& session) { return !is_target(session); });
      return true;
    case AuditEvent::token_created:
      if (!record.token || !has_version(user.role_versions, record.version)) return false;
      std::erase_if(user.tokens,
                    [&](const StoredToken& one) { return one.expires <= record.at || one.hash == record.token->hash; });
      user.tokens.push_back(*record.token);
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
