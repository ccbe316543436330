// Dividends that the broker has announced, but not posted yet.
//
// Such a dividend is a receivable or a payable from its ex-date on. The broker's cash changes only with its posting, whose terms
// replace the announced ones. Without a posting, it is paid only if the longs and shorts cancel out.
#pragma once

#include "actors/treasury/fact_booking.hpp"

namespace tally {

bool is_announced_dividend(const AccountFact& fact, std::uint16_t rules);

// The kept dividend that this announcement revises or repeats; 0: none.
std::uint64_t dividend_of_announcement(const TreasuryState& state, const AccountFact& announcement);

// The announced dividend that this report pays; 0: none.
std::uint64_t announcement_of_posting(const TreasuryState& state, const AccountFact& posting);

// Applies the broker's revision, cancellation or posting to `change.after`, and books the difference.
std::optional<FactRefusal> revise_announcement(const TreasuryState& state, FactChange change, const AccountFact& report,
                                               TreasuryDraft& draft);

// At or after the pay date: pays the dividend if no posting is due, and otherwise waits for it, or lets it lapse.
void await_dividend_posting(const TreasuryState& state, std::uint64_t number, const DeadlineReached& reached,
                            TreasuryDraft& draft);

}  // namespace tally
