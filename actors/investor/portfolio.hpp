// An investor's subscriptions and groups, matched with the parts of an investment plan (a model portfolio).
//
// A part matches by its source and product, or by its source alone if it is a group. A subscription that has ever matched keeps a
// PlanLink, so that a rebalance can distinguish a dropped part from a subscription that is held outside the plan.
#pragma once

#include <boost/container/small_vector.hpp>

#include "actors/investor/investor.hpp"

namespace tally {

// Its pointers are valid until the investor's state or the plan changes.
struct PlanPortfolio {
  struct Member {
    SubscriptionId subscription;  // empty while `holding` is null
    ProductId product;
    const Investor::Holding* holding = nullptr;  // null if the subscription does not exist yet
    Money equity{};
    bool is_listed = true;  // the plan lists this product

    bool is_retired() const { return holding && holding->plan && holding->plan->retired; }
    bool is_dropped() const { return !is_listed && holding->plan; }
    // Imported, or received in a corporate action. A group sells its own deliveries.
    bool is_delivered() const { return holding && holding->source == delivery_source() && !holding->group; }
    bool has_position() const { return holding && holding->stake.position != Quantity{}; }
    bool holds_slot() const { return holding && holding->slot == SlotStatus::held && is_active(); }
    // Whether the plan may invest in it.
    bool is_active() const {
      return !is_dropped() && (!holding || (is_retired() ? holding->plan->limits : holding->terms).active);
    }
  };

  struct Part {
    const PlanPart* planned = nullptr;
    std::optional<GroupId> group{};  // unset if the part is not a group, or the group does not exist yet
    boost::container::small_vector<Member, 1> members{};
    Money equity{};  // includes `pool`
    Money pool{};
    bool is_active = false;  // the weight of an inactive part is held as cash
  };

  boost::container::small_vector<Part, 4> parts;
  std::vector<Member> others;  // dropped from the plan, or held outside it
  std::vector<GroupId> dropped_groups;
};

PlanPortfolio portfolio_of(const Investor::State& state, const InvestmentPlan& plan);

// The parts' equities as new money sees them, because a dividend that is only announced pays for nothing.
PlanPortfolio without_receivables(PlanPortfolio portfolio);

// The part's terms, within the investor's ceilings and the lower settings that were chosen for this subscription.
SubscriptionTerms planned_terms(const Investor::State& state, const PlanPart& part, const Investor::Holding* holding);
SubscriptionTerms planned_ceiling(const Investor::State& state, const PlanPart& part);

// Applies the update to the holding's PlanLink. Call this before the update is applied to the holding itself.
void note_in_link(Investor::Holding& holding, const SubscriptionUpdated& updated);

// A release under the key that added the subscription is a refund: the addition was denied, because another investor owns the
// name. The empty holding remains, and this records that no plan may use it. Any other release is ignored.
void note_denied_addition(Investor::State& state, const CapitalReleased& released);

}  // namespace tally
