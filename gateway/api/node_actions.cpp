// The node itself: its accounts, its cluster, its strategies.
#include <boost/json.hpp>

#include "gateway/api/action.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct AccountHere {
  AccountId account;
  std::string currency;
  bool connected = false;  // the node answers
  bool caught_up = false;  // all that it has committed is known here
  Offset offset = 0;
  Time at;
};
BOOST_DESCRIBE_STRUCT(AccountHere, (), (account, currency, connected, caught_up, offset, at))

struct AccountsHere {
  std::vector<AccountHere> rows;
};
BOOST_DESCRIBE_STRUCT(AccountsHere, (), (rows))

struct SwitchAsked {
  bool running = false;
};
BOOST_DESCRIBE_STRUCT(SwitchAsked, (), (running))

struct ModelSwitchAsked {
  std::string to;  // off, shadow, live, or back: to the model before
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(ModelSwitchAsked, (), (to, reason))

struct HandOver {
  std::string to;                      // name or id of a node
  std::optional<std::string> account;  // none: all of them
};
BOOST_DESCRIBE_STRUCT(HandOver, (), (to, account))

HttpAnswer accounts(RequestContext& context) {
  AccountsHere here;
  for (const Symbol account : context.mirrors.accounts()) {
    const bool caught_up = context.mirrors.caught_up(account);
    here.rows.push_back(context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      return AccountHere{
          AccountId(account), mirror.books().account.currency, context.mirrors.connected(), caught_up, mirror.offset(),
          mirror.at()};
    }));
  }
  return json_response(here);
}

HttpAnswer cluster(RequestContext& context) {
  try {
    return json_answer(context.mirrors.journal().ask({{"op", "cluster_status"}}));
  } catch (const BadRequest&) {  // it knows no such question: it is alone
    const json::object node = context.mirrors.journal().ask({{"op", "ping"}});
    return json_answer(json::object{{"alone", true}, {"accounts", node.at("accounts")}, {"pid", node.at("pid")}});
  }
}

// Answered when it is asked for: the one who leads hands over as soon as no order is in doubt.
HttpAnswer hand_over(RequestContext& context) {
  const auto wish = parse_body<HandOver>(context);
  return json_answer(
      context.mirrors.journal().ask({{"op", "cluster_transfer"}, {"to", wish.to}, {"all", !wish.account}}, wish.account));
}

HttpAnswer switch_strategy(RequestContext& context) {
  const auto asked = parse_body<SwitchAsked>(context);
  const std::string account(account_in(context).text());
  return json_answer(context.mirrors.journal().ask({{"op", "strategy_switch"},
                                                   {"strategy", context.named.text("strategy")},
                                                   {"to", asked.running ? "on" : "off"},
                                                   {"key", fresh_key().text()},
                                                   {"by", context.who.name}},
                                                  account));
}

HttpAnswer switch_model(RequestContext& context) {
  const auto asked = parse_body<ModelSwitchAsked>(context);
  json::object request{{"op", asked.to == "back" ? "model_rollback" : "model_switch"},
                       {"model", context.named.text("model")},
                       {"to", asked.to},
                       {"key", fresh_key().text()},
                       {"by", context.who.name},
                       {"reason", asked.reason.value_or("")}};
  return json_answer(context.mirrors.journal().ask(request, std::string(account_in(context).text())));
}

HttpAnswer reload_strategies(RequestContext& context) {
  return json_answer(context.mirrors.journal().ask({{"op", "strategy_reload"}}, std::string(account_in(context).text())));
}

}  // namespace

std::vector<Action> node_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"GET", "/v1/accounts", "The accounts of this node", Access::everybody, nullptr, type_of<AccountsHere>(), accounts},
      {"GET", "/v1/cluster", "The nodes, and who leads what", Access::all_seeing, nullptr, any, cluster},
      {"POST", "/v1/cluster/leader", "Let another node lead an account, or all of them", Access::operators, type_of<HandOver>(), any,
       hand_over},
      {"POST", "/v1/accounts/{account}/strategies/{strategy}", "Switch a strategy on or off", Access::operators,
       type_of<SwitchAsked>(), any, switch_strategy},
      {"POST", "/v1/accounts/{account}/strategies", "Read the strategies' files again", Access::operators, nullptr, any,
       reload_strategies},
      {"POST", "/v1/accounts/{account}/models/{model}",
       "Let a model be live, only looked at or off, or go back to the one before", Access::operators, type_of<ModelSwitchAsked>(),
       any, switch_model},
  };
}

}  // namespace tally
