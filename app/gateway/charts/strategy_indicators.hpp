// Computes a strategy version's named indicators for one product. It uses the rule engine and the same base-timeframe (anchor)
// bars as the strategy.
#pragma once

#include <functional>

#include "actors/rules/tables/split_history.hpp"
#include "node/strategies/anchor_builder.hpp"

namespace tally {

class StrategyIndicators {
 public:
  static constexpr std::size_t count_max = 12;
  // Receives the values of one time step, in the order of names(). A value is NaN during its warm-up.
  using Visit = std::function<void(Time closed_at, const std::vector<double>& values)>;

  // Throws BadRequest if the strategy does not read the product.
  StrategyIndicators(const StrategyVersionAdopted& version, ProductId product, const std::map<ProductId, SplitHistory>& splits);

  // Call this for every recorded bar, in order.
  void add_bar(const BarObserved& bar, const Visit& visit);
  // Call this after the last warm-up bar. Warm-up bars may have a different length than recorded bars.
  void end_history(Time until, const Visit& visit);
  // The indicators that are numbers. Conditions, and those that depend on a position, are left out.
  const std::vector<std::string>& names() const { return names_; }

 private:
  // A compiled program that evaluates one indicator, and its state.
  struct Evaluator {
    strategy::ProgramPtr program;
    strategy::Memory memory;
  };

  void add_bar(const AnchorBar& bar, const Visit& visit);
  void end_step(const Visit& visit);

  AnchorBuilder builder_;
  std::uint32_t role_ = 0;  // the product's index among the strategy's roles (its names for products)
  std::vector<std::string> names_;
  std::vector<Evaluator> evaluators_;
  // Pending stock splits as (role, scale), by time. Each applies to the bars that close later.
  std::multimap<std::int64_t, std::pair<std::uint32_t, indicators::Scale>> splits_;
  std::vector<std::int64_t> last_close_by_role_;  // the last close time, by role
  std::int64_t step_close_ns_ = INT64_MIN;
  std::size_t bars_in_step_ = 0;  // 0 once the current time step is complete
};

}  // namespace tally
