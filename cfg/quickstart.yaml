# The strategy that `tally init` uses on synthetic prices. It trades every few minutes, so that there is something to watch.
# It is not meant to be profitable.
strategy: quickstart
universe: [main]
timeframes: {anchor: 5s}

indicators:
  fast: sma(close, 12)
  slow: sma(close, 60)

rules:
  main:
    long: fast > slow
    short: fast < slow
    stop_loss_ratio: 0.1  # sizes the position
    exits: {stop: 0.1}    # the stop-loss
