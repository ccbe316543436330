// The named indicators of a strategy version for one product, computed by the rule engine from the same anchor bars as its rules.
#pragma once

#include <functional>

#include "actors/tables/split_history.hpp"
#include "node/strategies/anchor_builder.hpp"

namespace tally {

class StrategyIndicators {
 public:
  static constexpr std::size_t count_max = 12;
  // Receives the values of one time step, in the order of names(). A value is NaN during its warm-up.
  using Visit = std::function<void(Time closed_at, const std::vector<double>& values)>;

  // Throws BadRequest if the strategy does not read the product.
  StrategyIndicators(const StrategyVersionAdopted& version, ProductId product, const std::map<ProductId, SplitHistory>& splits);

  // Takes every bar of the tape, in order.
  void take(const BarObserved& bar, const Visit& visit);
  // Call it after the last bar of the warm-up, whose bars may have another length than the tape's.
  void end_history(Time until, const Visit& visit);
  // The indicators that are numbers. Conditions, and those that depend on a position, are left out.
  const std::vector<std::string>& names() const { return names_; }

 private:
  struct Probe {
    strategy::ProgramPtr program;
    strategy::Memory memory;
  };

  void take(const AnchorBar& bar, const Visit& visit);
  void end_step(const Visit& visit);

  AnchorBuilder builder_;
  std::uint32_t role_ = 0;
  std::vector<std::string> names_;
  std::vector<Probe> probes_;
  std::multimap<std::int64_t, std::pair<std::uint32_t, indicators::Scale>> splits_;  // of a role, for bars that close later
  std::vector<std::int64_t> last_bars_;                                              // by role
  std::int64_t step_ = INT64_MIN;
  std::size_t bars_in_step_ = 0;  // 0: it has ended
};

}  // namespace tally
