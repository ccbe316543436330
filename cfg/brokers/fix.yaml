# A broker that speaks FIX 4.4. docs/live-trading.md explains what is asked of it, and how to encrypt the way there.
broker: fix
venue: fix                 # as the profile's section `venue` calls it
account: demo
listen: 127.0.0.1:4720     # for the account's node
dataDirectory: broker-fix  # its record, relative to this file
products:
  - product: SPY           # as the account calls it
    symbol: SPY            # as the broker does (tag 55)
    lot: 1
    tick: 0.01
    multiplier: 1

fix:
  orders:
    host: 127.0.0.1        # stunnel4 stands here
    port: 9443
    sender: YOURS          # SenderCompID and TargetCompID, as the broker has given them
    target: BROKER
    username: ""
    passwordFile: ""       # its first line is the password; only its owner may read it (chmod 600)
    fields: []             # "TAG=VALUE": those of the header go into every message (50=DESK1), others into the logon
    heartbeatS: 30
    reconnectS: 10
    startTime: "22:05:00"  # UTC. Numbers begin anew between endTime and startTime: take the broker's own times
    endTime: "22:00:00"
    startDay: ""           # sunday and friday, say, for a session that lasts a week
    endDay: ""
  # A second session that tells every trade once more, with the same keys as `orders`. Leave it out where the broker has none.
  # dropCopy:
  # A third one for prices, again with the same keys: bars are built of them and go to the account. Leave it out to take prices from
  # a feed.
  # marketData:
  barS: 60                 # seconds of a bar
  barsFrom: trades         # or quotes: the middles between bid and offer, without volume
  account: ""              # tag 1, where the broker wants one
  currency: USD            # fees in another are told as such
  orderFields: ["21=1"]    # in every order and change
  products:                # those that need more than their symbol
    - product: SPY
      fields: ["167=CS"]
  dailyExecutionIds: false # true where the broker's ExecIDs (17) begin anew each day
  tradeCapture: false      # true where it tells missed trades on request (AD)
  answerMs: 5000           # how long an answer to a question may take
