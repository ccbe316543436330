// The closed list of everything that can stand in a journal, as one variant.
#pragma once

#include <array>
#include <boost/mp11/algorithm.hpp>
#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "messages/accruals.hpp"
#include "messages/accounting.hpp"
#include "messages/advice.hpp"
#include "messages/alerts.hpp"
#include "messages/broker_authorization.hpp"
#include "messages/bundle.hpp"
#include "messages/cluster.hpp"
#include "messages/delayed_fees.hpp"
#include "messages/fees.hpp"
#include "messages/groups.hpp"
#include "messages/holdings.hpp"
#include "messages/instructions.hpp"
#include "messages/instruments.hpp"
#include "messages/invariants.hpp"
#include "messages/lifecycle.hpp"
#include "messages/lot_moves.hpp"
#include "messages/pending_entries.hpp"
#include "messages/periods.hpp"
#include "messages/placements.hpp"
#include "messages/plans.hpp"
#include "messages/queued_inputs.hpp"
#include "messages/restores.hpp"
#include "messages/reversals.hpp"
#include "messages/solvency.hpp"
#include "messages/stops.hpp"
#include "messages/supervision.hpp"
#include "messages/transfers.hpp"
#include "messages/venue.hpp"
#include "messages/venue_connection.hpp"

namespace tally {

// A type or version that this build does not know: kept byte for byte, never lost, never fatal.
struct Opaque {
  std::uint16_t number = 0;
  std::uint16_t version = 0;
  std::vector<std::byte> bytes;
};

// Order of the alternatives is free; About::number is what is stored.
using AnyMessage = std::variant<
    Opaque,
    // market and configuration
    MarkCaptured, MidPriceCaptured, BarObserved, AccountConfigured, ProductDefined, VenueConfigured, VenueModelsConfigured,
    CommandDenied, AlertTriggered, AlertAcknowledged,
    // market hours and closing marks
    MarketHoursReported, ClosingMarksAwaited, ClosingMarksRecorded, DayAccrued,
    // signals and intents
    SendSignal, SignalReceived, SideRefused, SignalForcedFlatHandled, IntentCreated, IntentReleased, IntentCancelRequested,
    // strategies
    StrategyVersionAdopted, StrategySwitched, StrategyIntent, StrategyCheckpointed, ModelAdopted, ModelSwitched, AdviceGiven,
    // ledger
    DepositFunds, WithdrawFunds, AddSubscription, ChangeSubscription, AllotCapital, ReleaseCapital, SubscriptionUpdated,
    InvestorLedgerUpdated, PositionUpdated, PnlUpdated, BufferAdjusted, CapitalAllotted, CapitalReleased, WithdrawalRequested,
    WithdrawalSettled,
    // netting
    NettingBatchFormed, InternalNettingSettled, FillSplit, CorrectFill, FillCorrected, IntentsReturned,
    // risk
    ChangeLimits, ChangeBudgets, HaltTrading, RequestRearm, ConfirmRearm, RiskApproved, RiskRejected, ReservationReleased,
    LimitsChanged, TradingHalted, RearmRequested, TradingRearmed, OpeningsCancelRequested, LimitViolated, FlattenPositions,
    // orders and reconciliation
    NetOrderRequested, OrderCommanded, CancelRequested, OrderCancelCommanded, OrderChangeRequested, OrderChangeCommanded,
    OrderSendReported, ExecutionReported, TradeReported, TradeRevisionReported, OrderChangeReported, OrderChanged,
    InstrumentReported, VenueFactReported, OrderSubmitted, OrderAccepted, OrderRejected, OrderFilled, OrderCanceled, OrderCancelRejected,
    OrderInDoubt, ReportMismatched, RequestReconciliation, VenueStateRequested, VenueStateReported, VenueStateFolded,
    DriftDetected, ResolveDrift, DriftResolved, ReconciliationCompleted,
    BrokerTermsReported, PlacementRequested, PlacementDecided, JournalExtracted,
    // market data and instruments
    TradeTick, QuoteTick, DepthUpdate, DepthSnapshot, MarketBar, OptionTick, OptionChainSnapshot, FeedReported,
    InstrumentResolved, InstrumentRejected, IndicatorUpdated,
    // time and supervision
    DeadlineSet, DeadlineReached, PriceReached, ShardStarted, EntityRestarted, EntityStopped, EntityResumed, InputQuarantined,
    QueuedInputTaken, InvariantBroken, InvariantsRestored, FindingsAccepted,
    // a cluster of itself
    LinkReported, ClockReported,
    // solvency
    SetInvestorCeiling, CancelWithdrawal, ConfirmPrice, VenuePermissionsReported, InvestorCeilingSet, WithdrawalCancelled,
    PriceConfirmed, VenuePermissionsApplied, PayoutRequested, PayoutCleared, PayoutHeld, ShortfallUpdated, LossLimitReached,
    LossLimitClosed, ClosedMarketsNoted,
    // accounting
    BookFact, FactReported, ReverseFact, FactRecorded, CashAttributed, PositionsConverted, PositionsSettled, FactAllocated,
    FactMismatched, SelftestSettled, ConvertCash, ProductTermsApplied, LotsTransferred, LotsReceived, LotsReplayed, LotsRestated,
    // fees and periods
    SetFeeTerms, ChargeFees, FeeTermsSet, FeesAssessed, ClosePeriod, NameInvestor, PeriodClosed, InvestorNamed,
    // transfers and approvals
    SetTransferPolicy, AnnounceDeposit, AdvanceTransfer, CancelTransfer, ApprovalRequested, CommandApproved,
    ApprovedWithdrawalDenied, TransferUpdated, TransferPolicyApplied, PaymentInstructionsProposed,
    // pending entries
    EntryDeferred, EntriesUnblocked, EntriesDue, EntriesCancelled, EntryExpired, EnterLate, LateEntryRequested, LateEntryGranted,
    PendingEntryCancelled,
    // groups
    AddGroup, ChangeGroup, GroupUpdated, SlotUpdated, SlotAssigned,
    // late facts and reversals
    PeriodLedgerRecorded, FeesDelayed, FeeBasisRecorded, ReverseBooking, BookingReversed, BookingHeld, BookingReleased,
    // opening balances and closed investors
    AmendBooks, BooksAmended, AccrualsRecorded,
    ImportBalances, CloseInvestor, BalancesImported, InvestorOpened, InvestorClosingStarted, SubscriptionExited, InvestorClosed,
    // capped entries and stalled orders
    QuoteCaptured, QuoteApplied, MissedEntryAccepted, OrderStalled, CommissionsReported,
    // standing instructions
    SetInstructions, InstructionsApplied, MarginUpdated,
    StopLevelSet, PositionProtected, StopOrderPlanned, StopLevelCrossed, StopCrossingConfirmed, StopTriggered, SignalPriced,
    SignalsAwaited,
    // plans
    SetPlan, FollowPlan, KeepCash, RebalanceInvestors, PlanSet, PlanFollowed, CashKept, InvestmentDue, ResizeRequested,
    ResizeDeferred, ResizeDue, ResizeEnded, LotMoveProposed, LotMoveAccepted, LotsMoved, ReinvestIncome, CollectFees,
    ReinvestmentChosen,
    // payments
    DeclarePayment, RecordDeposits, PaymentDeclared, DepositsChecked, AssignPayer, PayerAssigned,
    // restored backups
    RestoreBegan, RestoreEnded, LostTradesCounted, LostFillAssigned, LostEntryMatched, LostExitCompleted, LostEntriesChecked,
    SecondCopyFound, SecondCopyStopped,
    // the clock
    ClockChecked, ClockSetBack,
    // configuration
    BundleContentStored, BundleRecorded,
    // venues
    WriteOffShortfall, ReleaseReserve, ShortfallWrittenOff, ReserveReleased, LeaverPayoutDue,
    VenueConnected, BarQuoted, BarOpened, LiveModeSet, BrokerConnectionAssigned, BrokerKeysAssigned>;

// The number of alternatives if M is none of them. The builtin avoids one template instance for each pair of types.
template <class M, class... Alternatives>
constexpr std::size_t find_alternative(const std::variant<Alternatives...>*) {
  constexpr bool matches[] = {__is_same(M, Alternatives)..., true};
  std::size_t index = 0;
  while (!matches[index]) ++index;
  return index;
}

template <class M, class... Alternatives>
constexpr bool is_alternative(const std::variant<Alternatives...>* variant) {
  return find_alternative<M>(variant) < sizeof...(Alternatives);
}

// The index of a message type in the variant.
template <class M>
inline constexpr std::size_t alternative_of = find_alternative<M>(static_cast<const AnyMessage*>(nullptr));

// A variant whose constructors, assignments and destructor are compiled once. The library's variant is a recursive union, so its
// own constructor instantiates one template for each alternative that precedes the constructed one, in every source.
struct Message : AnyMessage {
  Message() noexcept;
  Message(const Message&);
  Message(Message&&) noexcept;
  Message& operator=(const Message&);
  Message& operator=(Message&&) noexcept;
  ~Message();

  template <class M, class... Arguments>
  explicit Message(std::in_place_type_t<M> type, Arguments&&... arguments)
      : AnyMessage(type, std::forward<Arguments>(arguments)...) {}
  template <class M>
  requires(alternative_of<std::remove_cvref_t<M>> < std::variant_size_v<AnyMessage>) Message(M&& message)
      : Message(alternative_of<std::remove_cvref_t<M>>,
                static_cast<std::conditional_t<std::is_same_v<M, std::remove_cvref_t<M>>, void*, const void*>>(&message)) {}

  // The address of the held message. The standard does not promise that it is the variant's own, so the constructors assert it.
  const void* address() const { return static_cast<const AnyMessage*>(this); }

  // Replaces the held message by a value-initialized one of this alternative, and returns its address.
  void* reset(std::size_t alternative);

 private:
  Message(std::size_t alternative, void* moved) noexcept;
  Message(std::size_t alternative, const void* copied);
};

// The same as std::get_if, which instantiates one template for each preceding alternative. Call it without a namespace.
template <class M>
const M* get_if(const Message* message) noexcept {
  static_assert(alternative_of<M> < std::variant_size_v<AnyMessage>, "this type is not a message");
  return message != nullptr && message->index() == alternative_of<M> ? static_cast<const M*>(message->address()) : nullptr;
}
template <class M>
M* get_if(Message* message) noexcept {
  return const_cast<M*>(get_if<M>(static_cast<const Message*>(message)));
}

namespace visiting {

template <class Result, class Visitor, class M>
Result call(Visitor& visitor, const void* body) {
  return visitor(*static_cast<M*>(const_cast<void*>(body)));
}

// Each of `Ms` is const if the message is.
template <class Visitor, class First, class... Ms>
decltype(auto) dispatch(Visitor& visitor, const Message& message, boost::mp11::mp_list<First, Ms...>) {
  using Result = std::invoke_result_t<Visitor&, First&>;
  static constexpr std::array calls{call<Result, Visitor, First>, call<Result, Visitor, Ms>...};
  if (message.valueless_by_exception()) throw std::bad_variant_access();
  return calls[message.index()](visitor, message.address());
}

using Mutable = boost::mp11::mp_rename<AnyMessage, boost::mp11::mp_list>;
using Const = boost::mp11::mp_transform<std::add_const_t, Mutable>;

}  // namespace visiting

// The same as std::visit, which takes several seconds longer to compile for this many alternatives.
template <class Visitor>
decltype(auto) visit_message(Visitor&& visitor, const Message& message) {
  return visiting::dispatch(visitor, message, visiting::Const{});
}
template <class Visitor>
decltype(auto) visit_message(Visitor&& visitor, Message& message) {
  return visiting::dispatch(visitor, message, visiting::Mutable{});
}

}  // namespace tally
