// Decides whether a batch of intents may trade: the one gate of an account, before any order exists.
//
// Laws
//  - What only closes passes: no limit, missing limit, halt or disarm denies it.
//  - A limit that is not set denies every opening.
//  - While the provider holds something of a product that nobody owns, or less than the books, nothing is opened there.
//  - An approval reserves what it allows at once, so batches judged before any fill arrives cannot together pass a
//    limit. Sum of reservations = sum of the leaves of approved orders that are not done. A reservation's time to live
//    ends it only while no order was commanded.
//  - Budgets, while they are on: a source whose budget is missing opens nothing, and no opening of a source raises what it may
//    come to have open in the account beyond its budget, whatever its other approvals still bring. What a source has open is
//    its own net position in each product at the mark; marks, closings and late fills may carry it beyond, openings never.
//  - What a source is denied for its own sake costs no other source anything.
//  - A halt stops openings only, outlives restarts, and ends by two commands: RequestRearm answers with a number,
//    ConfirmRearm repeats it. One operator may do both; they are two commands, so never one entry. A halt in between
//    voids the request, and while a loss is beyond its limit the confirmation is denied.
//  - A pause is a daily-loss halt that ends with its UTC day. It cancels no signal: the entries that it denies wait for its end.
//  - A stop also takes back what works: every halt asks the books of products on which openings may be under way to cancel them,
//    and so do a strategy that is switched off, a subscription that is made inactive, and FlattenPositions.
//  - A halt of less than the account denies its own openings, intent by intent and before all rules, and ends by itself.
//  - Losses are watched at every price, whether or not anyone wants to open or a mark is recorded: a breach alerts and halts at once.
//    So does a gross notional or a leverage that prices alone carried beyond its limit, once a day, without a halt.
//  - The highest equity is true to within a thousandth of itself: so far prices may lead before marks are recorded.
//  - A day's loss counts from what the account was worth when the UTC day began, at the prices of that moment.
//  - Investors' idle cash carries nobody's positions: where it goes, no opening is denied for its leverage.
//  - Limits are in the account's currency. A product without a fresh exchange rate opens nothing. A position in a currency pair is
//    cash, and no exposure. A written option counts by what it can cost.
//  - A split, a delivery or a settlement is no gain and no loss in itself.
//  - An input set aside unread halts, too: what some entity knows of the account is then in doubt.
//  - A broken invariant halts, too. Resuming the account accepts it, which also ends the treasury's hold on payouts.
#pragma once

#include <array>

#include "actors/entity.hpp"
#include "actors/rules/price_watch.hpp"
#include "actors/risk_authority/state.hpp"
#include "messages/accounting.hpp"
#include "messages/instructions.hpp"
#include "messages/invariants.hpp"
#include "messages/stops.hpp"
#include "messages/strategies.hpp"
#include "messages/supervision.hpp"

namespace tally {

struct RiskAuthority {
  static constexpr EntityKind kind = EntityKind::risk_authority;
  static constexpr int reducer_version = 17;

  using Inputs = inputs<ProductDefined, MarkCaptured, ChangeLimits, ChangeBudgets, HaltTrading, RequestRearm, ConfirmRearm,
                        MarketHoursReported, SignalReceived, EntryDeferred, ResizeDue, PayoutRequested, PayoutCleared, PayoutHeld,
                        NettingBatchFormed, FillSplit, InternalNettingSettled, InvestorLedgerUpdated, OrderCommanded, OrderFilled,
                        OrderRejected, OrderCanceled, IntentsReturned, DriftDetected, DriftResolved, FillCorrected, ShardStarted,
                        VenueStateRequested, InstructionsApplied, PriceConfirmed, StopLevelCrossed,
                        ReconciliationCompleted, EntityStopped, InputQuarantined, DeadlineReached, PriceReached, CapitalAllotted,
                        CapitalReleased, SubscriptionUpdated, StrategySwitched, FlattenPositions, InstrumentReported,
                        AccountConfigured, CashAttributed, PositionsConverted, PositionsSettled, ClosingMarksRecorded,
                        ClockChecked, RestoreBegan, RestoreEnded, ResizeDeferred, BrokerTermsReported, InvariantBroken>;
  using Events = events<RiskApproved, RiskRejected, ReservationReleased, LimitsChanged, TradingHalted, RearmRequested,
                        TradingRearmed, AlertTriggered, CommandDenied, DeadlineSet, LimitViolated, OpeningsCancelRequested,
                        EntriesUnblocked, EntriesCancelled, StopCrossingConfirmed, ClockSetBack, ClosedMarketsNoted,
                        FindingsAccepted>;
  using State = RiskState;
  static State shown(State state);  // for people: as it is, without each old key

  static void watches(const State&, PriceWatch& out);
  static std::array<Int128, 12> watch_basis(const State&);

  static void decide(const State&, const NettingBatchFormed&, const Moment&, Out<Events>&);
  static void decide(const State&, const MarkCaptured&, const Moment&, Out<Events>&);
  static void decide(const State&, const ClosingMarksRecorded&, const Moment&, Out<Events>&);
  static void decide(const State&, const PriceReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const ShardStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const ClockChecked&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderRejected&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntityStopped&, const Moment&, Out<Events>&);
  static void decide(const State&, const InputQuarantined&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvariantBroken&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const ChangeLimits&, const Moment&, Out<Events>&);
  static void decide(const State&, const ChangeBudgets&, const Moment&, Out<Events>&);
  static void decide(const State&, const HaltTrading&, const Moment&, Out<Events>&);
  static void decide(const State&, const RequestRearm&, const Moment&, Out<Events>&);
  static void decide(const State&, const ConfirmRearm&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const StrategySwitched&, const Moment&, Out<Events>&);
  static void decide(const State&, const FlattenPositions&, const Moment&, Out<Events>&);
  static void decide(const State&, const StopLevelCrossed&, const Moment&, Out<Events>&);  // price_jumps.cpp
  static void decide(const State&, const PositionsConverted&, const Moment&, Out<Events>&);

  // Inputs. Positions, cash and reservations follow the venue's fills; per-source positions follow the split.
  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const MarkCaptured&);
  static void evolve(State&, const ClosingMarksRecorded&);
  static void evolve(State&, const InstrumentReported&);
  static void evolve(State&, const MarketHoursReported&);
  static void evolve(State&, const NettingBatchFormed&);
  static void evolve(State&, const FillSplit&);
  static void evolve(State&, const InternalNettingSettled&);
  static void evolve(State&, const InvestorLedgerUpdated&);
  static void evolve(State&, const OrderCommanded&);
  static void evolve(State&, const OrderFilled&);
  static void evolve(State&, const OrderRejected&);
  static void evolve(State&, const OrderCanceled&);
  static void evolve(State&, const IntentsReturned&);
  static void evolve(State&, const DriftDetected&);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const RestoreBegan&);
  static void evolve(State&, const RestoreEnded&);
  static void evolve(State&, const FillCorrected&);
  static void evolve(State&, const VenueStateRequested&);  // these three: price_jumps.cpp
  static void evolve(State&, const InstructionsApplied&);
  static void evolve(State&, const PriceConfirmed&);
  static void evolve(State&, const ShardStarted&);
  static void evolve(State&, const ClockChecked&);
  static void evolve(State&, const ReconciliationCompleted&);
  static void evolve(State&, const DeadlineReached&);
  static void evolve(State&, const PriceReached&);
  static void evolve(State&, const CapitalAllotted&);
  static void evolve(State&, const CapitalReleased&);
  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const StrategySwitched&);
  static void evolve(State&, const FlattenPositions&);
  static void evolve(State&, const AccountConfigured&);  // balances.cpp, like the next three
  static void evolve(State&, const CashAttributed&);
  static void evolve(State&, const PositionsConverted&);
  static void evolve(State&, const PositionsSettled&);

  // Its own events.
  static void evolve(State&, const StopCrossingConfirmed&) {}
  static void evolve(State&, const ClockSetBack&) {}
  static void evolve(State&, const FindingsAccepted&) {}
  static void evolve(State&, const RiskApproved&);
  static void evolve(State&, const RiskRejected&);
  static void evolve(State&, const ReservationReleased&);
  static void evolve(State&, const LimitsChanged&);
  static void evolve(State&, const TradingHalted&);
  static void evolve(State&, const RearmRequested&);
  static void evolve(State&, const TradingRearmed&);
  static void evolve(State&, const AlertTriggered&);
  static void evolve(State&, const CommandDenied&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const LimitViolated&);
  static void evolve(State&, const OpeningsCancelRequested&) {}

  // pending_entries.cpp
  static void decide(const State&, const ReconciliationCompleted&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutCleared&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutHeld&, const Moment&, Out<Events>&);
  static void evolve(State&, const SignalReceived&);
  static void evolve(State&, const EntryDeferred&);
  static void evolve(State&, const ResizeDue&);
  static void evolve(State&, const ResizeDeferred&);
  static void evolve(State&, const BrokerTermsReported&);
  static void evolve(State&, const ClosedMarketsNoted&) {}
  static void evolve(State&, const PayoutRequested&);
  static void evolve(State&, const EntriesUnblocked&);
  static void evolve(State&, const EntriesCancelled&);
};

// Whether a FlattenPositions with this key and scope was recorded. A retry must not close positions that were opened since.
bool was_recorded(const RiskState& state, const FlattenPositions& command);

}  // namespace tally
