// The users, tokens and sessions that follow from the user log. Pure.
//
// Records apply in the order of their clocks, so nodes with the same records agree. Records that were written without knowing of
// each other, on both sides of a partition or in different people.json files, are reconciled by these rules:
//
//  - A removal, a revocation and a logout always apply.
//  - A change that was requested with a credential applies only if the credential is still valid at its place in the order.
//  - A session applies only under the password it was opened with, and a token only under the role it was created for.
//  - If a name is added twice with the same role, the later password applies and all tokens stay valid. If the roles differ,
//    the user with fewer rights applies, and the earlier one if neither has fewer.
#pragma once

#include <map>
#include <set>

#include "gateway/users/principal.hpp"
#include "node/users/user_log.hpp"

namespace tally {

struct StoredSession {
  std::string hash;
  Time made;
  Time used;  // the last use that is in the log
};

struct StoredUser {
  std::string name;
  Role role = Role::investor;
  std::string of;
  Time since;
  std::optional<Time> last_login;
  std::optional<PasswordHash> password;
  std::vector<StoredToken> tokens;
  std::vector<StoredSession> sessions;
  // The ids of the records that have defined the user since the role, and since the password, last changed. Never empty.
  std::vector<std::string> role_versions, password_versions;

  const std::string& version() const { return password_versions.back(); }
  const StoredToken* token(std::string_view id) const;
  const StoredSession* session(std::string_view id) const;
};

Role stored_role(const std::string& text);  // throws Damaged

class UserDirectory {
 public:
  static constexpr std::size_t sessions_max = 16;  // of one user; the oldest ends

  explicit UserDirectory(UserLog::Contents log);

  const UserLog::Contents& log() const { return log_; }
  const std::map<std::string, StoredUser, std::less<>>& users() const { return users_; }
  const StoredUser* find(std::string_view name) const;
  std::size_t operators() const;

  const std::vector<const UserRecord*>& ordered() const { return ordered_; }  // by clock, then by id
  bool applied(const UserRecord& record) const { return !discarded_.contains(&record); }

 private:
  bool apply(const UserRecord& record);
  bool add(const UserRecord& record);
  bool change(StoredUser& user, const UserRecord& record);
  bool is_valid(const UserCredential& credential) const;
  void revoke_descendants(const std::vector<StoredToken>& revoked);

  UserLog::Contents log_;
  std::vector<const UserRecord*> ordered_;
  std::set<const UserRecord*> discarded_;
  std::map<std::string, StoredUser, std::less<>> users_;
};

}  // namespace tally
