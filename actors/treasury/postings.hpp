// The facts that carry the accrued days. Their rows are a function of the ledger and the broker's postings, in whatever order
// these became known, and the treasury books the difference.
//
// Each day belongs to the first of these that exists:
//   1. a posting of its side, debit or credit, that covers it;
//   2. a posting of the other side that covers it, and looks like the net amount of both;
//   3. the estimate of its month, if that has ended;
//   4. the open accruals.
#pragma once

#include "actors/treasury/accrued_days.hpp"
#include "actors/treasury/fact_booking.hpp"

namespace tally {

// The days that a valid fact posts. None if it is no posting, or if the profile had no rate for them (posting_spans.cpp).
std::optional<AccrualSpan> span_of_posting(const TreasuryState& state, const AccountFact& fact);
// The booked posting that the fact reports again; 0: none.
std::uint64_t repeated_posting(const TreasuryState& state, const AccountFact& fact, const AccrualSpan& span);
AccrualSpan estimate_span(const TreasuryState& state, std::uint64_t fact, const AccrualKey& key, Time month_end);
// Postings and estimates, oldest fact first.
std::vector<AccrualSpan> spans_of(const TreasuryState& state, const AccrualKey& key);
// Whether a posting covers a day that is only accrued now.
bool is_posted_ahead(const TreasuryState& state, Time day_end);

// Emits all events of the posting, or none if it is refused.
std::optional<FactRefusal> book_posting(FactChange change, AccrualSpan span, TreasuryDraft& draft);

// Books the differences for the days after `since`. The month that ends at `open_until` has no estimate yet.
void book_accruals_again(Time since, TreasuryDraft& draft, std::optional<Time> open_until = {});

// Records the ledger's change, frees the days of reversed postings, and books the differences. The draft's `redated` moves them
// to the days on which they accrued.
void restate_accrued_days(AccrualsRecorded change, TreasuryDraft& draft);

}  // namespace tally
