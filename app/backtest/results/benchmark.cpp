// The buy-and-hold benchmark of a backtest: an equally weighted portfolio of its products, bought at their first opens.
#include "app/backtest/results/benchmark.hpp"

#include <algorithm>

#include "app/backtest/prices/bar_prefetch.hpp"
#include "app/backtest/results/figures.hpp"

namespace tally::backtest {
namespace {

// Finds the latest point of a series at or before a given time. The queried times must not decrease.
class PointCursor {
 public:
  PointCursor() = default;
  explicit PointCursor(const Thinned& series) : points_(series.points()) {}

  // Null before the first point.
  const ThinPoint* newest(std::int64_t at) {
    while (passed_ < points_.size() && points_[passed_].at <= at) ++passed_;
    return passed_ == 0 ? nullptr : &points_[passed_ - 1];
  }

 private:
  std::span<const ThinPoint> points_;
  std::size_t passed_ = 0;
};

EquityTerms benchmark_terms(EquityTerms terms) {
  terms.midnight_ends_day = true;
  terms.daily_drawdowns = false;
  return terms;
}

// The copy of an account also has the subscriptions and groups that its plan has created.
bool tests_one_plan(const Config& config) {
  if (config.plans.size() != 1) return false;
  const FollowedPlan& followed = config.plans.front();
  const auto is_planned = [&](const auto& add, ProductId product) {
    return std::ranges::count(followed.investors, add.investor) != 0 &&
           std::ranges::any_of(followed.plan.parts, [&](const PlanPart& part) {
             return part.source == add.source && std::ranges::count(part.products, product) != 0;
           });
  };
  return std::ranges::all_of(config.subscriptions, [&](const AddSubscription& add) { return is_planned(add, add.product); }) &&
         std::ranges::all_of(config.groups, [&](const AddGroup& add) { return is_planned(add, add.products.front()); });
}

double planned_weight_of(const Config& config, ProductId product) {
  double weight = 0;
  for (const PlanPart& part : config.plans.front().plan.parts)
    if (std::ranges::count(part.products, product) != 0)
      weight += static_cast<double>(part.weight.units()) / static_cast<double>(part.products.size());
  return weight;
}

}  // namespace

Benchmark::Benchmark(const Config& config)
    : config_(config), closes_(config.bars.size()), values_(benchmark_terms(config.statistics), Money::whole(1)) {
  const bool follows_plan = tests_one_plan(config);
  for (std::size_t series = 0; series < config.bars.size(); ++series) {
    const BarSource& bars = config.bars[series];
    const ProductDefined* product = config.product(bars.product);
    const bool supplies_rate = std::ranges::count(config.rates, series, &RateSeries::series) != 0;
    if (bars.of != BarsOf::product || !product || !product->base_currency.empty() ||
        (supplies_rate && !config.is_traded(bars.product)))
      continue;
    const auto is_delivery = [&](const ScheduledFact& one) { return one.fact.into == bars.product; };
    if (!config.is_traded(bars.product) && std::ranges::any_of(config.facts, is_delivery)) continue;
    const double weight = follows_plan ? planned_weight_of(config, bars.product) : 1;
    if (weight == 0) continue;
    Holding& holding = holdings_.emplace_back(Holding{.series = series, .weight = weight});
    const auto rate = std::ranges::find(config.rates, product->currency, &RateSeries::currency);
    if (rate == config.rates.end()) continue;
    holding.rate_series = rate->series;
    holding.rate_is_inverted = rate->inverted;
  }
}

// Applies a corporate action. `close` is the product's price just before it.
void Benchmark::take(const AccountFact& fact, Price close) {
  const auto holding =
      std::ranges::find(holdings_, fact.product, [&](const Holding& one) { return config_.bars[one.series].product; });
  if (holding == holdings_.end()) return;
  const double ratio = fact.old_shares > 0 ? static_cast<double>(fact.new_shares) / static_cast<double>(fact.old_shares) : 1;
  double payout_per_share = 0, factor = 1;
  using enum FactKind;
  if (fact.kind == dividend || fact.kind == return_of_capital) payout_per_share = number_of(fact.per_unit.value_or(Money{}));
  if (fact.kind == spin_off) payout_per_share = ratio * number_of(fact.price.value_or(Price{}));
  if (fact.kind == split) factor = ratio;
  if ((fact.kind == cash_offer && !fact.quantity) || fact.kind == delisting || (fact.kind == expiry && fact.price))
    holding->settled = {fact.effective_at, number_of(fact.price.value_or(Price{}))};
  holding->split_shares *= factor;
  if (payout_per_share > 0 && payout_per_share < number_of(close)) {
    factor = number_of(close) / (number_of(close) - payout_per_share);
    holding->cash += payout_per_share * holding->split_shares;
  }
  if (factor != 1)
    holding->shares.emplace_back(fact.effective_at, factor * (holding->shares.empty() ? 1 : holding->shares.back().second));
}

// Returns the holdings that have had a bar. The result is empty if any first price is not positive.
std::vector<const Benchmark::Holding*> Benchmark::holdings(FirstPrices first_prices) const {
  std::vector<const Holding*> priced_holdings;
  for (const Holding& holding : holdings_) {
    if (!first_prices[holding.series]) continue;
    if (*first_prices[holding.series] <= Price{}) return {};
    priced_holdings.push_back(&holding);
  }
  return priced_holdings;
}

double Benchmark::weight_of(const std::vector<const Holding*>& holdings) {
  double sum = 0;
  for (const Holding* holding : holdings) sum += holding->weight;
  return sum;
}

// Returns the growth factor of a holding. Until the product's first bar, its allocation is held as cash. `price` and `rate` (the
// FX rate) may be null.
inline double Benchmark::growth(const Holding& holding, Time at, FirstPrices first_prices, const double* price,
                                const double* rate) {
  if (holding.settled && holding.settled->first < at) price = &holding.settled->second;
  if (!price) return 1;
  const auto later = std::ranges::lower_bound(holding.shares, at, {}, &std::pair<Time, double>::first);
  const double growth_factor =
      *price / number_of(*first_prices[holding.series]) * (later == holding.shares.begin() ? 1 : std::prev(later)->second);
  if (!rate || !holding.rate_series || !first_prices[*holding.rate_series]) return growth_factor;
  const double change = *rate / number_of(*first_prices[*holding.rate_series]);
  return holding.rate_is_inverted ? growth_factor / change : growth_factor * change;
}

// The portfolio's return at the current marks. It is the mean of the holdings' growth factors, minus 1.
double Benchmark::total_return(FirstPrices first_prices, const std::function<Price(ProductId)>& mark, Dividends dividends) const {
  const auto price_of = [&](std::size_t series) { return number_of(mark(config_.bars[series].product)); };
  const std::vector<const Holding*> priced_holdings = holdings(first_prices);
  statistics::Sum growth_factor;
  for (const Holding* holding : priced_holdings) {
    const double price = price_of(holding->series), rate = holding->rate_series ? price_of(*holding->rate_series) : 1;
    if (dividends == Dividends::reinvested || holding->cash == 0) {
      growth_factor.add(holding->weight * growth(*holding, Time{INT64_MAX}, first_prices, &price, &rate));
      continue;
    }
    const double value = (holding->settled ? holding->settled->second : price) * holding->split_shares + holding->cash;
    growth_factor.add(holding->weight * growth({holding->series, holding->rate_series, holding->rate_is_inverted}, {},
                                               first_prices, &value, &rate));
  }
  return priced_holdings.empty() ? Conduct::none : growth_factor.value() / weight_of(priced_holdings) - 1;
}

// Returns false if the benchmark has no positive value.
bool Benchmark::add_sample(const Sample& sample, FirstPrices first_prices, EquityRecord& record) const {
  const auto close_of = [&](std::size_t series) { return closes_[series].first == Time{} ? nullptr : &closes_[series].second; };
  double sum = 0, weight = 0;
  for (const Holding& holding : holdings_) {
    const bool ended = holding.settled && holding.settled->first < sample.first;
    weight += holding.weight;
    sum +=
        !first_prices[holding.series]
            ? holding.weight
            : holding.weight * growth(holding, ended ? sample.first : closes_[holding.series].first, first_prices,
                                      close_of(holding.series), holding.rate_series ? close_of(*holding.rate_series) : nullptr);
  }
  const double value = sum / weight;
  const bool defined = value > 1e-15 && value < 1e15;
  if (defined) record.add(sample.first, {Money::from_units(static_cast<Int128>(value * 1e18)), 0}, sample.second);
  return defined;
}

// Advances through the chunk's bars up to `until`, and values the queued samples on the way.
void Benchmark::pass(const MarketChunk& chunk, Time until, FirstPrices first_prices) {
  auto next = chunk.bars.begin();
  const auto advance_to = [&](Time to) {
    const auto end = std::ranges::upper_bound(next, chunk.bars.end(), to, {}, &BarObserved::closed_at);
    if (closes_.size() == 1 && next != end) next = std::prev(end);
    for (; next != end; ++next) {
      prefetch_after(&*next);
      closes_[chunk.series[static_cast<std::size_t>(next - chunk.bars.begin())]] = {next->closed_at, number_of(next->close)};
    }
  };
  for (const Sample& sample : std::exchange(samples_, {})) {
    advance_to(sample.first);
    defined_ = defined_ && add_sample(sample, first_prices, values_);
    sampled_ = true;
  }
  advance_to(until);
}

std::optional<statistics::Performance> Benchmark::performance(FirstPrices first_prices) const {
  if (!defined_ || (!sampled_ && samples_.empty()) || holdings(first_prices).size() != holdings_.size()) return std::nullopt;
  EquityRecord all = values_;
  for (const Sample& sample : samples_)
    if (!add_sample(sample, first_prices, all)) return std::nullopt;
  return all.report().performance;
}

std::vector<ThinPoint> Benchmark::curve(double initial, FirstPrices first_prices, const std::vector<Thinned>& closes,
                                        const Thinned& samples) const {
  const std::vector<const Holding*> priced_holdings = holdings(first_prices);
  if (priced_holdings.empty()) return {};
  std::vector<ThinPoint> points =
      priced_holdings.size() == 1 ? closes[priced_holdings.front()->series].points() : samples.points();
  const double capital_per_weight = initial / weight_of(priced_holdings);
  for (ThinPoint& point : points) point.last = 0;
  for (const Holding* holding : priced_holdings) {
    PointCursor prices(closes[holding->series]);
    PointCursor rates = holding->rate_series ? PointCursor(closes[*holding->rate_series]) : PointCursor();
    for (ThinPoint& point : points) {
      const ThinPoint *price = prices.newest(point.at), *rate = rates.newest(point.at);
      const bool ended = holding->settled && holding->settled->first.ns < point.at;
      const Time at{price && !ended ? price->at : point.at};  // the number of shares must be that of the price's time
      point.last += capital_per_weight * holding->weight *
                    growth(*holding, at, first_prices, price ? &price->last : nullptr, rate ? &rate->last : nullptr);
    }
  }
  for (ThinPoint& point : points) point.low = point.high = point.last;
  return points;
}

}  // namespace tally::backtest
