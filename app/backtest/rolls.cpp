#include "app/backtest/rolls.hpp"

#include <algorithm>

#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {

void Rolls::take(const StrategyIntent& said) {
  Roll* under_way = nullptr;
  for (Roll& roll : rolls_)
    if (!roll.over && roll.strategy == said.strategy && roll.role == said.role) under_way = &roll;
  const bool rolls = said.rule == "roll";
  if (under_way && rolls && said.direction.value != 0 && under_way->to.empty()) {
    under_way->to = said.product;
    return;
  }
  if (under_way) under_way->over = true;
  if (!rolls || said.direction.value != 0) return;
  Roll roll;
  roll.strategy = said.strategy;
  roll.role = said.role;
  roll.from = said.product;
  roll.decided_at = said.anchor_closed_at;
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
