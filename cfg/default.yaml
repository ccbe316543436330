# Default profile: one account on a simulated venue, all on this machine. See docs/configuration.md.
# Only the account's name and currency, the products and the risk limits have no default. An unknown key is an error.
# Prices, quantities, ratios and money are exact decimals. `none` leaves a limit unset.
# An unset limit DENIES every entry that it applies to.

account:
  account: demo                # also the shard's name: each account has its own replicated log
  currency: USD
  minimumUnit: 0.01            # smallest amount that can be paid out; fractions stay in the investor's buffer
  reconcileEveryMs: 3600000    # reconciliation interval; 0: only on start, on reconnect and on request
  reconcileOverlapMs: 3600000  # fetch executions from this long before the last clean reconciliation; 0 or omitted: all

clock: bars                    # bars: time follows the bars. live: time follows the system clock

venue:                         # the simulated exchange; deterministic for a given seed
  venue: paper
  seed: 1
  fills: next_open             # fill price of market orders: next_open, same_close, next_close or high_low_path
  latencyMs: 0
  halfSpreadTicks: 1           # half the bid-ask spread; with 0, investors' opposite orders cannot be crossed
  slippageTicks: 0
  slippage: 0                  # fraction of the price, rounded up to whole ticks
  participation: 0             # largest fraction of a bar's volume that one order can fill; 0: unlimited
  rejectProbability: 0
  duplicateProbability: 0
  takerFee: 0.0004             # fraction of the notional
  makerFee: 0.0002
                               # optional: impact, latency, halts, queue (see docs/reference/simulated-exchange.md)

products:
  - product: BTC-USD
    lot: 0.001                 # smallest quantity step
    tick: 0.01
    multiplier: 1              # currency units per price point and unit of quantity
    # negativePrices: true     # optional: allow zero and negative prices, as in oil and power
  - product: EUR-USD
    lot: 1000
    tick: 0.00001
    multiplier: 1
  - product: SPY
    lot: 1
    tick: 0.01
    multiplier: 1

netting:
  windowMs: 0                  # intents within this window are netted; 0: only the signals of one close
  midWaitMs: 5000              # how long an internal cross waits for a usable mid price
  midAgeMsMax: 60000           # an older mid price is stale

tradepicker:
  key: account                 # count positions per account, or per signal source with account_and_source
  maxOpenPositions: 3
  sellRequiresLong: false      # has no further effect: allowShort decides whether short entries are denied
  allowShort: true             # all investors then share a shortfall from shorts; omit the key to be asked
  reserveOnOpen: true
  reservationTtlMs: 300000     # how long an approval stays reserved if its order is never submitted

limits:                        # risk limits for the whole account
  positionMax: 1000000         # |net position| per product
  orderQuantityMax: 1000000
  orderNotionalMax: 20000000
  grossNotionalMax: 50000000   # sum over products of |position| x mark
  leverageMax: 5               # gross notional / equity; above 1, all investors share a shortfall from leverage
  drawdownMax: 0.5             # fraction of peak equity, adjusted for deposits
  dailyLossMax: 1000000        # realized plus unrealized loss per UTC day
  markAgeMsMax: 120000         # entries are denied if the mark price is older than this
  rejectAlertCount: 10
  rejectAlertWindowMs: 60000

budgets:                       # gross exposure limit per signal source, over all products and investors, with open orders
  enforce: false               # if true, a source without a budget cannot enter positions
  sources: {}                  # fractions of the gross exposure limit, e.g. {crossing: 0.4, breakout: 0.3}

dedupe:
  ttlDays: 7

supervision:
  attemptsMax: 3               # attempts per input; then the entity stops and its inputs are queued
  backoffMs: 10                # doubles on each attempt, with jitter
  backoffMsMax: 1000
  restartsMax: 20              # restarts per entity kind within windowMs; then the whole shard restarts
  windowMs: 60000
  passivateAfterMs: 60000      # an entity that is idle this long releases its actor and keeps its state

storage:
  dataDirectory: data
  diskReserveMb: 512
  snapshotEvery: 4096          # journal entries between snapshots

monitoring:
  export: none                 # set to metrics to make tallyd serve /metrics for Prometheus
  listen: 127.0.0.1:9464
  topSymbols: 10               # number of symbols with their own metrics, chosen by largest unrealized P&L

cluster:                       # applies only in a cluster
  spread: true                 # allow the account to move automatically, to balance leadership between nodes

console:                       # the web console; tallyd starts it if listen is set
  listen: ""                   # HOST:PORT, e.g. 127.0.0.1:9480
  names: []                    # additional host names that browsers use for this machine
  # publicOrigin: https://trade.example.com   # the address that users type, if a reverse proxy serves the console

# Optional sections, which are off unless you add them (see docs/configuration.md#accounting):
# interest: [{creditRate: 0.04, debitRate: 0.065}]
# fees: [{to: manager, management: 0.02, performance: 0.2, period: quarter}]
# transfers: {approvalAbove: 10000}
# signals: {entryExpiryMs: 300000}   # retry an outside signal's entry for this long after a temporary obstacle
# A product may also have currency, baseCurrency, margin, contract, borrowRate and isin.
