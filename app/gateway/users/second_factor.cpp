// Two-factor authentication. Accepted and incorrect codes are recorded in the user log. A restart or a switch to another node
// therefore neither allows a code to be reused nor resets the attempt limit.
#include <algorithm>

#include "app/gateway/users/totp.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/users/users.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr int code_attempts_before_pause = 5;
constexpr std::size_t recovery_code_count = 10;

// The pause starts at a minute, and doubles up to an hour.
void refuse_if_codes_throttled(const SecondFactor& factor, Time now) {
  if (factor.failures < code_attempts_before_pause) return;
  const std::int64_t pause_s = std::min(3'600, 60 << std::min(factor.failures - code_attempts_before_pause, 6));
  const std::int64_t left_s = pause_s - (now - factor.last_failure) / ns_per_s;
  if (left_s > 0)
    throw TooManyLogins("too many incorrect codes. Try again in " + std::to_string((left_s + 59) / 60) + " min", left_s);
}

}  // namespace

// Verifies and consumes the code. Returns the id of the second factor, or nullopt if the user has none.
std::optional<std::string> Users::check_code(const std::string& name, std::string_view code, const std::string& address) {
  if (!existing_user(*directory(), name).second_factor) return std::nullopt;
  if (code.empty()) throw CodeRequired("enter the code from your authenticator app, or a recovery code");
  std::string id;
  int failures = 0;
  bool lacks_key = false;  // after the restore of an unencrypted backup
  commit(new_record(AuditEvent::login_failed, name, ""), name, [&](const UserDirectory& users, UserRecord& record) {
    const std::optional<SecondFactor>& factor = existing_user(users, name).second_factor;
    if (!factor) throw AuthenticationFailed("the second factor was removed by another request. Log in again");
    refuse_if_codes_throttled(*factor, record.at);
    record.address = address;
    record.extension.checked_factor = id = factor->id;
    const std::string hash = hash_of_typed_code(code);
    lacks_key = factor->secrets.totp_key.empty();
    const auto step = lacks_key ? std::nullopt : totp_step_of(factor->secrets.totp_key, code, record.at);
    if (step && *step > factor->last_step) {
      record.event = AuditEvent::session_used;
      record.extension.totp_step = step;
    } else if (std::ranges::count(factor->secrets.recovery_hashes, hash) > 0) {
      record.event = AuditEvent::recovery_code_used;
      record.target = hash;
      record.text = "User " + name + " used a recovery code from " + address + ".";
    } else {
      failures = factor->failures + 1;
      record.text = "The right password and an incorrect code were entered for user " + name + " from " + address + ".";
    }
  });
  if (failures == 0) return id;
  if (failures >= code_attempts_before_pause)
    queue_alert(Code::CODE_FAILED, name,
                std::to_string(failures) + " logins of user " + name +
                    " had the right password and an incorrect code. If that was someone else, reset the password and revoke the "
                    "user's API tokens");
  if (lacks_key)
    throw AuthenticationFailed(
        "your app's codes no longer work, because the account was restored from a backup without their key. Enter an unused "
        "recovery code, and then replace your second factor. If you have none, ask an operator to reset it");
  throw AuthenticationFailed("the code is incorrect or was already used. Enter the next code from your app, or a recovery code");
}

void Users::change_second_factor(UserRecord change, const Principal& who, const Reauthentication& proof) {
  if (who.by_token) throw Denied("an API token cannot change a second factor. Log in with your password instead");
  verify_password(who.name, proof.password, proof.address);
  change.target = who.session;
  change.extension.checked_factor = check_code(who.name, proof.code, proof.address);
  commit(std::move(change), {who, proof.address}, [&](const UserDirectory& users, UserRecord& record) {
    if (!passes_second_factor(existing_user(users, who.name), record))
      throw AuthenticationFailed("the second factor was changed by another request. Log in again");
  });
}

std::vector<std::string> Users::enable_second_factor(const Principal& who, const Reauthentication& proof, const std::string& key,
                                                     std::string_view code) {
  UserRecord change = new_record(AuditEvent::second_factor_enabled, who.name, "User " + who.name + " set up a second factor.");
  change.extension.totp_step = totp_step_of(key, code, change.at);
  if (!change.extension.totp_step)
    throw Denied(
        "the code does not match the new key. Check the clocks of your device and the server, and enter the current code");
  std::vector<std::string> codes(recovery_code_count);
  std::ranges::generate(codes, fresh_typed_code);
  change.extension.second_factor = SecondFactorSecrets{key, {}};
  std::ranges::transform(codes, std::back_inserter(change.extension.second_factor->recovery_hashes), hash_of_typed_code);
  change_second_factor(std::move(change), who, proof);
  return codes;
}

void Users::disable_second_factor(const Principal& who, const Reauthentication& proof) {
  const Directory users = directory();
  const StoredUser& user = existing_user(*users, who.name);
  if (!user.second_factor) throw Denied("you have no second factor, so there is nothing to turn off");
  if (users->requires_second_factor(user)) throw Denied("your account requires a second factor. Replace it instead");
  change_second_factor(
      new_record(AuditEvent::second_factor_disabled, who.name, "User " + who.name + " turned off their second factor."), who,
      proof);
}

}  // namespace tally
