// An investor's subscriptions and groups, matched with the parts of a plan.
//
// A part matches by its source and product, or by its source alone if it is a group. The subscriptions that have ever matched
// keep a PlanLink, so that a rebalance can tell a dropped part from a subscription that the investor holds beside the plan.
#pragma once

#include <boost/container/small_vector.hpp>

#include "actors/investor/investor.hpp"

namespace tally {

// Its pointers are valid until the investor's state or the plan changes.
struct PlanPortfolio {
  struct Member {
    SubscriptionId subscription;  // empty while `holding` is null
    ProductId product;
    const Investor::Holding* holding = nullptr;  // null: it is still to be created
    Money equity{};
    bool is_listed = true;  // in the plan

    bool is_retired() const { return holding && holding->plan && holding->plan->retired; }
    bool is_dropped() const { return !is_listed && holding->plan; }
    // Whether the plan may invest in it.
    bool is_active() const {
      return !is_dropped() && (!holding || (is_retired() ? holding->plan->limits : holding->terms).active);
    }
  };

  struct Part {
    const PlanPart* planned = nullptr;
    std::optional<GroupId> group{};  // none: it is no group, or is still to be created
    boost::container::small_vector<Member, 1> members{};
    Money equity{};  // with the pool
    Money pool{};
    bool is_active = false;  // otherwise its weight stays cash
  };

  boost::container::small_vector<Part, 4> parts;
  std::vector<Member> others;  // dropped from the plan, or held beside it
  std::vector<GroupId> dropped_groups;
};

PlanPortfolio portfolio_of(const Investor::State& state, const InvestmentPlan& plan);

// The part's terms, within the investor's ceilings and the lower settings that were chosen for this subscription.
SubscriptionTerms planned_terms(const Investor::State& state, const PlanPart& part, const Investor::Holding* holding);
SubscriptionTerms planned_ceiling(const Investor::State& state, const PlanPart& part);

// A fold. Call it before the holding takes the update.
void note_in_link(Investor::Holding& holding, const SubscriptionUpdated& updated);

}  // namespace tally
