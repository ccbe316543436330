# A moving-average cross in Python. See docs/reference/python.md.
strategy: ma-cross
universe: [main]
timeframes: {anchor: 1m}
parameters:
  fast: {default: 10, min: 2, max: 29}
  slow: {default: 30, min: 3, max: 30}   # a crossing needs one bar more than the slow average
program:
  run: [python3, -m, tallystick, ma_cross.py]
  files: [ma_cross.py]
  lookback: 31
