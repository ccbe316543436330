// The current users, tokens and sessions, computed from the replicated user log without any I/O.
//
// Records apply in the order of their clocks, so nodes with the same records agree. Records that were written without knowing of
// each other, on both sides of a partition or in different people.json files, are reconciled by these rules:
//
//  - A removal, a revocation and a logout always apply.
//  - A change that was requested with a credential applies only if the credential is still valid at its place in the order.
//  - A session applies only under the password it was opened with, and a token only under the role it was created for.
//  - If a name is added twice with the same role, the later password applies and all tokens stay valid. If the roles differ,
//    the user with fewer rights applies, and the earlier one if neither has fewer.
//  - A link is used once, a request is decided once, and an account is assigned once. The earliest record applies.
#pragma once

#include <map>
#include <set>

#include "node/storage/users/role.hpp"
#include "node/storage/users/user_log.hpp"

namespace tally {

struct StoredSession {
  std::string hash;
  Time made;
  Time used;  // the last use that is in the log
};

struct SecondFactor {
  std::string id{};               // the id of the record that enabled it
  SecondFactorSecrets secrets{};  // without the recovery codes that were used
  std::int64_t last_step = 0;     // codes up to this time step are spent
  int failures = 0;               // consecutive wrong codes
  Time last_failure{};
};

struct StoredUser {
  std::string name{};
  Role role = Role::investor;
  std::string of{};  // the investor or signal source that the user acts for
  std::string account{};
  Time since{};
  std::optional<Time> last_login{};
  std::optional<PasswordHash> password{};
  std::optional<SecondFactor> second_factor{};
  std::optional<StoredLink> link{};
  std::optional<UserCredential> link_issuer{};  // none for the command line
  std::vector<StoredToken> tokens{};
  std::vector<StoredSession> sessions{};
  // The ids of the records that have defined the user since the last role change and the last password change, respectively.
  // Never empty.
  std::vector<std::string> role_versions{}, password_versions{};

  bool is_active_operator() const { return role == Role::operator_ && password; }
  const std::string& version() const { return password_versions.back(); }
  const StoredToken* token(std::string_view id) const;
  const StoredSession* session(std::string_view id) const;
};

// Whether the user has no second factor, or the record was written after a check of the current one.
inline bool passes_second_factor(const StoredUser& user, const UserRecord& record) {
  return !user.second_factor || record.extension.checked_factor == user.second_factor->id;
}

// An investor's or provider's token uses the user's account. An operator's restricted token has its own.
inline const std::string& account_of_token(const StoredUser& user, const StoredToken& token) {
  return is_account_bound(user.role) ? user.account : token.account;
}

Role stored_role(const std::string& text);  // throws Damaged

class UserDirectory {
 public:
  static constexpr std::size_t sessions_max = 16;  // per user. A further login ends the oldest session

  explicit UserDirectory(UserLog::Contents log);

  const UserLog::Contents& log() const { return log_; }
  const std::map<std::string, StoredUser, std::less<>>& users() const { return users_; }
  const StoredUser* find(std::string_view name) const;
  std::size_t operators() const;  // counts only operators who can log in
  bool is_valid(const UserCredential& credential) const;
  // An invitation or reset link also becomes invalid if the operator or token that issued it loses access.
  bool has_valid_link(const StoredUser& user, Time now) const;

  const std::set<std::string>& second_factor_accounts() const { return second_factor_accounts_; }
  bool requires_second_factor(const StoredUser& user) const;

  const UserRecord* proxy() const { return proxy_; }  // the newest reverse proxy record, or null

  const std::vector<const UserRecord*>& ordered() const { return ordered_; }  // by clock, then by id
  bool applied(const UserRecord& record) const { return !discarded_.contains(&record); }

 private:
  bool apply(const UserRecord& record);
  bool add(const UserRecord& record);
  bool change(StoredUser& user, const UserRecord& record);
  void revoke_descendants(const std::vector<StoredToken>& revoked);

  UserLog::Contents log_;
  std::vector<const UserRecord*> ordered_;
  std::set<const UserRecord*> discarded_;
  std::map<std::string, StoredUser, std::less<>> users_;
  std::set<std::string> second_factor_accounts_;
  std::set<std::string> decided_requests_;
  const UserRecord* proxy_ = nullptr;
};

}  // namespace tally
