// What a simulated venue remembers.
#pragma once

#include <boost/container/flat_map.hpp>
#include <deque>
#include <map>
#include <optional>

#include "messages/message.hpp"

namespace tally {

enum class VenueOrderStatus : std::uint8_t { received, working, rejected, canceled, filled };
BOOST_DESCRIBE_ENUM(VenueOrderStatus, received, working, rejected, canceled, filled)

// One execution. `sequence` counts those of the whole venue.
struct VenueTrade {
  std::uint64_t sequence = 0;
  Quantity quantity;
  Price price;
  Money fee;
  Quantity cumulative;
  Time at;
};
BOOST_DESCRIBE_STRUCT(VenueTrade, (), (sequence, quantity, price, fee, cumulative, at))

struct VenueOrder {
  OrderCommanded command;
  Time arrives_at;
  VenueOrderStatus status = VenueOrderStatus::received;
  std::string text;                // why it was rejected or cancelled
  Time closed_at;                  // once closed
  Quantity filled;
  std::optional<Time> cancel_at;   // when a cancel arrives
  std::vector<VenueTrade> trades;  // at most one a lot
  Time stop_reached_at;            // of a stop order; ns 0: not yet
  Price stop_reached_with;         // where the market was then

  Quantity leaves() const { return command.quantity - filled; }
};
BOOST_DESCRIBE_STRUCT(VenueOrder, (), (command, arrives_at, status, text, closed_at, filled, cancel_at, trades, stop_reached_at,
                       stop_reached_with))

struct VenueMarket {
  ProductDefined product;
  std::optional<BarObserved> bar;      // the newest
  bool bar_is_new = false;             // of this entry, and newer than every bar before
  Quantity taken;                      // of the newest bar's volume, by all orders
  std::vector<ClientOrderId> working;  // in order of arrival
  std::optional<BarQuoted> quotes{};   // the newest bids and asks
  std::optional<BarObserved> open_bar{};  // from its BarOpened until its close

  const BarQuoted* quotes_of(const BarObserved& of) const {
    return quotes && quotes->closed_at == of.closed_at ? &*quotes : nullptr;
  }
};
BOOST_DESCRIBE_STRUCT(VenueMarket, (), (product, bar, bar_is_new, taken, working, quotes, open_bar))

// What stands at a price of a recorded book, and what our orders have had of it since it was last seen to change.
struct BookLevel {
  Quantity quantity;
  Quantity taken;
};
BOOST_DESCRIBE_STRUCT(BookLevel, (), (quantity, taken))

// One side by rank, the best last: a bid's rank is its price in units, an ask's the price below zero.
using BookLevels = boost::container::flat_map<std::int64_t, BookLevel>;

// Where an order stands in the queue at its limit (queue.hpp).
struct QueuePosition {
  bool placed = false;  // false: its price was not to be seen yet
  Quantity ahead;       // what stood there before it and still does; never grows
  Quantity traded;      // at its price since the level was last seen to change
  Quantity due;         // came to it in trades, and is not reported yet
};
BOOST_DESCRIBE_STRUCT(QueuePosition, (), (placed, ahead, traded, due))

// An order that has arrived. A market order has no place in a queue: it takes what is offered, whenever something is.
struct BookOrder {
  ClientOrderId order;
  Side side = Side::buy;
  std::optional<Price> limit;
  QueuePosition queue;
};
BOOST_DESCRIBE_STRUCT(BookOrder, (), (order, side, limit, queue))

// A book that was recorded at the real venue, with our orders beside it.
struct RecordedBook {
  bool known = false;     // false: before its first snapshot, and in a gap; nothing trades
  bool top_only = false;  // made of quotes: what stands behind the best price is not to be seen
  BookLevels bids, asks;
  std::vector<BookOrder> orders;  // in order of arrival
};
BOOST_DESCRIBE_STRUCT(RecordedBook, (), (known, top_only, bids, asks, orders))

struct AccountProduct {
  AccountId account;
  ProductId product;
  auto operator<=>(const AccountProduct&) const = default;
};
BOOST_DESCRIBE_STRUCT(AccountProduct, (), (account, product))

struct ClosedVenueOrder {
  ClientOrderId order;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ClosedVenueOrder, (), (order, at))

struct SimulatedExchangeState {
  std::optional<VenueConfigured> settings;
  boost::container::flat_map<ProductId, VenueMarket> markets;
  std::map<ClientOrderId, VenueOrder> orders;  // working, and closed ones that are still remembered
  std::deque<ClosedVenueOrder> closed;         // in order of closing
  boost::container::flat_map<AccountProduct, Quantity> positions;  // signed
  std::uint64_t trades = 0;                    // ever
  Time since{};                                // orders that closed earlier may be forgotten
  std::optional<VenueModelsConfigured> models;  // none: VenueConfigured says it all
  boost::container::flat_map<ProductId, RecordedBook> books;  // of the products that trade in one
  std::uint16_t rules = 1;                                    // of the newest ShardStarted
  boost::container::flat_map<AccountProduct, Quantity> adjustments;  // VenueStateRequested::adjustments that `positions` includes

  const VenueModelsConfigured* models_or_null() const { return models ? &*models : nullptr; }
  const RecordedBook* book(ProductId product) const {
    const auto it = books.find(product);
    return it == books.end() ? nullptr : &it->second;
  }
  const VenueMarket* market(ProductId product) const {
    const auto it = markets.find(product);
    return it == markets.end() ? nullptr : &it->second;
  }
};
BOOST_DESCRIBE_STRUCT(SimulatedExchangeState, (), (settings, markets, orders, closed, positions, trades, since, models, books, rules,
                                                   adjustments))

}  // namespace tally
