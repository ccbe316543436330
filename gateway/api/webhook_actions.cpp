// Webhook for charting sites, which cannot set headers and so send the token in the body.
#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>

#include "files/wall_time.hpp"
#include "gateway/api/command_response.hpp"
#include "gateway/api/webhook_alert.hpp"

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
};
BOOST_DESCRIBE_STRUCT(ChartSignal, (), (token, product, action, market_position, key, stop_loss_ratio))

// An exact match wins. Otherwise letter case is ignored, if that leaves exactly one product.
ProductId product_of_alert(const AccountBooks& books, const std::string& name) {
  std::vector<ProductId> matches;
  for (const auto& [product, definition] : books.products) {
    if (product.text() == name) return product;
    if (boost::algorithm::iequals(product.text(), name)) matches.push_back(product);
  }
  return matches.size() == 1 ? matches.front() : ProductId(name);
}

// Newest first. Nothing if the index cannot provide them in time.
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

// A charting site does not reliably resend a refused alert. If the earlier signals are not known, because the mirror or the index
// is behind or they are queued for a stopped entity, the alert is therefore sent as a new signal, even if it may be a duplicate.
SendSignal signal_of_alert(Mirrors& mirrors, Symbol account, SignalSourceId source, const WebhookAlert& alert) {
  const bool current = mirrors.synchronize(account) == Freshness::current;
  const auto [product, stopped, index, upto] = mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const ProductId named = product_of_alert(mirror.books(), alert.product);
    return std::tuple(named, mirror.states().core().stopped.contains({EntityKind::signal, named.symbol()}), mirror.history(),
                      mirror.offset());
  });
  const auto history = current && !stopped ? earlier_signals(*index, upto, source, product) : std::nullopt;
  const IdempotencyKey key = history ? key_for_alert(alert, *history, wall_time()) : unique_key_for_alert(alert, wall_time());
  return SendSignal{key, source, product, alert.direction, alert.stop_loss_ratio};
}

HttpAnswer receive_alert(RequestContext& context) {
  const auto who = context.users.by_token(token_in_alert(context.body));
  if (!who) throw NotLetIn("the token is invalid or has expired. Create a new one with `tally user token`");
  if (who->role != Role::provider)
    throw Forbidden(
        "a webhook requires a signal provider's token. Create one with `tally user token NAME --role provider --of SOURCE`");
  const WebhookAlert alert = parse_alert(context.body);
  const RequestContext as_provider{context.request, context.body,  context.named, *who,
                                   context.mirrors, context.users, context.data,  context.runs};
  const Symbol account = account_in(as_provider);
  SendSignal signal = signal_of_alert(context.mirrors, account, SignalSourceId(who->of), alert);
  try {
    return json_response(submit_command(as_provider, account, signal));
  } catch (const Denied& denied) {
    if (!std::string_view(denied.what()).starts_with("denied KEY_REUSED")) throw;
  }
  // The key belongs to a different signal that is not in the mirror: an old one, or one that another console just sent.
  signal.key = unique_key_for_alert(alert, wall_time());
  return json_response(submit_command(as_provider, account, signal));
}

}  // namespace

std::vector<Action> webhook_actions() {
  return {{"POST", "/v1/hooks/{account}", "Send a signal by webhook, with a signal provider's token in the body", Access::anybody,
           api::type_of<ChartSignal>(), api::type_of<CommandTold>(), receive_alert}};
}

}  // namespace tally
