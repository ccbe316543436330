strategy: sma-10-30
universe: [main]
timeframes: {anchor: 1m}
indicators:
  fast: sma(close, 10)
  slow: sma(close, 30)
rules:
  main:
    long: crosses_above(fast, slow)
    flat: crosses_below(fast, slow)
    stop_loss_ratio: 1 / close      # one point away
