# A live feed of market data, recorded on a tape: tally feed run --config cfg/feeds/binance.yaml
# Every key must be there, and no other. Only public data is read: there is no key and no account. docs/reference/market-data.md says what
# each rule does.

venue: binance

endpoints:                       # TLS; the certificate's chain and its host name are checked
  streamHost: data-stream.binance.vision   # market data alone, apart from the hosts that trade
  streamPort: 443
  restHost: data-api.binance.vision
  restPort: 443
  caFile: ""                     # PEM of the authorities to trust; empty: the system's

products:
  - product: BTC-USDT            # ours
    symbol: BTCUSDT              # the venue's
    trades: true
    quotes: true                 # best bid and ask
    depth: true                  # the book, every 100 ms
    bars: 1m                     # an interval of the venue's, or ""
  - product: ETH-USDT
    symbol: ETHUSDT
    trades: true
    quotes: true
    depth: true
    bars: ""

rules:
  backoffMs: 500                 # before connecting again: doubled each time, of which half to all is waited ...
  backoffMsMax: 30000            # ... up to this
  stableAfterMs: 60000           # a connection that lived so long makes the next wait short again
  connectWithinMs: 10000
  pingAfterMs: 15000             # of silence
  pongWithinMs: 10000            # else the connection is given up
  connectionAgeMsMax: 85800000   # 23 h 50 min; the venue ends a connection after 24 h
  depthStaleMs: 5000             # a book that is silent for longer is compared with the venue's; one that differs raises the alarm
  tickStaleMs: 60000             # trades, quotes and bars that are silent for longer do
  snapshotLevels: 1000           # a side
  snapshotsPerMinute: 20         # of all products; one with 1000 levels weighs 50 of the venue's 6000 a minute
  snapshotWithinMs: 10000
  snapshotEveryMs: 900000        # of a book that is whole, too: who begins to read the tape has none
  malformedMax: 10               # in a row: then the connection is given up
  frameBytesMax: 1048576
  snapshotBytesMax: 8388608

tape:
  directory: tape/binance
  syncMs: 10                     # the most that a power cut may take
  segmentMb: 64
  diskReserveMb: 512             # below this, nothing is recorded but how much was not
  compressAfterHours: 1          # of sealed segments; none: never
  keepDays: 30                   # none: for ever
  keepMb: none                   # of all segments together
