// A seller's fraction of a lot, which the broker cannot sell. Imports leave such fractions at a broker of whole shares.
//
// The first of these steps that can settle it is taken:
// 1. The seller takes other sellers' fractions, and sells the whole lot.
// 2. The other holders buy it, if they have the cash.
// 3. The seller takes the other holders' fractions, and sells the whole lot. This needs an operator's command.
//
// A strategy's reversal can make a fraction short, so steps 1 and 3 first try to net fractions on opposite sides.
//
// Invariants
// - Fractions move at the mark and without a cost, so nobody's equity changes. The seller bears the cost of the order.
// - They move only in an open market, at a mark from after its open. A payout or a rebalance waits for that.
// - The account's position and cash at the broker do not change.
#pragma once

#include "actors/treasury/draft.hpp"

namespace tally {

// Followed by a product. A live node fetches its quote when such a deadline is set.
inline constexpr std::string_view fraction_deadline_prefix = "fractions:";

// For a closing, or for a withdrawal that has sold everything else. The investor then sells and releases the result. Returns
// false if the payout must wait for a market to open.
bool settle_fractions_for_payout(const TreasuryState& state, const OpenPayout& payout, TreasuryDraft& draft);

// Whether a part that a rebalance has closed holds a fraction that waits for its market to open.
bool has_waiting_fraction(const TreasuryState& state, InvestorId investor, Time now);
// Sets the deadlines that end such waits.
void await_open_for_rebalances(TreasuryDraft& draft);

// For the parts that a rebalance has closed. Returns whether any position has moved, so that the sales must be repeated.
bool settle_dropped_fractions(const std::vector<InvestorId>& investors, TreasuryDraft& draft);

}  // namespace tally
