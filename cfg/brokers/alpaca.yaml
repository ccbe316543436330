# US stocks and ETFs at Alpaca. Run `tally broker install alpaca` first. See docs/reference/brokers-alpaca.md.
broker: external
venue: alpaca                 # must match venue.venue in the profile
account: demo
listen: 127.0.0.1:4720        # the account's node connects here
dataDirectory: broker-alpaca  # the adapter's data, relative to this file
allowShort: true              # false if the account cannot sell short
allowCredit: true             # false to keep every investor from trading on margin
products:
  - product: SPY              # the name in the profile
    symbol: SPY               # Alpaca's symbol
    lot: 1
    tick: 0.01
    multiplier: 1

external:
  adapter: alpaca
  currency: USD
  keyFile: alpaca-keys.yaml   # with the entries keyId and secret; must be readable only by its owner (chmod 600)
  bars: 1m                    # live bars for the account. Omit it to take prices from a feed
  pollMs: 2000                # Alpaca allows 200 requests a minute
  settings:
    paper: true               # false for a live account, which has keys of its own
    feed: iex                 # or sip, which needs a subscription
