# The account of the benchmark: one product, no spread, 2 bp of each fill, wide limits.

account:
  account: bench               # the shard's name, too: one account is one replicated log
  currency: USD
  minimumUnit: 0.01            # smallest amount that can be paid out; what is below stays in the investor's own buffer
  reconcileEveryMs: 0          # compare with the venue's records this often; 0: only on start, reconnect and request

clock: bars                    # bars: time is what the bars say. live: the machine's clock

venue:                         # the simulated exchange; a pure, seeded entity in a shard of its own
  venue: paper
  seed: 1
  fills: next_open             # market orders trade at next_open, same_close, next_close or on the high_low_path
  latencyMs: 0
  halfSpreadTicks: 0           # of the book's top around the last price; 0 is a locked book, which prices no cross
  slippageTicks: 0
  slippage: 0                  # share of the price, rounded up to whole ticks
  participation: 0             # of a bar's volume that one order may take; 0: all it asks for
  rejectProbability: 0
  duplicateProbability: 0
  takerFee: 0.0002             # of the notional
  makerFee: 0.0002

products:
  - product: W1
    lot: 1
    tick: 0.0001
    multiplier: 1

netting:
  windowMs: 0                  # intents that arrive within it are netted; 0 nets what one entry brings
  midWaitMs: 5000              # a cross without a usable mid waits this long
  midAgeMsMax: 60000           # an older mid is stale

tradepicker:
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
