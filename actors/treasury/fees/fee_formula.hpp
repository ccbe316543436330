// The fee formulas: pure functions of a fee's inputs (FeeBasis), shared by assessment and restatement.
#pragma once

#include <functional>
#include <map>
#include <tuple>

#include "messages/fees.hpp"

namespace tally {

struct FeeResult {
  Money high_water_mark{};  // the first three fields are as in FeeBalance
  Money accrued{};
  Money charged{};
  Money hurdle{};  // FeeHurdle::accrued
};

FeeResult compute_fee(const FeeBasis& basis, FeeOccasion occasion, Money unit);

// The result has the sign of `equity`.
Money daily_management_fee(Money equity, Ratio yearly_rate);

// The result has the sign of `high_water_mark`.
Money daily_hurdle(Money high_water_mark, Ratio yearly_rate);

// The cost that a restatement adds to each past assessment, for readers of the journal. A restating FeeBasisRecorded lists each
// row twice: as it was, and as it is now.
class RestatedFeeCosts {
 public:
  using Visit = std::function<void(const FeeBasis& row, Money cost)>;  // > 0: the investor pays more

  // Call with the events of one restatement, in order. A new assessment is ignored. The next FeesAssessed ends the restatement,
  // and may book an additional amount for days whose rows are no longer kept.
  void take(const FeeBasisRecorded& basis, Money unit, const Visit& visit);

 private:
  std::map<std::tuple<InvestorId, FactKind, SignalSourceId>, Money> payables_;
};

}  // namespace tally
