// The account simulation's unreliable broker. It keeps the true cash and positions, and randomly loses or refuses requests. Its
// reports wait in an outbox, so that the test can delay, reorder or lose them.
#include "tests/system/account_simulation/model_broker.hpp"

#include <algorithm>

#include "messages/order_obstacle.hpp"

namespace tally::account_simulation {

Quantity Balances::position(ProductId product) const {
  const auto found = positions.find(product);
  return found == positions.end() ? Quantity{} : found->second;
}

void Balances::add(ProductId product, Quantity quantity, Money amount) {
  if (quantity != Quantity{}) positions[product] += quantity;
  cash += amount;
}

ModelBroker::ModelBroker(const Scenario& scenario, Time& clock) : scenario_(scenario), clock_(clock) {
  for (std::size_t i = 0; i < universe().products.size(); ++i)
    set_price(universe().products[i].product, universe().first_prices[i]);
}

Time ModelBroker::next_timestamp() {
  const Time at = clock_ + 1'000;
  clock_ = at + 1'000;
  return at;
}

std::size_t ModelBroker::apply_change(ProductId product, Quantity quantity, Money cash) {
  balances_.add(product, quantity, cash);
  changes_.push_back({product, quantity, cash});
  return changes_.size() - 1;
}

void ModelBroker::mark_reported(std::size_t change) {
  BalanceChange& record = changes_[change];
  if (record.reported) return;
  record.reported = record.known_to_account = true;
  reported_.add(record.product, record.quantity, record.cash);
}

// ---- orders

ExecutionReported ModelBroker::report_on(const BrokerOrder& order, ExecutionType type) {
  ExecutionReported report;
  report.order = order.command.order;
  report.venue_order = VenueOrderId(order.command.order.text());
  report.type = type;
  report.product = order.command.batch.product;
  report.side = order.command.side;
  report.cumulative_quantity = order.filled;
  report.leaves_quantity = order.open() ? order.leaves() : Quantity{};
  if (order.is_too_far) report.text = order_obstacle::text(order_obstacle::stop_too_far, "outside the price band");
  report.at = next_timestamp();
  report.account = universe().account;
  return report;
}

bool ModelBroker::is_within_stop_band(ProductId product, Price level) const {
  return stop_band_percent_ == 0 || abs(level - price(product)) <= fraction_of(price(product), stop_band_percent_, 100);
}

void ModelBroker::place(const OrderCommanded& command, Random& random, bool reliable) {
  if (orders_.contains(command.order)) violate("no order is sent twice", command.order);
  const std::int64_t percentile = reliable ? 0 : random.below(100);
  const SendOutcome outcome = percentile < 94   ? SendOutcome::sent
                              : percentile < 96 ? SendOutcome::refused_locally
                                                : SendOutcome::ambiguous;
  outbox_.push_back({OrderSendReported{command.order, outcome, ""}});
  if (outcome == SendOutcome::refused_locally || percentile >= 98) return;

  BrokerOrder& order = orders_[command.order] = {command, {}, ExecutionType::accepted};
  order.is_too_far = command.batch.kind == BatchKind::stop && !is_within_stop_band(command.batch.product, command.stop);
  if (order.is_too_far || (!reliable && random.chance(5))) return close(command.order, ExecutionType::rejected);
  outbox_.push_back({report_on(order, ExecutionType::accepted)});
  if (command.time_in_force != TimeInForce::immediate && command.time_in_force != TimeInForce::whole_or_none) return;
  fill(command.order, command.quantity, random);
  if (order.open()) close(command.order, ExecutionType::expired);
}

void ModelBroker::cancel(const OrderCancelCommanded& command, Random& random, bool reliable) {
  const auto found = orders_.find(command.order);
  if (found == orders_.end()) return;
  const BrokerOrder& order = found->second;
  if (order.open() && (reliable || random.chance(80))) return close(command.order, ExecutionType::canceled);
  const bool refused = order.open() || order.status == ExecutionType::trade;
  outbox_.push_back({report_on(order, refused ? ExecutionType::cancel_rejected : order.status)});
}

void ModelBroker::change(const OrderChangeCommanded& command, Random& random, bool reliable) {
  const auto found = orders_.find(command.order);
  const bool changed = found != orders_.end() && found->second.open() && (reliable || random.chance(75));
  if (changed) {
    found->second.command.type = command.type;
    found->second.command.limit = command.limit;
  }
  outbox_.push_back({OrderChangeReported{command.order, command.number, changed, "", next_timestamp(), command.account}});
}

std::vector<ClientOrderId> ModelBroker::open_orders() const {
  std::vector<ClientOrderId> open;
  for (const auto& [id, order] : orders_)
    if (order.open()) open.push_back(id);
  return open;
}

void ModelBroker::close(const ClientOrderId& id, ExecutionType final_status) {
  BrokerOrder& order = orders_.at(id);
  order.status = final_status;
  outbox_.push_back({report_on(order, final_status)});
}

std::optional<Price> ModelBroker::trade_price(const BrokerOrder& order, Random& random) const {
  const OrderCommanded& command = order.command;
  const Price tick = universe().definition(command.batch.product).tick;
  const Price traded =
      price(command.batch.product) + fraction_of(tick, random.below(2 * slippage_ticks_max + 1) - slippage_ticks_max, 1);
  const bool buys = command.side == Side::buy;
  if (has_stop(command.type) && (buys ? traded < command.stop : traded > command.stop)) return std::nullopt;
  if (has_limit(command.type) && (buys ? traded > command.limit : traded < command.limit)) return std::nullopt;
  return traded;
}

void ModelBroker::fill(const ClientOrderId& id, Quantity quantity, Random& random) {
  BrokerOrder& order = orders_.at(id);
  const std::optional<Price> fill_price = trade_price(order, random);
  if (!fill_price || !market_.is_open(order.command.batch.product, clock_)) return;
  const ProductId product = order.command.batch.product;
  const bool buys = order.command.side == Side::buy;
  const Money value = market_value(product, *fill_price, quantity);

  FeeKind kind = FeeKind::cash;
  if (scenario_.spot && buys && universe().definition(product).multiplier == 1 && random.chance(50)) kind = FeeKind::in_kind;
  if (scenario_.spot && random.chance(4)) kind = FeeKind::other_asset;
  BrokerTrade trade;
  const Money fee = kind == FeeKind::cash ? fraction_of(value, 4, 10'000) : Money{};
  if (kind == FeeKind::in_kind) trade.fee_in_kind = fraction_of(quantity, 1, 1'000);
  if (kind == FeeKind::other_asset) trade.foreign_fee = fraction_of(value, 75, 100'000);

  if (scenario_.spot && (buys ? value + fee > balances_.cash : quantity > balances_.position(product)))
    return close(id, ExecutionType::canceled);

  order.filled += quantity;
  if (order.leaves() == Quantity{}) order.status = ExecutionType::trade;
  trade.report = report_on(order, ExecutionType::trade);
  trade.report.execution = next_id("trade-");
  trade.report.last_quantity = quantity;
  trade.report.last_price = trade.price = *fill_price;
  trade.report.fee = fee;
  trade.change = apply_change(product, trade.gross() - trade.fee_in_kind, (buys ? -value : value) - fee);
  trades_.push_back(trade);

  BrokerReport report{trade.report, trade.change, trade.report.execution};
  if (kind == FeeKind::in_kind) report.body = TradeReported{trade.report.execution, trade.report, trade.fee_in_kind, "", {}};
  if (kind == FeeKind::other_asset) {
    report.body = TradeReported{
        trade.report.execution, trade.report, {}, other_asset, fraction_of(trade.foreign_fee, 1, other_asset_price)};
    cause_for_drift_ = true;
  }
  outbox_.push_back(std::move(report));
}

// ---- changes that the account did not order

void ModelBroker::liquidate(ProductId product, Quantity quantity, Price price, Money fee, bool as_fact) {
  cause_for_drift_ = true;
  const ExecutionId id = next_id("liquidation-");
  const std::size_t change = apply_change(product, quantity, -market_value(product, price, quantity) - fee);
  if (as_fact) {
    facts_.push_back({id, universe().account, product, quantity, price, -fee, "", "liquidation", next_timestamp()});
    return outbox_.push_back({facts_.back(), change});
  }
  BrokerOrder order{{}, abs(quantity), ExecutionType::trade};
  order.command.order = ClientOrderId(id.text());
  order.command.batch.product = product;
  order.command.side = quantity > Quantity{} ? Side::buy : Side::sell;
  BrokerTrade trade{report_on(order, ExecutionType::trade), {}, {}, price, false, false, change};
  trade.report.execution = id;
  trade.report.last_quantity = abs(quantity);
  trade.report.last_price = price;
  trade.report.fee = fee;
  trades_.push_back(trade);
  outbox_.push_back({trade.report, change, id});
}

void ModelBroker::book_cash(ProductId product, Money amount, const std::string& cause) {
  cause_for_drift_ = true;
  facts_.push_back({next_id("cash-"), universe().account, product, {}, {}, amount, "", cause, next_timestamp()});
  outbox_.push_back({facts_.back(), apply_change(product, {}, amount)});
}

bool ModelBroker::revise(const ExecutionId& execution, std::optional<Price> price, bool entered_by_operator) {
  BrokerTrade& trade = *std::ranges::find(trades_, execution, [](const BrokerTrade& one) { return one.report.execution; });
  const ProductId product = trade.report.product;
  const Quantity quantity = price ? Quantity{} : trade.fee_in_kind - trade.gross();
  const Money cash =
      market_value(product, trade.price - price.value_or(Price{}), trade.gross()) + (price ? Money{} : trade.report.fee);
  if (scenario_.spot && (balances_.position(product) + quantity < Quantity{} || balances_.cash + cash < Money{})) return false;

  const ExecutionId id = next_id("revision-");
  trade.busted = !price;
  trade.price = price.value_or(trade.price);
  BrokerReport report{{}, apply_change(product, quantity, cash), execution};
  if (entered_by_operator)
    report.body =
        CorrectFill{IdempotencyKey(id.text()), universe().operator_name, "notice", trade.report.order, execution, price};
  else
    report.body = TradeRevisionReported{trade.report.order, execution, id, price, "", next_timestamp(), universe().account};
  outbox_.push_back(std::move(report));
  return true;
}

void ModelBroker::change_silently(ProductId product, Quantity quantity, Money amount) {
  cause_for_drift_ = true;
  silent_amounts_.insert(abs(amount));
  apply_change(product, quantity, amount);
}

void ModelBroker::transfer(Money amount) { mark_reported(apply_change({}, {}, amount)); }

void ModelBroker::delay_transfer(const BookingKey& booking, Money amount) {
  apply_change({}, {}, -amount);
  in_transit_[booking] = amount;
}

void ModelBroker::complete_transfer(const BookingKey& booking) { apply_change({}, {}, in_transit_.extract(booking).mapped()); }

// ---- reports

void ModelBroker::respond_to_query(bool complete, bool overtakes) {
  const VenueStateRequested request = queries_.front();
  queries_.erase(queries_.begin());
  VenueStateReported state;
  state.request = request.request;
  state.complete = complete;
  state.at = next_timestamp();
  state.account = request.account;
  if (complete) {
    for (const BrokerTrade& trade : trades_)
      if (trade.report.at >= request.executions_from) state.executions.push_back(trade.report);
    for (const auto& [id, order] : orders_)
      if (order.open()) state.open_orders.push_back(report_on(order, ExecutionType::status));
    for (const auto& [product, quantity] : balances_.positions) state.positions.push_back({product, quantity});
    if (scenario_.reports_cash) state.cash = balances_.cash;
  }
  outbox_.push_back({std::move(state), std::nullopt, {}, changes_.size(), overtakes});
  for (BrokerReport& end : std::exchange(lost_stop_ends_, {})) outbox_.push_back(std::move(end));
}

std::optional<std::size_t> ModelBroker::predecessor_of(std::size_t index) const {
  const BrokerReport& report = outbox_[index];
  const auto* state = get_if<VenueStateReported>(&report.body);
  for (std::size_t i = 0; i < index; ++i) {
    const BrokerReport& earlier = outbox_[i];
    if (!earlier.change) continue;
    if (!report.trade.empty() && earlier.trade == report.trade) return i;
    if (!state || !state->complete) continue;
    // An account state lists plain trades itself. It has no field for a fee in kind, and does not book an unknown order's trade.
    const bool plain = std::holds_alternative<ExecutionReported>(earlier.body);
    const bool must_precede =
        std::holds_alternative<TradeReported>(earlier.body) || (plain && !trade(earlier.trade)->is_from_account_order);
    if (must_precede || (!report.overtakes && !earlier.lost)) return i;
  }
  return std::nullopt;
}

BrokerReport ModelBroker::pop_report(std::size_t index) {
  BrokerReport report = std::move(outbox_[index]);
  outbox_.erase(outbox_.begin() + static_cast<std::ptrdiff_t>(index));
  if (report.change) mark_reported(*report.change);
  const auto* state = get_if<VenueStateReported>(&report.body);
  if (!state || !state->complete) return report;

  for (const ExecutionReported& execution : state->executions) mark_reported(trade(execution.execution)->change);
  std::erase_if(outbox_, [&](const BrokerReport& other) { return other.lost && changes_[*other.change].reported; });
  for (const BrokerReport& other : outbox_)
    if (other.change && *other.change < report.changes_before && !changes_[*other.change].reported) cause_for_drift_ = true;
  return report;
}

// Simulates a lost report. A real adapter durably records everything that moves money. Among those reports, only an ordinary fill
// can be lost, and the next reconciliation recovers it.
void ModelBroker::lose_report(std::size_t index) {
  BrokerReport& report = outbox_[index];
  if (std::holds_alternative<OrderSendReported>(report.body)) return;  // the node generates this report itself
  if (const auto* end = get_if<ExecutionReported>(&report.body); end && !report.change && orders_.contains(end->order)) {
    const BrokerOrder& order = orders_.at(end->order);
    if (order.command.batch.kind == BatchKind::stop && !order.open() && end->type == order.status)
      lost_stop_ends_.push_back(report);
  }
  if (!report.change)
    outbox_.erase(outbox_.begin() + static_cast<std::ptrdiff_t>(index));
  else if (std::holds_alternative<ExecutionReported>(report.body) && trade(report.trade)->is_from_account_order)
    report.lost = true;
}

const BrokerTrade* ModelBroker::trade(const ExecutionId& execution) const {
  const auto found = std::ranges::find_if(trades_, [&](const BrokerTrade& one) { return one.report.execution == execution; });
  return found == trades_.end() ? nullptr : &*found;
}

// ---- the balance changes that the account can know of

Money ModelBroker::knowable_equity() const {
  Money equity = balances_.cash;
  for (const auto& [product, quantity] : balances_.positions) equity += market_value(product, price(product), quantity);
  for (const BalanceChange& change : changes_) {
    if (change.known_to_account) continue;
    const Money traded = change.product.empty() ? Money{} : market_value(change.product, price(change.product), change.quantity);
    equity -= std::min(change.cash + traded, Money{});
  }
  return equity;
}

void ModelBroker::mark_verified(std::size_t changes) {
  for (; verified_count_ < changes; ++verified_count_) changes_[verified_count_].known_to_account = true;
}

void ModelBroker::forget_unverified() {
  for (std::size_t i = verified_count_; i < changes_.size(); ++i) changes_[i].known_to_account = false;
}

}  // namespace tally::account_simulation
