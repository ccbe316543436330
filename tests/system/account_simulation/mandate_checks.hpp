// Checks that a subscription does only what it was permitted to do: ceilings, the venue's restrictions, the cover of a
// shortfall, loss limits and flatten.
#pragma once

#include "tests/system/account_simulation/oracle.hpp"

namespace tally::account_simulation {

class MandateChecks {
 public:
  struct Mandate {
    SubscriptionTerms terms;
    Ratio leverage_ceiling = Ratio::whole(1);
    Ratio risk_ceiling = Ratio::whole(1);
    bool switched_off = false;  // by an operator
    std::optional<Money> loss_limit;
    bool exiting = false;    // the position is being closed for its loss limit or a close-out
    bool flattened = false;  // an operator has flattened it, and no ordinary signal has arrived since
  };

  MandateChecks(const ModelBroker& broker, const Oracle& oracle) : broker_(broker), oracle_(oracle) {}

  // Consumes the next journal event. Call it after the oracle (the simulation's independent ledger) has consumed the event.
  void on_event(const Message& event);
  // Call between inputs, while no entity is stopped.
  void check_loss_limits() const;
  const Mandate& of(SubscriptionId subscription) const { return mandates_.at(subscription); }

 private:
  struct Withdrawal {
    Money amount;
    Quantity position;  // when it was requested
    Money released{};
  };

  void on_signal(const SignalReceived& signal);
  void on_ceiling(const InvestorCeilingSet& ceiling);
  void on_update(const SubscriptionUpdated& updated);
  void on_change(const ChangeSubscription& change, const SubscriptionUpdated& updated, Mandate& mandate) const;
  void on_plan_terms(const InvestmentPlan& plan, const SubscriptionUpdated& updated, Mandate& mandate);
  void check_entry(const IntentCreated& intent);
  bool lends_unasked() const;
  void check_sale(const IntentCreated& intent) const;
  void check_release(const CapitalReleased& released) const;
  Money notional_allowed(const Mandate& mandate, Money equity) const;

  const ModelBroker& broker_;
  const Oracle& oracle_;
  std::map<SubscriptionId, Mandate> mandates_;
  std::map<InvestorId, Mandate> investor_ceilings_;
  std::map<InvestorId, InvestorCeilingSet> explicit_ceilings_;
  std::map<IdempotencyKey, Message> commands_;
  std::set<std::pair<SubscriptionId, IdempotencyKey>> forbidden_rolls_;

  std::map<std::pair<SubscriptionId, IdempotencyKey>, Withdrawal> withdrawals_;
  VenuePermissionsReported permissions_;
  AccountConfigured account_;
  std::set<IdempotencyKey> rolls_;
  bool is_leverage_denied_ = false;  // as the account has announced, so a payout must sell instead of borrowing
};

}  // namespace tally::account_simulation
