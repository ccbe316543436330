// The margin check for an account at a simulated venue. The account is insolvent ("lost") once its equity is below the
// maintenance margin, which is the fraction `maintenance_margin_` of its gross exposure.
#include "actors/host/backtest/solvency.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/capital.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/simulated_exchange/bar_path.hpp"

namespace tally::backtest {

// Updates the cash and the positions from an event of the account.
void Solvency::hear(const Event& event) {
  if (const auto* fill = get_if<FillSplit>(&event.body)) {
    ProductPosition& position = positions_[fill->batch.product];
    position.multiplier = multiplier_of(*fill);
    position.currency = fill->currency;
    position.filled_at = fill->at;
    position.fill_price = fill->price;
    apply_trade(fill->batch.product, fill->quantity, fill->price, fill->fee);
    last_fill_ = std::max(last_fill_, fill->at);
  } else if (const auto* paid = get_if<InvestorLedgerUpdated>(&event.body)) {
    cash_ += paid->amount;
    watch_outdated_ = true;
  } else if (const auto* fact = get_if<VenueFactReported>(&event.body)) {
    apply_trade(fact->product, fact->quantity, fact->price, -fact->amount);
    liquidated_ = true;
  } else if (const auto* defined = get_if<ProductDefined>(&event.body)) {
    if (!defined->currency.empty()) positions_[defined->product].currency = defined->currency;
  } else if (liquidated_) {
    return;
  } else if (const auto* cash = get_if<CashAttributed>(&event.body)) {
    apply(*cash);
  } else if (const auto* converted = get_if<PositionsConverted>(&event.body)) {
    apply(*converted);
  } else if (const auto* settled = get_if<PositionsSettled>(&event.body)) {
    apply(*settled);
  }
}

void Solvency::apply_trade(ProductId product, Quantity quantity, Price price, Money fee) {
  ProductPosition& position = positions_[product];
  position.quantity += quantity;
  add_cash(position, -notional(price, quantity, position.multiplier) - fee);
}

void Solvency::add_cash(ProductPosition& position, Money amount) {
  (position.currency.empty() ? cash_ : position.foreign_cash) += amount;
  watch_outdated_ = true;
}

// A receivable counts as cash, because the price has already dropped by it.
void Solvency::apply(const CashAttributed& fact) {
  Money amount;
  for (const CashRow& row : fact.rows) amount += row.amount();
  if (amount == Money{}) return;
  watch_outdated_ = true;
  if (fact.currency.empty()) return void(cash_ += amount);
  const auto same_currency =
      std::ranges::find_if(positions_, [&](const auto& position) { return position.second.currency == fact.currency; });
  if (same_currency != positions_.end()) add_cash(same_currency->second, amount);
}

void Solvency::apply(const PositionsConverted& fact) {
  for (const ConvertedRow& row : fact.rows) {
    positions_[fact.product].quantity += row.after - row.before;
    if (row.delivered == Quantity{}) continue;
    positions_[fact.into].quantity += row.delivered;
    positions_[fact.into].fill_price = fact.price;
  }
  ProductPosition& position = positions_[fact.product];
  add_cash(position, fact.broker_cash);
  if (fact.kind != FactKind::split) return;
  position.split = RecentSplit{fact.product, fact.effective_at, fact.new_shares, fact.old_shares};
  position.fill_price = price_after_split(position.fill_price, fact.new_shares, fact.old_shares);
}

void Solvency::apply(const PositionsSettled& fact) {
  ProductPosition& position = positions_[fact.product];
  position.quantity = {};
  add_cash(position, fact.broker_cash);
}

// Zero if the product is in the account's currency, or no rate is known.
Price Solvency::rate_of(ProductId product, const ProductPosition& position) const {
  const std::optional<MarkCaptured> mark = position.currency.empty() ? std::nullopt : newest_mark_(product);
  return mark && mark->rate ? mark->rate->price : Price{};
}

// Registers a price watch that triggers if equity falls below zero or below the maintenance margin.
void Solvency::set_watch() {
  watch_outdated_ = false;
  PriceWatch watch;
  for (const auto& [product, position] : positions_) {
    if (position.quantity == Quantity{} && position.foreign_cash == Money{}) continue;
    watch.held.push_back(
        {product, position.quantity, position.multiplier, {}, rate_of(product, position), position.foreign_cash});
    if (position.split) watch.splits.push_back(*position.split);
  }
  watch.worth_least = -cash_;
  watch.cash = cash_;
  const Int128 one = Ratio::whole(1).units();
  if (maintenance_margin_ > Ratio{})
    watch.leverage_most = Ratio::from_units(static_cast<std::int64_t>(one * one / maintenance_margin_.units()));
  static const EntityRef provider{EntityKind::simulated_exchange, Symbol("provider")};
  watches_.set(provider, std::move(watch), false, false);
}

bool Solvency::lost() {
  return watches().any_reached() && !watches_.reached([](const EntityRef&) { return false; }).empty();
}

Price Solvency::price_at(const BarObserved& bar, Time at) const {
  const auto position = positions_.find(bar.product);
  if (position != positions_.end() && position->second.split && bar.closed_at <= position->second.split->effective_at)
    return price_after_split(bar.close, position->second.split->new_shares, position->second.split->old_shares);
  if (at >= bar.closed_at) return bar.close;
  if (position != positions_.end() && at < position->second.filled_at)
    return std::clamp(position->second.fill_price, bar.low, bar.high);
  return matching::price_on(matching::path_of(bar), at);
}

template <class PriceOf>
bool Solvency::meets_margin(const LastBar& last_bar, PriceOf price_of) const {
  Money equity = cash_, gross;
  for (const auto& [product, position] : positions_) {
    if (position.quantity == Quantity{} && position.foreign_cash == Money{}) continue;
    const BarObserved* bar = last_bar(product);
    const Money value = notional(bar ? price_of(position, *bar) : position.fill_price, position.quantity, position.multiplier);
    const Price rate = rate_of(product, position);
    equity += position.currency.empty() ? value : in_account_currency(value + position.foreign_cash, rate);
    gross += abs(position.currency.empty() ? value : in_account_currency(value, rate));
  }
  return equity >= share_of(gross, maintenance_margin_);
}

bool Solvency::meets_margin_at(Time at, const LastBar& last_bar) const {
  return meets_margin(last_bar, [&](const ProductPosition&, const BarObserved& bar) { return price_at(bar, at); });
}

// Equity is linear between the corners of the intrabar price paths. So checking the corners detects a breach, and bisection finds
// its time.
std::optional<Time> Solvency::lost_within(Time now, const LastBar& last_bar) const try {
  const auto worst_price = [this](const ProductPosition& position, const BarObserved& bar) {
    if (position.split && bar.closed_at <= position.split->effective_at) return price_at(bar, bar.closed_at);
    return position.quantity > Quantity{} ? bar.low : bar.high;
  };
  if (maintenance_margin_ < Ratio::whole(1) && meets_margin(last_bar, worst_price)) return std::nullopt;
  std::vector<Time> corners;
  for (const auto& [product, position] : positions_)
    if (const BarObserved* bar = position.quantity == Quantity{} ? nullptr : last_bar(product); bar && bar->closed_at == now)
      for (const matching::Point& corner : matching::path_of(*bar)) corners.push_back(corner.at);
  std::ranges::sort(corners);
  corners.erase(std::unique(corners.begin(), corners.end()), corners.end());
  const auto first = std::ranges::find_if(corners, [&](Time at) { return !meets_margin_at(at, last_bar); });
  if (first == corners.end()) return std::nullopt;
  Time solvent_at = first == corners.begin() ? *first : *(first - 1), insolvent_at = *first;
  while (insolvent_at - solvent_at > 1) {
    const Time middle = solvent_at + (insolvent_at - solvent_at) / 2;
    (meets_margin_at(middle, last_bar) ? solvent_at : insolvent_at) = middle;
  }
  return insolvent_at;
} catch (const DecimalError&) {  // the market value overflows, which the risk authority reports
  return std::nullopt;
}

}  // namespace tally::backtest
