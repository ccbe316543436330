waitForSignal: true
parts:
  - source: trend
    product: SPY
    weight: 0.6
    risk: 0.01
    leverage: 2
    lossMax: 500
    autoConvert: true
  - source: rotation
    products: [AAA, BBB, CCC]
    slots: 2
    weight: 0.4
    sameOpen: true
    windowMs: 500
