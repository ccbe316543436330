# A FIX 4.4 broker connection. See docs/reference/brokers-fix.md for the broker requirements and the TLS setup.
broker: fix
venue: fix                 # must match venue.venue in the profile
account: demo
listen: 127.0.0.1:4720     # the account's node connects here
dataDirectory: broker-fix  # the adapter's data, relative to this file
simulated: false           # set to true for the broker's paper account; simulated and real trades must not mix
allowShort: true           # false if the account cannot be short
allowCredit: true          # false for a cash account
products:
  - product: SPY           # the name in the profile
    symbol: SPY            # the broker's symbol (tag 55)
    lot: 1
    tick: 0.01
    multiplier: 1

fix:
  orders:
    host: 127.0.0.1        # the local stunnel4 endpoint
    port: 9443
    sender: YOURS          # SenderCompID and TargetCompID, as assigned by the broker
    target: BROKER
    username: ""
    passwordFile: ""       # the first line is the password; must be readable only by its owner (chmod 600)
    fields: []             # "TAG=VALUE": header tags (50=DESK1) go into every message, other tags into the Logon
    heartbeatS: 30
    reconnectS: 10
    resetOnLogon: false    # optional; true if the broker accepts a sequence reset (141=Y), so that the session can fail over
    startTime: "22:05:00"  # UTC. Sequence numbers reset between endTime and startTime. Use the broker's schedule
    endTime: "22:00:00"
    startDay: ""           # for a weekly session, e.g. sunday and friday
    endDay: ""
  # Optional drop copy session, which repeats every execution. It takes the same keys as `orders`.
  # dropCopy:
  # Optional market data session, with the same keys. Its prices are aggregated into bars for the account.
  # Omit it to take prices from a feed.
  # marketData:
  barS: 60                 # bar length in seconds
  barsFrom: trades         # or quotes: bars of mid prices, without volume
  account: ""              # tag 1, if the broker requires it
  currency: USD            # fees in another currency are reported in that currency
  orderFields: ["21=1"]    # added to every new order and replace request
  products:                # products that need more tags than the symbol
    - product: SPY
      fields: ["167=CS"]
  dailyExecutionIds: false # true if the broker's ExecIDs (tag 17) restart each day
  tradeCapture: false      # true if the broker supports TradeCaptureReportRequest (AD) for missed trades
  answerMs: 5000           # response timeout for requests
  graceMs: 60000           # how long after its deadline an order that the broker does not know may still appear
  positionReports: true    # false if the broker has no RequestForPositions (AN), or its reports omit today's trades
  markShortSales: true     # false if the broker does not accept side 5 (sell short)
