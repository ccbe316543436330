// Checks that the books plus the open drifts (reconciliation breaks) equal the broker's cash and positions.
//
// The account cannot know a change before it is reported. After every input, the books plus drifts are therefore compared with
// the sum of the reported changes. Their difference may move only when a reconciliation finds something, or when cash changed
// hands in a trade that is still a position drift. After a reconciliation with a current account state, they must equal the true
// balances, apart from the transfers in transit. Another difference may hide only within the range of the pending transfers.
#pragma once

#include "tests/system/account_simulation/transfer_checks.hpp"

namespace tally::account_simulation {

class BalanceChecks {
 public:
  BalanceChecks(const ModelBroker& broker, const Oracle& oracle, const TransferChecks& transfers)
      : broker_(broker), oracle_(oracle), transfers_(transfers) {}

  // Call with every journal event.
  void on_event(const Message& event);
  // The account could not apply a bust or correction, so only a reconciliation will find its effect.
  void on_unapplied_revision() {
    missed_revision_ = cause_for_drift_ = position_difference_may_change_ = cash_difference_may_change_ = true;
  }
  void expect_drift() { cause_for_drift_ = true; }

  // Call between inputs, while no entity is stopped.
  void check_against_reports();
  // Compares with the broker's actual balances. Call after a reconciliation.
  void check_against_broker_balances(bool with_cash) const;

 private:
  const ModelBroker& broker_;
  const Oracle& oracle_;
  const TransferChecks& transfers_;
  Balances difference_;
  bool was_set_back_ = false;
  bool is_reconciling_ = false;
  bool position_difference_may_change_ = false;
  bool cash_difference_may_change_ = false;
  bool cause_for_drift_ = false;  // an event within the account may explain a drift
  bool missed_revision_ = false;
};

}  // namespace tally::account_simulation
