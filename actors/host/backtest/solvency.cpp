// The margin check for an account at a simulated venue. The account is insolvent ("lost") once its equity is below the
// maintenance margin, which is the fraction `share_` of its gross exposure.
#include "actors/host/backtest/solvency.hpp"

#include <algorithm>
#include <utility>

#include "actors/capital.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/simulated_exchange/bar_path.hpp"

namespace tally::backtest {

// Updates the cash and the positions from an event of the account.
void Solvency::hear(const Event& event) {
  if (const auto* fill = std::get_if<FillSplit>(&event.body)) {
    Held& held = held_[fill->batch.product];
    held.multiplier = multiplier_of(*fill);
    held.currency = fill->currency;
    held.filled_at = fill->at;
    held.fill_price = fill->price;
    trade(fill->batch.product, fill->quantity, fill->price, fill->fee);
    last_fill_ = std::max(last_fill_, fill->at);
  } else if (const auto* paid = std::get_if<InvestorLedgerUpdated>(&event.body)) {
    cash_ += paid->amount;
    changed_ = true;
  } else if (const auto* fact = std::get_if<VenueFactReported>(&event.body)) {
    trade(fact->product, fact->quantity, fact->price, -fact->amount);
    liquidated_ = true;
  } else if (const auto* defined = std::get_if<ProductDefined>(&event.body)) {
    if (!defined->currency.empty()) held_[defined->product].currency = defined->currency;
  } else if (liquidated_) {
    return;
  } else if (const auto* cash = std::get_if<CashAttributed>(&event.body)) {
    take(*cash);
  } else if (const auto* converted = std::get_if<PositionsConverted>(&event.body)) {
    take(*converted);
  } else if (const auto* settled = std::get_if<PositionsSettled>(&event.body)) {
    take(*settled);
  }
}

void Solvency::trade(ProductId product, Quantity quantity, Price price, Money fee) {
  Held& held = held_[product];
  held.quantity += quantity;
  pay(held, -notional(price, quantity, held.multiplier) - fee);
}

void Solvency::pay(Held& held, Money amount) {
  (held.currency.empty() ? cash_ : held.foreign_cash) += amount;
  changed_ = true;
}

// A receivable counts as cash, because the price has already dropped by it.
void Solvency::take(const CashAttributed& fact) {
  Money amount;
  for (const CashRow& row : fact.rows) amount += row.amount();
  if (amount == Money{}) return;
  changed_ = true;
  if (fact.currency.empty()) return void(cash_ += amount);
  const auto same_currency = std::ranges::find_if(held_, [&](const auto& held) { return held.second.currency == fact.currency; });
  if (same_currency != held_.end()) pay(same_currency->second, amount);
}

void Solvency::take(const PositionsConverted& fact) {
  for (const ConvertedRow& row : fact.rows) {
    held_[fact.product].quantity += row.after - row.before;
    if (row.delivered == Quantity{}) continue;
    held_[fact.into].quantity += row.delivered;
    held_[fact.into].fill_price = fact.price;
  }
  Held& held = held_[fact.product];
  pay(held, fact.broker_cash);
  if (fact.kind != FactKind::split) return;
  held.split = RecentSplit{fact.product, fact.effective_at, fact.new_shares, fact.old_shares};
  held.fill_price = price_after_split(held.fill_price, fact.new_shares, fact.old_shares);
}

void Solvency::take(const PositionsSettled& fact) {
  Held& held = held_[fact.product];
  held.quantity = {};
  pay(held, fact.broker_cash);
}

// Zero if the product is in the account's currency, or no rate is known.
Price Solvency::rate_of(ProductId product, const Held& held) const {
  const std::optional<MarkCaptured> mark = held.currency.empty() ? std::nullopt : newest_(product);
  return mark && mark->rate ? mark->rate->price : Price{};
}

void Solvency::set_watch() {
  changed_ = false;
  PriceWatch watch;
  for (const auto& [product, held] : held_) {
    if (held.quantity == Quantity{} && held.foreign_cash == Money{}) continue;
    watch.held.push_back({product, held.quantity, held.multiplier, {}, rate_of(product, held), held.foreign_cash});
    if (held.split) watch.splits.push_back(*held.split);
  }
  watch.worth_least = -cash_;
  watch.cash = cash_;
  const Int128 one = Ratio::whole(1).units();
  if (share_ > Ratio{}) watch.leverage_most = Ratio::from_units(static_cast<std::int64_t>(one * one / share_.units()));
  static const EntityRef provider{EntityKind::simulated_exchange, Symbol("provider")};
  watches_.set(provider, std::move(watch), false, false);
}

bool Solvency::lost() {
  return watches().any_reached() && !watches_.reached([](const EntityRef&) { return false; }).empty();
}

Price Solvency::price_at(const BarObserved& bar, Time at) const {
  const auto held = held_.find(bar.product);
  if (held != held_.end() && held->second.split && bar.closed_at <= held->second.split->effective_at)
    return price_after_split(bar.close, held->second.split->new_shares, held->second.split->old_shares);
  if (at >= bar.closed_at) return bar.close;
  if (held != held_.end() && at < held->second.filled_at) return std::clamp(held->second.fill_price, bar.low, bar.high);
  return matching::price_on(matching::path_of(bar), at);
}

template <class PriceOf>
bool Solvency::covered(const LastBar& last_bar, PriceOf price_of) const {
  Money equity = cash_, gross;
  for (const auto& [product, held] : held_) {
    if (held.quantity == Quantity{} && held.foreign_cash == Money{}) continue;
    const BarObserved* bar = last_bar(product);
    const Money value = notional(bar ? price_of(held, *bar) : held.fill_price, held.quantity, held.multiplier);
    const Price rate = rate_of(product, held);
    equity += held.currency.empty() ? value : in_account_currency(value + held.foreign_cash, rate);
    gross += abs(held.currency.empty() ? value : in_account_currency(value, rate));
  }
  return equity >= share_of(gross, share_);
}

bool Solvency::covered_at(Time at, const LastBar& last_bar) const {
  return covered(last_bar, [&](const Held&, const BarObserved& bar) { return price_at(bar, at); });
}

// Equity is linear between the corners of the intrabar price paths. So checking the corners detects a breach, and bisection finds
// its time.
std::optional<Time> Solvency::lost_within(Time now, const LastBar& last_bar) const try {
  const auto worst_price = [this](const Held& held, const BarObserved& bar) {
    if (held.split && bar.closed_at <= held.split->effective_at) return price_at(bar, bar.closed_at);
    return held.quantity > Quantity{} ? bar.low : bar.high;
  };
  if (share_ < Ratio::whole(1) && covered(last_bar, worst_price)) return std::nullopt;
  std::vector<Time> corners;
  for (const auto& [product, held] : held_)
    if (const BarObserved* bar = held.quantity == Quantity{} ? nullptr : last_bar(product); bar && bar->closed_at == now)
      for (const matching::Point& corner : matching::path_of(*bar)) corners.push_back(corner.at);
  std::ranges::sort(corners);
  corners.erase(std::unique(corners.begin(), corners.end()), corners.end());
  const auto first = std::ranges::find_if(corners, [&](Time at) { return !covered_at(at, last_bar); });
  if (first == corners.end()) return std::nullopt;
  Time covered = first == corners.begin() ? *first : *(first - 1), lost = *first;
  while (lost - covered > 1) {
    const Time middle = covered + (lost - covered) / 2;
    (covered_at(middle, last_bar) ? covered : lost) = middle;
  }
  return lost;
} catch (const DecimalError&) {  // the market value overflows, which the risk authority reports
  return std::nullopt;
}

}  // namespace tally::backtest
