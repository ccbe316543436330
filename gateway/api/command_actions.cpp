// Endpoints that submit commands to an account. They use the same commands, idempotency keys, responses and denials as the CLI.
#include <boost/json.hpp>
#include <thread>

#include "actors/subscription/subscription.hpp"
#include "gateway/api/action.hpp"
#include "gateway/api/command_text.hpp"
#include "node/answers/command_result.hpp"
#include "node/answers/state_after.hpp"
#include "node/core/command_intake.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct CommandTold {
  std::string key;
  Offset offset = 0;
  bool repeated = false;             // the idempotency key was used before, so nothing was applied again
  std::vector<std::string> said;     // sentences that describe the outcome
  std::vector<std::string> remarks;  // warnings and notes
  std::vector<json::value> entries;  // journal entries; for operators and auditors only
};
BOOST_DESCRIBE_STRUCT(CommandTold, (), (key, offset, repeated, said, remarks, entries))

struct ChartSignal {
  std::string token;  // a signal provider's token; charting sites cannot send headers
  std::string product;
  std::string action;              // buy, long, sell, short, flat, close, exit
  std::optional<std::string> key;  // such as the bar's time; default: the direction and the current minute
  std::optional<std::string> stop_loss_ratio;
};
BOOST_DESCRIBE_STRUCT(ChartSignal, (), (token, product, action, key, stop_loss_ratio))

struct DepositAnnounced {
  std::string amount;
};
BOOST_DESCRIBE_STRUCT(DepositAnnounced, (), (amount))

bool is_of(Mirrors& mirrors, Symbol account, SubscriptionId subscription, std::string_view investor) {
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
  else if (const auto* change = std::get_if<ChangeSubscription>(&command))
    own = may_change(who, {Role::investor, change->investor.text()}) &&
          is_of(context.mirrors, account, change->subscription, who.of);
  else if (const auto* signal = std::get_if<SendSignal>(&command))
    own = may_change(who, {Role::provider, signal->source.text()});
  if (!own) throw Forbidden("your role does not permit this command. Ask an operator");
}

// The CLI's outcome text, plus the investor's balance. The mirror lags the node slightly, so this waits up to 500 ms for it.
std::vector<std::string> said_after(Mirrors& mirrors, Symbol account, const Message& command, const CommandAnswer& answer) {
  std::vector<std::string> lines = said_by(command, answer);
  const auto investor = whose_money(command);
  for (int tries = 0; investor && tries < 50; ++tries) {
    const bool there = mirrors.with(account, {}, [&](AccountMirror& mirror) {
      if (mirror.offset() < answer.cascade.back()->offset) return false;
      for (const InvestorStatement& one : mirror.statement().investors)
        if (one.investor == *investor)
          lines.push_back(money_sentence(one, mirror.statement().currency, mirror.statement().minimum_unit));
      return true;
    });
    if (there) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return lines;
}

HttpAnswer submit(const RequestContext& context, Symbol account, const Message& command) {
  refuse_unless_allowed(context, account, command);
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandResult result = submit_once(*node, command, "console:" + context.who.name);
  require_booked(result.answer, command);
  CommandTold response{std::string(key_of(command).text()), result.answer.cascade.front()->offset, result.repeated, {}, {}, {}};
  response.remarks = remarks_on(result.answer);
  if (rights_of(context.who.role).sees == Reach::all) {  // the resulting entries may concern other users
    response.said = said_after(context.mirrors, account, command, result.answer);
    std::size_t events = 0;
    for (const EntryPtr& entry : result.answer.cascade) {
      events += entry->events.size();
      if (events <= 1'000) response.entries.push_back(to_json(*entry, account));
    }
  }
  return tally::json_response(response);
}

HttpAnswer command(RequestContext& context) {
  const Symbol account = account_in(context);
  return submit(context, account, command_in(context.body, context.who.name, context.request.idempotency_key));
}

HttpAnswer any_command(RequestContext& context) {
  if (!context.body.is_object() || !context.body.get_object().contains("account"))
    throw BadRequest("$.account: required field is missing");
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

int direction_of(const std::string& action) {
  for (const char* word : {"buy", "long"})
    if (action == word) return 1;
  for (const char* word : {"sell", "short"})
    if (action == word) return -1;
  for (const char* word : {"flat", "close", "exit"})
    if (action == word) return 0;
  throw BadRequest("$.action: must be buy, long, sell, short, flat, close or exit");
}

// Webhook for charting sites, which cannot set headers and so send the token in the body. Without a key, a repeat within the
// same clock minute counts once.
HttpAnswer chart_signal(RequestContext& context) {
  const auto alert = parse_body<ChartSignal>(context);
  const auto who = context.people.by_token(alert.token);
  if (!who) throw NotLetIn("the token is invalid or has expired. Create a new one with `tally user token`");
  if (who->role != Role::provider) throw Forbidden("a webhook requires a token with the role provider");
  const int direction = direction_of(alert.action);
  const std::int64_t minute =
      std::chrono::duration_cast<std::chrono::minutes>(std::chrono::system_clock::now().time_since_epoch()).count();
  json::object body{{"message", "SendSignal"},
                    {"source", who->of},
                    {"product", alert.product},
                    {"direction", direction},
                    {"key", alert.key ? *alert.key : "hook-" + std::to_string(direction) + '-' + std::to_string(minute)}};
  if (alert.stop_loss_ratio) body["stop_loss_ratio"] = *alert.stop_loss_ratio;
  const Symbol account = account_in(context);
  RequestContext inner{context.request, context.body,   context.named, *who,
                       context.mirrors, context.people, context.data,  context.runs};
  return submit(inner, account, command_in(std::move(body), who->name, ""));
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
    if (Money::parse(announced.amount) <= Money{}) throw BadRequest("$.amount: must be greater than 0");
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
      {"POST", "/v1/hooks/{account}", "Send a signal by webhook, with a signal provider's token in the body", Access::anybody,
       type_of<ChartSignal>(), type_of<CommandTold>(), chart_signal},
  };
}

}  // namespace tally
