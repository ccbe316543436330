// The allocation rule: how an investor's money moves among the weighted parts of a plan.
//
// A part that holds or may buy a product is counted in lots. Any other part, such as cash or a flat source, is counted in money.
// The distance from the plan is the sum of each counted part's distance from its target, and that of all the other money.
//
// Invariants
// - The capitals add up to the equities, plus a deposit or less a payout. No capital is below its part's locked amount.
// - A deposit sells nothing, and a payout buys nothing. No trade is below the broker's minimum.
// - Only the remainders of counted parts are spent together. Together they are then less than the dearest order.
// - A rebalance trades only if that reduces the distance, or if the lots exceed the equity by more than `overdraft_max`.
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "messages/decimal.hpp"

namespace tally {

enum class Flow : std::uint8_t {
  gather,     // takes the counted parts' remainders and income out, if they and a deposit of `amount` then buy more
  deposit,    // invests `amount`
  payout,     // raises `amount`, or all that is not locked
  restore,    // after a payout, sells for at most `amount` to refill the cash and the flat parts
  rebalance,  // sells and buys
  purchase,   // the second half of a rebalance, with the actual proceeds
  level       // the same without buying
};

struct AllocationRequest {
  Flow flow = Flow::deposit;
  Money unit;  // the currency's minimum unit
  Money amount{};
  Money overdraft_max{};     // these two of a rebalance
  Money settled_distance{};  // no trade is made within this distance
};

struct AllocationPart {
  Ratio weight;                 // relative to the other parts
  Money equity;                 // only cash may be negative
  Money locked{};               // cannot leave the part in this flow; from 0 to `equity`
  bool joins_previous = false;  // another slot of the same group. A deposit goes to the group first, and then to its slots

  Money lot_capital{};    // the capital that one lot needs; zero: the part is counted in money
  Money purchase_cost{};  // these two per lot. The second is below `lot_capital`
  Money sale_cost{};
  std::int64_t held = 0;  // in lots, unsigned
  std::int64_t lots_min = 1;
  Money order_cost{};            // of a purchase or a sale of any size
  bool saves_for_order = false;  // `lots_min` only limits the commission's share, so less underweight parts wait for it

  Money income{};             // the paid income in `equity` that is to be reinvested
  bool keeps_income = false;  // it cannot release that, so it buys with it itself
  bool may_buy = true;        // with new money

  Money capital{};  // the results. The capital still includes the costs of the part's trade
  std::int64_t lots = 0;

  bool is_counted() const { return lot_capital > Money{}; }
  Money capital_of(std::int64_t count) const { return Money::from_units(lot_capital.units() * count); }
  Money trade_cost() const {
    if (lots == held) return {};
    return order_cost + Money::from_units((lots > held ? purchase_cost : sale_cost).units() * std::abs(lots - held));
  }
  Money smallest_order() const { return order_cost + Money::from_units((lot_capital + purchase_cost).units() * lots_min); }
  Money idle_income() const { return std::clamp(equity - capital_of(held), Money{}, is_counted() ? income : Money{}); }
  Money needed() const { return capital_of(lots) + trade_cost(); }
};

using AllocationParts = boost::container::small_vector<AllocationPart, 6>;

// A payout makes no sale only to restore a weight that is within this share of the equity.
inline constexpr Ratio payout_tolerance = Ratio::from_units(20'000'000);

// Sets each part's capital and lots. At least one part has a weight.
void allocate_by_weight(AllocationParts& parts, const AllocationRequest& request);

// The distance that a rebalance has reached, with room for its costs. Pass it to another one at the same prices, which would
// otherwise invest the unused reserve.
Money settled_distance_of(AllocationParts rebalanced);

}  // namespace tally
