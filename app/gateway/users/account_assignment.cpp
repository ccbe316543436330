// The migration that assigns an account to investor and provider logins that lack one. Until then, such a login cannot access any
// account.
#include <spdlog/spdlog.h>

#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/users/users.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::size_t ambiguous_logins_named_max = 10;

}  // namespace

// Assigns the account if exactly one matches the login. Returns all matching accounts.
std::vector<std::string> Users::assign_if_unique(const Principal& who) {
  std::vector<std::string> accounts = settings_.candidate_accounts(who.role, who.of);
  if (accounts.size() == 1)
    submit({AccessChangeKind::assign_account, who.name, std::string(text_of(who.role)), who.of, accounts.front(),
            who.restricted ? who.session : ""},
           "migration");
  return accounts;
}

Principal Users::with_account(Principal who) {
  if (!is_account_bound(who.role) || !who.account.empty() || !settings_.candidate_accounts) return who;
  try {
    assign_if_unique(who);
  } catch (const Failure& failure) {  // the accounts are not loaded yet, or another request was faster
    spdlog::debug("console: no account was assigned to user {}: {}", who.name, failure.what());
  }
  const Directory users = directory();
  if (!is_valid(*users, who)) return who;
  const StoredUser& user = existing_user(*users, who.name);
  who.account = who.by_token ? account_of_token(user, *user.token(who.session)) : user.account;
  return who;
}

// Logins that match several accounts raise an alert, because a provider without an account cannot send signals.
void Users::assign_accounts() {
  if (!settings_.candidate_accounts) return;
  std::string names;
  std::size_t ambiguous = 0;
  for (const Principal& who : logins_without_account(*directory(), now())) {
    if (assign_if_unique(who).size() < 2) continue;
    if (++ambiguous > ambiguous_logins_named_max) continue;
    names.append(names.empty() ? "" : ", ").append(who.restricted ? "a token of " : "").append(who.name);
  }
  if (ambiguous > ambiguous_logins_named_max) names += " and others";
  if (ambiguous > 0)
    queue_alert(Code::ACCOUNT_NEEDED, "people",
                "these logins have no access, because their investor or signal source exists in several accounts: " + names +
                    ". Choose the account on the Users screen, or with `tally user assign`");
}

}  // namespace tally
