// One investor's subscription to one source of signals on one product: owns its allotted cash and its position, says
// what it wants to trade, and holds itself flat when told to.
//
// Laws
//   ownership    cash and position change only by capital events, fills, crosses and an operator's assignment of drift
//   one wish     at most one intent works at a time. A signal that wants something else meanwhile asks for it back, waits, and
//                is acted on when the intent is over; of several the latest counts
//   no resizing  a signal in the direction held does nothing; the stop ratio an opening was sized with stays until flat
//   resized      only new money or an operator makes a position larger, and only a rebalance or a payout smaller (resize.cpp)
//   forced flat  direction 0 is always a success; it closes at once, closes late fills too, and holds until the next
//                opening signal. It is never limited, denied or given up: where the market refuses, it tries again
//   withdrawn    a withdrawal sells no more than its cash needs, however often the market refuses. What is refused is tried again,
//                ever more slowly; then the withdrawal ends with what is free. A closed market is no refusal: the sale waits for the open
//   warned once  a price beyond the stop distance of the open position alerts when it comes, signal or not, once a position
//   closes first a signal for the other side closes what is held also where its opening is refused, denied or stopped
//   nothing stale  a signal from before an entity was resumed opens nothing: it may have waited for that entity. Nor does one that
//                came while the subscription was inactive, whenever its turn comes
//   flattened    an operator's FlattenPositions is as direction 0 of every source
//   stopped      a protective stop holds it flat until an entry signal that is later than the trigger (protective_stop.cpp)
//   dust         what the venue's fee leaves below a lot, or what it would not trade for being worth too little, stays this
//                subscription's, and is no position: the next opening begins as from flat
//   loss limit   equity below the investor's loss limit deactivates it and closes its position at once (loss_limit.cpp)
//   own means    at a venue without shorts it opens none, and at one without credit it spends and releases only its own cash
//   cash cap     at a broker, an unleveraged entry and its fee cost at most its own cash at a current quote (cash_cap.cpp)
//   facts        dividends, splits and settlements change it by their rows. An intent that a split cancels is renewed in new shares
//   staged       a group's member, or one that converts its cash, exits first. Its entry follows when it has a slot and the
//                currency, and is sized at the newest price (staged_entry.cpp)
//   pending      an entry that meets a temporary obstacle is retried as a new intent until its signal expires. Another direction, a
//                halt, a flatten, a loss limit, a withdrawal of all capital or a deactivation ends it for good (pending_entry.cpp)
//   no rounding  virtual capital is exact; sizing rounds down to lots, releases to whole minimum units, nothing else does
//
//              opening signal                    fills, returns                   direction 0
//     flat ----------------------> working ----------------------> held ----------------------> working
//       ^                            |  all returned                 | opposite: one intent closes   |
//       '----------------------------'                               | and opens                     | closed
//       ^                                                            v                               v
//       '--------------------------------------------------------- working                      held flat
#pragma once

#include <boost/container/flat_map.hpp>

#include "actors/rules/capital.hpp"
#include "actors/rules/keys/permanent_dedupe_index.hpp"
#include "actors/entity.hpp"
#include "actors/rules/trading_costs.hpp"
#include "market/lots/checkpoints.hpp"
#include "actors/rules/price_watch.hpp"
#include "messages/accounting.hpp"
#include "messages/groups.hpp"
#include "messages/holdings.hpp"
#include "messages/instructions.hpp"
#include "messages/lifecycle.hpp"
#include "messages/stops.hpp"

namespace tally {

struct Subscription {
  static constexpr EntityKind kind = EntityKind::subscription;
  static constexpr int reducer_version = 17;
  // Only folded: BufferAdjusted, FillSplit, InternalNettingSettled, VenuePermissionsApplied, ShortfallUpdated, ProductTermsApplied,
  // LotsReceived, QuoteApplied.
  using Inputs = inputs<SubscriptionUpdated, CapitalAllotted, BufferAdjusted, SignalReceived, FillSplit, InternalNettingSettled,
                        RiskRejected, IntentsReturned, ReleaseCapital, WithdrawalRequested, DriftResolved, FillCorrected,
                        DeadlineReached, PriceReached, FlattenPositions, VenuePermissionsApplied, ShortfallUpdated,
                        ProductTermsApplied, CashAttributed, PositionsConverted, PositionsSettled, LotsReceived, ConvertCash,
                        SlotAssigned, EntriesDue, EntriesCancelled, EnterLate, LateEntryGranted, InvestorClosingStarted, MarginUpdated,
                        QuoteApplied, StopLevelSet, StopTriggered, WithdrawalCancelled, ClosedMarketsNoted, ResizeRequested,
                        ResizeDue, LotMoveProposed, LotsMoved, LostEntryMatched, LotsReplayed>;
  using Events = events<IntentCreated, IntentReleased, IntentCancelRequested, SignalForcedFlatHandled, CapitalReleased,
                        CommandDenied, AlertTriggered, DeadlineSet, LossLimitReached, LossLimitClosed, LotsTransferred,
                        SlotUpdated, EntryDeferred, EntryExpired, LateEntryRequested, PendingEntryCancelled, SubscriptionExited,
                        MissedEntryAccepted, PositionProtected, PayoutHeld, ResizeDeferred, ResizeEnded, LotMoveAccepted,
                        LotsRestated>;

  static constexpr std::uint32_t sale_rounds_max = 6;        // of a withdrawal's reductions that were traded whole or too small
  static constexpr std::uint32_t reduction_retries_max = 7;  // of one of which nothing is traded: about two minutes
  static constexpr std::uint32_t withdrawal_conversions_max = 4;
  static constexpr std::uint32_t quiet_exit_retries = 6;     // after a temporary refusal, before the alert: about a minute
  static constexpr std::int64_t flat_retry_min_ns = ns_per_s;
  static constexpr std::int64_t flat_retry_max_ns = 64 * ns_per_s;
  static constexpr std::uint32_t row_of_receiver = 1;  // of moved lots; their giver gets row 0
  static constexpr Ratio cash_entry_share = cash_account_share;

  // The latest signal.
  struct Heard {
    IdempotencyKey key;
    Direction direction;
    std::optional<Ratio> stop_loss_ratio;
    Price price;             // the mark it came with; zero where none was known
    std::string price_source;
    Time price_at;
    Time at;  // when it came in; ns 0: an operator's word, which is never late
    bool by_operator = false;
    bool while_inactive = false;
    std::optional<Time> expires_at{};  // of its entry; none: a denial is final
    bool arrived_expired = false;
    Quantity split_size{};  // of its pending entry in new shares, if a split came during the wait
    bool has_window = false;  // the signal itself limited its entry, which happens only on the live clock
    bool renewed = false;     // a split has renewed its entry after the expiry, which holds only until the next price
    bool is_final = false;    // its entry was cancelled or has expired, so it must not wait again
    Quantity uncapped_size{};  // of its entry while that waits for a quote; zero: the next attempt is sized again
    Quantity funded_size{};    // the most that is tried after the broker has reported insufficient funds; zero: no limit
    std::optional<Time> awaited_open{};  // the open for whose quote it waited last
    bool at_market = false;              // the patience of its limit or stop entry is over
    bool rolls = false;                  // it moves an open position to the next contract
  };

  // The latest signal's entry, between two attempts. `heard->expires_at` is set.
  struct PendingEntry {
    RuleId obstacle;
    Quantity target;  // the position that the last attempt would have left; zero: it was not sized
    Time retry_at;
  };

  // The reason why the latest signal's entry was not filled, for people.
  struct MissedEntry {
    RuleId rule;
    std::string reason;  // empty if another entity refused: its text may show the account's totals, and investors see this state
    std::uint64_t intent = 0;
  };

  // The latest intent. It works while close + open is not filled + released.
  struct Intent {
    std::uint64_t number = 0;
    IntentReason reason = IntentReason::signal;
    Quantity close;
    Quantity open;
    Quantity filled;
    Quantity released;
    std::optional<Ratio> stop_loss_ratio;  // of what it opens
    bool cancelling = false;
    bool newer_signal = false;             // one came while it worked
    std::int64_t new_shares = 0;           // set if a fact converted the position since; the quantities here are in old shares
    std::int64_t old_shares = 0;
    bool withdrawn = false;                // an immediate withdrawal has cancelled its entry
    bool paused = false;                   // its resting entry is cancelled for a daily-loss pause, and then waits
    bool resized = false;                  // the withdrawal leaves capital, so the cancelled entry is sent again
  };

  // What the investor's withdrawal wants from here.
  struct Withdrawal {
    IdempotencyKey key;
    Money asked;
    Money released;
    Money minimum_unit;
    std::uint32_t rounds = 0;              // reductions begun, without those that the market did not take whole
    std::uint32_t conversions = 0;
    bool awaits_open = false;              // it has met a closed market, so no temporary obstacle ends it
    std::uint32_t waits = 0;               // attempts since then, which do not count as refusals
    bool keeps_entry = false;              // a waiting entry is resized
    std::int64_t lots_min = 1;             // these two as in LotTerms
    Ratio cost_rate{};
    Money fees_before{};                   // the subscription's fees when it began
    Quantity position_before{};            // zero: not known
  };

  // The pair that converts its foreign cash.
  struct Pair {
    ProductId product;
    Quantity lot;
  };

  // The latest intent in that pair. It runs beside `intent`, so that no exit waits for it.
  struct Conversion {
    std::uint64_t number = 0;
    bool open = true;
  };

  // Its place in a group.
  struct Slot {
    GroupId group;
    SlotStatus status = SlotStatus::free;
    std::uint64_t number = 0;  // of the last SlotUpdated
    bool granted = false;      // it has its capital, and the entry intent is still to be created
    Money minimum_unit = one_cent;
  };

  // The progress of an entry that waits for an exit, a slot or a conversion.
  enum class Stage : std::uint8_t { none, due, converted };

  // A loss limit that was reached, until the position is closed and the cash is released.
  struct LossExit {
    IdempotencyKey key;
    Money minimum_unit;
    bool closes_investor = false;  // the same exit for an investor's closing or a close-out. It releases no cash
    OperatorId by{};  // of a close-out
  };

  enum class ResizePhase : std::uint8_t { waiting, due, attempted, ended };

  // The latest request to resize the position. It is kept after its end only if it has sold something, or was refused.
  struct Resize {
    ResizeKind kind = ResizeKind::grow;
    ResizePhase phase = ResizePhase::waiting;
    std::uint64_t number = 0;  // 0: an operator's late entry
    IdempotencyKey key{};
    OperatorId by{};
    Time at{};
    std::uint64_t intents_before = 0;
    Money capital{};  // these four of a sale
    Money surplus{};  // the equity above `capital` when it was requested
    Money minimum_unit{};
    std::optional<Quantity> size{};  // the position that stays, unsigned, from the first attempt on
    RuleId obstacle{};               // of the last attempt; after the end, the refusal
    std::uint32_t waits = 0;
    std::uint32_t refusals = 0;
    bool converted = false;        // in this attempt
    bool buys_afterwards = false;  // this release has interrupted a purchase
  };

  // The part of the state that pending_entry.cpp maintains.
  struct EntryAttempts {
    std::optional<PendingEntry> pending{};
    boost::container::flat_map<RuleId, std::uint32_t> failures{};  // of the latest signal's entry, by obstacle
    std::uint64_t deferrals = 0;
    std::optional<Time> rolled_expiry{};   // of a pending entry that a roll is moving to the next contract
    std::optional<MissedEntry> missed{};
    std::vector<PendingEntryCancelled> cancelled{};  // folded, and emitted in the same step; at most one
    std::string rejection{};               // the broker's text, if it rejected the last order. Investors must not see it.
    // The position that the latest entry is to reach, unsigned and within the cash cap. Zero if it is not sized or is complete,
    // and after the position was reduced.
    Quantity entry_size{};
    bool entry_accepted = false;  // an operator has accepted that it is missing or partial
    Quantity size_before_exit{};  // unsigned, while an exit is filled in part. It is wanted again if the source turns back
    bool exit_delayed = false;    // only brief obstacles have refused the exit so far, and no alert was raised
    Boxed<Resize> resize{};
    LoanKinds uncovered{};      // entries that are denied, because nobody covers a shortfall
    bool rolled_short = false;  // the side of the position that a roll or an expiry closed last
  };

  // The part of the state that cash_cap.cpp and the sizing of trades read.
  struct EntryCosts {
    std::optional<BrokerQuote> quote{};  // none: entries are not capped
    Time quoted_at{};
    Price tick{};
    Money traded_notional{};  // these two of its entries at a broker
    Money traded_fees{};
    Money commission_min{};  // as the broker has reported it, in the product's currency
    FixedCosts costs{};      // as the treasury knew them at the last withdrawal or resize
  };

  // The last trigger of a protective stop.
  struct Stopped {
    IdempotencyKey key{};
    Direction direction{};
    Price level{};
    Time at{};
    OperatorId by{};
  };

  struct Stop {
    std::optional<StopTerms> offered{};  // for the signal that follows
    std::optional<StopTerms> terms{};    // of its latest entry. The netting book has the level in force
    bool unreported = false;
    std::uint64_t reports = 0;
    std::optional<Time> signalled_at{};  // when the source decided its latest entry signal
    Price rolled_from{};                 // the last price of the contract that it leaves
    std::optional<Stopped> stopped{};
    std::optional<Time> reopen_until{};  // set if that signal is later than the trigger, but arrived first
  };

  // The part of the state that protective_stop.cpp maintains.
  struct Protection {
    Boxed<Stop> stop{};  // none: its source has never had a stop instruction
  };

  // The part of the state that lost_trades.cpp maintains.
  struct RestoreExit {
    std::optional<Time> restore_exit_at{};  // of an exit while lost trades had no owners; ns 0 until it has a fill
  };

  // Stake has the cash, which may be negative while leveraged, and the position, which is the sum of the lots.
  struct State : Stake, EntryAttempts, EntryCosts, LotCheckpoints, Protection, RestoreExit {
    InvestorId investor;                   // empty: not added yet
    SignalSourceId source;
    ProductId product;
    SubscriptionTerms terms;
    std::uint64_t version = 0;

    Money buffer;                          // its stated share of the investor's buffer
    Lots lots;
    Money realized;                        // before fees; in the product's currency, like `fees`
    Money fees;                            // > 0 is a cost
    std::optional<Ratio> stop_loss_ratio;  // frozen while the position is open
    bool stop_alerted = false;

    Price price;                           // last one seen: a mark, or the price of a fill
    std::string price_source;
    Time price_at;
    Quantity lot;

    std::optional<Heard> heard;
    std::optional<Intent> intent;
    std::uint64_t intents = 0;             // created so far
    std::uint32_t flat_retries = 0;        // of the present flat or reduction, since something was last filled
    std::optional<Withdrawal> withdrawal;
    PermanentDedupeIndex<Money, 1'024> answered;   // ReleaseCapital, by key: its amount
    KeyFingerprints taken;                         // keys of what its investor decided about it
    std::optional<EntryTerms> entry;       // none: openings go to the market
    bool pays_in_kind = false;             // the venue has kept parts of what was bought
    Quantity dust;                         // a position that the venue would not take back; another one is none
    bool rolling = false;                  // a roll closed its position, so the roll's entry signal reopens it
    std::optional<LossLimit> loss_limit;
    std::optional<LossExit> loss_exit;
    bool allows_short = true;              // as the venue declared
    bool allows_credit = true;
    bool investor_insolvent = false;

    Money income;                          // the sum of its cash rows, less what they changed in the lots; < 0 is a cost
    Money foreign_income;                  // the same in `currency`
    Money conversion_fees;                 // in the account's currency
    bool ended = false;                    // its product was settled
    std::vector<LotDelivery> deliveries;   // booked, and handed over in the same step
    std::string currency;                  // of Stake::foreign
    bool currency_differs = false;         // it was moved to a product in another currency, and cannot enter there
    std::optional<Pair> pair;
    bool auto_convert = false;
    bool converts_back = false;            // the foreign cash is to be sold once it is flat
    std::optional<Conversion> conversion;
    std::optional<Slot> slot;
    Stage stage = Stage::none;
  };

  // A stop distance or loss limit that is crossed; while a withdrawal waits for its cash, every price.
  static void watches(const State&, PriceWatch& out);

  static void decide(const State&, const SubscriptionUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const CapitalAllotted&, const Moment&, Out<Events>&);
  static void decide(const State&, const SignalReceived&, const Moment&, Out<Events>&);
  static void decide(const State&, const RiskRejected&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const IntentsReturned&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const ReleaseCapital&, const Moment&, Out<Events>&);
  static void decide(const State&, const WithdrawalRequested&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const DriftResolved&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillCorrected&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const PriceReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const FlattenPositions&, const Moment&, Out<Events>&);
  static void decide(const State&, const CashAttributed&, const Moment&, Out<Events>&) {}  // follow_up passes the cash on
  static void decide(const State&, const PositionsConverted&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotsReceived&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotsReplayed&, const Moment&, Out<Events>&);
  static void decide(const State&, const PositionsSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorClosingStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const MarginUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const ConvertCash&, const Moment&, Out<Events>&);
  static void decide(const State&, const SlotAssigned&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntriesDue&, const Moment&, Out<Events>&);
  static void decide(const State&, const EnterLate&, const Moment&, Out<Events>&);
  static void decide(const State&, const LateEntryGranted&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntriesCancelled&, const Moment&, Out<Events>&);
  static void decide(const State&, const StopLevelSet&, const Moment&, Out<Events>&) {}  // follow_up reports it to the book
  static void decide(const State&, const StopTriggered&, const Moment&, Out<Events>&);
  static void decide(const State&, const WithdrawalCancelled&, const Moment&, Out<Events>&);
  static void decide(const State&, const ClosedMarketsNoted&, const Moment&, Out<Events>&);
  static void decide(const State&, const ResizeRequested&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const ResizeDue&, const Moment&, Out<Events>&) {}  // follow_up makes the attempt
  static void decide(const State&, const LostEntryMatched&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotMoveProposed&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotsMoved&, Row, const Moment&, Out<Events>&);
  static void follow_up(const State&, const Moment&, Out<Events>&);

  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const CapitalAllotted&);
  static void evolve(State&, const BufferAdjusted&, Row);
  static void evolve(State&, const SignalReceived&);
  static void evolve(State&, const FillSplit&, Row);
  static void evolve(State&, const InternalNettingSettled&, Row);
  static void evolve(State&, const WithdrawalRequested&, Row);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const FillCorrected&, Row);
  static void evolve(State&, const PriceReached&);
  static void evolve(State&, const FlattenPositions&);
  static void evolve(State&, const IntentsReturned&, Row);
  static void evolve(State&, const VenuePermissionsApplied&);
  static void evolve(State&, const ShortfallUpdated&);
  static void evolve(State&, const ProductTermsApplied&, Row);
  static void evolve(State&, const CashAttributed&, Row);
  static void evolve(State&, const PositionsConverted&, Row);
  static void evolve(State&, const PositionsSettled&, Row);
  static void evolve(State&, const LotsReceived&);
  static void evolve(State&, const InvestorClosingStarted&);
  static void evolve(State&, const MarginUpdated&);
  static void evolve(State&, const ConvertCash&);
  static void evolve(State&, const SlotAssigned&);
  static void evolve(State&, const EntriesDue&);
  static void evolve(State&, const EntriesCancelled&);
  static void evolve(State&, const LateEntryGranted&);
  static void evolve(State&, const QuoteApplied&);
  static void evolve(State&, const StopLevelSet&);
  static void evolve(State&, const StopTriggered&);
  static void evolve(State&, const WithdrawalCancelled&);
  static void evolve(State&, const ResizeRequested&, Row);
  static void evolve(State&, const ResizeDue&);
  static void evolve(State&, const LostEntryMatched&);
  static void evolve(State&, const LotMoveProposed&, Row);
  static void evolve(State&, const LotsMoved&, Row);

  static void evolve(State&, const IntentCreated&);
  static void evolve(State&, const IntentReleased&);
  static void evolve(State&, const IntentCancelRequested&);
  static void evolve(State&, const SignalForcedFlatHandled&) {}
  static void evolve(State&, const CapitalReleased&);
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const AlertTriggered&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const LossLimitReached&);
  static void evolve(State&, const LossLimitClosed&);
  static void evolve(State&, const SubscriptionExited&);
  static void evolve(State&, const LotsTransferred&);
  static void evolve(State&, const LotsRestated&);
  static void evolve(State&, const SlotUpdated&);
  static void evolve(State&, const EntryDeferred&);
  static void evolve(State&, const EntryExpired&);
  static void evolve(State&, const MissedEntryAccepted&);
  static void evolve(State&, const LateEntryRequested&);
  static void evolve(State&, const PositionProtected&);
  static void evolve(State&, const PayoutHeld&);
  static void evolve(State&, const ResizeDeferred&);
  static void evolve(State&, const ResizeEnded&);
  static void evolve(State&, const LotMoveAccepted&) {}
  static void evolve(State& state, const PendingEntryCancelled&) { state.cancelled.clear(); }

  static State shown(State state);   // for people: as it is, without each old key
};
BOOST_DESCRIBE_STRUCT(Subscription::Heard, (),
                      (key, direction, stop_loss_ratio, price, price_source, price_at, at, by_operator, while_inactive,
                       expires_at, arrived_expired, split_size, has_window, renewed, is_final, uncapped_size, funded_size,
                       awaited_open, at_market, rolls))
BOOST_DESCRIBE_STRUCT(Subscription::PendingEntry, (), (obstacle, target, retry_at))
BOOST_DESCRIBE_STRUCT(Subscription::MissedEntry, (), (rule, reason, intent))
BOOST_DESCRIBE_STRUCT(Subscription::Intent, (),
                      (number, reason, close, open, filled, released, stop_loss_ratio, cancelling, newer_signal, new_shares,
                       old_shares, withdrawn, paused, resized))
BOOST_DESCRIBE_STRUCT(Subscription::Withdrawal, (),
                      (key, asked, released, minimum_unit, rounds, conversions, awaits_open, waits, keeps_entry, lots_min, cost_rate,
                       fees_before, position_before))
BOOST_DESCRIBE_STRUCT(Subscription::Pair, (), (product, lot))
BOOST_DESCRIBE_STRUCT(Subscription::Conversion, (), (number, open))
BOOST_DESCRIBE_STRUCT(Subscription::Slot, (), (group, status, number, granted, minimum_unit))
BOOST_DESCRIBE_ENUM(Subscription::Stage, none, due, converted)
BOOST_DESCRIBE_STRUCT(Subscription::LossExit, (), (key, minimum_unit, closes_investor, by))
BOOST_DESCRIBE_STRUCT(Subscription::EntryAttempts, (),
                      (pending, failures, deferrals, rolled_expiry, missed, cancelled, rejection, entry_size, entry_accepted,
                       size_before_exit, exit_delayed, resize, uncovered, rolled_short))
BOOST_DESCRIBE_ENUM(Subscription::ResizePhase, waiting, due, attempted, ended)
BOOST_DESCRIBE_STRUCT(Subscription::Resize, (),
                      (kind, phase, number, key, by, at, intents_before, capital, surplus, minimum_unit, size, obstacle, waits,
                       refusals, converted, buys_afterwards))
BOOST_DESCRIBE_STRUCT(Subscription::EntryCosts, (), (quote, quoted_at, tick, traded_notional, traded_fees, commission_min, costs))
BOOST_DESCRIBE_STRUCT(Subscription::Stopped, (), (key, direction, level, at, by))
BOOST_DESCRIBE_STRUCT(Subscription::Stop, (), (offered, terms, unreported, reports, signalled_at, rolled_from, stopped, reopen_until))
BOOST_DESCRIBE_STRUCT(Subscription::Protection, (), (stop))
BOOST_DESCRIBE_STRUCT(Subscription::RestoreExit, (), (restore_exit_at))
// The macro takes no more fields than these.
BOOST_DESCRIBE_STRUCT(Subscription::State,
                      (Subscription::EntryAttempts, Subscription::EntryCosts, LotCheckpoints, Subscription::Protection,
                       Subscription::RestoreExit),
                      (investor, source, product, terms, version, cash, buffer, position, lots, realized, fees, stop_loss_ratio,
                       stop_alerted, price, price_source, price_at, lot, multiplier, heard, intent, intents, flat_retries,
                       withdrawal, answered, taken, entry, pays_in_kind, dust, rolling, loss_limit, loss_exit, allows_short,
                       allows_credit, investor_insolvent, receivable, payable, foreign, margin, contract, income, foreign_income,
                       conversion_fees, ended, deliveries, currency, currency_differs, pair, auto_convert, converts_back, conversion,
                       slot, stage))

// Its equity (capital.hpp) and its share of the buffer, in the account's currency.
Money virtual_capital(const Subscription::State& state, Price mark);

// What of its cash ReleaseCapital could have now, at the last price seen. What works counts as held already.
Money free_cash(const Subscription::State& state);

// What its intent has neither traded nor given back; zero where nothing works.
Quantity outstanding(const Subscription::State& state);

// The position, or zero where what there is of it is dust.
Quantity held(const Subscription::State& state);

// Whether it holds a part of its latest entry, and lacks at least one lot.
bool is_incomplete_entry(const Subscription::State& state);
// The same, if it holds less than 90 % of the entry.
bool is_partial_entry(const Subscription::State& state);

// Whether a purchase with new money, or a sale for a rebalance, is still to come or under way.
inline bool is_resizing(const Subscription::State& state) {
  return state.resize && state.resize->phase != Subscription::ResizePhase::ended;
}
// The rule by which the last of those was refused; empty if it was not, or the position has traded since.
inline RuleId resize_refusal(const Subscription::State& state) {
  return state.resize && !is_resizing(state) ? state.resize->obstacle : RuleId{};
}

// The entry of its reversal has ended unfilled, and the exit is still unfinished.
bool has_missed_reversal(const Subscription::State& state);

// Told to be flat by the latest signal it heard, or by an operator since.
bool held_flat(const Subscription::State& state);

// Holds what its latest signal does not want: a position against it, or any where it is held flat.
bool unwanted(const Subscription::State& state);

// The loss at which the open position reaches its stop distance. None if it has no stop ratio, or has a protective stop.
std::optional<Money> loss_at_stop_distance(const Subscription::State& state);

}  // namespace tally
