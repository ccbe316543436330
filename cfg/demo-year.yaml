# Profile of `tally demo --year`: a small managed account on the simulated exchange. See docs/configuration.md.
account: {account: demo, currency: USD, reconcileEveryMs: 86400000, reconcileOverlapMs: 86400000}
clock: bars  # the account's time stays at the last bar, so its prices never become stale

# Orders fill at the last close, so that a visitor's deposit or withdrawal needs no further bar.
venue: {venue: paper, fills: same_close, slippageTicks: 1, takerFee: 0.0002, makerFee: 0.0001}
products:
  - {product: AGG, lot: 1, tick: 0.01}
  - {product: GLD, lot: 1, tick: 0.01}
  - {product: QQQ, lot: 1, tick: 0.01}
  - {product: SPY, lot: 1, tick: 0.01}

strategies:
  - {file: strategies/trend.yaml, bind: {main: QQQ}, parameters: {fast: 10, slow: 60, stop: 0.1}}

fees: [{to: manager, management: 0.01, performance: 0.1, period: quarter}]
interest: [{creditRate: 0.03, debitRate: 0.06}]

tradepicker: {maxOpenPositions: 8, allowShort: false}
limits:
  positionMax: 5000
  orderQuantityMax: 5000
  orderNotionalFractionMax: 1
  grossNotionalFractionMax: 1.5
  leverageMax: 1.5
  drawdownMax: 0.25
  dailyLossFractionMax: 0.05
  markAgeMsMax: 345600000  # four days, because the bars are daily

service: {console: true}
