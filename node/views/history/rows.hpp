// The rows of an account's history. Times are on the account's clock. `offset` is the journal entry that created a row, and
// `number` orders the rows of one entry. `cursor` is set when a row is read: a query with it continues after that row.
#pragma once

#include "messages/message.hpp"
#include "node/views/orders.hpp"

namespace tally {

enum class HistoryList : std::uint8_t { fills, bookings, intents, signals, alerts, payments, orders, events, ledger };

// The origin of a fill row.
enum class FillKind : std::uint8_t {
  market,      // a fill at the venue
  internal,    // crossed with other subscriptions of the account, at the mid price
  drift,       // a reconciliation break that an operator assigned
  correction,  // a fill that the venue busted or corrected
};
BOOST_DESCRIBE_ENUM(FillKind, market, internal, drift, correction)

// One subscription's allocation of a fill.
struct FillRow {
  static constexpr HistoryList list = HistoryList::fills;
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  FillKind kind = FillKind::market;
  Quantity quantity;  // signed
  Price price;
  Money fee;
  Money cash;                      // the change in the subscription's cash, including the fee
  std::optional<IntentId> intent;  // the intent that caused the trade
  std::string currency{};          // applies to price, fee and cash. Empty for the account's currency
  std::string cursor{};
  bool moved = false;  // the lots passed between the investor's own subscriptions, without a trade
};
BOOST_DESCRIBE_STRUCT(FillRow, (),
                      (offset, number, at, subscription, investor, source, product, kind, quantity, price, fee, cash, intent,
                       currency, cursor, moved))

// One subscription's or investor's part of a fact (a corporate action or non-trade payment), or of a fee payment.
struct BookingRow {
  static constexpr HistoryList list = HistoryList::bookings;
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  std::uint64_t fact = 0;  // the fact's number, or 0 if there is none or it is hidden
  FactKind kind = FactKind::dividend;
  ProductId product;
  std::string currency;  // empty: the account's
  InvestorId investor;
  SubscriptionId subscription;
  Quantity position;  // at the effective time
  Quantity position_change;
  Quantity delivered;  // shares delivered to `receiver`
  SubscriptionId receiver;
  Money cash;    // paid (< 0) or received now
  Money unpaid;  // the change of the receivable less the payable
  Money tax;     // negative if tax was withheld
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(BookingRow, (),
                      (offset, number, at, fact, kind, product, currency, investor, subscription, position, position_change,
                       delivered, receiver, cash, unpaid, tax, cursor))

// A change of an investor's cash or positions that is neither a FillRow nor an event of their own actors.
struct LedgerChangeRow {
  static constexpr HistoryList list = HistoryList::ledger;
  Offset offset = 0;
  Time at;
  InvestorId investor;
  SubscriptionId subscription;  // empty: the investor's own cash
  std::string kind;             // a FactKind, "cash_drift" or "transfer"
  ProductId product;
  std::string currency;  // empty: the account's
  Quantity quantity;
  Money cash;
  Money unpaid;  // the change of the receivable less the payable
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(LedgerChangeRow, (),
                      (offset, at, investor, subscription, kind, product, currency, quantity, cash, unpaid, cursor))

enum class IntentState : std::uint8_t { working, done, released };
BOOST_DESCRIBE_ENUM(IntentState, working, done, released)

// An intent and its outcome.
struct IntentRow {
  static constexpr HistoryList list = HistoryList::intents;
  Offset offset = 0;
  Time at;
  IntentId intent;
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  IntentReason reason = IntentReason::signal;
  IdempotencyKey signal;  // the key of the command that caused it, if any
  Quantity target;        // the target position
  Quantity wanted;        // signed: to be bought (+) or sold (-)
  Quantity filled;
  Quantity released;  // the quantity that will not be traded
  Price price;        // the price used for sizing
  IntentState state = IntentState::working;
  RuleId rule;        // why quantity was last released
  std::string why;    // the recorded reason, with its figures
  std::string cause;  // the rule in a few words, without figures; set by the API
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(IntentRow, (),
                      (offset, at, intent, subscription, investor, source, product, reason, signal, target, wanted, filled,
                       released, price, state, rule, why, cause, cursor))

// These three build and update an intent's row from its events.
IntentRow intent_row(const Entry& entry, const IntentCreated& intent);
void add_filled(IntentRow& row, Quantity filled);
void add_released(IntentRow& row, const IntentReleased& released);

// no_order: no subscription requested a trade. partly_traded: some of the requested quantity will not be traded.
enum class SignalResult : std::uint8_t { no_followers, no_order, working, traded, partly_traded, not_traded };
BOOST_DESCRIBE_ENUM(SignalResult, no_followers, no_order, working, traded, partly_traded, not_traded)

struct SignalRow {
  static constexpr HistoryList list = HistoryList::signals;
  Offset offset = 0;
  Time at;
  SignalSourceId source;
  ProductId product;
  IdempotencyKey key;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
  Price price;                      // the mark used for sizing, or 0 if none was known
  std::uint32_t subscriptions = 0;  // the number of subscriptions that follow the signal
  std::uint32_t intents = 0;        // the number of intents that the signal caused
  std::string cursor{};
  SignalResult outcome = SignalResult::no_followers;
  std::uint32_t open_intents = 0;
  bool has_fills = false;
  RuleId rule{};        // the latest reason why some quantity was not traded
  std::string cause{};  // as in IntentRow
};
BOOST_DESCRIBE_STRUCT(SignalRow, (),
                      (offset, at, source, product, key, direction, stop_loss_ratio, price, subscriptions, intents, cursor,
                       outcome, open_intents, has_fills, rule, cause))

SignalResult signal_result(const SignalRow& row);

struct AlertRow {
  static constexpr HistoryList list = HistoryList::alerts;
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  RuleId rule;
  Severity severity = Severity::warning;
  std::string subject;
  std::string text;
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(AlertRow, (), (offset, number, at, rule, severity, subject, text, cursor))

// A reversal takes a deposit back. Allocations and releases move cash between the investor and a subscription.
enum class PaymentKind : std::uint8_t { deposit, withdrawal, reversal, allocation, release };
BOOST_DESCRIBE_ENUM(PaymentKind, deposit, withdrawal, reversal, allocation, release)

struct PaymentRow {
  static constexpr HistoryList list = HistoryList::payments;
  static constexpr const char* external = "external";  // the HistoryQuery::name of deposits, withdrawals and reversals
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  InvestorId investor;
  PaymentKind kind = PaymentKind::deposit;
  SubscriptionId subscription;  // set for an allocation or a release
  Money amount;                 // the change of the investor's unallocated cash
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(PaymentRow, (), (offset, number, at, investor, kind, subscription, amount, cursor))

struct IndexedOrder {
  static constexpr HistoryList list = HistoryList::orders;
  OrderView view;
  Money paid;  // see OrderFold::Known::paid
  std::string cursor{};
};
BOOST_DESCRIBE_STRUCT(IndexedOrder, (), (view, paid, cursor))

// An event that an investor's own actor emitted.
struct IndexedEvent {
  static constexpr HistoryList list = HistoryList::events;
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  EntityRef entity;
  std::string stored_event;  // serialized as a journal entry with this single event
  std::string cursor{};

  Event event() const;
};
BOOST_DESCRIBE_STRUCT(IndexedEvent, (), (offset, number, at, entity, stored_event, cursor))

}  // namespace tally
