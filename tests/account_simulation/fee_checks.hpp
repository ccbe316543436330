// An independent model of the manager's fees: the high-water mark of each investor, and the sum of their daily accruals.
#pragma once

#include "tests/account_simulation/accounting_oracle.hpp"

namespace tally::account_simulation {

class FeeChecks {
 public:
  explicit FeeChecks(const AccountingOracle& oracle) : oracle_(oracle) {}

  static InvestorId recipient() { return InvestorId("manager"); }
  bool has_terms() const { return has_terms_; }

  // Call before the oracle takes the event.
  void take(const Message& event);
  void end_day();
  // Call after ChargeFees has ended the period of every investor.
  void check_charges();

 private:
  struct Payer {
    long double high_water_mark = 0;
    long double performance_booked = 0;   // by all rows so far
    long double performance_charged = 0;  // the part of it that no loss can take back
    long double management_booked = 0;
    long double management_expected = 0;
    long double management_charged = 0;
    long double largest_day = 0;  // of the management fee
    int roundings = 1;
  };

  long double gross_equity(InvestorId investor, const Payer& payer) const;
  long double performance_accrued(InvestorId investor, const Payer& payer) const;
  void take_flow(const InvestorLedgerUpdated& flow);

  const AccountingOracle& oracle_;
  std::map<InvestorId, Payer> payers_;
  long double performance_rate_ = 0;
  long double management_rate_ = 0;
  bool has_terms_ = false;
};

}  // namespace tally::account_simulation
