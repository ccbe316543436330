#include "node/views/trace.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/rules/given_back.hpp"
#include "messages/json_codec.hpp"
#include "node/views/orders.hpp"

namespace tally {
namespace {

constexpr std::pair<const char*, const char*> stage_names[] = {
    {"S01", "execution intent"}, {"S02", "desired position"}, {"S03", "risk gate"},    {"S04", "order command"},
    {"S05", "provider event"},   {"S06", "reconciliation"},   {"S07", "operator view"},
};
enum Stage : std::size_t { intent_stage, desired, risk, command, provider, reconciliation, operator_view };

const char* side_words(Side side) { return side == Side::buy ? "buy " : "sell "; }

// Rules, kinds and counts: they say the same of everybody.
template <class T>
RedactableText::Piece words(const T& word) {
  if constexpr (std::is_enum_v<T>)
    return std::string(shape::enumerator_name(word));
  else if constexpr (std::is_integral_v<T>)
    return std::to_string(word);
  else
    return std::string(word.text());
}

RedactableText::Piece operator_name(OperatorId by) { return RedactableText::Name{"operator", std::string(by.text())}; }

template <class... Parts>
RedactableText said(const Parts&... parts) {
  RedactableText said;
  (said << ... << parts);
  return said;
}

// Follows all intents at once: one pass over the journal, a record goes to every intent it is about.
class TraceFold {
 public:
  explicit TraceFold(std::optional<IntentId> only) : only_(only) {}

  void fold(const Entry& entry) {
    offset_ = entry.offset;
    at_ = entry.at;
    add_traced_deposits(entry, deposits_);
    for (const Event& event : entry.events) visit_message([&](const auto& body) { take(body); }, event.body);
  }

  // Whether an event of the block can change the trace of the only intent. Each case mirrors a way in which take() finds a trace.
  bool needs(const TraceBlock& block) const {
    const auto named = block.subscriptions.find(only_->subscription);
    const bool names_subscription = named != block.subscriptions.end();
    if (traces_.empty()) return names_subscription && named->second.newest_created >= only_->number;
    const auto alerts = [&](std::string_view subject) { return std::ranges::binary_search(block.alert_subjects, subject); };
    const auto is_only = [&](const auto& intent) { return intent == *only_; };
    const bool is_latest = is_only(latest_of_subscription_.at(only_->subscription));
    if (names_subscription && (is_latest || named->second.oldest_named <= only_->number)) return true;
    if (alerts(text_of(*only_)) || (is_latest && alerts(only_->subscription.text()))) return true;
    if ((block.completes_reconciliation && !unreconciled_.empty()) || (block.resolves_drift && !open_drifts_.empty())) return true;
    return std::ranges::any_of(block.oldest_batches, [&](const auto& oldest) {
      const auto& [product, kind] = oldest.first;
      const auto latest = latest_of_product_.find(product);
      const auto left_short = short_of_product_.find(product);
      return (latest != latest_of_product_.end() && is_only(latest->second)) ||
             (left_short != short_of_product_.end() && std::ranges::any_of(left_short->second, is_only)) ||
             batches_.lower_bound({product, kind, oldest.second}) !=
                 batches_.upper_bound({product, kind, TraceBlock::unnumbered});
    });
  }

  void add_deposits(const TracedDeposits& earlier) { deposits_.insert(earlier.begin(), earlier.end()); }

  // Stands in for the entries up to `last` that were skipped.
  void skip_to(const Entry& last, VenueId venue) {
    offset_ = last.offset;
    at_ = last.at;
    venue_ = venue;
  }

  std::vector<IntentTrace> result(Symbol account) && {
    for (IntentTrace& trace : traces_) {
      trace.account = AccountId(account);
      trace.venue = venue_;
      conclude(trace);
    }
    return std::move(traces_);
  }

 private:
  IntentTrace* find(const IntentId& intent) {
    const auto it = index_.find(intent);
    return it == index_.end() ? nullptr : &traces_[it->second];
  }

  template <class Visit>
  void each_of(const BatchId& batch, Visit visit) {
    if (const auto it = batches_.find(batch); it != batches_.end())
      for (const IntentId& intent : it->second)
        if (IntentTrace* trace = find(intent)) visit(*trace);
  }

  void record(IntentTrace& trace, Stage stage, const char* what, const RedactableText& text, std::string note = {}) {
    trace.stages[stage].records.push_back({offset_, at_, what, text.text(), std::move(note), text});
  }

  void take(const AccountConfigured& configured) { venue_ = configured.venue; }

  void take(const IntentCreated& created) {
    latest_of_product_[created.product] = latest_of_subscription_[created.intent.subscription] = created.intent;
    if (only_ && *only_ != created.intent) return;
    index_[created.intent] = traces_.size();
    unreconciled_.insert(traces_.size());
    IntentTrace& trace = traces_.emplace_back();
    for (const auto& [stage, name] : stage_names) trace.stages.push_back({stage, name, {}});
    trace.intent = created.intent;
    trace.investor = created.investor;
    trace.source = created.source;
    trace.product = created.product;
    trace.desired_position = created.target;
    trace.wanted = created.close + created.open;
    trace.confirmed_position = created.target - created.close - created.open;
    trace.risk_decision = "not judged";
    trace.provider_callback = "none";
    trace.operator_flag = "working";
    RedactableText wish = said("trade ", with_sign(trace.wanted), " ", created.product, " (exit ", with_sign(created.close),
                               ", entry ", with_sign(created.open), "), ");
    const RedactableText cause = intent_cause(created, deposits_);
    for (const RedactableText::Piece& piece : cause.pieces()) wish << piece;
    wish << ", sized at " << created.price << ", virtual capital " << created.virtual_capital;
    if (created.stop_loss_ratio) wish << ", stop ratio " << *created.stop_loss_ratio;
    if (!created.by.empty()) wish << ", on the instruction of " << operator_name(created.by);
    record(trace, intent_stage, "IntentCreated", wish, created.price_source);
    record(trace, desired, "IntentCreated",
           said("target ", with_sign(created.target), " from ", with_sign(trace.confirmed_position)));
  }

  void take(const IntentReleased& released) {
    IntentTrace* trace = find(released.intent);
    if (!trace) return;
    trace->operator_flag = "released " + std::string(released.rule.text());
    if (released.rule == given_back::kept_as_fee) trace->wanted -= released.quantity;  // it got all that there was
    if (trace->filled == trace->wanted && trace->filled != Quantity{}) trace->provider_callback = "filled";
    record(*trace, reconciliation, "IntentReleased",
           said(with_sign(released.quantity), " will not be traded: ", words(released.rule)), released.reason);
  }

  void take(const IntentCancelRequested& cancel) {
    if (IntentTrace* trace = find(cancel.intent))
      record(*trace, command, "IntentCancelRequested", "cancel requested for the unfilled quantity");
  }

  void take(const NettingBatchFormed& formed) {
    for (const BatchRow& row : formed.rows) {
      if (only_ && *only_ != row.intent) continue;
      batches_[formed.batch].push_back(row.intent);
      if (IntentTrace* trace = find(row.intent))
        record(*trace, risk, "NettingBatchFormed",
               said("risk-checked in batch ", formed.batch, " of ", words(formed.rows.size()),
                    formed.rows.size() == 1 ? " intent" : " intents", ", mark price ", formed.mark));
    }
  }

  void take(const RiskApproved& approved) {
    each_of(approved.batch, [&](IntentTrace& trace) {
      if (!denied_.contains(trace.intent))
        trace.risk_decision = approved.scope == ApprovalScope::whole ? "approved" : "closing approved";
      record(trace, risk, "RiskApproved",
             said("buy ", approved.buy, ", sell ", approved.sell, ", limits version ", words(approved.limits_version)));
    });
  }

  void take(const RiskRejected& rejected) {
    for (const IntentId& intent : rejected.intents) {
      IntentTrace* trace = find(intent);
      if (!trace) continue;
      trace->risk_decision = "rejected " + std::string(rejected.rule.text());
      denied_.insert(intent);
      record(*trace, risk, "RiskRejected", said(words(rejected.rule)), rejected.reason);
    }
  }

  void take(const NetOrderRequested& requested) {
    if (requested.batch.kind == BatchKind::shared) short_of_product_.erase(requested.batch.product);  // restates what is wanted
    each_of(requested.batch, [&](IntentTrace& trace) {
      record(trace, command, "NetOrderRequested", said("net ", side_words(requested.side), requested.quantity));
    });
  }

  void take(const OrderCommanded& commanded) {
    each_of(commanded.batch, [&](IntentTrace& trace) {
      trace.orders.push_back(commanded.order);
      record(trace, command, "OrderCommanded",
             said(commanded.order, " ", side_words(commanded.side), commanded.quantity, " ", words(commanded.type)));
    });
  }

  void take(const OrderChangeCommanded& change) {
    const auto of_order = [&](const IntentTrace& trace) { return std::ranges::find(trace.orders, change.order) != trace.orders.end(); };
    for (IntentTrace& trace : traces_)
      if (of_order(trace))
        record(trace, command, "OrderChangeCommanded", said(change.order, " continues as ", words(change.type)));
  }

  void take(const InternalNettingSettled& cross) {
    for (const SplitRow& row : cross.rows) {
      IntentTrace* trace = find(row.intent);
      if (!trace) continue;
      trace->provider_callback = "crossed at mid";
      share(*trace, row);
      record(*trace, command, "InternalNettingSettled",
             said(with_sign(row.quantity), " crossed at mid ", cross.mid, ", cash ", row.cash), cross.mid_source);
    }
  }

  void take(const LotsMoved& moved) {
    const LotMove& move = *moved.move;
    of_fact(move.from, "LotsMoved", said("a rebalance moved ", move.quantity, " to another subscription at ", move.mark));
    of_fact(move.to, "LotsMoved", said("a rebalance moved ", move.quantity, " from another subscription at ", move.mark));
  }

  // A resting stop has no intent, so it is shown with each owner's latest one.
  void take(const StopOrderPlanned& stop) {
    for (const BatchRow& row : stop.rows)
      of_fact(row.intent.subscription, "StopOrderPlanned",
              said("protective stop ", stop.batch, " for ", with_sign(row.close), " at ", stop.level, ", on the instruction of ",
                   operator_name(stop.by)),
              command);
  }

  void take(const StopTriggered& stop) {
    for (const SubscriptionId subscription : stop.subscriptions)
      of_fact(subscription, "StopTriggered",
              said("protective stop at ", stop.level, stop.batch ? " filled at " : " triggered by the node at ", stop.price,
                   ", on the instruction of ", operator_name(stop.by)));
  }

  void take(const FillSplit& split) {
    for (const SplitRow& row : split.rows) {
      if (split.batch.kind == BatchKind::stop)
        of_fact(row.intent.subscription, "FillSplit",
                said("protective stop ", split.order, " filled ", with_sign(row.quantity), " of ", with_sign(split.quantity),
                     " at ", split.price, ", cash ", row.cash, ", fee ", row.fee));
      IntentTrace* trace = find(row.intent);
      if (!trace) continue;
      share(*trace, row);
      trace->provider_callback = trace->filled == trace->wanted ? "filled" : "partial_fill";
      record(*trace, provider, "FillSplit",
             said("filled ", with_sign(row.quantity), " of ", with_sign(split.quantity), " at ", split.price, ", cash ", row.cash,
                  ", fee ", row.fee, ", residual ", row.residual));
    }
  }

  // A fact ends the latest intent of each subscription that it changes, so it is shown in that intent's trace.
  void take(const PositionsConverted& event) {
    for (const ConvertedRow& row : event.rows)
      if (row.after != row.before)
        of_fact(row.subscription, "PositionsConverted",
                said(words(event.kind), ": position ", with_sign(row.before), " became ", with_sign(row.after)));
  }

  void take(const PositionsSettled& event) {
    for (const SettledRow& row : event.rows)
      if (row.quantity != Quantity{})
        of_fact(row.subscription, "PositionsSettled",
                said(words(event.kind), ": position ", with_sign(-row.quantity), " was settled at ", event.price));
  }

  void of_fact(SubscriptionId subscription, const char* what, const RedactableText& text, Stage stage = reconciliation) {
    const auto latest = latest_of_subscription_.find(subscription);
    if (IntentTrace* trace = latest == latest_of_subscription_.end() ? nullptr : find(latest->second))
      record(*trace, stage, what, text);
  }

  void take(const FillCorrected& corrected) {
    for (const CorrectedRow& row : corrected.rows) {
      IntentTrace* trace = find(row.intent);
      if (!trace) continue;
      add_trade(*trace, corrected.change_of(row.quantity), row.cash, row.fee);
      RedactableText change = said(with_sign(row.quantity), " at ", corrected.was);
      if (corrected.price)
        change << " was corrected to " << *corrected.price;
      else
        change << " was busted";
      record(*trace, reconciliation, "FillCorrected", change << ", cash " << row.cash, corrected.reason);
    }
  }

  void share(IntentTrace& trace, const SplitRow& row) { add_trade(trace, row.quantity, row.cash, row.fee); }

  // A reconciliation in an earlier entry proves nothing about this trade, so the next one replaces it.
  void add_trade(IntentTrace& trace, Quantity quantity, Money cash, Money fee) {
    trace.filled += quantity;
    trace.confirmed_position += quantity;
    trace.cash += cash;
    trace.fees += fee;
    const auto outdated = [&](const TraceRecord& one) { return one.what == "ReconciliationCompleted" && one.offset < offset_; };
    if (std::erase_if(trace.stages[reconciliation].records, outdated) > 0) unreconciled_.insert(index_.at(trace.intent));
  }

  void take(const OrderSubmitted& order) { of_provider(order.batch, "OrderSubmitted", said("sent as ", order.order), ""); }
  void take(const OrderAccepted& order) {
    each_of(order.batch, [&](IntentTrace& trace) { trace.venue_orders.push_back(order.venue_order); });
    of_provider(order.batch, "OrderAccepted", said("venue order id ", order.venue_order), "accepted");
  }
  void take(const OrderFilled& fill) {
    of_provider(fill.batch, "OrderFilled",
                said(side_words(fill.side), fill.last_quantity, " at ", fill.last_price, ", cumulative ",
                     fill.cumulative_quantity, ", leaves ", fill.leaves_quantity),
                "");
  }
  void take(const OrderRejected& order) {
    if (rejected_by_venue(order))
      return of_provider(order.batch, "OrderRejected", said(words(order.rule)), "rejected", order.reason);
    each_of(order.batch, [&](IntentTrace& trace) {  // the venue has no part in it
      if (trace.provider_callback == "unknown") trace.provider_callback = "none";
      record(trace, command, "OrderDenied", said(words(order.rule)), order.reason);
    });
  }
  void take(const OrderCanceled& order) {
    of_provider(order.batch, "OrderCanceled", said("unfilled ", order.unfilled), "canceled", order.reason);
  }
  void take(const OrderInDoubt& order) {
    of_provider(order.batch, "OrderInDoubt", "the venue may or may not have received the order", "unknown", order.reason);
  }

  void of_provider(const BatchId& batch, const char* what, const RedactableText& text, const char* callback, const std::string& note = {}) {
    each_of(batch, [&](IntentTrace& trace) {
      if (*callback != 0 && trace.filled == Quantity{}) trace.provider_callback = callback;
      record(trace, provider, what, text, note);
    });
  }

  void take(const IntentsReturned& returned) {
    for (const ReturnedRow& row : returned.rows)
      if (IntentTrace* trace = find(row.intent)) {
        record(*trace, reconciliation, "IntentsReturned", said("unfilled ", with_sign(row.unfilled), ": ", words(returned.rule)),
               returned.reason);
        const bool by_order = returned.rule.text().starts_with("ORDER_");  // expired, cancelled or rejected
        if (by_order && row.unfilled != Quantity{}) short_of_product_[returned.batch.product].push_back(row.intent);
      }
  }

  // A residual concerns every intent that the product's order left short; a difference of positions is told with the latest
  // intent on the product, and is none of its own.
  void take(const DriftDetected& drift) {
    if (drift.kind == DriftKind::cash) return;
    const bool residual = drift.kind == DriftKind::target_residual;
    const std::vector<IntentId> latest{latest_of_product_[drift.product]};
    for (const IntentId& intent : residual ? short_of_product_[drift.product] : latest) {
      const auto place = index_.find(intent);
      if (place == index_.end()) continue;
      if (residual && traces_[place->second].filled == traces_[place->second].wanted) continue;  // a late fill completed it
      open_drifts_[drift.drift].push_back({place->second, residual});
      record(traces_[place->second], reconciliation, "DriftDetected",
             said("expected ", with_sign(drift.expected), ", broker ", with_sign(drift.reported),
                  residual ? ", residual " : ", difference ", with_sign(drift.difference)),
             drift.playbook);
    }
  }

  void take(const DriftResolved& resolved) {
    const auto it = open_drifts_.find(resolved.drift);
    if (it == open_drifts_.end()) return;
    for (const auto& [trace, residual] : it->second)
      record(traces_[trace], reconciliation, "DriftResolved",
             said(words(resolved.resolution), " ", with_sign(resolved.quantity)), resolved.reason);
    open_drifts_.erase(it);
  }

  void take(const ReconciliationCompleted& completed) {
    const char* const clean =
        completed.unverified ? "not verified: the broker reports no positions" : "positions match the broker's";
    for (const std::size_t i : unreconciled_)
      record(traces_[i], reconciliation, "ReconciliationCompleted",
             completed.clean ? clean
                             : said(words(completed.differences), completed.differences == 1 ? " difference" : " differences"));
    unreconciled_.clear();
  }

  // About an intent, or about a subscription while the intent was its latest.
  void take(const AlertTriggered& alert) {
    for (IntentTrace& trace : traces_) {
      const bool of_subscription =
          alert.subject == trace.intent.subscription.text() && latest_of_subscription_[trace.intent.subscription] == trace.intent;
      if (of_subscription || alert.subject == text_of(trace.intent))
        record(trace, operator_view, "AlertTriggered", said(words(alert.rule)), alert.text);
    }
  }

  template <class M>
  void take(const M&) {}

  void conclude(IntentTrace& trace) {
    trace.residual = trace.wanted - trace.filled;
    if (trace.residual == Quantity{}) trace.operator_flag = "done";
    const auto flags = [&](const Flagged& flagged) { return flagged.residual && &traces_[flagged.trace] == &trace; };
    const bool flagged = std::any_of(open_drifts_.begin(), open_drifts_.end(),
                                     [&](const auto& drift) { return std::ranges::any_of(drift.second, flags); });
    if (flagged && trace.residual != Quantity{}) trace.operator_flag = "drift visible for review";
    constexpr std::string_view released = "released ";
    std::string outcome = trace.operator_flag;
    if (outcome.starts_with(released)) {
      const std::string rule = outcome.substr(released.size());
      outcome = (trace.risk_decision == "rejected " + rule ? "entry denied by " : "ended by ") + rule;
    }
    record(trace, operator_view, "Summary",
           said("target ", with_sign(trace.desired_position), ", filled ", with_sign(trace.filled), ", confirmed ",
                with_sign(trace.confirmed_position), ", residual ", with_sign(trace.residual), ": ",
                RedactableText::Piece(outcome)));
  }

  std::optional<IntentId> only_;
  TracedDeposits deposits_;
  std::set<IntentId> denied_;
  std::map<ProductId, IntentId> latest_of_product_;               // also of those that are not traced
  std::map<SubscriptionId, IntentId> latest_of_subscription_;
  Offset offset_ = 0;   // of the entry that was folded last
  Time at_;
  VenueId venue_;
  std::vector<IntentTrace> traces_;
  std::map<IntentId, std::size_t> index_;
  std::map<BatchId, std::vector<IntentId>> batches_;
  struct Flagged {
    std::size_t trace = 0;
    bool residual = false;
  };
  std::map<std::uint64_t, std::vector<Flagged>> open_drifts_;
  std::map<ProductId, std::vector<IntentId>> short_of_product_;  // what the product's last order left untraded, and to whom
  std::set<std::size_t> unreconciled_;  // traces without a reconciliation since their last fill
};

}  // namespace

std::vector<IntentTrace> traces(const Journal& journal, Symbol account, const std::optional<IntentId>& only) {
  return traces(journal, account, only, 1, journal.committed(account));
}

std::vector<IntentTrace> traces(const Journal& journal, Symbol account, const std::optional<IntentId>& only, Offset from, Offset to) {
  return traces(journal, account, only, from, to, {});
}

std::vector<IntentTrace> traces(const Journal& journal, Symbol account, const std::optional<IntentId>& only, Offset from,
                                Offset to, const TracedDeposits& earlier) {
  TraceFold fold(only);
  fold.add_deposits(earlier);
  for_each_entry(journal, account, from, to, [&](const Entry& entry) { fold.fold(entry); });
  return std::move(fold).result(account);
}

std::vector<IntentTrace> indexed_trace(const Journal& journal, Symbol account, const IntentId& intent, const TraceIndex& index) {
  TraceFold fold(intent);
  Offset last = 0;
  VenueId venue;
  index.for_each_block(journal, account, [&](const TraceBlock& block) {
    if (fold.needs(block))
      for_each_entry(journal, account, block.first, block.last, [&](const Entry& entry) { fold.fold(entry); });
    fold.add_deposits(block.deposits);
    last = std::max(last, block.last);
    venue = block.venue;
  });
  if (last > 0) fold.skip_to(*journal.read(account, last, 1).at(0), venue);
  return std::move(fold).result(account);
}

}  // namespace tally
