# Profile of the example backtests. Like cfg/default.yaml, but it reconciles only once, at the start.
# Each reconciliation records eight days of venue activity, so hourly ones would make up most of a long run's journal.

account:
  account: demo                # also the shard's name: each account has its own replicated log
  currency: USD
  minimumUnit: 0.01            # smallest amount that can be paid out; fractions stay in the investor's buffer
  reconcileEveryMs: 0          # reconciliation interval; 0: only on start, on reconnect and on request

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

products:
  - product: BTC-USD
    lot: 0.001                 # smallest quantity step
    tick: 0.01
    multiplier: 1              # currency units per price point and unit of quantity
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
  maxOpenPositions: 3
  sellRequiresLong: false      # has no further effect: allowShort decides whether short entries are denied
  allowShort: true             # short entries are counted, reserved and limited like long entries
  reserveOnOpen: true
  reservationTtlMs: 300000     # how long an approval stays reserved if its order is never submitted

limits:                        # risk limits for the whole account
  positionMax: 1000000         # |net position| per product
  orderQuantityMax: 1000000
  orderNotionalMax: 20000000
  grossNotionalMax: 50000000   # sum over products of |position| x mark
  leverageMax: 5               # gross notional / equity
  drawdownMax: 0.5             # fraction of peak equity, adjusted for deposits
  dailyLossMax: 1000000        # realized plus unrealized loss per UTC day
  markAgeMsMax: 120000         # entries are denied if the mark price is older than this
  rejectAlertCount: 10
  rejectAlertWindowMs: 60000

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
