# Buys the cheap leg and sells the expensive one when the ratio of two prices is far from its mean.
# Both legs read the same z-score, so they enter and exit together. This is an example, not investment advice.
strategy: pairs
universe: [a, b]

timeframes:
  anchor: 1d

parameters:
  window: {default: 60, min: 10, max: 500}
  enter: {default: 2, min: 0.5, max: 5}
  stop: {default: 3.5, min: 1, max: 10}
  days: {default: 40, min: 1, max: 250}

indicators:
  z: zscore(a.close / b.close, $window)

rules:
  a:
    long: crosses_below(z, -$enter)
    short: crosses_above(z, $enter)
    exit: direction * z >= 0  # the ratio is back at its mean
    flat: abs(z) > $stop      # the stop-loss of the pair
    stop_loss_ratio: 0.05
  b:
    long: crosses_above(z, $enter)
    short: crosses_below(z, -$enter)
    exit: direction * z <= 0
    flat: abs(z) > $stop
    stop_loss_ratio: 0.05

exits: {bars: $days}
