# Buys pullbacks in an hourly uptrend and sizes positions by volatility (ATR). This is an example, not investment advice.
strategy: pullback
description: RSI pullback along the trend of a coarser timeframe
universe: [main]

timeframes:
  anchor: 1m
  coarser: [5m, 1h]

parameters:
  trend: {default: 20, min: 5, max: 200}
  low: {default: 30, min: 5, max: 45}
  high: {default: 65, min: 50, max: 95}
  ranges: {default: 3, min: 1, max: 10}

indicators:
  trend: ema(close, $trend)@1h
  momentum: rsi(14)@5m
  range: atr(14)@5m

rules:
  main:
    long: >-
      close > trend and trend > trend[1]
      and crosses_above(momentum, $low)
    exit: momentum > $high or close < trend
    flat: high - low > 10 * range
    stop_loss_ratio: min(0.2, $ranges * range / close)
    confidence: min(1, abs(trend - trend[1]) / range)
    exits: {stop: true}  # a stop-loss at the stop_loss_ratio of the entry

rate_limit: {openings: 3, per: 4h}
