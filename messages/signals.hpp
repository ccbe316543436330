// The Intent layer: what signals say, and what each subscription therefore wants.
#pragma once

#include <vector>

#include "messages/configuration.hpp"
#include "messages/order_terms.hpp"

namespace tally {

// -1 short, 0 flat, 1 long. JSON: the integer.
struct Direction {
  std::int8_t value = 0;
  auto operator<=>(const Direction&) const = default;
};

// The time during which a signal's entry may be pending (messages/pending_entries.hpp).
struct EntryWindow {
  Time from;   // when the source decided: the end of its bar. A group's four days count from here
  Time until;
  bool operator==(const EntryWindow&) const = default;
};
BOOST_DESCRIBE_STRUCT(EntryWindow, (), (from, until))

// A provider's signal. It can carry no size; its time is the moment it is received.
struct SendSignal {
  static constexpr About about{20, 4, Layer::command, "strategy.signal", "source key", 4, Speaker::person, 12,
                               {{{1, 5}, {6, 6}, {7, 7}}}};
  static constexpr CommandNeeds needs{PriceScope::product, QuoteAge::fresh};
  IdempotencyKey key;
  SignalSourceId source;
  ProductId product;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;  // sizes the position; a stop needs an operator's instruction; 0 < ratio <= 1
  bool roll = false;  // part of a futures or options roll: it moves open positions to the next contract and opens no others
  std::optional<EntryWindow> window{};  // written by the node; none: a denial is final, except in a group
  // Set if the sender names only its order's side, which closes the source's opposite position. If there is none, a buy with
  // direction 1 goes long, and anything else is denied.
  std::optional<Side> side{};
};
BOOST_DESCRIBE_STRUCT(SendSignal, (), (key, source, product, direction, stop_loss_ratio, roll, window, side))

// A flat source has sold, so it may be short. Its buys are denied until it sends a position for the product.
struct SideRefused {
  static constexpr About about{710, 1, Layer::intent, "strategy.signal", "source key", all_fields, Speaker::shard, 12};
  IdempotencyKey key;
  SignalSourceId source;
  ProductId product;
};
BOOST_DESCRIBE_STRUCT(SideRefused, (), (key, source, product))

struct SignalReceived {
  static constexpr About about{21, 3, Layer::intent, "strategy.signal", "source key", 12, Speaker::shard, 7, {{{1, 12}, {6, 15}}}};
  IdempotencyKey key;
  SignalSourceId source;
  ProductId product;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
  Time received_at;
  Price mark;                // the price to size with; zero where none is known
  std::string mark_source;
  Time mark_at;
  Quantity lot;              // of the product, at this moment
  std::int64_t multiplier = 1;
  std::vector<SubscriptionId> subscriptions;  // whom it reaches, ascending
  bool roll = false;  // part of a futures or options roll: it moves open positions to the next contract and opens no others
  Ratio contract_size{};
  std::optional<ExchangeRate> rate{};  // recorded with the mark
  std::optional<EntryWindow> window{};
};
BOOST_DESCRIBE_STRUCT(SignalReceived, (),
                      (key, source, product, direction, stop_loss_ratio, received_at, mark, mark_source, mark_at, lot, multiplier,
                       subscriptions, roll, contract_size, rate, window))

// direction=0 was honoured by a subscription: closed, or already flat. Always a success.
struct SignalForcedFlatHandled {
  static constexpr About about{22, 1, Layer::intent, "strategy.flat", "subscription signal"};
  SubscriptionId subscription;
  IdempotencyKey signal;
  Quantity position;               // held when it arrived
  std::optional<IntentId> closing; // the intent that closes it; none where there was nothing to close
};
BOOST_DESCRIBE_STRUCT(SignalForcedFlatHandled, (), (subscription, signal, position, closing))

enum class IntentReason : std::uint8_t {
  signal, forced_flat, late_fill, withdrawal, operator_command, conversion, protective_stop, rebalance
};
BOOST_DESCRIBE_ENUM(IntentReason, signal, forced_flat, late_fill, withdrawal, operator_command, conversion, protective_stop,
                    rebalance)

// A subscription's wish to trade. `close` reduces its position towards zero, `open` adds beyond; both are signed
// and point the same way, so their sum is what it wants to buy (+) or sell (-).
// A conversion is an intent in a currency pair. Its whole quantity is in `close`, because it opens no position.
struct IntentCreated {
  static constexpr About about{23, 6, Layer::intent, "strategy.intent", "intent", 14, Speaker::shard, 8,
                               {{{1, 14}, {4, 15}, {6, 16}, {7, 17}, {8, 18}}}};
  IntentId intent;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  IntentReason reason = IntentReason::signal;
  Quantity close;
  Quantity open;
  Quantity target;                       // the position wanted when both are filled
  Price price;                           // sized with
  std::string price_source;
  Time price_at;
  Money virtual_capital;                 // at that price
  std::optional<Ratio> stop_loss_ratio;  // frozen for the position this opens
  IdempotencyKey signal;                 // what caused it, where a command did
  std::optional<EntryTerms> entry{};     // of what it opens; none: market
  bool report_end = false;               // the book sends IntentsReturned when it is over, even if it was filled completely
  Time expires_at{};                     // the book returns its entry if that is in no batch by then; ns 0: never
  bool cash_bound = false;               // it buys with nearly all the cash, so its size holds only at the current quote.
                                         // On a sale: the order must not exceed the account's balance
  OperatorId by{};  // whose standing instruction or rebalance caused it
};
BOOST_DESCRIBE_STRUCT(IntentCreated, (),
                      (intent, investor, source, product, reason, close, open, target, price, price_source, price_at,
                       virtual_capital, stop_loss_ratio, signal, entry, report_end, expires_at, cash_bound, by))

// What an intent held and did not trade is given back. The compensating event of every rejection.
struct IntentReleased {
  static constexpr About about{24, 1, Layer::intent, "strategy.intent", "intent rule"};
  IntentId intent;
  ProductId product;
  Quantity quantity;   // signed: the part that will not be traded
  RuleId rule;         // e.g. BELOW_MIN_LOT, VC_EXHAUSTED, ORDER_REJECTED
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(IntentReleased, (), (intent, product, quantity, rule, reason))

// Something newer waits for a subscription's working intent: what of it opens is not wanted any more, what closes runs on; the
// book returns the intent (IntentsReturned) when nothing of it works, however it ended.
struct IntentCancelRequested {
  static constexpr About about{25, 3, Layer::intent, "strategy.intent", "intent", 2, Speaker::shard, 9, {{{1, 2}, {7, 3}}}};
  IntentId intent;
  ProductId product;
  std::optional<Time> withdrawal_at{};  // set if an immediate withdrawal is the cause
  bool with_close = false;              // it is a sale for a withdrawal or a rebalance, which is cancelled too
};
BOOST_DESCRIBE_STRUCT(IntentCancelRequested, (), (intent, product, withdrawal_at, with_close))

}  // namespace tally
