#include "strategy/engine/vocabulary.hpp"

#include <algorithm>

namespace tally::strategy {
namespace {

constexpr std::string_view bands[] = {"upper", "middle", "lower"};
constexpr std::string_view macd[] = {"line", "signal", "histogram"};
constexpr std::string_view stochastic[] = {"k", "d"};
constexpr std::string_view supertrend[] = {"stop", "trend"};

constexpr std::string_view of_one_series[] = {"bb",  "ema", "highest", "lowest", "macd",  "roc",
                                              "rsi", "sma", "stddev",  "wma",    "zscore"};
constexpr std::string_view oscillators[] = {"adx", "cci", "mfi", "minus_di", "plus_di", "roc", "rsi", "stoch", "willr", "zscore"};

}  // namespace

std::optional<Field> field_of(std::string_view name) { return word_among<Field>(field_names, name); }

bool is_function(std::string_view name) {
  return word_among<int>(function_names, name) || word_among<int>(unreserved_functions, name);
}

int degree_of(std::string_view kind, std::size_t output) {
  if (kind == "obv") return -1;
  const bool is_trend = kind == "supertrend" && output == 1;
  return is_trend || std::ranges::find(oscillators, kind) != std::end(oscillators) ? 0 : 1;
}

std::span<const std::string_view> outputs_of(std::string_view kind) {
  if (kind == "bb" || kind == "donchian") return bands;
  if (kind == "macd") return macd;
  if (kind == "stoch") return stochastic;
  if (kind == "supertrend") return supertrend;
  return {};
}

bool reads_one_series(std::string_view kind) {
  return std::find(std::begin(of_one_series), std::end(of_one_series), kind) != std::end(of_one_series);
}

}  // namespace tally::strategy
