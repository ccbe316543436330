// The account's treasury. An investor knows only their own books, so the treasury, which follows those of all investors and the
// broker's reports, clears each payout. It also reports negative equity and passes the venue's permissions to the subscriptions.
//
// Invariants
//   no money     it moves none. Its sums mirror the ledger events, and the investor entity makes the payment
//   clearance    a payout is cleared only while no hold applies (solvency.hpp), at the newest prices
//   progress     a payout that waits is reviewed after each input that can end its hold
//   shortfall    an investor's equity below zero is recorded once, and so is its return to zero or above
//   rules        it decides nothing under rules 5 and earlier
#pragma once

#include "actors/entity.hpp"
#include "actors/price_watch.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

struct Treasury {
  static constexpr EntityKind kind = EntityKind::treasury;
  static constexpr int reducer_version = 1;

  using Inputs = inputs<AccountConfigured, ProductDefined, ShardStarted, MarkCaptured, PriceReached, SubscriptionUpdated,
                        InvestorLedgerUpdated, FillSplit, InternalNettingSettled, FillCorrected, ReportMismatched, DriftDetected,
                        DriftResolved, VenueStateRequested, ReconciliationCompleted, EntityStopped, EntityResumed,
                        PayoutRequested, WithdrawalSettled, ConfirmPrice, VenuePermissionsReported>;
  using Events =
      events<PayoutCleared, PayoutHeld, ShortfallUpdated, PriceConfirmed, VenuePermissionsApplied, CommandDenied, AlertTriggered>;
  using State = TreasuryState;

  // While a payout is open, every price of a held product.
  static void watches(const State&, PriceWatch& out);

  static void decide(const State&, const ShardStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const PriceReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorLedgerUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillSplit&, const Moment&, Out<Events>&);
  static void decide(const State&, const InternalNettingSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillCorrected&, const Moment&, Out<Events>&);
  static void decide(const State&, const DriftResolved&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReconciliationCompleted&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntityResumed&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const ConfirmPrice&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenuePermissionsReported&, const Moment&, Out<Events>&);

  static void evolve(State&, const AccountConfigured&);
  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const ShardStarted&);
  static void evolve(State&, const MarkCaptured&);
  static void evolve(State&, const PriceReached&);
  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const InvestorLedgerUpdated&);
  static void evolve(State&, const FillSplit&);
  static void evolve(State&, const InternalNettingSettled&);
  static void evolve(State&, const FillCorrected&);
  static void evolve(State&, const ReportMismatched&);
  static void evolve(State&, const DriftDetected&);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const VenueStateRequested&);
  static void evolve(State&, const ReconciliationCompleted&);
  static void evolve(State&, const EntityStopped&);
  static void evolve(State&, const EntityResumed&);
  static void evolve(State&, const PayoutRequested&);
  static void evolve(State&, const WithdrawalSettled&);

  static void evolve(State&, const PayoutCleared&);
  static void evolve(State&, const PayoutHeld&);
  static void evolve(State&, const ShortfallUpdated&);
  static void evolve(State&, const PriceConfirmed&);
  static void evolve(State&, const VenuePermissionsApplied&);
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const AlertTriggered&) {}

  static State shown(State state);  // for display: without the fingerprints of old keys
};

}  // namespace tally
