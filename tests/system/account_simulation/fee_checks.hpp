// An independent model of management and performance fees. It records each investor's equity at every day end, transfer and
// charge, backdates late bookings, and recomputes all fees from the start. A signal provider's profit share is copied from the
// journal.
#pragma once

#include "actors/treasury/fees/fee_formula.hpp"
#include "market/lots/ledger_changes.hpp"
#include "tests/system/account_simulation/accrual_oracle.hpp"

namespace tally::account_simulation {

class FeeChecks {
 public:
  // `accruals` is null if the account has no rates.
  FeeChecks(const AccountingOracle& oracle, const AccrualOracle* accruals) : oracle_(oracle), accruals_(accruals) {}

  static InvestorId recipient() { return InvestorId("manager"); }
  // Whether a day has ended whose closing prices have not arrived yet.
  bool awaits_closing_prices() const { return awaited_day_end_ != Time{}; }
  bool has_terms() const { return !terms_.empty(); }
  bool has_charged_above_hurdle() const { return charged_above_hurdle_; }

  // Call before the oracle applies the event.
  void on_event(const Message& event);
  void end_day(Time midnight);
  // Call after ChargeFees has ended the period of every investor.
  void check_charges();
  // The performance fee that a charge would take now.
  long double accrued_performance_fee(InvestorId investor) const;

 private:
  struct Terms {
    long double performance_rate = 0;
    long double management_rate = 0;
    std::int64_t months = 0;
    long double hurdle_rate = 0;
    bool operator==(const Terms&) const = default;
  };
  enum class Occasion : std::uint8_t { day_end, deposit, withdrawal, charge, new_terms, new_hurdle };
  struct Valuation {
    Occasion occasion = Occasion::day_end;
    Time at{};
    Terms terms{};
    long double equity = 0;  // before `amount` and the accruals, and as if the manager had never charged a fee
    // The deposit (positive) or withdrawal (negative).
    long double amount = 0;
    bool awaits_closing_prices = false;  // the last day still waits for its closing marks
    long double euro_rate = 0;
    std::map<ProductId, long double> unit_values{};
    // Whether the investor withdraws everything that can be paid.
    bool is_full_withdrawal = false;
    long double withdrawn = 0;  // withdrawals with this day as their value date; `equity` excludes them
    Time posted_until{};        // after a leaver's payout, the accruals count up to the end of their last posting
  };
  struct Payer {
    long double performance_booked = 0;
    long double management_booked = 0;
    std::vector<Valuation> valuations{};
    std::set<Time> days_without_fee{};  // the ends of the days after their closing
  };
  struct ExpectedFees;

  void record_valuation(InvestorId investor, Occasion occasion, Time at, Money amount = {});
  void on_backdated_transfer(const InvestorLedgerUpdated& flow);
  void on_terms(const FeeTermsSet& set);
  void on_change(const LedgerChange& change);
  void track_leavers(const Message& event);
  bool count_before_payout(const LedgerChange& posting);
  void on_fee_basis(const FeeBasisRecorded& basis);
  Terms terms_of(InvestorId investor) const;
  ExpectedFees expected_of(InvestorId investor) const;
  void check_charge(InvestorId investor, Occasion occasion, Time at);

  const AccountingOracle& oracle_;
  const AccrualOracle* accruals_;
  std::map<InvestorId, Payer> payers_;
  std::map<InvestorId, Terms> terms_;  // the empty investor id holds the default terms
  std::map<InvestorId, Time> insolvent_since_;
  std::set<InvestorId> leavers_;
  std::set<InvestorId> closed_;      // the leavers who have been paid
  ShortfallWrittenOff written_off_;  // the newest write-off
  RestatedFeeCosts restated_;
  bool charged_above_hurdle_ = false;
  Time assessed_at_;
  Time day_end_;
  Time awaited_day_end_;  // the end of the day that waits for its closing marks
};

}  // namespace tally::account_simulation
