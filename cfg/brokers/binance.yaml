# A Binance spot account. Start it with: tally broker binance --config cfg/brokers/binance.yaml
# The `rules` default to the values below. The other keys under `binance` are required. See docs/reference/brokers-binance.md.
broker: binance
venue: binance                     # must match venue.venue in the profile
account: demo                      # the only account that may connect
listen: 127.0.0.1:7071             # must match venue.address in the profile
dataDirectory: broker-binance      # the adapter's data, relative to this file
products:                          # must match the profile; symbol is Binance's name
  - {product: BTC-USDT, symbol: BTCUSDT, lot: 0.00001, tick: 0.01, multiplier: 1}

binance:
  currency: USDT                   # Binance's name for the account currency; all symbols must be quoted in it
  keyFile: binance.key             # API key and Ed25519 private key; must be readable only by its owner (chmod 600)
  selfTrade: expire_taker          # self-trade prevention: expire_taker, expire_maker or expire_both

  hosts:                           # TLS; the certificate chain and the host name are verified
    apiHost: ws-api.binance.com    # public test network: ws-api.testnet.binance.vision
    apiPort: 443
    restHost: api.binance.com      # public test network: testnet.binance.vision
    restPort: 443
    caFile: ""                     # trusted certificate authorities (PEM); empty: the system's

  rules:
    recvWindowMs: 5000             # Binance rejects an order that arrives later than this after it was signed
    answerWithinMs: 5000           # response timeout; after it, the order's status is queried
    believeAfterMs: 60000          # grace time: "no such order" is trusted only this long after recvWindowMs has passed
    lookEveryMs: 60000             # interval for polling open orders, in case an event is lost
    askWithinMs: 60000             # timeout for a full account query; after it, the result is incomplete
    instrumentsEveryMs: 86400000   # refresh interval for lots, ticks and minimums; also on start and after a rejection
    weightPerMinute: 3000          # request weight to use; Binance allows 6000 per IP address
    backoffMs: 500                 # first reconnect delay; doubles on each attempt
    backoffMsMax: 30000            # longest reconnect delay
    connectWithinMs: 10000         # timeout for connecting and subscribing to account events
    pingAfterMs: 15000             # send a ping after this long without data
    pongWithinMs: 10000            # reconnect if no pong arrives within this time
    connectionAgeMsMax: 85800000   # reconnect after 23 h 50 min, because Binance closes connections after 24 h
