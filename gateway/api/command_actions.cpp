// Everything that can be told to an account, by whoever may: the same commands, keys, answers and refusals as of the command
// line.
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
  bool repeated = false;             // it was answered before under its key: nothing was done again
  std::vector<std::string> said;     // what is so now
  std::vector<std::string> remarks;  // what a person may overlook
  std::vector<json::value> entries;  // of the journal; for those who see all
};
BOOST_DESCRIBE_STRUCT(CommandTold, (), (key, offset, repeated, said, remarks, entries))

struct ChartSignal {
  std::string token;  // of a signal provider; charts cannot send headers
  std::string product;
  std::string action;              // buy, long, sell, short, flat, close, exit
  std::optional<std::string> key;  // e.g. the bar's time; none: product, action and the minute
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

// Investors withdraw and change their own terms; providers send signals of their own source. The rest is for operators.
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
  if (!own) throw Forbidden("this is not yours to do: ask an operator");
}

// As on the command line, with what somebody has now out of the mirror: it is there a moment after the node has answered.
std::vector<std::string> said_after(Mirrors& mirrors, Symbol account, const Message& command, const CommandAnswer& answer) {
  std::vector<std::string> lines = said_by(command, answer);
  const auto investor = whose_money(command);
  for (int tries = 0; investor && tries < 50; ++tries) {
    const bool there = mirrors.with(account, {}, [&](AccountMirror& mirror) {
      if (mirror.offset() < answer.cascade.back()->offset) return false;
      for (const InvestorStatement& one : mirror.statement().investors)
        if (one.investor == *investor) lines.push_back(money_sentence(one, mirror.statement().currency));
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
  CommandTold told{std::string(key_of(command).text()), result.answer.cascade.front()->offset, result.repeated, {}, {}, {}};
  told.remarks = remarks_on(result.answer);
  if (rights_of(context.who.role).sees == Reach::all) {  // what follows of it may be about others
    told.said = said_after(context.mirrors, account, command, result.answer);
    std::size_t events = 0;
    for (const EntryPtr& entry : result.answer.cascade) {
      events += entry->events.size();
      if (events <= 1'000) told.entries.push_back(to_json(*entry, account));
    }
  }
  return tally::json_response(told);
}

HttpAnswer command(RequestContext& context) {
  const Symbol account = account_in(context);
  return submit(context, account, command_in(context.body, context.who.name, context.request.idempotency_key));
}

HttpAnswer any_command(RequestContext& context) {
  if (!context.body.is_object() || !context.body.get_object().contains("account")) throw BadRequest("$.account: missing");
  json::object body = context.body.get_object();
  Named named;
  named.set("account", std::string(body.at("account").is_string() ? std::string_view(body.at("account").get_string()) : ""));
  body.erase("account");
  const json::value command_body(std::move(body));
  RequestContext inner{context.request, command_body, named, context.who, context.mirrors, context.people, context.data, context.runs};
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
  throw BadRequest("$.action: buy, long, sell, short, flat, close or exit");
}

// Charting sites send a text and cannot set headers: the token stands in it. Sent twice within a minute it counts once.
HttpAnswer chart_signal(RequestContext& context) {
  const auto said = parse_body<ChartSignal>(context);
  const auto who = context.people.by_token(said.token);
  if (!who) throw NotLetIn("the token is not known, or its time is over");
  if (who->role != Role::provider) throw Forbidden("a webhook wants the token of a signal provider");
  const int direction = direction_of(said.action);
  const std::int64_t minute =
      std::chrono::duration_cast<std::chrono::minutes>(std::chrono::system_clock::now().time_since_epoch()).count();
  json::object body{{"message", "SendSignal"},
                    {"source", who->of},
                    {"product", said.product},
                    {"direction", direction},
                    {"key", said.key ? *said.key : "hook-" + std::to_string(direction) + '-' + std::to_string(minute)}};
  if (said.stop_loss_ratio) body["stop_loss_ratio"] = *said.stop_loss_ratio;
  const Symbol account = account_in(context);
  RequestContext inner{context.request, context.body, context.named, *who, context.mirrors, context.people, context.data, context.runs};
  return submit(inner, account, command_in(std::move(body), who->name, ""));
}

// It is money when an operator has seen it arrive and books it.
HttpAnswer announce_deposit(RequestContext& context) {
  if (context.who.role != Role::investor) throw Forbidden("an investor announces a deposit; an operator books it");
  const auto announced = parse_body<DepositAnnounced>(context);
  const Symbol account = account_in(context);
  try {
    if (Money::parse(announced.amount) <= Money{}) throw BadRequest("$.amount: more than 0");
  } catch (const DecimalError& error) {
    throw BadRequest(std::string("$.amount: ") + error.what());
  }
  context.mirrors.journal().ask(
      {{"op", "note"},
       {"rule", "DEPOSIT_ANNOUNCED"},
       {"severity", "info"},
       {"subject", context.who.of},
       {"text", context.who.of + " says that " + announced.amount + " is on its way: book it when it has arrived (DepositFunds)"}},
      std::string(account.text()));
  return json_answer(json::object{});
}

}  // namespace

std::vector<Action> command_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"POST", "/v1/accounts/{account}/commands", "Hand in any command, as `tally schema NAME` describes it", Access::some, any,
       type_of<CommandTold>(), command},
      {"POST", "/v1/commands", "The same, with the account in the body", Access::some, any, type_of<CommandTold>(), any_command},
      {"POST", "/v1/accounts/{account}/signals", "Send a signal: the fields of SendSignal", Access::some, any,
       type_of<CommandTold>(), signal},
      {"POST", "/v1/accounts/{account}/deposits", "An investor says that money is on its way", Access::some,
       type_of<DepositAnnounced>(), nullptr, announce_deposit},
      {"POST", "/v1/hooks/{account}", "A signal as charting sites send it, with a provider's token in the body", Access::anybody,
       type_of<ChartSignal>(), type_of<CommandTold>(), chart_signal},
  };
}

}  // namespace tally
