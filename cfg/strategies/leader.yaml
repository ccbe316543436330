# Trades one product (follower) on breakouts of another (leader). This is an example, not investment advice.
strategy: leader
universe: [follower, leader]

timeframes:
  anchor: 1m
  coarser: [15m]

parameters:
  channel: {default: 40, min: 10, max: 400}

indicators:
  band: bb(20, 2)
  stretch: zscore(60)

rules:
  follower:
    long: leader.close > leader.donchian($channel).upper[1] and stretch < 1
    short: leader.close < leader.donchian($channel).lower[1] and stretch > -1
    exit: crosses_below(abs(leader.close - leader.band.middle), leader.band.upper - leader.band.middle)
    flat: high@15m - low@15m > 5 * atr(14)@15m
    stop_loss_ratio: 0.02
    exits: {stop: true}  # a stop-loss at stop_loss_ratio
