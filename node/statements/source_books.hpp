// The track record of each signal source: the time-weighted growth of the capital in all subscriptions that follow it.
//
// It is after commissions and before the fees of the manager and the provider, so it does not depend on who follows the source.
#pragma once

#include <unordered_map>

#include "node/statements/equity_samples.hpp"
#include "node/statements/portfolio.hpp"
#include "node/statements/returns.hpp"

namespace tally {

class SourceBooks {
 public:
  explicit SourceBooks(const ValuationPrices& prices) : prices_(prices) {}

  // Call take() for each ledger change of an event, and then fold() for the event itself.
  void take(const LedgerChange& change, Multiplier multiplier);
  void fold(const Message& event, Time at, Money minimum_unit);

  std::vector<SampledEquity> sample(const ValuationPrices& prices, Money minimum_unit) const;
  std::optional<std::size_t> index_of(SignalSourceId source) const;  // in a sample
  const CashFlow& first_flow(std::size_t index) const { return books_[index].first_flow; }

 private:
  struct Book {
    Portfolio portfolio;
    GrowthChain chain;
    Money net_flows;
    CashFlow first_flow;
    BOOST_DESCRIBE_CLASS(Book, (), (portfolio, chain, net_flows, first_flow), (), ())
  };
  struct Follower {
    InvestorId investor;
    std::size_t book = 0;
    Quantity position{};
    BOOST_DESCRIBE_CLASS(Follower, (), (investor, book, position), (), ())
  };

  void move_capital(InvestorId investor, SubscriptionId subscription, Money amount);

  const ValuationPrices& prices_;
  std::vector<Book> books_;
  std::map<SignalSourceId, std::size_t> index_;
  std::unordered_map<SubscriptionId, Follower> followers_;
  std::map<std::size_t, Money> flows_;  // of the present event, by book

  BOOST_DESCRIBE_CLASS(SourceBooks, (), (), (), (books_, index_, followers_, flows_))
};

}  // namespace tally
