# The example adapter. Test it with:
#   tally broker conformance --config examples/adapter/broker.yaml --mock 'python3 examples/adapter/mock_broker.py'
broker: external
venue: example
account: demo
listen: 127.0.0.1:7071
products:
  - {product: SPY, symbol: SPY, lot: 1, tick: 0.01, multiplier: 1}

external:
  command: [python3, adapter.py]   # runs in this file's directory
  currency: USD
  settings:
    address: 127.0.0.1:8000
