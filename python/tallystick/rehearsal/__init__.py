"""Internal package behind `tally drill rehearse`. A rehearsal runs the live system on historical bars against a mock broker,
injects faults, and compares the result with a backtest. See docs/internals/rehearsal.md.
"""
