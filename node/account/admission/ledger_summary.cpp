// Cached summaries of the ledger changes and prices in a prefix of the journal, so that booking a backdated payment or corporate
// action need not read all of it. The summaries are stored in the journal's cache of derived state (`kept_fold`).
#include "node/account/admission/ledger_summary.hpp"

#include <algorithm>
#include <bit>
#include <tuple>

#include "actors/treasury/facts/fact_booking.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {

BOOST_DESCRIBE_ENUM(ChangeCause, fill, cross, correction, drift, cash_drift, position_fact, cash_fact, transfer)
namespace accounting {
BOOST_DESCRIBE_STRUCT(DatedChange, (), (at, investor, subscription, product, currency, quantity, cash, unpaid, cause, kind))
}
BOOST_DESCRIBE_STRUCT(DatedLedger, (), (sums, splits, pay_dates, day_end, waiting))
BOOST_DESCRIBE_STRUCT(LedgerSummary, (), (ledger, changes, marks))

namespace {

constexpr Offset summary_stride = kept_fold::worth_keeping;

void track_splits_and_booking_dates(DatedLedger& ledger, const Message& event) {
  if (const auto* converted = get_if<PositionsConverted>(&event)) note_split(ledger.splits, *converted);
  if (const auto* recorded = get_if<FactRecorded>(&event);
      recorded && ledger.pay_dates[recorded->number] != accounting::paid_when_booked)
    ledger.pay_dates[recorded->number] = recorded->fact->pay_at;
  if (const auto* allocated = get_if<FactAllocated>(&event); allocated && allocated->accrued)
    ledger.pay_dates[allocated->fact] = accounting::paid_when_booked;
  if (const auto* awaited = get_if<ClosingMarksAwaited>(&event); awaited && awaited->day_end == ledger.day_end)
    ledger.waiting.insert(ledger.day_end);
  if (const auto* accrued = get_if<DayAccrued>(&event)) ledger.waiting.erase(accrued->day_end);
  if (const auto* set = get_if<DeadlineSet>(&event);
      set && set->target.kind == EntityKind::treasury && set->name == treasury_deadline::day_end)
    ledger.day_end = set->at;
}

// Returns the price as the venue quoted it. A price from before the latest booked stock split is journaled split-adjusted with
// its original timestamp, so that adjustment is undone.
PeriodMark mark_as_quoted(PeriodMark mark, const SplitHistory& booked) {
  if (!booked.empty() && mark.at <= booked.back().effective_at)
    mark.price = price_after_split(mark.price, booked.back().old_shares, booked.back().new_shares);
  return mark;
}

// Extends `earlier` to entry `end`. Changes up to `cutoff` are summed, and later ones are listed individually.
LedgerSummary extended_summary(const LedgerSummary& earlier, const Journal& journal, Symbol account, Offset end, Time cutoff) {
  LedgerSummary summary{earlier.ledger};
  // Purchases and sales are summed separately. They could otherwise net to cash without a quantity, which is booked differently.
  std::map<std::tuple<InvestorId, SubscriptionId, ProductId, std::string, int, bool>, accounting::DatedChange> sums;
  std::map<ProductId, PeriodMark> newest;
  const auto add = [&](const accounting::DatedChange& change, Time booked_at) {
    if (std::max(change.at, booked_at) > cutoff) return void(summary.changes.emplace_back(change, booked_at));
    const auto [sum, is_new] = sums.try_emplace({change.investor, change.subscription, change.product, change.currency,
                                                 sign(change.quantity), change.kind == FactKind::spin_off},
                                                change);
    if (is_new) return;
    sum->second.quantity += change.quantity;
    sum->second.cash += change.cash;
    sum->second.unpaid += change.unpaid;
  };
  const auto on_mark = [&](const PeriodMark& mark) {
    if (mark.at <= cutoff) return keep_newer_mark(newest.try_emplace(mark.product, mark).first->second, mark);
    if (newest.contains(mark.product)) summary.marks.push_back(newest.at(mark.product));  // it may supply the exchange rate
    summary.marks.push_back(mark);
  };
  const LedgerVisitor visit{add, on_mark};
  earlier.replay(visit);
  for_each_entry(journal, account, earlier.ledger.sums.through + 1, end,
                 [&](const Entry& entry) { summary.ledger.apply(entry, visit); });
  for (const auto& [key, sum] : sums) summary.changes.emplace_back(sum, cutoff);
  for (const auto& [product, mark] : newest) summary.marks.push_back(mark);
  return summary;
}

// Summary n ends at journal entry n * summary_stride. For each power of two, the two newest odd multiples are kept, so summaries
// are dense near the end of the journal and sparser further back.
bool is_summary_retained(Offset number, Offset newest) { return newest - number < Offset{4} << std::countr_zero(number); }

std::string summary_row_name(Offset number) {
  const int level = std::countr_zero(number);
  std::string name = "ledger" + std::to_string(level) + '.' + std::to_string((number >> level) % 4) + "/1/";
  kept_fold::add_layout<LedgerSummary>(name);
  return name;
}

std::optional<LedgerSummary> cached_summary(const Journal& journal, Symbol account, Offset number) try {
  const auto row = kept_fold::find(journal, account, summary_row_name(number));
  return row && row->offset == number * summary_stride ? std::optional(read_state<LedgerSummary>(row->state)) : std::nullopt;
} catch (const StoredError&) {  // written by another version
  return std::nullopt;
}

}  // namespace

void DatedLedger::apply(const Entry& entry, const LedgerVisitor& visit) {
  sums.through = entry.offset;
  for (const Event& event : entry.events) {
    sums.apply(event.body);
    track_splits_and_booking_dates(*this, event.body);
    for_each_mark(event.body, [&](const PeriodMark& mark) {
      visit.mark(std::holds_alternative<ClosingMarksRecorded>(event.body) ? mark : mark_as_quoted(mark, splits[mark.product]));
    });
    for_each_ledger_change(event.body, [&](const LedgerChange& change) {
      if (change.cause == ChangeCause::fill || change.delivery) visit.mark({change.product, change.at, change.price});
    });
    // A day that is waiting for its closing marks is accrued later, and includes everything booked in the meantime.
    const Time booked_at = waiting.empty() ? entry.at : *waiting.begin() + -1;
    const auto pay_date = [this](std::uint64_t number) { return pay_dates[number]; };
    for (accounting::DatedChange& change : accounting::dated_changes(event.body, entry.at, sums.drifts, pay_date)) {
      if (change.investor.empty()) change.investor = sums.owners[change.subscription];
      visit.change(change, booked_at);
    }
  }
}

void LedgerSummary::replay(const LedgerVisitor& visit) const {
  for (const auto& [change, booked_at] : changes) visit.change(change, booked_at);
  for (const PeriodMark& mark : marks) visit.mark(mark);
}

LedgerSummary ledger_summary(const Journal& journal, Symbol account, Offset end, Time before) {
  const Offset newest = journal.committed(account) / summary_stride;
  for (Offset number = std::min(newest, end / summary_stride); number > 0; --number) {
    if (!is_summary_retained(number, newest)) continue;
    const Offset last = number * summary_stride;
    const Time cutoff = journal.read(account, last, 1).at(0)->at;
    if (cutoff >= before) continue;
    if (auto cached = cached_summary(journal, account, number)) return *std::move(cached);
    LedgerSummary summary =
        extended_summary(ledger_summary(journal, account, last - 1, cutoff + 1), journal, account, last, cutoff);
    kept_fold::keep(journal, account, summary_row_name(number), {last, store_state(summary)});
    return summary;
  }
  return {};
}

void keep_newer_mark(PeriodMark& known, PeriodMark mark) {
  if (mark.rate == Price{}) mark.rate = known.rate;
  if (mark.at == known.at) known.rate = mark.rate;
  if (mark.at > known.at) known = mark;
}

}  // namespace tally
