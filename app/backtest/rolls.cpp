#include "app/backtest/rolls.hpp"

#include <algorithm>

#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {

void Rolls::take(const StrategyIntent& intent) {
  Roll* in_progress = nullptr;
  for (Roll& roll : rolls_)
    if (!roll.over && roll.strategy == intent.strategy && roll.role == intent.role) in_progress = &roll;
  const bool rolls = intent.rule == "roll";
  if (in_progress && rolls && intent.direction.value != 0 && in_progress->to.empty()) {
    in_progress->to = intent.product;
    return;
  }
  if (in_progress) in_progress->over = true;
  if (!rolls || intent.direction.value != 0) return;
  Roll roll;
  roll.strategy = intent.strategy;
  roll.role = intent.role;
  roll.from = intent.product;
  roll.decided_at = intent.anchor_closed_at;
  rolls_.push_back(std::move(roll));
}

void Rolls::take(const InstrumentRejected& rejected) {
  const auto same = [&](const NoContract& one) { return one.underlying == rejected.underlying && one.rule == rejected.rule_id; };
  auto known = std::ranges::find_if(not_found_, same);
  if (known == not_found_.end()) known = not_found_.insert(known, NoContract{rejected.underlying, rejected.rule_id, 0, {}, {}});
  ++known->times;
  known->at = rejected.at;
  known->reason = rejected.reason;
}

void Rolls::take(SignalSourceId strategy, ProductId contract, Time at, Quantity quantity, Money fee,
                 const std::optional<PriceCosts>& costs) {
  for (Roll& roll : rolls_) {
    if (roll.over || roll.strategy != strategy || (contract != roll.from && contract != roll.to)) continue;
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

std::string text_of(const NoContract& none) {
  return "no contract found for " + std::string(none.underlying.text()) + ", " +
         (none.times == 1 ? "once" : std::to_string(none.times) + " times") + " (" + std::string(none.rule.text()) +
         "): " + iso_time(none.at) + ", " + none.reason;
}

}  // namespace tally::backtest
