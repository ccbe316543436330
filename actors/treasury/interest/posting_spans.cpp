// Infers the billing period of a posting, which is the broker's charge or credit for interest or borrow fees. Brokers date a
// posting on the last day of its period, on the next day, or on the payment date. If several periods are plausible, the period
// whose daily accruals are closest to the posted amount wins.
#include <algorithm>
#include <cstdlib>

#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/interest/postings.hpp"

namespace tally {
namespace {

constexpr std::int64_t date_tolerance_ns = 14 * 3'600 * ns_per_s;  // two sources may give the same date in different time zones
constexpr std::int64_t posted_early_max_ns = 2 * ns_per_day;

bool is_same_date(Time a, Time b) { return std::abs(a - b) <= date_tolerance_ns; }
bool is_about_a_month(Time from, Time to) { return to - from > posting_delay_max_ns; }

class BillingPeriodInference {
 public:
  BillingPeriodInference(const TreasuryState& state, const AccountFact& fact)
      : state_(state),
        fact_(fact),
        month_start_(start_of_month(state, fact.effective_at)),
        day_start_(start_of_day(state, fact.effective_at)) {
    const AccrualKey key{fact.kind, fact.product, fact.currency};
    for (const AccrualSpan& span : spans_of(state, key))
      if (span.posted && span.dated <= fact.effective_at + date_tolerance_ns && (!previous_ || span.to >= previous_->to))
        previous_ = span;
    daily_accruals_ =
        accrued_amounts(state, std::min(previous_month(), fact.period_from.value_or(month_start_)), day_start_)[key];
  }

  // Returns the start and the end of the billing period.
  std::pair<Time, Time> bounds() const {
    if (!fact_.period_from && previous_ && supplements_previous_posting()) return {previous_->from, previous_->to};
    const Time from = fact_.period_from ? stated_start() : assumed_start();
    const Time next_month = end_of_month(state_, month_start_);
    if (previous_ && previous_->from == from && is_same_date(previous_->dated, fact_.effective_at)) return {from, previous_->to};
    if (next_month - fact_.effective_at <= (is_about_a_month(from, day_start_) ? posted_early_max_ns : 0))
      return {from, next_month};
    if (from >= month_start_ || !follows_month_end()) return {from, day_start_};
    const bool crosses_months =
        from != start_of_month(state_, from) && accrual_mismatch(from, day_start_) < accrual_mismatch(from, month_start_);
    return {from, crosses_months ? day_start_ : month_start_};
  }

 private:
  Time previous_month() const { return start_of_month(state_, month_start_ + -1); }
  bool follows_month_end() const { return fact_.effective_at - month_start_ <= posting_delay_max_ns; }

  Money accrued(Time from, Time to) const {
    Money sum;
    for (auto day = daily_accruals_.upper_bound(from); day != daily_accruals_.end() && day->first <= to; ++day)
      for (const FactHolder& holder : day->second) sum += holder.weight;
    return sum;
  }
  Money accrual_mismatch(Time from, Time to, Money posted = {}) const {
    return abs(posted + fact_.broker_amount.value_or(Money{}) - accrued(from, to));
  }

  // Whether this posting is an extra charge for the previous billing period, rather than the charge for a new period.
  bool supplements_previous_posting() const {
    if (is_same_date(previous_->dated, fact_.effective_at) || previous_->to >= day_start_) return true;
    if (is_about_a_month(previous_->to, fact_.effective_at)) return false;
    if (is_about_a_month(previous_->from, previous_->to) && previous_->side != side_of_posting(fact_)) return true;
    Money posted;
    for (const AccrualSpan& span : spans_of(state_, {fact_.kind, fact_.product, fact_.currency}))
      if (const auto record = state_.facts.records.find(span.fact);
          span.to == previous_->to && record != state_.facts.records.end())
        posted += record->second.fact.broker_amount.value_or(Money{});
    return accrual_mismatch(previous_->from, previous_->to, posted) < accrual_mismatch(previous_->to, day_start_);
  }

  // The start that the broker stated. If that is the date of an earlier posting, the period starts where that posting's ended.
  Time stated_start() const {
    const Time from = *fact_.period_from, next_month = end_of_month(state_, from);
    for (const AccrualSpan& span : spans_of(state_, {fact_.kind, fact_.product, fact_.currency}))
      if (span.posted && is_same_date(span.dated, from) && span.to < day_start_) return span.to;
    return is_same_date(from, next_month) && next_month < day_start_ ? next_month : start_of_day(state_, from);
  }

  // The start if the broker stated none. A previous month without accruals is not ruled out, because a backdated change may still
  // add some.
  Time assumed_start() const {
    const bool began_this_month = (daily_accruals_.empty() || daily_accruals_.begin()->first > month_start_) &&
                                  (state_.facts.accrued.began >= month_start_ ||
                                   accrual_mismatch(month_start_, day_start_) < abs(accrued(month_start_, day_start_)));
    const bool has_older_estimate = state_.facts.accrued.from >= month_start_;
    const Time start = follows_month_end() && (!began_this_month || has_older_estimate) ? previous_month() : month_start_;
    return previous_ && !is_about_a_month(previous_->to, start) ? previous_->to : start;
  }

  const TreasuryState& state_;
  const AccountFact& fact_;
  Time month_start_;
  Time day_start_;
  std::optional<AccrualSpan> previous_;  // the days covered by the previous posting
  AccrualsByDay daily_accruals_;
};

bool had_accrual_rate(const TreasuryState& state, const AccruedDay& day, const AccountFact& fact) {
  if (fact.kind == FactKind::borrow_fee) return std::ranges::count(day.borrow_rates, fact.product, &BorrowRate::product) > 0;
  return std::ranges::any_of(day.interest, [&](const InterestTerms& terms) {
    return (terms.currency == state.currency ? "" : terms.currency) == fact.currency;
  });
}

}  // namespace

std::vector<AccrualSpan> spans_of(const TreasuryState& state, const AccrualKey& key) {
  std::vector<AccrualSpan> spans;
  for (const auto& [number, span] : state.facts.accrued.spans)
    if (AccrualKey{span.kind, span.product, span.currency} == key) spans.push_back(span);
  return spans;
}

std::optional<AccrualSpan> span_of_posting(const TreasuryState& state, const AccountFact& fact) {
  const AccrualLedger& ledger = state.facts.accrued;
  if (!ledger.began || fact.investor || (fact.kind != FactKind::interest && fact.kind != FactKind::borrow_fee))
    return std::nullopt;
  const auto [from, to] = BillingPeriodInference(state, fact).bounds();
  const int side = fact.broker_amount.value_or(Money{}) == Money{} ? 0 : side_of_posting(fact);
  for (auto day = ledger.days.upper_bound(from); day != ledger.days.end() && day->first <= to; ++day)
    if (had_accrual_rate(state, day->second, fact))
      return AccrualSpan{0,  fact.kind, fact.product, fact.currency,    std::max(from, ledger.from.value_or(from)),
                         to, true,      side,         fact.effective_at};
  // The posting's days may still be waiting for their closing marks.
  const auto waiting = state.waiting.ends.upper_bound(from);
  if (waiting == state.waiting.ends.end() || *waiting > to || ledger.days.empty() ||
      !had_accrual_rate(state, ledger.days.rbegin()->second, fact))
    return std::nullopt;
  return AccrualSpan{0, fact.kind, fact.product, fact.currency, from, to, true, side, fact.effective_at};
}

// Returns the number of an already booked posting with the same amount and period, or 0.
std::uint64_t repeated_posting(const TreasuryState& state, const AccountFact& fact, const AccrualSpan& span) {
  for (const AccrualSpan& recorded : spans_of(state, {fact.kind, fact.product, fact.currency})) {
    const auto record = state.facts.records.find(recorded.fact);
    if (!recorded.posted || record == state.facts.records.end()) continue;
    if (record->second.fact.broker_amount != fact.broker_amount || references_differ(record->second.fact, fact)) continue;
    const bool follows_its_month = !fact.period_from && is_about_a_month(recorded.from, recorded.to) &&
                                   std::abs(fact.effective_at - recorded.to) <= posting_delay_max_ns;
    const bool same_days = recorded.to == span.to && std::abs(recorded.from - span.from) <= posted_early_max_ns;
    if (same_days || follows_its_month) return recorded.fact;
  }
  return 0;
}

AccrualSpan estimate_span(const TreasuryState& state, std::uint64_t fact, const AccrualKey& key, Time month_end) {
  const Time from = start_of_month(state, month_end + -1);
  return {fact, key.kind, key.product, key.currency, std::max(from, state.facts.accrued.from.value_or(from)), month_end};
}

// Whether a billing period already extends to the day that ends at `day_end`.
bool is_posted_ahead(const TreasuryState& state, Time day_end) {
  return std::ranges::any_of(state.facts.accrued.spans, [day_end](const auto& span) { return span.second.to >= day_end; });
}

}  // namespace tally
