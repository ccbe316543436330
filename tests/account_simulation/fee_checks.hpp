// An independent model of the manager's fees: the high-water mark of each investor, and the sum of their daily accruals.
#pragma once

#include "tests/account_simulation/accounting_oracle.hpp"

namespace tally::account_simulation {

class FeeChecks {
 public:
  explicit FeeChecks(const AccountingOracle& oracle) : oracle_(oracle) {}

  static InvestorId recipient() { return InvestorId("manager"); }
  bool has_terms() const { return !terms_.empty(); }

  // Call before the oracle takes the event.
  void take(const Message& event);
  void end_day(Time midnight);
  // Call after ChargeFees has ended the period of every investor.
  void check_charges();

 private:
  struct Terms {
    long double performance_rate = 0;
    long double management_rate = 0;
    std::int64_t months = 0;
    bool operator==(const Terms&) const = default;
  };
  struct Payer {
    long double high_water_mark = 0;
    long double performance_booked = 0;   // by all rows so far
    long double performance_charged = 0;  // the part of it that no loss can take back
    long double management_booked = 0;
    long double management_expected = 0;
    long double management_charged = 0;
    long double largest_day = 0;  // of the management fee
    long double waiting_day = 0;  // the management fee of a day that waits for its closing marks
    int roundings = 1;
    std::optional<long double> closing_gain{};  // at `month_end_`, while that day's own accruals may still arrive
  };

  long double gross_equity(InvestorId investor, const Payer& payer) const;
  long double performance_accrued(InvestorId investor, const Payer& payer) const;
  void take_flow(const InvestorLedgerUpdated& flow);
  void take_terms(const FeeTermsSet& set);
  void take_rows(const CashAttributed& cash);
  Terms terms_of(InvestorId investor) const;
  void end_month(InvestorId investor, Payer& payer) const;
  void check_charge(InvestorId investor, Payer& payer) const;

  const AccountingOracle& oracle_;
  std::map<InvestorId, Payer> payers_;
  std::map<InvestorId, Terms> terms_;  // the empty name has the default
  Time month_end_;
  Time awaited_;  // the end of the last day that waited
};

}  // namespace tally::account_simulation
