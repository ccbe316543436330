// The bounded history of the inputs (the basis) of each fee assessment, kept so that past fees can be recomputed. To save space,
// old assessments that charged nothing are thinned: they lose their per-investor rows.
#include "actors/treasury/fees/fee_history.hpp"

#include <algorithm>

#include "actors/treasury/bookings/booking_edits.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

std::size_t fee_basis_size(const FeeBasisRecorded& basis) { return 1 + basis.rows.size() + basis.marks.size(); }

void thin_next_assessment(FeeHistory& history) {
  const auto next = history.kept.upper_bound(history.thinned_through);
  FeeBasisRecorded& basis = next->second;
  history.thinned_through = basis.assessment;
  if (!basis.only_accrues) return;
  history.accrual_size -= fee_basis_size(basis);
  history.size -= fee_basis_size(basis);
  if (basis.occasion != FeeOccasion::day_end) return void(history.kept.erase(next));
  basis.rows = std::vector<FeeBasis>();
  history.size += fee_basis_size(basis);
}

void add_to_history_size(FeeHistory& history, const FeeBasisRecorded& basis) {
  if (basis.only_accrues && basis.assessment > history.thinned_through) history.accrual_size += fee_basis_size(basis);
  history.size += fee_basis_size(basis);
}

void subtract_from_history_size(FeeHistory& history, const FeeBasisRecorded& basis) {
  if (basis.only_accrues && basis.assessment > history.thinned_through) history.accrual_size -= fee_basis_size(basis);
  history.size -= fee_basis_size(basis);
}

void drop_oldest_assessment(FeeHistory& history) {
  const FeeBasisRecorded& basis = history.kept.begin()->second;
  subtract_from_history_size(history, basis);
  history.dropped = std::max(history.dropped, std::optional(basis.effective_at));
  history.kept.erase(history.kept.begin());
}

// A bar-driven clock reads zero until the first bar. Assessments made before then count as being as old as the first dated one.
bool has_expired_assessment(const FeeHistory& history, Time now) {
  if (now == Time{}) return false;
  const auto dated = std::ranges::find_if(history.kept, [](const auto& kept) { return kept.second.effective_at != Time{}; });
  return dated != history.kept.end() && now - dated->second.effective_at > booking_age_max_ns;
}

void keep_assessment(FeeHistory& history, const FeeBasisRecorded& basis) {
  while (history.accrual_size > fee_accrual_rows_max) thin_next_assessment(history);
  while (history.size > fee_history_rows_max || has_expired_assessment(history, basis.effective_at))
    drop_oldest_assessment(history);
  history.count = basis.assessment;
  history.kept.emplace(basis.assessment, basis);
  add_to_history_size(history, basis);
  history.newest = std::max(history.newest, std::optional(basis.effective_at));
}

// Updates the booking of a charged fee to its restated amount.
void note_restated_charge(BookingRegister& bookings, std::uint64_t assessment, const FeeBasis& row, Money change) {
  if (change == Money{}) return;
  FeeBalance terms{row.investor, row.kind, row.source, row.recipient, row.rate};
  if (row.hurdle) terms.hurdle = FeeHurdle{row.hurdle->rate};
  for (auto& [serial, booking] : bookings.kept)
    if (booking.assessment == assessment && !booking.reversed_by) booked_fee(bookings, booking, terms).charged += change;
}

}  // namespace

std::vector<const FeeBasisRecorded*> assessments_in_order(const FeeHistory& history) {
  std::map<Time, const FeeBasisRecorded*> added;
  for (const auto& [number, basis] : history.kept)
    if (basis.backdated && basis.effective_at > history.dropped) added[basis.effective_at] = &basis;
  std::vector<const FeeBasisRecorded*> ordered;
  auto next = added.begin();
  for (const auto& [number, basis] : history.kept) {
    if (basis.backdated) continue;
    for (; next != added.end() && next->first <= basis.effective_at; ++next) ordered.push_back(next->second);
    ordered.push_back(&basis);
  }
  return ordered;
}

void drop_future_fees(TreasuryState& state, Time now) {
  FeeRegister& fees = state.fees;
  const auto is_future_day = [now](const auto& kept) {
    return kept.second.occasion == FeeOccasion::day_end && kept.second.effective_at > now;
  };
  for (const auto& kept : fees.history.kept)
    if (is_future_day(kept)) subtract_from_history_size(fees.history, kept.second);
  std::erase_if(fees.history.kept, is_future_day);
  for (auto& [number, basis] : fees.history.kept) basis.effective_at = std::min(basis.effective_at, now);
  if (fees.history.newest > now) fees.history.newest = now;
  fees.charged_until = std::min(fees.charged_until, now);
  for (auto& [scope, past] : fees.past_terms)
    for (DatedTerms& dated : past) dated.since = std::min(dated.since, now);
  for (auto& [investor, periods] : fees.delayed)
    std::erase_if(periods, [now](const DelayedPeriod& period) { return period.end > now; });
  std::erase_if(fees.delayed, [](const auto& delayed) { return delayed.second.empty(); });
  for (auto& [serial, booking] : state.bookings.kept) {
    if (booking.value_at.value_or(booking.at) <= now) continue;
    if (is_flow(booking.id.kind)) booking.value_at = now + -1;
    if (booking.id.kind == BookingKind::fee && !fees.history.kept.contains(booking.assessment)) booking.reversed_by.emplace();
  }
}

PeriodMark present_mark(const TreasuryState& books, ProductId product) {
  const auto found = books.markets.find(product);
  if (found == books.markets.end()) return {product};
  const HeldMarket& market = found->second;
  return {product, market.priced_at, market.price.value_or(Price{}), rate_of(books, market.terms.currency)};
}

// Reconstructs the inputs of an assessment from an older rules version, which did not record them. The books may have changed
// since the end of the day, so the amounts in `assessed` take precedence.
void derive_fee_basis(TreasuryState& state, const FeesAssessed& assessed) {
  FeeAssessment reassessment(state, {assessed.occasion, assessed.effective_at});
  std::map<FeeScope, FeeBalance> results;
  for (const FeeBalance& row : assessed.rows) {
    const bool is_added = !results.empty() && results.rbegin()->first.investor == row.investor;
    if (!is_added && state.account_index.contains(row.investor)) reassessment.add(row.investor);
    results[{row.investor, row.kind, row.source}] = row;
  }
  FeeBasisRecorded basis = reassessment.basis(assessed.at);
  for (FeeBasis& row : basis.rows) {
    const FeeBalance& result = results[{row.investor, row.kind, row.source}];
    if (result.charged <= Money{} || row.outflow > Money{}) continue;
    basis.only_accrues = false;
    row.charged_by = basis.assessment;
    if (row.kind == FactKind::performance_fee) row.equity = result.high_water_mark + result.charged;
    const FeeResult derived = compute_fee(row, assessed.occasion, state.minimum_unit);
    if (row.kind == FactKind::management_fee) row.carried += result.charged + result.accrued - derived.charged - derived.accrued;
    if (row.kind == FactKind::provider_share && derived.charged != result.charged && row.rate > Ratio{})
      row.equity = row.carried + scaled(result.charged, Ratio::whole(1), row.rate, Rounding::up);
  }
  if (!basis.rows.empty()) keep_assessment(state.fees.history, basis);
}

void Treasury::evolve(State& state, const FeeBasisRecorded& basis) {
  FeeHistory& history = state.fees.history;
  if (basis.assessment > history.count) return keep_assessment(history, basis);
  const auto kept = history.kept.find(basis.assessment);
  if (kept == history.kept.end()) return;
  const auto charged = [&](const FeeBasis& row) { return compute_fee(row, basis.occasion, state.minimum_unit).charged; };
  subtract_from_history_size(history, kept->second);
  std::vector<FeeBasis>& rows = kept->second.rows;
  for (const FeeBasis& row : basis.rows) {
    const auto investor_rows = std::ranges::equal_range(rows, row.investor, {}, &FeeBasis::investor);
    const auto existing = std::ranges::find_if(investor_rows, [&](const FeeBasis& candidate) {
      return (candidate.kind == row.kind && candidate.source == row.source) || fee_rank(candidate.kind) > fee_rank(row.kind);
    });
    if (existing == investor_rows.end() || existing->kind != row.kind) {
      rows.insert(existing, row);
      continue;
    }
    note_restated_charge(state.bookings, std::max(row.charged_by, basis.assessment), row, charged(row) - charged(*existing));
    *existing = row;
  }
  kept->second.only_accrues = basis.only_accrues;
  add_to_history_size(history, kept->second);
  for (const PeriodMark& mark : basis.marks) std::ranges::replace(kept->second.marks, mark.product, mark, &PeriodMark::product);
}

}  // namespace tally
