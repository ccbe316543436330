// An independent model of interest, borrow fees and lending income. It keeps every change of cash and positions with its value
// date, and the broker's prices at each midnight. Each check computes all days from the beginning, and uses none of the
// treasury's code.
#pragma once

#include "market/lots/ledger_changes.hpp"
#include "tests/system/account_simulation/accounting_oracle.hpp"

namespace tally::account_simulation {

class AccrualOracle {
 public:
  // Identifies an accrual by product (empty for interest) and currency (empty for USD).
  using AccrualKey = std::pair<ProductId, std::string>;

  AccrualOracle(const AccountingBroker& broker, bool has_rates) : broker_(broker), has_rates_(has_rates) {}

  static std::vector<InterestTerms> interest_terms();
  static std::optional<Ratio> borrow_rate(ProductId product);
  static bool is_accrual(const LedgerChange& change) {
    return change.kind == FactKind::interest || change.kind == FactKind::borrow_fee;
  }

  // Records the cash and position changes of one journal event.
  void on_event(const Message& event, Time at);
  void end_day(Time midnight);
  // Builds the broker's statement lines for one month's days that it has not charged or credited yet. Each amount is `percent` %
  // of the accrued amount.
  std::vector<AccountFact> post(const AccrualKey& accrual_key, std::int64_t percent);
  // Registers a broker's charge or credit that covers whole days and has no configured rate. Returns false if it cannot be
  // allocated, because the account's balance or position had the amount's sign on none of those days.
  bool expect_period_amount(const AccountFact& fact);
  void check() const;

  // Both return dollars, converted at `euro_rate`. expected() counts the days that ended by `until`.
  long double expected(InvestorId investor, Time until, long double euro_rate) const;
  long double booked(InvestorId investor, long double euro_rate) const;

 private:
  using Holder = std::pair<InvestorId, SubscriptionId>;
  using Amounts = std::map<Holder, long double>;
  using AmountsByDay = std::map<Time, Amounts>;
  struct Change {
    Holder holder;
    ProductId product;
    std::string currency;
    Quantity quantity;
    Money cash;
  };
  struct Posting {
    AccrualKey accrual_key;
    Time from;
    Time to;
    std::map<bool, long double> amounts{};  // by whether the line is a debit
  };

  struct PeriodAmount {
    AccountFact fact;
    Amounts booked{};
  };
  struct DayBooks {
    std::map<std::string, Amounts> balances;  // interest-bearing balances, by currency
    std::map<ProductId, Amounts> positions;
  };

  void for_each_day(const std::function<void(Time end, DayBooks&)>& visit) const;
  Amounts shares_of(const AccountFact& fact) const;
  std::map<AccrualKey, AmountsByDay> daily_amounts() const;
  const std::map<AccrualKey, AmountsByDay>& posted_amounts() const;

  const AccountingBroker& broker_;
  bool has_rates_;
  std::vector<PeriodAmount> period_amounts_;
  std::multimap<Time, Change> changes_;
  std::map<Time, std::map<ProductId, Price>> closing_prices_;
  std::map<std::uint64_t, std::optional<Time>> pay_dates_;
  std::vector<Posting> postings_;
  std::map<AccrualKey, Amounts> booked_;
  mutable std::optional<std::map<AccrualKey, AmountsByDay>> cached_amounts_;
};

}  // namespace tally::account_simulation
