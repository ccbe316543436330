// Breaks an open drift (a reconciliation break) down into the differences that it accumulated, each with its holders at the time.
#include "node/account/admission/drift_history.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/rules/drift_facts.hpp"
#include "messages/foreign_trade.hpp"
#include "node/account/admission/position_history.hpp"

namespace tally {
namespace {

struct DatedDriftPart {
  EffectiveTime when;
  ExecutionId trade;
  DriftPart part;
  Offset causation = 0;
};

// Reconstructs the parts of a drift from the account's events, which must be passed newest first. Whenever a drift changes, a new
// DriftDetected replaces the previous one. This class follows that chain backwards.
class DriftPartCollector {
 public:
  DriftPartCollector(std::uint64_t drift, ProductId product, PositionTrail positions)
      : next_drift_to_find_(drift), product_(product), positions_(std::move(positions)) {}

  bool needs(const Entry& entry) const { return next_drift_to_find_ != 0 || oldest_ - entry.at <= venue_clock_lead_ns; }

  void take(const Entry& entry, const Message& event) {
    positions_.take(entry, event);
    if (const auto* detected = get_if<DriftDetected>(&event)) on_drift_detected(entry, *detected);
    if (const auto* resolved = get_if<DriftResolved>(&event)) on_drift_assigned(*resolved);
    if (const auto* report = get_if<ReportMismatched>(&event); report && report->rule == unknown_order)
      unknown_trades_.insert(report->execution);
    if (const auto* undo = get_if<BookingReversed>(&event); undo && undo->drift && undo->drift->kind == DriftKind::cash)
      undone_cash_drifts_[entry.offset] = undo->booking.number;
  }

  std::vector<DriftPart> parts(AdmissionContext& context, std::map<SubscriptionId, Quantity> positions) && {
    const std::vector<PositionChange> changes = positions_.changes();
    std::ranges::stable_sort(differences_, std::greater{}, &DatedDriftPart::when);
    std::vector<DriftPart> all;
    auto change = changes.begin();
    for (DatedDriftPart& difference : differences_) {
      for (; change != changes.end() && change->when > difference.when; ++change)
        for (const DriftHolder& row : change->rows) positions[row.subscription] -= row.position;
      // An undo reopens one sum, whose parts may have different owners.
      if (const auto undone = undone_cash_drifts_.find(difference.causation); undone != undone_cash_drifts_.end()) {
        for (DriftPart& part : drift_history(context, undone->second, product_)) append_or_merge(all, std::move(part));
        continue;
      }
      if (const auto* trade = positions_.trade(difference.trade)) {
        difference.part.holders = *trade;
      } else if (is_of_manual_trade(difference)) {
        difference.part.is_of_manual_trade = true;
        if (difference.part.holders.empty()) difference.part.holders = owners_at_[difference.when.first];
      } else if (difference.part.holders.empty()) {
        for (const auto& [subscription, position] : positions)
          if (position != Quantity{}) difference.part.holders.push_back({subscription, position});
      }
      append_or_merge(all, std::move(difference.part));
    }
    return all;
  }

 private:
  bool is_of_manual_trade(const DatedDriftPart& difference) const {
    const DriftPart& part = difference.part;
    return part.amount != Money{} && part.quantity == Quantity{} &&
           (part.cause.starts_with(foreign_fill_cause) || part.cause.starts_with(foreign_fee_cause) ||
            (!difference.trade.empty() && unknown_trades_.contains(difference.trade)));
  }

  static void append_or_merge(std::vector<DriftPart>& all, DriftPart part) {
    const auto same = [](const DriftHolder& a, const DriftHolder& b) {
      return a.subscription == b.subscription && a.position == b.position;
    };
    if (all.empty() || all.back().cause != part.cause || !std::ranges::equal(all.back().holders, part.holders, same))
      return all.push_back(std::move(part));
    all.back().quantity += part.quantity;
    all.back().amount += part.amount;
  }

  // An assignment is journaled as one event for the whole drift, which carries the command's key, followed by one event per
  // share.
  void on_drift_assigned(const DriftResolved& resolved) {
    if (resolved.kind != DriftKind::position) return;
    if (resolved.reverses != 0) return void(reversed_.insert(resolved.reverses));
    if (resolved.subscription && !reversed_.contains(resolved.drift))
      shares_.push_back({*resolved.subscription, resolved.quantity});
    if (!resolved.key.empty()) assignees_[resolved.drift] = std::exchange(shares_, {});
  }

  // The fee of a trade placed directly at the broker belongs to the subscriptions to which that trade was assigned.
  void assign_external_trade_fee(const Entry& entry, const DriftDetected& trade, const DriftOrigin& origin) {
    auto assignees = assignees_.extract(trade.drift);
    if (!assignees || trade.product != product_) return;
    // A reversed assignment has no shares. It reopened the drift at its first trade's time, so use the new assignment.
    if (const auto later = owners_at_.find(origin.first_at); assignees.mapped().empty() && later != owners_at_.end())
      assignees.mapped() = later->second;
    if (assignees.mapped().empty()) return;
    for (const Time at : {origin.first_at, origin.last_at}) owners_at_.try_emplace(at, assignees.mapped());
    if (trade.drift + 1 == last_drift_found_ && differences_.back().when == EffectiveTime{origin.last_at, entry.offset})
      differences_.back().part.holders = assignees.mapped();
    assignees_[origin.replaces] = std::move(assignees.mapped());
  }

  void on_drift_detected(const Entry& entry, const DriftDetected& detected) {
    const DriftOrigin origin = detected.origin.value_or(DriftOrigin{0, detected.at, detected.at, {}, {}, {}});
    if (detected.drift != next_drift_to_find_) return assign_external_trade_fee(entry, detected, origin);
    last_drift_found_ = detected.drift;
    if (!differences_.empty()) {  // each DriftDetected carries the running total
      differences_.back().part.quantity -= detected.difference;
      differences_.back().part.amount -= detected.amount;
    }
    const std::string cause =
        detected.cause.substr(0, detected.cause.find(':'));  // without the quantity and price that may follow
    const ExecutionId fee_execution = detected.kind == DriftKind::cash ? origin.trade : ExecutionId{};
    differences_.push_back(
        {{origin.last_at, entry.offset}, fee_execution, {detected.difference, detected.amount, cause, {}}, entry.causation});
    if (differences_.size() == 1) oldest_ = origin.first_at;
    next_drift_to_find_ = origin.replaces;
  }

  std::uint64_t next_drift_to_find_;  // the next drift to find in the chain of replacements, or 0 when done
  ProductId product_;
  PositionTrail positions_;
  Time oldest_;
  std::vector<DatedDriftPart> differences_;
  std::uint64_t last_drift_found_ = 0;
  std::map<std::uint64_t, std::vector<DriftHolder>> assignees_;  // keyed by the number of a position drift
  std::map<Time, std::vector<DriftHolder>> owners_at_;           // of the assigned trades, by their time
  std::vector<DriftHolder> shares_;                              // shares of the assignment that is being read
  std::set<std::uint64_t> reversed_;
  std::map<Offset, std::uint64_t> undone_cash_drifts_;  // by the entry of the undo
  std::set<ExecutionId> unknown_trades_;  // the Binance adapter reports a manual trade as the fill of an unknown order
};

}  // namespace

std::vector<DriftPart> drift_history(AdmissionContext& context, std::uint64_t drift, ProductId product) {
  LedgerPositions current = ledger_positions(context);
  DriftPartCollector collector(drift, product, PositionTrail(product, std::move(current.drifts)));
  for_each_entry_backwards(context, [&](const Entry& entry) {
    if (!collector.needs(entry)) return false;
    for (auto event = entry.events.rbegin(); event != entry.events.rend(); ++event) collector.take(entry, event->body);
    return true;
  });
  return std::move(collector).parts(context, std::move(current.positions[product]));
}

}  // namespace tally
