// An independent model of investment plans: which deposits are invested and where, and which trades a deposit or a rebalance may
// cause.
#pragma once

#include <functional>
#include <set>

#include "tests/system/account_simulation/dust_checks.hpp"
#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Access to the expected balances, which come from the simulation's independent ledger (the oracle).
struct PlanLedger {
  std::function<Quantity(SubscriptionId)> position;
  std::function<Money(SubscriptionId)> equity;
  std::function<Money(InvestorId)> free_cash;  // with the groups' pools, and without receivables
  std::function<Money(SubscriptionId)> receivables = [](SubscriptionId) { return Money{}; };
  std::function<Money(SubscriptionId)> foreign_receivables = [](SubscriptionId) { return Money{}; };  // a part of those
};

class PlanChecks {
 public:
  struct Holding {
    SubscriptionUpdated terms{};
    std::int8_t direction = 0;  // the direction of the last signal
    int exit_side = 0;          // the side of a position that has to be closed
    bool stays_flat = false;    // after a flatten, a stop or an accepted missed entry, a plan must not open a position
    bool has_rolled = false;
    bool must_keep_stop_level = false;  // only purchases have happened since its stop was reported
    std::optional<Ratio> stop_ratio{};
    std::optional<Price> stop_level{};
    std::optional<Ratio> signal_ratio{};  // the stop ratio of the last signal
    Quantity dust{};                      // the position that an exit has left as too small
  };

  PlanChecks(const Scenario& scenario, const Universe& names, PlanLedger ledger, const DustChecks& dust, HistoryLog& log)
      : scenario_(scenario), universe_(names), ledger_(std::move(ledger)), dust_(dust), log_(log) {}

  // Call before the oracle applies the event.
  void on_event(const Message& event);
  // Call between inputs, while no entity is stopped.
  void check_between_inputs();
  // A deposit, resize, rebalance or exit that has not ended; empty if there is none.
  std::string first_unfinished_work(SimulatedNode& node) const;

  const std::map<PlanId, InvestmentPlan>& plans() const { return plans_; }
  const std::map<InvestorId, PlanId>& followers() const { return followers_; }
  const std::map<SubscriptionId, Holding>& holdings() const { return holdings_; }
  // The investor's subscriptions in this part. None if one is inactive, or if the account may choose among several.
  std::optional<std::vector<SubscriptionId>> members_of(InvestorId investor, const PlanPart& part) const;
  // With the pool of a group. None if that or the members are not known.
  std::optional<Money> equity_of(InvestorId investor, const PlanPart& part) const;

 private:
  using DepositKey = std::pair<InvestorId, IdempotencyKey>;
  struct Deposit {
    Money amount;
    bool has_arrived = false;
    bool awaits_investment = false;
    std::set<IdempotencyKey> later_commands{};  // each KeepCash since its booking. A stopped treasury decides them late
    IdempotencyKey gather_step{};
    Money gathered{};  // the remainders of the investor's parts, which are invested with it
  };
  struct PartAllocation {
    PlanPart part;
    std::optional<Money> equity{};  // before the deposit; none: unknown
    Money added{};
    Money order{};      // the capital that the smallest purchases of its open sources need
    Money lot_order{};  // the same without the broker's minimum commission
  };
  // How one deposit is spread over the parts of a plan.
  struct DepositAllocation {
    InvestorId investor;
    Money amount;
    Money reserved{};  // the investor's other deposits that are not posted or not invested yet
    std::vector<PartAllocation> shares{};
    std::optional<Money> cash{};  // includes the deposit; empty if a debt or an unknown part has a claim on it
    Money added{};
    bool has_begun = false;  // `added` may return to zero, if a part gives up its remainder
  };
  // The cash that a group of subscriptions shares.
  struct Pool {
    InvestorId investor;
    Money cash{};
    bool is_known = true;  // until a closing or a charge draws on it
  };

  void track_membership(const Message& event);
  void track_deposits(const Message& event);
  void on_investment(const InvestmentDue& due);
  void track_capital(const Message& event);
  void track_signals(const Message& event);
  void on_signal(const SignalReceived& signal, SubscriptionId subscription);
  void on_flatten(const FlattenPositions& flatten);
  void track_stops(const Message& event);
  void check_move(const LotMove& move);
  void track_income(const Message& event);
  void track_fee_sales(const Message& event);
  void note_completed_exits();
  void hold_flat(SubscriptionId subscription);
  void cancel_deposits(InvestorId investor);
  Money smallest_orders(const InvestmentDue& due, const PlanPart& part, bool with_commission) const;
  void track_converted_stop(const PositionsConverted& converted, const ConvertedRow& row);
  void record_starting_equities(DepositAllocation& allocation) const;
  void record_allotment(const IdempotencyKey& step, SignalSourceId source, ProductId product, Money amount);
  void check_allocation(const DepositAllocation& allocation) const;
  void check_sale(const IntentCreated& intent) const;
  void check_purchase(const IntentCreated& intent);
  Money unpooled_cash(InvestorId investor) const;
  bool holds_only_dust(SubscriptionId subscription) const;
  int side_of(SubscriptionId subscription) const;  // less than one lot counts as flat

  const Scenario& scenario_;
  const Universe& universe_;
  PlanLedger ledger_;
  const DustChecks& dust_;
  HistoryLog& log_;
  std::map<PlanId, InvestmentPlan> plans_;
  std::map<InvestorId, PlanId> followers_;
  std::map<SubscriptionId, Holding> holdings_;
  std::map<GroupId, Pool> pools_;
  std::map<InvestorId, Ratio> risk_ceilings_;
  std::map<ProductId, Money> smallest_purchases_;  // that are worth the broker's minimum commission
  std::map<DepositKey, Deposit> deposits_;
  std::set<DepositKey> kept_as_cash_;
  std::map<IdempotencyKey, DepositAllocation> allocations_;  // by the key of their allotments
  std::map<IdempotencyKey, RebalanceInvestors> rebalances_;
  std::set<DepositKey> rebalanced_;
  std::set<DepositKey> flattened_rebalances_;  // their investors were flattened after the sales began
  std::set<DepositKey> payouts_;               // immediate withdrawals
  std::set<DepositKey> investments_;           // deposits, recalls and rebalances
  std::set<std::tuple<IdempotencyKey, SignalSourceId, ProductId>> open_at_payout_;
  std::set<IdempotencyKey> flattens_;
  std::map<std::pair<SignalSourceId, ProductId>, std::int8_t> directions_;
  std::map<std::uint64_t, std::vector<ProductMark>> marks_of_moves_;  // by step
  std::set<std::pair<SignalSourceId, ProductId>> stopped_out_;
  std::set<SubscriptionId> entered_by_operator_;  // by a late entry since their last signal or stop
  std::set<PlanId> reinvesting_;
  std::set<InvestorId> income_to_invest_;
  std::map<IdempotencyKey, CollectFees> collections_;
  std::map<std::uint64_t, InvestmentDue> fee_steps_;  // by number
  std::set<DepositKey> fee_sales_;
  bool has_settled_fractions_ = false;  // since the last input; a rebalance then repeats its sales
  bool entity_has_stopped_ = false;
};

}  // namespace tally::account_simulation
