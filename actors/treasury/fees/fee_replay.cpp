// Recomputes past fee assessments as if backdated bookings and corrected prices or terms had been known at the time. The recorded
// inputs of each fee are adjusted by the differences so far, and the fee is computed again. The result is the corrections to
// book.
#include "actors/treasury/fees/fee_replay.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

// The change of one investor's equity at one assessment, before their own fees.
struct EquityChange {
  Money total{};
  Money flows{};  // the part that is a cash flow, not P&L
  std::map<SignalSourceId, Money> by_source{};
};

// One investor's differences between the replayed and the recorded assessments so far. A day is thinned if its per-investor
// inputs were dropped to save space (fee_history.hpp).
struct ReplayedPayer {
  std::map<FeeScope, FeeCorrection> fees{};
  std::map<FeeScope, Money> payables{};  // change in accrued fees, in whole currency units
  Money equity_days{};                   // equity changes summed over thinned days, until the next row supplies the rate
  std::int64_t days = 0;                 // the number of those thinned days
  std::int64_t revised_days = 0;         // how many of them end after FeeRevision::from
  Money accrued_before{};                // the recorded management fee before those days
  Time performance_at{INT64_MIN};        // time of the last performance fee row
  std::int64_t revised_hurdle_days = 0;  // like `revised_days`, but counted since that row
};

class FeeReplay {
 public:
  FeeReplay(const TreasuryState& state, const FeeReplayInputs& late_info) : state_(state), late_info_(late_info) {
    if (!late_info.released.empty()) payers_.try_emplace(late_info.released);
    for (const InvestorId investor : late_info.revision.payers) payers_.try_emplace(investor);
    if (!late_info.reversed) return;
    for (const auto& [scope, fee] : late_info.reversed->fees) payers_.try_emplace(scope.investor);
    reversed_serial_ = state.bookings.serials.at(late_info.reversed->id);
    if (late_info.reversed->id.kind != BookingKind::fee) return;
    // The period's end also reset the hurdles of investors who paid no fee.
    for (const auto& [number, basis] : state.fees.history.kept)
      for (const FeeBasis& row : basis.rows)
        if (row.hurdle && row.charged_by == late_info.reversed->assessment) payers_.try_emplace(row.investor);
  }

  RestatedFees run() {
    RestatedFees restated;
    for (const FeeBasisRecorded* basis : assessments_in_order(state_.fees.history)) {
      FeeBasisRecorded changed = replay(*basis);
      if (!changed.rows.empty() || !changed.marks.empty()) restated.bases.push_back(std::move(changed));
    }
    for (auto& [investor, payer] : payers_) {
      const FeeScope management{investor, FactKind::management_fee, {}};
      if (const FeeTerms* terms = fee_terms_of(state_.fees, management); terms && terms->recipient != investor)
        payer.fees[management].accrued += daily_management_fee(payer.equity_days, terms->rate);
      for (auto& [scope, fee] : payer.fees) {
        std::erase_if(fee.charged, [](const auto& charge) { return charge.second == Money{}; });
        if (fee != FeeCorrection{}) restated.corrections.emplace(scope, std::move(fee));
      }
    }
    return restated;
  }

 private:
  using EquityChanges = std::map<InvestorId, EquityChange>;

  FeeBasisRecorded replay(const FeeBasisRecorded& basis) {
    FeeBasisRecorded changed{basis.assessment, basis.occasion, basis.effective_at, basis.bookings, basis.only_accrues};
    EquityChanges equities;
    for (const auto& [recipient, amount] : earned_) equities[recipient] = {amount, amount};
    if (basis.assessment <= late_info_.through) {
      add_repricings(basis, changed.marks, equities);
      add_changes(basis, changed.marks, equities);
    }
    for (const auto& [investor, equity] : equities) payers_.try_emplace(investor);
    for (auto& [investor, payer] : payers_) {
      if (has_dropped_rows(basis)) {
        payer.equity_days += equities[investor].total - prior_fee_differences(payer, FactKind::management_fee);
        ++payer.days;
        payer.revised_days += basis.effective_at > late_info_.revision.from ? 1 : 0;
        add_thinned_hurdle(basis.effective_at, investor, equities[investor].flows, payer);
        continue;
      }
      const auto investor_rows = std::ranges::equal_range(basis.rows, investor, {}, &FeeBasis::investor);
      std::vector<FeeBasis> rows(investor_rows.begin(), investor_rows.end());
      if (late_info_.revision.complete && late_info_.revision.payers.contains(investor))
        late_info_.revision.complete(basis, investor, rows);
      for (const FeeBasis& row : rows) replay_row(basis, row, equities[investor], payer, changed);
    }
    return changed;
  }

  void replay_row(const FeeBasisRecorded& basis, const FeeBasis& row, EquityChange& equity, ReplayedPayer& payer,
                  FeeBasisRecorded& changed) {
    FeeBasis replayed = adjusted_inputs(row, equity, payer);
    change_charges(basis, replayed);
    if (late_info_.revision.payers.contains(row.investor)) {
      late_info_.revision.revise(basis, replayed);
      if (replayed.charged_by != 0 || replayed.outflow != Money{} || replayed.terms != FeeTermsChange::none)
        changed.only_accrues = false;
    }
    if (row.kind == FactKind::management_fee) add_thinned_days(basis, row, replayed, payer);
    if (row.kind == FactKind::performance_fee) settle_hurdle(basis, row, replayed, payer);
    const Money cost = record_fee_difference(row, replayed, basis.occasion, equity.flows, payer);
    if (cost != Money{} && late_info_.released.empty()) earned_[replayed.recipient] += cost;
    if (replayed != row || cost != Money{}) changed.rows.insert(changed.rows.end(), {row, replayed});
  }

  // ---- equity

  // Whether the change takes effect before the assessment. If bars drive the clock, many events share a timestamp. The end of a
  // day then comes first, followed by backdated corporate actions and payments, and then all other events. A day that waited for
  // its closing prices is assessed without the money that was withdrawn meanwhile.
  bool precedes(const accounting::DatedChange& change, const FeeBasisRecorded& basis) const {
    if (change.cause == ChangeCause::transfer && late_info_.dated) return change.at < basis.effective_at;
    const bool was_booked = late_info_.reversed && basis.bookings >= reversed_serial_;
    if (change.cause == ChangeCause::transfer && late_info_.reversed && late_info_.reversed->id.kind == BookingKind::withdrawal)
      return was_booked;
    if (change.at != basis.effective_at) return change.at < basis.effective_at;
    const bool is_fact = change.cause == ChangeCause::cash_fact || change.cause == ChangeCause::position_fact;
    return basis.occasion != FeeOccasion::day_end && (was_booked || (is_fact && change.at < late_info_.booked_at));
  }

  Money value_at(const PeriodMark& mark, Quantity position, Money balance) const {
    const HeldMarket& market = state_.markets.at(mark.product);
    return accounting::past_value(mark, market.terms.currency, balance, position, market.multiplier);
  }

  // Falls back to the current price if the product had no price at the time.
  PeriodMark mark_at(const FeeBasisRecorded& basis, const std::vector<PeriodMark>& repriced, ProductId product) const {
    for (const std::vector<PeriodMark>* marks : {&repriced, &basis.marks})
      if (const auto found = std::ranges::find(*marks, product, &PeriodMark::product); found != marks->end()) return *found;
    return present_mark(state_, product);
  }

  Price rate_at(const FeeBasisRecorded& basis, const std::string& currency) const {
    for (const PeriodMark& mark : basis.marks)
      if (mark.rate != Price{} && state_.markets.at(mark.product).terms.currency == currency) return mark.rate;
    return rate_of(state_, currency);
  }

  void add_equity(EquityChange& equity, SubscriptionId subscription, Money amount) const {
    equity.total += amount;
    if (!subscription.empty()) equity.by_source[state_.book_of(subscription).source] += amount;
  }

  void add_repricings(const FeeBasisRecorded& basis, std::vector<PeriodMark>& repriced, EquityChanges& equities) const {
    for (const Repricing& repricing : late_info_.prices) {
      const auto before = std::ranges::find(basis.marks, repricing.product, &PeriodMark::product);
      if (before == basis.marks.end()) continue;
      PeriodMark after = *before;
      repricing.change(basis, after);
      if (after == *before) continue;
      repriced.push_back(after);
      for (const FactHolder& holder : repricing.holders)
        add_equity(equities[holder.investor], holder.subscription,
                   value_at(after, holder.position, holder.weight) - value_at(*before, holder.position, holder.weight));
    }
  }

  // A fill valued at an older price would show a spurious gain or loss. At the end of a day, a price with the fill's own
  // timestamp is older too: the order filled at a bar's open, and the price is the previous bar's close.
  bool is_unpriced_fill(const accounting::DatedChange& change, const FeeBasisRecorded& basis,
                        const std::vector<PeriodMark>& repriced) const {
    if (change.cause != ChangeCause::fill) return false;
    const Time priced_at = mark_at(basis, repriced, change.product).at;
    return priced_at < change.at || (priced_at == change.at && basis.occasion == FeeOccasion::day_end);
  }

  void add_changes(const FeeBasisRecorded& basis, const std::vector<PeriodMark>& repriced, EquityChanges& equities) const {
    for (const accounting::DatedChange& change : late_info_.changes) {
      if (!precedes(change, basis) || is_unpriced_fill(change, basis, repriced)) continue;
      Money amount = change.cash + change.unpaid;
      if (!change.currency.empty() && change.currency != state_.currency)
        amount = in_account_currency(amount, rate_at(basis, change.currency));
      if (change.quantity != Quantity{}) amount += value_at(mark_at(basis, repriced, change.product), change.quantity, {});
      add_equity(equities[change.investor], change.subscription, amount);
      if (change.cause == ChangeCause::transfer) equities[change.investor].flows += amount;
    }
  }

  // ---- fees

  // The manager's fees measure equity after all charges, and after the accruals of the fees that apply before them.
  static Money prior_fee_differences(const ReplayedPayer& payer, FactKind kind) {
    Money sum;
    for (const auto& [scope, fee] : payer.fees) sum += fee.total_charged();
    for (const auto& [scope, payable] : payer.payables)
      if (scope.kind != kind && scope.kind != FactKind::performance_fee) sum += payable;
    return sum;
  }

  static FeeBasis adjusted_inputs(FeeBasis row, EquityChange& equity, ReplayedPayer& payer) {
    const FeeCorrection& fee = payer.fees[{row.investor, row.kind, row.source}];
    row.equity += row.kind == FactKind::provider_share ? equity.by_source[row.source]
                                                       : equity.total - prior_fee_differences(payer, row.kind);
    if (row.kind != FactKind::management_fee) {
      row.carried += fee.high_water_mark + (row.kind == FactKind::performance_fee ? equity.flows : Money{});
      if (!row.hurdle && fee.hurdle != Money{}) row.hurdle.emplace();  // a revision may give it a rate
      if (row.hurdle) row.hurdle->carried += fee.hurdle;
      return row;
    }
    row.carried += fee.accrued;
    return row;
  }

  // The management fee of thinned days changes in proportion to their equity and to the rate.
  void add_thinned_days(const FeeBasisRecorded& basis, const FeeBasis& row, FeeBasis& replayed, ReplayedPayer& payer) const {
    if (replayed.terms == FeeTermsChange::none) replayed.carried += daily_management_fee(payer.equity_days, replayed.rate);
    if (payer.revised_days > 0 && row.rate > Ratio{}) {
      const Money revised =
          Money::from_units(prorated_units((row.carried - payer.accrued_before).units(), payer.revised_days, payer.days));
      replayed.carried += prorated(revised, replayed.rate - row.rate, row.rate);
    }
    payer.equity_days = {};
    payer.days = payer.revised_days = 0;
    payer.accrued_before = compute_fee(row, basis.occasion, state_.minimum_unit).accrued;
  }

  // The hurdle of a thinned day changes in proportion to the high-water mark.
  void add_thinned_hurdle(Time day_end, InvestorId investor, Money flows, ReplayedPayer& payer) const {
    const FeeScope scope{investor, FactKind::performance_fee, {}};
    const DatedTerms* dated = fee_terms_at(state_.fees, scope, day_end + -1);
    if (!dated || dated->terms.hurdle_rate() == Ratio{} || dated->terms.recipient == investor) return;
    if (late_info_.revision.payers.contains(investor) && late_info_.revision.withdrawn_at >= payer.performance_at) return;
    FeeCorrection& fee = payer.fees[scope];
    fee.hurdle += daily_hurdle(fee.high_water_mark + flows, dated->terms.hurdle_rate());
    payer.revised_hurdle_days += day_end > late_info_.revision.from ? 1 : 0;
  }

  // If a revision stops the hurdle's accrual, that applies to the preceding thinned days too.
  static void settle_hurdle(const FeeBasisRecorded& basis, const FeeBasis& row, FeeBasis& replayed, ReplayedPayer& payer) {
    payer.performance_at = basis.effective_at;
    const std::int64_t days = std::exchange(payer.revised_hurdle_days, 0);
    if (!replayed.hurdle || replayed.hurdle->rate > Ratio{}) return;
    if (!row.hurdle) return replayed.hurdle.reset();
    replayed.hurdle->carried -= Money::from_units(daily_hurdle(replayed.carried, row.hurdle->rate).units() * days);
  }

  bool is_delayed_charge_released(const FeeBasisRecorded& basis, const FeeBasis& row) const {
    if (row.investor != late_info_.released || basis.occasion != FeeOccasion::day_end) return false;
    const auto is_same = [&](const DelayedFee& fee) { return fee.kind == row.kind && fee.source == row.source; };
    return std::ranges::any_of(state_.fees.delayed.at(row.investor), [&](const DelayedPeriod& period) {
      return period.end == basis.effective_at && std::ranges::any_of(period.fees, is_same);
    });
  }

  void change_charges(const FeeBasisRecorded& basis, FeeBasis& row) const {
    if (is_delayed_charge_released(basis, row)) row.charged_by = state_.fees.history.count + 1;
    const Booking* reversed = late_info_.reversed;
    if (!reversed || reversed->assessment == 0) return;
    if (row.charged_by == reversed->assessment && (reversed->id.kind == BookingKind::fee || basis.occasion == FeeOccasion::flow))
      row.charged_by = 0;
    if (basis.assessment == reversed->assessment && row.kind == FactKind::performance_fee) {
      // The row's outflow may also include a backdated withdrawal, which must stay.
      const bool is_withdrawal = dates_flows_for_fees(state_.rules) && reversed->id.kind == BookingKind::withdrawal;
      const Money reversed_outflow = is_withdrawal ? std::min(row.outflow, -reversed->rows.begin()->second.amount) : row.outflow;
      row.carried -= reversed_outflow;
      row.outflow -= reversed_outflow;
    }
    // A fee that was charged at a mistaken rate accrues again at the corrected one.
    if (basis.occasion == FeeOccasion::terms && basis.assessment > reversed->assessment && row.kind != FactKind::management_fee &&
        reversed->id.kind == BookingKind::fee && reversed->fees.contains({row.investor, row.kind, row.source})) {
      row.charged_by = 0;
      row.terms = FeeTermsChange::none;
    }
  }

  // Stores the difference between the original and the replayed fee in `payer`, and returns the investor's additional cost.
  Money record_fee_difference(const FeeBasis& row, const FeeBasis& replayed, FeeOccasion occasion, Money flows,
                              ReplayedPayer& payer) const {
    const Money unit = state_.minimum_unit;
    const FeeResult original = compute_fee(row, occasion, unit), restated = compute_fee(replayed, occasion, unit);
    const FeeScope scope{row.investor, row.kind, row.source};
    FeeCorrection& fee = payer.fees[scope];
    fee.high_water_mark =
        restated.high_water_mark - original.high_water_mark - (row.kind == FactKind::performance_fee ? flows : Money{});
    fee.accrued = restated.accrued - original.accrued;
    fee.hurdle = restated.hurdle - original.hurdle;
    fee.charged[replayed.recipient] += restated.charged - original.charged;
    const Money payable = whole_units(restated.accrued, unit).whole - whole_units(original.accrued, unit).whole;
    return restated.charged - original.charged + payable - std::exchange(payer.payables[scope], payable);
  }

  const TreasuryState& state_;
  const FeeReplayInputs& late_info_;
  std::uint64_t reversed_serial_ = 0;
  std::map<InvestorId, ReplayedPayer> payers_;
  std::map<InvestorId, Money> earned_;  // change in earned fees by recipient, who may pay fees too
};

}  // namespace

Money FeeCorrection::total_charged() const {
  Money sum;
  for (const auto& [recipient, amount] : charged) sum += amount;
  return sum;
}

RestatedFees replay_fees(const TreasuryState& state, const FeeReplayInputs& late_info) {
  return FeeReplay(state, late_info).run();
}

}  // namespace tally
