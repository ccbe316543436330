#include "node/admission/cost_period.hpp"

#include <algorithm>

#include "actors/tables/split_history.hpp"
#include "actors/treasury/cost_shares.hpp"
#include "actors/treasury/fact_booking.hpp"
#include "node/admission/position_history.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Takes the account's entries in order.
class CostPeriodReader {
 public:
  CostPeriodReader(const AccountFact& fact, const CostPeriod& period) : fact_(fact), period_(period), sums_(fact, period) {}

  void take(const Entry& entry) {
    for (const Event& event : entry.events) {
      follow(event.body);
      for_each_mark(event.body, [&](const PeriodMark& mark) {
        see(std::holds_alternative<ClosingMarksRecorded>(event.body) ? mark : as_quoted(mark));
      });
      for_each_ledger_change(event.body, [this](const LedgerChange& change) {
        if (change.cause == ChangeCause::fill || change.delivery) see({change.product, change.at, change.price});
      });
      // A day that waits for its closing marks is accrued with all that has been booked by then.
      const Time booked_at = waiting_.empty() ? entry.at : *waiting_.begin() + -1;
      const auto pay_date = [this](std::uint64_t number) { return pay_dates_[number]; };
      for (accounting::DatedChange& change : accounting::dated_changes(event.body, entry.at, ledger_.drifts, pay_date)) {
        if (change.investor.empty()) change.investor = ledger_.owners[change.subscription];
        sums_.add(change, booked_at);
      }
    }
  }

  CostPeriod result() const {
    CostPeriod period = period_;
    period.changes = sums_.changes();
    for (const auto& [place, mark] : marks_)
      if (ledger_.positions.contains(mark.product) || mark.rate != Price{}) period.marks.push_back(mark);
    return period;
  }

 private:
  void follow(const Message& event) {
    ledger_.fold(event);
    if (const auto* converted = std::get_if<PositionsConverted>(&event)) note_split(splits_, *converted);
    if (const auto* recorded = std::get_if<FactRecorded>(&event);
        recorded && pay_dates_[recorded->number] != accounting::paid_when_booked)
      pay_dates_[recorded->number] = recorded->fact->pay_at;
    if (const auto* allocated = std::get_if<FactAllocated>(&event); allocated && allocated->accrued)
      pay_dates_[allocated->fact] = accounting::paid_when_booked;
    if (const auto* awaited = std::get_if<ClosingMarksAwaited>(&event); awaited && awaited->day_end == day_end_)
      waiting_.insert(day_end_);
    if (const auto* accrued = std::get_if<DayAccrued>(&event)) waiting_.erase(accrued->day_end);
    if (const auto* set = std::get_if<DeadlineSet>(&event);
        set && set->target.kind == EntityKind::treasury && set->name == treasury_deadline::day_end)
      day_end_ = set->at;
  }

  // If the host captures a price from before the newest booked split, it converts the price and keeps its time.
  PeriodMark as_quoted(PeriodMark mark) {
    if (const SplitHistory& booked = splits_[mark.product]; !booked.empty() && mark.at <= booked.back().effective_at)
      mark.price = price_after_split(mark.price, booked.back().old_shares, booked.back().new_shares);
    return mark;
  }

  // A bar that closes at the end of a day belongs to that day.
  void see(PeriodMark mark) {
    if (mark.at > period_.to || (!fact_.product.empty() && mark.product != fact_.product)) return;
    PeriodMark& known = marks_.try_emplace({period_day_of(period_, mark.at + -1), mark.product}, mark).first->second;
    if (mark.rate == Price{}) mark.rate = known.rate;
    if (mark.at == known.at) known.rate = mark.rate;
    if (mark.at > known.at) known = mark;
  }

  const AccountFact& fact_;
  const CostPeriod& period_;
  PeriodChangeSums sums_;
  LedgerPositions ledger_;
  std::map<ProductId, SplitHistory> splits_;
  std::map<std::uint64_t, std::optional<Time>> pay_dates_;
  Time day_end_;
  std::set<Time> waiting_;
  std::map<std::pair<std::uint32_t, ProductId>, PeriodMark> marks_;
};

CostPeriod read_cost_period(const AccountFact& fact, const CostPeriod& period, AdmissionContext& context) {
  CostPeriodReader reader(fact, period);
  for_each_entry(*context.journal, context.account, 1, context.history_end(), [&](const Entry& entry) { reader.take(entry); });
  for (const Entry& entry : context.unrecorded) reader.take(entry);
  return reader.result();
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
