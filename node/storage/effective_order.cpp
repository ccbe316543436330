#include "node/storage/effective_order.hpp"

#include <algorithm>

#include "actors/treasury/facts/lost_fill_fees.hpp"

namespace tally {
namespace {

void add_split_correction(PositionsConverted& split, const PositionsConverted& correction) {
  for (const ConvertedRow& change : correction.rows) {
    auto row = std::ranges::find(split.rows, change.subscription, &ConvertedRow::subscription);
    if (row == split.rows.end()) row = split.rows.insert(row, {change.investor, change.subscription, {}, {}});
    row->after += change.after - change.before;
    row->cash += change.cash;
    row->residual += change.residual;
    row->fee += change.fee;
  }
}

FillSplit lost_share_as_fill(const DriftResolved& share, Money fee) {
  FillSplit fill;
  fill.batch.product = share.product;
  fill.execution = ExecutionId("drift:" + std::to_string(share.drift));
  fill.price = share.price;
  fill.at = share.traded_at;
  fill.currency = share.cash_currency;
  set_multiplier(fill, multiplier_of(share));
  const Money cash = -notional(share.price, share.quantity, multiplier_of(share)) - fee;
  fill.rows.push_back({{*share.subscription}, *share.investor, share.quantity, cash, fee, {}});
  return fill;
}

}  // namespace

// The first pass over the journal, which finds the events to move.
class EffectiveOrder::Search {
 public:
  decltype(removed_) removed;
  std::map<std::uint64_t, MovedEvent> splits;      // by fact
  std::map<std::uint64_t, MovedEvent> lost_fills;  // by drift

  void take(const Entry& entry) {
    fees_.clear();
    for (const Event& event : entry.events) {
      ++place_;
      if (const auto* converted = get_if<PositionsConverted>(&event.body)) take_conversion(*converted);
      if (const auto* drift = get_if<DriftResolved>(&event.body)) take_drift(*drift, lost_fill_share_in(event.body) != nullptr);
      if (const auto* settled = get_if<PositionsSettled>(&event.body)) last_conversions_[settled->product] = place_;
      if (get_if<LotsRestated>(&event.body)) removed[place_];
    }
    const std::int64_t day = entry.at.ns / ns_per_day;
    day_ends_.erase(day_ends_.upper_bound(day), day_ends_.end());
    day_ends_[day] = place_;
  }

 private:
  struct LostFee {
    std::uint64_t drift = 0;
    Place place = 0;
    Money amount;
  };

  // No event moves back further than the day before its own, because an older trade may carry the date of a wrong clock.
  Place earliest_place(Time at) const {
    const auto later = day_ends_.lower_bound(at.ns / ns_per_day - 1);
    return later == day_ends_.begin() ? 0 : std::prev(later)->second;
  }

  void take_conversion(const PositionsConverted& event) {
    if (event.kind != FactKind::split) {
      if (event.ended || !event.into.empty()) last_conversions_[event.product] = place_;
      return;
    }
    removed[place_];
    if (event.reversal) return void(splits.erase(event.fact));
    if (const auto split = splits.find(event.fact); split != splits.end())
      return add_split_correction(std::get<PositionsConverted>(split->second.event), event);
    const Place earliest = event.at > event.effective_at ? earliest_place(event.effective_at) : place_;
    splits.emplace(event.fact, MovedEvent{event, event.product, event.effective_at, place_, earliest});
  }

  // The shares of a lost fill's fee precede those of its quantity, in the same entry.
  void take_drift(const DriftResolved& drift, bool is_lost_share) {
    if (drift.reverses != 0) {
      if (lost_fills.erase(drift.reverses) + included_fees_.erase(drift.reverses) > 0) removed[place_];
      return;
    }
    if (!drift.is_lost_trade() || !drift.subscription || !drift.base_currency.empty()) return;
    const std::tuple owner(*drift.subscription, drift.product, drift.traded_at);
    if (!is_lost_share) return void(fees_[owner] = {drift.drift, place_, -drift.amount});
    const auto fee = fees_.extract(owner);
    if (fee) {
      removed[fee.mapped().place];
      included_fees_.insert(fee.mapped().drift);
    }
    removed[place_];
    const Place earliest = std::max(earliest_place(drift.traded_at), last_conversions_[drift.product]);
    lost_fills.emplace(drift.drift, MovedEvent{lost_share_as_fill(drift, fee ? fee.mapped().amount : Money{}), drift.product,
                                               drift.traded_at, place_, earliest});
  }

  Place place_ = 0;
  std::map<std::int64_t, Place> day_ends_;
  std::map<ProductId, Place> last_conversions_;  // such as a merger, which is not allocated again for a lost fill
  std::map<std::tuple<SubscriptionId, ProductId, Time>, LostFee> fees_;
  std::set<std::uint64_t> included_fees_;  // by drift
};

EffectiveOrder::EffectiveOrder(const Journal& journal, Symbol account, Offset end) {
  Search search;
  for_each_entry(journal, account, 1, end, [&](const Entry& entry) { search.take(entry); });
  removed_ = std::move(search.removed);
  for (auto* found : {&search.splits, &search.lost_fills})  // at equal times, the split is first
    for (auto& [number, moved] : *found) {
      removed_[moved.booked].emplace(moved.product, moved.at);
      waiting_[moved.product].push_back(std::move(moved));
    }
  for (auto& [product, events] : waiting_) std::ranges::stable_sort(events, {}, &MovedEvent::at);
}

void EffectiveOrder::take(const Entry& entry, const Message& event, const Visit& visit) {
  if (const auto* found = get_if<DriftDetected>(&event)) accounting::record_drift(drifts_, *found);
  if (const auto* resolved = get_if<DriftResolved>(&event)) accounting::record_drift(drifts_, *resolved);
  if (const auto removed = removed_.find(++place_); removed != removed_.end()) {
    if (removed->second) release(removed->second->first, removed->second->second, visit);
    return;
  }
  if (!waiting_.empty())
    for (const auto& change : accounting::dated_changes(event, entry.at, drifts_, [](std::uint64_t) { return std::nullopt; }))
      if (change.quantity != Quantity{}) release(change.product, change.at, visit);
  visit(event);
}

void EffectiveOrder::release(ProductId product, Time until, const Visit& visit) {
  const auto found = waiting_.find(product);
  if (found == waiting_.end()) return;
  std::vector<MovedEvent>& events = found->second;
  const auto is_due = [&](const MovedEvent& moved) { return moved.at <= until && moved.earliest <= place_; };
  for (const MovedEvent& moved : events)
    if (is_due(moved)) visit(moved.event);
  std::erase_if(events, is_due);
  if (events.empty()) waiting_.erase(found);
}

}  // namespace tally
