# Features of recent price action. They do not depend on the price level, so one model can be trained on years of data.
features: base
universe: [main]
timeframes:
  anchor: 1m
  coarser: [1h]
values:
  z20: zscore(close, 20)                        # distance from the mean, in standard deviations
  z60: zscore(close, 60)
  z240: zscore(close, 240)
  strength: rsi(14)
  trend: close / ema(60) - 1
  slope: ema(60) / ema(60)[15] - 1
  hours: close / ema(24)@1h - 1
  direction: plus_di(14) - minus_di(14)
  trending: adx(14)
  range: atr(14) / atr(240)                     # below 1: lower volatility than usual
  width: atr(240) / close
  place: (close - donchian(60).lower) / (donchian(60).upper - donchian(60).lower)
