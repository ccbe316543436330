#include "node/admission/cost_period.hpp"

#include <algorithm>

#include "actors/treasury/cost_shares.hpp"
#include "actors/treasury/fact_booking.hpp"
#include "node/admission/ledger_summary.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

CostPeriod read_cost_period(const AccountFact& fact, CostPeriod period, AdmissionContext& context) {
  PeriodChangeSums sums(fact, period);
  std::map<std::pair<std::uint32_t, ProductId>, PeriodMark> marks;
  const auto see = [&](const PeriodMark& mark) {
    if (mark.at > period.to || (!fact.product.empty() && mark.product != fact.product)) return;
    const std::uint32_t day = period_day_of(period, mark.at + -1);  // a bar that closes at the end of a day belongs to it
    keep_newer_mark(marks.try_emplace({day, mark.product}, mark).first->second, mark);
  };
  const LedgerVisitor visit{std::bind_front(&PeriodChangeSums::add, &sums), see};
  LedgerSummary before =
      ledger_summary(*context.journal, context.account, context.history_end(), std::min(period.from, period.to));
  before.replay(visit);
  DatedLedger& ledger = before.ledger;
  for_each_entry(*context.journal, context.account, ledger.sums.through + 1, context.history_end(),
                 [&](const Entry& entry) { ledger.take(entry, visit); });
  for (const Entry& entry : context.unrecorded) ledger.take(entry, visit);
  period.changes = sums.changes();
  for (const auto& [place, mark] : marks)
    if (ledger.sums.positions.contains(mark.product) || mark.rate != Price{}) period.marks.push_back(mark);
  return period;
}

}  // namespace

void write_cost_period(BookFact& command, bool undated, AdmissionContext& context) {
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  AccountFact fact = *command.fact;
  if (validate_fact(treasury, fact)) return;  // the treasury denies it
  CostPeriod period = read_cost_period(fact, cost_period_of(treasury, fact, undated), context);
  while (period.changes.size() > period_changes_max && period.days > 1) {
    period.days /= 2;
    period = read_cost_period(fact, period, context);
  }
  if (restates_facts(rules_of_format(context.format))) {
    command.period = std::move(period);
    return;
  }
  command.holders = period_holders(treasury, fact, period);
  if (fact.kind == FactKind::account_charge && command.holders->empty()) command.holders.reset();
  if (fact.kind != FactKind::borrow_fee) return;
  for (FactHolder& holder : *command.holders)  // an older node shares a borrow fee by position
    holder.position = Quantity::from_units(-std::exchange(holder.weight, {}).units() / Quantity::whole(1).units());
}

}  // namespace tally
