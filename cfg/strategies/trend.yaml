# Holds a product while its 50-day average is above its 200-day average. This is an example, not investment advice.
# It has no stop ratio, so a backtest invests all of its capital.
strategy: trend
universe: [main]

timeframes:
  anchor: 1d

parameters:
  fast: {default: 50, min: 2, max: 500}
  slow: {default: 200, min: 3, max: 2000}

indicators:
  fast: sma(close, $fast)
  slow: sma(close, $slow)

rules:
  main:
    long: fast > slow
    exit: fast < slow
