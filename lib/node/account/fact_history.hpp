// The allocation of a fact so far, read from the journal. The treasury keeps only the recent ones.
#pragma once

#include <map>

#include "persistence/journal.hpp"

namespace tally {

// One subscription's or investor's part of a fact, added up over its bookings and corrections.
struct FactShare {
  InvestorId investor;
  SubscriptionId subscription;
  Quantity position{};  // at the effective time
  Money amount{};       // the change of cash, buffer, receivables and payables
  Money unpaid{};       // the part of `amount` that is still receivable (> 0) or payable (< 0)
  Money tax{};
  Money fee{};
  Quantity position_change{};
  SubscriptionId receiver{};
  Quantity delivered{};
};
BOOST_DESCRIBE_STRUCT(FactShare, (),
                      (investor, subscription, position, amount, unpaid, tax, fee, position_change, receiver, delivered))

class FactShares {
 public:
  // Ignores everything but CashAttributed, PositionsConverted and PositionsSettled.
  void take(const Message& event);

  std::vector<FactShare> rows() const;  // ascending by investor and subscription
  Money broker_cash() const { return broker_cash_; }
  const std::string& currency() const { return currency_; }  // empty: the account's

 private:
  FactShare& row(InvestorId investor, SubscriptionId subscription, Quantity position);

  std::map<std::pair<InvestorId, SubscriptionId>, FactShare> rows_;
  Money broker_cash_;
  std::string currency_;
};

// The fact that a ledger event belongs to; 0 if there is none.
std::uint64_t fact_number_of(const Message& event);

FactShares fact_shares(const Journal& journal, Symbol account, std::uint64_t fact);

// The effective time of the fact that was recorded under an idempotency key. None if the key is unknown, or if its command was
// marked as undated, because the treasury recognizes such a retry only without a time.
std::optional<Time> recorded_fact_time(const Journal& journal, Symbol account, const std::string& key);

}  // namespace tally
