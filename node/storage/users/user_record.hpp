// One record of the user log: a change to a user, or a login. Records are immutable, and their members are the keys in the file
// (docs/internals/formats/user-log.md). All secrets except TOTP keys appear only as hashes.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

struct PasswordCost {  // the parameters of scrypt
  std::uint32_t log2_n = 15;
  std::uint32_t r = 8;
  std::uint32_t p = 1;
  bool operator==(const PasswordCost&) const = default;
};
BOOST_DESCRIBE_STRUCT(PasswordCost, (), (log2_n, r, p))

struct PasswordHash {
  std::string salt;  // 16 bytes in hexadecimal
  std::string hash;  // 32 bytes in hexadecimal
  PasswordCost cost;
  bool operator==(const PasswordHash&) const = default;
};
BOOST_DESCRIBE_STRUCT(PasswordHash, (), (salt, hash, cost))

struct StoredToken {
  std::string hash;
  std::string what;  // the description that its creator entered
  std::string role;
  std::string of;  // the investor or signal source that the token acts for
  Time made;
  Time expires;
  std::optional<std::string> parent{};  // the id of the token that created this one
  std::string account{};                // set for investor and provider tokens. Stored in the record's extension
};
BOOST_DESCRIBE_STRUCT(StoredToken, (), (hash, what, role, of, made, expires, parent))

// The credential with which a change was requested through the API.
struct UserCredential {
  std::string user;
  std::string version;  // the user's version when the change was made
  std::string token;    // the token's id, or empty for a password or session
};
BOOST_DESCRIBE_STRUCT(UserCredential, (), (user, version, token))

enum class AuditEvent : std::uint8_t {
  login,
  logout,
  login_failed,
  session_used,
  user_added,
  user_removed,
  role_changed,
  password_changed,
  token_created,
  token_revoked,
  imported,  // an event that an earlier release had not yet recorded
  account_assigned,
  link_created,
  second_factor_enabled,
  second_factor_disabled,
  recovery_code_used,
  second_factor_required,
  second_factor_optional,
  change_requested,
  change_rejected,
};
BOOST_DESCRIBE_ENUM(AuditEvent, login, logout, login_failed, session_used, user_added, user_removed, role_changed,
                    password_changed, token_created, token_revoked, imported, account_assigned, link_created,
                    second_factor_enabled, second_factor_disabled, recovery_code_used, second_factor_required,
                    second_factor_optional, change_requested, change_rejected)

// An invitation or reset link, with which a user sets a password once.
struct StoredLink {
  std::string hash{};
  std::string code_hash{};  // hash of the confirmation code given to the approver. Empty if there was no approval
  Time expires{};
  bool removes_second_factor = false;
};
BOOST_DESCRIBE_STRUCT(StoredLink, (), (hash, code_hash, expires, removes_second_factor))

struct SecondFactorSecrets {
  std::string totp_key{};  // base32
  std::vector<std::string> recovery_hashes{};
};
BOOST_DESCRIBE_STRUCT(SecondFactorSecrets, (), (totp_key, recovery_hashes))

enum class AccessChangeKind : std::uint8_t {
  invite,
  reset_password,
  reset_password_and_second_factor,
  change_role,
  remove,
  assign_account,
  require_second_factor,
  waive_second_factor
};
BOOST_DESCRIBE_ENUM(AccessChangeKind, invite, reset_password, reset_password_and_second_factor, change_role, remove,
                    assign_account, require_second_factor, waive_second_factor)

inline constexpr const char* all_tokens = "all";

// The kinds of notes. A note changes no user. It uses the user log only because that log replicates to every node without a
// quorum. Its kind is stored in `role` and its content in `target`, under an event that changes nothing.
inline constexpr const char* proxy_note = "proxy";
inline constexpr const char* delivery_note = "delivery";
inline constexpr const char* delivery_settled_note = "delivery-settled";

// An operator's change to a user, or to an account's login policy.
struct AccessChange {
  AccessChangeKind kind = AccessChangeKind::invite;
  std::string user{};
  std::string role{};
  std::string of{};
  std::string account{};
  // For assign_account, the id of an operator's restricted token, or empty to assign the user. For a reset, `all_tokens` also
  // revokes the user's tokens.
  std::string token{};
};
BOOST_DESCRIBE_STRUCT(AccessChange, (), (kind, user, role, of, account, token))

struct AccessRequest {
  AccessChange change{};
  std::string link_hash{};  // hash of the link given to the requester, which works only after approval
  Time expires{};
};
BOOST_DESCRIBE_STRUCT(AccessRequest, (), (change, link_hash, expires))

// The fields that the first version of the format lacks. They are stored so that its readers ignore and replicate them.
struct UserRecordExtension {
  std::optional<AuditEvent> event{};  // only in the file: the real event of a record that is stored as `imported`
  std::optional<std::string> account{};
  std::optional<StoredLink> link{};
  std::optional<std::string> used_link{};  // hash of the link that was used
  std::optional<SecondFactorSecrets> second_factor{};
  std::optional<std::string> checked_factor{};  // the id of the second factor against which a code was checked
  std::optional<std::int64_t> totp_step{};      // the time step of an accepted code
  std::optional<AccessRequest> request{};
  std::optional<std::string> decides{};  // the id of the request that this record approves or rejects
};
BOOST_DESCRIBE_STRUCT(UserRecordExtension, (),
                      (event, account, link, used_link, second_factor, checked_factor, totp_step, request, decides))

struct UserRecord {
  std::string id;
  std::int64_t clock = 0;  // hybrid logical clock in ns: above the clock of every record that the writer had
  Time at;
  AuditEvent event = AuditEvent::imported;
  std::string user;
  std::string by;
  std::string address;  // the client's address, or empty for the command line
  std::string node;     // empty outside a cluster
  std::string text;     // a sentence for the audit log
  std::string version;  // login, token_created: the id of the user's newest user_added, role_changed or password_changed
  std::string target;   // the hash of a session or a recovery code, or the id of a token
  std::string role;
  std::string of;  // the investor or signal source that the user acts for
  std::optional<PasswordHash> password;
  std::optional<StoredToken> token;
  std::optional<UserCredential> credential;
  std::optional<Time> last_login;  // set for an imported user
  UserRecordExtension extension{};

  // Login and session records ("activity") are archived when there are too many. Changes to users stay in the log.
  bool is_activity() const { return event <= AuditEvent::session_used; }
};
BOOST_DESCRIBE_STRUCT(UserRecord, (),
                      (id, clock, at, event, user, by, address, node, text, version, target, role, of, password, token,
                       credential, last_login))

// "CRC32C JSON", without a newline.
std::string user_record_line(const UserRecord& record);
UserRecord parse_user_record(std::string_view line);  // throws std::exception

}  // namespace tally
