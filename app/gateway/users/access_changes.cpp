// An operator's changes to console users (invitation, password reset, role change, removal), and their approval by a second
// operator.
//
// If a change needs approval, neither operator alone can obtain the login. The requester receives the link that sets the
// password, the approver receives its confirmation code, and the user needs both.
#include <algorithm>

#include "messages/codes.hpp"
#include "node/storage/secret.hpp"
#include "app/gateway/users/totp.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/users/users.hpp"
#include "node/storage/users/pending_changes.hpp"

namespace tally {
namespace {

constexpr std::int64_t invitation_lifetime_ns = 7 * ns_per_day, reset_lifetime_ns = ns_per_day;

// The inputs for filling in the user log record of one change. The caller adds the hashes of any password link afterwards.
struct AccessDraft {
  const UserDirectory& users;
  const AccessChange& change;
  UserRecord& record;
  std::string by;  // for the audit log
  bool needs_approval;
};

// Whether a second approval applies. Removing an investor's login only takes access away, and must not have to wait.
bool is_subject_to_second_approval(const UserDirectory& users, const AccessChange& change) {
  using enum AccessChangeKind;
  if (change.kind == require_second_factor) return false;
  if (change.kind == waive_second_factor) return true;
  if (change.kind == invite) return can_move_money(role_named(change.role));
  const Role role = existing_user(users, change.user).role;
  if (change.kind == remove) return role == Role::operator_;
  if (change.kind == change_role) return role == Role::operator_ || can_move_money(role_named(change.role));
  return can_move_money(role);
}

void refuse_loss_of_operator(const AccessDraft& draft, const StoredUser& user) {
  if (!user.is_active_operator()) return;
  if (draft.users.operators() == 1)
    throw Denied("'" + user.name + "' is the last operator, and someone must keep full access. Add another operator first");
  if (draft.needs_approval && draft.users.operators() == 2)
    throw Denied("without '" + user.name + "', nobody could give a second approval. Add another operator first");
}

std::string draft_scope(const AccessDraft& draft) {
  const AccessChange& change = draft.change;
  const Role role = role_named(change.role);
  validate_role_scope(role, change.of, change.account);
  draft.record.role = change.role;
  draft.record.of = change.of;
  if (!change.account.empty()) draft.record.extension.account = change.account;
  return describe_user_scope(role, change.of, change.account);
}

// Each of the following validates one kind of change, completes its record, and returns a description for the approver.

std::string draft_invitation(const AccessDraft& draft) {
  UserRecord& record = draft.record;
  refuse_unless_new_user(draft.users, record.user);
  const std::string scope = draft_scope(draft);
  record.event = AuditEvent::user_added;
  record.extension.link = StoredLink{.expires = record.at + invitation_lifetime_ns};
  record.text = "User " + record.user + " was invited by " + draft.by + " with the role " + scope + ".";
  return "invite user " + record.user + " with the role " + scope;
}

std::string draft_reset(const AccessDraft& draft, const StoredUser& user) {
  UserRecord& record = draft.record;
  const bool resets_second_factor = draft.change.kind == AccessChangeKind::reset_password_and_second_factor;
  std::string action =
      (resets_second_factor ? "reset the password and the second factor of user " : "reset the password of user ") + user.name;
  if (draft.change.token == all_tokens) action += " and revoke their API tokens";
  record.event = AuditEvent::link_created;
  record.target = draft.change.token;
  record.extension.link = StoredLink{.expires = record.at + (user.password ? reset_lifetime_ns : invitation_lifetime_ns),
                                     .removes_second_factor = resets_second_factor};
  record.text = "A link to " + action + " was created by " + draft.by + ".";
  return action;
}

std::string draft_role_change(const AccessDraft& draft, const StoredUser& user) {
  UserRecord& record = draft.record;
  const std::string scope = draft_scope(draft);
  const Role role = role_named(record.role);
  // The requester may know the old password, because one operator alone can add an auditor.
  const bool needs_new_password = draft.needs_approval && can_move_money(role);
  if (role == Role::operator_ && !user.password && !needs_new_password)
    throw Denied("an operator must have a password. First send the user a reset link, or run `tally user password " + user.name +
                 "`");
  if (role != Role::operator_ || needs_new_password) refuse_loss_of_operator(draft, user);
  record.event = AuditEvent::role_changed;
  if (needs_new_password) record.extension.link = StoredLink{.expires = record.at + invitation_lifetime_ns};
  record.text = "The role of user " + user.name + " was changed by " + draft.by + " to " + scope + ".";
  return "change the role of user " + user.name + " to " + scope;
}

std::string draft_removal(const AccessDraft& draft, const StoredUser& user) {
  refuse_loss_of_operator(draft, user);
  draft.record.event = AuditEvent::user_removed;
  draft.record.text = "User " + user.name + " was removed by " + draft.by + ".";
  return "remove user " + user.name;
}

std::string draft_assignment(const AccessDraft& draft, const StoredUser& user) {
  const AccessChange& change = draft.change;
  validate_user_field_name(change.account, "the account");
  const StoredToken* token = user.token(change.token);
  if (!change.token.empty() && (!token || is_account_bound(user.role)))
    throw NotFound("user '" + user.name + "' has no restricted token '" + change.token + "'. Run `tally user token " + user.name +
                   "` to list the tokens");
  const std::string login = (token ? "token " + change.token + " of user " : "user ") + user.name;
  if (!is_account_bound(token ? stored_role(token->role) : user.role))
    throw Denied(login + " has access to all accounts. Only investors and providers belong to one account");
  if (!token && !change.role.empty() && (change.role != text_of(user.role) || change.of != user.of))
    throw TryAgain("the role of " + login + " has changed since the account was looked up. Try again");
  if (const std::string& current = token ? token->account : user.account; !current.empty())
    throw Denied(login + " already belongs to account " + current +
                 (token ? ". Create a new token" : ". Change the user's role") + " instead");
  UserRecord& record = draft.record;
  record.event = AuditEvent::account_assigned;
  record.target = change.token;
  record.extension.account = change.account;
  record.text = "Account " + change.account + " was assigned to " + login + " by " + draft.by + ".";
  return "assign account " + change.account + " to " + login + " (for " + (token ? token->of : user.of) + ")";
}

std::string draft_login_policy(const AccessDraft& draft) {
  validate_user_field_name(draft.change.account, "the account");
  const bool required = draft.change.kind == AccessChangeKind::require_second_factor;
  const std::string setting = (required ? "mandatory for account " : "optional for account ") + draft.change.account;
  draft.record.event = required ? AuditEvent::second_factor_required : AuditEvent::second_factor_optional;
  draft.record.extension.account = draft.change.account;
  draft.record.text = "A second factor was made " + setting + " by " + draft.by + ".";
  return "make a second factor " + setting;
}

std::string draft_access_change(const AccessDraft& draft) {
  using enum AccessChangeKind;
  const AccessChangeKind kind = draft.change.kind;
  if (kind == require_second_factor || kind == waive_second_factor) return draft_login_policy(draft);
  if (kind == invite) return draft_invitation(draft);
  const StoredUser& user = existing_user(draft.users, draft.change.user);
  draft.record.version = user.version();
  if (kind == change_role) return draft_role_change(draft, user);
  if (kind == remove) return draft_removal(draft, user);
  if (kind == assign_account) return draft_assignment(draft, user);
  return draft_reset(draft, user);
}

// API tokens do not count, because another operator may have created the token and may still have it.
void refuse_unless_operator_session(const Requester& by) {
  if (!by.principal || by.principal->by_token || by.principal->role != Role::operator_)
    throw Denied("this change needs two operators, and an API token does not count as one. Log in with your password");
}

void refuse_unless_approvable(const UserDirectory& users, Time now) {
  if (users.operators() < 2)
    throw Denied(
        "this change needs a second approval, and you are the only operator. Run `tally user invite NAME --role operator` on the "
        "node's machine");
  if (pending_user_changes(*users.log(), now).size() >= Users::requests_max)
    throw Denied("100 changes to users are waiting for approval. Approve or reject some of them first");
}

// Links `decision` to the pending request `id`, and returns that request.
UserRecordPtr decide_access_request(const UserDirectory& users, const std::string& id, UserRecord& decision) {
  for (const UserRecordPtr& request : pending_user_changes(*users.log(), decision.at)) {
    if (request->id != id) continue;
    decision.user = request->user;
    decision.extension.decides = id;
    return request;
  }
  throw NotFound("this request was already decided, has expired or does not exist. Reload the list of requests");
}

}  // namespace

bool ApprovalPolicy::required() const {
  if (!known)
    throw TryAgain(
        "the console has not loaded every account, so it cannot tell whether a second approval is required. Check that tallyd is "
        "running, and try again");
  return expiry_ns.has_value();
}

Users::ChangeResult Users::submit(const AccessChange& change, const Requester& by, const ApprovalPolicy& policy) {
  ChangeResult result;
  const std::string link = fresh_secret(), link_hash = hash_of_secret(link);
  commit(new_record(AuditEvent::change_requested, change.user, ""), by, [&](const UserDirectory& users, UserRecord& record) {
    const bool needs_approval = is_subject_to_second_approval(users, change) && policy.required();
    UserRecord effect = record;
    const std::string action = draft_access_change({users, change, effect, by.name, needs_approval});
    if (effect.extension.link) {
      effect.extension.link->hash = link_hash;
      result.link = link;
      result.expires = effect.extension.link->expires;
    }
    if (!needs_approval) {
      record = std::move(effect);
      return;
    }
    refuse_unless_operator_session(by);
    refuse_unless_approvable(users, record.at);
    result.expires = record.at + *policy.expiry_ns;
    record.version = effect.version;
    record.extension.request = AccessRequest{change, link_hash, *result.expires};
    record.text = "Operator " + by.name + " requested to " + action + ".";
  });
  // Taking access away needs no approval.
  if (!result.link.empty() && change.token == all_tokens) revoke_all_tokens(change.user, by.name);
  const Directory users = directory();
  for (const UserRecord* record : users->ordered()) {  // find the id that the log assigned to the request
    if (!record->extension.request || record->extension.request->link_hash != link_hash) continue;
    result.request = record->id;
    queue_alert(Code::APPROVAL_NEEDED, change.user, record->text + " Another operator must approve it on the Users screen");
  }
  return result;
}

Users::ChangeResult Users::approve(const std::string& request, const Requester& by) {
  refuse_unless_operator_session(by);
  ChangeResult result;
  commit(new_record({}, "", ""), by, [&](const UserDirectory& users, UserRecord& record) {
    const UserRecordPtr requested = decide_access_request(users, request, record);
    if (requested->by == by.name) throw Denied("you cannot approve your own request. Ask another operator");
    if (!users.applied(*requested) || !requested->credential || !users.is_valid(*requested->credential))
      throw Denied("the login of " + requested->by + " has changed since this request. Reject it, and request the change again");
    const AccessRequest& details = *requested->extension.request;
    draft_access_change({users, details.change, record, requested->by + " and " + by.name, true});
    // Only a role change invalidates the request. Otherwise an operator could block their own removal by changing their password.
    if (const StoredUser* user = users.find(record.user);
        user && std::ranges::count(user->role_versions, requested->version) == 0)
      throw Denied("user " + record.user + " has changed since this request. Reject it, and request the change again");
    if (!record.extension.link) return;
    result.code = fresh_typed_code();
    result.expires = record.extension.link->expires;
    record.extension.link->hash = details.link_hash;
    record.extension.link->code_hash = hash_of_typed_code(result.code);
  });
  return result;
}

void Users::reject(const std::string& request, const Requester& by) {
  commit(new_record(AuditEvent::change_rejected, "", ""), by, [&](const UserDirectory& users, UserRecord& record) {
    const UserRecordPtr requested = decide_access_request(users, request, record);
    if (requested->user == by.name && requested->by != by.name && users.operators() > 2)
      throw Denied("you cannot reject a request about your own login. Ask another operator");
    record.text = requested->text + " The request was rejected by " + by.name + ".";
  });
}

void Users::remove(const std::string& name, const Requester& by) { submit({AccessChangeKind::remove, name}, by); }

void Users::change_role(const std::string& name, Role role, const std::string& of, const Requester& by) {
  submit({AccessChangeKind::change_role, name, std::string(text_of(role)), of}, by);
}

}  // namespace tally
