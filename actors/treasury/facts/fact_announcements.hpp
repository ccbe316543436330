// Dividends that the broker has announced, but not posted yet.
//
// Such a dividend is a receivable or a payable from its ex-date on. The broker's cash changes only with its posting, whose terms
// replace the announced ones. Without a posting, it is paid only if the longs and shorts cancel out.
#pragma once

#include "actors/treasury/facts/fact_booking.hpp"

namespace tally {

bool is_announced_dividend(const AccountFact& fact);

// Returns the number of the recorded dividend that this announcement revises or repeats, or 0.
std::uint64_t dividend_of_announcement(const TreasuryState& state, const AccountFact& announcement);

// Returns the number of the announced dividend that this posting pays, or 0.
std::uint64_t announcement_of_posting(const TreasuryState& state, const AccountFact& posting);

// Applies the broker's revision, cancellation or posting to `change.after`, and books the difference.
std::optional<FactRefusal> revise_announcement(const TreasuryState& state, FactChange change, const AccountFact& report,
                                               TreasuryDraft& draft);

// Called at or after the pay date. Pays the dividend if no posting is expected. Otherwise waits for the posting, and reverses the
// dividend once the posting is overdue.
void await_dividend_posting(const TreasuryState& state, std::uint64_t number, const DeadlineReached& reached,
                            TreasuryDraft& draft);

}  // namespace tally
