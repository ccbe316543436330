"""A workload of tools/bench/whole_commands.py by vectorbt, from `read_csv` to its statistics. The argument names the workload.

It runs once for each line on standard input, which names a folder of CSV files, and prints the seconds, the number of orders,
and a plan's final equity.
"""
import gc
import itertools
import sys
import time
from pathlib import Path
from typing import Any

import pandas as pd  # type: ignore[import]
import vectorbt as vbt  # type: ignore[import]


def read_bars(file: Path) -> Any:
    return pd.read_csv(file, index_col=0, parse_dates=True)


def read_opens_and_closes(folder: Path) -> list[Any]:
    bars = {file.stem: read_bars(file) for file in sorted(folder.glob("*.csv"))}
    return [pd.DataFrame({name: table[column] for name, table in bars.items()}) for column in ("open", "close")]


def trade_crossings(bars: Any, fast_length: Any, slow_length: Any, frequency: str, size: Any = 1) -> Any:
    fast = vbt.MA.run(bars["close"], fast_length, short_name="fast")
    slow = vbt.MA.run(bars["close"], slow_length, short_name="slow")
    longs = fast.ma_crossed_above(slow).shift(1, fill_value=False)
    shorts = fast.ma_crossed_below(slow).shift(1, fill_value=False)
    return vbt.Portfolio.from_signals(bars["close"], entries=longs, short_entries=shorts, price=bars["open"], size=size,
                                      fees=0.0004, init_cash=1e7, freq=frequency)


def crossover(folder: Path) -> Any:
    portfolio = trade_crossings(read_bars(folder / "bars.csv"), 15, 60, "1min")
    portfolio.stats()
    return portfolio


def investors(folder: Path) -> Any:
    """100 portfolios on the same signals. The statistics are those of their sum, as for an account."""
    sizes = [[1 + number / 100 for number in range(100)]]
    portfolio = trade_crossings(read_bars(folder / "bars.csv"), 15, 60, "1min", sizes)
    portfolio.stats(group_by=True)
    return portfolio


def rotation(folder: Path) -> Any:
    opens, closes = read_opens_and_closes(folder)
    first_of_month = ~closes.index.to_period("M").duplicated()
    ranks = (closes / closes.shift(126))[first_of_month].rank(axis=1, ascending=False).reindex(closes.index).shift(1)
    portfolio = vbt.Portfolio.from_signals(closes, entries=ranks <= 20, exits=ranks > 20, price=opens, size=1, fees=0.0004,
                                           init_cash=1e7, cash_sharing=True, group_by=True, freq="1D")
    portfolio.stats()
    return portfolio


def sweep(folder: Path) -> Any:
    """Computes the statistics that sweep.csv has, each for all runs at once."""
    fast, slow = zip(*itertools.product(range(2, 61, 2), range(65, 211, 5)))
    portfolio = trade_crossings(read_bars(folder / "bars.csv"), list(fast), list(slow), "1D")
    for statistic in (portfolio.total_return, portfolio.sharpe_ratio, portfolio.sortino_ratio, portfolio.max_drawdown,
                      portfolio.calmar_ratio, portfolio.trades.win_rate, portfolio.trades.winning.pnl.sum,
                      portfolio.trades.losing.pnl.sum):  # the profit factor's parts: its own method fails with pandas 3
        statistic()
    return portfolio


def plan(folder: Path) -> Any:
    """Equal weights, restored at the first open of each month."""
    opens, closes = read_opens_and_closes(folder)
    weights = pd.DataFrame(float("nan"), closes.index, closes.columns)
    weights[~closes.index.to_period("M").duplicated()] = 1 / len(closes.columns)
    portfolio = vbt.Portfolio.from_orders(closes, weights, size_type="targetpercent", price=opens, val_price=opens, freq="1D",
                                          call_seq="auto", cash_sharing=True, group_by=True, init_cash=10_000 * closes.shape[1])
    portfolio.stats()
    return portfolio


workload = {"crossover": crossover, "investors": investors, "rotation": rotation, "sweep": sweep, "plan": plan}[sys.argv[1]]
clock = time.perf_counter if workload in (crossover, investors) else time.process_time
for line in sys.stdin:
    began = clock()
    portfolio = workload(Path(line.rstrip("\n")))
    orders, seconds = len(portfolio.orders.values), clock() - began
    equity = portfolio.final_value() if workload is plan else 0
    del portfolio
    gc.collect()  # the arrays of 100 portfolios take gigabytes, and may be in reference cycles
    print(seconds, orders, equity, flush=True)
