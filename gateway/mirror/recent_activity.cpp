#include "gateway/mirror/recent_activity.hpp"

#include "gateway/mirror/rule_causes.hpp"
#include "node/account/fact_history.hpp"

namespace tally {

class RecentActivity::Taking {
 public:
  Taking(RecentActivity& all, const Entry& entry, std::uint32_t number) : all_(all), entry_(entry), number_(number) {}

  // The first investor keeps the name. An attempt by another one is denied.
  void operator()(const SubscriptionUpdated& now) { all_.owners_.try_emplace(now.subscription, now.investor, now.source); }

  void operator()(const SignalReceived& signal) {
    all_.signals_.add({signal.key, signal.product}) = {entry_.offset,
                                                       entry_.at,
                                                       signal.source,
                                                       signal.product,
                                                       signal.key,
                                                       signal.direction,
                                                       signal.stop_loss_ratio,
                                                       signal.mark,
                                                       static_cast<std::uint32_t>(signal.subscriptions.size()),
                                                       0};
  }
  void operator()(const IntentCreated& wish) {
    IntentRow& row = all_.intents_.add(wish.intent);
    row.offset = entry_.offset;
    row.at = entry_.at;
    row.intent = wish.intent;
    row.subscription = wish.intent.subscription;
    row.investor = wish.investor;
    row.source = wish.source;
    row.product = wish.product;
    row.reason = wish.reason;
    row.signal = wish.signal;
    row.target = wish.target;
    row.wanted = wish.close + wish.open;
    row.price = wish.price;
    if (SignalRow* signal = all_.signals_.find({wish.signal, wish.product})) ++signal->intents;
  }
  void operator()(const IntentReleased& released) {
    IntentRow* row = all_.intents_.find(released.intent);
    if (!row) return;
    row->released += released.quantity;
    row->rule = released.rule;
    row->why = released.reason;
    row->cause = cause_of_rule(released.rule);
    settle(*row);
  }
  void operator()(const FillSplit& split) {
    for (const SplitRow& row : split.rows) take(row, split.batch.product, split.price, FillKind::market, split.currency);
  }
  void operator()(const InternalNettingSettled& cross) {
    for (const SplitRow& row : cross.rows) take(row, cross.batch.product, cross.mid, FillKind::internal, cross.currency);
  }
  void operator()(const FillCorrected& corrected) {
    for (const CorrectedRow& row : corrected.rows) {
      FillRow& fill = add(row.intent.subscription, corrected.product, FillKind::correction);
      fill.quantity = corrected.change_of(row.quantity);
      fill.price = corrected.price.value_or(corrected.was);
      fill.fee = row.fee;
      fill.cash = row.cash;
      fill.intent = row.intent;
      fill.currency = corrected.currency;
    }
  }
  void operator()(const DriftResolved& drift) {
    if (drift.kind != DriftKind::position || drift.resolution != DriftResolution::assigned || !drift.subscription) return;
    FillRow& fill = add(*drift.subscription, drift.product, FillKind::drift);
    fill.quantity = drift.quantity;
    fill.price = drift.price;
    fill.cash = -notional(drift.price, drift.quantity, multiplier_of(drift));
    fill.currency = drift.cash_currency;
  }
  void operator()(const CashAttributed& cash) { book(cash); }
  void operator()(const PositionsConverted& converted) { book(converted); }
  void operator()(const PositionsSettled& settled) { book(settled); }
  void operator()(const AlertTriggered& alert) {
    all_.alerts_.add({entry_.offset, number_}) = {entry_.offset,  number_,       alert.at,  alert.rule,
                                                  alert.severity, alert.subject, alert.text};
  }
  void operator()(const StrategyIntent& wish) {
    all_.decisions_[{wish.strategy, wish.role}] = {entry_.offset,  wish.version, wish.role,     wish.product,
                                                   wish.direction, wish.rule,    wish.evidence, wish.anchor_closed_at};
  }
  void operator()(const EntityRestarted& restarted) {
    ++all_.lives_[restarted.entity].restarts;
    note(restarted.entity, {entry_.offset, entry_.recorded_at, restarted.input, restarted.attempt, restarted.cause, false});
  }
  void operator()(const EntityStopped& stopped) {
    all_.lives_[stopped.entity].restarts += stopped.attempt;
    note(stopped.entity, {entry_.offset, entry_.recorded_at, stopped.input, stopped.attempt, stopped.cause, true});
  }
  template <class M>
  void operator()(const M&) {}

 private:
  // Rows of one entry have numbers of their own: a fill has one for each subscription.
  FillRow& add(SubscriptionId subscription, ProductId product, FillKind kind) {
    const std::uint32_t number = number_ * 100'000 + rows_++;
    FillRow& fill = all_.fills_.add({entry_.offset, number});
    fill.offset = entry_.offset;
    fill.number = number;
    fill.at = entry_.at;
    fill.subscription = subscription;
    fill.product = product;
    fill.kind = kind;
    if (const auto owner = all_.owners_.find(subscription); owner != all_.owners_.end())
      std::tie(fill.investor, fill.source) = owner->second;
    return fill;
  }
  void take(const SplitRow& row, ProductId product, Price price, FillKind kind, const std::string& currency) {
    FillRow& fill = add(row.intent.subscription, product, kind);
    fill.quantity = row.quantity;
    fill.price = price;
    fill.fee = row.fee;
    fill.cash = row.cash;
    fill.intent = row.intent;
    fill.currency = currency;
    if (IntentRow* intent = all_.intents_.find(row.intent)) {
      intent->filled += row.quantity;
      settle(*intent);
    }
  }
  // Daily accruals are left out, because they would displace everything else.
  template <class Ledger>
  void book(const Ledger& event) {
    FactShares shares;
    shares.take(entry_.events[number_].body);
    for (const FactShare& share : shares.rows()) {
      const Money cash = share.amount - share.unpaid;
      const bool is_due = event.fact != 0 && share.unpaid != Money{};
      if (cash == Money{} && !is_due && share.position_change == Quantity{} && share.delivered == Quantity{}) continue;
      const std::uint32_t number = number_ * 100'000 + rows_++;
      all_.bookings_.add({entry_.offset, number}) = {entry_.offset,
                                                     number,
                                                     event.at,
                                                     event.fact,
                                                     event.kind,
                                                     event.product,
                                                     event.currency,
                                                     share.investor,
                                                     share.subscription,
                                                     share.position,
                                                     share.position_change,
                                                     share.delivered,
                                                     share.receiver,
                                                     cash,
                                                     share.unpaid,
                                                     share.tax};
    }
  }
  static void settle(IntentRow& row) {
    if (row.filled + row.released != row.wanted) return;
    row.state = row.filled == Quantity{} ? IntentState::released : IntentState::done;
  }
  void note(const EntityRef& entity, RestartRow row) {
    std::vector<RestartRow>& last = all_.lives_[entity].last;
    if (last.size() >= restarts_max) last.erase(last.begin());
    last.push_back(std::move(row));
  }

  RecentActivity& all_;
  const Entry& entry_;
  const std::uint32_t number_;
  std::uint32_t rows_ = 0;
};

void RecentActivity::fold(const Entry& entry) {
  for (std::uint32_t number = 0; number < entry.events.size(); ++number) {
    const Event& event = entry.events[number];
    if (event.stream.kind != EntityKind::none) {
      Life& life = lives_[event.stream];
      life.version = event.stream_sequence;
      life.last_input = entry.causation;
    }
    fold_open_alerts(open_alerts_, event.body, entry.offset);
    std::visit(Taking(*this, entry, number), event.body);
  }
}

}  // namespace tally
