// Endpoints that halt trading, close positions and resume (rearm) trading. The names of the request (...Asked) and response
// (...Told) structs are part of the published API.
#include <boost/json.hpp>
#include <thread>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/subscription/subscription.hpp"
#include "app/gateway/api/action.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "node/client/command_result.hpp"
#include "node/client/stopping.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

// After this time, the response lists the orders and positions that are still open.
constexpr std::chrono::milliseconds outcome_timeout{2'500};
constexpr std::chrono::milliseconds outcome_poll_interval{15};
constexpr std::chrono::milliseconds reader_timeout{50};  // the longest that a halt waits for another user's read
constexpr std::chrono::milliseconds mirror_poll_interval{2};

struct ScopeAsked {
  std::string kind;  // account, source, investor, subscription
  std::optional<std::string> name;
};
BOOST_DESCRIBE_STRUCT(ScopeAsked, (), (kind, name))

struct StopAsked {
  std::optional<ScopeAsked> scope;  // default: the whole account
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(StopAsked, (), (scope, reason))

struct FlattenAsked {
  bool confirm = false;  // must be true
  std::optional<ScopeAsked> scope;
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(FlattenAsked, (), (confirm, scope, reason))

struct ClosePositionRequest {
  bool confirm = false;  // must be true
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(ClosePositionRequest, (), (confirm, reason))

struct RearmAsked {
  std::string reason;
  std::optional<ScopeAsked> scope;
  std::optional<bool> reset_peak{};
};
BOOST_DESCRIBE_STRUCT(RearmAsked, (), (reason, scope, reset_peak))

struct StoppedRow {
  ClientOrderId order;
  ProductId product;
  Side side = Side::buy;
  Quantity quantity;
  Quantity filled;
  std::string now;  // "cancelled", "filled", "rejected", or "still works" if the order is open
};
BOOST_DESCRIBE_STRUCT(StoppedRow, (), (order, product, side, quantity, filled, now))

struct StopTold {
  std::string key;
  std::string scope;
  std::string note;
  std::uint32_t working = 0;  // the number of entry orders that are still open
  std::vector<StoppedRow> orders;
  std::vector<std::string> remarks;
  Notice notice{};  // `note` and `remarks` for a person
};
BOOST_DESCRIBE_STRUCT(StopTold, (), (key, scope, note, working, orders, remarks, notice))

struct ClosedRow {
  SubscriptionId subscription;
  ProductId product;
  Quantity held;        // the position before the command
  Quantity left;        // the position that remains
  bool closed = false;  // nothing is left, or only dust that the venue does not accept
};
BOOST_DESCRIBE_STRUCT(ClosedRow, (), (subscription, product, held, left, closed))

struct FlattenTold {
  std::string key;
  std::string scope;
  std::vector<ClosedRow> positions;
  std::vector<std::string> remarks;
  Notice notice{};
};
BOOST_DESCRIBE_STRUCT(FlattenTold, (), (key, scope, positions, remarks, notice))

struct RearmTold {
  std::string scope;
  std::vector<std::string> remarks;
  Notice notice{};
};
BOOST_DESCRIBE_STRUCT(RearmTold, (), (scope, remarks, notice))

TradingScope parse_trading_scope(const std::optional<ScopeAsked>& input) {
  if (!input || input->kind == "account") return {};
  TradingScope scope;
  bool is_valid_kind = false;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<ScopeKind>>([&](auto e) {
    if (input->kind == e.name) scope.kind = e.value, is_valid_kind = true;
  });
  if (!is_valid_kind) throw BadRequest("$.scope.kind: must be account, source, investor or subscription");
  if (!input->name || input->name->empty())
    throw BadRequest("$.scope.name: required field is missing. Send the name of the " + input->kind);
  scope.name = Symbol(*input->name);
  return scope;
}

// Waits until the mirror (the console's copy of the account) reaches offset `from`. Then polls `is_done(mirror)` until it returns
// true or the timeout expires.
template <class Predicate>
void poll_mirror_until(Mirrors& mirrors, Symbol account, Offset from, Predicate is_done) {
  const auto deadline = std::chrono::steady_clock::now() + outcome_timeout;
  for (bool done = false; !done && std::chrono::steady_clock::now() < deadline;) {
    done = mirrors.with(account, {}, [&](AccountMirror& mirror) { return mirror.offset() >= from && is_done(mirror); });
    if (!done) std::this_thread::sleep_for(outcome_poll_interval);
  }
}

// Finds the orders that a halt cancels. Returns false if the mirror is loading, or a slow read keeps it from catching up.
bool find_cancelled_orders(Stopped& stopped, Mirrors& mirrors, Symbol account, const CommandAnswer& answer) {
  const auto began = std::chrono::steady_clock::now();
  for (bool found = false;; std::this_thread::sleep_for(mirror_poll_interval)) {
    const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    const bool loading = !mirrors.caught_up(account);
    if (waited >= (loading ? reader_timeout : outcome_timeout)) return false;
    if (loading) continue;
    const bool available = mirrors.try_with(account, reader_timeout - waited, [&](AccountMirror& mirror) {
      found = mirror.offset() >= answer.cascade.back()->offset;
      if (found) find_orders(stopped, mirror.states(), account, answer);
    });
    if (found || !available) return found;
  }
}

std::uint32_t count_order_cancels(const CommandAnswer& answer) {
  std::uint32_t count = 0;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) count += std::holds_alternative<OrderCancelCommanded>(event.body) ? 1 : 0;
  return count;
}

std::string status_text(const StoppedOrder& order) {
  if (order.outcome.empty()) return "still works";
  return order.outcome == "never worked" ? "rejected" : order.outcome;
}

OperatorId requesting_operator(const RequestContext& context) { return OperatorId(context.who.name); }

IdempotencyKey request_key_or_fresh(const RequestContext& context) {
  return context.request.idempotency_key.empty() ? fresh_key() : IdempotencyKey(context.request.idempotency_key);
}

HttpAnswer stop(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const auto input = parse_body<StopAsked>(context);
  const HaltTrading halt{request_key_or_fresh(context), requesting_operator(context), input.reason.value_or("no reason given"),
                         parse_trading_scope(input.scope)};
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer answer = node->submit(halt, "console:" + context.who.name);
  Stopped stopped = told_of(halt, answer);
  const bool found = find_cancelled_orders(stopped, context.mirrors, account, answer);
  // The outcome is read from the node's journal, which no reader of the console can delay.
  try {
    if (!stopped.orders.empty())
      StopWatch([&node] { return node->journal(); }, account, answer.cascade.back()->offset)
          .wait(stopped.orders, outcome_timeout);
  } catch (const Unreachable&) {
    throw OutcomeUnknown("trading is halted, but the status of its orders is not known yet. Check the open orders");
  }
  if (!found) stopped.note += stopped.note.empty() ? "" : " ";
  if (!found) stopped.note += "The console is busy, so it has not listed the orders being cancelled. Check the open orders.";
  StopTold response{std::string(halt.key.text()),
                    text_of(halt.scope),
                    stopped.note,
                    found ? 0 : count_order_cancels(answer),
                    {},
                    stopped.remarks};
  std::vector<Phrase> lines = remark_phrases(answer);
  lines.insert(lines.begin(), stopped.note);
  response.notice = notice_writer(context.mirrors, account, context.who).result(lines);
  for (const auto& [id, order] : stopped.orders) {
    response.working += order.outcome.empty() ? 1 : 0;
    response.orders.push_back({id, order.product, order.side, order.quantity, order.filled, status_text(order)});
  }
  return tally::json_response(response);
}

FlattenTold close_positions(RequestContext& context, Symbol account, const FlattenPositions& command) {
  const bool positions_known = context.mirrors.synchronize(account) != Freshness::behind;  // the command is sent either way
  ClosedPositions held = context.mirrors.with(
      account, {}, [&](AccountMirror& mirror) { return positions_held(mirror.states(), account, command.scope); });
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer answer = node->submit(command, "console:" + context.who.name);
  Flattened flattened = told_of(std::move(held), answer);
  if (!positions_known)
    throw OutcomeUnknown(
        "the positions are being closed, but the console is still loading and cannot list them. Check the positions in a moment");
  poll_mirror_until(context.mirrors, account, answer.cascade.back()->offset, [&](AccountMirror& mirror) {
    bool done = true;
    for (auto& [id, position] : flattened.positions) {
      const Subscription::State& state = mirror.states().state<Subscription>(id.symbol());
      position.left = state.position;
      position.dust = state.dust;
      done = done && is_closed(position);
    }
    return done;
  });
  FlattenTold response{std::string(command.key.text()), text_of(command.scope), {}, flattened.remarks};
  std::vector<Phrase> lines = remark_phrases(answer);
  lines.insert(lines.end(), flattened.remarks.begin() + std::ssize(terminal_lines(lines)), flattened.remarks.end());
  response.notice = notice_writer(context.mirrors, account, context.who).result(lines);
  for (const auto& [id, position] : flattened.positions)
    response.positions.push_back({id, position.product, position.held, position.left, is_closed(position)});
  return response;
}

HttpAnswer flatten(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const auto input = parse_body<FlattenAsked>(context);
  if (!input.confirm) throw BadRequest("$.confirm: must be true to close positions at market");
  const FlattenPositions command{request_key_or_fresh(context), requesting_operator(context), input.reason.value_or("flatten"),
                                 parse_trading_scope(input.scope)};
  return tally::json_response(close_positions(context, account, command));
}

// Another investor's subscription gets the same error as an unknown one.
SubscriptionId authorized_subscription(RequestContext& context, Symbol account) {
  const std::string& name = context.named.text("subscription");
  context.mirrors.require_loaded(account);
  return context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    for (const auto& [id, subscriber] : mirror.states().state<RiskAuthority>(account).subscribers)
      if (id.text() == name && may_change(context.who, {Role::investor, subscriber.investor.text()})) return id;
    throw NotFound("subscription '" + name.substr(0, 64) + "' not found. GET /v1/accounts/{account}/subscriptions lists them");
  });
}

HttpAnswer close_one_position(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const SubscriptionId subscription = authorized_subscription(context, account);
  const auto input = parse_body<ClosePositionRequest>(context);
  if (!input.confirm) throw BadRequest("$.confirm: must be true to close the position at market");
  const FlattenPositions command{request_key_or_fresh(context),
                                 requesting_operator(context),
                                 input.reason.value_or("close position"),
                                 {ScopeKind::subscription, subscription.symbol()}};
  FlattenTold response = close_positions(context, account, command);
  if (!sees_everything(context.who)) response.remarks.clear();  // remarks can describe other investors' orders
  return tally::json_response(response);
}

// Requests and confirms the resume in one call, because the console has already shown the halt and asked for a reason.
HttpAnswer rearm(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const auto input = parse_body<RearmAsked>(context);
  if (input.reason.empty()) throw BadRequest("$.reason: a reason is required to resume trading");
  const RequestRearm request{request_key_or_fresh(context), requesting_operator(context), input.reason,
                             parse_trading_scope(input.scope), input.reset_peak.value_or(false)};
  const auto node = access_running_node(context.data, std::string(account.text()));
  const CommandAnswer request_result = node->submit(request, "console:" + context.who.name);
  require_booked(request_result, request);
  std::uint64_t confirmation_number = 0;
  for (const EntryPtr& entry : request_result.cascade)
    for (const Event& event : entry->events)
      if (const auto* requested = get_if<RearmRequested>(&event.body)) confirmation_number = requested->request;
  if (confirmation_number == 0)
    return tally::json_response(
        RearmTold{text_of(request.scope), {"This idempotency key was already used, so the request was not applied again."}});
  const ConfirmRearm confirm{fresh_key(), requesting_operator(context), confirmation_number};
  const CommandAnswer confirm_result = node->submit(confirm, "console:" + context.who.name);
  require_booked(confirm_result, confirm);
  return tally::json_response(
      RearmTold{text_of(request.scope), remarks_on(confirm_result),
                notice_writer(context.mirrors, account, context.who).result(remark_phrases(confirm_result))});
}

}  // namespace

std::vector<Action> stop_actions() {
  using api::type_of;
  return {
      {"POST", "/v1/accounts/{account}/stop", "Halt new entries and cancel open entry orders (positions are kept)",
       Access::operators, type_of<StopAsked>(), type_of<StopTold>(), stop},
      {"POST", "/v1/accounts/{account}/flatten", "Close positions at market", Access::operators, type_of<FlattenAsked>(),
       type_of<FlattenTold>(), flatten},
      {"POST", "/v1/accounts/{account}/subscriptions/{subscription}/close", "Close one subscription's position at market",
       Access::operators_and_owners, type_of<ClosePositionRequest>(), type_of<FlattenTold>(), close_one_position},
      {"POST", "/v1/accounts/{account}/rearm", "Resume trading after a halt", Access::operators, type_of<RearmAsked>(),
       type_of<RearmTold>(), rearm},
  };
}

}  // namespace tally
