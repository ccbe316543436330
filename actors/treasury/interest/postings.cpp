// Matches our daily accruals of interest and borrow fees with the broker's postings (its actual charges and credits), so that
// each posting is allocated to the investors who accrued it. A month that ends without a posting is booked as an estimate.
#include "actors/treasury/interest/postings.hpp"

#include <algorithm>

#include "actors/treasury/periods/calendar.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

Money sum_of_weights(const std::vector<FactHolder>& holders) {
  Money sum;
  for (const FactHolder& holder : holders) sum += holder.weight;
  return sum;
}

void add_weights(HolderWeights& weights, const std::vector<FactHolder>& holders, bool subtracts = false) {
  for (const FactHolder& holder : holders)
    weights[{holder.investor, holder.subscription}] += subtracts ? -holder.weight : holder.weight;
}

bool covers_day(const AccrualSpan& span, Time day_end) { return span.from < day_end && day_end <= span.to; }

// Whether the day's accruals and the posting are both debits or both credits. A side of 0 matches either.
bool has_posting_sign(const AccrualSpan& span, const std::vector<FactHolder>& day) {
  return span.side == 0 || (sum_of_weights(day) < Money{}) == (span.side < 0);
}

// Determines which posting each accrued day belongs to, for one kind of accrual. postings.hpp lists the rules.
class AccrualMatcher {
 public:
  AccrualMatcher(const TreasuryState& state, const AccrualKey& key, AccrualsByDay days) : state_(state), days_(std::move(days)) {
    for (const AccrualSpan& span : spans_of(state, key))
      if (const auto record = state.facts.records.find(span.fact); span.posted)
        add(span, record == state.facts.records.end() ? std::nullopt : record->second.fact.broker_amount);
  }

  void add(const AccrualSpan& posting, std::optional<Money> amount) {
    postings_[posting.fact] = {posting, amount.value_or(Money{})};
  }

  // Sets the record's allocation weights from the accruals matched to it. A second posting for the same days has no matched
  // accruals, so it uses all accruals of its sign in the period. If there are none, it uses the daily balances.
  void allocate(const AccrualSpan& span, FactRecord& record) const {
    HolderWeights matched, in_period;
    for (const auto& [end, day] : days_) {
      if (!covers_day(span, end)) continue;
      if (posting_for_day(end) == (span.posted ? span.fact : 0)) add_weights(matched, day);
      if (has_posting_sign(span, day)) add_weights(in_period, day, span.kind == FactKind::borrow_fee);
    }
    record.holders = weighted_holders(matched);
    record.accrued = !record.holders->empty() || !record.fact.broker_amount;
    if (record.accrued) return;
    if (!record.fact.rate) record.holders = weighted_holders(in_period);
    if (!record.holders->empty()) return;
    const int side = side_of_posting(record.fact);
    const bool awaits_days = !state_.facts.accrued.has_day_after(span.from);
    record.holders = awaits_days ? holders_of_days(record.fact, side, [&](const VisitDay& visit) { visit(state_, span.to); })
                                 : holders_of_days(record.fact, side, recorded_daily_books(state_, span.from, span.to));
  }

  // The accruals that belong to no posting, keyed by the end of their month.
  std::map<Time, HolderWeights> unposted() const {
    std::map<Time, HolderWeights> months;
    for (const auto& [end, day] : days_)
      if (posting_for_day(end) == 0) add_weights(months[end_of_month(state_, end + -1)], day);
    return months;
  }

 private:
  struct Posting {
    AccrualSpan span;
    Money amount;
  };

  // The number of the posting that covers the day ending at `end`, or 0. A posting of the same sign is preferred.
  std::uint64_t posting_for_day(Time end) const {
    for (const bool match_sign : {true, false})
      for (const auto& [number, posting] : postings_)
        if (covers_day(posting.span, end) &&
            (match_sign ? has_posting_sign(posting.span, days_.at(end)) : !expects_opposite_posting(posting.span)))
          return number;
    return 0;
  }

  // Whether the broker seems to post debits and credits separately. That is assumed if the posted amount is closer to the
  // accruals of its own sign than to the net accruals, until the next month is posted.
  bool expects_opposite_posting(const AccrualSpan& span) const {
    Money amount, same_sign_total, opposite_sign_total;
    for (const auto& [number, posting] : postings_) {
      if (posting.span.to - span.to > posting_delay_max_ns) return false;
      if (posting.span.to == span.to && posting.span.side == span.side) amount += posting.amount;
    }
    for (auto day = days_.upper_bound(span.from); day != days_.end() && day->first <= span.to; ++day)
      (has_posting_sign(span, day->second) ? same_sign_total : opposite_sign_total) += sum_of_weights(day->second);
    const Money error = abs(amount - same_sign_total);
    return error < abs(amount - same_sign_total - opposite_sign_total) &&
           (error + error < abs(opposite_sign_total) || sign(amount) == -sign(same_sign_total + opposite_sign_total));
  }

  const TreasuryState& state_;
  AccrualsByDay days_;
  std::map<std::uint64_t, Posting> postings_;
};

// Backdates the amounts to just before `end`, so that fees are recalculated with them on the right day.
void redate_accruals(const std::string& currency, Time end, const HolderWeights& amounts, TreasuryDraft& draft) {
  for (const FactHolder& holder : weighted_holders(amounts))
    draft.redated.push_back({end + -1,
                             holder.investor,
                             holder.subscription,
                             {},
                             currency,
                             {},
                             {},
                             holder.weight,
                             ChangeCause::cash_fact,
                             FactKind::interest});
}

// Books a posting or an estimate. The accruals that it absorbs keep their original dates in the equity history.
std::optional<FactRefusal> book_posting_or_estimate(const TreasuryState& state, const FactChange& change, TreasuryDraft& draft) {
  if (auto refused = book_change(state, change, draft)) return refused;
  HolderWeights moved;
  if (change.before->accrued) add_weights(moved, *change.before->holders);
  if (change.after.accrued) add_weights(moved, *change.after.holders, true);
  redate_accruals(change.after.fact.currency, change.after.fact.effective_at, moved, draft);
  return std::nullopt;
}

void reallocate_billing_period(const TreasuryState& state, const AccrualMatcher& matcher, const AccrualSpan& span,
                               TreasuryDraft& draft) {
  const auto record = state.facts.records.find(span.fact);
  if (record == state.facts.records.end() || !is_booked(record->second) || span.from < state.facts.accrued.from) return;
  FactChange change{span.fact, record->second, record->second};
  matcher.allocate(span, change.after);
  if (!span.posted && !state.facts.accrued.has_day_after(span.to + -1)) {  // the clock was set back
    change.after.status = FactStatus::reversed;
    change.after.holders.emplace();
    draft(AccrualsRecorded{draft.now(), {}, {{span.fact}}});
  } else if (change.after.holders == change.before->holders && change.after.accrued == change.before->accrued) {
    return;
  } else if (!span.posted && (change.after.holders->empty() || change.before->holders->empty())) {
    change.after.paid = change.after.holders->empty() || !state.awaits_postings;
  }
  if (const auto refused = book_posting_or_estimate(state, change, draft))
    draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, "fact " + std::to_string(span.fact),
                "Fact " + std::to_string(span.fact) + " could not be allocated again: " + refused->reason +
                    ". Reverse it and book it again.");
}

void book_estimate(const TreasuryState& state, const AccrualKey& key, Time month_end, std::vector<FactHolder> holders,
                   TreasuryDraft& draft) {
  if (holders.empty()) return;
  const AccrualSpan span = estimate_span(state, draft.next_fact(), key, month_end);
  const FactRecord record{IdempotencyKey("estimate:" + std::to_string(span.fact)),
                          {key.kind, month_end, key.product, key.currency, {}, span.from},
                          FactStatus::booked,
                          std::move(holders),
                          true,
                          !state.awaits_postings};
  book_posting_or_estimate(state, {span.fact, FactRecord{}, record}, draft);
  draft(AccrualsRecorded{draft.now(), {}, {span}});
}

// The latest start of a month, at or before `at`, that is not inside a billing period.
Time start_of_recomputation(const TreasuryState& state, Time at) {
  const Time start = start_of_month(state, at);
  for (const auto& [number, span] : state.facts.accrued.spans)
    if (span.from < start && start < span.to) return start_of_recomputation(state, span.from);
  return start;
}

// The fact number of the monthly estimate that this whole-month posting confirms, or 0.
std::uint64_t confirmed_estimate(const TreasuryState& state, const AccrualSpan& posting) {
  for (const AccrualSpan& span : spans_of(state, {posting.kind, posting.product, posting.currency})) {
    const auto record = state.facts.records.find(span.fact);
    if (!span.posted && span.to == posting.to && record != state.facts.records.end() && is_booked(record->second) &&
        record->second.fact.period_from >= posting.from)
      return span.fact;
  }
  return 0;
}

}  // namespace

std::optional<FactRefusal> book_posting(FactChange change, AccrualSpan span, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  FactRecord& record = change.after;
  AccountFact& fact = record.fact;
  const bool is_new = !change.before;
  if (is_new && repeated_posting(state, fact, span) != 0) return std::nullopt;
  if (is_new) {
    change.number = confirmed_estimate(state, span);
    change.before = change.number == 0 ? FactRecord{} : state.facts.records.at(change.number);
  }
  const bool confirms = is_booked(*change.before);
  fact.effective_at = confirms ? span.to : std::min(fact.effective_at, span.to);
  fact.period_from = std::min(span.from, fact.effective_at);
  record.period.reset();
  record.status = confirms ? FactStatus::confirmed : FactStatus::booked;
  record.paid = change.before->paid || fact.pay_at <= draft.now();
  span.fact = change.number != 0 ? change.number : state.facts.count + 1;

  const AccrualKey key{span.kind, span.product, span.currency};
  // Include the previous posting, because it may now absorb days of the opposite sign.
  const Time since = start_of_recomputation(state, span.from + -1);
  AccrualMatcher matcher(state, key, accrued_amounts(state, since)[key]);
  matcher.add(span, fact.broker_amount);
  matcher.allocate(span, record);
  if (auto refused = book_posting_or_estimate(state, change, draft)) return refused;
  draft(AccrualsRecorded{draft.now(), {}, {span}});
  rebook_accruals(since, draft);
  return std::nullopt;
}

// Matches all days after `since` again, and books the differences. No estimate is booked for the month ending at `open_until`.
void rebook_accruals(Time since, TreasuryDraft& draft, std::optional<Time> open_until) {
  const TreasuryState& state = draft.state();
  const AccrualLedger& ledger = state.facts.accrued;
  since = start_of_recomputation(state, std::min(since, ledger.days.empty() ? since : ledger.days.rbegin()->first));
  AccrualsByKey accruals = accrued_amounts(state, since);
  for (const auto& [key, open] : state.facts.accruals) accruals.try_emplace(key);
  for (const auto& [number, span] : ledger.spans) accruals.try_emplace({span.kind, span.product, span.currency});
  for (auto& [key, days] : accruals) {
    const AccrualMatcher matcher(state, key, std::move(days));
    std::map<Time, HolderWeights> months = matcher.unposted();
    for (const AccrualSpan& span : spans_of(state, key)) {
      if (span.to > since) reallocate_billing_period(state, matcher, span, draft);
      if (!span.posted && ledger.has_day_after(span.to + -1)) months.erase(span.to);
    }
    HolderWeights open;
    for (const auto& [month_end, weights] : months) {
      if (ledger.has_day_after(month_end + -1) && month_end != open_until)
        book_estimate(state, key, month_end, weighted_holders(weights), draft);
      else
        open = weights;
    }
    if (const auto booked = state.facts.accruals.find(key); booked != state.facts.accruals.end())
      for (const auto& [holder, amount] : booked->second.amounts) open[holder] -= amount;
    add_open_accruals(state, key, draft.now(), weighted_holders(open), draft);
  }
}

void restate_accrued_days(AccrualsRecorded change, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  Time since = change.days.empty() ? change.at : change.days.front().end + -1;
  for (const auto& [number, span] : state.facts.accrued.spans) {
    if (!span.posted || !state.facts.reversed.find(number)) continue;
    change.spans.push_back({number});
    since = std::min(since, span.from + -1);
    if (!draft.base().facts.records.contains(number)) continue;
    const FactRecord& record = draft.base().facts.records.at(number);
    HolderWeights unmatched;
    if (record.accrued) add_weights(unmatched, *record.holders);
    redate_accruals(span.currency, record.fact.effective_at, unmatched, draft);
  }
  if (change.days.empty() && change.spans.empty() && !change.drops_future_days) return;

  std::map<std::pair<std::string, Time>, HolderWeights> differences;
  const auto add_days = [&](bool subtracts) {
    for (const auto& [key, days] : accrued_amounts(draft.state(), since))
      for (const auto& [end, day] : days) add_weights(differences[{key.currency, end}], day, subtracts);
  };
  add_days(true);
  draft(std::move(change));
  add_days(false);
  for (const auto& [day, amounts] : differences) redate_accruals(day.first, day.second, amounts, draft);
  rebook_accruals(since, draft);
}

}  // namespace tally
