// Endpoints for logging in and for managing users, passwords and API tokens.
#include "app/gateway/api/identity_actions.hpp"
#include "app/gateway/api/user_policy.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/api/session_cookie.hpp"
#include "node/storage/users/user_sync.hpp"

namespace tally {
namespace {

struct Login {
  std::string name;
  std::string password;
  std::optional<std::string> code;  // from the authenticator app, or a recovery code
};
BOOST_DESCRIBE_STRUCT(Login, (), (name, password, code))

struct FirstLogin {
  std::string token;
  std::string name;
  std::string password;
};
BOOST_DESCRIBE_STRUCT(FirstLogin, (), (token, name, password))

struct NewPassword {
  std::string old;
  std::string fresh;
  std::optional<bool> revoke_tokens;
};
BOOST_DESCRIBE_STRUCT(NewPassword, (), (old, fresh, revoke_tokens))

struct Me {
  std::string name;
  std::string role;
  std::string of;  // the investor or signal source that the user represents
  Time expires;
  std::string account;                         // an investor's or provider's account. Empty until an operator has chosen it.
  bool needs_second_factor = false;            // the session can do nothing else until one is set up
  std::optional<std::string> public_origin{};  // for links and webhooks
};
BOOST_DESCRIBE_STRUCT(Me, (), (name, role, of, expires, account, needs_second_factor, public_origin))

struct TokenRow {
  std::string id;
  std::string what;  // the description
  std::string role;
  std::string of;
  Time made;
  Time expires;
  std::string parent;  // the id of the token that created this one, or empty
  std::string account;
};
BOOST_DESCRIBE_STRUCT(TokenRow, (), (id, what, role, of, made, expires, parent, account))

struct PersonRow {
  std::string name;
  std::string role;
  std::string of;
  bool password = false;
  Time since;
  std::optional<Time> last_login;
  std::vector<TokenRow> tokens;
  std::string account{};
  bool second_factor = false;
  std::int32_t recovery_codes = 0;     // the number of unused codes
  std::optional<Time> link_expires{};  // the expiry of an unused invitation or reset link
};
BOOST_DESCRIBE_STRUCT(PersonRow, (),
                      (name, role, of, password, since, last_login, tokens, account, second_factor, recovery_codes, link_expires))

struct PeopleRow {
  std::vector<PersonRow> rows;
};
BOOST_DESCRIBE_STRUCT(PeopleRow, (), (rows))

struct NewPerson {
  std::string name;
  std::string role;
  std::optional<std::string> of;
  std::optional<std::string> password;  // without one, the user can only use API tokens
  std::optional<std::string> account;
};
BOOST_DESCRIBE_STRUCT(NewPerson, (), (name, role, of, password, account))

// The request to create an API token.
struct TokenAsked {
  std::string what;  // the description
  std::optional<std::int32_t> days;
  std::optional<std::string> role;
  std::optional<std::string> of;
  std::optional<std::string> account;
  std::optional<std::string> password;  // the caller's password, for reauthentication. The console always sends it.
};
BOOST_DESCRIBE_STRUCT(TokenAsked, (), (what, days, role, of, account, password))

struct TokenMade {
  std::string secret;  // returned only once
  TokenRow token;
  std::vector<std::string> pending_nodes;
};
BOOST_DESCRIBE_STRUCT(TokenMade, (), (secret, token, pending_nodes))

HttpAnswer replicated_change(const RequestContext& context, int status = 200) {
  return json_response(UserChange{sync_user_log(context.data)}, status);
}

Me me_of(const Principal& who, const HttpRequest& request) {
  return {who.name,
          std::string(text_of(who.role)),
          who.of,
          who.expires,
          who.account,
          who.needs_second_factor,
          request.public_origin.empty() ? std::nullopt : std::optional(request.public_origin)};
}

TokenRow row_of(const Users::Token& token) {
  return {token.id,     token.what,   std::string(text_of(token.role)), token.of, token.made, token.expires,
          token.parent, token.account};
}

// Behind a TLS proxy the request itself is unencrypted. The router has checked its Origin header.
bool browser_uses_tls(const HttpRequest& request) { return request.secure || request.origin.starts_with("https://"); }

// A restricted token acts in its role only. It does not act as the user who owns it, whose rights are greater.
void refuse_restricted_token(const Principal& who, const std::string& request) {
  if (who.restricted)
    throw Forbidden("a token that is restricted to the role " + std::string(text_of(who.role)) + " cannot " + request +
                    ". Log in with your password instead");
}

HttpAnswer session_start_response(const RequestContext& context, const Users::LoginResult& session) {
  HttpAnswer answer = json_response(me_of(session.who, context.request));
  answer.headers.emplace_back("Set-Cookie", session_cookie(session.cookie, browser_uses_tls(context.request)));
  return answer;
}

HttpAnswer log_in(RequestContext& context) {
  const auto login = parse_body<Login>(context);
  return session_start_response(context,
                                context.users.log_in(login.name, login.password, context.request.peer, login.code.value_or("")));
}

HttpAnswer create_first_operator(RequestContext& context) {
  if (context.request.is_forwarded)
    throw Denied(
        "the first operator cannot be created through a proxy. Open the setup link on the machine that runs the console");
  const auto login = parse_body<FirstLogin>(context);
  return session_start_response(context, context.users.first(login.token, login.name, login.password, context.request.peer));
}

HttpAnswer log_out(RequestContext& context) {
  context.users.log_out(context.who, context.request.peer);
  HttpAnswer answer = json_answer(boost::json::object{});
  answer.headers.emplace_back("Set-Cookie", session_cookie("", browser_uses_tls(context.request)));
  return answer;
}

HttpAnswer change_password(RequestContext& context) {
  refuse_restricted_token(context.who, "change a password");
  const auto change = parse_body<NewPassword>(context);
  context.users.change_password(context.who, change.old, change.fresh, context.request.peer);
  if (change.revoke_tokens.value_or(false)) context.users.revoke_all_tokens(context.who.name, context.who.name);
  return replicated_change(context);
}

// Investors and providers see only their own user and tokens. A token that is restricted to such a role sees only itself.
HttpAnswer list_visible_users(RequestContext& context) {
  const Principal& who = context.who;
  const bool all = sees_everything(who);
  PeopleRow list;
  for (const Users::User& one : context.users.list()) {
    if (!all && one.name != who.name) continue;
    PersonRow row{one.name, std::string(text_of(one.role)), one.of, one.password, one.since, one.last_login, {}, one.account};
    row.second_factor = one.second_factor;
    row.recovery_codes = static_cast<std::int32_t>(one.recovery_codes);
    row.link_expires = one.link_expires;
    const bool token_only = !all && who.restricted;
    if (token_only) row = {who.name, std::string(text_of(who.role)), who.of, false, one.since, {}, {}, who.account};
    for (const Users::Token& token : one.tokens)
      if (!token_only || token.id == who.session) row.tokens.push_back(row_of(token));
    list.rows.push_back(std::move(row));
  }
  return json_response(list);
}

void refuse_second_identity(const RequestContext& context, Role role, const std::string& remedy) {
  if (can_move_money(role) && approval_policy(context).required())
    throw Forbidden("an account requires a second approval, so you cannot hold a login of another operator or an investor. " +
                    remedy);
}

HttpAnswer add_user_response(RequestContext& context) {
  const auto person = parse_body<NewPerson>(context);
  const Role role = role_named(person.role);
  const std::string of = person.of.value_or("");
  refuse_second_identity(context, role, "Invite the user instead");
  context.users.add(person.name, role, of, person.password ? std::optional<std::string_view>(*person.password) : std::nullopt,
                    requester_of(context), account_for_login(context, role, of, person.account));
  return replicated_change(context, 201);
}

// Operators manage any user's tokens. Other users manage only their own.
void require_own_tokens(const RequestContext& context) {
  if (context.who.role != Role::operator_ && context.named.text("name") != context.who.name)
    throw Forbidden("you cannot manage another user's tokens. Ask an operator to create or revoke the token");
}

HttpAnswer make_token(RequestContext& context) {
  require_own_tokens(context);
  refuse_restricted_token(context.who, "create tokens");
  const auto body = parse_body<TokenAsked>(context);
  if (body.password) context.users.confirm_password(context.who, *body.password, context.request.peer);
  Users::TokenRequest token_request{body.what, body.days.value_or(90), {}, body.of.value_or("")};
  if (body.role) token_request.role = role_named(*body.role);
  const Users::Directory users = context.users.directory();
  const StoredUser& owner = existing_user(*users, context.named.text("name"));
  token_request.account = token_request.role && owner.role == Role::operator_
                              ? account_for_login(context, *token_request.role, token_request.of, body.account)
                              : body.account.value_or("");
  if (!token_request.role && token_request.of.empty()) {  // pinned, so that a concurrent promotion cannot pass the check below
    token_request.role = owner.role;
    token_request.of = owner.of;
  }
  if (owner.name != context.who.name)
    refuse_second_identity(context, token_request.role.value_or(owner.role), "Ask the user to create the token");
  const Users::CreatedToken made = context.users.make_token(context.named.text("name"), token_request, requester_of(context));
  return json_response(TokenMade{made.secret, row_of(made.token), sync_user_log(context.data)}, 201);
}

HttpAnswer revoke_token(RequestContext& context) {
  require_own_tokens(context);
  if (context.named.text("id") != context.who.session) refuse_restricted_token(context.who, "revoke other tokens");
  context.users.revoke_token(context.named.text("name"), context.named.text("id"), requester_of(context));
  return replicated_change(context);
}

}  // namespace

std::vector<Action> user_actions() {
  using api::type_of;
  const api::TypePtr change = type_of<UserChange>();
  std::vector<Action> all{
      {"POST", "/v1/login", "Log in with a username, a password and any second factor", Access::no_login, type_of<Login>(),
       type_of<Me>(), log_in},
      {"POST", "/v1/first", "Create the first operator, using the setup token printed at startup", Access::no_login,
       type_of<FirstLogin>(), type_of<Me>(), create_first_operator},
      {"POST", "/v1/logout", "Log out of the current session", Access::any_user, nullptr, nullptr, log_out},
      {"POST", "/v1/password", "Change your password", Access::any_user, type_of<NewPassword>(), change, change_password},
      {"GET", "/v1/me", "Get the current user", Access::any_user, nullptr, type_of<Me>(),
       [](RequestContext& context) { return json_response(me_of(context.who, context.request)); }},
      {"GET", "/v1/people", "List users (investors and providers see only themselves)", Access::any_user, nullptr,
       type_of<PeopleRow>(), list_visible_users},
      {"POST", "/v1/people", "Add a user", Access::operators, type_of<NewPerson>(), change, add_user_response, {}, false, 201},
      {"POST",
       "/v1/people/{name}/tokens",
       "Create an API token (the secret is returned only once)",
       Access::operators_and_owners,
       type_of<TokenAsked>(),
       type_of<TokenMade>(),
       make_token,
       {},
       false,
       201},
      {"DELETE", "/v1/people/{name}/tokens/{id}", "Revoke an API token and the tokens that were created with it",
       Access::operators_and_owners, nullptr, change, revoke_token},
  };
  for (const auto section : {access_actions, second_factor_actions}) std::ranges::move(section(), std::back_inserter(all));
  return all;
}

}  // namespace tally
