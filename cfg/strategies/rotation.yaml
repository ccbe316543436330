# Holds the two ETFs that rose most in six months, and chooses again on the first trading day of each month.
# Follow it with a group that has as many slots: --slots 2 --same-open. This is an example, not investment advice.
strategy: rotation
universe: [spy, qqq, eem]

timeframes:
  anchor: 1d

parameters:
  days: {default: 126, min: 20, max: 500}
  slots: {default: 2, min: 1, max: 100}
  stop: {default: 0.15, min: 0.01, max: 1}

indicators:
  momentum: roc($days)

rules:
  "*":
    long: first_of_month and rank(momentum) <= $slots
    exit: first_of_month and rank(momentum) > $slots
    stop_loss_ratio: $stop
    exits: {stop: $stop}
