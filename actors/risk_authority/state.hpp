// What the risk authority of one account remembers. Bounded by the account's products, their signal sources and the
// batches that are under way; nothing grows with the history.
#pragma once

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>
#include <map>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/rules/price_watch.hpp"
#include "messages/market.hpp"
#include "messages/orders.hpp"

namespace tally {

// What one approved batch may still trade. After the order is commanded it is the order's leaves, so that the sum of
// |buy - sell| over all reservations is the sum of the leaves of approved orders that are not done.
//
// What of it is for whom: `sources` holds at least what each can still get on each side, and exactly that for a source that
// stands on one side of the batch. It outlives the order by the fills that the book has not divided yet.
struct Reservation {
  BatchId batch;
  Quantity buy;             // by side, crosses included until they are settled
  Quantity sell;
  bool opens = false;       // holds approved openings: takes a slot of the trade picker, expires
  bool commanded = false;   // an order exists: from here on only its end releases this
  Time expires_at{};        // of an opening that was never commanded; ns 0: never
  Quantity undivided{};     // signed: filled, and not divided over the sources yet
  bool attributed = false;  // `sources` is known; else it counts as everybody's
  std::vector<SourceApproval> sources{};

  bool done() const { return buy == Quantity{} && sell == Quantity{}; }
  bool over() const { return done() && undivided == Quantity{}; }
};
BOOST_DESCRIBE_STRUCT(Reservation, (), (batch, buy, sell, opens, commanded, expires_at, undivided, attributed, sources))

struct ProductRisk {
  Quantity position;                 // of the account, from confirmed fills
  Quantity drift;                    // what the provider holds beside it and nobody owns yet
  Price mark;                        // the newest known; its first fill's price where no mark was seen; zero: none
  Time mark_at;                      // ns 0: no mark was ever captured
  Multiplier multiplier;
  boost::container::flat_map<SignalSourceId, Quantity> sources;    // net position per source, zeros left out
  boost::container::flat_map<SubscriptionId, Quantity> assigned;   // drift given to one whose source is not yet known
  std::vector<Reservation> reservations;                           // at most one a batch kind, so very few
  std::uint64_t judged_shared = 0;                                 // highest batch number with a verdict, by kind
  std::uint64_t judged_withdrawal = 0;
  Quantity least;                    // the venue takes no smaller order, and none worth less: what is held of less is dust
  Money least_worth;
  std::string currency{};                            // of its prices; empty: the account's
  Price rate{};                                      // a copy of that currency's, so that a product can be valued alone
  std::string base_currency{};                       // of a currency pair, whose position counts as cash in this currency
  std::optional<ContractTerms> contract{};
  MarketClosure closure{};

  bool is_pair() const { return !base_currency.empty(); }
  bool is_position(Quantity quantity) const {
    if (quantity == Quantity{} || abs(quantity) < least) return false;
    return least_worth == Money{} || mark == Price{} || abs(notional(mark, quantity, multiplier)) >= least_worth;
  }
};
BOOST_DESCRIBE_STRUCT(ProductRisk, (),
                      (position, drift, mark, mark_at, multiplier, sources, assigned, reservations, judged_shared,
                       judged_withdrawal, least, least_worth, currency, rate, base_currency, contract, closure))

// The account's cash in a foreign currency, including receivables and payables.
struct CurrencyRisk {
  Money cash;
  Price rate;  // zero: none is known
  Time rate_at;
};
BOOST_DESCRIBE_STRUCT(CurrencyRisk, (), (cash, rate, rate_at))

// Sums over the products, kept up with every change so that a decision does not walk them.
struct AccountTotals {
  Money marked;              // position x mark x multiplier, signed
  Money exposed;             // the largest |position| that pending orders can lead to, x mark x multiplier
  std::int64_t open = 0;     // products with a position of the account or of any source
  std::int64_t pending = 0;  // products that are not open and have an approved opening under way
};
BOOST_DESCRIBE_STRUCT(AccountTotals, (), (marked, exposed, open, pending))

// The same of one signal source, over all products: its own net position in each, and what approved batches can still
// bring it. Kept only while asks_by_source().
struct SourceTotals {
  Money exposed;
  std::int64_t open = 0;
  std::int64_t pending = 0;
};
BOOST_DESCRIBE_STRUCT(SourceTotals, (), (exposed, open, pending))

struct Halt {
  IdempotencyKey key;
  OperatorId by;             // empty: the authority itself
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(Halt, (), (key, by, reason))

// A subscription, by whom a halt may name.
struct Subscriber {
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
};
BOOST_DESCRIBE_STRUCT(Subscriber, (), (investor, source, product))

// A product whose entries may be pending (pending_entries.hpp).
struct RetriedProduct {
  Time until;
  bool awaits_reconciliation = false;
  bool awaits_price = false;
  bool awaits_pause_end = false;
  bool awaits_approval = false;  // a dry run has refused a resize
};
BOOST_DESCRIBE_STRUCT(RetriedProduct, (), (until, awaits_reconciliation, awaits_price, awaits_pause_end, awaits_approval))

// A position at the start of the current day, and the price at which that day's first equity counts it.
struct OvernightPosition {
  Quantity position;
  Price mark;
  Time mark_at;
};
BOOST_DESCRIBE_STRUCT(OvernightPosition, (), (position, mark, mark_at))

// A day that has ended, but whose last prices may still arrive (trading_day.hpp).
struct PreviousDay {
  std::int64_t day = 0;
  Money loss{};
  std::optional<Money> loss_max{};  // none: there was no limit, or its breach has halted the account already
  boost::container::flat_map<ProductId, OvernightPosition> positions{};
};
BOOST_DESCRIBE_STRUCT(PreviousDay, (), (day, loss, loss_max, positions))

enum class EquityCause : std::uint8_t { flow, cash_fact, position_fact, drift };
BOOST_DESCRIBE_ENUM(EquityCause, flow, cash_fact, position_fact, drift)

// The account just before a booking that may be reversed later (equity_checkpoints.hpp).
struct EquityCheckpoint {
  EquityCause cause = EquityCause::flow;
  std::uint64_t number = 0;  // of the fact or the drift, or the time of the flow
  std::int64_t day = 0;
  Money equity{};
  Money peak{};
  Money amount{};  // the sum booked for a flow or a cash fact, in its currency
};
BOOST_DESCRIBE_STRUCT(EquityCheckpoint, (), (cause, number, day, equity, peak, amount))

// A price that may be wrong, or in new shares (price_jumps.hpp).
struct UnconfirmedJump {
  Price from{};  // the last price that counts
  Time from_at{};
  Price to{};
  Time at{};
  bool price_agrees = false;
  bool split_ruled_out = false;
  std::optional<Time> reported_at{};
  Time check_at{};  // when the newest price is recorded next
  bool broker_queried = false;  // a reconciliation has begun since the jump
  bool broker_is_flat = false;  // longs and shorts cancel out, so only an operator can rule out a split
};
BOOST_DESCRIBE_STRUCT(UnconfirmedJump, (), (from, from_at, to, at, price_agrees, split_ruled_out, reported_at, check_at, broker_queried, broker_is_flat))

// What is needed to follow a check or a correction of the live clock (trading_day.hpp).
struct RiskClock {
  bool checking = false;
  boost::container::flat_map<std::int64_t, Money> losses{};  // of the last days that ended with a gain or a loss
  std::optional<std::int64_t> left_day{};                    // the day from which the time was set back, until it is verified
  Money reopened_loss{};                                     // which that added to the current day's
};
BOOST_DESCRIBE_STRUCT(RiskClock, (), (checking, losses, left_day, reopened_loss))

// The reconciliation breaks with which the account was trading when it stopped.
struct KnownBreaks {
  Money cash{};                                      // missing, or still in transit
  boost::container::flat_set<ProductId> products{};  // with a position drift
};
BOOST_DESCRIBE_STRUCT(KnownBreaks, (), (cash, products))

// The state that distinguishes known breaks from new ones after a start (arming.hpp).
struct RiskBreaks {
  std::uint64_t generation = 0;  // of the journal
  Money missing_cash{};          // as in the last CashCheck
  Money awaited_cash{};          // the rest of the last deficit: deposits in transit, or the cost of an unassigned trade
  std::optional<KnownBreaks> known{};  // only while entries wait. None: they need a clean reconciliation
  bool restoring = false;              // then only RestoreEnded allows entries
};
BOOST_DESCRIBE_STRUCT(RiskBreaks, (), (generation, missing_cash, awaited_cash, known, restoring))

struct PriceSettings {
  bool live = false;  // the account runs on the live clock
  Ratio jump_factor = default_price_jump_factor;
  RiskClock clock{};
  bool has_stops = false;  // then a jump also matters if only the sources have positions
  RiskBreaks breaks{};     // here because RiskState has no room
};
BOOST_DESCRIBE_STRUCT(PriceSettings, (), (live, jump_factor, clock, has_stops, breaks))

// Boost.Describe takes at most 52 members, so further ones must be grouped.
struct RiskState {
  RiskLimits limits;
  std::uint64_t limits_version = 0;  // 0: never set
  IdempotencyKey limits_key;         // of the last change
  PickerKey picker_key = PickerKey::account;
  bool budgets_on = false;
  boost::container::flat_map<SignalSourceId, Ratio> budgets;   // shares of gross_notional_max

  bool armed = false;                // a reconciliation has allowed entries since the last start (arming.hpp)
  boost::container::flat_map<RuleId, Halt> halts;  // by what halted; openings stop while any stands
  std::uint64_t halt_count = 0;
  std::uint64_t rearm_count = 0;     // RearmRequested::request of the last one
  bool rearm_pending = false;
  IdempotencyKey rearm_key;          // of the last request or confirmation
  TradingScope rearm_scope;          // of the last request
  KeyFingerprints keys;                      // under which limits, budgets and halts were changed: none does it again
  std::map<TradingScope, Halt> scoped_halts;                // operators' halts of less than the account
  boost::container::flat_set<SignalSourceId> switched_off;  // strategies
  SignalSourceId back_on;            // the one that the last switch ended the time off of; empty: it ended none
  std::map<SubscriptionId, Subscriber> subscribers;

  Money cash;                        // of the account: what came in, went out, was paid and received
  Money peak;                        // highest equity; money moved in or out scales it
  std::int64_t day = 0;              // UTC days since 1970
  Money day_start;                   // equity when the day began; money moved in or out shifts it
  Time seen_at;                      // latest moment known to the folds
  std::uint16_t rules = 1;           // of the last start: how old events are folded (messages/formats.hpp)
  Money idle;                        // of the cash: what investors have given to no subscription
  Time marked_at;                    // of the newest mark
  Time day_at;                       // when the day's first equity is taken next; ns 0: not set
  boost::container::flat_map<RuleId, std::int64_t> violated;   // the day on which a limit was last said to be passed by itself

  boost::container::flat_map<ProductId, ProductRisk> products;
  AccountTotals totals;
  boost::container::flat_map<SignalSourceId, SourceTotals> sources;   // zeros left out
  SourceTotals unattributed;         // approvals from before a rule asked by source: each source's, until they are over
  Time sweep_at;                     // when expired reservations are looked for next; ns 0: not set

  std::vector<Time> rejections;      // the newest reject_alert_count of them, ascending
  Time reject_alert_at;              // of the last REJECT_RATE alert; ns 0: none
  bool flatten_is_retry = false;     // the last FlattenPositions repeated an earlier key

  boost::container::flat_map<std::string, CurrencyRisk> currencies;
  Money foreign_value;               // of their cash, in the account's currency
  std::int64_t rate_age_ms_max = default_rate_age_ms_max;
  std::vector<RecentSplit> splits;   // at most one per product
  std::uint64_t conversions = 0;     // how often positions changed without a trade

  boost::container::flat_map<ProductId, RetriedProduct> retried{};
  std::uint64_t unblocked = 0;       // the number of the last EntriesUnblocked
  std::map<InvestorId, IdempotencyKey> withdrawing{};  // immediate withdrawals that the treasury has not accepted yet
  std::optional<PreviousDay> previous_day{};           // only on the live clock
  std::vector<EquityCheckpoint> checkpoints{};         // oldest first

  EquityLimits equity_limits{};
  Money withdrawn_loss{};       // the part of today's loss that belongs to money that was withdrawn since
  std::optional<Halt> pause{};  // a daily-loss halt that ends with `day`. It needs no operator, so it is not among `halts`
  bool rearm_resets_peak = false;
  PriceSettings prices{};
  boost::container::flat_map<ProductId, UnconfirmedJump> jumps{};
};
BOOST_DESCRIBE_STRUCT(RiskState, (),
                      (limits, limits_version, limits_key, picker_key, budgets_on, budgets, armed, halts, halt_count, rearm_count,
                       rearm_pending, rearm_key, rearm_scope, keys, scoped_halts, switched_off, back_on, subscribers, cash, peak, day, day_start,
                       seen_at, rules, idle, marked_at, day_at, violated, products, totals, sources, unattributed, sweep_at,
                       rejections, reject_alert_at, flatten_is_retry, currencies, foreign_value, rate_age_ms_max, splits,
                       conversions, retried, unblocked, withdrawing, previous_day, checkpoints, equity_limits, withdrawn_loss,
                       pause, rearm_resets_peak, prices, jumps))

// Whether a rule asks by source, or may soon: budgets that are not on yet are watched already.
inline bool asks_by_source(const RiskState& state) {
  return state.budgets_on || !state.budgets.empty() || state.picker_key == PickerKey::account_and_source;
}

}  // namespace tally
