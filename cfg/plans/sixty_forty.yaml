# Holds 60 % in US shares and 40 % in US bonds. This is an example, not investment advice.
# A part without a source simply holds its product. Add `source: trend` to a part to follow that strategy instead.
reinvest: true  # dividends buy more shares
parts:
  - {product: SPY, weight: 0.6}
  - {product: AGG, weight: 0.4}
