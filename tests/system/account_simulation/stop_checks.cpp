// Simulation checks of protective stops, including those that the broker rejects as too far from the price.
#include "tests/system/account_simulation/stop_checks.hpp"

#include "actors/netting_book/netting_book.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::account_simulation {

void StopChecks::on_event(const Message& event) {
  track_orders(event);
  track_restatements(event);
  if (const auto* trigger = get_if<StopTriggered>(&event)) {
    const StopKey stop{trigger->product, trigger->source, trigger->direction.value};
    trigger_keys_.insert(trigger->key);
    if (!trigger->batch) local_triggers_.insert(stop);
    if (distant_.contains(stop)) log_.coverage.count("distant stop triggered");
  }
  if (const auto* intent = get_if<IntentCreated>(&event); intent && trigger_keys_.contains(intent->signal))
    exits_.insert(intent->intent);
  if (const auto* fill = get_if<FillSplit>(&event)) check_trades(fill->batch, fill->rows);
  if (const auto* cross = get_if<InternalNettingSettled>(&event)) check_trades(cross->batch, cross->rows);
  if (const auto* alert = get_if<AlertTriggered>(&event);
      alert && alert->severity == Severity::critical && alert->text.find(order_obstacle::stop_too_far) != std::string::npos)
    violate("a distant stop raises no critical alert", alert->subject);
}

void StopChecks::track_orders(const Message& event) {
  if (const auto* planned = get_if<StopOrderPlanned>(&event)) {
    const StopKey stop{planned->batch.product, planned->source, -sign(planned->rows.front().close)};
    orders_[planned->batch] = stop;
    distant_.erase(stop);
  }
  if (const auto* cancel = get_if<CancelRequested>(&event)) cancelled_.insert(cancel->batch);
  if (const auto* rejected = get_if<OrderRejected>(&event); rejected && order_obstacle::is_stop_too_far(rejected->reason)) {
    distant_.insert(orders_.at(rejected->batch));
    log_.coverage.count(cancelled_.contains(rejected->batch) ? "distant stop rejected during its cancel"
                                                             : "distant stop rejected");
  }
}

void StopChecks::track_restatements(const Message& event) {
  if (const auto* drift = get_if<DriftDetected>(&event)) drift_sizes_[drift->drift] = abs(drift->difference);
  if (const auto* resolved = get_if<DriftResolved>(&event); resolved && resolved->subscription)
    restated_[*resolved->subscription] += drift_sizes_.at(resolved->drift);
  if (const auto* moved = get_if<LotsMoved>(&event))
    for (const auto& [batch, stop] : orders_) moved_since_[{batch, moved->subscription}] += abs(moved->move->quantity);
  if (const auto* corrected = get_if<FillCorrected>(&event); corrected && !corrected->price)
    for (const CorrectedRow& row : corrected->rows) restated_[row.intent.subscription] += abs(row.quantity);
}

// A bust, an assignment or a move can reduce a position whose exit is already at the broker. Only that quantity may pass through
// zero.
void StopChecks::check_trades(const BatchId& batch, const std::vector<SplitRow>& rows) const {
  for (const SplitRow& row : rows) {
    if (batch.kind != BatchKind::stop && !exits_.contains(row.intent)) continue;
    const SubscriptionId subscription = row.intent.subscription;
    const Quantity left = oracle_.subscriptions().at(subscription).balances.position(batch.product);
    Quantity restated = restated_.contains(subscription) ? restated_.at(subscription) : Quantity{};
    if (const auto moved = moved_since_.find({batch, subscription}); moved != moved_since_.end()) restated += moved->second;
    if (sign(left) == sign(row.quantity) && abs(left) > restated)
      violate("a stop closes no position twice", subscription, "trades", row.quantity, "and is left with", left);
  }
}

void StopChecks::check_between_inputs(SimulatedNode& node) const {
  for (const ProductDefined& defined : universe().products) {
    const auto& book = node.state<NettingBook>(defined.product.symbol()).protection;
    if (!book) continue;
    for (const SourceStop& stop : book->stops)
      if (stop.deferred && !distant_.contains({defined.product, stop.source, stop.terms.direction.value}))
        violate("a stop is deferred only if the broker has rejected it", stop.source, defined.product);
  }
}

}  // namespace tally::account_simulation
