// Endpoints for invitations, resets and the other changes to users that may need a second approval.
#include "files/wall_time.hpp"
#include "app/gateway/api/identity_actions.hpp"
#include "app/gateway/api/user_policy.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "node/storage/users/pending_changes.hpp"
#include "node/storage/users/user_sync.hpp"

namespace tally {
namespace {

struct UserRole {
  std::string role;
  std::optional<std::string> of;
  std::optional<std::string> account;
};
BOOST_DESCRIBE_STRUCT(UserRole, (), (role, of, account))

struct LoginReset {
  std::optional<bool> second_factor;  // whether using the link also removes the second factor
  std::optional<bool> revoke_tokens;  // revokes the API tokens now, and again when the link is used
};
BOOST_DESCRIBE_STRUCT(LoginReset, (), (second_factor, revoke_tokens))

struct AccountAssignment {
  std::string account;
  std::optional<std::string> token;  // the id of an operator's restricted token
};
BOOST_DESCRIBE_STRUCT(AccountAssignment, (), (account, token))

struct LoginPolicy {
  bool second_factor_required = false;
};
BOOST_DESCRIBE_STRUCT(LoginPolicy, (), (second_factor_required))

struct UserRequestRow {
  std::string id;
  std::string by;
  std::string user;
  std::string text;
  Time expires;
};
BOOST_DESCRIBE_STRUCT(UserRequestRow, (), (id, by, user, text, expires))

struct UserRequests {
  std::vector<UserRequestRow> rows;
};
BOOST_DESCRIBE_STRUCT(UserRequests, (), (rows))

struct LinkSecret {
  std::string link;
};
BOOST_DESCRIBE_STRUCT(LinkSecret, (), (link))

struct LinkDetails {
  std::string name;
  bool needs_code = false;
};
BOOST_DESCRIBE_STRUCT(LinkDetails, (), (name, needs_code))

struct LinkPassword {
  std::string link;
  std::string password;
  std::optional<std::string> code;
};
BOOST_DESCRIBE_STRUCT(LinkPassword, (), (link, password, code))

HttpAnswer access_response(const RequestContext& context, const Users::ChangeResult& result = {}) {
  const auto given = [](const std::string& text) { return text.empty() ? std::nullopt : std::optional(text); };
  return json_response(
      UserChange{sync_user_log(context.data), given(result.request), given(result.link), given(result.code), result.expires});
}

HttpAnswer submit_access_change(const RequestContext& context, AccessChange change) {
  change.user = context.named.text("name");
  return access_response(context, context.users.submit(change, requester_of(context), approval_policy(context)));
}

template <AccessChangeKind Kind>
HttpAnswer grant_role(RequestContext& context) {
  const auto body = parse_body<UserRole>(context);
  const std::string of = body.of.value_or("");
  return submit_access_change(context,
                              {Kind, {}, body.role, of, account_for_login(context, role_named(body.role), of, body.account)});
}

HttpAnswer reset_login(RequestContext& context) {
  using enum AccessChangeKind;
  const auto body = parse_body<LoginReset>(context);
  return submit_access_change(context,
                              {.kind = body.second_factor.value_or(false) ? reset_password_and_second_factor : reset_password,
                               .token = body.revoke_tokens.value_or(false) ? all_tokens : ""});
}

HttpAnswer remove_user(RequestContext& context) { return submit_access_change(context, {AccessChangeKind::remove}); }

HttpAnswer assign_login_account(RequestContext& context) {
  const auto body = parse_body<AccountAssignment>(context);
  const std::string account(context.mirrors.account_named(body.account).text());
  return submit_access_change(context,
                              {.kind = AccessChangeKind::assign_account, .account = account, .token = body.token.value_or("")});
}

HttpAnswer login_policy(RequestContext& context) {
  const std::string account(account_from_path(context).text());
  return json_response(LoginPolicy{context.users.directory()->second_factor_accounts().contains(account)});
}

HttpAnswer set_login_policy(RequestContext& context) {
  const AccessChangeKind kind = parse_body<LoginPolicy>(context).second_factor_required ? AccessChangeKind::require_second_factor
                                                                                        : AccessChangeKind::waive_second_factor;
  return submit_access_change(context, {.kind = kind, .account = std::string(account_from_path(context).text())});
}

HttpAnswer list_user_requests(RequestContext& context) {
  UserRequests requests;
  for (const UserRecordPtr& record : pending_user_changes(*context.users.directory()->log(), wall_time()))
    requests.rows.push_back({record->id, record->by, record->user, record->text, record->extension.request->expires});
  return json_response(requests);
}

HttpAnswer approve_user_request(RequestContext& context) {
  return access_response(context, context.users.approve(context.named.text("id"), requester_of(context)));
}

HttpAnswer reject_user_request(RequestContext& context) {
  context.users.reject(context.named.text("id"), requester_of(context));
  return access_response(context);
}

HttpAnswer inspect_password_link(RequestContext& context) {
  const Users::LinkTarget target = context.users.inspect_link(parse_body<LinkSecret>(context).link);
  return json_response(LinkDetails{target.user, target.needs_code});
}

HttpAnswer use_password_link(RequestContext& context) {
  const auto body = parse_body<LinkPassword>(context);
  // Validate the link first, so that an unauthenticated caller cannot make a worker wait for the node.
  context.users.inspect_link(body.link);
  context.users.use_link(body.link, body.code.value_or(""), body.password, context.request.peer, approval_policy(context));
  return access_response(context);
}

}  // namespace

std::vector<Action> access_actions() {
  using api::type_of;
  const api::TypePtr change = type_of<UserChange>();
  return {
      {"POST", "/v1/people/{name}/invitation", "Add a user who chooses a password through a single-use link", Access::operators,
       type_of<UserRole>(), change, grant_role<AccessChangeKind::invite>},
      {"POST", "/v1/people/{name}/reset", "Create a single-use link with which the user chooses a new password",
       Access::operators, type_of<LoginReset>(), change, reset_login},
      {"POST", "/v1/people/{name}/role", "Change a user's role, and revoke their sessions and tokens", Access::operators,
       type_of<UserRole>(), change, grant_role<AccessChangeKind::change_role>},
      {"POST", "/v1/people/{name}/account", "Choose the account of a login or token that has none", Access::operators,
       type_of<AccountAssignment>(), change, assign_login_account},
      {"DELETE", "/v1/people/{name}", "Remove a user and revoke their sessions and tokens", Access::operators, nullptr, change,
       remove_user},
      {"GET", "/v1/accounts/{account}/login-policy", "Get whether the account requires a second factor",
       Access::operators_and_auditors, nullptr, type_of<LoginPolicy>(), login_policy},
      {"POST", "/v1/accounts/{account}/login-policy", "Set whether the account requires a second factor", Access::operators,
       type_of<LoginPolicy>(), change, set_login_policy},
      {"GET", "/v1/user-requests", "List the changes to users that wait for a second operator", Access::operators_and_auditors,
       nullptr, type_of<UserRequests>(), list_user_requests},
      {"POST", "/v1/user-requests/{id}/approval", "Approve another operator's change to a user", Access::operators, nullptr,
       change, approve_user_request},
      {"DELETE", "/v1/user-requests/{id}", "Reject or withdraw a change to a user", Access::operators, nullptr, change,
       reject_user_request},
      {"POST", "/v1/link", "Check an invitation or reset link without using it", Access::no_login, type_of<LinkSecret>(),
       type_of<LinkDetails>(), inspect_password_link},
      {"POST", "/v1/link/password", "Set a password with an invitation or reset link", Access::no_login, type_of<LinkPassword>(),
       change, use_password_link},
  };
}

}  // namespace tally
