strategy: pair
universe: [a, b]
timeframes: {anchor: 5m}
parameters:
  window: {default: 3, min: 2, max: 9}
rules:
  a:
    long: close > highest(b.high, $window)[1]
    exit: zscore(close, $window) < 0 or rsi(2) < 30
    stop_loss_ratio: 0.05
