// Restatement: a ledger change that is booked late must give the same result as if it had been booked on time. Dividends, charges
// and similar payments (AccountFact) are reallocated first, then accrued interest and borrow fees, then the manager's fees.
#include "actors/treasury/facts/restatement.hpp"

#include <algorithm>
#include <utility>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/facts/lost_fill_fees.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/treasury/fees/fee_revisions.hpp"
#include "actors/treasury/interest/postings.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

using DatedChanges = std::vector<accounting::DatedChange>;

// Whether the change alters who is entitled to the payment. A split on a dividend's ex-date counts, unless the dividend is quoted
// per pre-split share.
bool changes_holders(const accounting::DatedChange& change, const AccountFact& fact) {
  if (change.product != fact.product || change.quantity == Quantity{}) return false;
  const bool is_payout = fact.kind == FactKind::dividend || fact.kind == FactKind::return_of_capital;
  const bool follows_split = is_payout && !fact.per_old_share && change.kind == FactKind::split;
  return change.at < holding_time(fact) + (follows_split ? 1 : 0);
}

using DailyAccruals = std::map<std::tuple<Time, InvestorId, SubscriptionId>, Money>;

void add_missed_accruals(const TreasuryState& state, const CostPeriod& period, int factor, FactRecord& record,
                         DailyAccruals& days) {
  const auto add_day = [&](Time end, const FactHolder& holder, Money amount) {
    const Money added = factor < 0 ? -amount : amount;
    days[{end, holder.investor, holder.subscription}] += added;
    days[{record.fact.effective_at, holder.investor, holder.subscription}] -= added;
  };
  for (const FactHolder& holder : missed_accruals(state, record.fact, period, add_day))
    record.holders->push_back({holder.investor, holder.subscription, {}, factor < 0 ? -holder.weight : holder.weight});
}

// Backdated changes may cancel all the accruals behind a broker's charge. The charge is then allocated by the daily balances, as
// it would have been if the changes had been booked on time.
void allocate_by_balance_if_no_accruals(const TreasuryState& state, FactRecord& record) {
  if (!record.accrued || !record.holders->empty() || !record.fact.broker_amount) return;
  record.accrued = false;
  record.holders = period_holders(state, record.fact, *record.period);
}

std::optional<FactRefusal> book_restated(const TreasuryState& state, FactChange& change, TreasuryDraft& draft,
                                         const DailyAccruals& days = {}) {
  if (auto refused = validate_holders(state, change.after.fact, *change.after.holders)) return refused;
  allocate_by_balance_if_no_accruals(state, change.after);
  if (change.after.holders == change.before->holders && change.after.fact == change.before->fact) return std::nullopt;
  if (auto refused = book_change(state, change, draft)) return refused;
  for (const auto& [day_key, amount] : days) {
    const auto& [end, investor, subscription] = day_key;
    if (amount != Money{})
      draft.redated.push_back({end + -1,
                               investor,
                               subscription,
                               {},
                               change.after.fact.currency,
                               {},
                               {},
                               amount,
                               ChangeCause::cash_fact,
                               FactKind::interest});
  }
  return std::nullopt;
}

std::optional<FactRefusal> restate_holders(const TreasuryState& state, std::uint64_t number, const DatedChanges& late_changes,
                                           TreasuryDraft& draft) {
  const FactRecord& record = state.facts.records.at(number);
  FactChange change{number, record, record};
  for (const accounting::DatedChange& moved : late_changes)
    if (changes_holders(moved, record.fact))
      change.after.holders->push_back({moved.investor, moved.subscription, moved.quantity});
  if (record.fact.kind == FactKind::withholding_tax && record.fact.period_from)
    if (const std::uint64_t dividend = taxed_dividend(state, record.fact); dividend != 0)
      change.after.holders = state.facts.records.at(dividend).holders;
  return book_restated(state, change, draft);
}

std::optional<FactRefusal> restate_period(const TreasuryState& state, std::uint64_t number, const DatedChanges& late_changes,
                                          TreasuryDraft& draft) {
  const FactRecord& record = state.facts.records.at(number);
  const CostPeriod& period = *record.period;
  PeriodChangeSums sums(record.fact, period);
  for (const accounting::DatedChange& moved : late_changes)
    if (moved.at < record.fact.effective_at) sums.add(moved, period.to);
  const CostPeriod added{period.from, period.to, period.days, period.assumed, sums.changes()};
  if (added.changes.empty() && (!period.assumed || record.fact.period_from == period_start(state, record.fact, period)))
    return std::nullopt;
  if (period.changes.size() + added.changes.size() > 2 * period_changes_max)
    return FactRefusal{Code::FACT_TOO_OLD, "its period has had too many late changes"};
  if (!added.changes.empty()) draft(PeriodLedgerRecorded{number, added, draft.now()});
  if (!is_booked(record)) return std::nullopt;

  FactChange change{number, record, record};
  std::ranges::copy(added.changes, std::back_inserter(change.after.period->changes));
  DailyAccruals days;
  if (record.accrued) {
    add_missed_accruals(draft.base(), period, -1, change.after, days);
    add_missed_accruals(state, *change.after.period, 1, change.after, days);
  } else if (auto refused = complete_fact(state, change.after)) {
    return refused;
  }
  return book_restated(state, change, draft, days);
}

template <class Restate>
void restate_or_alert(std::uint64_t number, TreasuryDraft& draft, Restate restate) {
  std::optional<FactRefusal> refused;
  try {
    refused = restate();
  } catch (const DecimalError&) {
    refused = FactRefusal{Code::FACT_INVALID, "its amounts are out of range"};
  }
  if (refused)
    draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, "fact " + std::to_string(number),
                "Fact " + std::to_string(number) + " could not be allocated again after a late change: " + refused->reason +
                    ". Reverse it and book it again.");
}

void restate_lost_fill_fees(TreasuryDraft& draft) {
  std::map<std::uint64_t, std::vector<FactHolder>> added;  // by fact
  for (const Message& event : draft.late_events) {
    const DriftResolved* share = lost_fill_share_in(event);
    if (!share) continue;
    const std::string symbol = lost_fill_symbol(share->traded_at);
    for (const auto& [number, record] : draft.base().facts.records)
      if (is_booked(record) && record.fact.product == share->product && record.fact.symbol == symbol)
        added[number].push_back({*share->investor, *share->subscription, share->quantity});
  }
  for (const auto& owners : added)
    restate_or_alert(owners.first, draft, [&] {
      const FactRecord& record = draft.base().facts.records.at(owners.first);
      FactChange change{owners.first, record, record};
      std::ranges::copy(owners.second, std::back_inserter(*change.after.holders));
      return book_restated(draft.state(), change, draft);
    });
}

void collect_late_changes(TreasuryDraft& draft, DatedChanges& late_changes, std::vector<PositionsConverted>& conversions) {
  const FactRegister& facts = draft.state().facts;
  const auto pay_date = [&](std::uint64_t number) -> std::optional<Time> {
    const auto record = facts.records.find(number);
    if (record == facts.records.end()) return std::nullopt;
    return record->second.accrued ? accounting::paid_when_booked : record->second.fact.pay_at;
  };
  for (const Message& event : std::exchange(draft.late_events, {})) {
    const Time recorded_at = std::holds_alternative<InternalNettingSettled>(event) ? draft.moment().since : draft.now();
    std::ranges::copy(accounting::dated_changes(event, recorded_at, facts.drift_dates, pay_date),
                      std::back_inserter(late_changes));
    if (const auto* converted = get_if<PositionsConverted>(&event)) conversions.push_back(*converted);
  }
}

// The facts that were known before this decision and may depend on the changes, oldest first.
std::set<std::pair<Time, std::uint64_t>> dependent_facts(TreasuryDraft& draft, const DatedChanges& late_changes,
                                                         bool includes_splits) {
  Time earliest{INT64_MAX};
  std::set<ProductId> products;
  for (const accounting::DatedChange& change : late_changes) {
    earliest = std::min(earliest, change.at);
    if (change.quantity != Quantity{}) products.insert(change.product);
  }
  std::set<std::pair<Time, std::uint64_t>> dependents;
  for (const auto& [number, record] : draft.state().facts.records) {
    if (number > draft.base().facts.count || record.status == FactStatus::reversed || holding_time(record.fact) < earliest)
      continue;
    const bool is_split = includes_splits && record.fact.kind == FactKind::split && is_booked(record);
    if (record.period || ((follows_positions(record) || is_split) && products.contains(record.fact.product)))
      dependents.emplace(holding_time(record.fact), number);
  }
  return dependents;
}

bool corrects_accruals(const TreasuryState& state, const accounting::DatedChange& change) {
  if (change.kind != FactKind::interest && change.kind != FactKind::borrow_fee) return false;
  return find_fact(state.facts, change.product, [&](const FactRecord& record) {
           return record.accrued && record.fact.kind == change.kind && record.fact.effective_at == change.at;
         }) != 0;
}

// Whether the change books a period's interest or borrow fees, estimated or billed. Such cash counts from its booking time.
bool is_accrual_booking(const TreasuryState& state, const accounting::DatedChange& change) {
  if (change.cause != ChangeCause::cash_fact || (change.kind != FactKind::interest && change.kind != FactKind::borrow_fee))
    return false;
  return std::ranges::any_of(spans_of(state, {change.kind, change.product, change.currency}), [&](const AccrualSpan& span) {
    const auto record = state.facts.records.find(span.fact);
    return record != state.facts.records.end() && record->second.fact.effective_at == change.at;
  });
}

// A bar-driven simulated exchange dates a fill at a bar's open but reports it at the close. Such a fill does not count as late.
bool may_change_accruals(const TreasuryState& state, ChangeCause cause, Time at) {
  return state.facts.accrued.has_day_after(at) &&
         (cause != ChangeCause::fill || has_postings(state) || state.awaits_postings || state.instructions.live_clock);
}

// A payment on its pay date carries the fact's earlier effective time, but is not late: the cash moves only now.
bool is_paid_on_time(const TreasuryState& state, std::uint64_t fact, Time now) {
  const auto record = state.facts.records.find(fact);
  return record != state.facts.records.end() && !record->second.paid && !record->second.accrued &&
         record->second.fact.pay_at == now;
}

bool precedes_a_fact_or_fee(const TreasuryState& state, ProductId product, Time at) {
  if (at < state.fees.history.newest) return true;
  if (state.facts.count == 0) return false;
  if (state.facts.newest_period != Time{} && at < state.facts.newest_period) return true;
  const auto listed = product.empty() ? state.facts.by_product.end() : state.facts.by_product.find(product);
  return listed != state.facts.by_product.end() && at <= listed->second.newest_booked;
}

// Only a listed lost fill is known to be in the shares of its own time. Any other drift may be in those after a split.
bool moves_lost_fill(const TreasuryDraft& draft) {
  const auto is_listed = [&](const Message& event) {
    const DriftResolved* share = lost_fill_share_in(event);
    if (!share) return false;
    const BookingId id{BookingKind::drift, share->reverses != 0 ? share->reverses : share->drift};
    const Booking* booking = find_booking(draft.base().bookings, id);
    return booking && assigns_lost_fill(*booking);
  };
  return std::ranges::any_of(draft.late_events, is_listed);
}

void restate_facts(DatedChanges& late_changes, std::vector<PositionsConverted>& conversions, bool includes_splits,
                   TreasuryDraft& draft) {
  for (const auto& dependent : dependent_facts(draft, late_changes, includes_splits)) {
    const std::uint64_t number = dependent.second;
    const TreasuryState& state = draft.state();
    if (!state.facts.records.contains(number)) continue;
    restate_or_alert(number, draft, [&] {
      return (state.facts.records.at(number).period ? restate_period : restate_holders)(state, number, late_changes, draft);
    });
    collect_late_changes(draft, late_changes, conversions);
  }
}

// Restates facts, then accruals, then fees. Each step's differences are late changes for the next step.
void recompute(const Booking* reversed, bool clock_set_back, TreasuryDraft& draft) {
  FeeReplayInputs fee_inputs{{}, reversed ? reversed->at : draft.now(), {}, reversed};
  std::optional<InvestorLedgerUpdated> backdated_transfer;
  for (const Message& event : draft.late_events)
    if (const auto* moved = get_if<InvestorLedgerUpdated>(&event); moved && moved->value_at && !moved->reverses)
      backdated_transfer = *moved;
  DatedChanges& late_changes = fee_inputs.changes;
  std::vector<PositionsConverted> conversions;
  const bool includes_splits = moves_lost_fill(draft);
  restate_lost_fill_fees(draft);
  collect_late_changes(draft, late_changes, conversions);
  restate_facts(late_changes, conversions, includes_splits, draft);

  fee_inputs.prices = changed_prices(draft.state(), conversions, reversed);
  DatedChanges balance_changes;
  for (const accounting::DatedChange& change : late_changes)
    if (may_change_accruals(draft.base(), change.cause, change.at) && !is_accrual_booking(draft.state(), change))
      balance_changes.push_back(change);
  AccrualsRecorded days = accrual_ledger_corrections(draft.state(), balance_changes, fee_inputs.prices, draft.now());
  days.drops_future_days = clock_set_back && draft.base().facts.accrued.began;
  restate_accrued_days(std::move(days), draft);
  collect_late_changes(draft, late_changes, conversions);  // adds no conversion, so the references in news.prices stay valid

  restate_delayed_positions(late_changes, draft);
  // A month's accruals are posted at its end, before its fees are assessed. Their corrections are dated before that assessment
  // too.
  for (accounting::DatedChange& change : late_changes)
    if ((change.cause == ChangeCause::cash_fact && corrects_accruals(draft.base(), change)) ||
        is_accrual_booking(draft.base(), change) || is_accrual_booking(draft.state(), change))
      change.at = change.at + -1;
  std::ranges::copy(std::exchange(draft.redated, {}), std::back_inserter(late_changes));
  if (clock_set_back) fee_inputs.revision = clock_setback_revision(draft.state(), draft.now());
  restate_fees(std::move(fee_inputs), backdated_transfer, draft);
}

bool converts_positions(const AccountFact& fact) { return !is_cash_fact(fact.kind) && fact.kind != FactKind::ticker_change; }

}  // namespace

bool precedes_a_booking(const TreasuryState& state, ProductId product, Time at) {
  return state.facts.accrued.has_day_after(at) || precedes_a_fact_or_fee(state, product, at);
}

// Queues the event for restatement if it takes effect before something that is already booked.
void TreasuryDraft::note(Message event) {
  bool is_late = false;
  for_each_ledger_change(event, [&](const LedgerChange& change) {
    is_late = is_late || change.effective_at == base_.fees.history.newest ||
              (change.fact != 0 && is_cost_of_leaver(base_, change.investor, change.kind)) ||
              (may_change_accruals(base_, change.cause, change.effective_at) && !is_paid_on_time(base_, change.fact, now())) ||
              precedes_a_fact_or_fee(base_, change.moves_position() ? change.product : ProductId{}, change.effective_at);
  });
  if (is_late) late_events.push_back(std::move(event));
}

void restate_dependents(TreasuryDraft& draft, const Booking* reversed) {
  if (!draft.late_events.empty() || !draft.redated.empty() || reversed) recompute(reversed, false, draft);
}

// Reverses the interest and fees of days that ended while the clock was wrongly ahead, if the history reaches back far enough.
void reverse_future_accruals(TreasuryDraft& draft) {
  const TreasuryState& state = draft.base();
  const Time now = draft.now(), today_end = end_of_day(state, now);
  const bool clock_was_ahead = state.day_end > today_end;
  const bool has_history =
      accruals_fixed_until(state, *state.day_end + -1) <= start_of_month(state, now) && state.fees.history.dropped <= now;
  if (!clock_was_ahead || !has_history) {
    draft.set_deadline(std::string(treasury_deadline::day_end), *state.day_end);
    if (*state.day_end - now > 2 * ns_per_day)
      draft.alert(Code::ACCRUED_AHEAD, Severity::critical, "",
                  "The clock was set back further than accruals can be reversed. No day is accrued twice, so fees and interest "
                  "pause until " +
                      local_date_text(state, *state.day_end) + ". Check the date, and review the fees that were charged.");
    return;
  }
  recompute(nullptr, true, draft);
  draft(AccrualsRecorded{.at = now, .drops_future_fees = true});
  draft.set_deadline(std::string(treasury_deadline::day_end), today_end);
  draft.alert(
      Code::ACCRUALS_REVERSED, Severity::warning, "",
      "The clock was set back, so the interest and fees up to " + local_date_text(state, *state.day_end + -ns_per_day) +
          " were reversed. Those days accrue again when they end. Check `tally fact list` for facts that were booked early.");
}

void restate_accruals(std::uint64_t number, const CostPeriod& period, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const FactRecord& record = state.facts.records.at(number);
  if (!record.accrued || record.period || record.fact.period_from < period.from || record.fact.period_from > period.to) return;
  if (state.facts.accrued.began && record.fact.period_from >= state.facts.accrued.began) return;  // it was corrected at the time
  FactChange change{number, record, record};
  draft(PeriodLedgerRecorded{number, period, draft.now()});
  change.before->period = change.after.period = period;
  restate_or_alert(number, draft, [&] {
    DailyAccruals days;
    add_missed_accruals(state, period, 1, change.after, days);
    return book_restated(state, change, draft, days);
  });
}

std::optional<FactRefusal> check_no_later_conversion(const TreasuryState& state, const FactRecord& record) {
  const AccountFact& fact = record.fact;
  if (!converts_positions(fact) || (record.holders && record.holders->empty())) return std::nullopt;
  const auto& contract = state.markets.at(fact.product).terms.contract;
  const bool is_exercise = fact.kind == FactKind::exercise || fact.kind == FactKind::assignment;
  const ProductId delivered = is_exercise && contract ? contract->underlying : fact.into;
  for (auto kept = state.facts.records.rbegin(); kept != state.facts.records.rend(); ++kept) {
    const AccountFact& later = kept->second.fact;
    if (!is_booked(kept->second) || !converts_positions(later) || later.effective_at <= fact.effective_at) continue;
    if (later.product != fact.product && later.product != delivered) continue;
    const std::string name = "fact " + std::to_string(kept->first);
    std::string reason = "the " + fact_title(fact) + " is dated before the " + fact_title(later) +
                         ", which has changed the same positions. Reverse ";
    reason.append(name).append(" with `tally undo ").append(name).append("`, then book both in the order of their dates");
    return FactRefusal{RuleId(state.markets.at(fact.product).ended ? Code::PRODUCT_ENDED : Code::LATER_BOOKING),
                       std::move(reason)};
  }
  return std::nullopt;
}

void Treasury::evolve(State& state, const PeriodLedgerRecorded& recorded) {
  FactRegister& facts = state.facts;
  const auto record = facts.records.find(recorded.fact);
  if (record == facts.records.end()) return;
  if (Boxed<CostPeriod>& period = record->second.period)
    std::ranges::copy(recorded.ledger.changes, std::back_inserter(period->changes));
  else
    period = recorded.ledger;
  facts.holder_count += recorded.ledger.changes.size();
  facts.newest_period = std::max(facts.newest_period, recorded.ledger.to);
}

}  // namespace tally
