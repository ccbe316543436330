#include "actors/host/backtest/solvency.hpp"

#include <algorithm>
#include <utility>

#include "actors/risk_authority/exposure.hpp"
#include "actors/simulated_exchange/bar_path.hpp"

namespace tally::backtest {

void Solvency::hear(const Event& event) {
  if (const auto* fill = std::get_if<FillSplit>(&event.body)) {
    trade(fill->batch.product, fill->quantity, fill->price, fill->fee, fill->multiplier);
    Held& held = held_[fill->batch.product];
    held.filled_at = fill->at;
    held.fill_price = fill->price;
    last_fill_ = std::max(last_fill_, fill->at);
  } else if (const auto* paid = std::get_if<InvestorLedgerUpdated>(&event.body)) {
    cash_ += paid->amount;
    changed_ = true;
  } else if (const auto* fact = std::get_if<VenueFactReported>(&event.body)) {
    trade(fact->product, fact->quantity, fact->price, -fact->amount, held_[fact->product].multiplier);
  }
}

void Solvency::trade(ProductId product, Quantity quantity, Price price, Money fee, std::int64_t multiplier) {
  cash_ -= notional(price, quantity, multiplier) + fee;
  Held& held = held_[product];
  held.quantity += quantity;
  held.multiplier = multiplier;
  changed_ = true;
}

PriceWatches& Solvency::watches() {
  if (!std::exchange(changed_, false)) return watches_;
  PriceWatch watch;
  for (const auto& [product, held] : held_)
    if (held.quantity != Quantity{}) watch.held.push_back({product, held.quantity, held.multiplier, {}});
  watch.worth_least = -cash_;
  watch.cash = cash_;
  const Int128 one = Ratio::whole(1).units();
  if (share_ > Ratio{}) watch.leverage_most = Ratio::from_units(static_cast<std::int64_t>(one * one / share_.units()));
  static const EntityRef provider{EntityKind::simulated_exchange, Symbol("provider")};
  watches_.set(provider, std::move(watch));
  return watches_;
}

bool Solvency::lost() {
  return !watches().reached([](const EntityRef&) { return false; }).empty();
}

Price Solvency::price_at(const BarObserved& bar, Time at) const {
  if (at >= bar.closed_at) return bar.close;
  const auto held = held_.find(bar.product);
  if (held != held_.end() && at < held->second.filled_at) return std::clamp(held->second.fill_price, bar.low, bar.high);
  return matching::price_on(matching::path_of(bar), at);
}

bool Solvency::covered_at(Time at, const LastBar& last_bar) const {
  Money equity = cash_, gross;
  for (const auto& [product, held] : held_) {
    if (held.quantity == Quantity{}) continue;
    const BarObserved* bar = last_bar(product);
    const Money value = notional(bar ? price_at(*bar, at) : held.fill_price, held.quantity, held.multiplier);
    equity += value;
    gross += abs(value);
  }
  return equity >= share_of(gross, share_);
}

// Equity is linear between the corners of the paths, so the corners show whether it gets too low, and bisection finds when.
std::optional<Time> Solvency::lost_within(Time now, const LastBar& last_bar) const try {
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
