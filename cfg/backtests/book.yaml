# Like crossing.yaml, but BTC-USD trades against an order book with variable latency. SPY trades on bars, with market impact
# and a ten-minute halt. The order book is generated from the bars, so you need no data and no network:
#   tally backtest --config cfg/backtests/book.yaml
# To use a recorded order book, replace `generate` with `depth: FILE`. See docs/reference/simulated-exchange.md.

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

books:                            # products that fill against an order book; their bars still drive strategies and marks
  - product: BTC-USD
    generate: {}

models:                           # overrides the models in the profile's `venue` section
  impact: square_root             # for fills on bars: price x coefficient x sqrt(fraction of the bar's volume)
  impactCoefficient: 0.02
  latency: uniform                # adds 0 to latencySpreadMs to the profile's latencyMs
  latencySpreadMs: 250
  halts:
    - {product: SPY, from: "2024-01-02T18:00:00Z", until: "2024-01-02T18:10:00Z", orders: held}
  queue: probability              # queue position model for limit orders in an order book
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
