// Netting and splitting: many intents, one order; one fill, many ledgers.
#pragma once

#include "messages/ledger.hpp"
#include "messages/order_cause.hpp"

namespace tally {

// Several sources signal in a product at the same close. The host sends this before their signals, and again after them with an
// earlier `until`. The netting book forms no shared batch until then, so that their intents are netted together.
struct SignalsAwaited {
  static constexpr About about{700, 1, Layer::intent, "strategy.intent", "product until", all_fields, Speaker::shard, 12};
  ProductId product;
  std::optional<Time> until;           // none: until the next such message
  std::optional<Time> priced_after{};  // orders trade at a later price than one of this time, so a cross waits for it too
};
BOOST_DESCRIBE_STRUCT(SignalsAwaited, (), (product, until, priced_after))

// One subscription's part of a batch. close and open are signed and point the same way.
struct BatchRow {
  IntentId intent;
  InvestorId investor;
  SignalSourceId source;
  Quantity close;
  Quantity open;
};
BOOST_DESCRIBE_STRUCT(BatchRow, (), (intent, investor, source, close, open))

// The intents that are netted, judged and executed together. Rows ascend by intent.
struct NettingBatchFormed {
  static constexpr About about{70, 2, Layer::execution, "strategy.batch", "batch", 6, Speaker::shard, 6, {{{1, 6}}}};
  BatchId batch;
  Time formed_at;
  Price mark;
  Time mark_at;
  std::int64_t multiplier = 1;
  std::vector<BatchRow> rows;
  Ratio contract_size{};
};
BOOST_DESCRIBE_STRUCT(NettingBatchFormed, (), (batch, formed_at, mark, mark_at, multiplier, rows, contract_size))

// One row of a ledger fact: what one subscription gets of a fill or cross.
struct SplitRow {
  IntentId intent;
  InvestorId investor;
  Quantity quantity;   // signed, whole lots
  Money cash;          // change of the subscription's cash, whole minimum units, fee included
  Money fee;           // its share of the fee, already within cash and residual
  Money residual;      // to the investor's buffer; 0 <= residual < minimum unit. cash + residual + fee == -price x quantity x
                       // multiplier
};
BOOST_DESCRIBE_STRUCT(SplitRow, (), (intent, investor, quantity, cash, fee, residual))

// What one signal source's subscriptions got of it together.
struct SourceQuantity {
  SignalSourceId source;
  Quantity quantity;   // signed
};
BOOST_DESCRIBE_STRUCT(SourceQuantity, (), (source, quantity))

// The offsetting part of a batch, settled among its subscriptions at one mid, fee-free.
struct InternalNettingSettled {
  static constexpr About about{71, 2, Layer::ledger, "pnl.cross", "batch", 10, Speaker::shard, 6, {{{1, 10}}}};
  BatchId batch;
  ExecutionId execution;   // synthetic, "cross:" + batch
  Price mid;
  std::string mid_source;
  Time mid_at;
  std::uint64_t book_hash = 0;
  Quantity crossed;        // per side, > 0
  std::int64_t multiplier = 1;
  std::vector<SourceQuantity> sources;
  std::vector<SplitRow> rows;   // ascending by intent; quantities sum to zero
  Ratio contract_size{};
  std::string currency{};       // of all amounts; empty: the account's
  std::string base_currency{};  // of a currency pair: the quantities are cash in this currency
};
BOOST_DESCRIBE_STRUCT(InternalNettingSettled, (),
                      (batch, execution, mid, mid_source, mid_at, book_hash, crossed, multiplier, sources, rows,
                       contract_size, currency, base_currency))

// A fill, and who got what of it.
struct FillShares {
  static constexpr std::string_view schema_name = "FillSplit.fields";
  BatchId batch;
  ClientOrderId order;
  ExecutionId execution;
  Price price;
  Quantity quantity;       // signed: the whole fill
  Money fee;               // the whole fee; > 0 is a cost
  std::int64_t multiplier = 1;
  std::vector<SourceQuantity> sources;
  std::vector<SplitRow> rows;   // ascending by intent, zero rows left out; they sum to the fill
  Time at{};                    // the venue's, of the fill
};
BOOST_DESCRIBE_STRUCT(FillShares, (), (batch, order, execution, price, quantity, fee, multiplier, sources, rows, at))

// The ledger fact of one confirmed fill. Where it says its lot and minimum unit, its rows are stored as columns
// (messages/split_columns.cpp). A row with a quantity of zero only moves a part of the order's minimum commission.
struct FillSplit : FillShares {
  static constexpr About about{72, 3, Layer::ledger, "pnl.split", "order execution", 10, Speaker::shard, 6, {{{1, 10}, {4, 12}}}};
  Quantity lot{};
  Money minimum_unit{};
  Ratio contract_size{};
  std::string currency{};       // of all amounts; empty: the account's
  std::string base_currency{};  // of a currency pair: the quantities are cash in this currency
  ProductId fee_product{};      // as in OrderFilled. If it is set, the treasury charges `fee_quantity` of it to the rows
  Quantity fee_quantity{};
};
BOOST_DESCRIBE_STRUCT(FillSplit, (FillShares), (lot, minimum_unit, contract_size, currency, base_currency, fee_product, fee_quantity))

// ---- what the venue took back of its own word ----
// It cancelled a trade (a bust), or corrected its price. An operator says so; the inlet writes the fill as the account's journal
// has it.
struct CorrectFill {
  static constexpr About about{74, 2, Layer::command, "pnl.correction", "key", 5, Speaker::person, 6, {{{2, 7}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::string reason;          // the venue's notice
  ClientOrderId order;
  ExecutionId execution;
  std::optional<Price> price{};  // the right one; none: the trade never was
  FillShares fill{};
  Quantity kept{};             // the fill's fee in kind (OrderFilled::kept); written by the inlet, like `fill`
};
BOOST_DESCRIBE_STRUCT(CorrectFill, (), (key, by, reason, order, execution, price, fill, kept))

// One subscription's part of it.
struct CorrectedRow {
  IntentId intent;
  InvestorId investor;
  Quantity quantity;   // signed, of the fill
  Money cash;          // change of the subscription's cash; what is below the minimum unit stays there, too
  Money fee;           // change of its fees: a busted fill's come back, and a fee in kind follows the corrected price
};
BOOST_DESCRIBE_STRUCT(CorrectedRow, (), (intent, investor, quantity, cash, fee))

// The ledger fact: everybody's money and position become what they would be, had the venue said it at once. Lots stay first in,
// first out: it is one more trade at the price that the fill had, the other way round.
struct FillCorrected {
  static constexpr About about{75, 2, Layer::ledger, "pnl.correction", "order execution number", 16, Speaker::shard, 6,
                               {{{2, 16}}}};
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
  ClientOrderId order;
  ExecutionId execution;       // of the fill
  std::uint64_t number = 0;    // the n-th correction of its product
  ProductId product;
  Quantity quantity;           // signed, of the fill
  Price was;
  std::optional<Price> price;  // none: busted
  Money cash;                  // of all rows, as the next
  Money fee;
  std::int64_t multiplier = 1;
  std::vector<SourceQuantity> sources;
  std::vector<CorrectedRow> rows;  // ascending by intent
  Time at;
  std::uint16_t rules = 1;     // by which it is booked (messages/formats.hpp), from 6 on
  Ratio contract_size{};
  std::string currency{};       // of all amounts; empty: the account's
  std::string base_currency{};  // of a currency pair: the quantities are cash in this currency
  Time filled_at{};             // the fill's own time, from rules 6 on

  // What a position of which `part` was filled changes by.
  Quantity change_of(Quantity part) const { return price ? Quantity{} : -part; }
};
BOOST_DESCRIBE_STRUCT(FillCorrected, (),
                      (key, by, reason, order, execution, number, product, quantity, was, price, cash, fee, multiplier, sources,
                       rows, at, rules, contract_size, currency, base_currency, filled_at))

// What a book gives back of a batch: released, cancelled or finished intents that wait for word.
struct ReturnedRow {
  IntentId intent;
  Quantity unfilled;       // signed; zero where the intent was filled whole
};
BOOST_DESCRIBE_STRUCT(ReturnedRow, (), (intent, unfilled))

struct IntentsReturned {
  static constexpr About about{73, 2, Layer::execution, "strategy.batch", "batch number", 5, Speaker::shard, 8, {{{1, 5}}}};
  BatchId batch;           // number 0: never part of a batch
  RuleId rule;             // FILLED, CANCELLED, ORDER_REJECTED, ORDER_CANCELED, ORDER_EXPIRED, BELOW_MIN_LOT
  std::string reason;
  std::vector<ReturnedRow> rows;  // ascending by intent
  std::uint64_t number = 0;       // the n-th of its book and kind
  OrderCause cause{};
};
BOOST_DESCRIBE_STRUCT(IntentsReturned, (), (batch, rule, reason, rows, number, cause))

}  // namespace tally
