// Tracks a backtest's contract rolls and their costs. A roll is an exit from the old contract, followed by an entry into the new
// contract.
#include "app/backtest/results/rolls.hpp"

#include <algorithm>

#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {

// Starts, continues or finishes a roll, depending on the strategy's signal.
void Rolls::take(const StrategyIntent& intent) {
  Roll* in_progress = nullptr;
  for (Roll& roll : rolls_)
    if (!roll.finished && roll.strategy == intent.strategy && roll.role == intent.role) in_progress = &roll;
  const bool rolls = intent.rule == "roll";
  if (in_progress && rolls && intent.direction.value != 0 && in_progress->to.empty()) {
    in_progress->to = intent.product;
    return;
  }
  if (in_progress) in_progress->finished = true;
  if (!rolls || intent.direction.value != 0) return;
  Roll roll;
  roll.strategy = intent.strategy;
  roll.role = intent.role;
  roll.from = intent.product;
  roll.decided_at = intent.anchor_closed_at;
  rolls_.push_back(std::move(roll));
}

// Counts a failure to find a contract.
void Rolls::take(const InstrumentRejected& rejected) {
  const auto same = [&](const NoContract& one) { return one.underlying == rejected.underlying && one.rule == rejected.rule_id; };
  auto failure = std::ranges::find_if(not_found_, same);
  if (failure == not_found_.end())
    failure = not_found_.insert(failure, NoContract{rejected.underlying, rejected.rule_id, 0, {}, {}});
  ++failure->times;
  failure->at = rejected.at;
  failure->reason = rejected.reason;
}

// Adds a fill and its costs to the strategy's unfinished rolls in that contract.
void Rolls::take(SignalSourceId strategy, ProductId contract, Time at, Quantity quantity, Money fee,
                 const std::optional<PriceCosts>& costs) {
  for (Roll& roll : rolls_) {
    if (roll.finished || roll.strategy != strategy || (contract != roll.from && contract != roll.to)) continue;
    (contract == roll.from ? roll.left : roll.entered) += quantity;
    (contract == roll.from ? roll.left_at : roll.entered_at) = at;
    roll.fees += fee;
    if (costs) roll.spread_and_slippage += costs->spread + costs->slippage;
  }
}

std::string text_of(const Roll& roll, const std::string& currency) {
  if (!roll.left_at)
    return roll.role + " of " + std::string(roll.strategy.text()) + " from " + std::string(roll.from.text()) + ", " +
           iso_time(roll.decided_at) + ": no exit was filled";
  return roll.role + " of " + std::string(roll.strategy.text()) + " from " + std::string(roll.from.text()) + " to " +
         (roll.to.empty() ? "no contract" : std::string(roll.to.text())) + ", " + iso_time(roll.decided_at) + ", cost " +
         money_text(roll.cost()) + ' ' + currency;
}

std::string text_of(const NoContract& failure) {
  return "no contract found for " + std::string(failure.underlying.text()) + ", " +
         (failure.times == 1 ? "once" : std::to_string(failure.times) + " times") + " (" + std::string(failure.rule.text()) +
         "): " + iso_time(failure.at) + ", " + failure.reason;
}

}  // namespace tally::backtest
