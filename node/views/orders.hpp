// The account's orders as the session recorded them, oldest first.
#pragma once

#include <filesystem>
#include <map>

#include "persistence/journal.hpp"

namespace tally {

struct OrderView {
  ClientOrderId order;
  BatchId batch;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Quantity quantity;
  Quantity cumulative;
  Quantity leaves;                       // 0 when closed
  std::optional<Price> average_price;    // of its fills, rounded down to 1e-9
  Money fees;
  std::string status;  // commanded, submitted, accepted, partially_filled, filled, canceled, expired, unknown; rejected by the
                       // venue; denied by us: it never left, or never arrived
  std::string reason;                    // the venue's words or the rule, where it did not fill
  VenueOrderId venue_order;
  Time commanded_at;
  Offset offset = 0;                     // of its command
};
BOOST_DESCRIBE_STRUCT(OrderView, (),
                      (order, batch, side, type, quantity, cumulative, leaves, average_price, fees, status, reason, venue_order,
                       commanded_at, offset))

// Whether it was the venue that said no.
bool rejected_by_venue(const OrderRejected& rejected);

inline bool is_open(const OrderView& order) { return order.leaves > Quantity{}; }
// A resting protective stop is open, but nothing waits for it.
inline bool is_working(const OrderView& order) { return is_open(order) && order.batch.kind != BatchKind::stop; }

// What becomes of the orders while entries come.
class OrderFold {
 public:
  // Of closed ones the newest, `keep` orders in all; none that is open is forgotten.
  explicit OrderFold(std::size_t keep = SIZE_MAX) : keep_(keep) {}

  void fold(const Entry& entry);

  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& [number, known] : orders_) visit(known.view);
  }

  // All that it knows, to go on from.
  struct Known {
    std::uint64_t number = 0;   // as they were commanded
    Offset changed = 0;         // the last entry that said something of it
    OrderView view;
    Money paid;                 // by its fills, without the multiplier
  };
  std::vector<Known> known(Offset after = 0) const;   // those that changed behind it
  void know(std::vector<Known> orders);               // beside others, and instead of what was known of the same

 private:
  class Taking;

  Known* find(const ClientOrderId& order);
  void forget();

  std::size_t keep_;
  std::uint64_t next_ = 0;
  std::map<std::uint64_t, Known> orders_;  // as they were commanded
  std::map<ClientOrderId, std::uint64_t> numbers_;
};
BOOST_DESCRIBE_STRUCT(OrderFold::Known, (), (number, changed, view, paid))

std::vector<OrderView> orders(const Journal& journal, Symbol account);
// The same by whoever may leave them beside the journal in `directory`, and find those of others there: only what came since is folded.
std::vector<OrderView> orders(const Journal& journal, Symbol account, const std::filesystem::path& directory);
// Those that still work.
std::vector<OrderView> open_orders(const Journal& journal, Symbol account);

}  // namespace tally
