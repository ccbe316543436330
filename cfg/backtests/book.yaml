# As crossing.yaml, but BTC-USD trades in a book of orders, with latencies that vary, and SPY in bars where a large order moves the
# price and the venue halts for ten minutes. The book is generated from the bars, so that this needs no data and no network:
#   tally backtest --config cfg/backtests/book.yaml
# A recorded one: `depth: FILE` instead of `generate`. Reference: docs/backtesting.md.

backtest: book
profile: account.yaml
timeframe: 1m
seed: 7

strategies:
  - file: ../strategies/crossing.yaml
    bind: {main: BTC-USD}
    parameters: {fast: 15, slow: 60, stop: 0.01}
  - file: ../strategies/crossing.yaml
    name: crossing-spy
    bind: {main: SPY}
    parameters: {fast: 15, slow: 60, stop: 0.004}

bars:
  - product: BTC-USD
    generate: {count: 2880}       # two days
  - product: SPY
    generate: {count: 2880}

books:                            # products that trade in a book; bars are for strategies and marks
  - product: BTC-USD
    generate: {}

models:                           # instead of what the profile's `venue` says of them
  impact: square_root             # of orders in bars: price x coefficient x sqrt(share of the bar's volume)
  impactCoefficient: 0.02
  latency: uniform                # 0 to the spread on top of the profile's latencyMs
  latencySpreadMs: 250
  halts:
    - {product: SPY, from: "2024-01-02T18:00:00Z", until: "2024-01-02T18:10:00Z", orders: held}
  queue: probability              # of limit orders in a book
  queuePower: 2

investors:
  - {investor: ann, deposit: 100000}

subscriptions:
  - subscription: ann-btc
    investor: ann
    source: crossing
    product: BTC-USD
    capital: 60000
    riskFraction: 0.002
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

equityEvery: 15m
