// What it cost to go from one contract to the next: fees, half the spread and slippage of both trades. What the two contracts'
// prices differ by is no cost: nobody gains or loses by it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/backtest/price_costs.hpp"
#include "messages/instruments.hpp"

namespace tally::backtest {

struct Roll {
  SignalSourceId strategy;
  std::string role;
  ProductId from;
  ProductId to;  // empty: nothing was opened again
  Time decided_at;
  Quantity left, entered;                   // signed: what was sold is below zero
  std::optional<Time> left_at, entered_at;  // the last fills
  Money fees;
  Money spread_and_slippage;
  bool over = false;  // the strategy said something else since: what it trades from then on is no part of it

  Money cost() const { return fees + spread_and_slippage; }
};

// Openings and rolls for which the resolver found no contract, by the rule that was broken.
struct NoContract {
  ProductId underlying;
  RuleId rule;
  std::uint64_t times = 0;
  Time at;             // the last time
  std::string reason;  // of then
};

class Rolls {
 public:
  // A direction that was said in a contract, in order.
  void take(const StrategyIntent& said);
  void take(const InstrumentRejected& rejected);
  // A strategy's part of a fill.
  void take(SignalSourceId strategy, ProductId contract, Time at, Quantity quantity, Money fee,
            const std::optional<PriceCosts>& costs);

  const std::vector<Roll>& all() const { return rolls_; }
  const std::vector<NoContract>& not_found() const { return not_found_; }

 private:
  std::vector<Roll> rolls_;
  std::vector<NoContract> not_found_;
};

// "main of crossing from ES-2013-12-20 to ES-2014-03-21, 2013-12-20T05:00:00Z, cost 12.50 USD"
std::string text_of(const Roll& roll, const std::string& currency);
// "no contract found for TWX, once (CHAIN_INCOMPLETE): 2014-06-05T12:44:00Z, ..."
std::string text_of(const NoContract& none);

}  // namespace tally::backtest
