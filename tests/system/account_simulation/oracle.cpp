// The account simulation's test oracle: an independent ledger of each investor's cash and positions. It checks each journal event
// against the model broker's records and the submitted commands, and then books it.
#include "tests/system/account_simulation/oracle.hpp"

#include <algorithm>

namespace tally::account_simulation {
namespace {

// A fee in kind is allocated to 1e-9 of a unit of the product. The value of that rounding is below this tolerance.
constexpr Money fee_tolerance = one_cent;

template <class Number>
Number pro_rata_part(Number whole, Quantity part, Quantity total) {
  const auto ratio = static_cast<long double>(part.units()) / static_cast<long double>(total.units());
  return Number::from_units(static_cast<Int128>(static_cast<long double>(whole.units()) * ratio));
}

}  // namespace

bool Oracle::owns(InvestorId investor, SubscriptionId subscription) const {
  const auto found = subscriptions_.find(subscription);
  return found != subscriptions_.end() && found->second.investor == investor;
}

bool Oracle::holds(InvestorId investor, ProductId product) const {
  return std::ranges::any_of(subscriptions_, [&](const auto& one) {
    return one.second.investor == investor && one.second.balances.position(product) != Quantity{};
  });
}

bool Oracle::has_short_position(ProductId product) const {
  return std::ranges::any_of(subscriptions_, [&](const auto& one) { return one.second.balances.position(product) < Quantity{}; });
}

bool Oracle::has_position_drift(ProductId product) const {
  return std::ranges::any_of(
      drifts_, [&](const auto& one) { return one.second.kind == DriftKind::position && one.second.product == product; });
}

Money Oracle::equity(const SubscriptionBook& book) const {
  Money sum = book.balances.cash;
  for (const auto& [product, quantity] : book.balances.positions) sum += market_value(product, broker_.price(product), quantity);
  return sum;
}

Money Oracle::equity(InvestorId investor) const {
  const auto found = investors_.find(investor);
  Money sum = found == investors_.end() ? Money{} : found->second.cash;
  for (const auto& [id, book] : subscriptions_)
    if (book.investor == investor) sum += equity(book);
  return sum;
}

Bounds<Money> Oracle::total_equity(const PriceBounds& prices) const {
  Balances account = total_;
  for (const ExecutionId& execution : unallocated_fills_) {
    const BrokerTrade& trade = *broker_.trade(execution);
    const ExecutionReported& report = trade.report;
    account.add(report.product, trade.gross() - trade.fee_in_kind,
                -market_value(report.product, report.last_price, trade.gross()) - report.fee);
  }
  Bounds<Money> equity{account.cash, account.cash};
  for (const auto& [product, quantity] : account.positions) {
    const auto [low, high] = prices.at(product);
    const auto [least, most] = std::minmax({market_value(product, low, quantity), market_value(product, high, quantity)});
    equity = {equity.low + least, equity.high + most};
  }
  return equity;
}

std::map<SubscriptionId, Money> Oracle::shares_of(const VenueFactReported& fact) const {
  if (fact.product.empty() || restated_products_.contains(fact.product)) return {};
  std::map<SubscriptionId, Quantity> held;
  Quantity net;
  for (const PositionChange& change : position_history_) {
    if (change.product != fact.product || change.at > fact.at) continue;
    held[change.subscription] += change.quantity;
    net += change.quantity;
  }
  const auto has_dust = [&](const auto& one) {
    return multiple_of(one.second, universe().definition(fact.product).lot) != one.second;
  };
  if (net == Quantity{} || std::ranges::any_of(held, has_dust)) return {};  // the account shares by whole lots
  const bool includes_both_sides = fact.cause == "dividend" || fact.cause == "funding";
  std::erase_if(
      held, [&](const auto& one) { return one.second == Quantity{} || (!includes_both_sides && sign(one.second) != sign(net)); });
  Quantity basis;
  for (const auto& [id, quantity] : held) basis += quantity;
  std::map<SubscriptionId, Money> shares;
  for (const auto& [id, quantity] : held) shares[id] = pro_rata_part(fact.amount, quantity, basis);
  return shares;
}

void Oracle::on_event(const Message& event, Time at) {
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) return on_transfer(*transfer);
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) return on_subscription(*updated);
  if (const auto* in = get_if<CapitalAllotted>(&event)) return move_capital(in->investor, in->subscription, in->amount);
  if (const auto* out = get_if<CapitalReleased>(&event)) return move_capital(out->investor, out->subscription, -out->amount);
  if (const auto* split = get_if<FillSplit>(&event)) return on_fill(*split);
  if (const auto* cross = get_if<InternalNettingSettled>(&event)) return on_internal_cross(*cross, at);
  if (const auto* converted = get_if<PositionsConverted>(&event)) return on_fractions(*converted, at);
  if (const auto* corrected = get_if<FillCorrected>(&event)) return on_correction(*corrected, at);
  if (const auto* resolved = get_if<DriftResolved>(&event)) return on_resolution(*resolved);
  if (const auto* fill = get_if<OrderFilled>(&event)) unallocated_fills_.insert(fill->execution);
  if (const auto* drift = get_if<DriftDetected>(&event)) drifts_[drift->drift] = *drift;
  if (const auto* intent = get_if<IntentCreated>(&event))
    intents_[intent->intent] = {intent->product, intent->close + intent->open};
  if (const auto* stop = get_if<StopOrderPlanned>(&event))
    for (const BatchRow& row : stop->rows) stop_rows_[stop->batch][row.intent] = {stop->batch.product, row.close};
  if (const auto* closed = get_if<LossLimitClosed>(&event)) investors_[closed->investor].loss_limit_proceeds += closed->amount;
  if (const auto* adjusted = get_if<BufferAdjusted>(&event))
    for (const BufferShare& share : adjusted->shares) move_capital(adjusted->investor, share.subscription, share.amount);
  if (std::holds_alternative<EntityStopped>(event)) entity_has_stopped_ = true;
  on_command(event);
}

void Oracle::on_command(const Message& command) {
  if (const auto* in = get_if<DepositFunds>(&command)) requested_.emplace(std::pair(in->investor, in->key), in->amount);
  if (const auto* in = get_if<FollowPlan>(&command); in && in->deposit)
    requested_.emplace(std::pair(in->investor, in->key), *in->deposit);
  if (const auto* out = get_if<WithdrawFunds>(&command)) requested_.emplace(std::pair(out->investor, out->key), -out->amount);
  if (const auto* correct = get_if<CorrectFill>(&command)) corrections_[correct->key] = correct->price;
  if (const auto* resolve = get_if<ResolveDrift>(&command)) resolutions_[resolve->key] = *resolve;
  if (const auto* top = get_if<MidPriceCaptured>(&command)) mids_[top->product] = top->mid;
  if (std::holds_alternative<InputQuarantined>(command)) input_was_quarantined_ = true;
}

// ---- transfers

void Oracle::on_transfer(const InvestorLedgerUpdated& transfer) {
  constexpr std::string_view invariant = "money moves only as the investor requested, once";
  InvestorBook& investor = investors_[transfer.investor];
  const std::pair key(transfer.investor, transfer.key);
  const auto [first, last] = requested_.equal_range(key);
  const bool deposit = transfer.amount > Money{};
  const bool requested = std::any_of(first, last, [&](const auto& request) {
    return deposit ? request.second == transfer.amount : request.second <= transfer.amount;
  });
  if (first == last && !deposit && -transfer.amount <= investor.loss_limit_proceeds)
    investor.loss_limit_proceeds += transfer.amount;
  else if (!requested)
    violate(invariant, transfer.investor, "did not request the transfer of", transfer.amount);
  if (!transferred_.insert(key).second) violate(invariant, "the key", transfer.key, "moved money twice");

  (deposit ? investor.deposits : investor.withdrawals) += abs(transfer.amount);
  investor.cash += transfer.amount;
  total_.cash += transfer.amount;
}

// A subscription name belongs to the first investor who adds it. The account denies it to others, so their events are ignored.
void Oracle::on_subscription(const SubscriptionUpdated& updated) {
  const SubscriptionBook added{updated.investor, updated.source, updated.product, {}, {}, {}};
  SubscriptionBook& book = subscriptions_.try_emplace(updated.subscription, added).first->second;
  if (book.investor != updated.investor) return;
  investors_[updated.investor];
  book.product = updated.product;
}

void Oracle::move_capital(InvestorId investor, SubscriptionId subscription, Money amount) {
  if (!owns(investor, subscription)) return;
  SubscriptionBook& book = subscriptions_.at(subscription);
  book.balances.cash += amount;
  book.capital += amount;
  investors_[investor].cash -= amount;
}

// ---- trades

void Oracle::book(SubscriptionId subscription, ProductId product, Quantity quantity, Price price, Money fee, Time at) {
  SubscriptionBook& book = subscriptions_.at(subscription);
  const Money cash = -fee - (quantity == Quantity{} ? Money{} : market_value(product, price, quantity));
  book.balances.add(product, quantity, cash);
  book.fees += fee;
  total_.add(product, quantity, cash);
  if (quantity != Quantity{}) position_history_.push_back({at, subscription, product, quantity});
}

void Oracle::fill_intent(const SplitRow& row, const BatchId& batch, ProductId product) {
  constexpr std::string_view invariant = "a subscription trades only what it asked for";
  auto& intents = batch.kind == BatchKind::stop ? stop_rows_[batch] : intents_;
  const auto intent = intents.find(row.intent);
  if (intent == intents.end() || intent->second.product != product || !owns(row.investor, row.intent.subscription))
    violate(invariant, text_of(row.intent), "is no intent of", row.investor, "in", product);
  Quantity& unfilled = intent->second.unfilled;
  if (sign(row.quantity) != sign(unfilled) || abs(row.quantity) > abs(unfilled))
    violate(invariant, text_of(row.intent), "got", row.quantity, "of an unfilled", unfilled);
  unfilled -= row.quantity;
}

void Oracle::on_fill(const FillSplit& split) {
  constexpr std::string_view invariant = "a fill is allocated as the broker traded it";
  const BrokerTrade* trade = broker_.trade(split.execution);
  if (!trade || !trade->is_from_account_order || fills_.contains(split.execution))
    violate(invariant, split.execution, "is no new trade");
  const ProductId product = trade->report.product;
  const Price price = trade->report.last_price;
  unallocated_fills_.erase(split.execution);

  Quantity net;
  for (const SplitRow& row : split.rows) net += row.quantity;
  // If its report was quarantined, the trade is booked from the account state, which has no field for a fee in kind.
  const Quantity fee_in_kind = input_was_quarantined_ && net == trade->gross() ? Quantity{} : trade->fee_in_kind;
  if (net != trade->gross() - fee_in_kind) violate(invariant, "the rows of", split.execution, "add up to", net);

  const Money fee = trade->report.fee + market_value(product, price, fee_in_kind);
  Money fees;
  BookedFill& fill = fills_[split.execution] = {product, price, {}};
  for (const SplitRow& row : split.rows) {
    fill_intent(row, split.batch, product);
    if (abs(row.fee - pro_rata_part(fee, row.quantity, net)) > fee_tolerance)
      violate(invariant, text_of(row.intent), "pays", row.fee, "of a fee of", fee);
    fees += row.fee;
    fill.allocations.push_back({row.intent.subscription, row.quantity, pro_rata_part(fee_in_kind, row.quantity, net), row.fee});
    book(row.intent.subscription, product, row.quantity, price, row.fee, trade->report.at);
    subscriptions_.at(row.intent.subscription).last_trade_price = price;
  }
  if (fees != fee) violate(invariant, "the rows of", split.execution, "pay", fees, "of a fee of", fee);
}

void Oracle::on_internal_cross(const InternalNettingSettled& cross, Time at) {
  constexpr std::string_view invariant = "an internal cross nets to zero at the market's mid";
  const ProductId product = cross.batch.product;
  const bool moves = cross.batch.kind == BatchKind::move;  // it has no intents, and PlanChecks checks its price
  if (!moves && cross.mid != mids_[product] && !entity_has_stopped_)
    violate(invariant, "crossed at", cross.mid, "instead of", mids_[product]);
  Quantity net;
  for (const SplitRow& row : cross.rows) {
    if (!moves) fill_intent(row, cross.batch, product);
    net += row.quantity;
    book(row.intent.subscription, product, row.quantity, cross.mid, {}, at);
    subscriptions_.at(row.intent.subscription).last_trade_price = cross.mid;
  }
  if (net != Quantity{}) violate(invariant, "the rows add up to", net);
}

// A fee in kind leaves fractions of a lot, which a withdrawal may sell to the other holders.
void Oracle::on_fractions(const PositionsConverted& converted, Time at) {
  constexpr std::string_view invariant = "only fractions of a lot pass between investors, at one price";
  Quantity net;
  for (const ConvertedRow& row : converted.rows) {
    const Quantity change = row.after - row.before;
    if (converted.kind != FactKind::cash_in_lieu || abs(change) >= universe().definition(converted.product).lot)
      violate(invariant, row.subscription, "gets", change);
    net += change;
    book(row.subscription, converted.product, change, converted.price, {}, at);
    subscriptions_.at(row.subscription).last_trade_price = converted.price;
  }
  if (net != Quantity{}) violate(invariant, "the rows add up to", net);
}

void Oracle::on_correction(const FillCorrected& corrected, Time at) {
  constexpr std::string_view invariant = "a correction applies to the fill's own rows";
  if (corrected.rows.empty()) return void(unallocated_fills_.erase(corrected.execution));  // it becomes a drift
  const auto found = fills_.find(corrected.execution);
  const auto command = corrections_.find(corrected.key);
  if (found == fills_.end() || command == corrections_.end() || found->second.allocations.size() != corrected.rows.size())
    violate(invariant, corrected.execution, "has other rows, or nobody corrected it");
  BookedFill& fill = found->second;
  const std::optional<Price> price = command->second;

  for (std::size_t i = 0; i < fill.allocations.size(); ++i) {
    Allocation& part = fill.allocations[i];
    const Money refund = price ? corrected.rows[i].fee : -part.fee;
    if (price && abs(refund - market_value(fill.product, *price - fill.price, part.fee_in_kind)) > fee_tolerance)
      violate(invariant, "the fee of", part.subscription, "changes by", refund);
    book(part.subscription, fill.product, -part.quantity, fill.price, refund, at);
    if (price) book(part.subscription, fill.product, part.quantity, *price, {}, at);
    part.fee += refund;
  }
  if (price) {
    fill.price = *price;
  } else {
    restated_products_.insert(fill.product);
    fill.allocations.clear();
  }
}

// ---- drifts (reconciliation breaks)

Balances Oracle::books_and_drifts() const {
  Balances sum = total();
  for (const auto& [number, drift] : open_drifts()) {
    if (drift.kind == DriftKind::position) sum.add(drift.product, drift.difference, {});
    if (drift.kind == DriftKind::cash && drift.currency.empty()) sum.cash += drift.amount;
  }
  return sum;
}

void Oracle::on_resolution(const DriftResolved& resolved) {
  constexpr std::string_view invariant = "a drift is assigned as the operator specified";
  const auto open = drifts_.extract(resolved.drift);
  if (!open) violate(invariant, "drift", std::to_string(resolved.drift), "is not open");
  const DriftDetected& drift = open.mapped();

  // A drift with several shares is first superseded under the command's key. Each share then appears as a drift of its own.
  if (const auto command = resolutions_.find(resolved.key); command != resolutions_.end()) {
    current_resolution_ = command->second;
    if (current_resolution_->pro_rata) check_pro_rata(drift, *current_resolution_);
  }
  if (resolved.resolution != DriftResolution::assigned) return;
  if (!current_resolution_) violate(invariant, "nobody assigned drift", std::to_string(resolved.drift));

  const ResolveDrift& command = *current_resolution_;
  const bool is_listed_share = std::ranges::any_of(command.shares, [&](const DriftShare& share) {
    return share.subscription == resolved.subscription && share.quantity.value_or(Quantity{}) == drift.difference &&
           share.amount.value_or(Money{}) == drift.amount;
  });
  if (command.shares.empty() ? command.subscription != resolved.subscription : !is_listed_share)
    violate(invariant, "drift", std::to_string(resolved.drift), "goes to another subscription, or in another size");

  if (drift.kind == DriftKind::position) {
    restated_products_.insert(drift.product);
    subscriptions_.at(*resolved.subscription).last_trade_price = *command.price;
    return book(*resolved.subscription, drift.product, drift.difference, *command.price, {}, resolved.at);
  }
  const Money amount = command.price ? fraction_of(drift.amount, command.price->units(), Price::whole(1).units()) : drift.amount;
  if (resolved.subscription) return book(*resolved.subscription, {}, {}, {}, -amount, resolved.at);
  investors_[*command.investor].cash += amount;
  total_.cash += amount;
}

// Checks the shares that the node computed, if the drift consists of one reported cash fact.
void Oracle::check_pro_rata(const DriftDetected& drift, const ResolveDrift& command) const {
  if (drift.kind != DriftKind::cash || !drift.origin || drift.origin->first_at != drift.origin->last_at) return;
  const auto fact = std::ranges::find(broker_.facts(), drift.origin->first_at, &VenueFactReported::at);
  if (fact == broker_.facts().end() || fact->amount != drift.amount || fact->quantity != Quantity{} || entity_has_stopped_)
    return;
  std::map<SubscriptionId, Money> errors = shares_of(*fact);
  if (errors.empty()) return;
  for (const DriftShare& share : command.shares) errors[share.subscription] -= share.amount.value_or(Money{});
  for (const auto& [subscription, error] : errors)
    if (abs(error) > one_cent)
      violate("a drift is shared by the holders at the time of the fact", "the share of", subscription, "is off by", error);
}

}  // namespace tally::account_simulation
