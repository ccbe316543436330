#include "node/account/drift_history.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace tally {
namespace {

constexpr Offset history_piece = 1'024;                   // entries read at once
constexpr std::int64_t venue_clock_lead_ns = ns_per_day;  // by how much a venue's timestamp may exceed its time of recording

using EffectiveTime = std::pair<Time, Offset>;

struct PositionChange {
  EffectiveTime when;
  std::vector<DriftHolder> rows;
};

struct RecordedFact {
  EffectiveTime when;
  ExecutionId trade;
  DriftPart part;
};

// Takes the account's events from the newest to the oldest.
class DriftTrail {
 public:
  DriftTrail(std::uint64_t drift, ProductId product) : wanted_(drift), product_(product) {}

  bool needs(const Entry& entry) const { return wanted_ != 0 || oldest_ - entry.at <= venue_clock_lead_ns; }

  void take(const Entry& entry, const Message& event) {
    if (const auto* fill = std::get_if<FillSplit>(&event); fill && fill->batch.product == product_) {
      if (!busted_.contains({fill->order, fill->execution})) note_rows({fill->at, entry.offset}, fill->rows);
      trades_.try_emplace(fill->execution, holders_in(fill->rows));
    } else if (const auto* cross = std::get_if<InternalNettingSettled>(&event); cross && cross->batch.product == product_) {
      note_rows({entry.at, entry.offset}, cross->rows);
    } else if (const auto* corrected = std::get_if<FillCorrected>(&event); corrected && !corrected->price) {
      if (!corrected->rows.empty()) busted_.emplace(corrected->order, corrected->execution);
    } else if (const auto* resolved = std::get_if<DriftResolved>(&event)) {
      if (resolved->kind != DriftKind::position || resolved->product != product_ || !resolved->subscription) return;
      assigned_[resolved->drift] = {{{}, entry.offset}, {{*resolved->subscription, resolved->quantity}}};
    } else if (const auto* found = std::get_if<DriftDetected>(&event)) {
      note_drift(entry, *found);
    }
  }

  std::vector<DriftPart> parts(const std::vector<DriftHolder>& today) && {
    std::map<SubscriptionId, Quantity> positions;
    for (const DriftHolder& holder : today) positions[holder.subscription] = holder.position;
    std::ranges::stable_sort(changes_, std::greater{}, &PositionChange::when);
    std::ranges::stable_sort(facts_, std::greater{}, &RecordedFact::when);
    std::vector<DriftPart> all;
    auto change = changes_.begin();
    for (RecordedFact& fact : facts_) {
      for (; change != changes_.end() && change->when > fact.when; ++change)
        for (const DriftHolder& row : change->rows) positions[row.subscription] -= row.position;
      if (const auto trade = trades_.find(fact.trade); trade != trades_.end()) {
        fact.part.holders = trade->second;
      } else {
        for (const auto& [subscription, position] : positions)
          if (position != Quantity{}) fact.part.holders.push_back({subscription, position});
      }
      append(all, std::move(fact.part));
    }
    return all;
  }

 private:
  static std::vector<DriftHolder> holders_in(const std::vector<SplitRow>& rows) {
    std::vector<DriftHolder> holders;
    holders.reserve(rows.size());
    for (const SplitRow& row : rows) holders.push_back({row.intent.subscription, row.quantity});
    return holders;
  }

  static void append(std::vector<DriftPart>& all, DriftPart part) {
    const auto same = [](const DriftHolder& a, const DriftHolder& b) {
      return a.subscription == b.subscription && a.position == b.position;
    };
    if (all.empty() || all.back().cause != part.cause || !std::ranges::equal(all.back().holders, part.holders, same))
      return all.push_back(std::move(part));
    all.back().quantity += part.quantity;
    all.back().amount += part.amount;
  }

  void note_rows(EffectiveTime when, const std::vector<SplitRow>& rows) { changes_.push_back({when, holders_in(rows)}); }

  // An assigned position counts from the time of its own fact.
  void note_drift(const Entry& entry, const DriftDetected& found) {
    const DriftOrigin origin = found.origin.value_or(DriftOrigin{0, found.at, found.at, {}, {}, {}});
    if (auto assignment = assigned_.extract(found.drift)) {
      assignment.mapped().when.first = origin.first_at;
      changes_.push_back(std::move(assignment.mapped()));
    }
    if (found.drift != wanted_) return;
    if (!facts_.empty()) {  // each drift states the sum so far
      facts_.back().part.quantity -= found.difference;
      facts_.back().part.amount -= found.amount;
    }
    const std::string cause = found.cause.substr(0, found.cause.find(':'));  // without the quantity and price that may follow
    facts_.push_back({{origin.last_at, entry.offset}, origin.trade, {found.difference, found.amount, cause, {}}});
    if (facts_.size() == 1) oldest_ = origin.first_at;
    wanted_ = origin.replaces;
  }

  std::uint64_t wanted_;  // the next drift of the chain; 0: all were found
  ProductId product_;
  Time oldest_;
  std::vector<RecordedFact> facts_;
  std::vector<PositionChange> changes_;
  std::map<ExecutionId, std::vector<DriftHolder>> trades_;
  std::map<std::uint64_t, PositionChange> assigned_;
  std::set<std::pair<ClientOrderId, ExecutionId>> busted_;
};

}  // namespace

std::vector<DriftPart> drift_history(const Journal& journal, Symbol account, std::uint64_t drift, ProductId product,
                                     const std::vector<DriftHolder>& holders) {
  DriftTrail trail(drift, product);
  for (Offset to = journal.end(account); to > 0;) {
    const Offset from = to - std::min(to, history_piece) + 1;
    std::vector<Entry> entries;
    for_each_entry(journal, account, from, to, [&](const Entry& entry) { entries.push_back(entry); });
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
      if (!trail.needs(*entry)) return std::move(trail).parts(holders);
      for (auto event = entry->events.rbegin(); event != entry->events.rend(); ++event) trail.take(*entry, event->body);
    }
    to = from - 1;
  }
  return std::move(trail).parts(holders);
}

}  // namespace tally
