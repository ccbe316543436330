// An investor's portfolio as the parts of the allocation rule.
//
// A subscription is one part. A group has one for each slot in use, and one for its free slots, and they share its pool. The free
// cash is the last part. It also has the weight and the equity of the inactive parts.
#pragma once

#include <span>

#include "actors/investor/allocation.hpp"
#include "actors/investor/portfolio.hpp"

namespace tally {

struct AllocationInputs {
  Flow flow = Flow::deposit;
  Money cash;  // outside the pools; negative if the investor owes cash
  Money unit;
  std::span<const LotTerms> lots;
  std::span<const SourceDirection> sources;
  bool allows_credit = true;
  std::span<const FixedCosts> costs{};
  bool reinvests = false;  // the parts get their income
};

// Sets the part's sale cost, order cost and smallest order. Its `lot_capital` must be set.
void set_order_terms(AllocationPart& part, const LotTerms& lot, const FixedCosts& fixed);

// Its pointers are valid as long as the portfolio is.
struct PlanAllocation {
  struct Place {
    const PlanPortfolio::Part* part = nullptr;      // null for the cash, and for a dropped subscription
    const PlanPortfolio::Member* member = nullptr;  // null for the cash, and for the free slots
    Quantity lot{};
    bool has_open_source = false;
    bool can_be_restored = false;  // its size follows from its capital, so a later sale can make up for a payout
  };

  PlanAllocation(const Investor::State& state, const PlanPortfolio& portfolio, const AllocationInputs& inputs);

  Money change(std::size_t index) const { return parts[index].capital - parts[index].equity; }
  bool trades() const;

  AllocationParts parts;
  boost::container::small_vector<Place, 6> places;  // by part
};

// The free cash that a plan may invest, without the `reserved` deposits. It is negative if the investor owes cash.
Money investable_cash(const Investor::State& state, Money reserved);

// The paid income that a dropped or imported holding gives to the plan.
Money income_outside_plan(const PlanPortfolio::Member& other);

// By how much the lots may exceed the equity before a rebalance must sell one.
Money tolerated_overdraft(const Investor::State& state, Money due_fees);

}  // namespace tally
