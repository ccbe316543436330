#include "venues/fix/fix_orders.hpp"

#include <algorithm>
#include <charconv>

#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

std::vector<FixField> read_fields(const std::vector<std::string>& texts) {
  std::vector<FixField> fields;
  for (const std::string& text : texts) fields.push_back(read_fix_field(text));
  return fields;
}

void add_all(const std::vector<FixField>& more, FixMessage& message) {
  message.fields.insert(message.fields.end(), more.begin(), more.end());
}

const char* side_of(Side side) { return side == Side::buy ? "1" : "2"; }

const char* type_of(OrderType type) {
  switch (type) {
    case OrderType::market:
      return "1";
    case OrderType::limit:
      return "2";
    case OrderType::stop:
      return "3";
    case OrderType::stop_limit:
      return "4";
  }
  return "1";
}

const char* time_in_force_of(TimeInForce time) {
  switch (time) {
    case TimeInForce::day:
      return "0";
    case TimeInForce::until_cancelled:
      return "1";
    case TimeInForce::immediate:
      return "3";
    case TimeInForce::whole_or_none:
      return "4";
  }
  return "1";
}

// A shortened id is none that the broker knows.
void name_venue_order(const DeskOrder& order, FixMessage& message) {
  if (!order.venue_order.empty() && order.venue_order.text().find('~') == std::string_view::npos)
    message.fields.push_back({37, std::string(order.venue_order.text())});
}

std::optional<std::uint32_t> number_after(const ClientOrderId& order, char kind, std::string_view name) {
  const std::string_view id = order.text();
  if (name.size() < id.size() + 2 || !name.starts_with(id) || name[id.size()] != kind) return std::nullopt;
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(name.data() + id.size() + 1, name.data() + name.size(), number);
  if (error != std::errc() || end != name.data() + name.size()) return std::nullopt;
  return number;
}

}  // namespace

std::string change_name(const ClientOrderId& order, std::uint32_t number) {
  return std::string(order.text()) + "R" + std::to_string(number);
}

std::string next_cancel_name(const DeskOrder& order) {
  std::uint32_t newest = 0;
  for (const std::string& name : order.names) newest = std::max(newest, number_after(order.command.order, 'C', name).value_or(0));
  return std::string(order.command.order.text()) + "C" + std::to_string(newest + 1);
}

std::optional<std::uint32_t> change_number(const ClientOrderId& order, std::string_view name) {
  return number_after(order, 'R', name);
}

std::vector<std::string> order_names(const DeskOrder& order) {
  std::vector<std::string> names{std::string(order.command.order.text())};
  for (const std::string& name : order.names)
    if (change_number(order.command.order, name)) names.insert(names.begin(), name);
  return names;
}

FixOrders::FixOrders(const FixSettings& settings, const std::vector<FixSymbol>& symbols)
    : account_(settings.account), order_fields_(read_fields(settings.order_fields)) {
  for (const FixSymbol& symbol : symbols) {
    instruments_.push_back({symbol, {}});
    for (const FixProductFields& more : settings.products)
      if (more.product == symbol.product) instruments_.back().fields = read_fields(more.fields);
  }
  for (const FixProductFields& more : settings.products)
    if (!trades(more.product)) throw NameError("fix.products: unknown product '" + std::string(more.product.text()) + "'");
}

bool FixOrders::trades(const ProductId& product) const {
  return std::ranges::any_of(instruments_, [&](const Instrument& one) { return one.name.product == product; });
}

ProductId FixOrders::product_of(const std::string& symbol) const {
  for (const Instrument& one : instruments_)
    if (one.name.symbol == symbol) return one.name.product;
  return {};
}

void FixOrders::name_instrument(const ProductId& product, FixMessage& message) const {
  for (const Instrument& one : instruments_) {
    if (one.name.product != product) continue;
    message.fields.push_back({55, one.name.symbol});
    add_all(one.fields, message);
  }
}

void FixOrders::name_account(FixMessage& message) const {
  if (!account_.empty()) message.fields.push_back({1, account_});
}

void FixOrders::say_terms(OrderType type, Price limit, Price stop, TimeInForce time_in_force, FixMessage& message) const {
  message.fields.push_back({40, type_of(type)});
  if (has_limit(type)) message.fields.push_back({44, limit.text()});
  if (has_stop(type)) message.fields.push_back({99, stop.text()});
  message.fields.push_back({59, time_in_force_of(time_in_force)});
  add_all(order_fields_, message);
}

FixMessage FixOrders::place(const OrderCommanded& order, Time now) const {
  FixMessage message{"D", {{11, std::string(order.order.text())}}};
  name_account(message);
  name_instrument(order.batch.product, message);
  message.fields.push_back({54, side_of(order.side)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, order.quantity.text()});
  say_terms(order.type, order.limit, order.stop, order.time_in_force, message);
  return message;
}

FixMessage FixOrders::cancel(const DeskOrder& order, const std::string& name, const std::string& current, Time now) const {
  FixMessage message{"F", {{41, current}, {11, name}}};
  name_venue_order(order, message);
  name_account(message);
  name_instrument(order.command.batch.product, message);
  message.fields.push_back({54, side_of(order.command.side)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, order.command.quantity.text()});
  return message;
}

FixMessage FixOrders::change(const DeskOrder& order, const OrderChangeCommanded& change, const std::string& current,
                             Time now) const {
  FixMessage message{"G", {{41, current}, {11, change_name(change.order, change.number)}}};
  name_venue_order(order, message);
  name_account(message);
  name_instrument(change.product, message);
  message.fields.push_back({54, side_of(change.side)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, change.quantity.text()});
  say_terms(change.type, change.limit, order.command.stop, order.command.time_in_force, message);
  return message;
}

FixMessage FixOrders::status(const DeskOrder& order, const std::string& name) const {
  FixMessage message{"H", {{11, name}}};
  name_venue_order(order, message);
  name_account(message);
  name_instrument(order.command.batch.product, message);
  message.fields.push_back({54, side_of(order.command.side)});
  return message;
}

FixMessage FixOrders::all_statuses(const std::string& request) const {
  FixMessage message{"AF", {{584, request}, {585, "7"}}};
  name_account(message);
  return message;
}

FixMessage FixOrders::trades_of(const DeskOrder& order, const std::string& request) const {
  FixMessage message{"AD", {{568, request}, {569, "1"}, {11, std::string(order.command.order.text())}}};
  name_venue_order(order, message);
  return message;
}

std::string readable(const FixMessage& message) {
  std::string text = "35=" + message.type + "|";
  for (const FixField& field : message.fields)
    if (field.tag != 35) text += std::to_string(field.tag) + "=" + (field.tag == 554 ? "***" : field.value) + "|";
  return text;
}

}  // namespace tally
