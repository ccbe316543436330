// Builds the revisions that a fee replay applies to the inputs of past assessments, for backdated terms, deposits and
// withdrawals, and for corrections. A row (FeeBasis) holds the inputs of one investor's fee. Its `carried` is the high-water
// mark, or the accrued amount for a management fee.
#include "actors/treasury/fees/fee_revisions.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"

namespace tally {
namespace {

using FlowBookings = std::vector<std::pair<std::uint64_t, const Booking*>>;  // with their serial numbers

struct FlowSums {
  Money deposits{};
  Money withdrawals{};
  bool imports_loss = false;
};

std::map<InvestorId, FlowBookings> unreversed_flows(const TreasuryState& state) {
  std::map<InvestorId, FlowBookings> flows;
  for (const auto& [serial, booking] : state.bookings.kept)
    if (is_flow(booking.id.kind) && !booking.reversed_by)
      flows[booking.rows.begin()->second.investor].emplace_back(serial, &booking);
  return flows;
}

FlowSums flows_before(const FlowBookings& flows, const FeeBasisRecorded& basis) {
  FlowSums sums;
  for (const auto& [serial, booking] : flows) {
    if (booking->value_at ? *booking->value_at >= basis.effective_at : serial > basis.bookings) continue;
    const Money amount = booking->rows.begin()->second.amount;
    sums.deposits += std::max(amount, booking->high_water_mark);
    sums.withdrawals += std::max(-amount, Money{});
    sums.imports_loss = sums.imports_loss || (booking->id.kind == BookingKind::opening && booking->high_water_mark > amount);
  }
  return sums;
}

// Applies to each row the fee terms in force at its time, and adds rows for fees that were not assessed then.
class PastTerms {
 public:
  PastTerms(const TreasuryState& state, Time from, std::optional<PastEquities> equities, bool changes_periods)
      : state_(state),
        from_(from),
        equities_(std::move(equities)),
        changes_periods_(changes_periods),
        flows_(unreversed_flows(state)) {}

  void add_missing_rows(const FeeBasisRecorded& basis, InvestorId investor, std::vector<FeeBasis>& rows) {
    const std::optional<Money> equity = basis.effective_at < from_ ? std::nullopt : equity_at(basis, investor, rows);
    if (!equity) return;
    for (const FactKind kind : {FactKind::management_fee, FactKind::performance_fee}) {
      const FeeScope scope{investor, kind, {}};
      const DatedTerms* dated = fee_terms_at(state_.fees, scope, basis.effective_at);
      if (!dated || std::ranges::count(rows, kind, &FeeBasis::kind) > 0 || !fee_balance_of(state_.fees, scope)) continue;
      PreviousRow& previous = previous_rows_[scope];
      const bool has_joined = *equity != Money{} || flows_before(flows_[investor], basis).deposits != Money{};
      // A backdated deposit supplies no equity to fill a gap between recorded rows.
      if (previous.high_water_mark && !previous.previous_is_synthetic && !equities_) continue;
      if (!previous.previous_is_synthetic && (!has_joined || rate_for(investor, dated) == Ratio{})) continue;
      previous.next_is_synthetic = true;
      rows.insert(std::ranges::find(rows, FactKind::performance_fee, &FeeBasis::kind),
                  {investor, kind, {}, dated->terms.recipient, {}, *equity});
    }
  }

  void revise(const FeeBasisRecorded& basis, FeeBasis& row) {
    PreviousRow& previous = previous_rows_[{row.investor, row.kind, row.source}];
    const FlowSums flows = flows_before(flows_[row.investor], basis);
    if (basis.effective_at >= from_) apply_terms(basis, previous, row);
    if (previous.previous_is_synthetic && row.terms == FeeTermsChange::first) row.terms = FeeTermsChange::none;
    if (row.kind == FactKind::performance_fee && (previous.next_is_synthetic || previous.previous_is_synthetic)) {
      row.carried = previous.high_water_mark.value_or(Money{}) + flows.deposits - previous.flows.deposits;
      row.outflow = std::max(flows.withdrawals - previous.flows.withdrawals, Money{});
      // A fee's first terms set the high-water mark to the equity, unless the investor joined while they were in force.
      if (!previous.high_water_mark &&
          fee_terms_at(state_.fees, {row.investor, row.kind, {}}, basis.effective_at)->since >= basis.effective_at) {
        row.carried -= std::exchange(row.outflow, {});
        row.terms = flows.imports_loss ? FeeTermsChange::changed : FeeTermsChange::first;
      }
    }
    previous = {compute_fee(row, basis.occasion, state_.minimum_unit).high_water_mark, flows, previous.next_is_synthetic};
  }

 private:
  // The state carried over from a fee's previous row.
  struct PreviousRow {
    std::optional<Money> high_water_mark{};  // empty before the first row
    FlowSums flows{};
    bool previous_is_synthetic = false;
    bool next_is_synthetic = false;  // add_missing_rows() added the row that is revised next
  };

  static Ratio rate_for(InvestorId investor, const DatedTerms* dated) {
    return dated && dated->terms.recipient != investor ? dated->terms.rate : Ratio{};
  }

  static std::optional<HurdleBasis> hurdle_for(const FeeBasis& row, const DatedTerms& dated) {
    if (dated.terms.recipient == row.investor || dated.terms.hurdle_rate() == Ratio{}) return std::nullopt;
    HurdleBasis hurdle = row.hurdle.value_or(HurdleBasis{});
    hurdle.rate = dated.terms.hurdle_rate();
    return hurdle;
  }

  // The equity for a missing management or performance fee row is derived from the other fee's row, if that exists.
  std::optional<Money> equity_at(const FeeBasisRecorded& basis, InvestorId investor, const std::vector<FeeBasis>& rows) {
    for (const FeeBasis& row : rows) {
      if (row.kind == FactKind::performance_fee) return row.equity;
      const FeeResult fee = compute_fee(row, basis.occasion, state_.minimum_unit);
      if (row.kind == FactKind::management_fee)
        return row.equity - fee.charged - whole_units(fee.accrued, state_.minimum_unit).whole;
    }
    if (basis.occasion != FeeOccasion::day_end) return std::nullopt;
    return equities_ ? (*equities_)[basis.effective_at][investor] : Money{};
  }

  bool ends_period(Time day_end, std::int64_t months) const {
    return months > 0 && month_number(state_, day_end) / months > month_number(state_, day_end + -1) / months;
  }

  void apply_terms(const FeeBasisRecorded& basis, const PreviousRow& previous, FeeBasis& row) const {
    const FeeScope scope{row.investor, row.kind, row.source};
    const Time at = basis.effective_at;
    const bool is_day = basis.occasion == FeeOccasion::day_end;
    const DatedTerms* next = fee_terms_at(state_.fees, scope, at);
    // The old terms are charged at the instant at which new ones begin.
    const bool ends_old_terms =
        next && next->since == at && (is_day || (at != from_ && basis.occasion == FeeOccasion::terms && row.charged_by != 0));
    if (ends_old_terms && at == from_) {
      if (rate_for(row.investor, next) == row.rate && hurdle_for(row, *next) == row.hurdle) return;
      if (row.rate == Ratio{} && row.terms == FeeTermsChange::none) row.terms = FeeTermsChange::changed;
      if (row.charged_by == 0) row.charged_by = basis.assessment;
      return;
    }
    const DatedTerms* dated = ends_old_terms ? fee_terms_at(state_.fees, scope, at + -1) : next;
    if (!dated || !(previous.next_is_synthetic || (equities_ && dated->since == from_))) return;
    if (is_day && (previous.next_is_synthetic || changes_periods_ || row.recipient.empty()))
      row.charged_by = ends_old_terms || ends_period(at, dated->terms.period_months) ? basis.assessment : 0;
    row.rate = rate_for(row.investor, dated);
    row.hurdle = hurdle_for(row, *dated);
    row.recipient = dated->terms.recipient;
    if (basis.occasion == FeeOccasion::terms && !ends_old_terms) row.charged_by = 0;  // that change of the terms is superseded
    if (row.terms == FeeTermsChange::changed) row.terms = FeeTermsChange::none;
  }

  const TreasuryState& state_;
  Time from_;
  std::optional<PastEquities> equities_;  // empty if the terms are unchanged
  bool changes_periods_;
  std::map<InvestorId, FlowBookings> flows_;
  std::map<FeeScope, PreviousRow> previous_rows_;
};

FeeRevision past_terms_revision(std::set<InvestorId> payers, Time from, PastTerms terms) {
  const auto shared = std::make_shared<PastTerms>(std::move(terms));
  return {std::move(payers), std::bind_front(&PastTerms::revise, shared), std::bind_front(&PastTerms::add_missing_rows, shared),
          from};
}

}  // namespace

FeeRevision dated_terms_revision(const TreasuryState& state, std::set<InvestorId> payers, Time from, PastEquities equities,
                                 bool changes_periods) {
  return past_terms_revision(std::move(payers), from, {state, from, std::move(equities), changes_periods});
}

FeeRevision dated_deposit_revision(const TreasuryState& state, InvestorId investor, Time value_at) {
  return past_terms_revision({investor}, value_at, {state, value_at + 1, std::nullopt, false});
}

// The replay has already moved the high-water mark by the whole amount, as for a deposit. That is correct only if the fee starts
// after the withdrawal. Otherwise the amount becomes an outflow, which lowers the mark pro rata.
FeeRevision dated_withdrawal_revision(const TreasuryState& state, InvestorId investor, Time value_at, Money amount) {
  FeeRevision revision{.payers = {investor}, .withdrawn_at = value_at};
  revision.revise = [value_at, amount, unit = state.minimum_unit](const FeeBasisRecorded& basis, FeeBasis& row) mutable {
    if (row.kind != FactKind::performance_fee || basis.effective_at <= value_at) return;
    const Money outflow = std::max(std::exchange(amount, {}), -row.outflow);
    if (row.terms == FeeTermsChange::first || row.terms == FeeTermsChange::changed) return;
    row.outflow += outflow;
    row.carried += outflow;
    if (outflow != Money{}) row.terms = outflow > Money{} && row.equity < unit ? FeeTermsChange::leaves : FeeTermsChange::none;
  };
  return revision;
}

FeeRevision reversed_fee_revision(const TreasuryState& state, const Booking& fee) {
  FeeRevision revision;
  std::map<InvestorId, std::set<std::uint64_t>> uncharged, charged;  // assessment numbers
  for (const FeeBasisRecorded* basis : assessments_in_order(state.fees.history))
    for (const FeeBasis& row : basis->rows) {
      if (row.kind != FactKind::management_fee || !fee.fees.contains({row.investor, row.kind, {}})) continue;
      revision.payers.insert(row.investor);
      uncharged[row.investor].insert(basis->assessment);
      if (row.charged_by == fee.assessment) charged[row.investor].merge(uncharged[row.investor]);
      if (row.charged_by != 0) uncharged[row.investor].clear();
    }
  revision.revise = [&state, days = std::move(charged)](const FeeBasisRecorded& basis, FeeBasis& row) mutable {
    if (row.kind == FactKind::management_fee && days[row.investor].contains(basis.assessment))
      row.rate = std::min(row.rate, fee_balance_of(state.fees, {row.investor, row.kind, {}})->rate);
  };
  return revision;
}

// Applies a correction of an imported high-water mark to the first assessment that used it. The opening deposit is assessed
// before the import, so that assessment is skipped. If the first fee terms came later, the mark is rebuilt from the cash flows.
FeeRevision opening_mark_revision(const TreasuryState& state, const Booking& opening, Money change) {
  const auto revise = [&state, serial = state.bookings.serials.at(opening.id), change](const FeeBasisRecorded& basis,
                                                                                       FeeBasis& row) mutable {
    const bool is_first = row.terms == FeeTermsChange::first;
    if (row.kind != FactKind::performance_fee || basis.bookings < serial || change == Money{}) return;
    if (is_first && basis.occasion == FeeOccasion::flow) return;
    row.carried += std::exchange(change, {});
    if (!is_first) return;
    row.carried = high_water_mark_from_flows(state, row.investor, basis);
    row.terms = FeeTermsChange::changed;
  };
  return {{opening.rows.begin()->second.investor}, revise};
}

FeeRevision clock_setback_revision(const TreasuryState& state, Time now) {
  FeeRevision revision{.from = now};
  for (const auto& [investor, fees] : state.fees.balances) revision.payers.insert(investor);
  revision.revise = [now](const FeeBasisRecorded& basis, FeeBasis& row) {
    if (basis.effective_at <= now) return;
    if (row.kind == FactKind::management_fee) row.rate = {};
    if (row.hurdle) row.hurdle->rate = {};
    if (basis.occasion == FeeOccasion::day_end) row.charged_by = 0;
  };
  return revision;
}

Money high_water_mark_from_flows(const TreasuryState& state, InvestorId investor, const FeeBasisRecorded& basis) {
  const FlowSums sums = flows_before(unreversed_flows(state)[investor], basis);
  return sums.deposits - sums.withdrawals;
}

}  // namespace tally
