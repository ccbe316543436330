#include "actors/broker_session/judgement.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/broker_session/resting_stops.hpp"
#include "actors/broker_session/rules.hpp"
#include "actors/rules/wording.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace {

using namespace broker_session;

std::string name_of(auto value) { return boost::describe::enum_to_string(value, "?"); }

void illegal(const ExecutionReported& report, const Order& order, Severity severity, Draft& draft) {
  draft.mismatch(report.order, report.execution, rule::illegal_transition, severity,
                 worded("the broker reported '{}' for an order whose status is {}", name_of(report.type),
                        name_of(order.standing.status)),
                 unbooked_of(report));
}

// It left us, whatever the port has said so far.
void note_submission(const Order& order, const ExecutionReported& report, Draft& draft) {
  if (!order.submitted && !order.answered && !order.closed()) draft(OrderSubmitted{report.order, order.batch});
}

// The venue knows it.
void note_answer(const Order& order, const ExecutionReported& report, Draft& draft) {
  note_submission(order, report, draft);
  if (!order.answered || order.is_missing()) draft(OrderAccepted{report.order, order.batch, report.venue_order});
}

// ---- one report about one order of ours ----
// The venue knows the order.
void judge_known(const Order& order, const ExecutionReported& report, Draft& draft) {
  const OrderStatus status = order.standing.status;
  if (status == OrderStatus::denied || status == OrderStatus::rejected) return illegal(report, order, Severity::critical, draft);
  if (order.closed()) return;  // told late
  note_answer(order, report, draft);
  if (order.cancel_wanted && !order.cancel_sent &&
      (!order.answered || order.is_missing() || order.allows(OrderChange::ask_cancel)))
    draft(cancel_command(report.order, order, draft.moment()));
  const bool newly_known = !order.answered && order.change && !order.cancel_wanted;
  if (newly_known || change_is_due(order)) draft(change_command(report.order, order, draft.moment()));
}

ExecutionId name_of_trade(const ExecutionReported& report) {
  return report.type == ExecutionType::trade ? known_by(report) : report.execution;
}

// Why this trade cannot be a fill of this order; empty where it can.
std::string contradiction(const Order& order, const ExecutionReported& trade) {
  if (trade.execution.empty()) return "the trade has no execution id, so duplicates cannot be detected";
  if (trade.last_quantity <= Quantity{}) return "the trade's quantity is not positive";
  if (trade.side != order.side) return "the trade's side differs from the order's";
  if (!trade.product.empty() && trade.product != order.batch.product) return "the trade's product differs from the order's";
  return {};
}

Quantity whole_lots(Quantity quantity, Quantity lot) {
  return lot > Quantity{} ? Quantity::from_units(quantity.units() - quantity.units() % lot.units()) : quantity;
}

// What of a trade the books take: whole lots, with the odd parts of trades before it, and no more than was ordered.
struct Fitting {
  Quantity quantity;
  bool uses_odd = false;
};
Fitting fitting(const Order& order, Quantity traded) {
  const Quantity quantity = std::min(order.leaves(), whole_lots(order.odd.quantity + traded, order.lot));
  return {quantity, quantity > whole_lots(traded, order.lot)};
}

Money times(Money amount, Multiplier multiplier) {
  if (multiplier.is_whole()) return Money::from_units(amount.units() * multiplier.whole);
  return Money::from_units(amount.units() * multiplier.fraction.units() / Multiplier::ratio_one);
}

// `kept` is the venue's fee in the product: worth what the trade's price says.
OrderFilled fill_of(const Order& order, const ExecutionReported& trade, const Fitting& fits, Quantity kept) {
  OrderFilled fill;
  fill.order = trade.order;
  fill.batch = order.batch;
  fill.execution = trade.execution;
  fill.side = order.side;
  fill.last_quantity = fits.quantity;
  fill.last_price = trade.last_price;
  fill.fee = trade.fee + notional(trade.last_price, kept, order.multiplier);
  fill.kept = kept;
  fill.cumulative_quantity = order.cumulative + fits.quantity;
  fill.leaves_quantity = order.quantity - fill.cumulative_quantity;
  fill.at = trade.at;
  if (!fits.uses_odd) return fill;
  // Several trades in one: at their average price. What that rounds off is in the fee, so that the money is exact.
  const Money cost = order.odd.cost + notional(trade.last_price, fits.quantity - order.odd.quantity);
  fill.last_price = Price::from_units(static_cast<std::int64_t>(cost.units() / fits.quantity.units()));
  const Money rounded = times(cost - notional(fill.last_price, fits.quantity), order.multiplier);
  fill.fee += order.odd.fee + (order.side == Side::buy ? rounded : -rounded);
  return fill;
}

// What the books leave of a trade, and why.
struct Rest {
  RuleId why;
  Unbooked fact;
  std::string reason;
};

std::optional<Rest> rest_of(const Order& order, const ExecutionReported& trade, const Fitting& fits) {
  if (fits.quantity == trade.last_quantity) return std::nullopt;
  Rest rest{rule::not_whole_lots, unbooked_of(trade), {}};
  rest.fact.product = order.batch.product;
  rest.fact.quantity = trade.last_quantity - fits.quantity;
  if (order.side == Side::sell) rest.fact.quantity = -rest.fact.quantity;
  if (fits.quantity > Quantity{}) rest.fact.fee = fits.uses_odd ? -order.odd.fee : Money{};  // the fill has the trade's own
  const Quantity unbooked = order.odd.quantity + trade.last_quantity - fits.quantity;
  if (unbooked >= std::max(order.lot, Quantity::from_units(1))) {
    rest.why = rule::overfill;
    rest.reason = worded("the fill of {} exceeds the remaining quantity of {}", trade.last_quantity, order.leaves());
  } else {
    rest.reason = worded("the fill of {} is not a multiple of the lot size {}", trade.last_quantity, order.lot);
  }
  return rest;
}

void tell_kept(const ExecutionReported& trade, Quantity kept, Multiplier multiplier, Draft& draft) {
  if (kept == Quantity{}) return;
  const Money worth = notional(trade.last_price, kept, multiplier);
  draft.unbooked(trade.order, trade.execution, rule::fee_in_kind,
                 worded("the broker deducted {} from the traded quantity as its fee", kept),
                 {trade.product, -kept, trade.last_price, worth, trade.at, {}});
}

void tell(const Rest& rest, const ExecutionReported& trade, const Fitting& fits, Draft& draft) {
  if (fits.uses_odd && rest.why == rule::not_whole_lots)
    return draft.unbooked(trade.order, trade.execution, rest.why, "this trade completes earlier odd-lot fills to whole lots",
                          rest.fact);
  const Severity severity = rest.why == rule::overfill ? Severity::critical : Severity::warning;
  draft.mismatch(trade.order, trade.execution, rest.why, severity, rest.reason, rest.fact);
}

std::string text_of(const ToldTrade& trade) {
  return trade.quantity.text() + " at " + trade.price.text() + " with a fee of " + trade.fee.text();
}

// It counts once, as it was told first.
void judge_again(const ToldTrade& first, const ExecutionReported& trade, Draft& draft) {
  const ToldTrade now = told(trade);
  if (now.quantity == first.quantity && now.price == first.price && now.fee == first.fee) return;
  draft.mismatch(trade.order, trade.execution, rule::execution_changed, Severity::critical,
                 worded("the broker now reports this execution as {}, but it was booked as {}. If the broker corrected the "
                        "trade, correct the fill unless you already have",
                        text_of(now), text_of(first)));
}

// A fee that was taken in a third asset. `product` is emptied once a fill carries it.
struct FeeInProduct {
  ProductId product;
  Quantity quantity;
};

void book_trade(const Order& order, const ExecutionReported& trade, Quantity kept, FeeInProduct& fee, Draft& draft) {
  if (const ToldTrade* first = order.judged(trade.execution)) return judge_again(*first, trade, draft);
  if (std::string why = contradiction(order, trade); !why.empty())
    return draft.mismatch(trade.order, name_of_trade(trade), rule::contradicts_order, Severity::critical, std::move(why),
                          unbooked_of(trade, kept, order.multiplier));
  const Fitting fits = fitting(order, trade.last_quantity);
  const bool left_us = order.standing.status != OrderStatus::denied && order.standing.status != OrderStatus::rejected;
  const std::optional<Rest> rest = left_us ? rest_of(order, trade, fits) : std::nullopt;
  if (rest) tell_kept(trade, std::exchange(kept, {}), order.multiplier, draft);  // of a part that no book has: the account's
  if (rest && fits.quantity == Quantity{}) return tell(*rest, trade, fits, draft);
  const bool whole = fits.quantity == order.leaves();
  if (!order.allows(whole ? OrderChange::fill_whole : OrderChange::fill_part))
    return illegal(trade, order, Severity::critical, draft);

  OrderFilled fill = fill_of(order, trade, fits, kept);
  fill.fee_product = std::exchange(fee.product, {});
  fill.fee_quantity = fee.quantity;
  const Quantity ours = fill.cumulative_quantity;
  const Quantity known = ours + order.odd.quantity + trade.last_quantity - fits.quantity;
  const bool ended = order.ended_with || order.lacks_fills();
  const bool resend_cancel = order.cancel_wanted && !order.cancel_sent && !order.closed() && !whole;
  const OrderCancelCommanded cancel = resend_cancel ? cancel_command(trade.order, order, draft.moment()) : OrderCancelCommanded{};
  note_submission(order, trade, draft);
  draft(std::move(fill));
  if (rest) tell(*rest, trade, fits, draft);
  if (trade.cumulative_quantity != Quantity{} && trade.cumulative_quantity != known)
    draft(ReportMismatched{trade.order, trade.execution, rule::quantity_mismatch,
                           worded("the broker reports a cumulative quantity of {}, but the executions add up to {}",
                                  trade.cumulative_quantity, known)});
  if (!whole && !order.closed() && order.ended_with && known >= *order.ended_with)
    return draft(OrderCanceled{trade.order, order.batch, ours, order.quantity - ours, false,
                               "the last fill arrived after the order was closed"});
  if (ended && !whole && !order.closed())
    return draft(OrderInDoubt{trade.order, order.batch, "the broker closed the order but has not reported all its fills"});
  if (resend_cancel) draft(cancel);
}

}  // namespace

void judge_trade(const Order& order, const ExecutionReported& trade, Quantity kept, Draft& draft) {
  FeeInProduct none;
  book_trade(order, trade, kept, none, draft);
}

bool judge_trade(const Order& order, const TradeReported& report, Draft& draft) {
  const Quantity quantity = Quantity::from_units(report.fee_amount.units() / Multiplier::ratio_one);
  const bool in_asset = !report.fee_asset.empty() && quantity > Quantity{};
  const bool in_product = in_asset && !report.fee_product.empty();
  FeeInProduct fee = in_asset ? FeeInProduct{report.fee_product, quantity} : FeeInProduct{};
  book_trade(order, report.trade, report.kept, fee, draft);
  return in_product && fee.product.empty();
}

namespace {

void judge_rejection(const Order& order, const ExecutionReported& report, Draft& draft) {
  if (order.standing.status == OrderStatus::rejected) return;
  if (!order.allows(OrderChange::reject) || order.cumulative > Quantity{})
    return illegal(report, order, Severity::warning, draft);
  note_submission(order, report, draft);
  draft(OrderRejected{report.order, order.batch, order.leaves(), rule::venue_rejected, report.text,
                      order_obstacle::cause_in(report.text)});
}

void judge_close(const Order& order, const ExecutionReported& report, Draft& draft) {
  const bool expired = report.type == ExecutionType::expired;
  if (order.standing.status == OrderStatus::canceled || order.standing.status == OrderStatus::expired) return;
  if (!order.allows(expired ? OrderChange::expire : OrderChange::cancel)) return illegal(report, order, Severity::warning, draft);
  // Whoever ordered the rest again before they are known would trade it twice.
  const bool untold = report.cumulative_quantity > order.cumulative + order.odd.quantity;
  if (untold && order.lacks_fills()) return;  // the venue is being asked
  if (untold) {
    OrderInDoubt doubt{report.order, order.batch,
                       worded("the broker closed the order with {} filled, but has reported fills for only {}",
                              report.cumulative_quantity, order.cumulative)};
    note_answer(order, report, draft);
    return draft(std::move(doubt));
  }
  note_submission(order, report, draft);
  const OrderCause cause = expired ? OrderCause::other : order_obstacle::cause_in(report.text);
  draft(OrderCanceled{report.order, order.batch, order.cumulative, order.leaves(), expired, report.text, cause});
}

// Where the order closed meanwhile the refusal is what one expects of a race.
void judge_cancel_rejection(const Order& order, const ExecutionReported& report, Draft& draft) {
  if (order.closed() || order.standing.status != OrderStatus::pending_cancel) return;
  draft(OrderCancelRejected{report.order, order.batch, report.text});
}

}  // namespace

bool withdraws_doubtful(const Order& order) {
  return order.cancel_wanted && (!order.answered || order.is_missing()) && order.standing.status == OrderStatus::unknown &&
         !order.placements.empty();
}

bool change_is_due(const Order& order) { return order.change_can_be_told() && order.change->tries == 0; }

OrderChangeCommanded change_command(const ClientOrderId& id, const Order& order, const Moment& moment) {
  const WantedChange& change = *order.change;
  return {id,         change.number, order.batch.product, AccountId(moment.self), order.side, order.quantity, change.type,
          change.limit, moment.now};
}

OrderCancelCommanded cancel_command(const ClientOrderId& id, const Order& order, const Moment& moment) {
  return {id, order.batch.product, AccountId(moment.self), moment.now};
}

std::optional<AlertTriggered> cancel_alert(const ClientOrderId& id, const Order& order, const Moment& moment) {
  constexpr std::uint32_t cancels_before_alert = 5;  // about half a minute
  if (order.cancels != cancels_before_alert) return std::nullopt;
  return AlertTriggered{rule::cancel_without_effect, Severity::critical, std::string(id.text()),
                        "The broker has not confirmed the cancel of this order in " + std::string(order.batch.product.text()) +
                            ", so it may still be open. The node keeps trying, and an exit may wait for it.",
                        moment.now};
}

Unbooked unbooked_of(const ExecutionReported& report, Quantity kept, Multiplier multiplier) {
  if (report.type != ExecutionType::trade || report.execution.empty() || report.last_quantity <= Quantity{}) return {};
  const Quantity quantity = report.side == Side::buy ? report.last_quantity : -report.last_quantity;
  const Money worth = notional(report.last_price, kept, multiplier);
  return {report.product, quantity - kept, report.last_price, report.fee + worth, report.at, {}};
}

void judge(const Order& order, const ExecutionReported& report, Draft& draft) {
  switch (report.type) {
    case ExecutionType::accepted:
    case ExecutionType::status: return judge_known(order, report, draft);
    case ExecutionType::trade: return judge_trade(order, report, {}, draft);
    case ExecutionType::rejected: return judge_rejection(order, report, draft);
    case ExecutionType::canceled:
    case ExecutionType::expired: return judge_close(order, report, draft);
    case ExecutionType::cancel_rejected: return judge_cancel_rejection(order, report, draft);
  }
}

// ---- orders that are not ours ----
namespace {

std::string text_of(const ExecutionReported& trade) {
  return (trade.side == Side::buy ? "bought " : "sold ") + trade.last_quantity.text() + " " + std::string(trade.product.text()) +
         " at " + trade.last_price.text();
}

}  // namespace

// ---- the venue's own records ----
// A trade of a time whose orders are forgotten here is not news, and positions are compared.
void judge_orphan(const ExecutionReported& report, Draft& draft) {
  const bool trade = report.type == ExecutionType::trade;
  if (trade && (draft.may_be_forgotten(report.at) || draft.disputed(report.order, report.execution))) return;
  if (trade && draft.is_restoring()) return judge_stranger(report, draft);  // it was reported only to the lost node
  Unbooked fact = unbooked_of(report);
  fact.quantity = {};  // the positions of the same records have it
  draft.mismatch(report.order, report.execution, rule::orphan, Severity::critical,
                 trade ? worded("the broker reports a trade that matches no known order: {}", text_of(report))
                       : "the broker reports an unknown open order in this account",
                 fact);
}

void judge_stranger(const ExecutionReported& report, Draft& draft, Quantity kept) {
  const bool trade = report.type == ExecutionType::trade;
  const ExecutionId name = name_of_trade(report);
  if (trade && draft.disputed(report.order, name)) return;
  // Its order may have been ours: then somebody has it, and a comparison tells.
  const Unbooked fact =
      draft.may_be_forgotten(report.at) ? Unbooked{} : unbooked_of(report, kept, draft.multiplier_of(report.product));
  std::string reason =
      trade ? worded("{} with an order that is unknown or was closed too long ago: {}", text_of(report), report.text)
            : worded("received a report for an order that is unknown or was closed too long ago: {}", report.text);
  if (report.text.empty()) reason.resize(reason.rfind(':'));
  draft.mismatch(report.order, name, rule::unknown_order, trade ? Severity::critical : Severity::warning,
                 std::move(reason), fact);
}

void judge_presence(const Order* before, const ExecutionReported& open, std::uint64_t request, Draft& draft) {
  const bool ended = before && (before->closed() || before->lacks_fills());
  if (!ended || before->asked >= request) return;
  if (before->standing.status == OrderStatus::denied || before->standing.status == OrderStatus::rejected) return;  // said already
  illegal(open, *before, Severity::critical, draft);
}

// A cancel that was said before the venue was asked, and the order is there: it was lost, or had no effect.
void judge_cancel(const Order* before, const ExecutionReported& open, std::uint64_t request, Draft& draft) {
  if (!before || !before->cancel_sent || before->asked >= request || draft.is_silent()) return;
  const Order& order = *draft.find(open.order);
  if (order.closed() || !order.allows(OrderChange::ask_cancel)) return;
  auto alert = cancel_alert(open.order, order, draft.moment());
  draft(cancel_command(open.order, order, draft.moment()));
  if (alert) draft(*std::move(alert));
}

namespace {

// After a failover, the broker process proves an order absent only one order window after its deadline. If it cannot read the
// broker's clock, it waits another minute.
bool lookup_is_pending(const Order& order, Time now) {
  constexpr std::int64_t lookup_ns = 120 * ns_per_s;
  if (order.answered || order.placements.empty()) return false;
  const std::int64_t window_ns = order.placements.front().deadline - order.commanded_at;
  return now < order.placements.back().deadline + window_ns + lookup_ns;
}

}  // namespace

void judge_absence(const ClientOrderId& id, const Order& order, const VenueStateReported& report, Draft& draft) {
  const auto reject = [&](std::string reason) {
    const OrderCause cause = order.answered ? OrderCause::other : OrderCause::not_at_venue;
    draft(OrderRejected{id, order.batch, order.leaves(), rule::not_at_venue, std::move(reason), cause});
  };
  // A simulated venue has no placements. Its state lists every fill, so it proves that a stop has ended.
  const bool has_rested = order.is_protective() && order.answered;
  if (has_rested && !order.placements.empty()) return resting_stops::put_in_doubt(id, order, draft);
  if (std::max(order.commanded_at, order.listed_at) < report.since) {
    if (withdraws_doubtful(order)) draft(cancel_command(id, order, draft.moment()));
    if (lookup_is_pending(order, draft.moment().now)) return;
    return draft(AlertTriggered{rule::still_in_doubt, Severity::critical, std::string(id.text()),
                                "The broker's records do not show how this order ended, so further entries in " +
                                    std::string(order.batch.product.text()) +
                                    " wait. See docs/reference/brokers.md#an-order-that-stays-unknown",
                                draft.moment().now});
  }
  const OrderStatus status = order.standing.status;
  const bool ended = (order.answered && status == OrderStatus::pending_cancel) || order.lacks_fills();
  if (order.cumulative > Quantity{} || ended || has_rested)
    return draft(OrderCanceled{id, order.batch, order.cumulative, order.leaves(), false, "no longer open at the venue"});
  if (order.answered) return reject(order_obstacle::accepted_order_missing);
  if (order.commanded_at < report.since)
    return draft(AlertTriggered{rule::still_in_doubt, Severity::critical, std::string(id.text()),
                                "the broker's order history does not go back far enough to include this order",
                                draft.moment().now});
  if (draft.moment().now - order.commanded_at < order_in_flight_ns) return;  // it may still be on its way
  const auto may_still_leave = [&](const Placement& placement) { return draft.moment().now < placement.deadline; };
  if (std::ranges::any_of(order.placements, may_still_leave)) return;
  if (status == OrderStatus::unknown) return reject("the order's state was unknown, and the broker has no record of it");
  if (status == OrderStatus::submitted) return reject("the order was sent, but the broker has no record of it");
}

}  // namespace tally
