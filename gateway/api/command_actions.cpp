// Endpoints that submit commands to an account. They use the same commands, idempotency keys, responses and denials as the CLI.
#include <boost/json.hpp>

#include "actors/subscription/subscription.hpp"
#include "gateway/api/command_response.hpp"
#include "gateway/api/command_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct DepositAnnounced {
  std::string amount;
};
BOOST_DESCRIBE_STRUCT(DepositAnnounced, (), (amount))

bool is_of(Mirrors& mirrors, Symbol account, SubscriptionId subscription, std::string_view investor) {
  mirrors.require_loaded(account);
  return mirrors.with(account, {}, [&](AccountMirror& mirror) {
    return mirror.states().state<Subscription>(subscription.symbol()).investor.text() == investor;
  });
}

// Investors may withdraw and change their own terms. Providers may send signals for their own source. Operators may do anything.
void refuse_unless_allowed(const RequestContext& context, Symbol account, const Message& command) {
  const Principal& who = context.who;
  if (rights_of(who.role).changes == Reach::all) return;
  bool own = false;
  if (const auto* withdrawal = std::get_if<WithdrawFunds>(&command))
    own = may_change(who, {Role::investor, withdrawal->investor.text()});
  else if (const auto* cancellation = std::get_if<CancelWithdrawal>(&command))
    own = may_change(who, {Role::investor, cancellation->investor.text()});
  else if (const auto* change = std::get_if<ChangeSubscription>(&command))
    own = may_change(who, {Role::investor, change->investor.text()}) &&
          is_of(context.mirrors, account, change->subscription, who.of);
  else if (const auto* signal = std::get_if<SendSignal>(&command))
    own = may_change(who, {Role::provider, signal->source.text()});
  if (!own) throw Forbidden("your role does not permit this command. Ask an operator to send the command for you");
}

HttpAnswer submit(const RequestContext& context, Symbol account, Message command) {
  refuse_unless_allowed(context, account, command);
  // Ceilings bind everyone but operators, whatever the request claims.
  if (auto* change = std::get_if<ChangeSubscription>(&command); change && rights_of(context.who.role).changes != Reach::all)
    change->by_investor = true;
  return json_response(submit_command(context, account, command));
}

HttpAnswer command(RequestContext& context) {
  const Symbol account = account_in(context);
  return submit(context, account, command_in(context.body, context.who.name, context.request.idempotency_key));
}

HttpAnswer any_command(RequestContext& context) {
  if (!context.body.is_object() || !context.body.get_object().contains("account"))
    throw BadRequest("$.account: required field is missing. GET /v1/accounts lists the accounts");
  json::object body = context.body.get_object();
  Named named;
  named.set("account", std::string(body.at("account").is_string() ? std::string_view(body.at("account").get_string()) : ""));
  body.erase("account");
  const json::value command_body(std::move(body));
  RequestContext inner{context.request, command_body,   named,        context.who,
                       context.mirrors, context.people, context.data, context.runs};
  return command(inner);
}

HttpAnswer signal(RequestContext& context) {
  json::object body = context.body.is_object() ? context.body.get_object() : json::object();
  body["message"] = "SendSignal";
  if (context.who.role == Role::provider && !body.contains("source")) body["source"] = context.who.of;
  const Symbol account = account_in(context);
  return submit(context, account, command_in(std::move(body), context.who.name, context.request.idempotency_key));
}

// Only raises an alert. The funds are credited when an operator records the deposit.
HttpAnswer announce_deposit(RequestContext& context) {
  if (context.who.role != Role::investor)
    throw Forbidden(
        "only an investor can announce a deposit. As an operator, record it with `tally investor deposit` or the DepositFunds "
        "command");
  const auto announced = parse_body<DepositAnnounced>(context);
  const Symbol account = account_in(context);
  try {
    if (Money::parse(announced.amount) <= Money{}) throw BadRequest("$.amount: the deposit must be greater than 0");
  } catch (const DecimalError& error) {
    throw BadRequest(std::string("$.amount: ") + error.what());
  }
  context.mirrors.journal().ask({{"op", "note"},
                                 {"rule", "DEPOSIT_ANNOUNCED"},
                                 {"severity", "info"},
                                 {"subject", context.who.of},
                                 {"text", "Investor " + context.who.of + " announced a deposit of " + announced.amount +
                                              ". When the funds arrive, record it with tally investor deposit."}},
                                std::string(account.text()));
  return json_answer(json::object{});
}

}  // namespace

std::vector<Action> command_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"POST", "/v1/accounts/{account}/commands", "Submit a command (see `tally schema NAME` for its fields)", Access::some, any,
       type_of<CommandTold>(), command},
      {"POST", "/v1/commands", "Submit a command, with the account named in the body", Access::some, any, type_of<CommandTold>(),
       any_command},
      {"POST", "/v1/accounts/{account}/signals", "Send a signal (the body has the fields of SendSignal)", Access::some, any,
       type_of<CommandTold>(), signal},
      {"POST", "/v1/accounts/{account}/deposits", "Announce a deposit to the operators (investors only)", Access::some,
       type_of<DepositAnnounced>(), nullptr, announce_deposit},
  };
}

}  // namespace tally
