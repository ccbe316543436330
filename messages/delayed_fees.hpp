// Fees that could not be charged at the end of their period, because a price was stale or a position was not reconciled.
#pragma once

#include "messages/accounting.hpp"

namespace tally {

struct DelayedFee {
  FactKind kind = FactKind::management_fee;
  SignalSourceId source{};  // only for a signal provider's share
  Money basis{};            // at the period's end: the accrued management fee, or else equity less the high-water mark
  bool operator==(const DelayedFee&) const = default;
};
BOOST_DESCRIBE_STRUCT(DelayedFee, (), (kind, source, basis))

// A position at the period's end, with the mark that was used to compute DelayedFee::basis.
struct DelayedPosition {
  SubscriptionId subscription{};
  Quantity position{};
  Money foreign{};  // cash and receivables less payables, if the product is in a foreign currency
  PeriodMark mark{};
  bool operator==(const DelayedPosition&) const = default;
};
BOOST_DESCRIBE_STRUCT(DelayedPosition, (), (subscription, position, foreign, mark))

struct DelayedPeriod {
  Time end{};
  std::vector<DelayedFee> fees{};
  std::vector<DelayedPosition> positions{};
  bool operator==(const DelayedPeriod&) const = default;
};
BOOST_DESCRIBE_STRUCT(DelayedPeriod, (), (end, fees, positions))

// All delayed periods of one investor. It replaces the previous list, and moves no money.
struct FeesDelayed {
  static constexpr About about{431, 1, Layer::system, "system.allocation", "investor at", all_fields, Speaker::shard, 7};
  InvestorId investor{};
  std::vector<DelayedPeriod> periods{};  // oldest first; empty: they have been charged
  Time at{};
};
BOOST_DESCRIBE_STRUCT(FeesDelayed, (), (investor, periods, at))

}  // namespace tally
