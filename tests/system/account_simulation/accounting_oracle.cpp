// An independent ledger that checks the account's bookings in the randomized accounting tests. It recomputes each holder's share
// of every fill and fact (a corporate action or payment). violate() fails the test with the named invariant.
#include "tests/system/account_simulation/accounting_oracle.hpp"

#include <algorithm>
#include <cmath>

namespace tally::account_simulation {
namespace {

constexpr long double exact_tolerance = 1e-8L;
constexpr long double rounding_tolerance_per_holder = 0.0101L;  // a holder may bear all of the broker's rounding

std::string kind_name(FactKind kind) { return boost::describe::enum_to_string(kind, "?"); }

bool is_fee_of_manager(FactKind kind) {
  return kind == FactKind::management_fee || kind == FactKind::performance_fee || kind == FactKind::provider_share;
}

// Each conversion is rounded, in either direction.
Bounds<Money> dollar_bounds(Bounds<Money> euros, const PriceBounds& prices) {
  if (euros.low == Money{} && euros.high == Money{}) return {};
  const auto at_rate = [](Money amount, Price rate) { return fraction_of(amount, rate.units(), Price::whole(1).units()); };
  const auto [low, high] = prices.at(euro_pair);
  return {std::min(at_rate(euros.low, low), at_rate(euros.low, high)) - Money::from_units(1),
          std::max(at_rate(euros.high, low), at_rate(euros.high, high)) + Money::from_units(1)};
}

}  // namespace

// ---- values

// Rounded down, so that a debt is never understated.
Money AccountingOracle::in_dollars(Money euros) const {
  const Int128 scaled = euros.units() * marks_.at(euro_pair).first.units(), one = Price::whole(1).units();
  return Money::from_units(scaled / one - (scaled % one < 0 ? 1 : 0));
}

Money AccountingOracle::equity(const Holding& holding) const {
  const Money value = holding.position == Quantity{}
                          ? Money{}
                          : traded_value(holding.product, marks_.at(holding.product).first, holding.position);
  return holding.product == euro_share ? holding.cash + in_dollars(holding.euros + value) : holding.cash + value;
}

Money AccountingOracle::equity(InvestorId investor) const {
  Money sum = investors_.contains(investor) ? investors_.at(investor).cash : Money{};
  for (const auto& [id, holding] : subscriptions_)
    if (holding.investor == investor) sum += equity(holding);
  return sum;
}

Money AccountingOracle::receivables(InvestorId investor) const {
  Money sum = investors_.at(investor).receivable;
  for (const auto& [id, holding] : subscriptions_)
    if (holding.investor == investor) sum += holding.receivable + in_dollars(holding.receivable_euros);
  return sum;
}

Money AccountingOracle::total_equity() const {
  Money sum;
  for (const auto& [investor, holding] : investors_) sum += equity(investor);
  return sum;
}

// In the product's currency.
Bounds<Money> AccountingOracle::position_value(const Holding& holding, const PriceBounds& prices) const {
  if (holding.position == Quantity{}) return {};
  const auto found = prices.find(holding.product);
  const Price mark = marks_.at(holding.product).first;
  const auto [low, high] = found == prices.end() ? Bounds<Price>{mark, mark} : found->second;
  const auto [least, most] =
      std::minmax({traded_value(holding.product, low, holding.position), traded_value(holding.product, high, holding.position)});
  return {least, most};
}

Bounds<Money> AccountingOracle::total_equity(const PriceBounds& prices) const {
  Money cash;
  for (const auto& [investor, holding] : investors_) cash += holding.cash;
  Bounds<Money> sum{cash, cash};
  for (const auto& [id, holding] : subscriptions_) {
    Bounds<Money> value = position_value(holding, prices);
    if (holding.product == euro_share) value = dollar_bounds({holding.euros + value.low, holding.euros + value.high}, prices);
    sum = {sum.low + holding.cash + value.low, sum.high + holding.cash + value.high};
  }
  return sum;
}

// The proceeds of a short sale and the notional of a margined product are not part of a cash balance, and nor are receivables.
Borrowed AccountingOracle::borrowed_max(InvestorId investor, PriceBounds prices) const {
  // A later input may record the day's last price.
  for (auto& bounds : prices) bounds.second.include(marks_.at(bounds.first).first);
  Borrowed borrowed;
  Money dollars = investors_.at(investor).cash - investors_.at(investor).receivable;
  for (const auto& [id, holding] : subscriptions_) {
    if (holding.investor != investor) continue;
    const ProductDefined& product = accounting_universe().definition(holding.product);
    const Money value = position_value(holding, prices).low;
    const Money short_value = product.contract || product.margin ? Money{} : std::max(-value, Money{});
    dollars += holding.cash - holding.receivable;
    if (holding.product == euro_share) {
      borrowed.euros += short_value + std::max(short_value - holding.euros + holding.receivable_euros, Money{});
    } else {
      dollars += product.margin ? value : -short_value;
      borrowed.dollars += short_value;
    }
  }
  borrowed.dollars += std::max(-dollars, Money{});
  return borrowed;
}

// ---- events

void AccountingOracle::on_event(const Message& event, Time at) {
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event))
    investors_.try_emplace(transfer->investor, Holding{transfer->investor}).first->second.cash += transfer->amount;
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) {
    investors_.try_emplace(updated->investor, Holding{updated->investor});
    subscriptions_.try_emplace(updated->subscription, Holding{updated->investor, updated->product, updated->source});
  }
  if (const auto* in = get_if<CapitalAllotted>(&event)) move_capital(in->investor, in->subscription, in->amount);
  if (const auto* out = get_if<CapitalReleased>(&event)) move_capital(out->investor, out->subscription, -out->amount);
  if (const auto* adjusted = get_if<BufferAdjusted>(&event))
    for (const BufferShare& share : adjusted->shares) move_capital(adjusted->investor, share.subscription, share.amount);
  if (const auto* split = get_if<FillSplit>(&event)) on_fill(*split);
  if (const auto* cross = get_if<InternalNettingSettled>(&event))
    for (const SplitRow& row : cross->rows) on_trade(row, cross->batch.product, cross->mid, at);
  if (const auto* command = get_if<CorrectFill>(&event)) corrected_price_ = command->price.value_or(Price{});
  if (const auto* corrected = get_if<FillCorrected>(&event))
    for (const CorrectedRow& row : corrected->rows) {
      const Price change = corrected_price_ - broker_.trade(corrected->execution)->last_price;
      book_change(row.intent.subscription, corrected->product, {}, -traded_value(corrected->product, change, row.quantity), at);
    }
  if (const auto* recorded = get_if<FactRecorded>(&event))
    fact_keys_by_number_.try_emplace(recorded->number, recorded->fact->product, recorded->fact->effective_at);
  if (const auto* attributed = get_if<CashAttributed>(&event)) on_cash(*attributed);
  if (const auto* converted = get_if<PositionsConverted>(&event)) on_conversion(*converted, at);
  if (const auto* settled = get_if<PositionsSettled>(&event)) on_settlement(*settled);
}

void AccountingOracle::move_capital(InvestorId investor, SubscriptionId subscription, Money amount) {
  if (amount == Money{}) return;
  Holding& holding = subscriptions_.at(subscription);
  if (holding.investor != investor) violate("capital moves only within one investor", investor, "uses", subscription);
  holding.cash += amount;
  investors_.at(investor).cash -= amount;
}

// Changes a subscription's position and cash. `cash` is in the product's currency.
void AccountingOracle::book_change(SubscriptionId subscription, ProductId product, Quantity quantity, Money cash, Time at) {
  Holding& holding = subscriptions_.at(subscription);
  (product == euro_share ? holding.euros : holding.cash) += cash;
  if (product == euro_pair) return void(holding.euros += Money::parse(quantity.text()));
  if (holding.product != product) violate("a subscription holds only its own product", subscription, "gets", product);
  holding.position += quantity;
  position_history_.push_back({at, subscription, product, quantity});
}

void AccountingOracle::on_trade(const SplitRow& row, ProductId product, Price price, Time at) {
  if (has_ended(product)) violate("no product is traded after its end", row.intent.subscription, "trades", product);
  book_change(row.intent.subscription, product, row.quantity, -traded_value(product, price, row.quantity) - row.fee, at);
}

void AccountingOracle::on_fill(const FillSplit& split) {
  const ExecutionReported& trade = *broker_.trade(split.execution);
  Quantity quantity;
  Money fee;
  for (const SplitRow& row : split.rows) {
    on_trade(row, trade.product, trade.last_price, trade.at);
    OrderShare& share = orders_[trade.order][row.intent.subscription];
    share.value += abs(traded_value(trade.product, trade.last_price, row.quantity));
    share.fee += row.fee;
    quantity += row.quantity;
    fee += row.fee;
    uncharged_coin_fees_[row.investor] += as_long_double(traded_value(fee_coin, marks_.at(fee_coin).first, split.fee_quantity)) *
                                          as_long_double(abs(row.quantity)) / as_long_double(trade.last_quantity);
  }
  if (abs(quantity) != trade.last_quantity || fee != trade.fee)
    violate("a fill is allocated as the broker traded it", split.execution, "has rows of", quantity, "and fees of", fee);
}

void AccountingOracle::check_commissions() const {
  for (const auto& [order, shares] : orders_) {
    OrderShare all;
    for (const auto& [subscription, share] : shares) all = {all.value + share.value, all.fee + share.fee};
    for (const auto& [subscription, share] : shares)
      if (std::abs(as_long_double(share.fee) -
                   as_long_double(all.fee) * as_long_double(share.value) / as_long_double(all.value)) > exact_tolerance)
        violate("an order's commission is shared by notional", subscription, "pays", share.fee, "of", all.fee, "for", order);
  }
  for (const auto& [investor, owed] : uncharged_coin_fees_)
    if (std::abs(owed) > exact_tolerance)
      violate("a fee in a third asset goes to the owners of its fill", investor, "still owes", std::to_string(owed));
}

void AccountingOracle::on_cash(const CashAttributed& attributed) {
  constexpr std::string_view invariant = "the rows of a fact add up to the broker's amount";
  const bool in_euros = !attributed.currency.empty();
  const auto number = fact_keys_by_number_.find(attributed.fact);
  Money paid;
  Money earned;
  for (const CashRow& row : attributed.rows) {
    Holding& owner = investors_.try_emplace(row.investor, Holding{row.investor}).first->second;
    Holding& holding = row.subscription.empty() ? owner : subscriptions_.at(row.subscription);
    if (holding.investor != row.investor || (in_euros && holding.product != euro_share))
      violate(invariant, "a row of", row.investor, "names", row.subscription);
    const Money amount = row.cash + row.residual + row.receivable - row.payable;
    (in_euros ? holding.euros : holding.cash) += amount;
    Money& receivable = in_euros ? holding.receivable_euros : holding.receivable;
    receivable += row.receivable;
    if (receivable < Money{}) violate("a receivable is never negative", row.investor, "has", receivable);
    paid += row.cash + row.residual;
    earned += amount;
    if (attributed.kind == FactKind::broker_fee) uncharged_coin_fees_[row.investor] += as_long_double(amount);
    if (number != fact_keys_by_number_.end()) facts_[number->second].booked[{row.investor, row.subscription}] += amount;
  }
  if (paid != attributed.broker_cash) violate(invariant, kind_name(attributed.kind), "pays", paid, "of", attributed.broker_cash);
  if (is_fee_of_manager(attributed.kind) && (earned != Money{} || paid != Money{}))
    violate("a manager's fee only moves money between investors", kind_name(attributed.kind), "adds", earned);
}

// ---- positions that change without a trade

const AccountFact& AccountingOracle::fact_of(ProductId product, Time effective_at) const {
  const auto found = facts_.find({product, effective_at});
  if (found == facts_.end()) violate("positions change only by a fact that happened", "in", product);
  return found->second.fact;
}

Quantity AccountingOracle::position_before(SubscriptionId subscription, Time at) const {
  Quantity position;
  for (const PositionChange& change : position_history_)
    if (change.subscription == subscription && change.at < at) position += change.quantity;
  return position;
}

// Checks one holder's new quantity and cash after a corporate action or an option exercise. A fraction of a share is paid at the
// converted price, and an exercise at the strike.
void AccountingOracle::check_conversion(const AccountFact& fact, const ConvertedRow& row) const {
  const Quantity held = position_before(row.subscription, fact.effective_at);  // trades since then are in new shares
  const long double before = as_long_double(held), after = as_long_double(held + row.after - row.before);
  const long double delivered = as_long_double(row.delivered);
  long double cash = 0;
  bool quantities_match = true;
  if (fact.kind == FactKind::cash_offer || (fact.kind == FactKind::share_exchange && fact.per_unit)) {
    const long double surrendered = before - after, price = as_long_double(*fact.price);
    const long double ratio =
        static_cast<long double>(fact.new_shares) / static_cast<long double>(std::max<std::int64_t>(fact.old_shares, 1));
    cash = surrendered * price - (fact.per_unit ? delivered * (price - as_long_double(*fact.per_unit)) / ratio : 0);
    quantities_match = std::abs(surrendered * ratio - delivered) < 1 &&
                       (fact.quantity ? surrendered >= 0 && surrendered <= std::max(before, 0.0L) : after == 0);
  } else if (fact.new_shares > 0) {
    const long double ratio = static_cast<long double>(fact.new_shares) / static_cast<long double>(fact.old_shares);
    const long double fraction = before * ratio - (fact.kind == FactKind::split ? after : delivered);
    const bool is_spin_off = fact.kind == FactKind::spin_off;
    cash = fraction * as_long_double(*fact.price) / (is_spin_off ? 1 : ratio);
    quantities_match = std::abs(fraction) < 1 && before * after >= 0 && before * delivered >= 0 &&
                       (fact.kind == FactKind::split || after == (is_spin_off ? before : 0));
  } else {
    const ProductDefined& option = accounting_universe().definition(fact.product);
    const auto shares =
        static_cast<long double>(option.contract->kind == ContractKind::call ? option.multiplier : -option.multiplier);
    cash = -delivered * as_long_double(option.contract->strike);
    quantities_match = delivered == (before - after) * shares &&
                       (fact.quantity ? before <= after && after <= std::max(before, 0.0L) : after == 0);
  }
  if (!quantities_match || std::abs(as_long_double(row.cash + row.residual) - cash) > rounding_tolerance_per_holder)
    violate("each holder is converted as if alone at the broker", kind_name(fact.kind), "takes", row.subscription, "from",
            row.before, "to", row.after, "and", row.delivered, "for", row.cash + row.residual, "instead of",
            std::to_string(cash));
}

void AccountingOracle::on_conversion(const PositionsConverted& converted, Time at) {
  constexpr std::string_view invariant = "a conversion reaches every holder";
  if (converted.kind == FactKind::opening_balance) {  // lifecycle_generators.cpp compares it with the table
    const ConvertedRow& row = converted.rows.at(0);
    return book_change(row.subscription, converted.product, row.after - row.before, row.cash, at);
  }
  if (converted.kind == FactKind::cash_in_lieu) {
    const Quantity lot = accounting_universe().definition(converted.product).lot;
    Quantity sum;
    for (const ConvertedRow& row : converted.rows) {
      const Money cash = traded_value(converted.product, converted.price, row.before - row.after);
      if (abs(row.after - row.before) >= lot || row.before != subscriptions_.at(row.subscription).position ||
          cash != row.cash + row.residual)
        violate("only fractions of a lot pass between investors, at one price", row.subscription, "gets", row.cash, "for",
                row.before);
      sum += row.after - row.before;
      book_change(row.subscription, converted.product, row.after - row.before, cash, at);
    }
    if (sum != Quantity{})
      violate("fractions of a lot do not change the account's position", converted.product, "changes by", sum);
    return;
  }
  const bool is_fee = converted.kind == FactKind::broker_fee;
  const AccountFact fact = is_fee ? AccountFact{converted.kind, at} : fact_of(converted.product, converted.effective_at);
  auto& [mark, marked_at] = marks_.at(converted.product);
  for (const auto& [id, holding] : subscriptions_)
    if (holding.product == converted.product && !is_fee && !fact.quantity &&
        position_before(id, fact.effective_at) != Quantity{} &&
        std::ranges::count(converted.rows, id, &ConvertedRow::subscription) != 1)
      violate(invariant, id, "has no row");
  for (const ConvertedRow& row : converted.rows) {
    const Money cash = row.cash + row.residual;
    if (row.before != subscriptions_.at(row.subscription).position)
      violate(invariant, row.subscription, "did not hold", row.before);
    if (!is_fee)
      check_conversion(fact, row);
    else if (row.after < Quantity{} || cash != traded_value(fee_coin, mark, row.before - row.after))
      violate("a fee in a third asset is bought from its holders at the mark", row.subscription, "gets", cash);
    book_change(row.subscription, converted.product, row.after - row.before, row.receiver.empty() ? cash : Money{},
                fact.effective_at);
    if (row.receiver.empty()) continue;
    const Holding receiver{row.investor, converted.into, SignalSourceId("delivered")};
    if (subscriptions_.try_emplace(row.receiver, receiver).first->second.investor != row.investor)
      violate("shares are delivered to their own investor", row.receiver, "is not of", row.investor);
    book_change(row.receiver, converted.into, row.delivered, cash, fact.effective_at);
  }
  if (fact.kind == FactKind::split && marked_at <= fact.effective_at)
    mark = Price::from_units((2 * mark.units() * fact.old_shares + fact.new_shares) / (2 * fact.new_shares));
  if (converted.ended) ended_products_.insert(converted.product);
}

void AccountingOracle::on_settlement(const PositionsSettled& settled) {
  constexpr std::string_view invariant = "a settlement closes every position at one price";
  const AccountFact& fact = fact_of(settled.product, settled.effective_at);
  for (const SettledRow& row : settled.rows) {
    if (row.quantity == Quantity{}) continue;
    if (fact.kind == FactKind::exercise) violate(invariant, settled.product, "was in the money");
    const Money cash = -traded_value(settled.product, fact.price.value_or(Price{}), row.quantity);
    if (abs(row.cash + row.residual - cash) > one_cent)
      violate(invariant, row.subscription, "gets", row.cash + row.residual, "instead of", cash);
    book_change(row.subscription, settled.product, row.quantity, row.cash + row.residual, fact.effective_at);
  }
  for (const auto& [id, holding] : subscriptions_)
    if (holding.product == settled.product && holding.position != Quantity{}) violate(invariant, id, "still holds it");
  ended_products_.insert(settled.product);
}

// ---- cash facts

// Computes each holder's expected part of a payment: its position times the amount per unit. Any difference from the broker's
// total is shared by the holders on the side of the account's net position. The long holders share the tax.
std::map<AccountingOracle::Holder, long double> AccountingOracle::expected_amounts_of(const AccountFact& fact) const {
  std::map<Holder, long double> held;
  for (const PositionChange& change : position_history_)
    if (change.product == fact.product && change.at < fact.effective_at)
      held[{subscriptions_.at(change.subscription).investor, change.subscription}] += as_long_double(change.quantity);
  long double longs = 0, shorts = 0;
  for (const auto& [holder, position] : held) (position > 0 ? longs : shorts) += position;
  const long double net = longs + shorts;

  long double per_unit = as_long_double(fact.per_unit.value_or(Money{}));
  if (fact.kind == FactKind::funding)
    per_unit = -as_long_double(traded_value(fact.product, *fact.price, Quantity::whole(1))) * as_long_double(*fact.rate);
  if (fact.kind == FactKind::coupon) per_unit = as_long_double(*fact.broker_amount) / net;
  const long double broker_difference = as_long_double(fact.broker_amount.value_or(Money{})) - net * per_unit;
  const long double tax = as_long_double(fact.broker_tax.value_or(Money{}));
  std::map<Holder, long double> shares;
  for (const auto& [holder, position] : held) {
    shares[holder] = position * per_unit;
    if (position * net > 0) shares[holder] += broker_difference * position / (net > 0 ? longs : shorts);
    if (position > 0) shares[holder] -= tax * position / longs;
  }
  return shares;
}

void AccountingOracle::check_shares(const AccountFact& fact) const {
  constexpr std::string_view invariant = "a fact belongs to those who held at its time";
  const std::map<Holder, Money>& booked = facts_.at({fact.product, fact.effective_at}).booked;
  if (fact.product.empty()) {
    for (const auto& [holder, amount] : booked)
      if (fact.kind == FactKind::account_charge && (amount > Money{} || holder.first != fact.investor.value_or(holder.first)))
        violate(invariant, holder.first, "gets", amount, "of a charge");
    return;
  }
  const bool is_cash = fact.kind <= FactKind::borrow_fee || fact.kind == FactKind::coupon;
  std::map<Holder, long double> errors = is_cash ? expected_amounts_of(fact) : std::map<Holder, long double>{};
  for (const auto& [holder, amount] : booked) errors[holder] -= as_long_double(amount);
  for (const auto& [holder, error] : errors)
    if (std::abs(error) > (is_cash ? exact_tolerance : rounding_tolerance_per_holder))
      violate(invariant, holder.second, "lacks", std::to_string(error), "of the", kind_name(fact.kind), "in", fact.product);
}

void AccountingOracle::check_reversed(const AccountFact& fact) const {
  for (const auto& [holder, amount] : facts_.at({fact.product, fact.effective_at}).booked)
    if (amount != Money{}) violate("a reversal undoes every row", holder.first, holder.second, "keeps", amount);
}

std::uint64_t AccountingOracle::number_of(const AccountFact& fact) const {
  for (const auto& [number, key] : fact_keys_by_number_)
    if (key == FactKey{fact.product, fact.effective_at}) return number;
  return 0;
}

}  // namespace tally::account_simulation
