// The steps of a withdrawal that the investor's decisions share.
//
// Every sale or payment directly follows a clearance by the treasury, with no other input in between:
//
//   WithdrawFunds --> PayoutRequested --> PayoutCleared --> paid, WithdrawalSettled
//                          ^     |              '--> WithdrawalRequested --> CapitalReleased --.
//                          |     '--> PayoutHeld: denied, or waits for PayoutCleared           |
//                          '-------------------------------------------------------------------'
//
// If the broker's cash has not been checked yet, the clearance covers only sales. The investor then requests the payment again.
// A subscription whose sale waits for the open emits PayoutHeld, too. The withdrawal then becomes a transfer.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally::payout {

// Books the payment, ends the open withdrawal, and starts the one that loss limits have queued behind it. `paid` must not exceed
// the withdrawable amount.
void settle(const Investor::State& state, Money paid, const Moment& moment, Out<Investor::Events>& out);

}  // namespace tally::payout
