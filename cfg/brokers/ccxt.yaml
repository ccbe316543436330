# A crypto exchange through ccxt. See docs/reference/brokers-ccxt.md.
#   tally broker install ccxt
#   tally broker check --config cfg/brokers/ccxt.yaml
#   tally broker external --config cfg/brokers/ccxt.yaml
broker: external
venue: bybit                       # must match venue.venue in the profile
account: demo                      # the only account that may connect
listen: 127.0.0.1:7071             # must match venue.address in the profile
dataDirectory: broker-ccxt         # the adapter's data, relative to this file
products:                          # must match the profile; symbol is ccxt's name
  - {product: BTC-USDT, symbol: BTC/USDT, lot: 0.00001, tick: 0.1, multiplier: 1}
  # Or perpetuals, but not both kinds. A perpetual also needs `margin` in the profile.
  # - {product: BTC-PERP, symbol: "BTC/USDT:USDT", lot: 0.001, tick: 0.1, multiplier: 1}

external:
  adapter: ccxt
  currency: USDT                   # the exchange's name for the account's currency
  keyFile: ccxt-keys.yaml          # the lines `apiKey: ...` and `secret: ...`; must be readable only by its owner (chmod 600)
  bars: 1m                         # live bars; remove this if prices come from a feed
  pollMs: 1000                     # use 5000 for Kraken
  settings:
    exchange: bybit                # binance, bybit, coinbase, kraken or okx
    environment: demo              # demo, testnet, or live for real money; Coinbase and Kraken have only live
