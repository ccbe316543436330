// What an account did, as rows for whoever looks: each a struct whose description makes its JSON, its types and its page in the
// docs. Times are the account's. `offset` is the entry that said it, `number` the event's place in it.
#pragma once

#include "messages/message.hpp"

namespace tally {

// How a position or its money changed.
enum class FillKind : std::uint8_t {
  market,      // a fill at the venue
  internal,    // crossed with others of the account, at the mid
  drift,       // given by an operator
  correction,  // what the venue took back or corrected
};
BOOST_DESCRIBE_ENUM(FillKind, market, internal, drift, correction)

// One subscription's share of it.
struct FillRow {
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
  Money cash;                      // what the subscription's cash changed by, the fee included
  std::optional<IntentId> intent;  // why
  std::string currency{};          // of the price, the fee and the cash; empty: the account's
};
BOOST_DESCRIBE_STRUCT(FillRow, (),
                      (offset, number, at, subscription, investor, source, product, kind, quantity, price, fee, cash, intent,
                       currency))

// One subscription's or investor's part of a fact, or of a fee payment.
struct BookingRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  std::uint64_t fact = 0;  // 0: none, or not shown
  FactKind kind = FactKind::dividend;
  ProductId product;
  std::string currency;  // empty: the account's
  InvestorId investor;
  SubscriptionId subscription;
  Quantity position;  // at the effective time
  Quantity position_change;
  Quantity delivered;  // to `receiver`
  SubscriptionId receiver;
  Money cash;    // paid (< 0) or received now
  Money unpaid;  // the change of the receivable less the payable
  Money tax;     // < 0 was withheld
};
BOOST_DESCRIBE_STRUCT(BookingRow, (),
                      (offset, number, at, fact, kind, product, currency, investor, subscription, position, position_change,
                       delivered, receiver, cash, unpaid, tax))

enum class IntentState : std::uint8_t { working, done, released };
BOOST_DESCRIBE_ENUM(IntentState, working, done, released)

// A subscription's wish to trade, and what became of it.
struct IntentRow {
  Offset offset = 0;
  Time at;
  IntentId intent;
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  IntentReason reason = IntentReason::signal;
  IdempotencyKey signal;  // what caused it, where a command did
  Quantity target;        // the position that was wanted
  Quantity wanted;        // signed: to be bought (+) or sold (-)
  Quantity filled;
  Quantity released;  // given back: it will not be traded
  Price price;        // sized with
  IntentState state = IntentState::working;
  RuleId rule;        // why something was given back, last
  std::string why;    // the recorded reason, with its figures
  std::string cause;  // the rule in a few words, without figures
};
BOOST_DESCRIBE_STRUCT(IntentRow, (),
                      (offset, at, intent, subscription, investor, source, product, reason, signal, target, wanted, filled,
                       released, price, state, rule, why, cause))

struct SignalRow {
  Offset offset = 0;
  Time at;
  SignalSourceId source;
  ProductId product;
  IdempotencyKey key;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
  Price price;                      // the mark it was sized with; 0: none was known
  std::uint32_t subscriptions = 0;  // that follow it
  std::uint32_t intents = 0;        // that it caused
};
BOOST_DESCRIBE_STRUCT(SignalRow, (),
                      (offset, at, source, product, key, direction, stop_loss_ratio, price, subscriptions, intents))

struct AlertRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  RuleId rule;
  Severity severity = Severity::warning;
  std::string subject;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(AlertRow, (), (offset, number, at, rule, severity, subject, text))

struct RestartRow {
  Offset offset = 0;  // of its record
  Time at;
  Offset input = 0;  // the entry it failed on
  std::uint32_t attempt = 0;
  std::string cause;
  bool stopped = false;  // it gave up, and waits for an operator
};
BOOST_DESCRIBE_STRUCT(RestartRow, (), (offset, at, input, attempt, cause, stopped))

// The last that a strategy wished for in one of its roles, and what made it.
struct DecisionRow {
  Offset offset = 0;
  std::uint64_t version = 0;
  std::string role;
  ProductId product;
  Direction direction;
  std::string rule;                       // as in StrategyIntent
  std::vector<StrategyReading> evidence;  // what the rule read
  Time closed_at;                         // of the bar that decided
};
BOOST_DESCRIBE_STRUCT(DecisionRow, (), (offset, version, role, product, direction, rule, evidence, closed_at))

// What an investor, or all of them, had at a moment.
struct WorthRow {
  Time at;
  Money worth;
  Money paid_in;  // less what was taken out
};
BOOST_DESCRIBE_STRUCT(WorthRow, (), (at, worth, paid_in))

}  // namespace tally
