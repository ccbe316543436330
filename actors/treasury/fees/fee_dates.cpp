// Backdated fee terms (terms with a value date). The equity of each past day comes from the fee history, or else from the ledger
// attached to the command.
#include <algorithm>

#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

bool is_under_terms(const TreasuryState& state, const FeeTerms& terms, InvestorId investor, Time at) {
  if (!terms.investor.empty()) return investor == terms.investor;
  const DatedTerms* dated = fee_terms_at(state.fees, {investor, terms.kind, terms.source}, at);
  return !dated || dated->terms.investor.empty();
}

std::optional<FactRefusal> check_past_assessments(const TreasuryState& state, const FeeTerms& terms, Time from) {
  const DatedTerms* earlier = fee_terms_at(state.fees, {terms.investor, terms.kind, terms.source}, end_of_day(state, from) + -1);
  if (terms.kind == FactKind::provider_share && terms.rate > Ratio{} && (!earlier || earlier->terms.rate == Ratio{}))
    return invalid_amendment("a provider's share cannot begin in the past. Give a date on which it applied, or none");
  if (const FeeTerms* present = fee_terms_of(state.fees, {terms.investor, terms.kind, terms.source});
      present && present->rate > Ratio{} && present->recipient != terms.recipient)
    return invalid_amendment("a value date cannot change the recipient. Set the rate to 0 from that date first");
  for (auto kept = state.fees.history.kept.rbegin(); kept != state.fees.history.kept.rend(); ++kept) {
    const FeeBasisRecorded& basis = kept->second;
    if (basis.effective_at < from) continue;
    if (has_dropped_rows(basis))
      return FactRefusal{Code::BOOKING_TOO_OLD, "the daily fees up to " + local_date_text(state, basis.effective_at) +
                                                    " are no longer kept. Give a later date"};
    for (const FeeBasis& row : basis.rows)
      if (row.kind == terms.kind && row.source == terms.source && row.rate > Ratio{} && row.recipient != terms.recipient &&
          basis.effective_at > from && is_under_terms(state, terms, row.investor, basis.effective_at))
        return invalid_amendment("the fee had another recipient on " + local_date_text(state, basis.effective_at) +
                                 ". Give a later date");
  }
  for (const auto& [investor, index] : state.account_index)
    if (const FeeBalance* balance = fee_balance_of(state.fees, {investor, terms.kind, terms.source});
        balance && balance->due > Money{} && balance->recipient != terms.recipient &&
        is_under_terms(state, terms, investor, Time{INT64_MAX}))
      return FactRefusal{
          Code::FEES_OUTSTANDING,
          std::string(investor.text()) + " owes a fee to its present recipient. The recipient can change once that is paid"};
  return std::nullopt;
}

struct PastDays {
  PastEquities equities;
  std::map<Time, std::vector<PeriodMark>> marks;
  std::optional<FactRefusal> unpriced;
};

// A backdated performance fee must not start or be charged at a stale price, just like a current one.
std::optional<FactRefusal> check_past_price(const TreasuryState& state, const AmendBooks& command, const TreasuryState& books,
                                            const PeriodMark& mark, Time end) {
  if ((end - mark.at) / ns_per_ms <= state.mark_age_ms_max) return std::nullopt;
  for (const FeeTerms& terms : command.terms)
    for (const FactHolder& holder : present_holders(books, mark.product)) {
      const DatedTerms* earlier = fee_terms_at(state.fees, {holder.investor, terms.kind, {}}, end);
      if (terms.kind == FactKind::performance_fee && terms.rate > Ratio{} && !earlier &&
          is_under_terms(state, terms, holder.investor, end))
        return FactRefusal{Code::MARK_STALE, "no price of " + std::string(mark.product.text()) + " was recorded shortly before " +
                                                 local_date_text(state, end) + ". Give a later date"};
    }
  return std::nullopt;
}

// Days that ended while the command awaited approval use the current equity.
PastDays past_days(const TreasuryState& state, const AmendBooks& command, Time from, Time now) {
  PastDays past;
  Time end = from;
  const auto add_day = [&](const TreasuryState& books) {
    for (const auto& [investor, index] : books.account_index) past.equities[end][investor] = equity_of(books, index);
    for (const auto& [product, market] : books.markets) {
      if (!market.price || market.holders.empty()) continue;
      past.marks[end].push_back(present_mark(books, product));
      if (!past.unpriced && (end == from || end == start_of_month(state, end)))
        past.unpriced = check_past_price(state, command, books, past.marks[end].back(), end);
    }
    end = end_of_day(state, end);
  };
  days_of(state, *command.period)([&](const TreasuryState& books, Time) { add_day(books); });
  while (end <= now) add_day(state);
  return past;
}

std::string dated_terms_title(const FeeTerms& terms) {
  return "the " + fact_title({terms.kind, {}}) + " of " + terms.rate.text() + " from " +
         (terms.investor.empty() ? "all investors" : std::string(terms.investor.text())) + " to " +
         std::string(terms.recipient.text()) + (terms.source.empty() ? "" : " for " + std::string(terms.source.text())) +
         (terms.hurdle ? " above a hurdle of " + terms.hurdle->text() : "") +
         " (period in months: " + std::to_string(terms.period_months) + "), ";
}

// The latest time before `at` that no assessment has. Other investors' added assessments may precede the same day.
Time free_instant_before(const std::vector<const FeeBasisRecorded*>& history, Time at) {
  at = at + -1;
  while (std::ranges::count(history, at, &FeeBasisRecorded::effective_at) > 0) at = at + -1;
  return at;
}

}  // namespace

void add_missing_fee_days(Time from, const std::map<Time, std::vector<PeriodMark>>& marks, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  std::set<Time> covered_days = state.waiting.ends;
  for (const auto& [number, basis] : state.fees.history.kept)
    if (basis.occasion == FeeOccasion::day_end) covered_days.insert(basis.effective_at);
  Time first_terms{INT64_MAX};
  for (const auto& [scope, past] : state.fees.past_terms) first_terms = std::min(first_terms, past.front().since);
  auto later = state.bookings.kept.begin();
  for (Time end = from; end <= draft.now() && end < state.day_end; end = end_of_day(state, end)) {
    if (covered_days.contains(end) || end < first_terms) continue;
    while (later != state.bookings.kept.end() && later->second.at < end) ++later;
    const std::uint64_t bookings = later == state.bookings.kept.end() ? state.bookings.count : later->first - 1;
    draft(FeeBasisRecorded{draft.next_assessment(),
                           FeeOccasion::day_end,
                           end,
                           bookings,
                           false,
                           {},
                           marks.contains(end) ? marks.at(end) : std::vector<PeriodMark>(),
                           draft.now(),
                           true});
  }
}

void add_lost_payout_assessment(InvestorId investor, Time value_at, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const auto rows_in = [&](const FeeBasisRecorded& basis) {
    return std::ranges::equal_range(basis.rows, investor, {}, &FeeBasis::investor);
  };
  const std::vector<const FeeBasisRecorded*> history = assessments_in_order(state.fees.history);
  const auto next = std::ranges::find_if(history, [&](const FeeBasisRecorded* basis) {
    return basis->effective_at > value_at && std::ranges::count(rows_in(*basis), FactKind::performance_fee, &FeeBasis::kind) > 0;
  });
  if (next == history.end() || (*next)->occasion != FeeOccasion::day_end) return;
  const FeeBasisRecorded& day = **next;
  const Time at = free_instant_before(history, day.effective_at);
  FeeBasisRecorded added{0, FeeOccasion::flow, at, day.bookings, false, {}, day.marks, draft.now(), true};
  const auto cost = [&](const FeeBasis& row, FeeOccasion occasion) {
    const FeeResult fee = compute_fee(row, occasion, state.minimum_unit);
    return fee.charged + whole_units(fee.accrued, state.minimum_unit).whole;
  };
  Money fee_of_day;
  for (const FeeBasis& row : rows_in(day)) {
    if (row.terms != FeeTermsChange::none || row.outflow != Money{}) return;
    FeeBasis& earlier = added.rows.emplace_back(row);
    earlier.charged_by = 0;
    earlier.equity += fee_of_day;
    if (row.kind == FactKind::management_fee) fee_of_day = cost(row, day.occasion) - cost(earlier, added.occasion);
  }
  added.assessment = draft.next_assessment();
  draft(std::move(added));
}

void add_assessment_before_later_deposits(InvestorId investor, Time value_at, TreasuryDraft& draft) {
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
    const Time at = free_instant_before(history, basis->effective_at);
    draft(FeeBasisRecorded{
        draft.next_assessment(), FeeOccasion::flow, at, basis->bookings, false, {before}, basis->marks, draft.now(), true});
    return;
  }
}

std::optional<FactRefusal> plan_dated_terms(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan) {
  const Time from = *plan.event.value_at;
  if (auto refused = check_fee_command(state, {command.key, command.by, command.terms}, plan.event.at)) return refused;
  std::set<InvestorId> payers;
  bool changes_periods = false;
  for (const FeeTerms& terms : command.terms) {
    if (auto refused = check_past_assessments(state, terms, from)) return refused;
    for (const auto& [investor, index] : state.account_index)
      if (is_under_terms(state, terms, investor, from)) payers.insert(investor);
    for (const Time at : {end_of_day(state, from), plan.event.at})
      if (const DatedTerms* earlier = fee_terms_at(state.fees, {terms.investor, terms.kind, terms.source}, at))
        changes_periods = changes_periods || earlier->terms.period_months != terms.period_months;
    plan.event.title += dated_terms_title(terms);
  }
  if (!command.period || payers.size() * command.period->days > fee_history_rows_max / 4)
    return FactRefusal{Code::BOOKING_TOO_OLD, "too many bookings and fees have followed that date. Give a later one"};
  PastDays past = past_days(state, command, from, plan.event.at);
  if (past.unpriced) return past.unpriced;
  plan.event.title += "value date " + command.date;
  plan.book = [&command, from, payers, changes_periods, days = std::move(past)](const BooksAmended& event, TreasuryDraft& draft) {
    accrue_waiting_days(draft.now(), draft);
    draft(event);
    begin_fee_terms({command.key, command.by, command.terms, draft.now(), from}, draft);
    add_missing_fee_days(from, days.marks, draft);
    const TreasuryState& dated = draft.state();
    book_restated_fees(
        replay_fees(dated, {.revision = dated_terms_revision(dated, payers, from, days.equities, changes_periods)}), nullptr,
        draft);
  };
  return std::nullopt;
}

}  // namespace tally
