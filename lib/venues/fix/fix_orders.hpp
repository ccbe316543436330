// Builders for outgoing FIX order messages. Pure.
//
// A "name" is a ClOrdID. A new order uses its own ID. Its n-th amendment uses <order>Rn, which becomes the OrigClOrdID of the
// next request. Its n-th cancel uses <order>Cn, which the broker may also use in later reports. IDs contain only letters and
// digits, because brokers differ in the other characters that they accept.
#pragma once

#include <optional>

#include "venues/broker.hpp"
#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"

namespace tally {

std::string change_name(const ClientOrderId& order, std::uint32_t number);
std::string next_cancel_name(const DeskOrder& order);
// Returns n if `name` is the order's n-th amendment.
std::optional<std::uint32_t> change_number(const ClientOrderId& order, std::string_view name);
// The name that is recorded for an order before it is sent as a short sale. Later requests about it must repeat its side.
std::string short_sale_name(const ClientOrderId& order);
// The ClOrdIDs under which the broker may know the order, most likely first.
std::vector<std::string> order_names(const DeskOrder& order);

class FixOrders {
 public:
  // Throws NameError if a configured field is invalid.
  FixOrders(const FixSettings& settings, const std::vector<FixSymbol>& symbols);

  bool trades(const ProductId& product) const;
  ProductId product_of(const std::string& symbol) const;  // empty if the symbol is not configured
  // The product that a position report is about. Empty if it is about another instrument or another account.
  ProductId product_in(const FixMessage& report) const;
  // Whether a short sale of the product is sent with side 5. Derivatives and currencies have no short sales.
  bool marks_short_sales(const ProductId& product) const;

  FixMessage sell_short(const OrderCommanded& order, Time now) const;  // NewOrderSingle (D)
  FixMessage positions(const std::string& request, Time now) const;    // RequestForPositions (AN)
  FixMessage place(const OrderCommanded& order, Time now) const;       // NewOrderSingle (D)
  // OrderCancelRequest (F).
  FixMessage cancel(const DeskOrder& order, const std::string& cl_ord_id, const std::string& orig_cl_ord_id, Time now) const;
  // OrderCancelReplaceRequest (G).
  FixMessage change(const DeskOrder& order, const OrderChangeCommanded& change, const std::string& orig_cl_ord_id,
                    Time now) const;
  FixMessage status(const DeskOrder& order, const std::string& cl_ord_id) const;   // OrderStatusRequest (H)
  FixMessage all_statuses(const std::string& request) const;                       // OrderMassStatusRequest (AF)
  FixMessage trades_of(const DeskOrder& order, const std::string& request) const;  // TradeCaptureReportRequest (AD)

 private:
  struct Instrument {
    FixSymbol name;
    std::vector<FixField> fields;
  };
  void add_instrument(const ProductId& product, FixMessage& message) const;
  void add_account(FixMessage& message) const;
  void add_terms(OrderType type, Price limit, Price stop, TimeInForce time_in_force, FixMessage& message) const;

  std::string account_;
  std::string sender_;
  bool mark_short_sales_;
  std::vector<FixField> order_fields_;
  std::vector<Instrument> instruments_;
};

// Formats a message for display, as in "35=D|11=...|", with the password masked.
std::string readable(const FixMessage& message);

}  // namespace tally
