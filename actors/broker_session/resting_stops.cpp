// The broker session's rules for protective stop orders. An "orphan" is a stop that the broker lists, but that is not open in the
// journal.
#include "actors/broker_session/resting_stops.hpp"

#include <algorithm>

#include "actors/broker_session/client_order_id.hpp"
#include "actors/broker_session/judgement.hpp"
#include "actors/broker_session/rules.hpp"
#include "actors/rules/rule_changes.hpp"

namespace tally::resting_stops {
namespace {

bool has_had_stop(const BrokerSessionState& state, ProductId product) {
  const auto is_stop_for_product = [&](const auto& order) {
    return order.second.is_protective() && order.second.batch.product == product;
  };
  return std::ranges::any_of(state.open, is_stop_for_product) || std::ranges::any_of(state.closed, is_stop_for_product);
}

}  // namespace

// Checks an order request against the rules for stops. If it fails, emits OrderRejected and returns false.
bool admit(const BrokerSessionState& state, const ClientOrderId& id, const NetOrderRequested& request, const Moment& moment,
           Out<BrokerSession::Events>& out) {
  const auto reject = [&](OrderCause cause, const char* reason) {
    out(OrderRejected{id, request.batch, request.quantity, broker_session::rule::send_refused, reason, cause});
    return false;
  };
  const bool is_stop = request.batch.kind == BatchKind::stop;
  if (is_stop && (request.type != OrderType::stop || request.quantity <= Quantity{}))
    return reject(OrderCause::other, "a protective stop must be a stop order with a positive quantity");
  if (state.may_have_orphans && (is_stop || has_had_stop(state, request.batch.product)))
    return reject(OrderCause::broker_unavailable, "the restored account has not been reconciled with the broker's stops yet");
  for (const auto& [orphan, product] : state.orphan_stops) {
    if (product != request.batch.product) continue;
    out(OrderCancelCommanded{orphan, product, AccountId(moment.self), moment.now});  // the last cancel may have been lost
    return reject(OrderCause::broker_unavailable, "an earlier stop has to be cancelled at the broker first");
  }
  return true;
}

bool cancel_if_orphan(const BrokerSessionState& state, const ExecutionReported& listed, std::uint64_t request,
                      const Moment& moment, Out<BrokerSession::Events>& out) {
  if (!cancels_orphan_stops(state.rules) || !is_stop_of(moment.self, listed.order)) return false;
  if (const Order* known = state.find(listed.order); known && (!known->closed() || known->asked >= request)) return false;
  if (!state.orphan_stops.contains(listed.order))
    out(AlertTriggered{broker_session::rule::orphan_stop, Severity::warning, std::string(listed.order.text()),
                       "The broker has a protective stop for " + listed.leaves_quantity.text() + " " +
                           std::string(listed.product.text()) +
                           " that is not open in the journal, as after a restored backup. It is being cancelled. Check with "
                           "`tally status` that the position is protected again.",
                       moment.now});
  out(OrderCancelCommanded{listed.order, listed.product, AccountId(moment.self), moment.now});
  return true;
}

void renew_if_old(const ClientOrderId& id, const VenueStateReported& report, Draft& draft) {
  constexpr std::int64_t age_ns_max = 60 * ns_per_day;
  const Order* stop = draft.find(id);
  if (!stop || !stop->is_protective() || stop->cancel_wanted || stop->standing.status != OrderStatus::accepted) return;
  if (draft.moment().now - stop->commanded_at > age_ns_max && report.notes &&
      std::ranges::count(report.notes->coins, stop->batch.product) > 0)
    draft(cancel_command(id, *stop, draft.moment()));
}

void put_in_doubt(const ClientOrderId& id, const Order& stop, Draft& draft) {
  if (stop.standing.status != OrderStatus::unknown)
    draft(OrderInDoubt{id, stop.batch, "the broker no longer lists the stop, and has not reported its end"});
  if (stop.cancel_wanted) draft(cancel_command(id, stop, draft.moment()));
  draft(AlertTriggered{broker_session::rule::still_in_doubt, Severity::critical, std::string(id.text()),
                       "The broker's records do not show how the protective stop for " + stop.leaves().text() + " " +
                           std::string(stop.batch.product.text()) +
                           " ended. It may have triggered, so this quantity is neither sold nor protected again. See "
                           "docs/reference/brokers.md#an-order-that-stays-unknown",
                       draft.moment().now});
}

}  // namespace tally::resting_stops
