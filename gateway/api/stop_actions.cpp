// Stop, close everything, and open again.
#include <boost/json.hpp>
#include <thread>

#include "actors/risk_authority/scopes.hpp"
#include "actors/subscription/subscription.hpp"
#include "gateway/api/action.hpp"
#include "node/answers/command_result.hpp"
#include "node/answers/stopping.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds patience{2'500};  // then the answer says what still works; the node goes on
constexpr std::chrono::milliseconds look_again{15};

struct ScopeAsked {
  std::string kind;  // account, source, investor, subscription
  std::optional<std::string> name;
};
BOOST_DESCRIBE_STRUCT(ScopeAsked, (), (kind, name))

struct StopAsked {
  std::optional<ScopeAsked> scope;  // none: the account
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(StopAsked, (), (scope, reason))

struct FlattenAsked {
  bool confirm = false;  // true: it closes at the market
  std::optional<ScopeAsked> scope;
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(FlattenAsked, (), (confirm, scope, reason))

struct RearmAsked {
  std::string reason;
  std::optional<ScopeAsked> scope;
};
BOOST_DESCRIBE_STRUCT(RearmAsked, (), (reason, scope))

struct StoppedRow {
  ClientOrderId order;
  ProductId product;
  Side side = Side::buy;
  Quantity quantity;
  Quantity filled;
  std::string now;  // cancelled, filled, rejected, still works
};
BOOST_DESCRIBE_STRUCT(StoppedRow, (), (order, product, side, quantity, filled, now))

struct StopTold {
  std::string key;
  std::string scope;
  std::string note;
  std::uint32_t working = 0;
  std::vector<StoppedRow> orders;
  std::vector<std::string> remarks;
};
BOOST_DESCRIBE_STRUCT(StopTold, (), (key, scope, note, working, orders, remarks))

struct ClosedRow {
  SubscriptionId subscription;
  ProductId product;
  Quantity held;
  Quantity left;
};
BOOST_DESCRIBE_STRUCT(ClosedRow, (), (subscription, product, held, left))

struct FlattenTold {
  std::string key;
  std::string scope;
  std::vector<ClosedRow> positions;
  std::vector<std::string> remarks;
};
BOOST_DESCRIBE_STRUCT(FlattenTold, (), (key, scope, positions, remarks))

struct RearmTold {
  std::string scope;
  std::vector<std::string> remarks;
};
BOOST_DESCRIBE_STRUCT(RearmTold, (), (scope, remarks))

TradingScope scope_in(const std::optional<ScopeAsked>& asked) {
  if (!asked || asked->kind == "account") return {};
  TradingScope scope;
  bool known = false;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<ScopeKind>>([&](auto e) {
    if (asked->kind == e.name) scope.kind = e.value, known = true;
  });
  if (!known) throw BadRequest("$.scope.kind: account, source, investor or subscription");
  if (!asked->name || asked->name->empty()) throw BadRequest("$.scope.name: missing");
  scope.name = Symbol(*asked->name);
  return scope;
}

// Waits until the mirror has that entry, then calls `look(mirror)` again and again until it says true or patience is over.
template <class Look>
void watch(Mirrors& mirrors, Symbol account, Offset from, Look look) {
  const auto until = std::chrono::steady_clock::now() + patience;
  for (bool over = false; !over && std::chrono::steady_clock::now() < until;) {
    over = mirrors.with(account, {}, [&](AccountMirror& mirror) { return mirror.offset() >= from && look(mirror); });
    if (!over) std::this_thread::sleep_for(look_again);
  }
}

void follow(StoppedOrders& orders, const AccountMirror& mirror) {
  mirror.orders().for_each([&](const OrderView& view) {
    const auto order = orders.find(view.order);
    if (order == orders.end()) return;
    order->second.filled = view.cumulative;
    if (!is_open(view)) order->second.outcome = view.status == "canceled" ? "cancelled" : view.status;
  });
}

OperatorId operator_in(const RequestContext& context) { return OperatorId(context.who.name); }

IdempotencyKey key_in(const RequestContext& context) {
  return context.request.idempotency_key.empty() ? fresh_key() : IdempotencyKey(context.request.idempotency_key);
}

HttpAnswer stop(RequestContext& context) {
  const Symbol account = account_in(context);
  const auto asked = parse_body<StopAsked>(context);
  const HaltTrading halt{key_in(context), operator_in(context), asked.reason.value_or("stop"), scope_in(asked.scope)};
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer answer = node->submit(halt, "console:" + context.who.name);
  Stopped stopped = told_of(halt, answer);
  bool found = false;
  watch(context.mirrors, account, answer.cascade.back()->offset, [&](AccountMirror& mirror) {
    if (!std::exchange(found, true)) find_orders(stopped, mirror.states(), account, answer);
    follow(stopped.orders, mirror);
    return std::ranges::none_of(stopped.orders, [](const auto& order) { return order.second.outcome.empty(); });
  });
  if (!found) throw OutcomeUnknown("openings are halted; which orders still work is not known yet: look at the orders");
  StopTold told{std::string(halt.key.text()), text_of(halt.scope), stopped.note, 0, {}, stopped.remarks};
  for (const auto& [id, order] : stopped.orders) {
    told.working += order.outcome.empty() ? 1 : 0;
    told.orders.push_back(
        {id, order.product, order.side, order.quantity, order.filled, order.outcome.empty() ? "still works" : order.outcome});
  }
  return tally::json_response(told);
}

HttpAnswer flatten(RequestContext& context) {
  const Symbol account = account_in(context);
  const auto asked = parse_body<FlattenAsked>(context);
  if (!asked.confirm) throw BadRequest("$.confirm: this closes positions at the market: say true");
  const FlattenPositions command{key_in(context), operator_in(context), asked.reason.value_or("flatten"), scope_in(asked.scope)};
  ClosedPositions held = context.mirrors.with(
      account, {}, [&](AccountMirror& mirror) { return positions_held(mirror.states(), account, command.scope); });
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer answer = node->submit(command, "console:" + context.who.name);
  Flattened flattened = told_of(std::move(held), answer);
  watch(context.mirrors, account, answer.cascade.back()->offset, [&](AccountMirror& mirror) {
    bool over = true;
    for (auto& [id, position] : flattened.positions) {
      position.left = mirror.states().state<Subscription>(id.symbol()).position;
      over = over && position.left == Quantity{};
    }
    return over;
  });
  FlattenTold told{std::string(command.key.text()), text_of(command.scope), {}, flattened.remarks};
  for (const auto& [id, position] : flattened.positions)
    told.positions.push_back({id, position.product, position.held, position.left});
  return tally::json_response(told);
}

// Both steps in one: the person has seen what is halted, and said why it may open again.
HttpAnswer rearm(RequestContext& context) {
  const Symbol account = account_in(context);
  const auto asked = parse_body<RearmAsked>(context);
  if (asked.reason.empty()) throw BadRequest("$.reason: why may openings pass again?");
  const RequestRearm request{key_in(context), operator_in(context), asked.reason, scope_in(asked.scope)};
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer first = node->submit(request, "console:" + context.who.name);
  require_booked(first, request);
  std::uint64_t number = 0;
  for (const EntryPtr& entry : first.cascade)
    for (const Event& event : entry->events)
      if (const auto* requested = std::get_if<RearmRequested>(&event.body)) number = requested->request;
  if (number == 0) return tally::json_response(RearmTold{text_of(request.scope), {"its key was answered before: nothing was done again"}});
  const ConfirmRearm confirm{fresh_key(), operator_in(context), number};
  const CommandAnswer second = node->submit(confirm, "console:" + context.who.name);
  require_booked(second, confirm);
  return tally::json_response(RearmTold{text_of(request.scope), remarks_on(second)});
}

}  // namespace

std::vector<Action> stop_actions() {
  using api::type_of;
  return {
      {"POST", "/v1/accounts/{account}/stop", "Stop now: nothing opens any more, and opening orders that work are cancelled",
       Access::operators, type_of<StopAsked>(), type_of<StopTold>(), stop},
      {"POST", "/v1/accounts/{account}/flatten", "Close positions at the market", Access::operators, type_of<FlattenAsked>(),
       type_of<FlattenTold>(), flatten},
      {"POST", "/v1/accounts/{account}/rearm", "Let openings pass again", Access::operators, type_of<RearmAsked>(),
       type_of<RearmTold>(), rearm},
  };
}

}  // namespace tally
