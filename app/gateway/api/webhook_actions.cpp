// The webhook endpoint, which turns alerts from charting sites into signals. These sites cannot set headers, so the token is in
// the body. An alert that was relayed by the reverse proxy may be retried by it.
#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>

#include "actors/signal/signal.hpp"
#include "actors/signal/stop_ratio.hpp"
#include "files/wall_time.hpp"
#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/signal_deliveries.hpp"
#include "app/gateway/api/webhook_transition.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "node/client/unreadable_ratio.hpp"

namespace tally {
namespace {

constexpr std::size_t earlier_signals_max = 5'000;
constexpr std::chrono::seconds earlier_signals_timeout{2};

// The body, for the API description. parse_alert accepts more than this.
struct ChartSignal {
  std::string token;
  std::string product;
  std::optional<std::string> action;
  std::optional<std::string> market_position;
  std::optional<std::string> key;
  std::optional<std::string> stop_loss_ratio;
  std::optional<std::string> prev_market_position;
};
BOOST_DESCRIBE_STRUCT(ChartSignal, (), (token, product, action, market_position, key, stop_loss_ratio, prev_market_position))

struct SignalDeliveries {
  std::vector<SignalDelivery> rows;
};
BOOST_DESCRIBE_STRUCT(SignalDeliveries, (), (rows))

// An exact match wins. Otherwise letter case is ignored, if that leaves exactly one product.
ProductId product_of_alert(const AccountBooks& books, const std::string& name) {
  std::vector<ProductId> matches;
  for (const auto& [product, definition] : books.products) {
    if (product.text() == name) return product;
    if (boost::algorithm::iequals(product.text(), name)) matches.push_back(product);
  }
  return matches.size() == 1 ? matches.front() : ProductId(name);
}

// The source's signals for the product, newest first. Returns nullopt if the index cannot provide them in time.
std::optional<std::vector<SignalRow>> earlier_signals(HistoryIndex& index, Offset upto, SignalSourceId source,
                                                      ProductId product) {
  try {
    const HistoryQuery query{.upto = upto,
                             .limit = earlier_signals_max,
                             .source = std::string(source.text()),
                             .product = std::string(product.text()),
                             .timeout = earlier_signals_timeout};
    return index.page<SignalRow>(query).rows;
  } catch (const Failure&) {
    return std::nullopt;
  }
}

struct SourceHistory {
  ProductId product;
  bool is_current = false;                     // the mirror (the console's copy of the account) is up to date
  bool is_complete = false;                    // no signal is missing from the mirror, or queued for a stopped entity
  std::optional<std::vector<SignalRow>> rows;  // newest first

  std::span<const SignalRow> rows_if_complete() const {
    return is_complete && rows ? std::span(*rows) : std::span<const SignalRow>();
  }
};

SourceHistory source_history(const RequestContext& context, Symbol account, const WebhookAlert& alert) {
  const bool current = context.mirrors.synchronize(account) == Freshness::current;
  const auto [product, stopped, index, upto] = context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const ProductId named = product_of_alert(mirror.books(), alert.product);
    return std::tuple(named, mirror.states().core().stopped.contains({EntityKind::signal, named.symbol()}), mirror.history(),
                      mirror.offset());
  });
  SourceHistory history{product, current, current && !stopped, std::nullopt};
  if (history.is_complete || context.request.relayed_at_ms != 0)
    history.rows = earlier_signals(*index, upto, SignalSourceId(context.who.of), product);
  return history;
}

// Each product has its own signal entity, which knows only the refusals for that product.
bool may_be_short_anywhere(Mirrors& mirrors, Symbol account, SignalSourceId source) {
  return mirrors.with(account, {}, [&](AccountMirror& mirror) {
    bool found = false;
    mirror.states().for_each<Signal>([&](Symbol, const Signal::State& state) { found |= state.may_be_short.contains(source); });
    return found;
  });
}

CommandTold send_plain_alert(const RequestContext& context, Symbol account, const WebhookAlert& alert,
                             const SourceHistory& history) {
  const std::int64_t relayed_at_ms = context.request.relayed_at_ms;
  const IdempotencyKey key =
      relayed_at_ms != 0
          ? relayed_key_for_alert(alert, relayed_at_ms, history.rows.value_or(std::vector<SignalRow>()), history.is_complete)
      : history.rows ? key_for_alert(alert, *history.rows, wall_time())
                     : unique_key_for_alert(alert, wall_time());
  SendSignal signal{key, SignalSourceId(context.who.of), history.product, alert.direction, alert.stop_loss_ratio};
  signal.side = alert.side;
  if (alert.side == Side::buy && may_be_short_anywhere(context.mirrors, account, signal.source)) signal.direction = {};
  try {
    CommandTold response = submit_command(context, account, signal);
    if (response.repeated) record_duplicate(context, account, signal);
    return response;
  } catch (const Denied& denied) {
    if (!std::string_view(denied.what()).starts_with("denied KEY_REUSED")) throw;
  }
  // The key belongs to a different signal that is not in the mirror: an old one, or one that another console just sent.
  signal.key = unique_key_for_alert(alert, wall_time());
  return submit_command(context, account, signal);
}

// Handles an alert that names both the chart's previous and new position. The alerts of one bar (a burst) arrive in any order, so
// a correcting signal follows if they add up to a different position.
CommandTold send_transition(const RequestContext& context, Symbol account, const WebhookAlert& alert,
                            const SourceHistory& history) {
  constexpr int corrections_max = 3;
  const auto command_of = [&](const TransitionSignal& signal) {
    return SendSignal{signal.key, SignalSourceId(context.who.of), history.product, signal.direction, signal.stop_loss_ratio};
  };
  const bool is_relayed = context.request.relayed_at_ms != 0;
  const std::int64_t at_ms = is_relayed ? context.request.relayed_at_ms : wall_time().ns / ns_per_ms;
  const auto with_duplicates = [&](const SourceHistory& source) {
    return AlertHistory{source.rows_if_complete(),
                        duplicate_transitions(context.users, account, context.who.of, history.product)};
  };
  const TransitionSignal signal = signal_of_transition(alert, at_ms, is_relayed, with_duplicates(history));
  CommandTold response = signal.repeats ? CommandTold{std::string(signal.key.text()), signal.repeats->offset, true, {}, {}, {}}
                                        : submit_command(context, account, command_of(signal));
  if (response.repeated) record_duplicate(context, account, command_of({signal.key, alert.direction}));
  for (int corrections = 0; corrections < corrections_max; ++corrections) {
    const SourceHistory refreshed = source_history(context, account, alert);
    const AlertHistory alerts = with_duplicates(refreshed);
    if (const auto correction = correcting_signal_for_burst(alerts)) {
      submit_command(context, account, command_of(*correction));
      continue;
    }
    if (is_burst_ambiguous(alerts)) {
      response.remarks.emplace_back(
          "the alerts of its bar allow more than one position, because one was repeated or is late. Compare the followers' "
          "position with the chart");
      record_delivery(context.users, context.mirrors, context.request, DeliveryOutcome::refused, response.remarks.back());
    }
    break;
  }
  if (!is_stop_loss_ratio(alert.stop_loss_ratio))
    throw Denied(std::string("denied STOP_LOSS_RATIO_OUT_OF_RANGE: ") + stop_ratio_range +
                 (alert.previous->value != 0 ? reversal_still_exits : ""));
  return response;
}

// A charting site does not reliably resend a refused alert. If the earlier signals are not known, because the mirror or the index
// is behind or they are queued for a stopped entity, the alert is therefore sent as a new signal, even if it may be a duplicate.
CommandTold send_alert(const RequestContext& context, Symbol account, const WebhookAlert& alert) {
  const SourceHistory history = source_history(context, account, alert);
  if (context.request.relayed_at_ms != 0 && alert.direction.value != 0 && !(history.is_current && history.rows))
    throw TryAgain("the console does not know the latest signals yet");  // a delayed entry might undo a later exit
  return alert.previous ? send_transition(context, account, alert, history) : send_plain_alert(context, account, alert, history);
}

// Fails fast if this node has no leader, so that the proxy can try another console. The node itself would wait for a leader.
void refuse_if_leaderless(const Mirrors& mirrors, Symbol account) {
  constexpr std::int64_t election_ns = 3 * ns_per_s;
  const NodeStatus node = mirrors.node().latest();
  const AccountHealth* health = node.health->find(account.text());
  if (!node.reachable) throw TryAgain("the console cannot reach its node");
  if (health && health->leader_lost_at != 0 && wall_time().ns - health->leader_lost_at > election_ns)
    throw TryAgain("the account has no leader");
}

HttpAnswer list_deliveries(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const bool all = sees_everything(context.who);
  std::optional<std::string> source = context.named.text("source");
  if (source->empty()) source = all ? std::nullopt : std::optional(context.who.of);
  if (source && !may_see(context.who, {Role::provider, *source}))
    throw NotFound("you can see the deliveries of your own signal source only. Ask an operator about others");
  context.mirrors.require_loaded(account);
  SignalDeliveries list{signal_deliveries(context.users, context.mirrors, account, source)};
  const NoticeWriter writer = notice_writer(context.mirrors, account, context.who);
  for (SignalDelivery& row : list.rows) {
    if (!row.reason.empty()) row.summary = writer.refusal(row.reason).summary;
    if (!all && !row.reason.empty()) row.reason = without_command_advice(row.reason);
  }
  return json_response(list);
}

HttpAnswer receive_alert(RequestContext& context) {
  const auto who = context.users.by_token(token_in_alert(context.body));
  if (!who)
    throw AuthenticationFailed("the token is invalid or has expired. Create a new one in the console, or ask an operator");
  if (who->role != Role::provider)
    throw Forbidden(
        "a webhook requires a signal provider's token. Create one with `tally user token NAME --role provider --of SOURCE`");
  const WebhookAlert alert = parse_alert(context.body);
  const RequestContext as_provider{context.request, context.body,  context.named, *who,
                                   context.mirrors, context.users, context.data,  context.runs};
  const Symbol account = account_from_path(as_provider);
  if (alert.previous == alert.direction) {
    const std::string remark =
        "it is no signal, because the position keeps its direction. Partial exits and additions are not copied";
    record_delivery(context.users, context.mirrors, context.request, DeliveryOutcome::duplicate, remark);
    return json_response(CommandTold{alert.key, 0, false, {}, {remark}, {}});
  }
  if (context.request.relayed_at_ms != 0) refuse_if_leaderless(context.mirrors, account);
  CommandTold response = send_despite_ratio_error(alert.ratio_error, [&] { return send_alert(as_provider, account, alert); });
  response.remarks.insert(response.remarks.end(), alert.remarks.begin(), alert.remarks.end());
  return json_response(response);
}

}  // namespace

std::vector<Action> webhook_actions() {
  return {{"POST", "/v1/hooks/{account}", "Send a signal by webhook, with a signal provider's token in the body",
           Access::no_login, api::type_of<ChartSignal>(), api::type_of<CommandTold>(), receive_alert},
          {"GET", "/v1/accounts/{account}/deliveries", "List the last 100 signal deliveries, with the reason for each refusal",
           Access::any_user, nullptr, api::type_of<SignalDeliveries>(), list_deliveries,
           std::vector{Parameter{"source", "Only this signal source. A provider sees only their own"}}}};
}

}  // namespace tally
