# The embedded default: one account on a simulated venue, everything on this machine.
# Every key must be there, and no other: what is unknown or missing refuses to start, with its line and column.
# Prices, quantities, ratios and money are exact decimals. `none` leaves a limit unset; an unset limit DENIES the openings
# that it would have judged.

account:
  account: demo                # the shard's name, too: one account is one replicated log
  currency: USD
  minimumUnit: 0.01            # smallest amount that can be paid out; what is below stays in the investor's own buffer
  reconcileEveryMs: 3600000    # compare with the venue's records this often; 0: only on start, reconnect and request
  reconcileOverlapMs: 3600000  # ask only for what it executed since the last clean comparison, and this long before; 0 or left out: for all

clock: bars                    # bars: time is what the bars say. live: the machine's clock

venue:                         # the simulated exchange; a pure, seeded entity in a shard of its own
  venue: paper
  seed: 1
  fills: next_open             # market orders trade at next_open, same_close, next_close or on the high_low_path
  latencyMs: 0
  halfSpreadTicks: 1           # of the book's top around the last price; 0 is a locked book, which prices no cross
  slippageTicks: 0
  slippage: 0                  # share of the price, rounded up to whole ticks
  participation: 0             # of a bar's volume that one order may take; 0: all it asks for
  rejectProbability: 0
  duplicateProbability: 0
  takerFee: 0.0004             # of the notional
  makerFee: 0.0002
                               # impact, latency, halts, queue: may be left out, see docs/backtesting.md

products:
  - product: BTC-USD
    lot: 0.001                 # smallest quantity step
    tick: 0.01
    multiplier: 1              # currency units per price point and unit of quantity
    # negativePrices: true     # may stand here: it trades at zero and below, too, as oil and power do
  - product: EUR-USD
    lot: 1000
    tick: 0.00001
    multiplier: 1
  - product: SPY
    lot: 1
    tick: 0.01
    multiplier: 1

netting:
  windowMs: 0                  # intents that arrive within it are netted; 0 nets what one entry brings
  midWaitMs: 5000              # a cross without a usable mid waits this long
  midAgeMsMax: 60000           # an older mid is stale

tradepicker:
  key: account                 # account: of all sources together. account_and_source: of each signal source by itself
  maxOpenPositions: 3
  sellRequiresLong: false      # true: a SELL needs net > 0
  allowShort: true             # an opening SELL is counted, reserved and limited like an opening BUY
  reserveOnOpen: true
  reservationTtlMs: 300000     # of an approval whose order was never submitted

limits:                        # of the whole account
  positionMax: 1000000         # |net position| per product
  orderQuantityMax: 1000000
  orderNotionalMax: 20000000
  grossNotionalMax: 50000000   # sum over products of |position| x mark
  leverageMax: 5               # gross notional / equity
  drawdownMax: 0.5             # of the highest equity, deposits taken out
  dailyLossMax: 1000000        # realized and unrealized, per UTC day
  markAgeMsMax: 120000         # an opening on an older mark is denied
  rejectAlertCount: 10
  rejectAlertWindowMs: 60000

budgets:                       # what each signal source may have open in the account, over all products and investors,
  enforce: false               # pending orders included. While enforced, a source without a budget opens nothing
  sources: {}                  # a share of grossNotionalMax each, e.g. {crossing: 0.4, breakout: 0.3}

dedupe:
  ttlDays: 7

supervision:
  attemptsMax: 3               # of an entity on one input, then it stops and its inputs wait
  backoffMs: 10                # doubles, with jitter
  backoffMsMax: 1000
  restartsMax: 20              # of a kind's entities within windowMs, then the shard starts anew
  windowMs: 60000
  passivateAfterMs: 60000      # an idle entity keeps its state and gives up its actor

storage:
  dataDirectory: data
  diskReserveMb: 512
  snapshotEvery: 4096          # entries

monitoring:
  export: none                 # metrics: /metrics for Prometheus, served by tallyd
  listen: 127.0.0.1:9464
  topSymbols: 10               # with the largest unrealized profit or loss, shown one by one

cluster:                       # where the account is one of a cluster's
  spread: true                 # it may move to another node by itself, where its own leads more than its share

console:                       # see and steer it from a browser; tallyd starts it where it listens somewhere
  listen: ""                   # HOST:PORT, e.g. 127.0.0.1:9480
  names: []                    # by which browsers call this machine, beside its own
