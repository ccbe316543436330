// A spec for every kind of indicator. The periods are short, so that 60 bars wrap around each window several times.
#pragma once

namespace tally::indicators {

inline constexpr const char* short_specs[] = {
    "adx(3)",      "atr(3)",       "bb(4,2)",           "cci(5)",   "donchian(6)", "ema(4)",   "highest(5)", "lowest(5)",
    "macd(3,6,4)", "mfi(4)",       "minus_di(5)",       "obv()",    "plus_di(4)",  "roc(3)",   "rsi(5)",     "sma(7)",
    "stddev(6)",   "stoch(5,3,2)", "supertrend(4,1.5)", "trange()", "vwap(5)",     "willr(6)", "wma(5)",     "zscore(6)",
};

}  // namespace tally::indicators
