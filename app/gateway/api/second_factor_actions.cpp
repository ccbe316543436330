// Endpoints with which users manage their own second factor.
#include "app/gateway/api/identity_actions.hpp"
#include "app/gateway/users/totp.hpp"
#include "node/storage/users/user_sync.hpp"

namespace tally {
namespace {

struct TotpKey {
  std::string key;
  std::string uri;
};
BOOST_DESCRIBE_STRUCT(TotpKey, (), (key, uri))

struct NewSecondFactor {
  std::string password;
  std::string key;
  std::string code;                         // a TOTP code for the new key
  std::optional<std::string> current_code;  // a code for the second factor that is being replaced
};
BOOST_DESCRIBE_STRUCT(NewSecondFactor, (), (password, key, code, current_code))

struct RecoveryCodes {
  std::vector<std::string> recovery_codes;
  std::vector<std::string> pending_nodes;
};
BOOST_DESCRIBE_STRUCT(RecoveryCodes, (), (recovery_codes, pending_nodes))

struct SecondFactorRemoval {
  std::string password;
  std::string current_code;
};
BOOST_DESCRIBE_STRUCT(SecondFactorRemoval, (), (password, current_code))

HttpAnswer create_totp_key(RequestContext& context) {
  const std::string key = fresh_totp_key();
  return json_response(TotpKey{key, totp_uri(key, context.who.name)});
}

HttpAnswer set_up_second_factor(RequestContext& context) {
  const auto body = parse_body<NewSecondFactor>(context);
  const Users::Reauthentication proof{body.password, body.current_code.value_or(""), context.request.peer};
  std::vector<std::string> codes = context.users.enable_second_factor(context.who, proof, body.key, body.code);
  return json_response(RecoveryCodes{std::move(codes), sync_user_log(context.data)});
}

HttpAnswer turn_off_second_factor(RequestContext& context) {
  const auto body = parse_body<SecondFactorRemoval>(context);
  context.users.disable_second_factor(context.who, {body.password, body.current_code, context.request.peer});
  return json_response(UserChange{sync_user_log(context.data)});
}

}  // namespace

std::vector<Action> second_factor_actions() {
  using api::type_of;
  return {
      {"POST", "/v1/second-factor/key", "Generate a key for an authenticator app. Nothing is stored yet", Access::any_user,
       nullptr, type_of<TotpKey>(), create_totp_key},
      {"POST", "/v1/second-factor", "Set up or replace your second factor (the recovery codes are returned only once)",
       Access::any_user, type_of<NewSecondFactor>(), type_of<RecoveryCodes>(), set_up_second_factor},
      {"POST", "/v1/second-factor/removal", "Turn off your second factor", Access::any_user, type_of<SecondFactorRemoval>(),
       type_of<UserChange>(), turn_off_second_factor},
  };
}

}  // namespace tally
