// The treasury entity. An investor entity knows only its own books, while the treasury tracks all investors and the broker's
// reports. It therefore clears each payout, reports negative equity, and passes the venue's permissions to the subscriptions. It
// also allocates fees and facts, which move money without a trade: dividends, splits, expiries and interest.
//
// Invariants
// - Its balances mirror the ledger events, including its own. The investor entity, not the treasury, books a payout.
// - The rows of a fact add up to the broker's amount and position. Any difference becomes a drift (reconciliation break).
// - A fact is booked once and completely, however often it is reported. Booking a fact never sends an order.
// - The rows of a fee add up to zero, and fee terms apply only from their effective date.
// - A payout is cleared only while no hold applies (solvency.hpp), at the latest prices.
// - A waiting payout is reviewed after each input that can end its hold.
// - An investor's equity turning negative is recorded once, and so is its recovery.
#pragma once

#include "actors/entity.hpp"
#include "actors/rules/price_watch.hpp"
#include "actors/treasury/state.hpp"
#include "messages/invariants.hpp"
#include "messages/lifecycle.hpp"
#include "messages/pending_entries.hpp"
#include "messages/transfers.hpp"
#include "messages/venue_connection.hpp"

namespace tally {

struct Treasury {
  static constexpr EntityKind kind = EntityKind::treasury;
  static constexpr int reducer_version = 15;

  using Inputs =
      inputs<SetPlan, FollowPlan, KeepCash, RebalanceInvestors, ResizeRequested, ResizeEnded, ImportBalances, AmendBooks,
             SetInstructions, InvestorOpened, InvestorClosed, AccountConfigured, ProductDefined, ShardStarted, MarkCaptured,
             PriceReached, SubscriptionUpdated, InvestorLedgerUpdated, FillSplit, InternalNettingSettled, FillCorrected,
             ReportMismatched, DriftDetected, DriftResolved, VenueStateRequested, ReconciliationCompleted, EntityStopped,
             EntityResumed, PayoutRequested, WithdrawalSettled, ConfirmPrice, VenuePermissionsReported, CapitalAllotted,
             CapitalReleased, BufferAdjusted, DeadlineReached, BookFact, ReverseFact, ReverseBooking, TransferUpdated,
             SetFeeTerms, ChargeFees, ClosePeriod, NameInvestor, TransferPolicyApplied, CommandApproved, MarketHoursReported,
             ClosingMarksAwaited, ClosingMarksRecorded, InvestorClosingStarted, WriteOffShortfall, ReleaseReserve, VenueConnected,
             VenueConfigured, InstrumentReported, QuoteCaptured, SignalReceived, PaymentDeclared, DepositsChecked,
             LotMoveProposed, RestoreBegan, RestoreEnded, SelftestSettled, FlattenPositions, ReinvestIncome, CollectFees,
             IntentCreated, IntentReleased, InvariantBroken, FindingsAccepted, CommissionsReported, AssignPayer>;
  using Events = events<PlanSet, PlanFollowed, CashKept, InvestmentDue, BalancesImported, BooksAmended, AccrualsRecorded,
                        InstructionsApplied, MarginUpdated, PayoutCleared, PayoutHeld, ShortfallUpdated, PriceConfirmed,
                        VenuePermissionsApplied, CommandDenied, AlertTriggered, DeadlineSet, FactRecorded, FactAllocated,
                        FactMismatched, CashAttributed, PositionsConverted, PositionsSettled, FeeTermsSet, FeesAssessed,
                        PeriodClosed, InvestorNamed, ApprovalRequested, DayAccrued, PeriodLedgerRecorded, FeesDelayed,
                        FeeBasisRecorded, BookingReversed, BookingHeld, BookingReleased, ShortfallWrittenOff, ReserveReleased,
                        LeaverPayoutDue, LostEntriesChecked, ReinvestmentChosen, PayerAssigned>;
  using State = TreasuryState;

  // While a payout is open, watches every price change of a held product. If close-out is enabled, watches for any move that
  // could reach a warning or close-out level.
  static void watches(const State&, PriceWatch& out);

  static void decide(const State&, const ShardStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const PriceReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorLedgerUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillSplit&, const Moment&, Out<Events>&);
  static void decide(const State&, const InternalNettingSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillCorrected&, const Moment&, Out<Events>&);
  static void decide(const State&, const DriftResolved&, const Moment&, Out<Events>&);
  static void decide(const State&, const RestoreEnded&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReconciliationCompleted&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntityResumed&, const Moment&, Out<Events>&);
  static void decide(const State&, const FindingsAccepted&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const ConfirmPrice&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenuePermissionsReported&, const Moment&, Out<Events>&);
  // facts.cpp
  static void decide(const State&, const BookFact&, const Moment&, Out<Events>&);
  // reversal.cpp and held_bookings.cpp
  static void decide(const State&, const ReverseFact&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReverseBooking&, const Moment&, Out<Events>&);
  static void decide(const State&, const TransferUpdated&, const Moment&, Out<Events>&);
  // amendments.cpp
  static void decide(const State&, const AmendBooks&, const Moment&, Out<Events>&);
  // deposit_table.cpp
  static void decide(const State&, const AssignPayer&, const Moment&, Out<Events>&);
  static void decide(const State&, const SelftestSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const DepositsChecked&, const Moment&, Out<Events>&);
  // calendar.cpp
  static void decide(const State&, const AccountConfigured&, const Moment&, Out<Events>&);
  static void decide(const State&, const ProductDefined&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const ClosingMarksRecorded&, const Moment&, Out<Events>&);
  // fees.cpp
  static void decide(const State&, const SetFeeTerms&, const Moment&, Out<Events>&);
  static void decide(const State&, const CommandApproved&, const Moment&, Out<Events>&);
  static void decide(const State&, const ChargeFees&, const Moment&, Out<Events>&);
  static void decide(const State&, const CapitalAllotted&, const Moment&, Out<Events>&);
  static void decide(const State&, const CapitalReleased&, const Moment&, Out<Events>&);
  // instructions.cpp
  static void decide(const State&, const SetInstructions&, const Moment&, Out<Events>&);
  // lifecycle.cpp
  static void decide(const State&, const ImportBalances&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorOpened&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorClosed&, const Moment&, Out<Events>&);
  // write_off.cpp and reserves.cpp
  static void decide(const State&, const WriteOffShortfall&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReleaseReserve&, const Moment&, Out<Events>&);
  // plans.cpp and investments.cpp
  static void decide(const State&, const SetPlan&, const Moment&, Out<Events>&);
  static void decide(const State&, const FollowPlan&, const Moment&, Out<Events>&);
  static void decide(const State&, const KeepCash&, const Moment&, Out<Events>&);
  static void decide(const State&, const RebalanceInvestors&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReinvestIncome&, const Moment&, Out<Events>&);
  static void decide(const State&, const CollectFees&, const Moment&, Out<Events>&);
  // This input and the next only trigger follow_up().
  static void decide(const State&, const ResizeEnded&, const Moment&, Out<Events>&) {}
  static void decide(const State&, const WithdrawalSettled&, const Moment&, Out<Events>&) {}
  static void follow_up(const State&, const Moment&, Out<Events>&);
  // periods.cpp
  static void decide(const State&, const ClosePeriod&, const Moment&, Out<Events>&);
  static void decide(const State&, const NameInvestor&, const Moment&, Out<Events>&);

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
  static void evolve(State&, const RestoreBegan&);
  static void evolve(State&, const RestoreEnded&);
  static void evolve(State&, const VenueStateRequested&);
  static void evolve(State&, const ReconciliationCompleted&);
  static void evolve(State&, const EntityStopped&);
  static void evolve(State&, const EntityResumed&);
  static void evolve(State& state, const InvariantBroken&) { state.proof.awaits_review = true; }
  static void evolve(State& state, const FindingsAccepted&) { state.proof.awaits_review = false; }
  static void evolve(State&, const InvestorOpened&);
  static void evolve(State&, const PayoutRequested&);
  static void evolve(State&, const WithdrawalSettled&);
  static void evolve(State&, const CapitalAllotted&);
  static void evolve(State&, const CapitalReleased&);
  static void evolve(State&, const BufferAdjusted&);
  static void evolve(State&, const TransferPolicyApplied&);
  static void evolve(State&, const TransferUpdated&);
  static void evolve(State&, const MarketHoursReported&);
  static void evolve(State&, const InstrumentReported&);
  static void evolve(State&, const QuoteCaptured&);
  static void evolve(State& state, const VenueConfigured& venue) { state.costs.simulated = venue; }
  static void evolve(State&, const CommissionsReported&);
  static void evolve(State&, const ClosingMarksAwaited&);
  static void evolve(State&, const InvestorClosingStarted&);
  static void evolve(State&, const InvestorClosed&);
  static void evolve(State&, const VenueConnected&);
  static void evolve(State&, const DeadlineReached&);
  static void evolve(State&, const ResizeRequested&);
  static void evolve(State&, const ResizeEnded&);
  static void evolve(State&, const LotMoveProposed&);
  static void evolve(State&, const FlattenPositions&);
  static void evolve(State&, const SignalReceived&);
  static void evolve(State&, const PaymentDeclared&);
  static void evolve(State&, const IntentCreated&);
  static void evolve(State&, const IntentReleased&);

  static void evolve(State&, const PlanSet&);
  static void evolve(State&, const PlanFollowed&);
  static void evolve(State&, const CashKept&);
  static void evolve(State&, const ReinvestmentChosen&);
  static void evolve(State&, const InvestmentDue&);
  static void evolve(State&, const PayoutCleared&);
  static void evolve(State&, const PayoutHeld&);
  static void evolve(State&, const ShortfallUpdated&);
  static void evolve(State&, const ShortfallWrittenOff&);
  static void evolve(State&, const ReserveReleased&);
  static void evolve(State&, const LeaverPayoutDue&);
  static void evolve(State&, const LostEntriesChecked&);
  static void evolve(State&, const PriceConfirmed&);
  static void evolve(State&, const InstructionsApplied&);
  static void evolve(State&, const MarginUpdated&);
  static void evolve(State&, const BalancesImported&);
  static void evolve(State&, const VenuePermissionsApplied&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const FactRecorded&);
  static void evolve(State&, const FactAllocated&);
  static void evolve(State&, const PeriodLedgerRecorded&);
  static void evolve(State&, const FeesDelayed&);
  static void evolve(State&, const FeeBasisRecorded&);
  static void evolve(State&, const FactMismatched&);
  static void evolve(State&, const CashAttributed&);
  static void evolve(State&, const PositionsConverted&);
  static void evolve(State&, const PositionsSettled&);
  static void evolve(State&, const FeeTermsSet&);
  static void evolve(State&, const FeesAssessed&);
  static void evolve(State&, const BookingReversed&);
  static void evolve(State&, const BooksAmended&);
  static void evolve(State&, const AccrualsRecorded&);
  static void evolve(State&, const BookingHeld&);
  static void evolve(State&, const BookingReleased&);
  static void evolve(State&, const PeriodClosed&);
  static void evolve(State&, const InvestorNamed&);
  static void evolve(State&, const PayerAssigned&);
  static void evolve(State&, const DayAccrued&);
  static void evolve(State&, const ApprovalRequested&) {}
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const AlertTriggered&) {}

  static State shown(State state);  // for display: without the fingerprints of old keys
};

}  // namespace tally
