// The benchmark of a backtest: the total return of an equally weighted portfolio of its products, bought at their first opens.
// A backtest of just one plan weights them in that plan's proportions instead.
//
// It pays no costs or taxes. Dividends and spin-offs are reinvested at the previous close less their value, as in a vendor's
// adjusted close. Foreign products are converted to the account's currency. Products that only supply FX rates are not held.
#pragma once

#include <functional>

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config/config.hpp"
#include "app/backtest/output/thinned.hpp"

namespace tally::backtest {

class Benchmark {
 public:
  using FirstPrices = std::span<const std::optional<Price>>;  // by series

  explicit Benchmark(const Config& config);

  // Applies a corporate action. Call it in time order. `close` is the product's price just before the action.
  void take(const AccountFact& fact, Price close);

  // Queues a sample at a time when the account is sampled. pass() values it after processing the bars up to that time.
  void sample(Time at, std::optional<std::int64_t> day) { samples_.emplace_back(at, day); }
  void pass(const MarketChunk& chunk, Time until, FirstPrices first_prices);
  // Returns nullopt if there are no samples, a product has had no bar, or the value reached zero.
  std::optional<statistics::Performance> performance(FirstPrices first_prices) const;

  enum class Dividends { reinvested, kept_as_cash };
  // NaN if there is no product, or a first price is not positive.
  double total_return(FirstPrices first_prices, const std::function<Price(ProductId)>& mark, Dividends dividends) const;
  // Returns the value of `initial` over time, from the closes of each series. With several products, it uses the times of
  // `samples`.
  std::vector<ThinPoint> curve(double initial, FirstPrices first_prices, const std::vector<Thinned>& closes,
                               const Thinned& samples) const;

 private:
  struct Holding {
    std::size_t series = 0;
    std::optional<std::size_t> rate_series{};
    bool rate_is_inverted = false;
    std::vector<std::pair<Time, double>> shares{};     // history of the shares held per share originally bought
    std::optional<std::pair<Time, double>> settled{};  // the time and price of a final settlement
    double split_shares = 1, cash = 0;                 // per share bought, if nothing is reinvested
    double weight = 1;
  };
  using Sample = std::pair<Time, std::optional<std::int64_t>>;

  std::vector<const Holding*> holdings(FirstPrices first_prices) const;
  static double weight_of(const std::vector<const Holding*>& holdings);
  bool add_sample(const Sample& sample, FirstPrices first_prices, EquityRecord& record) const;
  static double growth(const Holding& holding, Time at, FirstPrices first_prices, const double* price, const double* rate);

  const Config& config_;
  std::vector<Holding> holdings_;
  std::vector<Sample> samples_;                  // not yet valued
  std::vector<std::pair<Time, double>> closes_;  // the latest close of each series; time 0 if there is none yet
  EquityRecord values_;
  bool sampled_ = false, defined_ = true;
};

}  // namespace tally::backtest
