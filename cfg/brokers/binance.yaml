# An account at Binance spot: tally broker binance --config cfg/brokers/binance.yaml. Below `binance` every key must be there, and no
# other; docs/reference/brokers-binance.md says what they do.
broker: binance
venue: binance                     # as venue.venue of the account's profile
account: demo                      # the only account that is served
listen: 127.0.0.1:7071             # as venue.address of the profile
dataDirectory: broker-binance      # its record, relative to this file
products:                          # as in the profile; symbol: the venue's
  - {product: BTC-USDT, symbol: BTCUSDT, lot: 0.00001, tick: 0.01, multiplier: 1}

binance:
  currency: USDT                   # the account's, as the venue calls it; every symbol is quoted in it
  keyFile: binance.key             # API key and Ed25519 private key; chmod 600, or it is refused
  selfTrade: expire_taker          # where an order would trade with another of this account: expire_taker, expire_maker, expire_both

  hosts:                           # TLS; the certificate's chain and its host name are checked
    apiHost: ws-api.binance.com    # public test network: ws-api.testnet.binance.vision
    apiPort: 443
    restHost: api.binance.com      # public test network: testnet.binance.vision
    restPort: 443
    caFile: ""                     # PEM of the authorities to trust; empty: the system's

  rules:
    recvWindowMs: 5000             # an order that reaches the venue later than this after it was written is refused there
    answerWithinMs: 5000           # else the answer counts as lost, and the venue is asked
    believeAfterMs: 5000           # after the window: only then "no such order" is believed of one in doubt
    lookEveryMs: 60000             # at each order that works, since an event may be lost
    askWithinMs: 60000             # for a whole answer about the account; else it is incomplete
    instrumentsEveryMs: 86400000   # lots, ticks and smallest orders; asked at the start, too, and after a refusal for them
    weightPerMinute: 3000          # of the 6000 that the venue allows an address
    backoffMs: 500                 # before connecting again: doubled each time ...
    backoffMsMax: 30000            # ... up to this
    connectWithinMs: 10000         # until account events come
    pingAfterMs: 15000             # of silence
    pongWithinMs: 10000            # else the connection is given up
    connectionAgeMsMax: 85800000   # 23 h 50 min: then the next one takes over; the venue ends one after 24 h
