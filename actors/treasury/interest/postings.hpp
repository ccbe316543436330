// Booking of accrued interest and borrow fees against postings, which are the broker's actual charges and credits. The rows
// depend only on the accrual ledger and the postings, not on their order of arrival. After a change, the treasury books the
// difference.
//
// Each accrued day belongs to the first of these that exists:
// 1. a posting of the same side (debit or credit) that covers the day;
// 2. a posting of the other side that covers the day and looks like the net amount of both sides;
// 3. the estimate for the day's month, if the month has ended;
// 4. the open accruals.
#pragma once

#include "actors/treasury/interest/accrued_days.hpp"
#include "actors/treasury/facts/fact_booking.hpp"

namespace tally {

// The days that a validated fact covers. Empty if it is not a posting, or if the profile had no rate for those days
// (posting_spans.cpp).
std::optional<AccrualSpan> span_of_posting(const TreasuryState& state, const AccountFact& fact);
// The number of the booked posting that the fact duplicates, or 0.
std::uint64_t repeated_posting(const TreasuryState& state, const AccountFact& fact, const AccrualSpan& span);
AccrualSpan estimate_span(const TreasuryState& state, std::uint64_t fact, const AccrualKey& key, Time month_end);
// Postings and estimates, oldest fact first.
std::vector<AccrualSpan> spans_of(const TreasuryState& state, const AccrualKey& key);
// Whether a posting already covers the day that is being accrued.
bool is_posted_ahead(const TreasuryState& state, Time day_end);

// Emits all events of the posting, or none if it is refused.
std::optional<FactRefusal> book_posting(FactChange change, AccrualSpan span, TreasuryDraft& draft);

// Books the differences for the days after `since`. The month that ends at `open_until` has no estimate yet.
void rebook_accruals(Time since, TreasuryDraft& draft, std::optional<Time> open_until = {});

// Records a change to the accrual ledger, frees the days of reversed postings, and books the differences. TreasuryDraft::redated
// dates the differences on the days on which they accrued.
void restate_accrued_days(AccrualsRecorded change, TreasuryDraft& draft);

}  // namespace tally
