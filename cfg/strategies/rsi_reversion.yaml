# Buys when the RSI is oversold, with a stop-loss, a take-profit and a time limit. This is an example, not investment advice.
strategy: rsi_reversion
universe: [main]

timeframes:
  anchor: 1d

parameters:
  oversold: {default: 30, min: 5, max: 45}
  stop: {default: 0.05, min: 0.005, max: 0.5}
  take: {default: 0.06, min: 0.005, max: 1}
  days: {default: 30, min: 1, max: 250}

rules:
  main:
    long: rsi(14) < $oversold
    stop_loss_ratio: $stop
    exits: {stop: $stop, take: $take, bars: $days}
