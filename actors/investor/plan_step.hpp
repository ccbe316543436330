// One step of a plan for one investor. Only capital moves here. Each subscription makes its own trade
// (actors/subscription/resize.cpp).
#pragma once

#include "actors/investor/plan_allocation.hpp"

namespace tally {

class PlanStep {
 public:
  PlanStep(const Investor::State& state, const InvestmentDue& due, const InvestmentRow& row, const Moment& moment,
           Out<Investor::Events>& out);

  void run();

 private:
  using Member = PlanPortfolio::Member;
  using Part = PlanPortfolio::Part;

  // Sales without a weight raise an extra 2 % of the debt to cover their own trading costs.
  static constexpr Ratio sale_cost_allowance = Ratio::from_units(20'000'000);

  // ---- the steps (investing.cpp)
  void gather_remainders();
  void invest_deposit();
  void sell_for_rebalance();
  void buy_for_rebalance();
  void sell_after_payout();
  void refill_after_payout();
  bool may_buy(const Part& part, const Member& member) const;
  PlanAllocation allocation_for(Flow flow, Money cash) const;
  PlanAllocation rebalanced(Money cash) const;
  void request_sale(const PlanAllocation& allocation, std::size_t index, Money capital, bool states_size);
  void fund_parts(const PlanAllocation& allocation);
  void fund_part(Part& part, const PlanAllocation& allocation, std::size_t first, Money change);

  // ---- fee_sale.cpp
  void sell_for_fees();

  // ---- before a rebalance's sales (lot_moves.cpp)
  struct Receiver {
    Part* part;
    Member* member;
  };
  void pause_before_moves();
  void move_lots();
  std::vector<const Member*> possible_givers() const;
  std::vector<Receiver> receivers_of(const Member& giver);
  bool has_slot_for(const Receiver& receiver) const;
  void propose_surplus(const PlanAllocation& allocation, std::size_t from, const Receiver& receiver);
  void propose_move(const Member& giver, const Receiver& receiver, Quantity size, Money capital);

  // ---- in a restored account (lost_capital.cpp)
  void enrol();
  void settle_lost_trades();

  // ---- shared by the steps (plan_step.cpp)
  static Money positive_part(Money amount) { return std::max(amount, Money{}); }
  static Money weighted_share(Money amount, Ratio weight) {
    return scaled(positive_part(amount), weight, Ratio::whole(1), Rounding::down);
  }
  static Money member_target(const Part& part, Money total);
  Money round_down_cash(Money amount) const { return whole_units(positive_part(amount), due_.minimum_unit).whole; }
  Money spare_cash() const { return investable_cash(state_, row_.reserved); }
  Money planned_equity() const;
  void recall_idle_cash();
  void sell_to_repay_debt(const std::vector<const Member*>& members, Money missing);
  void request_reduction(const Member& member, ResizeKind kind, Money capital);
  void readmit_held_parts();
  void request_increase(const Member& member);
  void allot(const Member& member, Money amount);
  void apply_terms(const Part& part, Member& member);
  void apply_conversion(const Part& part, const Member& member);
  void create_members(Part& part, Money pool_change);
  void deactivate_and_close(const Member& member);
  void change_pool(GroupId name, const PlanPart* settings, Money change);
  std::string part_name(const Part& part) const;
  SubscriptionId new_subscription_name(const Part& part, ProductId product);
  GroupId new_group_name(const Part& part) const;

  const Investor::State& state_;
  const InvestmentDue& due_;
  const InvestmentRow& row_;
  const Moment& moment_;
  Out<Investor::Events>& out_;
  IdempotencyKey key_;
  PlanPortfolio portfolio_;
  ResizeRequested request_;
  boost::container::flat_set<SubscriptionId> created_;
  boost::container::flat_set<const Member*> moving_;
};

// Deactivates a subscription that is no longer part of the plan.
SubscriptionUpdated retirement_of(const IdempotencyKey& key, SubscriptionId name, const Investor::Holding& holding,
                                  const Moment& moment);

// If the giver of moved lots has released this capital, allots it to their receiver. It requires `state.progress`.
void allot_moved_capital(const Investor::State& state, const CapitalReleased& released, const Moment& moment,
                         Out<Investor::Events>& out);

}  // namespace tally
