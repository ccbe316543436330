// Restates past valuations for amounts that were booked after they were earned. Examples are corporate actions and non-trade
// payments (facts), assigned reconciliation breaks (drifts) and corrected fees.
#include "node/views/statements/late_amounts.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/rules/capital.hpp"
#include "market/lots/ledger_changes.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

constexpr std::size_t first_bookings_max = 4'096;

// Returns the first booking under `number`, and records `present` if there is none. Returns a default if the number is too old to
// be kept.
FirstBooking first_booking(FirstBookings& bookings, std::uint64_t number, const FirstBooking& present) {
  bookings.try_emplace(number, present);
  if (bookings.size() > first_bookings_max) bookings.erase(bookings.begin());
  return bookings.contains(number) ? bookings.at(number) : FirstBooking{};
}

// Backdates the provider's profit share on a late gain. That share accrues only at the next assessment, mixed with the share on
// other gains.
void restate_provider_share(Money accrued, PeriodBook& investor, const ValuationPrices& prices) {
  const EarnedAmount late = std::exchange(investor.unassessed, {});
  if (sign(accrued) * sign(late.amount) >= 0) return;
  Ratio rate;
  for (const FeeBalance& fee : investor.fees)
    if (fee.kind == FactKind::provider_share) rate = std::max(rate, fee.rate);
  const Money share_max = scaled(abs(late.amount), rate, Ratio::whole(1), Rounding::up);
  const Money share = investor.net_gain(std::clamp(accrued, -share_max, share_max), prices);
  investor.restate(late.earned, [share](Time) { return share; });
}

bool has_withdrawn_since(const PeriodBook& investor, Time at) {
  return !investor.flows.empty() && investor.flows.back().at >= at && investor.flows.back().invested() < Money{};
}

// While a stock split is missing or wrongly booked, the treasury values the wrong number of shares, and may record a shortfall
// that never existed.
void drop_false_shortfalls(PeriodBook& investor, Time split_at, Money correction) {
  for (auto flow = investor.flows.rbegin(); flow != investor.flows.rend() && flow->at >= split_at; ++flow)
    if (flow->amount == Money{} && flow->equity + correction >= Money{}) flow->role = FlowRole::reversed;
}

// Returns the time up to which past valuations need an estimate of the fees on a late amount. The treasury recomputes fees only
// from the amount's effective time, and not at all before rules version 7. The amount may have been earned earlier, as with a
// charge that covers a period.
Time fees_estimated_until(const LateAmountsState& state, const Message& event, const EarningTime& earned, Offset entry) {
  if (state.assessments.empty()) return Time{INT64_MAX};
  if (earned.reverses) return Time{INT64_MIN};  // PeriodBook::fact_parts includes the estimates
  Time effective = earned.from;
  if (const auto* cash = get_if<CashAttributed>(&event)) {
    effective = cash->effective_at;
    if (effective == cash->at && earned.entry == entry) return effective;
    if (state.facts.contains(cash->fact) && state.facts.at(cash->fact).accrued)
      effective = effective + -1;  // within its last day
  }
  if (const auto* drift = get_if<DriftResolved>(&event)) effective = accounting::steps_of(state.drift_dates, *drift).front().at;
  return earned.from < effective ? effective : Time{INT64_MIN};
}

// The earliest time from `since` after which equity never falls below `amount`. Returns nullopt if current equity is below it.
std::optional<Time> covered_since(const PeriodBook& book, Time since, Money amount, const ValuationPrices& prices) {
  if (book.portfolio.value(prices).equity() + book.end.late < amount) return std::nullopt;
  for (const CashFlow& flow : book.flows)
    if (flow.at > since && flow.equity < amount) since = flow.at;
  return since;
}

template <class Key>
PastPrice past_price(const std::map<Key, PastPriceSeries>& all, const Key& key, Time at) {
  const auto series = all.find(key);
  return series == all.end() ? PastPrice{} : series->second.at(at);
}

}  // namespace

void for_each_value_date(const ValueDates& dates, Offset through, Time start, Time from, Time to,
                         const std::function<void(Time, InvestorId)>& visit) {
  for (auto date = from <= start ? dates.begin() : dates.lower_bound(from); date != dates.end(); ++date) {
    const Time at = std::max(date->first, start);
    if (at >= to) return;
    for (const auto& [investor, entry] : date->second)
      if (entry <= through) visit(at, investor);
  }
}

void LateAmounts::record_valuation_prices(Time at, bool at_bound) {
  const auto keep = [&](PastPriceSeries& series, const DatedPrice& used) {
    series.add({at, used.price, used.at, prices_.horizon(), at_bound});
  };
  for (const auto& [product, mark] : books_.marks) keep(state_.prices[product], prices_.price(product));
  for (const ProductId product : state_.disputable) keep(state_.prices[product], prices_.price(product));
  for (const auto& [currency, rate] : books_.rates) keep(state_.rates[currency], prices_.dated_rate(currency));
}

void LateAmounts::begin(const Message& event, Offset entry) {
  if (entry != entry_ || std::holds_alternative<FeesAssessed>(event)) fee_costs_ = {};
  if (entry != entry_) {
    reaccrued_from_.reset();
    added_fees_.clear();
    entry_has_amendment_ = false;
  }
  event_ = &event;
  entry_ = entry;
  entry_has_amendment_ = entry_has_amendment_ || std::holds_alternative<BooksAmended>(event);
  if (const auto* reversed = get_if<BookingReversed>(&event)) {
    state_.mistake_at = reversed->booked_at;
    state_.reversed_at = reversed->at;
  } else if (const auto* found = get_if<DriftDetected>(&event)) {
    accounting::record_drift(state_.drift_dates, *found);
    if (found->kind == DriftKind::position) state_.disputable.insert(found->product);
  } else if (const auto* resolved = get_if<DriftResolved>(&event)) {
    accounting::record_drift(state_.drift_dates, *resolved);
  } else if (const auto* shortfall = get_if<ShortfallUpdated>(&event); shortfall && shortfall->amount > Money{}) {
    state_.debtors[shortfall->investor].short_since = shortfall->at;
  } else if (const auto* written = get_if<ShortfallWrittenOff>(&event)) {
    debtor_ = written->investor;
    DebtorDates& dates = state_.debtors.try_emplace(debtor_, DebtorDates{written->at}).first->second;
    if (written->amount > Money{}) dates.written_off.clear();
  } else if (const auto* allocated = get_if<FactAllocated>(&event)) {
    if (allocated->accrued && state_.accrued_until != Time{INT64_MIN})
      if (first_booking(state_.facts, allocated->fact, {entry}).entry != 0) state_.facts.at(allocated->fact).accrued = true;
  } else if (const auto* days = get_if<AccrualsRecorded>(&event)) {
    record_accrued_days(*days);
  } else if (const auto* basis = get_if<FeeBasisRecorded>(&event)) {
    restate_corrected_fees(*basis);
  } else if (const auto* split = get_if<PositionsConverted>(&event); split && split->kind == FactKind::split) {
    before_split_ = state_.prices[split->product];
    state_.prices[split->product].convert(*split, entry);
  }
}

void LateAmounts::record_accrued_days(const AccrualsRecorded& recorded) {
  Time& until = state_.accrued_until;
  if (recorded.drops_future_days) until = std::min(until, recorded.at);
  if (recorded.days.empty() || !recorded.days.front().carried.empty()) return;
  if (recorded.days.front().end > until) {
    until = recorded.days.back().end;
    return reaccrued_from_.reset();
  }
  reaccrued_from_ = Time{account_zone(books_).day_start(recorded.days.front().end.ns - 1)};
}

// Whether the event corrects past days' interest or borrow fees. If so, the treasury has also restated the fees of those days.
bool LateAmounts::corrects_accrued_days() const {
  const auto* cash = get_if<CashAttributed>(event_);
  return reaccrued_from_ && cash && (cash->kind == FactKind::interest || cash->kind == FactKind::borrow_fee);
}

// A day's accruals are booked after its end, but belong before a cash flow that is backdated to that instant. The valuation at
// that flow already includes an estimate of the performance fee.
void LateAmounts::add_daily_accrual(const CashRow& row, PeriodBook& book) const {
  const auto* cash = get_if<CashAttributed>(event_);
  if (!cash || cash->fact != 0 || (cash->kind == FactKind::performance_fee && book.performance_fee.rate != Ratio{})) return;
  for (auto flow = book.flows.rbegin(); flow != book.flows.rend() && flow->at >= cash->effective_at; ++flow)
    if (flow->at == cash->effective_at && flow->amount == Money{} && flow->role == FlowRole::totals_only)
      flow->equity += book.net_gain(in_account_currency(row.amount(), prices_.rate(cash->currency)), prices_);
}

// Returns when the change was earned, or nullopt if it counts at its booking time.
std::optional<EarningTime> LateAmounts::earning_time(const LedgerChange& change) {
  const Time at = change.effective_at;
  if (change.cause == ChangeCause::correction && at != Time{}) return EarningTime{at, at, entry_, EarningKind::income};
  if (change.cause != ChangeCause::cash_fact && change.cause != ChangeCause::position_fact) return std::nullopt;
  const auto recorded = books_.facts.find(change.fact);
  if (recorded == books_.facts.end()) {
    // Reversing an opening balance also reverses its foreign cash. Reversing a deposit or withdrawal also reverses its interest.
    if (change.reversal || (change.kind == FactKind::conversion && at == state_.mistake_at)) return EarningTime{at, at, entry_};
    if (corrects_accrued_days()) {  // only the open month. Earlier months' accruals are booked as facts
      const Zone zone = account_zone(books_);
      Time first = *reaccrued_from_;
      while (next_month_start(first, zone) <= state_.accrued_until) first = next_month_start(first, zone);
      return EarningTime{first, state_.accrued_until, entry_};
    }
    if (change.kind == FactKind::interest && at == state_.reversed_at) return EarningTime{state_.mistake_at, at, entry_};
    return std::nullopt;
  }
  Time from = std::min(recorded->second.fact->period_from.value_or(at), at);
  if (corrects_accrued_days() && *reaccrued_from_ < at) from = std::max(from, *reaccrued_from_);
  return EarningTime{from,
                     change.kind == FactKind::withholding_tax ? from : at,
                     first_booking(state_.facts, change.fact, {entry_}).entry,
                     change.row ? EarningKind::income : EarningKind::holding,
                     change.row ? change.fact : 0,
                     recorded->second.status == FactStatus::reversed};
}

std::vector<LateGain> LateAmounts::apply_change(const LedgerChange& change, Multiplier multiplier, PeriodBook& investor) {
  if (change.cause == ChangeCause::fill || change.cause == ChangeCause::cross || change.restates) return {};
  if (change.kind == FactKind::write_off) {
    restate_write_off(change, investor);
    return {};
  }
  const bool is_flow = fee_income_ == FeeIncome::cash_flow && change.row && change.row->earned;
  if (is_flow)
    investor.new_fee_income += change.row->amount();
  else if (change.row)
    add_daily_accrual(*change.row, investor);
  if (change.row && change.kind == FactKind::provider_share && !change.row->earned) {
    restate_provider_share(change.row->amount(), investor, prices_);
    return {};
  }
  Amounts amounts{{}, std::string(change.currency), change.product, multiplier, change.cash + change.unpaid, change.quantity};
  if (change.converted && change.kind == FactKind::split) {
    amounts.split = change.converted->before;
    const Money value =
        notional(change.reversal ? change.price : prices_.price(change.product).price, change.quantity, multiplier);
    if (value > Money{}) drop_false_shortfalls(investor, change.at, in_account_currency(value, prices_.rate(amounts.currency)));
  } else if (change.quantity != Quantity{}) {
    state_.prices[change.product].start_with(change.price);
  }
  if (change.cause == ChangeCause::position_fact) state_.disputable.insert(change.product);
  if (const auto* drift = get_if<DriftResolved>(event_)) return restate_drift(*drift, std::move(amounts), investor);
  const auto earned = earning_time(change);
  if (!earned) return {};
  amounts.earned = *earned;
  if (!is_flow) return {restate(amounts, !change.subscription.empty(), investor)};
  add_to_account(amounts);
  return {};
}

// As in the fee calculation, only the investors who bear the loss are restated. The account's equity does not change.
void LateAmounts::restate_write_off(const LedgerChange& change, PeriodBook& investor) {
  if (change.investor == debtor_) return;
  DebtorDates& dates = state_.debtors[debtor_];
  if (change.cash < Money{})
    if (const auto at = covered_since(investor, dates.short_since, -change.cash, prices_))
      dates.written_off[change.investor] = {*at, *at, entry_};
  if (const auto share = dates.written_off.find(change.investor); share != dates.written_off.end())
    investor.restate(share->second, [&](Time) { return change.cash; });
}

std::vector<LateGain> LateAmounts::restate_drift(const DriftResolved& drift, Amounts amounts, PeriodBook& investor) {
  const bool is_cash = drift.kind == DriftKind::cash;
  FirstBooking first{entry_};
  if (const auto& flat = investor.flat_since; is_cash && flat && has_withdrawn_since(investor, *flat)) first.earned_by = *flat;
  first = first_booking(state_.drifts, drift.reverses != 0 ? drift.reverses : drift.drift, first);
  std::vector<accounting::DriftStep> steps = accounting::steps_of(state_.drift_dates, drift);
  // A cash difference that appeared and disappeared had another cause, such as a deposit that was booked late.
  if (is_cash && std::ranges::any_of(steps, [&](const auto& step) { return sign(step.amount) == -sign(drift.amount); }))
    steps = {accounting::DriftStep{steps.back().at, {}, drift.amount}};
  std::vector<LateGain> gains;
  for (const accounting::DriftStep& step : steps) {
    const Time at = std::min({step.at, first.earned_by, drift.reverses != 0 ? state_.mistake_at : step.at});
    amounts.earned = {at, at, first.entry, is_cash ? EarningKind::income : EarningKind::holding};
    amounts.cash = step.amount;
    amounts.quantity = step.quantity;
    gains.push_back(restate(amounts, drift.subscription.has_value(), investor));
  }
  return gains;
}

void LateAmounts::restate_corrected_fees(const FeeBasisRecorded& basis) {
  const Time at = basis.effective_at + (basis.occasion == FeeOccasion::day_end ? -1 : 0);  // within the day that it covers
  const EarningTime assessed{at, at, first_booking(state_.assessments, basis.assessment, {entry_}).entry, EarningKind::fee};
  std::map<InvestorId, Money> amounts;
  fee_costs_.take(basis, books_.account.minimum_unit, [&](const FeeBasis& row, Money cost) {
    amounts[row.investor] -= cost;
    if (fee_income_ == FeeIncome::gain) amounts[row.recipient] += cost;
  });
  for (const auto& one : amounts) {
    PeriodBook* book = find_book_(one.first);
    if (!book) continue;
    EarningTime earned = assessed;
    // Fees can precede an investor's first deposit only through backdating. They count just after that deposit.
    if (!book->flows.empty() && book->flows.front().equity == Money{} && at < book->flows.front().at &&
        std::ranges::binary_search(basis.rows, one.first, {}, &FeeBasis::investor))
      earned.from = earned.to = book->flows.front().at;
    book->restate(earned, [&](Time) { return one.second; });
  }
  for (std::size_t i = 1; entry_has_amendment_ && i < basis.rows.size(); i += 2) {
    const FeeBasis &old_basis = basis.rows[i - 1], &new_basis = basis.rows[i];
    const bool is_pair = old_basis.investor == new_basis.investor && old_basis.kind == new_basis.kind;
    if (is_pair && new_basis.kind == FactKind::performance_fee && old_basis.rate == Ratio{}) estimate_added_fee(basis, new_basis);
  }
}

// Backdated fee terms add an assessment for each day, but none at that day's cash flows. The fee on the gain up to a flow belongs
// before the flow, so it is estimated here.
void LateAmounts::estimate_added_fee(const FeeBasisRecorded& basis, const FeeBasis& row) {
  const Money unit = books_.account.minimum_unit;
  const std::pair present(basis.effective_at, compute_fee(row, basis.occasion, unit).accrued);
  const auto [since, accrued] = std::exchange(added_fees_.try_emplace(row.investor, present).first->second, present);
  PeriodBook* book = find_book_(row.investor);
  if (!book || basis.occasion != FeeOccasion::day_end) return;
  FeeBasis before{row.investor, row.kind, {}, {}, row.rate, {}, row.carried};
  before.hurdle = row.hurdle;
  for (auto flow = book->flows.rbegin(); flow != book->flows.rend() && flow->at > since; ++flow) {
    if (flow->at >= basis.effective_at) continue;
    before.carried -= std::max(flow->invested(), Money{});
    before.equity = flow->equity + accrued;
    flow->equity = before.equity - compute_fee(before, FeeOccasion::flow, unit).accrued;
  }
  if (book->on_restated) book->on_restated({since, since}, [](Time) { return Money{}; });
}

void LateAmounts::add_to_account(const Amounts& amounts) {
  const auto sum = std::ranges::find_if(
      account_totals_, [&](const Amounts& one) { return one.earned == amounts.earned && one.product == amounts.product; });
  if (sum == account_totals_.end()) {
    account_totals_.push_back(amounts);
  } else {
    sum->cash += amounts.cash;
    sum->quantity += amounts.quantity;
    sum->split += amounts.split;
  }
}

LateGain LateAmounts::restate(const Amounts& amounts, bool belongs_to_subscription, PeriodBook& investor) {
  add_to_account(amounts);
  const Time estimated_until =
      corrects_accrued_days() ? Time{INT64_MIN} : fees_estimated_until(state_, *event_, amounts.earned, entry_);
  bool estimates = true;  // stays true if fees were estimated in every restated valuation
  const bool changed = investor.restate(amounts.earned, [&](Time at) {
    estimates = estimates && at <= estimated_until;
    return at <= estimated_until ? investor.net_gain(value_at(amounts, at), prices_) : value_at(amounts, at);
  });
  if (changed && estimates && amounts.earned.from <= estimated_until && belongs_to_subscription && !investor.fees.empty())
    investor.unassessed = {investor.unassessed.amount + value_at(amounts, Time{INT64_MAX}), amounts.earned};
  return {amounts.earned, [this, amounts](Time at) { return value_at(amounts, at); }};
}

// In the account's currency.
Money LateAmounts::value_at(const Amounts& amounts, Time at) const {
  // Until the parent has a price from after the spin-off, its old price still includes the spun-off value.
  if (const auto* spun = get_if<PositionsConverted>(event_); spun && spun->kind == FactKind::spin_off)
    if (past_price(state_.prices, books_.facts.at(spun->fact).fact->product, at).quoted_at <= spun->effective_at + 1) return {};
  PeriodMark mark{amounts.product, at, past_price(state_.prices, amounts.product, at).price,
                  past_price(state_.rates, amounts.currency, at).price};
  if (mark.rate == Price{}) mark.rate = prices_.rate(amounts.currency);
  const Money balance = amounts.cash - notional(before_split_.at(at).price, amounts.split, amounts.multiplier);
  return accounting::past_value(mark, amounts.currency, balance, amounts.split + amounts.quantity, amounts.multiplier);
}

void LateAmounts::finish(PeriodBook& account) {
  if (const auto* cash = get_if<CashAttributed>(event_))
    for (const CashRow& row : cash->rows) add_daily_accrual(row, account);
  for (const Amounts& sum : account_totals_) account.restate(sum.earned, [&](Time at) { return value_at(sum, at); });
  account_totals_.clear();
}

}  // namespace tally
