// The benchmark of a backtest: the total return of an equally weighted portfolio of its products, bought at their first opens.
//
// It pays no costs or taxes. Dividends and spin-offs are reinvested at the previous close less their value, as in a vendor's
// adjusted close. Foreign products are converted to the account's currency. The products that supply rates are not held.
#pragma once

#include <functional>

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config.hpp"
#include "app/backtest/thinned.hpp"

namespace tally::backtest {

class Benchmark {
 public:
  using FirstPrices = std::span<const std::optional<Price>>;  // by series

  explicit Benchmark(const Config& config);

  // Call it in time order. `close` is the product's price just before the fact.
  void take(const AccountFact& fact, Price close);

  // The benchmark is sampled at the same times as the account. Its value follows when pass() has seen the bars up to that time.
  void sample(Time at, std::optional<std::int64_t> day) { samples_.emplace_back(at, day); }
  void pass(const MarketChunk& chunk, Time until, FirstPrices first);
  // None without samples, if a product has had no bar, or if the value reached zero.
  std::optional<statistics::Performance> performance(FirstPrices first) const;

  enum class Dividends { reinvested, kept_as_cash };
  // NaN if there is no product, or a first price is not positive.
  double total_return(FirstPrices first, const std::function<Price(ProductId)>& mark, Dividends dividends) const;
  // The value of `initial` over time, from the closes of each series. With several products it has the times of `samples`.
  std::vector<ThinPoint> curve(double initial, FirstPrices first, const std::vector<Thinned>& closes,
                               const Thinned& samples) const;

 private:
  struct Holding {
    std::size_t series = 0;
    std::optional<std::size_t> rate_series{};
    bool rate_is_inverted = false;
    std::vector<std::pair<Time, double>> shares{};     // per share bought, after each time
    std::optional<std::pair<Time, double>> settled{};  // the final price
    double split_shares = 1, cash = 0;                 // per share bought, if nothing is reinvested
  };
  using Sample = std::pair<Time, std::optional<std::int64_t>>;

  std::vector<const Holding*> holdings(FirstPrices first) const;
  bool add_sample(const Sample& sample, FirstPrices first, EquityRecord& record) const;
  static double growth(const Holding& holding, Time at, FirstPrices first, const double* price, const double* rate);

  const Config& config_;
  std::vector<Holding> holdings_;
  std::vector<Sample> samples_;                  // not yet valued
  std::vector<std::pair<Time, double>> closes_;  // the newest of each series; ns 0: none
  EquityRecord values_;
  bool sampled_ = false, defined_ = true;
};

}  // namespace tally::backtest
