// Validation rules for changes to console users. `of` is the investor or signal source that a user represents.
#include "app/gateway/users/user_rules.hpp"

#include "node/storage/secret.hpp"
#include "app/gateway/users/users.hpp"

namespace tally {

Role role_named(const std::string& text) {
  if (const auto role = role_of(text)) return *role;
  throw BadRequest("the role must be operator, auditor, investor or provider");
}

const StoredUser& existing_user(const UserDirectory& users, std::string_view name) {
  if (const StoredUser* user = users.find(name)) return *user;
  throw NotFound("user '" + std::string(name) + "' not found. Run `tally user list` to see all users");
}

void validate_user_field_name(std::string_view name, const std::string& what) {
  if (name.empty()) throw BadRequest(what + " must not be empty");
  try {
    const Symbol validated(name);
  } catch (const NameError& error) {
    throw BadRequest(name.size() > Symbol::length_max ? what + ": " + error.what() : what + ' ' + error.what());
  }
}

void validate_role_scope(Role role, const std::string& of, const std::string& account) {
  const std::string text(text_of(role));
  const bool is_bound = is_account_bound(role);
  if (!account.empty()) validate_user_field_name(account, "the account");
  if (!is_bound && !account.empty())
    throw BadRequest("role " + text + " has access to all accounts. Omit --account, or the API field 'account'");
  if (is_bound && of.empty())
    throw BadRequest("role " + text + " requires the name of the " + (role == Role::investor ? "investor" : "signal source") +
                     " that the user represents. Give the name with --of, or in the API field 'of'");
  if (is_bound) return validate_user_field_name(of, role == Role::investor ? "the investor's name" : "the signal source's name");
  if (!of.empty())
    throw BadRequest("role " + text + " cannot be limited to one investor or signal source. Omit --of, or the API field 'of'");
}

void refuse_unless_new_user(const UserDirectory& users, const std::string& name) {
  validate_user_field_name(name, "the username");
  if (users.find(name)) throw Denied("user '" + name + "' already exists. Choose another username");
  if (users.users().size() >= Users::console_users_max) throw Denied("the limit of 1,000 users is reached. Remove a user first");
}

std::vector<Principal> logins_without_account(const UserDirectory& users, Time now) {
  std::vector<Principal> logins;
  for (const auto& [name, user] : users.users()) {
    if (is_account_bound(user.role)) {
      if (user.account.empty()) logins.push_back({name, user.role, user.of, {}, {}});
      continue;
    }
    for (const StoredToken& token : user.tokens)
      if (const Role role = stored_role(token.role); is_account_bound(role) && token.account.empty() && now < token.expires)
        logins.push_back({name, role, token.of, token.expires, id_of_secret(token.hash), true, true});
  }
  return logins;
}

std::string describe_user_scope(Role role, const std::string& of, const std::string& account) {
  return describe_user_role(role, of) + (account.empty() ? "" : " in account " + account);
}

}  // namespace tally
