// A recorded market out of bars and a seed, for where there is none: a stage set, as the generated bars are, and no market.
//
//   prices   the way of `high_low_path` through each bar in twelve steps: open, nearer extreme, other one, close
//   levels   ten a side, a grid apart (a 20,000th of the first open, in whole ticks), the best ones around the step's price
//   sizes    drawn when a level appears and, one time in two, at each step after: 1 to 2/100 of the bar's volume, in lots
//   trades   one a step, at the best ask where the price rose and the best bid where it fell (drawn where it did neither), of a
//            size drawn up to 2/12 of the volume
// A snapshot at first, then at each step the trade and an update of what changed.
#pragma once

#include <functional>
#include <optional>

#include "messages/message.hpp"

namespace tally::backtest {

// `bars`: the next one of the product, false after the last.
std::function<std::optional<Message>()> generated_book(const ProductDefined& product, std::uint64_t seed,
                                                       std::function<bool(BarObserved&)> bars);

}  // namespace tally::backtest
