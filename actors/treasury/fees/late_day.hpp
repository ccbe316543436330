// A withdrawal that is dated to a day whose assessment waited for its closing prices. That assessment includes the deposits that
// were booked during the wait. They must not dilute the withdrawal's share of the high-water mark, or sleep would change the fee.
#pragma once

#include <algorithm>

#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"

namespace tally {

// Records the day's performance fee basis again, without those deposits and before them. The withdrawal is then assessed there.
inline void add_assessment_before_later_deposits(InvestorId investor, Time value_at, TreasuryDraft& draft) {
  if (!values_missed_days(draft.base().rules)) return;
  const TreasuryState& state = draft.state();
  const std::vector<const FeeBasisRecorded*> history = assessments_in_order(state.fees.history);
  std::optional<Money> earlier_mark;
  std::optional<Time> first_at;
  for (const FeeBasisRecorded* basis : history) {
    const auto rows = std::ranges::equal_range(basis->rows, investor, {}, &FeeBasis::investor);
    const auto row = std::ranges::find(rows, FactKind::performance_fee, &FeeBasis::kind);
    if (row == rows.end()) continue;
    if (basis->effective_at <= value_at) {
      if (!first_at) earlier_mark = compute_fee(*row, basis->occasion, state.minimum_unit).high_water_mark;
      continue;
    }
    first_at = first_at.value_or(basis->effective_at);
    if (!earlier_mark || row->terms != FeeTermsChange::none || row->outflow != Money{}) return;
    if (basis->occasion != FeeOccasion::day_end) {
      if (row->charged_by != 0) return;
      continue;
    }
    const Money deposits = row->carried - *earlier_mark;
    if (*first_at <= basis->effective_at || deposits <= Money{}) return;
    FeeBasis before = *row;
    before.equity -= deposits;
    before.carried -= deposits;
    before.charged_by = 0;
    Time at = basis->effective_at;
    while (std::ranges::count(history, at, &FeeBasisRecorded::effective_at) > 0) at = at + -1;
    draft(FeeBasisRecorded{
        draft.next_assessment(), FeeOccasion::flow, at, basis->bookings, false, {before}, basis->marks, draft.now(), true});
    return;
  }
}

}  // namespace tally
