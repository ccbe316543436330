// Messages for "facts": corporate actions and payments that move money or positions without a trade. Examples are dividends,
// funding, interest, charges, splits, expiry and exercise.
//
// AccountFact describes a fact, whether it comes from a command, a file or the broker. The treasury (the entity that books facts)
// allocates it to the holders at its effective time. CashAttributed, PositionsConverted and PositionsSettled carry the result.
// Their rows are plain deltas, so readers can apply them without knowing the allocation rules.
#pragma once

#include "messages/boxed.hpp"
#include "messages/restatement.hpp"
#include "messages/solvency.hpp"

namespace tally {

enum class FactKind : std::uint8_t {
  // CashAttributed
  dividend,
  withholding_tax,    // a later charge or refund; tax that is withheld with its dividend is CashRow::tax
  return_of_capital,  // reduces the cost basis, and is not income
  funding,
  borrow_fee,
  interest,
  account_charge,  // shared by equity x days, or borne by one investor
  broker_fee,      // a commission reported apart from its fill. If paid in a third asset, PositionsConverted deducts that
  cash_in_lieu,    // the broker paid a different price than booked for a fractional share
  conversion,      // one leg of an exchange of two currencies; not income
  management_fee,
  performance_fee,
  provider_share,
  // PositionsConverted
  split,
  ticker_change,  // has no rows
  share_exchange,
  spin_off,
  exercise,    // at expiry, for longs and shorts; with a quantity, early and for the net position only
  assignment,  // early, for the net position only
  // PositionsSettled
  expiry,
  cash_offer,
  delisting,
  opening_balance,  // appears only in PositionsConverted, with `lots`. Not valid in BookFact
  // CashAttributed, since journal format 8
  lending_income,  // from securities lending, shared by the period's long holders (of all products, if none is given)
  coupon,          // of a bond. With `trade`, the accrued interest that was paid or received in that fill
  write_off        // moves a shortfall between investors. Not valid in BookFact
};
BOOST_DESCRIBE_ENUM(FactKind, dividend, withholding_tax, return_of_capital, funding, borrow_fee, interest, account_charge,
                    broker_fee, cash_in_lieu, conversion, management_fee, performance_fee, provider_share, split, ticker_change,
                    share_exchange, spin_off, exercise, assignment, expiry, cash_offer, delisting, opening_balance,
                    lending_income, coupon, write_off)

constexpr bool is_position_fact(FactKind kind) { return kind >= FactKind::split && kind <= FactKind::opening_balance; }
constexpr bool is_holding_income(FactKind kind) { return kind == FactKind::lending_income || kind == FactKind::coupon; }
// The income that a plan may reinvest, and the tax on it.
constexpr bool is_reinvestable(FactKind kind) {
  return kind <= FactKind::return_of_capital || kind == FactKind::interest || is_holding_income(kind);
}

// A fact is identified by its product, kind, currency and effective time. A second report of it can add the broker's amounts.
struct AccountFact {
  static constexpr std::size_t required = 2;  // number of leading fields that JSON requires
  FactKind kind = FactKind::dividend;
  Time effective_at;                  // for a dividend or a split, the start of the ex-date at the exchange
  ProductId product{};                // empty for interest and account charges
  std::string currency{};             // if empty, the product's currency, or else the account's
  std::optional<Time> pay_at{};       // none: paid at once
  std::optional<Time> period_from{};  // start of the period of interest or a charge; for tax, its dividend's ex-date
  std::optional<Money> per_unit{};    // amount per share that a long receives and a short pays
  bool per_old_share = false;         // `per_unit` refers to the shares before a split with the same ex-date
  std::optional<Ratio> rate{};        // funding or interest rate; tax rate of a dividend; cost basis share of a spin-off
  std::optional<Price> price{};       // funding mark, last close before a split, settlement price, underlying's price
  std::int64_t new_shares = 0;        // with `old_shares`, the ratio of a split, share exchange or spin-off
  std::int64_t old_shares = 0;
  ProductId into{};                           // the product that is delivered
  std::string symbol{};                       // the new ticker. For interest, "credit" or "debit" overrides the sign
  std::optional<Quantity> quantity{};         // contracts that are assigned or exercised early
  std::optional<InvestorId> investor{};       // if set, this investor bears the whole charge
  std::optional<Money> broker_amount{};       // signed change of the broker's cash before tax and fee; for a split, cash in lieu
  std::optional<Money> broker_tax{};          // positive if withheld
  std::optional<Money> broker_fee{};          // > 0 is a cost
  std::optional<Quantity> broker_position{};  // the account's position after a split; none: its fraction is paid in cash
  ExecutionId trade{};                        // the fill that a broker_fee or a coupon belongs to
  std::string reference{};                    // the broker's id
  bool operator==(const AccountFact&) const = default;
};
BOOST_DESCRIBE_STRUCT(AccountFact, (),
                      (kind, effective_at, product, currency, pay_at, period_from, per_unit, per_old_share, rate, price,
                       new_shares, old_shares, into, symbol, quantity, investor, broker_amount, broker_tax, broker_fee,
                       broker_position, trade, reference))

inline bool belongs_to_fill(const AccountFact& fact) {
  return (fact.kind == FactKind::broker_fee || fact.kind == FactKind::coupon) && !fact.trade.empty();
}

// A subscription's position at a fact's effective time, or its part of a fill, or an investor's weight in a charge.
struct FactHolder {
  InvestorId investor;
  SubscriptionId subscription;  // empty if the holder is the investor directly
  Quantity position;
  Money weight{};
  bool operator==(const FactHolder&) const = default;
};
BOOST_DESCRIBE_STRUCT(FactHolder, (), (investor, subscription, position, weight))

// ---- commands ----
// Books a fact, or schedules it if its effective time has not come.
struct BookFact {
  static constexpr About about{230, 2, Layer::command, "pnl.fact", "key", 3, Speaker::person, 7, {{{6, 6}}}};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  Indirect<AccountFact> fact;
  std::optional<std::vector<FactHolder>> holders{};  // written by the command queue for a past time; none: the present holders
  bool from_broker = false;                          // written by the command queue. A mismatch becomes a drift, not a denial
  // Written by the command queue for funding: the holders before and after each fill within a minute of the effective time. If
  // the broker's amount does not match `holders`, the first of these that it matches is used.
  std::vector<std::vector<FactHolder>> nearby_holders{};
  // The command queue also fills in the following fields.
  Boxed<CostPeriod> period{};      // of interest, a borrow fee or an account charge
  bool undated = false;            // the sender gave no effective time, so a retry gets a different default
  std::uint64_t read_through = 0;  // while queued: the last journal entry that was read to fill in these fields
};
BOOST_DESCRIBE_STRUCT(BookFact, (), (key, by, fact, holders, from_broker, nearby_holders, period, undated, read_through))

// A fact reported by the broker. The account's node turns it into BookFact.
struct FactReported {
  static constexpr About about{231, 1, Layer::command, "pnl.fact", "id", all_fields, Speaker::venue, 6};
  ExecutionId id;  // the broker's ID
  AccountId account;
  Indirect<AccountFact> fact;
};
BOOST_DESCRIBE_STRUCT(FactReported, (), (id, account, fact))

// Cancels a scheduled fact, or reverses a booked one. ReverseBooking does the same for bookings of every kind.
struct ReverseFact {
  static constexpr About about{232, 1, Layer::command, "pnl.fact", "key", 4, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t fact = 0;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(ReverseFact, (), (key, by, fact, reason))

// ---- events ----
enum class FactStatus : std::uint8_t { scheduled, booked, confirmed, reversed };
BOOST_DESCRIBE_ENUM(FactStatus, scheduled, booked, confirmed, reversed)

// The register of facts. `confirmed` adds the broker's amounts to a fact that was already booked. `fact` is everything that is
// known so far. A report that adds nothing emits nothing.
struct FactRecorded {
  static constexpr About about{233, 1, Layer::ledger, "pnl.fact", "number status at", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t number = 0;  // the n-th fact of the account
  FactStatus status = FactStatus::booked;
  Indirect<AccountFact> fact;
  Time at;
  std::uint64_t digest = 0;  // hash of the command, to recognize a retry. 0 if the treasury acted without a command
};
BOOST_DESCRIBE_STRUCT(FactRecorded, (), (key, by, number, status, fact, at, digest))

// The inputs of a fact's allocation, which the treasury keeps so that it can correct the rows later. It moves no money.
struct FactAllocated {
  static constexpr About about{237, 1, Layer::system, "system.allocation", "fact paid at", all_fields, Speaker::shard, 6};
  std::uint64_t fact = 0;
  std::optional<std::vector<FactHolder>> holders;  // none: unchanged
  bool accrued = false;                            // the holders' weights are their daily accruals of interest or borrow fees
  bool paid = false;
  Time at;
};
BOOST_DESCRIBE_STRUCT(FactAllocated, (), (fact, holders, accrued, paid, at))

// Changes of one subscription's balances, in the event's currency.
struct CashRow {
  InvestorId investor;
  SubscriptionId subscription;  // empty: the investor's unallotted cash, which takes `residual` too
  Quantity position{};          // at the effective time
  Money cash{};
  Money residual{};    // rounding remainder, added to the buffer. In a foreign currency it stays in the subscription's cash
  Money receivable{};  // the balance is never negative, and cannot be withdrawn
  Money payable{};     // the balance is never negative, and reduces what can be withdrawn
  // Parts of amount(), for statements.
  Money tax{};          // negative if withheld
  Money rounding{};     // the share of the broker's rounding
  Money from_issuer{};  // the part of a dividend that did not come from other investors
  bool earned = false;  // the row of the manager or the signal provider who receives a fee

  Money amount() const { return cash + residual + receivable - payable; }  // the change of equity
};
BOOST_DESCRIBE_STRUCT(CashRow, (),
                      (investor, subscription, position, cash, residual, receivable, payable, tax, rounding, from_issuer, earned))

// An accrual, a payment or both. The rows' cash and residuals add up to `broker_cash`. A correction or a reversal is another
// event of the same fact and kind, with the differences as its rows.
struct CashAttributed {
  static constexpr About about{234, 1, Layer::ledger, "pnl.fact", "sequence", all_fields, Speaker::shard, 6};
  std::uint64_t sequence = 0;  // sequence number among the treasury's ledger events
  std::uint64_t fact = 0;      // FactRecorded::number; 0: a daily accrual or a fee
  FactKind kind = FactKind::dividend;
  ProductId product;
  std::string currency;  // empty: the account's
  Time effective_at;
  Money broker_cash;          // the change of the account's balance at the broker
  std::vector<CashRow> rows;  // ascending by investor and subscription
  Time at;
};
BOOST_DESCRIBE_STRUCT(CashAttributed, (), (sequence, fact, kind, product, currency, effective_at, broker_cash, rows, at))

// Amounts are in the product's currency.
struct ConvertedRow {
  InvestorId investor;
  SubscriptionId subscription;
  Quantity before;
  Quantity after;
  SubscriptionId receiver{};  // an inactive subscription of the same investor in `into`; empty: nothing is delivered
  Quantity delivered{};
  Money cash{};  // for a fraction of a share, or the strike. It goes to `receiver` if there is one
  Money residual{};
  Money fee{};  // > 0 is a cost; already within cash and residual
};
BOOST_DESCRIBE_STRUCT(ConvertedRow, (), (investor, subscription, before, after, receiver, delivered, cash, residual, fee))

// A lot that was bought before Tallystick kept the books.
struct OpeningLot {
  Quantity quantity;
  Money cost;  // signed like the quantity
  Time opened_at;
  bool operator==(const OpeningLot&) const = default;
};
BOOST_DESCRIBE_STRUCT(OpeningLot, (), (quantity, cost, opened_at))

// Positions change without a trade. In a split, every remembered price of the product becomes price x old / new, and the event
// has a row for each of the product's subscriptions, flat ones included.
struct PositionsConverted {
  static constexpr About about{
      235, 4, Layer::ledger, "pnl.fact", "sequence", 16, Speaker::shard, 11, {{{6, 16}, {7, 18}, {8, 19}}}};
  std::uint64_t sequence = 0;
  std::uint64_t fact = 0;
  FactKind kind = FactKind::split;
  ProductId product;
  ProductId into;  // empty in a split
  std::string currency;
  std::int64_t new_shares = 1;
  std::int64_t old_shares = 1;
  Ratio cost_share;    // fraction of the cost basis that moves to the delivered shares
  Price price;         // of one new or delivered share
  bool ended = false;  // no position can be opened in `product` afterwards
  Time effective_at;
  Money broker_cash;
  std::vector<ConvertedRow> rows;  // ascending by investor and subscription
  Time at;
  Price mark{};  // the new mark of `product`, for readers that cannot tell if their own predates the event. Zero if unknown
  // If set, the event undoes all effects of `fact` on `product`, including a settlement or a delivery. The lots are restored, a
  // split has the inverse ratio, no row has a receiver, and a product that had ended can be traded again.
  bool reversal = false;
  std::vector<OpeningLot> lots{};  // only for an opening balance, whose single row pays their market value. `fact` is then 0
  // An imported lot whose cost is corrected. The row changes nothing, and `lots` has the negated old lot and the new one.
  Boxed<ExecutionId> corrected_lot{};
  bool ends_dust = false;  // a fraction of a lot that this split has made a whole lot can be sold again
};
BOOST_DESCRIBE_STRUCT(PositionsConverted, (),
                      (sequence, fact, kind, product, into, currency, new_shares, old_shares, cost_share, price, ended,
                       effective_at, broker_cash, rows, at, mark, reversal, lots, corrected_lot, ends_dust))

struct SettledRow {
  InvestorId investor;
  SubscriptionId subscription;
  Quantity quantity;  // signed change of the position
  Money cash;         // cash + residual + fee == -price x quantity x multiplier
  Money residual;
  Money fee;
};
BOOST_DESCRIBE_STRUCT(SettledRow, (), (investor, subscription, quantity, cash, residual, fee))

// Every position in the product is closed at one price, and none can be opened afterwards. The event has a row for each of the
// product's subscriptions, flat ones included.
struct PositionsSettled {
  static constexpr About about{236, 1, Layer::ledger, "pnl.fact", "sequence", all_fields, Speaker::shard, 6};
  std::uint64_t sequence = 0;
  std::uint64_t fact = 0;
  FactKind kind = FactKind::expiry;
  ProductId product;
  std::string currency;
  Price price;
  std::int64_t multiplier = 1;
  Ratio contract_size{};
  Time effective_at;
  Money broker_cash;
  std::vector<SettledRow> rows;  // ascending by investor and subscription
  Time at;
};
BOOST_DESCRIBE_STRUCT(PositionsSettled, (),
                      (sequence, fact, kind, product, currency, price, multiplier, contract_size, effective_at, broker_cash, rows,
                       at))

// price x old / new, to the nearest 1e-9. Both counts are positive.
constexpr Price price_after_split(Price price, std::int64_t new_shares, std::int64_t old_shares) {
  const Int128 twice = Int128{price.units()} * old_shares * 2;
  const Int128 units = (twice + (twice < 0 ? -new_shares : new_shares)) / (Int128{new_shares} * 2);
  if (units != static_cast<std::int64_t>(units)) decimal_text::overflow("a price after a split");
  return Price::from_units(static_cast<std::int64_t>(units));
}

}  // namespace tally
