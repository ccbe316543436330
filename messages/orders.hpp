// The Execution layer: one net order's life, what the venue said of it, and the comparison with the venue's records.
#pragma once

#include "messages/order_cause.hpp"
#include "messages/boxed.hpp"
#include "messages/cash_range.hpp"
#include "messages/risk.hpp"

namespace tally {

// The book asks the session for one net order.
struct NetOrderRequested {
  static constexpr About about{110, 2, Layer::execution, "order.request", "batch", 4, Speaker::shard, 4, {{{1, 4}}}};
  BatchId batch;
  Side side = Side::buy;
  Quantity quantity;     // > 0, whole lots
  std::uint32_t attempt = 1;
  OrderType type = OrderType::market;
  Price limit{};
  Price stop{};
  TimeInForce time_in_force = TimeInForce::until_cancelled;
};
BOOST_DESCRIBE_STRUCT(NetOrderRequested, (), (batch, side, quantity, attempt, type, limit, stop, time_in_force))

// The permission to send and, until something answers, the sending state. Committed before anything leaves.
struct OrderCommanded {
  static constexpr About about{111, 2, Layer::execution, "order.command", "order", 8, Speaker::shard, 4, {{{1, 8}}}};
  ClientOrderId order;
  BatchId batch;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Quantity quantity;     // > 0
  Price limit;           // for limit orders
  Time commanded_at;
  AccountId account;     // whose order; positions at a venue are per account
  Price stop{};          // for stop orders
  TimeInForce time_in_force = TimeInForce::until_cancelled;
};
BOOST_DESCRIBE_STRUCT(OrderCommanded, (),
                      (order, batch, side, type, quantity, limit, commanded_at, account, stop, time_in_force))

struct CancelRequested {
  static constexpr About about{112, 1, Layer::execution, "order.request", "batch"};
  BatchId batch;
};
BOOST_DESCRIBE_STRUCT(CancelRequested, (), (batch))

struct OrderCancelCommanded {
  static constexpr About about{113, 1, Layer::execution, "order.command", "order"};
  ClientOrderId order;
  ProductId product;
  AccountId account;
  Time commanded_at{};
};
BOOST_DESCRIBE_STRUCT(OrderCancelCommanded, (), (order, product, account, commanded_at))

// The book wants other terms for the order of a batch that works, e.g. to let a limit go. Its id and its quantity stay, and so does
// what it has traded.
struct OrderChangeRequested {
  static constexpr About about{114, 1, Layer::execution, "order.request", "batch", all_fields, Speaker::shard, 4};
  BatchId batch;
  OrderType type = OrderType::market;
  Price limit;
};
BOOST_DESCRIBE_STRUCT(OrderChangeRequested, (), (batch, type, limit))

// One step where the venue can; else its adapter cancels the order and places what that left, under the same name here.
struct OrderChangeCommanded {
  static constexpr About about{118, 1, Layer::execution, "order.command", "order number", all_fields, Speaker::shard, 4};
  ClientOrderId order;
  std::uint32_t number = 1;    // the n-th change of this order
  ProductId product;
  AccountId account;
  Side side = Side::buy;
  Quantity quantity;           // of the whole order, as it was commanded
  OrderType type = OrderType::market;
  Price limit;
  Time commanded_at;
};
BOOST_DESCRIBE_STRUCT(OrderChangeCommanded, (),
                      (order, number, product, account, side, quantity, type, limit, commanded_at))

// ---- what the venue port reports (inputs) ----
enum class SendOutcome : std::uint8_t { sent, refused_locally, ambiguous };
BOOST_DESCRIBE_ENUM(SendOutcome, sent, refused_locally, ambiguous)

// How an attempt to send ended. `ambiguous` (timeout, disconnect) keeps the order Unknown until the venue was asked.
struct OrderSendReported {
  static constexpr About about{115, 1, Layer::command, "order.report", "order outcome", all_fields, Speaker::venue};
  ClientOrderId order;
  SendOutcome outcome = SendOutcome::sent;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(OrderSendReported, (), (order, outcome, text))

// The names are FIX's ExecType; the states of the order follow the cumulative quantity.
enum class ExecutionType : std::uint8_t { accepted, rejected, trade, canceled, expired, cancel_rejected, status };
BOOST_DESCRIBE_ENUM(ExecutionType, accepted, rejected, trade, canceled, expired, cancel_rejected, status)

// One execution report of a venue.
struct ExecutionReported {
  static constexpr About about{116, 1, Layer::command, "order.report", "order execution", all_fields, Speaker::venue};
  ClientOrderId order;
  VenueOrderId venue_order;
  ExecutionId execution;        // the dedupe key of a trade, for ever
  ExecutionType type = ExecutionType::accepted;
  ProductId product;
  Side side = Side::buy;
  Quantity last_quantity;       // of this trade
  Price last_price;
  Money fee;                    // > 0 is a cost
  Quantity cumulative_quantity;
  Quantity leaves_quantity;
  std::string text;             // the venue's words
  Time at;                      // the venue's clock
  AccountId account;            // whose order; the report goes to that account's shard
};
BOOST_DESCRIBE_STRUCT(ExecutionReported, (),
                      (order, venue_order, execution, type, product, side, last_quantity, last_price, fee, cumulative_quantity,
                       leaves_quantity, text, at, account))

// A trade of which the venue kept a part as its fee, or took the fee in an asset that is neither the product's nor the account's
// currency. `trade` says all else, and has the fee in the account's currency where there is one.
struct TradeReported {
  static constexpr About about{119, 2, Layer::command, "order.report", "execution", 5, Speaker::venue, 6, {{{4, 5}}}};
  ExecutionId execution;     // the trade's
  ExecutionReported trade;
  Quantity kept;             // >= 0, of the product: after a buy the account holds so much less than was traded
  std::string fee_asset;     // another asset, e.g. "BNB"; empty: none
  Money fee_amount;          // > 0 is a cost, in fee_asset
  ProductId fee_product{};   // the account's product whose unit is `fee_asset`; empty: none
};
BOOST_DESCRIBE_STRUCT(TradeReported, (), (execution, trade, kept, fee_asset, fee_amount, fee_product))

// The venue takes a trade back (a bust), or corrects its price. The account's node makes CorrectFill of it.
struct TradeRevisionReported {
  static constexpr About about{128, 1, Layer::command, "order.report", "order revision", all_fields, Speaker::venue, 4};
  ClientOrderId order;
  ExecutionId execution;       // of the trade
  ExecutionId revision;        // the venue's id of this word: the dedupe key
  std::optional<Price> price;  // the right one; none: the trade never was
  std::string text;
  Time at;
  AccountId account;
};
BOOST_DESCRIBE_STRUCT(TradeRevisionReported, (), (order, execution, revision, price, text, at, account))

struct OrderChangeReported {
  static constexpr About about{129, 1, Layer::command, "order.report", "order number", all_fields, Speaker::venue, 4};
  ClientOrderId order;
  std::uint32_t number = 1;    // of the change
  bool changed = false;        // false: it works on as it was
  std::string text;
  Time at;
  AccountId account;
};
BOOST_DESCRIBE_STRUCT(OrderChangeReported, (), (order, number, changed, text, at, account))

// What a venue says of a product: at the start, daily, and when it changes. What an order must keep to, zero being no bound.
struct InstrumentReported {
  static constexpr About about{138, 3, Layer::command, "system.product", "product at", 10, Speaker::venue, 8, {{{4, 10}, {8, 11}}}};
  ProductId product;
  AccountId account;
  Quantity lot;
  Price tick;
  Quantity quantity_min;
  Quantity quantity_max;       // of a market order where that is less
  Money notional_min;
  bool trades = true;          // false: it takes no orders now
  std::string status;          // the venue's word, e.g. "BREAK", "closed until 14:30"
  Time at;
  Money notional_max{};        // of a market order
  Quantity stop_lot{};         // the unit of a stop order's quantity; 0: the product's lot
  bool stop_blocks_opposite = false;  // the broker rejects an order against a resting stop, and a stop against an open order
};
BOOST_DESCRIBE_STRUCT(InstrumentReported, (),
                      (product, account, lot, tick, quantity_min, quantity_max, notional_min, trades, status, at, notional_max,
                       stop_lot, stop_blocks_opposite))

// What happened at the provider without being an execution of an order: a liquidation, a fee in another currency, a transfer. It
// is never refused: what nobody here asked for is the account's drift until somebody owns it.
struct VenueFactReported {
  static constexpr About about{117, 1, Layer::command, "order.report", "execution", all_fields, Speaker::venue, 3};
  ExecutionId execution;     // the provider's id of it: the dedupe key, for ever
  AccountId account;
  ProductId product;         // empty where it is about money alone
  Quantity quantity;         // signed change of the position
  Price price;
  Money amount;              // change of the cash beside it, fees below zero
  std::string currency;      // of the amount; empty: the account's
  std::string cause;         // the provider's word, e.g. "liquidation"
  Time at;
};
BOOST_DESCRIBE_STRUCT(VenueFactReported, (),
                      (execution, account, product, quantity, price, amount, currency, cause, at))

// ---- what the session concluded (events) ----
struct OrderSubmitted {
  static constexpr About about{120, 1, Layer::execution, "order.submitted", "order"};
  ClientOrderId order;
  BatchId batch;
};
BOOST_DESCRIBE_STRUCT(OrderSubmitted, (), (order, batch))

struct OrderAccepted {
  static constexpr About about{121, 1, Layer::execution, "order.accepted", "order"};
  ClientOrderId order;
  BatchId batch;
  VenueOrderId venue_order;
};
BOOST_DESCRIBE_STRUCT(OrderAccepted, (), (order, batch, venue_order))

// The venue's word, or proof that the order never left.
struct OrderRejected {
  static constexpr About about{122, 2, Layer::execution, "order.rejected", "order", 5, Speaker::shard, 8, {{{1, 5}}}};
  ClientOrderId order;
  BatchId batch;
  Quantity unfilled;     // > 0
  RuleId rule;
  std::string reason;
  OrderCause cause{};
};
BOOST_DESCRIBE_STRUCT(OrderRejected, (), (order, batch, unfilled, rule, reason, cause))

struct OrderFilled {
  static constexpr About about{123, 3, Layer::execution, "order.fill", "order execution", 10, Speaker::shard, 6,
                               {{{1, 10}, {4, 11}}}};
  ClientOrderId order;
  BatchId batch;
  ExecutionId execution;
  Side side = Side::buy;
  Quantity last_quantity;
  Price last_price;
  Money fee;
  Quantity cumulative_quantity;
  Quantity leaves_quantity;
  Time at;
  Quantity kept{};       // by the venue, of last_quantity: its fee. `fee` has it, too, at last_price
  ProductId fee_product{};  // the asset of `fee_quantity`; empty: it is no product of the account, and that fee is a drift
  Quantity fee_quantity{};  // a fee in a third asset, which `fee` does not include

  // What the account's position changes by.
  Quantity change() const { return (side == Side::buy ? last_quantity : -last_quantity) - kept; }
};
BOOST_DESCRIBE_STRUCT(OrderFilled, (),
                      (order, batch, execution, side, last_quantity, last_price, fee, cumulative_quantity, leaves_quantity, at,
                       kept, fee_product, fee_quantity))

// Closed by the venue with leaves: cancelled or expired.
struct OrderCanceled {
  static constexpr About about{124, 2, Layer::execution, "order.canceled", "order", 6, Speaker::shard, 8, {{{1, 6}}}};
  ClientOrderId order;
  BatchId batch;
  Quantity cumulative_quantity;
  Quantity unfilled;     // >= 0
  bool expired = false;
  std::string reason;
  OrderCause cause{};
};
BOOST_DESCRIBE_STRUCT(OrderCanceled, (), (order, batch, cumulative_quantity, unfilled, expired, reason, cause))

// A sent order that the venue does not know may still be on its way for this long.
inline constexpr std::int64_t order_in_flight_ns = 5 * ns_per_s;

// Nobody knows whether the venue has it. Kept, never resent, until the venue was asked.
struct OrderInDoubt {
  static constexpr About about{125, 1, Layer::execution, "order.unknown", "order"};
  ClientOrderId order;
  BatchId batch;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(OrderInDoubt, (), (order, batch, reason))

// A broker has this long to fill a market order, or to carry out a cancel or a change.
inline constexpr std::int64_t order_stall_ns = 15 * ns_per_s;

// An order is in doubt, or is still open long after it should have ended. Other subscriptions' exits no longer wait for it.
struct OrderStalled {
  static constexpr About about{520, 1, Layer::execution, "order.stalled", "order in_doubt", all_fields, Speaker::shard, 8};
  ClientOrderId order{};
  BatchId batch{};
  bool in_doubt = false;
};
BOOST_DESCRIBE_STRUCT(OrderStalled, (), (order, batch, in_doubt))

// A report that fits no order of ours, or contradicts one. What it says of positions and money stands here, so that it becomes the
// account's drift at once.
struct ReportMismatched {
  static constexpr About about{126, 3, Layer::execution, "order.mismatch", "order execution", 4, Speaker::shard, 4,
                               {{{1, 4}, {3, 9}}}};
  ClientOrderId order;
  ExecutionId execution;
  RuleId rule;           // UNKNOWN_ORDER, OVERFILL, ILLEGAL_TRANSITION, QUANTITY_MISMATCH
  std::string reason;
  ProductId product{};
  Quantity quantity{};   // signed: what of it no book has
  Price price{};
  Money fee{};           // > 0 is a cost
  Time at{};
  std::string currency{};  // of the fee; empty: the account's
};
BOOST_DESCRIBE_STRUCT(ReportMismatched, (), (order, execution, rule, reason, product, quantity, price, fee, at, currency))

// The venue kept the order although we asked to cancel it; it works on.
struct OrderCancelRejected {
  static constexpr About about{127, 1, Layer::execution, "order.cancel_rejected", "order"};
  ClientOrderId order;
  BatchId batch;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(OrderCancelRejected, (), (order, batch, reason))

// The venue took the other terms, or did not: then the order works on as it was.
struct OrderChanged {
  static constexpr About about{139, 1, Layer::execution, "order.changed", "order number", all_fields, Speaker::shard, 4};
  ClientOrderId order;
  BatchId batch;
  std::uint32_t number = 1;
  bool changed = true;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(OrderChanged, (), (order, batch, number, changed, reason))

// ---- reconciliation ----
struct RequestReconciliation {
  static constexpr About about{130, 1, Layer::command, "system.reconciliation", "key", all_fields, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::known};
  IdempotencyKey key;
  std::string cause;     // start, reconnect, operator, schedule
};
BOOST_DESCRIBE_STRUCT(RequestReconciliation, (), (key, cause))

struct VenuePosition {
  ProductId product;
  Quantity quantity;     // signed
};
BOOST_DESCRIBE_STRUCT(VenuePosition, (), (product, quantity))

// An effect: the venue port answers with VenueStateReported of the same request.
struct VenueStateRequested {
  static constexpr About about{131, 3, Layer::execution, "system.reconciliation", "request", 3, Speaker::shard, 6,
                               {{{1, 3}, {2, 4}}}};
  std::uint64_t request = 0;
  std::string cause;
  AccountId account;     // whose executions, orders and positions
  Time executions_from{};  // earlier ones are folded; ns 0: all that the venue keeps
  // All changes of the account's positions by splits, deliveries and settlements so far. A venue whose positions are only the sums
  // of its trades adds them. A venue that reports the broker's own positions ignores them.
  std::vector<VenuePosition> adjustments{};
  // The positions in the books, including open drifts. Sent only to a venue whose reports are `unverified`, which repeats them.
  std::optional<std::vector<VenuePosition>> booked{};
};
BOOST_DESCRIBE_STRUCT(VenueStateRequested, (), (request, cause, account, executions_from, adjustments, booked))

struct VenueBalance {
  std::string currency;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(VenueBalance, (), (currency, amount))

// The price up to which the broker has paid a margined position's P&L into the balance: the last settlement price of a future, or
// the entry price of a perpetual.
struct ReferencePrice {
  ProductId product;
  Price price;
};
BOOST_DESCRIBE_STRUCT(ReferencePrice, (), (product, price))

// Ordinary reasons for which the broker's balances may differ from the books.
struct BalanceNotes {
  Money accrued_fees;            // >= 0, not charged yet. The cash balance may or may not lack them
  std::vector<ProductId> coins;  // the products whose base asset is a coin
  bool operator==(const BalanceNotes&) const = default;
};
BOOST_DESCRIBE_STRUCT(BalanceNotes, (), (accrued_fees, coins))

// The venue's own records: every execution of this account that was asked for (newest last),
// its open orders as `status` reports, and its positions. `complete` is false where the venue could not be asked.
struct VenueStateReported {
  static constexpr About about{132, 4, Layer::command, "system.reconciliation", "request", 8, Speaker::venue, 8,
                               {{{1, 8}, {4, 9}, {6, 12}}}};
  std::uint64_t request = 0;
  bool complete = false;
  std::vector<ExecutionReported> executions;
  std::vector<ExecutionReported> open_orders;
  std::vector<VenuePosition> positions;
  Time at;
  AccountId account;
  Time since{};          // of orders that closed earlier it need not know any more
  std::optional<Money> cash{};  // the account's balance in its own currency, where the venue keeps balances
  std::vector<VenueBalance> foreign_cash{};        // a currency that is not listed is not compared
  std::vector<ReferencePrice> reference_prices{};  // without one for each margined position, its currency is not compared
  bool unverified = false;                         // the broker did not report positions, so `positions` proves nothing
  Boxed<BalanceNotes> notes{};
};
BOOST_DESCRIBE_STRUCT(VenueStateReported, (),
                      (request, complete, executions, open_orders, positions, at, account, since, cash, foreign_cash,
                       reference_prices, unverified, notes))

// The session has folded every execution of that report, so positions may now be compared.
struct VenueStateFolded {
  static constexpr About about{133, 4, Layer::execution, "system.reconciliation", "request", 3, Speaker::shard, 8,
                               {{{1, 3}, {4, 4}, {6, 7}}}};
  std::uint64_t request = 0;
  bool complete = false;
  std::vector<VenuePosition> positions;
  std::optional<Money> cash{};
  std::vector<VenueBalance> foreign_cash{};
  std::vector<ReferencePrice> reference_prices{};
  bool unverified = false;
  Boxed<BalanceNotes> notes{};
};
BOOST_DESCRIBE_STRUCT(VenueStateFolded, (),
                      (request, complete, positions, cash, foreign_cash, reference_prices, unverified, notes))

// The part of a broker's report that the treasury cannot book. It becomes a drift.
struct FactMismatched {
  static constexpr About about{310, 1, Layer::execution, "system.drift", "key at", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  ProductId product;     // empty for the account as a whole
  Quantity quantity;     // the broker's change of the position, less the booked one
  Money amount;          // the broker's change of the cash, less the booked one
  std::string currency;  // of the amount; empty: the account's
  std::string cause;
  Time at;               // the fact's effective time
};
BOOST_DESCRIBE_STRUCT(FactMismatched, (), (key, product, quantity, amount, currency, cause, at))

// The result of the broker self-test's fills in one product. The treasury books `amount` to the first investor.
struct SelftestSettled {
  static constexpr About about{670, 1, Layer::execution, "system.reconciliation", "product at", all_fields, Speaker::shard, 10};
  ProductId product;
  Money amount;  // a cost is negative
  std::string currency;  // empty: the account's
  Quantity dust;  // cannot be sold, and stays outside the books. `amount` includes its cost
  Quantity unclosed;  // becomes a position drift. `amount` excludes its value
  Time at;
};
BOOST_DESCRIBE_STRUCT(SelftestSettled, (), (product, amount, currency, dust, unclosed, at))

// position: ours against the venue's. target_residual: wanted against confirmed, after an order closed short of it. cash: money that
// the provider moved and nobody here owns.
enum class DriftKind : std::uint8_t { position, target_residual, cash };
BOOST_DESCRIBE_ENUM(DriftKind, position, target_residual, cash)

// The broker's reports behind a drift. A drift that changes is replaced by a new one, which continues its origin.
struct DriftOrigin {
  std::uint64_t replaces = 0;  // the drift that this one continues; 0: none
  Time first_at;               // effective time of the oldest fact: the broker's timestamp, or else when it was found
  Time last_at;                // the same of the newest fact
  ExecutionId trade;           // set if the newest fact is the fee of this trade
  // In the account's currency. Of a position drift: the cash that its trades moved. Of a cost in another currency: a pessimistic
  // estimate. None: unknown.
  std::optional<Money> cash;
  Money unexplained;           // of a cash drift: the part that only the broker's balance shows
  bool operator==(const DriftOrigin&) const = default;
};
BOOST_DESCRIBE_STRUCT(DriftOrigin, (), (replaces, first_at, last_at, trade, cash, unexplained))

struct DriftDetected {
  static constexpr About about{134, 3, Layer::execution, "system.drift", "drift", 8, Speaker::shard, 6, {{{1, 8}, {3, 11}}}};
  std::uint64_t drift = 0;
  DriftKind kind = DriftKind::position;
  ProductId product;
  Quantity expected;     // ours, or the target
  Quantity reported;     // the venue's
  Quantity difference;   // position: reported - expected; target_residual: expected - reported
  std::string playbook;  // the runbook step for the operator
  Time at;
  Money amount{};        // of cash drifts: what the provider added (> 0) or took
  std::string currency{};
  std::string cause{};   // what brought it, in the provider's words or ours
  std::optional<DriftOrigin> origin{};  // from rules 6 on, of position and cash drifts
};
BOOST_DESCRIBE_STRUCT(DriftDetected, (),
                      (drift, kind, product, expected, reported, difference, playbook, at, amount, currency, cause, origin))

// What one subscription takes of a drift.
struct DriftShare {
  SubscriptionId subscription;
  std::optional<Quantity> quantity;   // of a position drift, signed
  std::optional<Money> amount;        // of a cash drift, in its currency
};
BOOST_DESCRIBE_STRUCT(DriftShare, (), (subscription, quantity, amount))

// Who shares a drift pro rata. all_holders: longs and shorts, with opposite signs, as for a dividend or funding. net_side: only
// the side that the account holds, as for a tax, a fee or a liquidation.
enum class ProRataBasis : std::uint8_t { all_holders, net_side };
BOOST_DESCRIBE_ENUM(ProRataBasis, all_holders, net_side)

// An operator gives a drift to who has to carry it, a position at a price, or sets a residual aside.
struct ResolveDrift {
  static constexpr About about{135, 4, Layer::command, "system.drift", "key", 4, Speaker::person, 6, {{{1, 6}, {3, 7}, {5, 9}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t drift = 0;
  std::string reason;
  std::optional<SubscriptionId> subscription;  // who takes the quantity; none: nobody (only for target_residual)
  std::optional<Price> price;
  std::optional<InvestorId> investor{};        // who takes a cash drift
  std::vector<DriftShare> shares{};            // where several take it: together the whole drift
  bool pro_rata = false;                       // by what each held at the time: the node writes the shares
  std::optional<ProRataBasis> among{};         // none: chosen by the drift's cause
};
BOOST_DESCRIBE_STRUCT(ResolveDrift, (), (key, by, drift, reason, subscription, price, investor, shares, pro_rata, among))

// superseded: a later comparison or order says otherwise; a new drift stands for what is left.
enum class DriftResolution : std::uint8_t { explained_by_fills, assigned, acknowledged, superseded };
BOOST_DESCRIBE_ENUM(DriftResolution, explained_by_fills, assigned, acknowledged, superseded)

struct DriftResolved {
  static constexpr About about{136, 6, Layer::ledger, "system.drift", "drift", 10, Speaker::shard, 10,
                               {{{1, 10}, {1, 11}, {3, 14}, {6, 17}, {7, 18}}}};
  std::uint64_t drift = 0;
  DriftKind kind = DriftKind::position;
  DriftResolution resolution = DriftResolution::acknowledged;
  ProductId product;
  Quantity quantity;     // signed; what an assignment adds to the book and to the subscription
  Price price;
  std::optional<SubscriptionId> subscription;
  std::string reason;
  std::int64_t multiplier = 1;  // of the product: an assignment moves price x quantity x multiplier of cash
  Time at{};
  IdempotencyKey key{};         // of the operator's command; empty where fills or a comparison resolved it
  Money amount{};               // of a cash drift: what its taker's cash changes by
  std::string currency{};
  std::optional<InvestorId> investor{};
  Ratio contract_size{};
  std::string cash_currency{};  // in which the taker's cash changes, by `amount` or by the notional; empty: the account's
  std::string base_currency{};  // of a currency pair: `quantity` is cash in this currency
  std::uint64_t reverses = 0;   // the drift whose assignment this one takes back; 0: none
  Time traded_at{};             // of a trade or a fee that a restored journal had lost; otherwise ns 0

  bool is_lost_trade() const { return traded_at != Time{}; }
  Time trade_time() const { return is_lost_trade() ? traded_at : at; }
};
BOOST_DESCRIBE_STRUCT(DriftResolved, (),
                      (drift, kind, resolution, product, quantity, price, subscription, reason, multiplier, at, key, amount,
                       currency, investor, contract_size, cash_currency, base_currency, reverses, traded_at))

struct DepositInTransit {
  InvestorId investor;
  Money amount;
  Time at;  // of the investor's newest deposit
  bool operator==(const DepositInTransit&) const = default;
};
BOOST_DESCRIBE_STRUCT(DepositInTransit, (), (investor, amount, at))

// The result of comparing the books' cash with the broker's balance. No amount is negative.
struct CashCheck {
  Money missing;                            // from the balance, and not explained by deposits in transit
  Money awaited;                            // from the balance, and explained by them
  Money surplus;                            // in the balance, and not explained by withdrawals in transit
  Money deposits;                           // the most that may still be on its way to the broker
  Money withdrawals;                        // the most that may still have to leave the broker
  std::vector<DepositInTransit> depositors;  // whose deposits these may be
  bool operator==(const CashCheck&) const = default;
};
BOOST_DESCRIBE_STRUCT(CashCheck, (), (missing, awaited, surplus, deposits, withdrawals, depositors))

// A small difference from the broker's balances, which the treasury books to its owners.
struct Remainder {
  ProductId product;  // of `quantity`; empty: it is cash
  Quantity quantity;
  Money amount;
  std::optional<Time> fills_from;  // set if the amount is the rounding of the fills since then; otherwise it is a reward
  Quantity unheld{};               // all carried coins that arrived without holders. With no `quantity`, nothing is booked yet
  bool operator==(const Remainder&) const = default;
};
BOOST_DESCRIBE_STRUCT(Remainder, (), (product, quantity, amount, fills_from, unheld))

// A comparison is finished. The first clean one after a start arms openings.
struct ReconciliationCompleted {
  static constexpr About about{137, 5, Layer::execution, "system.reconciliation", "request", 3, Speaker::shard, 9,
                               {{{1, 3}, {6, 5}, {8, 6}, {8, 8}}}};
  std::uint64_t request = 0;
  bool clean = false;
  std::uint64_t differences = 0;
  std::optional<CashCheck> cash{};  // none: the balance was not compared, and the last result stands
  bool unverified = false;          // the broker did not report positions, so `clean` only means that no break is known
  std::vector<Remainder> remainders{};
  bool cash_skipped = false;  // the broker reported its balance, but cash moved while the report was on its way
  Money unproven{};           // the most by which the books may overstate the cash, given the transfers in transit
  Boxed<CashRange> range{};   // from rules 9 on, once a balance has been compared
};
BOOST_DESCRIBE_STRUCT(ReconciliationCompleted, (),
                      (request, clean, differences, cash, unverified, remainders, cash_skipped, unproven, range))

}  // namespace tally
