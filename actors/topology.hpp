// Who hears what: every way in which one entity influences another, on one page. Nothing else connects them.
//
// folds: the entity only records it. decides: it records it, then decides. Kinds stand in the order in which their
// outputs are sequenced.
#pragma once

#include "actors/broker_session/broker_session.hpp"
#include "actors/host/shard/route.hpp"
#include "actors/investor/invariants.hpp"
#include "actors/investor/investor.hpp"
#include "actors/netting_book/invariants.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/programs.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/signal/signal.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "actors/subscription/invariants.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/invariants.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/invariants.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally::keys {

// There is one of it in the shard, named like the shard.
template <class E>
void of_account(const E&, Keys& out) {
  out(out.shard());
}
template <class E>
void of_product(const E& event, Keys& out) {
  out(event.product);
}
template <class E>
void of_investor(const E& event, Keys& out) {
  out(event.investor);
}
template <class E>
void of_subscription(const E& event, Keys& out) {
  out(event.subscription);
}
template <class E>
void of_batch(const E& event, Keys& out) {
  out(event.batch.product);
}
template <class E>
void of_intents_subscription(const E& event, Keys& out) {
  out(event.intent.subscription);
}
template <EntityKind Kind, class E>
void of_target(const E& event, Keys& out) {
  if (event.target.kind == Kind) out(event.target.key);
}
template <class E>
void rows_to_subscriptions(const E& event, Keys& out) {
  for (std::uint32_t i = 0; i < event.rows.size(); ++i) out(event.rows[i].intent.subscription, i);
}
template <class E>
void rows_to_investors(const E& event, Keys& out) {
  for (std::uint32_t i = 0; i < event.rows.size(); ++i) out(event.rows[i].investor, i);
}
inline void to_subscribers(const SignalReceived& signal, Keys& out) {
  for (std::uint32_t i = 0; i < signal.subscriptions.size(); ++i) out(signal.subscriptions[i], i);
}
inline void to_rejected(const RiskRejected& rejected, Keys& out) {
  for (std::uint32_t i = 0; i < rejected.intents.size(); ++i) out(rejected.intents[i].subscription, i);
}
inline void rows_to_asked(const WithdrawalRequested& request, Keys& out) {
  for (std::uint32_t i = 0; i < request.rows.size(); ++i) out(request.rows[i].subscription, i);
}
inline void to_who_asked(const MarkCaptured& mark, Keys& out) {
  if (mark.asked_by) out(*mark.asked_by);
}
inline void shares_to_subscriptions(const BufferAdjusted& adjusted, Keys& out) {
  for (std::uint32_t i = 0; i < adjusted.shares.size(); ++i) out(adjusted.shares[i].subscription, i);
}
inline void of_fill(const CorrectFill& command, Keys& out) { out(command.fill.batch.product); }
inline void to_assigned(const DriftResolved& drift, Keys& out) {
  if (drift.subscription) out(*drift.subscription);
}
inline void to_taker(const DriftResolved& drift, Keys& out) {
  if (drift.investor) out(*drift.investor);
}
template <class E>
void of_position(const E& drift, Keys& out) {
  if (drift.kind == DriftKind::position) out(drift.product);
}
inline void if_lost_trade(const DriftResolved& drift, Keys& out) {
  if (drift.is_lost_trade() && drift.reverses == 0) of_position(drift, out);
}
inline void to_flattened(const FlattenPositions& command, Keys& out) {
  for (std::uint32_t i = 0; i < command.subscriptions.size(); ++i) out(command.subscriptions[i], i);
}
template <class E>
void to_listed_subscriptions(const E& event, Keys& out) {
  for (const SubscriptionId subscription : event.subscriptions) out(subscription);
}
inline void to_commission_rows(const CommissionsReported& reported, Keys& out) {
  for (std::uint32_t i = 0; i < reported.rows.size(); ++i) out(reported.rows[i].product, i);
}
inline void to_cash_products(const BrokerTermsReported& terms, Keys& out) {
  for (const ProductId product : terms.cash_products) out(product);
}
inline void to_listed_products(const ClockSetBack& correction, Keys& out) {
  for (const ProductId product : correction.products) out(product);
}
inline void if_reported_split(const BookFact& command, Keys& out) {
  if (command.from_broker && command.fact->kind == FactKind::split) out(out.shard());
}
inline void if_entry_may_wait(const SignalReceived& signal, Keys& out) {
  if (signal.window) out(out.shard());
}
inline void to_both_contracts(const SubscriptionUpdated& moved, Keys& out) {
  if (!moved.previous_product) return;
  out(*moved.previous_product, NettingBook::row_of_left_contract);
  out(moved.product);
}
// The treasury also decides on the prices that investors watch.
inline void to_treasury(const PriceReached& reached, Keys& out) {
  if (reached.target.kind == EntityKind::treasury || reached.target.kind == EntityKind::investor) out(out.shard());
}
inline void if_querying(const PayoutHeld& held, Keys& out) {
  if (held.action == PayoutHoldAction::query_broker) out(out.shard());
}
// A row without a subscription belongs to the investor alone.
template <class E>
void rows_to_holders(const E& event, Keys& out) {
  for (std::uint32_t i = 0; i < event.rows.size(); ++i)
    if (!event.rows[i].subscription.empty()) out(event.rows[i].subscription, i);
}
inline void to_deliverer(const LotsTransferred& lots, Keys& out) { out(lots.delivery.investor); }
inline void to_both_books(const PositionsConverted& converted, Keys& out) {
  out(converted.product);
  if (!converted.into.empty()) out(converted.into, NettingBook::row_of_delivery);
}
inline void to_listed_investors(const TransferPolicyApplied& applied, Keys& out) {
  for (const InvestorId investor : applied.investors) out(investor);
}
inline void to_executing_investor(const CommandApproved& approved, Keys& out) {
  if (!approved.investor.empty()) out(approved.investor);
}
inline void to_reversing_investor(const BookingReversed& reversed, Keys& out) {
  if (!reversed.investor.empty()) out(reversed.investor);
}
inline void to_amending_investor(const BooksAmended& amended, Keys& out) {
  if (amended.amount != Money{}) out(amended.investor);
}
inline void if_fee_terms(const CommandApproved& approved, Keys& out) {
  if (approved.command.fees) out(out.shard());
}
inline void if_drift(const CommandApproved& approved, Keys& out) {
  if (approved.command.drift) out(out.shard());
}
inline void if_cash_compared(const ReconciliationCompleted& completed, Keys& out) {
  if (completed.cash || completed.range) out(out.shard());
}
inline void if_fee(const CashAttributed& cash, Keys& out) {
  if (is_fee(cash.kind)) out(out.shard());
}

template <class E>
void of_stop_order(const E& event, Keys& out) {
  if (event.batch.kind == BatchKind::stop) out(event.batch.product);
}
inline void to_instructed_products(const InstructionsApplied& applied, Keys& out) {
  for (const ProductId product : applied.products) out(product);
}

inline void purchases_to_products(const ResizeRequested& request, Keys& out) {
  for (std::uint32_t i = 0; i < request.rows.size(); ++i)
    if (is_purchase(request.rows[i].kind)) out(request.rows[i].product, i);
}
inline void to_resizing(const ResizeDue& due, Keys& out) { to_subscribers(*due.signal, out); }
template <class E>
void to_giver_and_receiver(const E& event, Keys& out) {
  out(event.move->from);
  out(event.move->to, Subscription::row_of_receiver);
}
inline void if_giver_accepts(const LotMoveAccepted& accepted, Keys& out) {
  if (!accepted.move->signal) out(accepted.move->product);
}
inline void if_receiver_accepts(const LotMoveAccepted& accepted, Keys& out) {
  if (accepted.move->signal) out(accepted.move->product);
}
inline void to_moving_investor(const LotsMoved& moved, Keys& out) { out(moved.move->investor); }
inline void if_adds_to_long(const IntentCreated& intent, Keys& out) {
  if (intent.open > Quantity{} && intent.target > intent.open) out(out.shard());
}
inline void if_unbought(const IntentReleased& released, Keys& out) {
  if (released.quantity > Quantity{}) out(out.shard());
}
inline void if_sales(const ResizeRequested& request, Keys& out) {
  if (is_sale_step(request.step)) out(out.shard());
}
inline void if_sale(const ResizeEnded& ended, Keys& out) {
  if (!is_purchase(ended.kind)) out(out.shard());
}

}  // namespace tally::keys

namespace tally {

// One trading account: everything of it is one shard.
using AccountTopology = Topology<
    entity_list<Signal, Investor, Subscription, NettingBook, RiskAuthority, BrokerSession, Reconciliation, Treasury, Transfers>,
    route_list<
        // configuration
        folds<AccountConfigured, BrokerSession, keys::of_account>,
        decides<AccountConfigured, Reconciliation, keys::of_account>,
        folds<AccountConfigured, RiskAuthority, keys::of_account>,
        decides<ProductDefined, Signal, keys::of_product>,
        folds<ProductDefined, NettingBook, keys::of_product>,
        folds<ProductDefined, RiskAuthority, keys::of_account>,
        folds<ProductDefined, BrokerSession, keys::of_account>,
        folds<ProductDefined, Reconciliation, keys::of_account>,
        folds<InstrumentReported, NettingBook, keys::of_product>,
        folds<InstrumentReported, RiskAuthority, keys::of_account>,
        folds<MarketHoursReported, NettingBook, keys::of_product>,
        folds<MarketHoursReported, RiskAuthority, keys::of_account>,
        // prices
        folds<MarkCaptured, Signal, keys::of_product>,
        folds<MarkCaptured, NettingBook, keys::of_product>,
        decides<MarkCaptured, RiskAuthority, keys::of_account>,
        folds<MarkCaptured, Investor, keys::to_who_asked>,
        folds<MidPriceCaptured, NettingBook, keys::of_product>,
        decides<PriceReached, Subscription, keys::of_target<EntityKind::subscription>>,
        decides<PriceReached, RiskAuthority, keys::of_target<EntityKind::risk_authority>>,
        // investors and their subscriptions
        decides<DepositFunds, Investor, keys::of_investor>,
        decides<WithdrawFunds, Investor, keys::of_investor>,
        decides<AddSubscription, Investor, keys::of_investor>,
        decides<ChangeSubscription, Investor, keys::of_investor>,
        decides<AllotCapital, Investor, keys::of_investor>,
        decides<ReleaseCapital, Subscription, keys::of_subscription>,
        decides<CapitalReleased, Investor, keys::of_investor>,
        decides<SubscriptionUpdated, Signal, keys::of_product>,
        decides<SubscriptionUpdated, Subscription, keys::of_subscription>,
        decides<SubscriptionUpdated, NettingBook, keys::to_both_contracts>,
        folds<SubscriptionUpdated, Reconciliation, keys::of_account>,
        decides<SubscriptionUpdated, RiskAuthority, keys::of_account>,
        folds<InvestorLedgerUpdated, Reconciliation, keys::of_account>,
        decides<CapitalAllotted, Subscription, keys::of_subscription>,
        folds<BufferAdjusted, Subscription, keys::shares_to_subscriptions>,
        decides<WithdrawalRequested, Subscription, keys::rows_to_asked>,
        folds<InvestorLedgerUpdated, RiskAuthority, keys::of_account>,
        folds<CapitalAllotted, RiskAuthority, keys::of_account>,
        folds<CapitalReleased, RiskAuthority, keys::of_account>,
        // signals and intents
        decides<SendSignal, Signal, keys::of_product>,
        decides<SignalReceived, Subscription, keys::to_subscribers>,
        decides<SignalsAwaited, NettingBook, keys::of_product>,
        folds<IntentCreated, NettingBook, keys::of_product>,
        decides<IntentCancelRequested, NettingBook, keys::of_product>,
        decides<IntentsReturned, Subscription, keys::rows_to_subscriptions>,
        folds<IntentsReturned, RiskAuthority, keys::of_account>,
        // pending and late entries
        folds<SignalReceived, RiskAuthority, keys::if_entry_may_wait>,
        folds<EntryDeferred, RiskAuthority, keys::of_account>,
        decides<EntryDeferred, Signal, keys::of_product>,
        folds<QuoteCaptured, Signal, keys::of_product>,
        folds<CommissionsReported, Signal, keys::to_commission_rows>,
        folds<QuoteApplied, Subscription, keys::to_listed_subscriptions>,
        decides<EntryExpired, Signal, keys::of_product>,
        decides<EntriesUnblocked, Signal, keys::of_product>,
        decides<MarketHoursReported, Signal, keys::of_product>,
        decides<InstrumentReported, Signal, keys::of_product>,
        decides<PriceReached, Signal, keys::of_target<EntityKind::signal>>,
        decides<DeadlineReached, Signal, keys::of_target<EntityKind::signal>>,
        decides<EntriesDue, Subscription, keys::to_listed_subscriptions>,
        folds<PayoutRequested, RiskAuthority, keys::of_account>,
        decides<PayoutCleared, RiskAuthority, keys::of_account>,
        decides<PayoutHeld, RiskAuthority, keys::of_account>,
        decides<EntriesCancelled, Subscription, keys::to_listed_subscriptions>,
        decides<EnterLate, Subscription, keys::of_subscription>,
        decides<LateEntryRequested, Signal, keys::of_product>,
        decides<LateEntryGranted, Subscription, keys::of_subscription>,
        // risk
        decides<ChangeLimits, RiskAuthority, keys::of_account>,
        folds<InstructionsApplied, RiskAuthority, keys::of_account>,
        folds<PriceConfirmed, RiskAuthority, keys::of_account>,
        decides<ChangeBudgets, RiskAuthority, keys::of_account>,
        decides<HaltTrading, RiskAuthority, keys::of_account>,
        decides<HaltTrading, BrokerSession, keys::of_account>,
        decides<StrategySwitched, RiskAuthority, keys::of_account>,
        decides<FlattenPositions, Subscription, keys::to_flattened>,
        decides<FlattenPositions, RiskAuthority, keys::of_account>,
        decides<OpeningsCancelRequested, NettingBook, keys::of_product>,
        decides<RequestRearm, RiskAuthority, keys::of_account>,
        decides<ConfirmRearm, RiskAuthority, keys::of_account>,
        decides<NettingBatchFormed, RiskAuthority, keys::of_account>,
        decides<RiskApproved, NettingBook, keys::of_batch>,
        folds<RiskApproved, BrokerSession, keys::of_account>,
        folds<RiskRejected, NettingBook, keys::of_batch>,
        decides<RiskRejected, Subscription, keys::to_rejected>,
        // orders
        decides<NetOrderRequested, BrokerSession, keys::of_account>,
        decides<CancelRequested, BrokerSession, keys::of_account>,
        decides<OrderChangeRequested, BrokerSession, keys::of_account>,
        decides<OrderSendReported, BrokerSession, keys::of_account>,
        decides<ExecutionReported, BrokerSession, keys::of_account>,
        decides<TradeReported, BrokerSession, keys::of_account>,
        decides<OrderChangeReported, BrokerSession, keys::of_account>,
        decides<PlacementRequested, BrokerSession, keys::of_account>,
        folds<BookFact, BrokerSession, keys::if_reported_split>,
        folds<BrokerTermsReported, BrokerSession, keys::of_account>,
        folds<BrokerTermsReported, Reconciliation, keys::of_account>,
        folds<BrokerTermsReported, NettingBook, keys::to_cash_products>,
        folds<OrderCommanded, RiskAuthority, keys::of_account>,
        decides<OrderCommanded, Reconciliation, keys::of_account>,
        decides<OrderInDoubt, Reconciliation, keys::of_account>,
        folds<OrderAccepted, Reconciliation, keys::of_account>,
        folds<OrderCancelCommanded, Reconciliation, keys::of_account>,
        folds<OrderCancelRejected, Reconciliation, keys::of_account>,
        decides<OrderFilled, NettingBook, keys::of_batch>,
        folds<OrderFilled, RiskAuthority, keys::of_account>,
        decides<OrderFilled, Reconciliation, keys::of_account>,
        decides<OrderRejected, NettingBook, keys::of_batch>,
        decides<OrderRejected, RiskAuthority, keys::of_account>,
        decides<OrderRejected, Reconciliation, keys::of_account>,
        folds<OrderStalled, NettingBook, keys::of_batch>,
        decides<OrderCanceled, NettingBook, keys::of_batch>,
        folds<OrderCanceled, RiskAuthority, keys::of_account>,
        decides<OrderCanceled, Reconciliation, keys::of_account>,
        folds<OrderChanged, NettingBook, keys::of_batch>,
        // ledger facts, by row
        folds<FillSplit, Subscription, keys::rows_to_subscriptions>,
        folds<FillSplit, Investor, keys::rows_to_investors>,
        folds<FillSplit, RiskAuthority, keys::of_account>,
        folds<InternalNettingSettled, Subscription, keys::rows_to_subscriptions>,
        folds<InternalNettingSettled, Investor, keys::rows_to_investors>,
        folds<InternalNettingSettled, RiskAuthority, keys::of_account>,
        // the venue's own records
        decides<RequestReconciliation, Reconciliation, keys::of_account>,
        folds<VenueStateRequested, BrokerSession, keys::of_account>,
        decides<VenueStateReported, BrokerSession, keys::of_account>,
        decides<ReportMismatched, Reconciliation, keys::of_account>,
        decides<VenueFactReported, Reconciliation, keys::of_account>,
        decides<VenueStateFolded, Reconciliation, keys::of_account>,
        decides<ResolveDrift, Reconciliation, keys::of_account>,
        decides<DriftResolved, Subscription, keys::to_assigned>,
        folds<DriftResolved, Investor, keys::to_taker>,
        folds<DriftDetected, NettingBook, keys::of_position>,
        folds<DriftResolved, NettingBook, keys::of_position>,
        folds<DriftDetected, RiskAuthority, keys::of_account>,
        folds<DriftResolved, RiskAuthority, keys::of_account>,
        decides<CorrectFill, NettingBook, keys::of_fill>,
        decides<FillCorrected, Subscription, keys::rows_to_subscriptions>,
        folds<FillCorrected, Investor, keys::rows_to_investors>,
        folds<FillCorrected, RiskAuthority, keys::of_account>,
        folds<FillCorrected, BrokerSession, keys::of_account>,
        decides<FillCorrected, Reconciliation, keys::of_account>,
        decides<ReconciliationCompleted, RiskAuthority, keys::of_account>,
        // restored backups
        folds<RestoreBegan, RiskAuthority, keys::of_account>,
        folds<RestoreBegan, BrokerSession, keys::of_account>,
        folds<RestoreBegan, Treasury, keys::of_account>,
        folds<VenueStateReported, Reconciliation, keys::of_account>,
        folds<LostTradesCounted, NettingBook, keys::of_product>,
        decides<LostFillAssigned, NettingBook, keys::of_product>,
        decides<DriftResolved, Signal, keys::if_lost_trade>,
        decides<LostEntryMatched, Subscription, keys::of_subscription>,
        folds<LostExitCompleted, Signal, keys::of_product>,
        folds<LostEntriesChecked, Reconciliation, keys::of_account>,
        folds<RestoreEnded, RiskAuthority, keys::of_account>,
        folds<RestoreEnded, BrokerSession, keys::of_account>,
        decides<RestoreEnded, Treasury, keys::of_account>,
        decides<SecondCopyFound, Reconciliation, keys::of_account>,
        decides<BrokerConnectionAssigned, BrokerSession, keys::of_account>,
        decides<SecondCopyStopped, Reconciliation, keys::of_account>,
        // solvency
        decides<SetInvestorCeiling, Investor, keys::of_investor>,
        decides<CancelWithdrawal, Investor, keys::of_investor>,
        decides<ClosedMarketsNoted, Subscription, keys::to_listed_subscriptions>,
        decides<WithdrawalCancelled, Subscription, keys::to_listed_subscriptions>,
        decides<LossLimitReached, Investor, keys::of_investor>,
        decides<LossLimitClosed, Investor, keys::of_investor>,
        decides<PayoutRequested, Treasury, keys::of_account>,
        decides<PayoutCleared, Investor, keys::of_investor>,
        decides<PayoutHeld, Investor, keys::of_investor>,
        decides<PayoutHeld, Reconciliation, keys::if_querying>,
        decides<WithdrawalSettled, Treasury, keys::of_account>,
        decides<ConfirmPrice, Treasury, keys::of_account>,
        decides<PriceReached, Treasury, keys::to_treasury>,
        folds<ShortfallUpdated, Investor, keys::of_investor>,
        folds<ShortfallUpdated, Subscription, keys::to_listed_subscriptions>,
        decides<VenuePermissionsReported, Treasury, keys::of_account>,
        folds<VenuePermissionsApplied, Subscription, keys::to_listed_subscriptions>,
        // standing instructions
        decides<SetInstructions, Treasury, keys::of_account>,
        decides<MarginUpdated, Investor, keys::of_investor>,
        decides<MarginUpdated, Subscription, keys::to_listed_subscriptions>,
        // the treasury's books
        decides<AccountConfigured, Treasury, keys::of_account>,
        decides<ProductDefined, Treasury, keys::of_account>,
        folds<MarkCaptured, Treasury, keys::of_account>,
        folds<MarketHoursReported, Treasury, keys::of_account>,
        folds<InstrumentReported, Treasury, keys::of_account>,
        folds<QuoteCaptured, Treasury, keys::of_account>,
        folds<VenueConfigured, Treasury, keys::of_account>,
        folds<CommissionsReported, Treasury, keys::of_account>,
        folds<ClosingMarksAwaited, Treasury, keys::of_account>,
        decides<ClosingMarksRecorded, Treasury, keys::of_account>,
        decides<ClosingMarksRecorded, RiskAuthority, keys::of_account>,
        folds<ReportMismatched, Treasury, keys::of_account>,
        folds<DriftDetected, Treasury, keys::of_account>,
        folds<VenueStateRequested, Treasury, keys::of_account>,
        folds<EntityStopped, Treasury, keys::of_account>,
        decides<ShardStarted, Treasury, keys::of_account>,
        decides<SubscriptionUpdated, Treasury, keys::of_account>,
        decides<InvestorLedgerUpdated, Treasury, keys::of_account>,
        decides<FillSplit, Treasury, keys::of_account>,
        decides<InternalNettingSettled, Treasury, keys::of_account>,
        decides<FillCorrected, Treasury, keys::of_account>,
        decides<DriftResolved, Treasury, keys::of_account>,
        decides<ReconciliationCompleted, Treasury, keys::of_account>,
        decides<EntityResumed, Treasury, keys::of_account>,
        decides<CapitalAllotted, Treasury, keys::of_account>,
        decides<CapitalReleased, Treasury, keys::of_account>,
        folds<BufferAdjusted, Treasury, keys::of_account>,
        // dividends, splits, expiry and other facts
        decides<BookFact, Treasury, keys::of_account>,
        decides<ReverseFact, Treasury, keys::of_account>,
        decides<FactMismatched, Reconciliation, keys::of_account>,
        decides<SelftestSettled, Treasury, keys::of_account>,
        decides<CashAttributed, Subscription, keys::rows_to_holders>,
        folds<CashAttributed, Investor, keys::rows_to_investors>,
        folds<CashAttributed, RiskAuthority, keys::of_account>,
        decides<CashAttributed, Reconciliation, keys::of_account>,
        folds<PositionsConverted, Signal, keys::of_product>,
        decides<PositionsConverted, Subscription, keys::rows_to_holders>,
        decides<PositionsConverted, Investor, keys::rows_to_investors>,
        decides<PositionsConverted, NettingBook, keys::to_both_books>,
        decides<PositionsConverted, RiskAuthority, keys::of_account>,
        decides<PositionsConverted, Reconciliation, keys::of_account>,
        decides<PositionsSettled, Subscription, keys::rows_to_holders>,
        folds<PositionsSettled, Investor, keys::rows_to_investors>,
        decides<PositionsSettled, NettingBook, keys::of_product>,
        folds<PositionsSettled, RiskAuthority, keys::of_account>,
        decides<PositionsSettled, Reconciliation, keys::of_account>,
        // deliveries, currencies and groups
        decides<LotsTransferred, Investor, keys::to_deliverer>,
        decides<LotsReceived, Subscription, keys::of_subscription>,
        decides<LotsReplayed, Subscription, keys::of_subscription>,
        folds<ProductTermsApplied, Subscription, keys::rows_to_holders>,
        folds<ProductTermsApplied, Investor, keys::rows_to_investors>,
        decides<ConvertCash, Subscription, keys::of_subscription>,
        decides<AddGroup, Investor, keys::of_investor>,
        decides<ChangeGroup, Investor, keys::of_investor>,
        decides<SlotUpdated, Investor, keys::of_investor>,
        decides<SlotAssigned, Subscription, keys::of_subscription>,
        // plans
        decides<SetPlan, Treasury, keys::of_account>,
        decides<FollowPlan, Treasury, keys::of_account>,
        folds<SignalReceived, Treasury, keys::of_account>,
        decides<KeepCash, Treasury, keys::of_account>,
        decides<RebalanceInvestors, Treasury, keys::of_account>,
        decides<ReinvestIncome, Treasury, keys::of_account>,
        decides<CollectFees, Treasury, keys::of_account>,
        decides<PlanFollowed, Investor, keys::of_investor>,
        decides<InvestmentDue, Investor, keys::rows_to_investors>,
        decides<ResizeRequested, Signal, keys::purchases_to_products>,
        decides<ResizeRequested, Subscription, keys::rows_to_holders>,
        folds<ResizeRequested, Treasury, keys::if_sales>,
        decides<ResizeDeferred, Signal, keys::of_product>,
        decides<ResizeDue, Subscription, keys::to_resizing>,
        folds<ResizeDue, RiskAuthority, keys::of_account>,
        folds<ResizeDeferred, RiskAuthority, keys::of_account>,
        folds<BrokerTermsReported, RiskAuthority, keys::of_account>,
        decides<ResizeEnded, Treasury, keys::if_sale>,
        decides<LotMoveProposed, Subscription, keys::to_giver_and_receiver>,
        folds<LotMoveProposed, Treasury, keys::of_account>,
        folds<FlattenPositions, Treasury, keys::of_account>,
        decides<LotMoveAccepted, Signal, keys::if_giver_accepts>,
        decides<LotMoveAccepted, NettingBook, keys::if_receiver_accepts>,
        decides<LotsMoved, Subscription, keys::to_giver_and_receiver>,
        decides<LotsMoved, Investor, keys::to_moving_investor>,
        // opening balances, and closing an investor
        decides<ImportBalances, Treasury, keys::of_account>,
        decides<BalancesImported, Investor, keys::rows_to_investors>,
        decides<InvestorOpened, Treasury, keys::of_account>,
        decides<CloseInvestor, Investor, keys::of_investor>,
        decides<InvestorClosingStarted, Subscription, keys::to_listed_subscriptions>,
        folds<InvestorClosingStarted, Transfers, keys::of_account>,
        decides<SubscriptionExited, Investor, keys::of_investor>,
        folds<InvestorClosingStarted, Treasury, keys::of_account>,
        decides<InvestorClosed, Treasury, keys::of_account>,
        decides<LeaverPayoutDue, Investor, keys::of_investor>,
        folds<IntentCreated, Treasury, keys::if_adds_to_long>,
        folds<IntentReleased, Treasury, keys::if_unbought>,
        decides<WriteOffShortfall, Treasury, keys::of_account>,
        decides<ShortfallWrittenOff, Investor, keys::of_investor>,
        decides<ReleaseReserve, Treasury, keys::of_account>,
        folds<VenueConnected, Treasury, keys::of_account>,
        folds<VenueConnected, Transfers, keys::of_account>,
        // fees and periods
        decides<SetFeeTerms, Treasury, keys::of_account>,
        decides<ChargeFees, Treasury, keys::of_account>,
        decides<ClosePeriod, Treasury, keys::of_account>,
        decides<NameInvestor, Treasury, keys::of_account>,
        // transfers and approvals
        decides<SetTransferPolicy, Transfers, keys::of_account>,
        decides<PaymentInstructionsProposed, Transfers, keys::of_account>,
        folds<ShardStarted, Transfers, keys::of_account>,
        decides<DeclarePayment, Transfers, keys::of_account>,
        decides<RecordDeposits, Transfers, keys::of_account>,
        decides<AssignPayer, Treasury, keys::of_account>,
        folds<PaymentDeclared, Treasury, keys::of_account>,
        decides<DepositsChecked, Treasury, keys::of_account>,
        decides<AnnounceDeposit, Transfers, keys::of_account>,
        decides<AdvanceTransfer, Transfers, keys::of_account>,
        decides<CancelTransfer, Transfers, keys::of_account>,
        decides<ApprovalRequested, Transfers, keys::of_account>,
        decides<ApprovedWithdrawalDenied, Transfers, keys::of_account>,
        decides<PayoutHeld, Transfers, keys::of_account>,
        decides<WithdrawalSettled, Transfers, keys::of_account>,
        decides<SubscriptionUpdated, Transfers, keys::of_account>,
        decides<InvestorLedgerUpdated, Transfers, keys::of_account>,
        decides<ReconciliationCompleted, Transfers, keys::if_cash_compared>,
        folds<InvestorOpened, Transfers, keys::of_account>,
        folds<InvestorOpened, Reconciliation, keys::of_account>,
        folds<DriftResolved, Transfers, keys::of_account>,
        folds<CashAttributed, Transfers, keys::if_fee>,
        decides<CommandApproved, Investor, keys::to_executing_investor>,
        decides<CommandApproved, Treasury, keys::if_fee_terms>,
        decides<CommandApproved, Reconciliation, keys::if_drift>,
        folds<TransferPolicyApplied, Investor, keys::to_listed_investors>,
        folds<TransferPolicyApplied, Treasury, keys::of_account>,
        folds<TransferPolicyApplied, Reconciliation, keys::of_account>,
        folds<TransferUpdated, Reconciliation, keys::of_account>,
        // reversals
        decides<AmendBooks, Treasury, keys::of_account>,
        decides<BooksAmended, Investor, keys::to_amending_investor>,
        decides<ReverseBooking, Treasury, keys::of_account>,
        decides<BookingReversed, Investor, keys::to_reversing_investor>,
        decides<BookingReversed, Reconciliation, keys::of_account>,
        decides<BookingReversed, Transfers, keys::of_account>,
        decides<BookingHeld, Transfers, keys::of_account>,
        decides<BookingReleased, Transfers, keys::of_account>,
        decides<TransferUpdated, Treasury, keys::of_account>,
        // protective stops
        decides<InstructionsApplied, Signal, keys::to_instructed_products>,
        folds<SignalPriced, Signal, keys::of_product>,
        decides<StopLevelSet, Subscription, keys::to_listed_subscriptions>,
        folds<PositionProtected, NettingBook, keys::of_product>,
        folds<QuoteCaptured, NettingBook, keys::of_product>,
        folds<OrderAccepted, NettingBook, keys::of_stop_order>,
        folds<OrderInDoubt, NettingBook, keys::of_stop_order>,
        folds<PriceReached, NettingBook, keys::of_target<EntityKind::netting_book>>,
        decides<StopLevelCrossed, RiskAuthority, keys::of_account>,
        decides<StopCrossingConfirmed, NettingBook, keys::of_product>,
        decides<StopTriggered, Subscription, keys::to_listed_subscriptions>,
        folds<StopTriggered, Signal, keys::of_product>,
        // starts and deadlines
        decides<ShardStarted, BrokerSession, keys::of_account>,
        decides<ShardStarted, RiskAuthority, keys::of_account>,
        folds<ClockSetBack, NettingBook, keys::to_listed_products>,
        decides<ClockChecked, RiskAuthority, keys::of_account>,
        folds<VenueStateRequested, RiskAuthority, keys::of_account>,
        decides<ShardStarted, Reconciliation, keys::of_account>,
        decides<EntityStopped, RiskAuthority, keys::of_account>,
        decides<InputQuarantined, RiskAuthority, keys::of_account>,
        decides<InvariantBroken, RiskAuthority, keys::of_account>,
        folds<InvariantBroken, Treasury, keys::of_account>,
        decides<FindingsAccepted, Treasury, keys::of_account>,
        decides<DeadlineReached, Investor, keys::of_target<EntityKind::investor>>,
        decides<DeadlineReached, Treasury, keys::of_target<EntityKind::treasury>>,
        decides<DeadlineReached, Transfers, keys::of_target<EntityKind::transfers>>,
        decides<DeadlineReached, Subscription, keys::of_target<EntityKind::subscription>>,
        decides<DeadlineReached, NettingBook, keys::of_target<EntityKind::netting_book>>,
        decides<DeadlineReached, RiskAuthority, keys::of_target<EntityKind::risk_authority>>,
        decides<DeadlineReached, BrokerSession, keys::of_target<EntityKind::broker_session>>,
        decides<DeadlineReached, Reconciliation, keys::of_target<EntityKind::reconciliation>>>>;

// A simulated venue is a shard of its own. Its inputs are the accounts' committed effects; what it reports leaves by its
// effect gate.
using VenueTopology =
    Topology<entity_list<SimulatedExchange>,
             route_list<folds<VenueConfigured, SimulatedExchange, keys::of_account>,
                        folds<VenueModelsConfigured, SimulatedExchange, keys::of_account>,
                        folds<ProductDefined, SimulatedExchange, keys::of_account>,
                        folds<ShardStarted, SimulatedExchange, keys::of_account>,
                        folds<BarQuoted, SimulatedExchange, keys::of_account>,
                        decides<BarOpened, SimulatedExchange, keys::of_account>,
                        decides<BarObserved, SimulatedExchange, keys::of_account>,
                        decides<DepthSnapshot, SimulatedExchange, keys::of_account>,
                        decides<DepthUpdate, SimulatedExchange, keys::of_account>,
                        decides<TradeTick, SimulatedExchange, keys::of_account>,
                        decides<QuoteTick, SimulatedExchange, keys::of_account>,
                        decides<OrderCommanded, SimulatedExchange, keys::of_account>,
                        decides<OrderCancelCommanded, SimulatedExchange, keys::of_account>,
                        decides<OrderChangeCommanded, SimulatedExchange, keys::of_account>,
                        decides<VenueStateRequested, SimulatedExchange, keys::of_account>,
                        decides<VenueFactReported, SimulatedExchange, keys::of_account>,
                        decides<DeadlineReached, SimulatedExchange, keys::of_target<EntityKind::simulated_exchange>>>>;

}  // namespace tally
