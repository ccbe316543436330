// Account simulation checks that nobody can withdraw another investor's money. They run on every payout, and on the statement's
// withdrawable amounts after every input.
#pragma once

#include "node/views/statement.hpp"
#include "tests/system/account_simulation/hold_bounds.hpp"
#include "tests/system/account_simulation/transfer_checks.hpp"

namespace tally::account_simulation {

class SolvencyChecks {
 public:
  SolvencyChecks(const ModelBroker& broker, const Oracle& oracle, const TransferChecks& transfers)
      : broker_(broker), oracle_(oracle), transfers_(transfers) {}

  // Consumes the next journal event. Call it after the oracle (the independent ledger) and the broker have consumed the event.
  void on_event(const Message& event);
  // Records the investors' shares of a cost or income that the broker has reported and nobody has assigned yet.
  void on_unassigned_payment(const VenueFactReported& fact);
  void on_price_jump(ProductId product, Price before);
  // The books contain a figure that the broker has not confirmed, such as an operator's price.
  void mark_books_unverified() { books_unverified_ = true; }
  // A reconciliation has compared the cash with the broker's current balance.
  void check_cash_comparison(const ReconciliationCompleted& completed);
  // Call between inputs, while no entity is stopped.
  void check_statement(const AccountStatement& statement);

 private:
  struct PriceJump {
    Price before;
    std::set<InvestorId> holders;
    std::uint64_t last_query_number = 0;  // only a later request to the broker can clear it
  };
  struct UnassignedShare {
    InvestorId investor;
    ProductId product;
    bool in_other_asset = false;
    Money amount;  // negative: a cost
    std::optional<VenueFactReported> fact{};
  };

  void on_fill(const FillSplit& split);
  void note_peak_equity();
  void check_payout(InvestorId investor, const IdempotencyKey& key, Money amount) const;
  Money equity_after_unassigned_costs(InvestorId investor) const;  // less the investor's share of unassigned costs
  Money account_equity() const;
  void track_hold_causes(const Message& event);
  Money cost_max(const DriftDetected& drift) const;
  HoldCauses hold_causes() const;

  const ModelBroker& broker_;
  const Oracle& oracle_;
  const TransferChecks& transfers_;
  std::map<ProductId, PriceJump> jumps_;
  std::vector<UnassignedShare> unassigned_;
  std::map<InvestorId, Severity> negative_equity_alerts_;  // the alerts about negative equity
  std::uint64_t last_query_number_ = 0;                    // the number of the newest reconciliation request to the broker
  std::uint64_t last_completed_query_ = 0;                 // the newest request that the broker has responded to
  std::uint64_t last_query_before_booking_ = 0;
  std::map<BookingKey, std::uint64_t> last_query_before_payout_;
  bool cash_was_reconciled_ = false;
  std::map<ProductId, std::set<Price>> prices_;  // all prices seen so far
  Money peak_equity_;                            // the books' highest equity, at the best of those prices
  std::set<std::uint64_t> unpriced_drifts_;
  std::map<std::uint64_t, Money> reported_cash_;  // by request
  struct CashDrift {
    Money net{}, costs{};  // of the reports in this drift and in those that it replaces
  };
  std::map<std::uint64_t, CashDrift> cash_drifts_;
  std::map<std::uint64_t, Quantity> differences_;  // of each position drift
  std::map<std::uint64_t, Money> replaced_costs_;  // by drift: the possible cost of the position drift that it continues
  Money suspense_max_;                             // as of the last reconciliation
  bool is_reconciling_ = false;                    // the current input is the broker's response to a reconciliation query
  bool was_set_back_ = false;
  bool awaits_review_ = false;
  bool cash_missing_ = false;  // more than 1 % of the equity
  bool cash_alerted_ = false;
  bool books_unverified_ = false;
};

}  // namespace tally::account_simulation
