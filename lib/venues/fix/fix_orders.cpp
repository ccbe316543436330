// Builds outgoing FIX order messages. The ClOrdID is <order> for a new order, <order>Rn for its n-th amendment and <order>Cn for
// its n-th cancel. DeskOrder::names records the IDs used so far, plus the marker <order>:short for a short sale.
#include "venues/fix/fix_orders.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>

#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

std::vector<FixField> read_fields(const std::vector<std::string>& texts) {
  std::vector<FixField> fields;
  for (const std::string& text : texts) fields.push_back(read_fix_field(text));
  return fields;
}

void add_all(const std::vector<FixField>& extra, FixMessage& message) {
  message.fields.insert(message.fields.end(), extra.begin(), extra.end());
}

const char* side_of(Side side) { return side == Side::buy ? "1" : "2"; }

const char* side_of(const DeskOrder& order) {
  const bool sold_short = std::ranges::find(order.names, short_sale_name(order.command.order)) != order.names.end();
  return sold_short ? "5" : side_of(order.command.side);
}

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

// Adds OrderID (37), unless fix_id() has shortened it (marked by '~'), because the broker would not recognize it.
void add_venue_order_id(const DeskOrder& order, FixMessage& message) {
  if (!order.venue_order.empty() && order.venue_order.text().find('~') == std::string_view::npos)
    message.fields.push_back({37, std::string(order.venue_order.text())});
}

std::optional<std::uint32_t> cl_ord_id_suffix_number(const ClientOrderId& order, char kind, std::string_view cl_ord_id) {
  const std::string_view id = order.text();
  if (cl_ord_id.size() < id.size() + 2 || !cl_ord_id.starts_with(id) || cl_ord_id[id.size()] != kind) return std::nullopt;
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(cl_ord_id.data() + id.size() + 1, cl_ord_id.data() + cl_ord_id.size(), number);
  if (error != std::errc() || end != cl_ord_id.data() + cl_ord_id.size()) return std::nullopt;
  return number;
}

}  // namespace

std::string change_name(const ClientOrderId& order, std::uint32_t number) {
  return std::string(order.text()) + "R" + std::to_string(number);
}

std::string next_cancel_name(const DeskOrder& order) {
  std::uint32_t newest = 0;
  for (const std::string& cl_ord_id : order.names)
    newest = std::max(newest, cl_ord_id_suffix_number(order.command.order, 'C', cl_ord_id).value_or(0));
  return std::string(order.command.order.text()) + "C" + std::to_string(newest + 1);
}

std::optional<std::uint32_t> change_number(const ClientOrderId& order, std::string_view cl_ord_id) {
  return cl_ord_id_suffix_number(order, 'R', cl_ord_id);
}

std::string short_sale_name(const ClientOrderId& order) { return std::string(order.text()) + ":short"; }

std::vector<std::string> order_names(const DeskOrder& order) {
  std::vector<std::string> names{std::string(order.command.order.text())};
  for (const std::string& cl_ord_id : order.names)
    if (change_number(order.command.order, cl_ord_id)) names.insert(names.begin(), cl_ord_id);
  return names;
}

FixOrders::FixOrders(const FixSettings& settings, const std::vector<FixSymbol>& symbols)
    : account_(settings.account),
      sender_(settings.orders.sender),
      mark_short_sales_(settings.mark_short_sales),
      order_fields_(read_fields(settings.order_fields)) {
  for (const FixSymbol& symbol : symbols) {
    instruments_.push_back({symbol, {}});
    for (const FixProductFields& extra : settings.products)
      if (extra.product == symbol.product) instruments_.back().fields = read_fields(extra.fields);
  }
  for (const FixProductFields& extra : settings.products)
    if (!trades(extra.product)) throw NameError("fix.products: unknown product '" + std::string(extra.product.text()) + "'");
}

bool FixOrders::trades(const ProductId& product) const {
  return std::ranges::any_of(instruments_, [&](const Instrument& one) { return one.name.product == product; });
}

ProductId FixOrders::product_of(const std::string& symbol) const {
  for (const Instrument& one : instruments_)
    if (one.name.symbol == symbol) return one.name.product;
  return {};
}

ProductId FixOrders::product_in(const FixMessage& report) const {
  if (!account_.empty() && report.find(1) && report.text(1) != account_) return {};
  const auto has_same_id = [&](const FixField& field) { return field.tag == 48 && field.value == report.text(48); };
  const auto is_other_contract = [&](const FixField& field) {  // by type, maturity, put or call, or strike
    const std::string* reported = report.find(field.tag);
    if (!reported) return false;
    if (field.tag == 202) return std::strtod(reported->c_str(), nullptr) != std::strtod(field.value.c_str(), nullptr);
    if (field.tag == 200) return reported->substr(0, 6) != field.value.substr(0, 6);
    return (field.tag == 167 || field.tag == 541 || field.tag == 201) && *reported != field.value;
  };
  for (const Instrument& one : instruments_)
    if (std::ranges::any_of(one.fields, has_same_id)) return one.name.product;
  for (const Instrument& one : instruments_)
    if (one.name.symbol == report.text(55) && std::ranges::none_of(one.fields, is_other_contract)) return one.name.product;
  return {};
}

bool FixOrders::marks_short_sales(const ProductId& product) const {
  static constexpr std::array<std::string_view, 7> non_stock_types{"FUT", "OPT", "OOF", "FOR", "FXSPOT", "CASH", "CFD"};
  const auto marks_non_stock = [](const FixField& field) {
    return (field.tag == 167 && std::ranges::find(non_stock_types, field.value) != non_stock_types.end()) ||
           (field.tag == 460 && field.value == "4");
  };
  return mark_short_sales_ && std::ranges::none_of(instruments_, [&](const Instrument& one) {
           return one.name.product == product && std::ranges::any_of(one.fields, marks_non_stock);
         });
}

void FixOrders::add_instrument(const ProductId& product, FixMessage& message) const {
  for (const Instrument& one : instruments_) {
    if (one.name.product != product) continue;
    message.fields.push_back({55, one.name.symbol});
    add_all(one.fields, message);
  }
}

void FixOrders::add_account(FixMessage& message) const {
  if (!account_.empty()) message.fields.push_back({1, account_});
}

void FixOrders::add_terms(OrderType type, Price limit, Price stop, TimeInForce time_in_force, FixMessage& message) const {
  message.fields.push_back({40, type_of(type)});
  if (has_limit(type)) message.fields.push_back({44, limit.text()});
  if (has_stop(type)) message.fields.push_back({99, stop.text()});
  message.fields.push_back({59, time_in_force_of(time_in_force)});
  add_all(order_fields_, message);
}

FixMessage FixOrders::place(const OrderCommanded& order, Time now) const {
  FixMessage message{"D", {{11, std::string(order.order.text())}}};
  add_account(message);
  add_instrument(order.batch.product, message);
  message.fields.push_back({54, side_of(order.side)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, order.quantity.text()});
  add_terms(order.type, order.limit, order.stop, order.time_in_force, message);
  return message;
}

FixMessage FixOrders::sell_short(const OrderCommanded& order, Time now) const {
  FixMessage message = place(order, now);
  std::ranges::find(message.fields, 54, &FixField::tag)->value = "5";
  return message;
}

FixMessage FixOrders::positions(const std::string& request, Time now) const {
  const std::string time = fix_time(now);
  const std::string& account = account_.empty() ? sender_ : account_;  // Account (1) is required in this message
  FixMessage message{"AN", {{710, request}, {724, "0"}, {1, account}, {581, "1"}, {715, time.substr(0, 8)}, {60, time}}};
  message.groups.push_back({453, {{{448, account}, {447, "D"}, {452, "24"}}}});  // party: customer account, proprietary ID
  return message;
}

FixMessage FixOrders::cancel(const DeskOrder& order, const std::string& cl_ord_id, const std::string& orig_cl_ord_id,
                             Time now) const {
  FixMessage message{"F", {{41, orig_cl_ord_id}, {11, cl_ord_id}}};
  add_venue_order_id(order, message);
  add_account(message);
  add_instrument(order.command.batch.product, message);
  message.fields.push_back({54, side_of(order)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, order.command.quantity.text()});
  return message;
}

FixMessage FixOrders::change(const DeskOrder& order, const OrderChangeCommanded& change, const std::string& orig_cl_ord_id,
                             Time now) const {
  FixMessage message{"G", {{41, orig_cl_ord_id}, {11, change_name(change.order, change.number)}}};
  add_venue_order_id(order, message);
  add_account(message);
  add_instrument(change.product, message);
  message.fields.push_back({54, side_of(order)});
  message.fields.push_back({60, fix_time(now)});
  message.fields.push_back({38, change.quantity.text()});
  add_terms(change.type, change.limit, order.command.stop, order.command.time_in_force, message);
  return message;
}

FixMessage FixOrders::status(const DeskOrder& order, const std::string& cl_ord_id) const {
  FixMessage message{"H", {{11, cl_ord_id}}};
  add_venue_order_id(order, message);
  add_account(message);
  add_instrument(order.command.batch.product, message);
  message.fields.push_back({54, side_of(order)});
  return message;
}

FixMessage FixOrders::all_statuses(const std::string& request) const {
  FixMessage message{"AF", {{584, request}, {585, "7"}}};
  add_account(message);
  return message;
}

FixMessage FixOrders::trades_of(const DeskOrder& order, const std::string& request) const {
  FixMessage message{"AD", {{568, request}, {569, "1"}, {11, std::string(order.command.order.text())}}};
  add_venue_order_id(order, message);
  return message;
}

std::string readable(const FixMessage& message) {
  std::string text = "35=" + message.type + "|";
  for (const FixField& field : message.fields)
    if (field.tag != 35) text += std::to_string(field.tag) + "=" + (field.tag == 554 ? "***" : field.value) + "|";
  return text;
}

}  // namespace tally
