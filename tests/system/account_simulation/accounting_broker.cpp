// The simulated broker of the randomized accounting tests, and the products that it lists. It keeps the true positions and cash,
// against which the account's books are checked. The currency "" is the account's own, USD.
#include "tests/system/account_simulation/accounting_broker.hpp"

#include <algorithm>

namespace tally::account_simulation {

const Universe& accounting_universe() {
  static const Universe names = [] {
    Universe all = universe();
    all.products.clear();
    all.first_prices.clear();
    all.futures.clear();
    const auto define = [&](ProductId product, const char* lot, const char* tick, const char* price) -> ProductDefined& {
      all.first_prices.push_back(Price::parse(price));
      return all.products.emplace_back(ProductDefined{product, Quantity::parse(lot), Price::parse(tick), 1, one_cent, 100});
    };
    const auto expiry = [](std::int64_t days) { return accounting_start + days * ns_per_day + 7 * 3'600 * ns_per_s; };
    define(acme, "1", "0.01", "101.37");
    define(beta_share, "1", "0.01", "50.2");
    define(newco, "1", "0.01", "23.45");
    define(fee_coin, "0.001", "0.01", "601.2");
    for (const auto& [product, kind, days] : {std::tuple{beta_call, ContractKind::call, 12}, {beta_put, ContractKind::put, 19}}) {
      ProductDefined& option = define(product, "1", "0.01", "2.4");
      option.multiplier = 10;
      option.contract = ContractTerms{kind, expiry(days), beta_share, Price::whole(50)};
    }
    ProductDefined& dated = define(future, "1", "0.25", "200.25");
    dated.multiplier = 5;
    dated.margin = MarginTerms{Money::whole(400)};
    dated.contract = ContractTerms{ContractKind::future, expiry(15)};
    ProductDefined& undated = define(perpetual, "1", "0.1", "27040.1");
    undated.contract_size = Ratio::parse("0.01");
    undated.margin = MarginTerms{{}, Ratio::parse("0.4")};
    ProductDefined& foreign = define(euro_share, "1", "0.01", "140.5");
    foreign.currency = euro;
    foreign.conversion_pair = foreign.rate_product = euro_pair;
    foreign.conversion_lot = Quantity::whole(1);
    define(euro_pair, "1", "0.0001", "1.0912").base_currency = euro;
    return all;
  }();
  return names;
}

Money traded_value(ProductId product, Price price, Quantity quantity) {
  const ProductDefined& definition = accounting_universe().definition(product);
  const Money value = Money::from_units(Int128{price.units()} * quantity.units() * definition.multiplier);
  return definition.contract_size == Ratio{} ? value : times_ratio(value, definition.contract_size);
}

Money nearest_cent(Money amount) { return multiple_of(amount + fraction_of(one_cent, sign(amount), 2), one_cent); }

AccountingBroker::AccountingBroker(Time& clock) : clock_(clock), cash_{{"", {}}, {euro, {}}} {
  const Universe& all = accounting_universe();
  for (std::size_t i = 0; i < all.products.size(); ++i) {
    prices_[all.products[i].product] = all.first_prices[i];
    positions_[all.products[i].product] = {};
  }
}

Money AccountingBroker::equity() const {
  std::map<std::string, Money> sums = cash_;
  for (const auto& [product, quantity] : positions_)
    sums[accounting_universe().definition(product).currency] += traded_value(product, price(product), quantity);
  return sums[""] + fraction_of(sums[euro], price(euro_pair).units(), Price::whole(1).units());
}

void AccountingBroker::book(ProductId product, Quantity quantity, Money cash) {
  cash_[product.empty() ? "" : accounting_universe().definition(product).currency] += cash;
  if (product == euro_pair)
    cash_[euro] += Money::parse(quantity.text());
  else if (!product.empty())
    positions_[product] += quantity;
}

// ---- orders

ExecutionReported AccountingBroker::report_on(const Order& order, ExecutionType type) {
  ExecutionReported report;
  report.order = order.command.order;
  report.venue_order = VenueOrderId(order.command.order.text());
  report.type = type;
  report.product = order.command.batch.product;
  report.side = order.command.side;
  report.cumulative_quantity = order.filled;
  report.leaves_quantity = order.open ? order.command.quantity - order.filled : Quantity{};
  report.at = clock_ = clock_ + 1'000;
  report.account = universe().account;
  return report;
}

void AccountingBroker::on_account_event(const Message& event) {
  if (const auto* command = get_if<OrderCommanded>(&event)) {
    const auto [placed, is_new] = orders_.try_emplace(command->order, Order{*command});
    if (!is_new) violate("no order is sent twice", command->order);
    reports_.emplace_back(report_on(placed->second, ExecutionType::accepted));
  }
  if (const auto* command = get_if<OrderCancelCommanded>(&event)) cancel(orders_.at(command->order));
  if (const auto* request = get_if<VenueStateRequested>(&event)) queries_.push_back(*request);
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) book({}, {}, transfer->amount);
}

void AccountingBroker::cancel(Order& order) {
  if (std::exchange(order.open, false)) reports_.emplace_back(report_on(order, ExecutionType::canceled));
}

void AccountingBroker::cancel_orders(ProductId product) {
  for (auto& [id, order] : orders_)
    if (order.command.batch.product == product) cancel(order);
}

std::vector<ClientOrderId> AccountingBroker::open_orders() const {
  std::vector<ClientOrderId> open;
  for (const auto& [id, order] : orders_)
    if (order.open) open.push_back(id);
  return open;
}

// The commission is 0.005 per unit, at least 1 per order and at most 1 % of its value. A conversion is free.
void AccountingBroker::fill(const ClientOrderId& id, Quantity quantity, Random& random) {
  Order& order = orders_.at(id);
  const ProductId product = order.command.batch.product;
  const Price at = price(product);
  const Money value = traded_value(product, at, quantity);
  // Some fills pay a fee of 0.075 % in a third asset instead.
  const Quantity coins = Quantity::from_units(value.units() / price(fee_coin).units() * 75 / 100'000);
  const bool in_coin = product == acme && order.filled == Quantity{} && quantity == order.command.quantity &&
                       position(fee_coin) > coins && random.chance(40);
  order.filled += quantity;
  order.value += value;
  order.open = order.filled < order.command.quantity;
  const Money per_unit = fraction_of(Money::parse(order.filled.text()), 5, 1'000);
  const Money due = std::min(std::max(per_unit, Money::whole(1)), fraction_of(order.value, 1, 100));

  ExecutionReported trade = report_on(order, ExecutionType::trade);
  trade.execution = ExecutionId("trade-" + std::to_string(trades_.size()));
  trade.last_quantity = quantity;
  trade.last_price = at;
  if (!in_coin && product != euro_pair) trade.fee = due - std::exchange(order.commission, due);
  const bool buys = order.command.side == Side::buy;
  book(product, buys ? quantity : -quantity, (buys ? -value : value) - trade.fee);
  trades_.push_back(trade);
  if (!in_coin) return void(reports_.emplace_back(trade));
  book(fee_coin, -coins, {});
  reports_.emplace_back(TradeReported{trade.execution, trade, {}, "BNB", Money::parse(coins.text()), fee_coin});
}

const ExecutionReported* AccountingBroker::trade(const ExecutionId& execution) const {
  const auto found = std::ranges::find(trades_, execution, &ExecutionReported::execution);
  return found == trades_.end() ? nullptr : &*found;
}

std::optional<TradeRevisionReported> AccountingBroker::correct_some_trade(Random& random) {
  if (trades_.empty()) return std::nullopt;
  const ExecutionReported& trade = random.one_of(trades_);
  if (!corrected_.insert(trade.execution).second) return std::nullopt;
  const Price change = fraction_of(accounting_universe().definition(trade.product).tick, random.chance(50) ? 3 : -3, 1);
  book(trade.product, {},
       traded_value(trade.product, change, trade.side == Side::buy ? -trade.last_quantity : trade.last_quantity));
  const ExecutionId revision("revision-" + word(trade.execution));
  return TradeRevisionReported{trade.order, trade.execution, revision, trade.last_price + change, "", clock_, trade.account};
}

// ---- reports

std::optional<Message> AccountingBroker::next_report() {
  std::optional<Message> report;
  if (!reports_.empty()) {
    report = std::move(reports_.front());
    reports_.pop_front();
  } else if (has_pending_query()) {
    report = state_for(queries_.front());
    queries_.pop_front();
  }
  return report;
}

VenueStateReported AccountingBroker::state_for(const VenueStateRequested& request) {
  VenueStateReported state;
  state.request = request.request;
  state.complete = true;
  state.account = request.account;
  for (const ClientOrderId& id : open_orders()) state.open_orders.push_back(report_on(order(id), ExecutionType::status));
  state.at = clock_;
  state.cash = cash_.at("");
  state.foreign_cash = {{euro, cash_.at(euro)}};
  for (const auto& [product, quantity] : positions_) {
    if (quantity == Quantity{}) continue;
    state.positions.push_back({product, quantity});
    if (!accounting_universe().definition(product).margin) continue;
    state.reference_prices.push_back({product, price(product)});
    *state.cash += traded_value(product, price(product), quantity);
  }
  return state;
}

}  // namespace tally::account_simulation
