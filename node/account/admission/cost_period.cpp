// Reads from the journal the daily balances and prices by which a periodic cost is allocated to investors. The cost (`fact`) is
// interest, a borrow fee or an account charge.
#include "node/account/admission/cost_period.hpp"

#include <algorithm>

#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "node/account/admission/ledger_summary.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Reads closing prices from the journal of the built-in venue, which has every bar. The account journals only the prices it
// needs.
void read_venue_closes(const CostPeriod& period, AdmissionContext& context,
                       const std::function<void(const PeriodMark&)>& on_mark) {
  const Journal& journal = *context.journal;
  const Time from = period.from + -default_mark_age_ms_max * ns_per_ms;
  for (const Symbol shard : journal.shards())
    if (is_venue_shard(shard))
      for_each_entry(journal, shard, journal.offset_at(shard, from), journal.committed(shard), [&](const Entry& entry) {
        for (const Event& event : entry.events)
          if (const auto* bar = get_if<BarObserved>(&event.body)) on_mark({bar->product, bar->closed_at, bar->close});
      });
}

// Fills `period` with its ledger changes and prices. Set `for_fees` to recalculate the manager's fees, which are based on each
// day's equity after interest and other accruals. Accruals are dated exactly at the end of their day, so they are then moved back
// by 1 ns to fall within it.
CostPeriod read_cost_period(const AccountFact& fact, CostPeriod period, AdmissionContext& context, bool for_fees = false) {
  PeriodChangeSums sums(fact, period);
  std::map<std::pair<std::uint32_t, ProductId>, PeriodMark> marks;
  const auto on_mark = [&](const PeriodMark& mark) {
    if (mark.at > period.to || (!fact.product.empty() && mark.product != fact.product)) return;
    const std::uint32_t day = period_day_of(period, mark.at + -1);  // a bar that closes at the end of a day belongs to it
    keep_newer_mark(marks.try_emplace({day, mark.product}, mark).first->second, mark);
  };
  const auto add = [&](accounting::DatedChange change, Time booked_at) {
    const bool is_accrual =
        change.kind == FactKind::interest || change.kind == FactKind::borrow_fee || change.kind == FactKind::provider_share;
    if (for_fees && is_accrual) change.at = change.at + -1;
    sums.add(change, booked_at);
  };
  const LedgerVisitor visit{add, on_mark};
  LedgerSummary summary =
      ledger_summary(*context.journal, context.account, context.history_end(), std::min(period.from, period.to));
  summary.replay(visit);
  DatedLedger& ledger = summary.ledger;
  for_each_entry(*context.journal, context.account, ledger.sums.through + 1, context.history_end(),
                 [&](const Entry& entry) { ledger.apply(entry, visit); });
  for (const Entry& entry : context.unrecorded) ledger.apply(entry, visit);
  if (for_fees) read_venue_closes(period, context, on_mark);
  period.changes = sums.changes();
  for (const auto& [day_and_product, mark] : marks)
    if (ledger.sums.positions.contains(mark.product) || mark.rate != Price{}) period.marks.push_back(mark);
  return period;
}

}  // namespace

void write_fee_period(AmendBooks& command, AdmissionContext& context) {
  command.period.reset();
  if (command.kind != BookingKind::fee) return;
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  const std::optional<Time> from = value_time_of(treasury, command);
  if (!from || *from > context.now || context.now - *from > booking_age_max_ns + ns_per_day) return;  // the treasury denies it
  const AccountFact equity{
      .kind = FactKind::account_charge, .effective_at = start_of_day(treasury, context.now), .period_from = *from + -ns_per_day};
  CostPeriod period = read_cost_period(equity, cost_period_of(treasury, equity, false), context, true);
  if (period.changes.size() <= period_changes_max) command.period = std::move(period);
}

void write_cost_period(BookFact& command, bool undated, AdmissionContext& context) {
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  AccountFact fact = *command.fact;
  if (validate_fact(treasury, fact)) return;  // the treasury denies it
  CostPeriod period = read_cost_period(fact, cost_period_of(treasury, fact, undated), context);
  while (period.changes.size() > period_changes_max && period.days > 1) {
    period.days /= 2;
    period = read_cost_period(fact, period, context);
  }
  command.period = std::move(period);
}

}  // namespace tally
