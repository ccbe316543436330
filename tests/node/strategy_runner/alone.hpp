// What a strategy of one role says by itself over bars of BTC-USD: without a node, a tape or a log. `advice`: for its damper.
#pragma once

#include "strategy/engine/anchor_bars.hpp"
#include "strategy/engine/strategy.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally {

inline std::vector<StrategyIntent> alone(const std::vector<BarObserved>& bars, const std::string& file,
                                         std::shared_ptr<const strategy::AdviceBook> advice = nullptr) {
  const auto program = load_strategy_file(file);
  Strategy strategy(program->definition.strategy);
  strategy.heed(std::move(advice));
  strategy.adopt(strategy.adoption_of(*program, {{"main", ProductId("BTC-USD")}}));
  std::vector<StrategyIntent> said;
  for (const BarObserved& bar : bars) {
    const AnchorBar anchor = strategy::anchor_bar_of(bar, 0);
    strategy.advance({&anchor, 1});
    for (const StrategyIntent& intent : strategy.intents()) said.push_back(intent);
  }
  return said;
}

}  // namespace tally
