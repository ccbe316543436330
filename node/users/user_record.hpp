// One record of the user log: a change to a user, or a login. Records are immutable, and their members are the keys in the file
// (docs/internals/formats/user-log.md). Passwords, tokens and sessions appear only as hashes.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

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
  std::string what;
  std::string role;
  std::string of;
  Time made;
  Time expires;
  std::optional<std::string> parent{};  // the id of the token that created this one
};
BOOST_DESCRIBE_STRUCT(StoredToken, (), (hash, what, role, of, made, expires, parent))

// The credential with which a change was requested through the API.
struct UserCredential {
  std::string user;
  std::string version;  // of that user, when the change was made
  std::string token;    // its id; empty for a password or session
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
};
BOOST_DESCRIBE_ENUM(AuditEvent, login, logout, login_failed, session_used, user_added, user_removed, role_changed,
                    password_changed, token_created, token_revoked, imported)

struct UserRecord {
  std::string id;
  std::int64_t clock = 0;  // hybrid logical clock in ns: above the clock of every record that the writer had
  Time at;
  AuditEvent event = AuditEvent::imported;
  std::string user;
  std::string by;
  std::string address;  // of the client; empty for the command line
  std::string node;     // empty outside a cluster
  std::string text;     // a sentence for the audit log
  std::string version;  // login, token_created: the id of the user's newest user_added, role_changed or password_changed
  std::string target;   // the hash of a session, or the id of a revoked token
  std::string role;
  std::string of;
  std::optional<PasswordHash> password;
  std::optional<StoredToken> token;
  std::optional<UserCredential> credential;
  std::optional<Time> last_login;  // of an imported user

  // Activity is archived when there is too much of it. Changes stay in the log.
  bool is_activity() const { return event <= AuditEvent::session_used; }
};
BOOST_DESCRIBE_STRUCT(UserRecord, (),
                      (id, clock, at, event, user, by, address, node, text, version, target, role, of, password, token,
                       credential, last_login))

// "CRC32C JSON", without a newline.
std::string user_record_line(const UserRecord& record);
UserRecord parse_user_record(std::string_view line);  // throws std::exception

}  // namespace tally
