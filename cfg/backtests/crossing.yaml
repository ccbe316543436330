# A first backtest: one strategy, two products with synthetic bars, and two investors. You need no data and no network:
#   tally backtest --config cfg/backtests/crossing.yaml
# Synthetic bars are a random walk, so expect to lose the trading costs on average.
# Paths are relative to this file. See docs/backtesting.md.

backtest: crossing
profile: account.yaml             # products, venue, risk limits
timeframe: 1m                     # the timeframe of all bars and the anchor of every strategy
mode: full                        # or matches-only
seed: 7                           # random seed for the simulated exchange and for synthetic bars

strategies:
  - file: ../strategies/crossing.yaml
    bind: {main: BTC-USD}
    parameters: {fast: 45, slow: 240, stop: 0.02}
  - file: ../strategies/crossing.yaml
    name: crossing-spy            # the same strategy under another name
    bind: {main: SPY}
    parameters: {fast: 60, slow: 300, stop: 0.01}

bars:
  - product: BTC-USD
    generate: {count: 43200}      # thirty days
  - product: SPY
    generate: {count: 43200}

investors:
  - {investor: ann, deposit: 100000}
  - {investor: bob, deposit: 50000}

subscriptions:
  - subscription: ann-btc
    investor: ann
    source: crossing
    product: BTC-USD
    capital: 60000
    riskFraction: 0.002           # notional = capital x riskFraction / stop ratio; this alone places no stop order
    leverageMax: 1
    lossMax: none
    notionalMax: none
    stopRequired: true
    active: true
  - subscription: ann-spy
    investor: ann
    source: crossing-spy
    product: SPY
    capital: 40000
    riskFraction: 0.001
    leverageMax: 1
    lossMax: none
    notionalMax: none
    stopRequired: true
    active: true
  - subscription: bob-btc
    investor: bob
    source: crossing
    product: BTC-USD
    capital: 50000
    riskFraction: 0.003
    leverageMax: 1
    lossMax: none
    notionalMax: none
    stopRequired: true
    active: true

equityEvery: 15m
statistics: {zone: Europe/Oslo, days: calendar, periodsPerYear: 365, riskFree: 0}
