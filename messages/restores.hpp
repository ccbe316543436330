// The hold on an account whose journal continues from a backup, and so may lack trades and payments that the broker has made.
// A "lost" fill or order is one that the broker reports during that hold, and that the journal does not know.
#pragma once

#include "messages/boxed.hpp"
#include "messages/signals.hpp"
#include "messages/stops.hpp"

namespace tally {

// From now on, the account opens no position, invests no deposit, and pays nothing.
struct RestoreBegan {
  static constexpr About about{660, 1, Layer::system, "system.reconciliation", "number", all_fields, Speaker::shard, 10};
  std::uint64_t number = 0;  // counts the account's RestoreBegan, RestoreEnded and LostTradesCounted together
  Time since;                // the backup's last reconciliation; ns 0: it had none
};
BOOST_DESCRIBE_STRUCT(RestoreBegan, (), (number, since))

// The books agree with the broker again.
struct RestoreEnded {
  static constexpr About about{661, 1, Layer::system, "system.reconciliation", "number", all_fields, Speaker::shard, 10};
  std::uint64_t number = 0;
};
BOOST_DESCRIBE_STRUCT(RestoreEnded, (), (number))

// The broker has an order that another copy of the account has sent. From now on, this copy sends and cancels nothing. Its
// journal lacks trades as a backup does, so the same hold begins.
struct SecondCopyFound {
  static constexpr About about{667, 1, Layer::system, "system.reconciliation", "order at", all_fields, Speaker::shard, 11};
  ClientOrderId order;
  ProductId product;
  Time at;
};
BOOST_DESCRIBE_STRUCT(SecondCopyFound, (), (order, product, at))

// An operator has confirmed that the other copy has stopped. The hold now ends like that of a restore.
struct SecondCopyStopped {
  static constexpr About about{668, 1, Layer::system, "system.reconciliation", "at", all_fields, Speaker::shard, 11};
  Time at;
};
BOOST_DESCRIBE_STRUCT(SecondCopyStopped, (), (at))

// The totals of a product's lost fills without an owner, and of its open lost orders. Neither is negative.
struct LostTrades {
  Quantity bought{};
  Quantity sold{};
  bool operator==(const LostTrades&) const = default;
};
BOOST_DESCRIBE_STRUCT(LostTrades, (), (bought, sold))

// A drift is a net quantity, in which one investor's purchase can hide another's sale. So exits are matched with these totals.
struct LostTradesCounted {
  static constexpr About about{662, 1, Layer::execution, "system.drift", "number", all_fields, Speaker::shard, 10};
  std::uint64_t number = 0;
  ProductId product;
  LostTrades trades;
};
BOOST_DESCRIBE_STRUCT(LostTradesCounted, (), (number, product, trades))

// An operator has named the owners of a lost fill. Their shares follow, as those of the drift with the number `drift`.
struct LostFillAssigned {
  static constexpr About about{663, 1, Layer::execution, "system.drift", "drift", all_fields, Speaker::shard, 10};
  std::uint64_t drift = 0;
  std::uint64_t fill = 0;
  ProductId product;
  Quantity quantity;  // signed
  Price price;
  Time traded_at;
  bool ends_stop = false;  // it is the last fill of a protective stop
  std::vector<SubscriptionId> owners{};
};
BOOST_DESCRIBE_STRUCT(LostFillAssigned, (), (drift, fill, product, quantity, price, traded_at, ends_stop, owners))

// Lost fills have closed all positions of a source that has a stop instruction. A later lost entry then gets a stop of its own.
struct LostExitCompleted {
  static constexpr About about{665, 1, Layer::intent, "strategy.flat", "drift source", all_fields, Speaker::shard, 10};
  std::uint64_t drift = 0;
  ProductId product;
  SignalSourceId source;
  Time traded_at;
};
BOOST_DESCRIBE_STRUCT(LostExitCompleted, (), (drift, product, source, traded_at))

// The investors who own lost entries that their money cannot have paid for. The hold lasts while there is one.
struct LostEntriesChecked {
  static constexpr About about{666, 1, Layer::system, "system.reconciliation", "number", all_fields, Speaker::shard, 10};
  std::uint64_t number = 0;
  std::vector<InvestorId> unfunded;  // ascending
};
BOOST_DESCRIBE_STRUCT(LostEntriesChecked, (), (number, unfunded))

// Repeats a source's last signal for the owner of a lost trade. The position then gets its stop ratio and its stop, or exits.
struct LostEntryMatched {
  static constexpr About about{664, 1, Layer::intent, "strategy.intent", "drift", all_fields, Speaker::shard, 10};
  std::uint64_t drift = 0;
  SubscriptionId subscription;
  Indirect<SignalReceived> signal;
  Price price;  // of the trade
  Time traded_at;
  bool is_entry = false;  // the trade is in the signal's direction
  bool is_newer = false;  // the signal came after the trade. Otherwise a signal that contradicts the trade is out of date
  bool stopped = false;   // the source's stop was triggered after the trade
  bool opens = false;     // the trade began the source's position, so the stop's level follows from its price
  Boxed<StopTerms> stop{};
};
BOOST_DESCRIBE_STRUCT(LostEntryMatched, (),
                      (drift, subscription, signal, price, traded_at, is_entry, is_newer, stopped, opens, stop))

}  // namespace tally
