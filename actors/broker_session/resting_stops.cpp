// The broker session's rules for protective stop orders. An "orphan" is a stop that the broker lists, but that is not open in the
// journal.
#include "actors/broker_session/resting_stops.hpp"

#include <algorithm>

#include "actors/broker_session/client_order_id.hpp"
#include "actors/broker_session/judgement.hpp"
#include "actors/broker_session/rules.hpp"

namespace tally::resting_stops {
namespace {

bool has_had_stop(const BrokerSessionState& state, ProductId product) {
  const auto is_stop_for_product = [&](const auto& order) {
    return order.second.is_protective() && order.second.batch.product == product;
  };
  return std::ranges::any_of(state.open, is_stop_for_product) || std::ranges::any_of(state.closed, is_stop_for_product);
}

bool has_orphan(const BrokerSessionState& state, ProductId product) {
  return std::ranges::any_of(state.orphan_stops, [&](const auto& orphan) { return orphan.second == product; });
}

// Someone may have traded at the broker since the node was lost.
bool exceeds_position(const ExecutionReported& stop, const VenueStateReported& report) {
  if (report.unverified) return false;
  Quantity rest;
  for (const VenuePosition& position : report.positions)
    if (position.product == stop.product) rest += stop.side == Side::sell ? position.quantity : -position.quantity;
  for (const ExecutionReported& open : report.open_orders)
    if (open.product == stop.product && open.side == stop.side) rest -= open.leaves_quantity;
  return rest < Quantity{};
}

}  // namespace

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
  if (state.may_have_orphans && state.restored_since)  // the lost node may have made this exit already
    return reject(OrderCause::broker_unavailable, "the restored account has not read the broker's trades yet");
  if (is_stop && state.copies.doubts_stops)  // a restored copy may have replaced the stop that has ended
    return reject(OrderCause::broker_unavailable, "a stop has ended at the broker, whose orders have to be read first");
  if (!has_orphan(state, request.batch.product)) return true;
  if (is_stop && state.restored_since) {  // the netting book knows whether its stops can replace them yet
    out(OrderRejected{id, request.batch, request.quantity, broker_session::rule::orphan_stop,
                      "the lost node's stop still rests at the broker", OrderCause::broker_unavailable});
    return false;
  }
  cancel_orphans(state, request.batch.product, moment, out);  // the last cancel may have been lost
  return reject(OrderCause::broker_unavailable, "an earlier stop has to be cancelled at the broker first");
}

bool is_orphan(const BrokerSessionState& state, Symbol account, const ExecutionReported& listed,
               const VenueStateReported& report) {
  if (!is_stop_of(account, listed.order)) return false;
  const Order* known = state.find(listed.order);
  return !known || (known->closed() && known->asked < report.request);
}

void cancel_unless_kept(const BrokerSessionState& state, const ExecutionReported& orphan, const VenueStateReported& report,
                        const Moment& moment, Out<BrokerSession::Events>& out) {
  if (state.restored_since && !exceeds_position(orphan, report)) return;
  if (!state.orphan_stops.contains(orphan.order))
    out(AlertTriggered{broker_session::rule::orphan_stop, Severity::warning, std::string(orphan.order.text()),
                       "The broker has a protective stop for " + orphan.leaves_quantity.text() + " " +
                           std::string(orphan.product.text()) +
                           " that is not open in the journal, as after a restored backup. It is being cancelled. Check with "
                           "`tally status` that the position is protected again.",
                       moment.now});
  out(OrderCancelCommanded{orphan.order, orphan.product, AccountId(moment.self), moment.now});
}

bool keeps_lost_stop(const BrokerSessionState& state, ProductId product) {
  return state.restored_since && has_orphan(state, product);
}

void cancel_orphans(const BrokerSessionState& state, ProductId product, const Moment& moment, Out<BrokerSession::Events>& out) {
  for (const auto& [orphan, its_product] : state.orphan_stops)
    if (its_product == product) out(OrderCancelCommanded{orphan, product, AccountId(moment.self), moment.now});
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
