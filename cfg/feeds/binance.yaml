# A live market data feed, recorded to a tape. Start it with: tally feed run --config cfg/feeds/binance.yaml
# It reads only public data, so you need no API key and no account.
# The `rules` default to the values below. All other keys are required. See docs/reference/market-data.md.

venue: binance

endpoints:                       # TLS; the certificate chain and the host name are verified
  streamHost: data-stream.binance.vision   # serves market data only, separately from the trading hosts
  streamPort: 443
  restHost: data-api.binance.vision
  restPort: 443
  caFile: ""                     # trusted certificate authorities (PEM); empty: the system's

products:
  - product: BTC-USDT            # the name in the profile
    symbol: BTCUSDT              # Binance's name
    trades: true
    quotes: true                 # best bid and ask
    depth: true                  # order book updates every 100 ms
    bars: 1m                     # a Binance kline interval, or "" for no bars
  - product: ETH-USDT
    symbol: ETHUSDT
    trades: true
    quotes: true
    depth: true
    bars: ""

rules:
  backoffMs: 500                 # first reconnect delay; doubles on each attempt, with jitter (50 to 100 %)
  backoffMsMax: 30000            # longest reconnect delay
  stableAfterMs: 60000           # a connection that lasts this long resets the reconnect delay
  connectWithinMs: 10000
  pingAfterMs: 15000             # send a ping after this long without data
  pongWithinMs: 10000            # reconnect if no pong arrives within this time
  connectionAgeMsMax: 85800000   # reconnect after 23 h 50 min, because Binance closes connections after 24 h
  depthStaleMs: 5000             # a book without updates for this long is checked against a snapshot; a mismatch alerts
  tickStaleMs: 60000             # alert if no trade, quote or bar arrives for this long
  snapshotLevels: 1000           # per side
  snapshotsPerMinute: 20         # over all products; a 1000-level snapshot uses 50 of Binance's 6000 weight per minute
  snapshotWithinMs: 10000
  snapshotEveryMs: 900000        # periodic snapshot, so that a reader who starts mid-tape can build the book
  malformedMax: 10               # reconnect after this many malformed messages in a row
  frameBytesMax: 1048576
  snapshotBytesMax: 8388608

tape:
  directory: tape/binance
  syncMs: 10                     # fsync interval: the most data that a power failure can lose
  segmentMb: 64
  diskReserveMb: 512             # below this free space, data is dropped and only the amount dropped is recorded
  compressAfterHours: 1          # age at which sealed segments are compressed; none: never
  keepDays: 30                   # none: keep forever
  keepMb: none                   # total size of all segments
