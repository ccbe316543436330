# Holds a product while its 50-day average is above its 200-day average. This is an example, not investment advice.
# Its stop is wide, so the default risk of 1 % invests little. Pass --risk 1 to invest all of the capital.
strategy: trend
universe: [main]

timeframes:
  anchor: 1d

parameters:
  fast: {default: 50, min: 2, max: 500}
  slow: {default: 200, min: 3, max: 2000}
  stop: {default: 0.2, min: 0.01, max: 1}

indicators:
  fast: sma(close, $fast)
  slow: sma(close, $slow)

rules:
  main:
    long: fast > slow
    exit: fast < slow
    stop_loss_ratio: $stop
    exits: {stop: $stop}
