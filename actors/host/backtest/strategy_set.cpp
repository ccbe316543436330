#include "actors/host/backtest/strategy_set.hpp"

#include <algorithm>

#include "strategy/engine/anchor_bars.hpp"

namespace tally::backtest {

void MarketChunk::find_closes() {
  auto found = std::make_shared<strategy::Closes>();
  found->read(bars, series);
  closes = std::move(found);
}

void read_bars(const MarketChunk& chunk, const std::vector<std::uint32_t>& series_of_role, std::vector<AnchorBar>& bars) {
  constexpr std::uint32_t no_role = ~std::uint32_t{0};
  std::vector<std::uint32_t> role_of_series;
  for (std::uint32_t role = 0; role < series_of_role.size(); ++role) {
    const std::uint32_t series = series_of_role[role];
    if (series >= role_of_series.size()) role_of_series.resize(series + 1, no_role);
    role_of_series[series] = role;
  }
  for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
    const std::uint32_t series = chunk.series[i];
    const std::uint32_t role = series < role_of_series.size() ? role_of_series[series] : no_role;
    if (role == no_role) continue;
    bars.push_back(strategy::anchor_bar_of(chunk.bars[i], role));
  }
}

void StrategySet::add(Strategy strategy, const std::vector<std::uint32_t>& series_of_role, BarCombiner combine) {
  members_.push_back({std::move(strategy), series_of_role, std::move(combine)});
}

// A chunk ends with a whole moment: one that lacks a role's bar is over, too.
void StrategySet::begin(const MarketChunk& chunk) {
  market_.read(chunk.bars, chunk.series, chunk.closes.get());
  words_.clear();
  spoken_ = 0;
  for (std::uint32_t i = 0; i < members_.size(); ++i) {
    Member& member = members_[i];
    if (member.combine) {
      std::vector<AnchorBar> bars;
      member.combine(chunk, bars);
      member.strategy.foresee(bars, member.intents);
    }
    const std::size_t said =
        member.combine ? member.intents.size() : member.strategy.foresee(market_, member.series_of_role, member.intents);
    for (std::uint32_t place = 0; place < said; ++place) words_.push_back({member.intents[place].anchor_closed_at, i, place});
  }
  if (members_.size() > 1) std::ranges::stable_sort(words_, {}, &Word::at);
}

}  // namespace tally::backtest
