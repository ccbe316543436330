// The node itself: its accounts, its cluster, its strategies.
#include <boost/json.hpp>

#include "gateway/door/action.hpp"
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

HttpAnswer accounts(Asking& asking) {
  AccountsHere here;
  for (const Symbol account : asking.mirrors.accounts()) {
    const bool caught_up = asking.mirrors.caught_up(account);
    here.rows.push_back(asking.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      return AccountHere{
          AccountId(account), mirror.books().account.currency, asking.mirrors.connected(), caught_up, mirror.offset(),
          mirror.at()};
    }));
  }
  return told(here);
}

HttpAnswer cluster(Asking& asking) {
  try {
    return json_answer(asking.mirrors.journal().ask({{"op", "cluster_status"}}));
  } catch (const BadRequest&) {  // it knows no such question: it is alone
    const json::object node = asking.mirrors.journal().ask({{"op", "ping"}});
    return json_answer(json::object{{"alone", true}, {"accounts", node.at("accounts")}, {"pid", node.at("pid")}});
  }
}

// Answered when it is asked for: the one who leads hands over as soon as no order is in doubt.
HttpAnswer hand_over(Asking& asking) {
  const auto wish = taken<HandOver>(asking);
  return json_answer(
      asking.mirrors.journal().ask({{"op", "cluster_transfer"}, {"to", wish.to}, {"all", !wish.account}}, wish.account));
}

HttpAnswer switch_strategy(Asking& asking) {
  const auto asked = taken<SwitchAsked>(asking);
  const std::string account(account_in(asking).text());
  return json_answer(asking.mirrors.journal().ask({{"op", "strategy_switch"},
                                                   {"strategy", asking.named.text("strategy")},
                                                   {"to", asked.running ? "on" : "off"},
                                                   {"key", fresh_key().text()},
                                                   {"by", asking.who.name}},
                                                  account));
}

HttpAnswer switch_model(Asking& asking) {
  const auto asked = taken<ModelSwitchAsked>(asking);
  json::object request{{"op", asked.to == "back" ? "model_rollback" : "model_switch"},
                       {"model", asking.named.text("model")},
                       {"to", asked.to},
                       {"key", fresh_key().text()},
                       {"by", asking.who.name},
                       {"reason", asked.reason.value_or("")}};
  return json_answer(asking.mirrors.journal().ask(request, std::string(account_in(asking).text())));
}

HttpAnswer reload_strategies(Asking& asking) {
  return json_answer(asking.mirrors.journal().ask({{"op", "strategy_reload"}}, std::string(account_in(asking).text())));
}

}  // namespace

std::vector<Action> node_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"GET", "/v1/accounts", "The accounts of this node", For::everybody, nullptr, type_of<AccountsHere>(), accounts},
      {"GET", "/v1/cluster", "The nodes, and who leads what", For::all_seeing, nullptr, any, cluster},
      {"POST", "/v1/cluster/leader", "Let another node lead an account, or all of them", For::operators, type_of<HandOver>(), any,
       hand_over},
      {"POST", "/v1/accounts/{account}/strategies/{strategy}", "Switch a strategy on or off", For::operators,
       type_of<SwitchAsked>(), any, switch_strategy},
      {"POST", "/v1/accounts/{account}/strategies", "Read the strategies' files again", For::operators, nullptr, any,
       reload_strategies},
      {"POST", "/v1/accounts/{account}/models/{model}",
       "Let a model be live, only looked at or off, or go back to the one before", For::operators, type_of<ModelSwitchAsked>(),
       any, switch_model},
  };
}

}  // namespace tally
