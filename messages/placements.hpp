// The messages that make the account's journal the authority on what a broker process may send, and on what it has sent.
//
// A placement is one request that creates an order at the broker. An order has several if it is a reversal in two parts, if it is
// replaced, or if it is sent again under the same id.
#pragma once

#include "messages/orders.hpp"

namespace tally {

// The terms of the broker process to which the account has logged in.
struct BrokerTermsReported {
  static constexpr About about{350, 1, Layer::command, "system.venue", "sender at", all_fields, Speaker::venue, 7};
  std::string sender{};              // the process's machine and address, which identify it uniquely
  std::int64_t order_window_ms = 0;  // time from a placement's decision to its deadline, or 0 for no deadlines
  Money balance_rounding{};          // the unit in which the broker shows balances; 0: they are exact
  Time record_began{};               // when its data directory was created
  Time at{};
  Money cash_rounding{};  // the unit to which the broker rounds a fill's notional. The fill's fee includes the difference.
  std::vector<ProductId> cash_products{};  // products whose fills change cash by their full notional
};
BOOST_DESCRIBE_STRUCT(BrokerTermsReported, (),
                      (sender, order_window_ms, balance_rounding, record_began, at, cash_rounding, cash_products))

struct Placement {
  std::string client_id{};
  Time deadline{};       // latest time to send it, or zero if the placement was denied
  std::string sender{};  // the only broker process that may send it
  Time last_split{};     // effective time of the product's latest stock split that the broker had reported
  bool operator==(const Placement&) const = default;
};
BOOST_DESCRIBE_STRUCT(Placement, (), (client_id, deadline, sender, last_split))

// The broker process needs another placement for an order.
struct PlacementRequested {
  static constexpr About about{351, 1, Layer::command, "order.report", "order number", all_fields, Speaker::venue, 7};
  ClientOrderId order{};
  std::uint32_t number = 2;
  std::string client_id{};
  AccountId account{};
};
BOOST_DESCRIBE_STRUCT(PlacementRequested, (), (order, number, client_id, account))

// Decides the n-th placement of an order. The first placement is in the same journal entry as its OrderCommanded.
struct PlacementDecided {
  static constexpr About about{352, 1, Layer::execution, "order.placement", "order number", all_fields, Speaker::shard, 7};
  ClientOrderId order{};
  std::uint32_t number = 1;
  Placement placement{};
  AccountId account{};
};
BOOST_DESCRIBE_STRUCT(PlacementDecided, (), (order, number, placement, account))

struct ExtractedFill {
  ExecutionId execution{};
  Quantity quantity{};  // > 0
  Price price{};
  Money fee{};
};
BOOST_DESCRIBE_STRUCT(ExtractedFill, (), (execution, quantity, price, fee))

// An order with many fills is listed several times, each time with some of them.
struct ExtractedOrder {
  ClientOrderId order{};
  BatchId batch{};
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Quantity quantity{};
  Price limit{};
  Price stop{};
  TimeInForce time_in_force = TimeInForce::until_cancelled;
  Time commanded_at{};
  VenueOrderId venue_order{};
  std::uint32_t changes = 0;
  bool closed = false;
  std::vector<Placement> placements{};
  std::vector<ExtractedFill> fills{};
};
BOOST_DESCRIBE_STRUCT(ExtractedOrder, (),
                      (order, batch, side, type, quantity, limit, stop, time_in_force, commanded_at, venue_order, changes, closed,
                       placements, fills))

// One page of the account's open and recent orders, from which a broker process fills gaps in its own record. It is stored only
// in that record, not in the account's journal.
struct JournalExtracted {
  static constexpr About about{353, 1, Layer::system, "system.venue", "account at", all_fields, Speaker::shard, 7};
  AccountId account{};
  Time at{};
  std::vector<ExtractedOrder> orders{};
  bool last = true;      // the fields below are set on the last page
  Time reconciled_at{};  // later fills and corporate actions may not be booked. Zero if never reconciled
  Time began{};          // earlier fills and corporate actions are part of the opening balance
  // Booked positions plus open reconciliation breaks. Sent only after a login.
  std::optional<std::vector<VenuePosition>> positions{};
};
BOOST_DESCRIBE_STRUCT(JournalExtracted, (), (account, at, orders, last, reconciled_at, began, positions))

}  // namespace tally
