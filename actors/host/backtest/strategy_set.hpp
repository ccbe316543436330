// Strategies over one market, each running ahead to its next word: nothing that happens to an account reaches them, so what
// they say is a function of the bars alone, and bars without a word cost no more than their rules.
//
// Law: how bars are cut into chunks changes nothing.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "strategy/engine/strategy.hpp"
#include "messages/market.hpp"

namespace tally::backtest {

// Bars in the order of closing, and of series within one moment. All bars of a moment stand in one chunk.
struct MarketChunk {
  std::vector<BarObserved> bars;
  std::vector<std::uint32_t> series;  // of each bar: which of the run's, from 0
  std::shared_ptr<const strategy::Closes> closes{};  // the same in short, for many who read it; null: each finds them itself
  std::vector<BarQuoted> quotes{};  // indexed like `bars`, up to the last bar with bids and asks; read it with quotes_of()

  // The bids and asks of a bar; null if it has none.
  const BarQuoted* quotes_of(std::size_t bar) const {
    return bar < quotes.size() && !quotes[bar].product.empty() ? &quotes[bar] : nullptr;
  }
  void append(const BarObserved& bar, std::uint32_t of_series, const BarQuoted* quoted) {
    if (quoted) {
      quotes.resize(bars.size());
      quotes.push_back(*quoted);
    }
    bars.push_back(bar);
    series.push_back(of_series);
  }
  void append(const MarketChunk& from, std::size_t bar) { append(from.bars[bar], from.series[bar], from.quotes_of(bar)); }

  void clear() {
    bars.clear();
    series.clear();
    closes.reset();
    quotes.clear();
  }
  // When it is complete.
  void find_closes();
};

// Appends what a strategy with these roles reads of a chunk, as the doubles nearest to its prices.
void read_bars(const MarketChunk& chunk, const std::vector<std::uint32_t>& series_of_role, std::vector<AnchorBar>& bars);

// Appends the anchor bars that a chunk of shorter bars completes.
using BarCombiner = std::function<void(const MarketChunk&, std::vector<AnchorBar>&)>;

class StrategySet {
 public:
  // `series_of_role`: of each role of its universe. The strategy has adopted a version.
  void add(Strategy strategy, const std::vector<std::uint32_t>& series_of_role, BarCombiner combine = {});

  // Hands in the next bars. What the last chunk led to has been spoken.
  void begin(const MarketChunk& chunk);
  // The earliest moment of this chunk in which one of them says something, if there is one left.
  std::optional<Time> next() const { return spoken_ < words_.size() ? std::optional(words_[spoken_].at) : std::nullopt; }
  // Calls say(StrategyIntent&) for everything that is said in that moment, in the order of strategies. What is left there is the memory
  // of another intent.
  template <class Say>
  void speak(Time moment, Say say) {
    for (; spoken_ < words_.size() && words_[spoken_].at == moment; ++spoken_)
      say(members_[words_[spoken_].member].intents[words_[spoken_].place]);
  }

  // Whether several strategies may have an intent at next().
  bool has_simultaneous_intents() const {
    return members_.size() > 1 && spoken_ + 1 < words_.size() && words_[spoken_ + 1].at == words_[spoken_].at;
  }
  // Calls look(const StrategyIntent&) for each intent that speak() will emit.
  template <class Look>
  void preview(Time moment, Look look) const {
    for (std::size_t i = spoken_; i < words_.size() && words_[i].at == moment; ++i)
      look(members_[words_[i].member].intents[words_[i].place]);
  }

  const strategy::Closes& closes() const { return market_.closes(); }  // of the chunk
  std::size_t size() const { return members_.size(); }
  const Strategy& at(std::size_t index) const { return members_[index].strategy; }

 private:
  struct Member {
    Strategy strategy;
    std::vector<std::uint32_t> series_of_role;
    BarCombiner combine;
    std::vector<StrategyIntent> intents{};  // of this chunk, in order, and memory for more
  };
  struct Word {
    Time at;
    std::uint32_t member, place;  // among its intents
  };

  strategy::MarketColumns market_;  // of the chunk
  std::vector<Member> members_;
  std::vector<Word> words_;         // of the chunk, in order
  std::size_t spoken_ = 0;
};

}  // namespace tally::backtest
