// Infers which days a broker's posting of interest or borrow fees covers. Brokers date a posting on the last day of its period,
// on the next day, or on the day they pay it.
#include <algorithm>
#include <cstdlib>

#include "actors/treasury/calendar.hpp"
#include "actors/treasury/postings.hpp"

namespace tally {
namespace {

constexpr std::int64_t same_date_ns = 14 * 3'600 * ns_per_s;  // sources agree on a date, but not on its time zone
constexpr std::int64_t posted_early_max_ns = 2 * ns_per_day;

bool is_same_date(Time a, Time b) { return std::abs(a - b) <= same_date_ns; }
bool is_about_a_month(Time from, Time to) { return to - from > posting_delay_max_ns; }

class PostingDates {
 public:
  PostingDates(const TreasuryState& state, const AccountFact& fact)
      : state_(state),
        fact_(fact),
        month_(start_of_month(state, fact.effective_at)),
        day_(start_of_day(state, fact.effective_at)) {
    const AccrualKey key{fact.kind, fact.product, fact.currency};
    for (const AccrualSpan& span : spans_of(state, key))
      if (span.posted && span.dated <= fact.effective_at + same_date_ns && (!last_ || span.to >= last_->to)) last_ = span;
    days_ = accrued_amounts(state, std::min(previous_month(), fact.period_from.value_or(month_)), day_)[key];
  }

  std::pair<Time, Time> bounds() const {
    if (!fact_.period_from && last_ && adds_to_last()) return {last_->from, last_->to};
    const Time from = fact_.period_from ? named_start() : assumed_start();
    const Time next_month = end_of_month(state_, month_);
    if (last_ && last_->from == from && is_same_date(last_->dated, fact_.effective_at)) return {from, last_->to};
    if (next_month - fact_.effective_at <= (is_about_a_month(from, day_) ? posted_early_max_ns : 0)) return {from, next_month};
    if (from >= month_ || !follows_month_end()) return {from, day_};
    const bool crosses_months =
        from != start_of_month(state_, from) && accrual_mismatch(from, day_) < accrual_mismatch(from, month_);
    return {from, crosses_months ? day_ : month_};
  }

 private:
  Time previous_month() const { return start_of_month(state_, month_ + -1); }
  bool follows_month_end() const { return fact_.effective_at - month_ <= posting_delay_max_ns; }

  Money accrued(Time from, Time to) const {
    Money sum;
    for (auto day = days_.upper_bound(from); day != days_.end() && day->first <= to; ++day)
      for (const FactHolder& holder : day->second) sum += holder.weight;
    return sum;
  }
  Money accrual_mismatch(Time from, Time to, Money posted = {}) const {
    return abs(posted + fact_.broker_amount.value_or(Money{}) - accrued(from, to));
  }

  // Whether the fact is an additional line for the previous posting's days, rather than a posting for the days since.
  bool adds_to_last() const {
    if (is_same_date(last_->dated, fact_.effective_at) || last_->to >= day_) return true;
    if (is_about_a_month(last_->to, fact_.effective_at)) return false;
    if (is_about_a_month(last_->from, last_->to) && last_->side != side_of_posting(fact_, state_.rules)) return true;
    Money posted;
    for (const AccrualSpan& span : spans_of(state_, {fact_.kind, fact_.product, fact_.currency}))
      if (const auto record = state_.facts.records.find(span.fact); span.to == last_->to && record != state_.facts.records.end())
        posted += record->second.fact.broker_amount.value_or(Money{});
    return accrual_mismatch(last_->from, last_->to, posted) < accrual_mismatch(last_->to, day_);
  }

  // A period that begins on the date of the previous posting continues it.
  Time named_start() const {
    const Time from = *fact_.period_from, next_month = end_of_month(state_, from);
    for (const AccrualSpan& span : spans_of(state_, {fact_.kind, fact_.product, fact_.currency}))
      if (span.posted && is_same_date(span.dated, from) && span.to < day_) return span.to;
    return is_same_date(from, next_month) && next_month < day_ ? next_month : start_of_day(state_, from);
  }

  // The previous month may seem to have no accruals only because a backdated change has not arrived yet.
  Time assumed_start() const {
    const bool began_this_month =
        (days_.empty() || days_.begin()->first > month_) &&
        (state_.facts.accrued.began >= month_ || accrual_mismatch(month_, day_) < abs(accrued(month_, day_)));
    const bool has_older_estimate = state_.facts.accrued.from >= month_;
    const Time start = follows_month_end() && (!began_this_month || has_older_estimate) ? previous_month() : month_;
    return last_ && !is_about_a_month(last_->to, start) ? last_->to : start;
  }

  const TreasuryState& state_;
  const AccountFact& fact_;
  Time month_;                       // start of the posting's month
  Time day_;                         // start of the posting's day
  std::optional<AccrualSpan> last_;  // the days covered by the previous posting
  AccrualsByDay days_;
};

bool had_rate(const TreasuryState& state, const AccruedDay& day, const AccountFact& fact) {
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
  const auto [from, to] = PostingDates(state, fact).bounds();
  const int side = fact.broker_amount.value_or(Money{}) == Money{} ? 0 : side_of_posting(fact, state.rules);
  for (auto day = ledger.days.upper_bound(from); day != ledger.days.end() && day->first <= to; ++day)
    if (had_rate(state, day->second, fact))
      return AccrualSpan{0,  fact.kind, fact.product, fact.currency,    std::max(from, ledger.from.value_or(from)),
                         to, true,      side,         fact.effective_at};
  // The posting's days may still be waiting for their closing marks.
  const auto waiting = state.waiting.ends.upper_bound(from);
  if (waiting == state.waiting.ends.end() || *waiting > to || ledger.days.empty() ||
      !had_rate(state, ledger.days.rbegin()->second, fact))
    return std::nullopt;
  return AccrualSpan{0, fact.kind, fact.product, fact.currency, from, to, true, side, fact.effective_at};
}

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

bool is_posted_ahead(const TreasuryState& state, Time day_end) {
  return std::ranges::any_of(state.facts.accrued.spans, [day_end](const auto& span) { return span.second.to >= day_end; });
}

}  // namespace tally
