// What is said to the broker: our commands in its words. Pure.
//
// Names. An order goes by its own id; its n-th change makes <order>Rn of it, and is the name that the next change refers to. A
// cancel is <order>Cn: the broker may go on to call the order by that, too. Letters and digits alone, since brokers differ in
// what else they take.
#pragma once

#include <optional>

#include "venues/broker.hpp"
#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"

namespace tally {

std::string change_name(const ClientOrderId& order, std::uint32_t number);
std::string next_cancel_name(const DeskOrder& order);
// The number of the change that `name` belongs to.
std::optional<std::uint32_t> change_number(const ClientOrderId& order, std::string_view name);
// The name that is recorded for an order before it is sent as a short sale. Later requests about it must repeat its side.
std::string short_sale_name(const ClientOrderId& order);
// By which the broker may know it, the likeliest first.
std::vector<std::string> order_names(const DeskOrder& order);

class FixOrders {
 public:
  // Throws NameError where a field cannot be read.
  FixOrders(const FixSettings& settings, const std::vector<FixSymbol>& symbols);

  bool trades(const ProductId& product) const;
  ProductId product_of(const std::string& symbol) const;  // empty: none of ours
  // The product that a position report is about. Empty if it is about another instrument or another account.
  ProductId product_in(const FixMessage& report) const;
  // Whether a short sale of the product is sent with side 5. Derivatives and currencies have no short sales.
  bool marks_short_sales(const ProductId& product) const;

  FixMessage sell_short(const OrderCommanded& order, Time now) const;                                              // D
  FixMessage positions(const std::string& request, Time now) const;                                                // AN
  FixMessage place(const OrderCommanded& order, Time now) const;                                                   // D
  FixMessage cancel(const DeskOrder& order, const std::string& name, const std::string& current, Time now) const;  // F
  FixMessage change(const DeskOrder& order, const OrderChangeCommanded& change, const std::string& current, Time now) const;  // G
  FixMessage status(const DeskOrder& order, const std::string& name) const;                                                   // H
  FixMessage all_statuses(const std::string& request) const;                       // AF
  FixMessage trades_of(const DeskOrder& order, const std::string& request) const;  // AD

 private:
  struct Instrument {
    FixSymbol name;
    std::vector<FixField> fields;
  };
  void name_instrument(const ProductId& product, FixMessage& message) const;
  void name_account(FixMessage& message) const;
  void say_terms(OrderType type, Price limit, Price stop, TimeInForce time_in_force, FixMessage& message) const;

  std::string account_;
  std::string sender_;
  bool mark_short_sales_;
  std::vector<FixField> order_fields_;
  std::vector<Instrument> instruments_;
};

// For people: "35=D|11=...|".
std::string readable(const FixMessage& message);

}  // namespace tally
