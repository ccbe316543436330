// The allocation of a fact (a corporate action or a payment that is not a trade), read from the journal. The treasury itself
// keeps only recent facts.
#pragma once

#include <map>

#include "persistence/journal.hpp"

namespace tally {

// One subscription's or investor's part of a fact, added up over its bookings and corrections.
struct FactShare {
  InvestorId investor;
  SubscriptionId subscription;
  Quantity position{};  // at the effective time
  Money amount{};       // the total change of cash, rounding buffer, receivables and payables
  Money unpaid{};       // the part of `amount` that is still receivable (> 0) or payable (< 0)
  Money tax{};
  Money fee{};
  Quantity position_change{};
  SubscriptionId receiver{};  // the subscription that receives another product, as in a spin-off
  Quantity delivered{};       // the quantity that it receives
};
BOOST_DESCRIBE_STRUCT(FactShare, (),
                      (investor, subscription, position, amount, unpaid, tax, fee, position_change, receiver, delivered))

class FactShares {
 public:
  // Adds an event. Ignores everything but CashAttributed, PositionsConverted and PositionsSettled.
  void take(const Message& event);

  std::vector<FactShare> rows() const;  // ascending by investor and subscription
  Money broker_cash() const { return broker_cash_; }
  const std::string& currency() const { return currency_; }  // empty for the account currency

 private:
  FactShare& row(InvestorId investor, SubscriptionId subscription, Quantity position);

  std::map<std::pair<InvestorId, SubscriptionId>, FactShare> rows_;
  Money broker_cash_;
  std::string currency_;
};

// The fact that a ledger event belongs to; 0 if there is none.
std::uint64_t fact_number_of(const Message& event);

FactShares fact_shares(const Journal& journal, Symbol account, std::uint64_t fact);

// Returns the effective time of the fact recorded under an idempotency key, or nullopt if the key is unknown. It is also nullopt
// for an undated command, because the treasury recognizes a retry of that command only if it is undated too.
std::optional<Time> recorded_fact_time(const Journal& journal, Symbol account, const std::string& key);

}  // namespace tally
