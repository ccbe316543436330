// Redemption of invitation and password reset links. access_changes.cpp creates them.
#include "node/storage/secret.hpp"
#include "app/gateway/users/totp.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/users/users.hpp"
#include "node/storage/users/pending_changes.hpp"

namespace tally {
namespace {

const StoredUser& user_of_link(const UserDirectory& users, std::string_view link, Time now) {
  const std::string hash = hash_of_secret(link);
  for (const auto& [name, user] : users.users())
    if (users.has_valid_link(user, now) && user.link->hash == hash) return user;
  for (const UserRecordPtr& request : pending_user_changes(*users.log(), now))
    if (request->extension.request->link_hash == hash)
      throw Denied("a second operator has not approved this link yet. Open it again when you have the confirmation code");
  throw AuthenticationFailed("this link was already used, has expired or is incomplete. Ask an operator for a new link");
}

}  // namespace

Users::LinkTarget Users::inspect_link(std::string_view link) {
  const Directory users = directory();
  const StoredUser& user = user_of_link(*users, link, now());
  return {user.name, !user.link->code_hash.empty()};
}

void Users::use_link(std::string_view link, std::string_view code, std::string_view password, const std::string& address,
                     const ApprovalPolicy& policy) {
  const Directory before = directory();
  const StoredUser& user = user_of_link(*before, link, now());
  const bool approved = !user.link->code_hash.empty();
  if (approved && hash_of_typed_code(code) != user.link->code_hash)
    throw AuthenticationFailed("the confirmation code is incorrect. Ask the operator who approved the link for it");
  if (!approved && user.link_issuer && can_move_money(user.role) && policy.required())
    throw Denied("this link was created before a second approval became required. Ask an operator for a new link");
  UserRecord change = new_record(AuditEvent::password_changed, user.name, "User " + user.name + " set a password with a link.");
  change.address = address;
  change.password = validate_and_hash(password);
  change.extension.used_link = user.link->hash;
  // Another request may have used the link while the password was being hashed.
  commit(std::move(change), user.name,
         [&](const UserDirectory& users, UserRecord& record) { user_of_link(users, link, record.at); });
  // Revoke the tokens again, because an intruder could have created more with the old password since the link was issued.
  for (const UserRecord* record : before->ordered())
    if (record->target == all_tokens && record->extension.link && record->extension.link->hash == user.link->hash)
      revoke_all_tokens(user.name, record->by);
}

}  // namespace tally
