// An independent list of the pending deposits and payouts, and the checks of how they enter and leave the account's list.
#pragma once

#include "tests/system/account_simulation/oracle.hpp"

namespace tally::account_simulation {

class TransferChecks {
 public:
  TransferChecks(const ModelBroker& broker, const Oracle& oracle) : broker_(broker), oracle_(oracle) {}

  // Consumes the next journal event.
  void on_event(const Message& event);
  // Call between inputs, while no entity is stopped.
  void check_between_inputs() const;

  const std::map<BookingKey, Money>& pending() const { return pending_; }  // a payout is negative
  Money pending_deposits() const { return pending_total(1); }
  Money pending_payouts() const { return pending_total(-1); }

 private:
  Money pending_total(int direction) const;
  bool is_coincidence(const std::vector<PendingTransfer>& posted) const;
  void on_posting(const PendingTransfer& posted);

  const ModelBroker& broker_;
  const Oracle& oracle_;
  std::map<BookingKey, Money> pending_;             // a payout is negative
  std::set<BookingKey> payouts_without_transfer_;   // booked payouts for which the account lists no transfer yet
  std::set<BookingKey> exempt_from_transit_check_;  // transfers that an unrelated difference may resemble
  bool is_unexplained_ = false;                     // pending transfers did not explain the balance at the last reconciliation
  bool has_balance_ = false;                        // the broker has reported a cash balance
};

}  // namespace tally::account_simulation
