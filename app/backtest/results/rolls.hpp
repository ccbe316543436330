// The contract rolls of a backtest and their costs: the fees, half spread and slippage of both trades. The price difference
// between the two contracts is not a cost, because it causes no gain or loss.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/backtest/results/price_costs.hpp"
#include "messages/instruments.hpp"

namespace tally::backtest {

struct Roll {
  SignalSourceId strategy;
  std::string role;
  ProductId from;
  ProductId to;  // empty if no new position was opened
  Time decided_at;
  Quantity left, entered;                   // signed quantities traded in the old and the new contract; sells are negative
  std::optional<Time> left_at, entered_at;  // the times of the last fill in each contract
  Money fees;
  Money spread_and_slippage;
  bool finished = false;  // the strategy has sent another signal, so later fills are not part of this roll

  Money cost() const { return fees + spread_and_slippage; }
};

// Counts the entries and rolls for which no contract was found, per underlying and rule code.
struct NoContract {
  ProductId underlying;
  RuleId rule;
  std::uint64_t times = 0;
  Time at;             // the time of the latest failure
  std::string reason;  // the reason for the latest failure
};

class Rolls {
 public:
  // Records a strategy's signal on a contract. Call it in time order.
  void take(const StrategyIntent& intent);
  void take(const InstrumentRejected& rejected);
  // Records the part of a fill that was allocated to a strategy.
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
std::string text_of(const NoContract& failure);

}  // namespace tally::backtest
