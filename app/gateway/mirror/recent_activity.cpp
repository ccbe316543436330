// Tracks each actor's version and restarts, each subscription's latest intent, each strategy's latest decision, and the open
// alerts, by applying journal events.
#include "app/gateway/mirror/recent_activity.hpp"

namespace tally {

class RecentActivity::EventApplier {
 public:
  EventApplier(RecentActivity& activity, const Entry& entry, std::uint32_t number)
      : activity_(activity), entry_(entry), event_index_(number) {}

  // These four events register actors, so that an actor is listed before it has emitted anything.
  void operator()(const SubscriptionUpdated& updated) {
    activity_.actor_histories_[{EntityKind::subscription, updated.subscription.symbol()}];
  }
  void operator()(const CashAttributed& attributed) {  // a fee's recipient may never make a deposit
    for (const CashRow& row : attributed.rows)
      if (row.subscription.empty()) activity_.actor_histories_[{EntityKind::investor, row.investor.symbol()}];
  }
  void operator()(const ProductDefined& defined) {
    for (const EntityKind kind : {EntityKind::signal, EntityKind::netting_book})
      activity_.actor_histories_[{kind, defined.product.symbol()}];
  }
  void operator()(const AccountConfigured& configured) {
    using enum EntityKind;
    for (const EntityKind kind : {broker_session, reconciliation, risk_authority, transfers, treasury})
      activity_.actor_histories_[{kind, configured.account.symbol()}];
  }

  void operator()(const IntentCreated& intent) {
    activity_.last_intents_[intent.intent.subscription] = intent_row(entry_, intent);
  }
  void operator()(const IntentReleased& released) {
    if (IntentRow* row = find(released.intent)) add_released(*row, released);
  }
  void operator()(const FillSplit& split) { add_allocations(split.rows); }
  void operator()(const InternalNettingSettled& cross) { add_allocations(cross.rows); }
  void operator()(const ReconciliationCompleted&) {
    if (entry_.at != Time{}) activity_.reconciled_at_ = entry_.at;  // a bar-driven clock is 0 until the first bar
  }
  void operator()(const AlertTriggered& alert) {
    activity_.last_alert_ = {entry_.offset, event_index_, alert.at, alert.rule, alert.severity, alert.subject, alert.text};
  }
  void operator()(const StrategyIntent& intent) {
    activity_.decisions_[{intent.strategy, intent.role}] = {entry_.offset,   intent.version,         intent.role,
                                                            intent.product,  intent.direction,       intent.rule,
                                                            intent.evidence, intent.anchor_closed_at};
  }
  void operator()(const EntityRestarted& restarted) {
    ++activity_.actor_histories_[restarted.entity].restarts;
    record_restart(restarted.entity,
                   {entry_.offset, entry_.recorded_at, restarted.input, restarted.attempt, restarted.cause, false});
  }
  void operator()(const EntityStopped& stopped) {
    activity_.actor_histories_[stopped.entity].restarts += stopped.attempt;
    record_restart(stopped.entity, {entry_.offset, entry_.recorded_at, stopped.input, stopped.attempt, stopped.cause, true});
  }
  template <class M>
  void operator()(const M&) {}

 private:
  IntentRow* find(const IntentId& intent) {
    const auto last = activity_.last_intents_.find(intent.subscription);
    return last != activity_.last_intents_.end() && last->second.intent == intent ? &last->second : nullptr;
  }
  void add_allocations(const auto& shares) {
    for (const SplitRow& share : shares)
      if (IntentRow* row = find(share.intent)) add_filled(*row, share.quantity);
  }
  void record_restart(const EntityRef& entity, RestartRow row) {
    std::vector<RestartRow>& last = activity_.actor_histories_[entity].last;
    if (last.size() >= restarts_max) last.erase(last.begin());
    last.push_back(std::move(row));
  }

  RecentActivity& activity_;
  const Entry& entry_;
  const std::uint32_t event_index_;
};

void RecentActivity::fold(const Entry& entry) {
  for (std::uint32_t number = 0; number < entry.events.size(); ++number) {
    const Event& event = entry.events[number];
    if (event.stream.kind != EntityKind::none) {
      Life& actor_history = actor_histories_[event.stream];
      actor_history.version = event.stream_sequence;
      actor_history.last_input = entry.causation;
      if (!std::holds_alternative<DeadlineSet>(event.body) && !std::holds_alternative<AlertTriggered>(event.body)) {
        actor_history.decision_entry = entry.offset;
        actor_history.decision_event = number;
      }
    }
    fold_open_alerts(open_alerts_, event.body, entry.offset);
    visit_message(EventApplier(*this, entry, number), event.body);
  }
}

}  // namespace tally
