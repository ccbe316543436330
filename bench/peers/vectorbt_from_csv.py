"""The SMA(15/60) crossover by vectorbt, from `read_csv` to its statistics. bench/whole_commands.py starts this.

It runs once for each line on standard input, which names a CSV file, and prints the seconds and the number of orders.
"""
import sys
import time

import pandas as pd  # type: ignore[import]
import vectorbt as vbt  # type: ignore[import]


def backtest(file: str) -> int:
    bars = pd.read_csv(file, index_col=0, parse_dates=True)
    fast, slow = vbt.MA.run(bars["close"], 15), vbt.MA.run(bars["close"], 60)
    longs = fast.ma_crossed_above(slow).shift(1, fill_value=False)
    shorts = fast.ma_crossed_below(slow).shift(1, fill_value=False)
    portfolio = vbt.Portfolio.from_signals(bars["close"], entries=longs, short_entries=shorts, price=bars["open"], size=1,
                                           fees=0.0004, init_cash=1e7, freq="1min")
    portfolio.stats()
    return len(portfolio.orders.values)


for line in sys.stdin:
    began = time.perf_counter()
    orders = backtest(line.rstrip("\n"))
    print(time.perf_counter() - began, orders, flush=True)
