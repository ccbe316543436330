// Nets the intents on one product, has risk judge them together, crosses what offsets at one mid, asks for one net order,
// and divides every fill of it over the subscriptions.
//
// Laws
//   one at a time   one shared batch executes; what arrives meanwhile forms the next. A withdrawal's intent is a batch of
//                   its own, with its own numbers, beside the shared one: never netted, never crossed. Exits do not wait for a
//                   stalled order (stalled_orders.hpp)
//   risk first      nothing is crossed or ordered before RiskApproved of the whole batch
//   exact           the rows of every split add up to it, in lots, money, fee and residual (split.hpp, settlement.hpp)
//   one sequence    the crossed part and the fills of a batch are one sequence: after each, everybody on the heavier side
//                   is within one lot of their share, and nobody has less than before
//   nothing hangs   each part of an intent is traded, denied by risk, or given back by IntentsReturned, once; and every
//                   IntentCancelRequested is answered by an IntentsReturned, at once or when the order ends, unless
//                   risk denied the whole intent meanwhile. A fill that
//                   comes later still is divided, and returned to those who got of it as LATE_FILL with nothing unfilled:
//                   a subscription that is held flat must hear of it
//   closings run on a wish to cancel takes back what opens, never what closes: a flat is a fact, whatever signal follows. What
//                   risk is judging or has judged is executed as judged, then the rest of the order is cancelled
//   stop means stop OpeningsCancelRequested takes back at once what its scope opens: what waits and what waits for a mid is given
//                   back, an order that still opens for it is cancelled. Whoever shared that order, and whoever closes with it,
//                   is given the rest back as ASK_AGAIN when the venue has ended it, never before: nothing is ordered twice. Whoever
//                   is stopped while an intent works is told so at once, as SIGNALS_STOPPED: what it heard meanwhile is void, too
//   nothing stale   what waited for a stopped entity is not opened: it is given back as STALE. An entry that is in no
//                   batch at its expiry is given back as ENTRY_EXPIRED
//   patient     an order enters as its members wish where all of them open and wish the same, else at the market. When their patience
//               is over, or others wait for the book, it goes to the market after all, or its rest is given back
//   what a venue takes   nothing is ordered that the venue would refuse: it is given back under the rule that it breaks. What is more
//               than one order may be follows in the next
//   one close       while the host awaits more signals of a close (SignalsAwaited), no shared batch forms
//   never meet      our own orders never stand against each other. Opposite intents are crossed at a price that the market offers,
//                   or else ordered one side after the other (crossing.hpp)
//   no more than is there   where the provider holds less than the books, as much of a closing order stays back as nobody else
//                   could bear: it is given back as DRIFT_OPEN until the drift has an owner. No flat opens the other side
//   sold once       an exit that may have been made by hand is held back before it is netted (held_exits.hpp)
//   protected       protective stops rest beside the batches (protection.hpp), and end before a conflicting one forms (stop_gate.hpp)
//   nobody's        a fill that fits no batch, or whose batch is forgotten, cannot be divided: it becomes the account's drift
//   set aside       what an operator kept from being decided ends here, too: the batch that waits for it gives everything back, a
//                   fill becomes drift. So does a batch that risk has not judged for judging_ns_max
//   taken back      a fill that the venue busts or corrects is corrected over the same rows, once for each word of the venue.
//                   Intents that are over stay over: what is held is judged by the next signal
//   own contract    a subscription that moved to another contract gets no position here: its open entry is cancelled, a fill that
//                   it shares becomes drift, and so does the venue's bust of its fill. An operator's bust is denied.
//                   A corrected price changes its cash only
//   converted       a split, a delivery or a settlement voids every intent of the product: its order is cancelled, and it is given
//                   back as ASK_AGAIN. A fill from before it becomes drift, and so does the venue's bust of such a fill
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "actors/entity.hpp"
#include "actors/netting_book/batch.hpp"
#include "actors/netting_book/correction.hpp"
#include "actors/netting_book/stop_state.hpp"
#include "actors/rules/price_watch.hpp"
#include "messages/accounting.hpp"

namespace tally {

struct NettingBook {
  static constexpr EntityKind kind = EntityKind::netting_book;
  static constexpr int reducer_version = 16;
  // Only folded: ProductDefined, InstrumentReported, MarkCaptured, MidPriceCaptured, IntentCreated, RiskRejected, OrderChanged,
  // DriftDetected, DriftResolved. A
  // route may call any of them deciding: conclude() looks at what they changed.
  using Inputs = inputs<ProductDefined, MarkCaptured, MidPriceCaptured, IntentCreated, IntentCancelRequested, DeadlineReached,
                        RiskApproved, RiskRejected, OpeningsCancelRequested, OrderFilled, OrderRejected, OrderCanceled,
                        DriftDetected, DriftResolved, CorrectFill, InstrumentReported, OrderChanged, SubscriptionUpdated,
                        PositionsConverted, PositionsSettled, MarketHoursReported, BrokerTermsReported, OrderStalled,
 PositionProtected, QuoteCaptured, OrderAccepted, OrderInDoubt, PriceReached, StopCrossingConfirmed, ClockSetBack,
                        LotMoveAccepted, LostTradesCounted, LostFillAssigned, SignalsAwaited>;
  using Events = events<NettingBatchFormed, InternalNettingSettled, NetOrderRequested, CancelRequested, FillSplit, FillCorrected,
                        IntentsReturned, CommandDenied, DeadlineSet, AlertTriggered, OrderChangeRequested, ReportMismatched,
 StopOrderPlanned, StopLevelCrossed, StopTriggered, LotsMoved, LostExitCompleted>;

  // Batches whose order was cancelled or has expired are kept for a fill that the venue reports late: the newest of each kind.
  static constexpr std::size_t ended_max = 16;
  static constexpr std::int64_t judging_ns_max = 10 * ns_per_s;
  // A SubscriptionUpdated that moves a subscription reaches the contract that it leaves as this row, the other as row 0.
  static constexpr std::uint32_t row_of_left_contract = 1;
  // A PositionsConverted reaches the book of the delivered product as this row.
  static constexpr std::uint32_t row_of_delivery = 1;

  struct Window {
    std::uint64_t number = 0;
    bool over = false;
  };

  // The wait of opposite intents for a mid. Each check is a deadline, with which the host captures its newest one.
  struct MidWait {
    std::uint32_t checks = 0;  // so far
    std::optional<Time> check_at{};
  };

  // What there is of each kind of batch.
  struct Lane {
    std::vector<Member> waiting;   // intents that no batch has yet, in order of arrival
    std::uint64_t formed = 0;      // number of the last batch
    std::uint64_t returns = 0;     // number of the last IntentsReturned
  };

  // An exit that was returned unfilled, until its subscription's next intent.
  struct ReturnedExit {
    std::uint64_t age = 0;  // as in Member
    Quantity quantity{};    // signed
    Time tried_at{};
    bool held = false;      // for the open drift
  };

  struct State {
    Quantity lot;                  // zero: the product is not defined yet
    Multiplier multiplier;
    bool negative_prices = false;
    Money minimum_unit;
    std::int64_t netting_window_ms = 0;
    std::int64_t mid_wait_ms = 0;
    std::int64_t mid_age_ms_max = 0;
    Price mark;
    Time mark_at;
    std::optional<MidPriceCaptured> mid;
    MarketClosure closure{};

    Lane shared;
    Lane withdrawals;
    std::optional<Window> window;  // open while shared intents wait for their batch
    std::uint64_t windows = 0;
    std::vector<Batch> open;       // the shared one, if any, and withdrawals'
    std::deque<Batch> ended;       // oldest first
    std::vector<OrderFilled> undivided;  // heard of, and not decided: empty between steps
    Quantity position;             // of all subscriptions together
    Quantity drift;                // what the provider holds beside it: nobody's yet
    std::map<FillRef, std::vector<Correction>> corrections;  // all that operators made, oldest first
    std::uint64_t correction_count = 0;
    Price tick;
    std::optional<InstrumentReported> bounds;  // of the venue; none: it has said nothing
    std::vector<EntryTerms> entries;           // the different ones of what waits and works; Member::entry says which
    std::set<SubscriptionId> departed;         // moved from this product to another contract
    std::set<FillRef> busts_as_drift;          // busted by the venue after a subscription of the fill had departed
    std::string currency;                      // as in ProductDefined
    std::string base_currency;
    Time converted_at;                         // effective time of the newest conversion or settlement; ns 0: none
    bool product_ended = false;                // no position can be opened any more
    Money cash_rounding{};                     // as in BrokerTermsReported
    Time expiry_check_at{};                    // the last deadline that was set for the expiry of a waiting entry
    Time stall_check_at{};                     // the same for a stalled order
    std::uint64_t exits = 0;                   // so far
    std::map<SubscriptionId, ReturnedExit> returned_exits{};
    std::uint64_t drift_number = 0;
    std::optional<Money> drift_cash{};         // as in DriftOrigin
    std::uint64_t alerted_drift = 0;           // the last one for which EXIT_HELD was raised
    LostTrades lost{};
    Quantity order_cap{};                      // half of an order that the broker rejected as too large; 0: none
    Time order_cap_until{};
    bool may_be_halted = false;                // nothing was filled since a stalled entry was cancelled
    Boxed<StopBook> protection{};
    std::uint16_t rules = 1;                   // of the newest RiskApproved
    MidWait mid_wait{};
    std::optional<Time> signals_until{};       // of the last SignalsAwaited, until its deadline is reached
    std::optional<Time> priced_after{};        // as in the last SignalsAwaited
  };

  static void watches(const State&, PriceWatch& out);  // stop_orders.cpp

  static void decide(const State&, const IntentCancelRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const SignalsAwaited&, const Moment&, Out<Events>&);
  static void decide(const State&, const RiskApproved&, const Moment&, Out<Events>&);
  static void decide(const State&, const OpeningsCancelRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderFilled&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderRejected&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderCanceled&, const Moment&, Out<Events>&);
  static void decide(const State&, const CorrectFill&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionUpdated&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const PositionsConverted&, Row, const Moment&, Out<Events>&);  // conversion.cpp
  static void decide(const State&, const PositionsSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const StopCrossingConfirmed&, const Moment&, Out<Events>&);  // stop_orders.cpp
  static void decide(const State&, const LostFillAssigned&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotMoveAccepted&, const Moment&, Out<Events>&);        // lot_moves.cpp
  static void conclude(const State&, const Moment&, Out<Events>&);

  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const MarkCaptured&);
  static void evolve(State&, const MidPriceCaptured&);
  static void evolve(State& state, const MarketHoursReported& hours) { state.closure = hours.closure; }
  static void evolve(State& state, const BrokerTermsReported& terms) { state.cash_rounding = terms.cash_rounding; }
  static void evolve(State&, const SignalsAwaited&);
  static void evolve(State&, const IntentCreated&);
  static void evolve(State&, const IntentCancelRequested&);
  static void evolve(State&, const DeadlineReached&);
  static void evolve(State&, const RiskApproved&);
  static void evolve(State&, const RiskRejected&);
  static void evolve(State&, const OrderFilled&);
  static void evolve(State&, const OrderRejected&);
  static void evolve(State&, const OrderCanceled&);
  static void evolve(State&, const OrderStalled&);
  static void evolve(State&, const DriftDetected&);
  static void evolve(State&, const OpeningsCancelRequested&);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State& state, const LostTradesCounted& counted) { state.lost = counted.trades; }
  static void evolve(State&, const InstrumentReported&);
  static void evolve(State&, const OrderChanged&);
  static void evolve(State&, const SubscriptionUpdated&, Row);
  static void evolve(State&, const PositionsConverted&, Row);
  static void evolve(State&, const PositionsSettled&);
  static void evolve(State&, const ClockSetBack&);  // clock_correction.cpp

  static void evolve(State&, const NettingBatchFormed&);
  static void evolve(State&, const InternalNettingSettled&);
  static void evolve(State&, const LotsMoved&);
  static void evolve(State&, const NetOrderRequested&);
  static void evolve(State&, const CancelRequested&);
  static void evolve(State&, const FillSplit&);
  static void evolve(State&, const FillCorrected&);
  static void evolve(State&, const IntentsReturned&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const AlertTriggered&);
  static void evolve(State&, const OrderChangeRequested&);
  static void evolve(State&, const ReportMismatched&);

  // stop_folds.cpp
  static void evolve(State&, const PositionProtected&);
  static void evolve(State&, const QuoteCaptured&);
  static void evolve(State&, const PriceReached&);
  static void evolve(State&, const OrderAccepted&);
  static void evolve(State&, const OrderInDoubt&);
  static void evolve(State&, const StopOrderPlanned&);
  static void evolve(State&, const StopLevelCrossed&);
  static void evolve(State&, const StopTriggered&);
  static void evolve(State&, const LostExitCompleted&) {}
};
BOOST_DESCRIBE_STRUCT(NettingBook::Window, (), (number, over))
BOOST_DESCRIBE_STRUCT(NettingBook::MidWait, (), (checks, check_at))
BOOST_DESCRIBE_STRUCT(NettingBook::Lane, (), (waiting, formed, returns))
BOOST_DESCRIBE_STRUCT(NettingBook::ReturnedExit, (), (age, quantity, tried_at, held))
BOOST_DESCRIBE_STRUCT(NettingBook::State, (),
                      (lot, multiplier, negative_prices, minimum_unit, netting_window_ms, mid_wait_ms, mid_age_ms_max, mark,
                       mark_at, mid, closure,
                       shared, withdrawals, window, windows, open, ended, undivided, position, drift, corrections,
                       correction_count, tick, bounds, entries, departed, busts_as_drift, currency, base_currency, converted_at,
                       product_ended, cash_rounding, expiry_check_at, stall_check_at, exits, returned_exits, drift_number,
                       drift_cash, alerted_drift, lost, order_cap, order_cap_until, may_be_halted, protection, rules,
                       mid_wait, signals_until, priced_after))

// The batch of that id that is judged, waits or executes; nullptr where there is none.
const Batch* open_batch(const NettingBook::State& state, const BatchId& id);
// The shared batch that is open; nullptr where there is none.
const Batch* shared_batch(const NettingBook::State& state);

// Sets the product's currencies in a ledger event.
template <class LedgerEvent>
LedgerEvent with_currencies(const NettingBook::State& state, LedgerEvent event) {
  if (!state.currency.empty()) event.currency = state.currency;
  if (!state.base_currency.empty()) event.base_currency = state.base_currency;
  return event;
}

// Names of the book's deadlines.
inline constexpr const char* entry_expiry_deadline = "expiry";
std::string window_deadline(std::uint64_t number);    // "window:3"
std::string signals_deadline(Time until);             // "signals:1700000000000000000"
std::string mid_deadline(std::uint64_t next_batch);   // "mid:12"
std::string patience_deadline(const BatchId& batch);  // "patience:BTC-USD#12"

// Rules of IntentsReturned that tell what became of an ordered batch: CANCELLED answers a wish to cancel and changes nothing
// else, after ORDER_REJECTED (by the venue) and ORDER_DENIED (by us, it never left) no fill can come, any other says that the order
// closed short.
const RuleId& cancelled_rule();
const RuleId& order_rejected_rule();
const RuleId& order_denied_rule();

}  // namespace tally
