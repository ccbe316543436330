# Buys a close above the recent high, and exits with a trailing stop. This is an example, not investment advice.
strategy: breakout
universe: [main]

timeframes:
  anchor: 1d

parameters:
  channel: {default: 50, min: 5, max: 250}
  trail: {default: 0.08, min: 0.005, max: 0.5}

rules:
  main:
    long: close > highest(high, $channel)[1]
    stop_loss_ratio: $trail
    exits: {trail: $trail}
