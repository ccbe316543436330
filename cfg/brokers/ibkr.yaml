# Stocks and ETFs at Interactive Brokers. Run `tally broker install ibkr` first. See docs/reference/brokers-ibkr.md.
broker: external
venue: ibkr                   # must match venue.venue in the profile
account: demo
listen: 127.0.0.1:4721        # the account's node connects here
dataDirectory: broker-ibkr    # the adapter's data, relative to this file
products:
  - product: SPY              # the name in the profile
    symbol: SPY@756733        # a ticker and IBKR's contract id
    lot: 1
    tick: 0.01
    multiplier: 1

external:
  adapter: ibkr
  currency: USD
  keyFile: ibkr-keys.yaml     # with the gateway's certificate or the OAuth keys; must be readable only by its owner (chmod 600)
  bars: 1d                    # live bars for the account. Omit it to take prices from a feed
  pollMs: 2000
  orderWindowMs: 15000        # orders are sent one at a time
  timeoutMs: 60000            # a lookup may need several lists, five seconds apart
  settings:
    paper: true               # false for real money, which also needs the setting `selftest`
