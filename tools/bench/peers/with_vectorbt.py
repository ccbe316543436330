"""The benchmark of workload.py in vectorbt, which processes whole columns with code compiled by numba.

with_vectorbt.py [sma | mix20] [ROUNDS]
"""
import sys
from typing import Any

import numpy as np  # type: ignore[import]
import vectorbt as vbt  # type: ignore[import]
from numba import njit  # type: ignore[import]

import workload


@njit  # type: ignore[misc]
def wilder(close: Any, length: int, low: float, high: float) -> Any:
    """An RSI signal for each close: -1 if the RSI is above `high`, 1 if it is below `low`, and otherwise 0."""
    signals = np.zeros(close.shape, np.int8)
    for column in range(close.shape[1]):
        gain, loss = 0.0, 0.0
        for i in range(1, close.shape[0]):
            change = close[i, column] - close[i - 1, column]
            up, down = max(change, 0.0), max(-change, 0.0)
            if i < length:
                gain, loss = gain + up, loss + down
                continue
            if i == length:
                gain, loss = (gain + up) / length, (loss + down) / length
            else:
                decay, weight = (length - 1.0) / length, 1.0 / length
                gain, loss = gain * decay + up * weight, loss * decay + down * weight
            if 100.0 * gain < low * (gain + loss):
                signals[i, column] = 1
            elif 100.0 * gain > high * (gain + loss):
                signals[i, column] = -1
    return signals


def crossing(close: Any, fast_length: int, slow_length: int) -> Any:
    """A signal for each close: 1 if the fast average crosses above the slow one, and -1 if it crosses below."""
    fast, slow = (vbt.MA.run(close, length).ma.to_numpy().reshape(close.shape) for length in (fast_length, slow_length))
    signals = np.zeros(close.shape, np.int8)
    signals[1:][(fast[:-1] <= slow[:-1]) & (fast[1:] > slow[1:])] = 1
    signals[1:][(fast[:-1] >= slow[:-1]) & (fast[1:] < slow[1:])] = -1
    return signals


def simulate(opened: Any, close: Any, signals: Any) -> workload.Totals:
    """Executes the signal of each close at the next open, and returns the totals."""
    wanted = np.zeros(close.shape, np.int8)
    wanted[1:] = signals[:-1]
    portfolio: Any = vbt.Portfolio.from_signals(
        close, wanted == 1, wanted == -1, price=opened, size=1, fees=workload.FEE, init_cash=1e10, freq="1min")
    orders, trades = portfolio.orders.values, portfolio.trades.values
    closed = trades[trades["status"] == 1]
    gross = ((closed["exit_price"] - closed["entry_price"]) * closed["size"]).sum()
    return workload.Totals(len(orders), gross * workload.TICK, orders["fees"].sum() * workload.TICK)


def main() -> None:
    mix = len(sys.argv) > 1 and sys.argv[1] == "mix20"
    symbols, count = (10, 100000) if mix else (1, workload.YEAR_OF_MINUTES)
    series = [workload.bars(symbol, count) for symbol in range(symbols)]
    opened, close = (np.column_stack([getattr(bars, name) for bars in series]).astype(float) for name in ("open", "close"))

    def one_strategy() -> workload.Totals:
        return simulate(opened, close, crossing(close, workload.FAST, workload.SLOW))

    def all_strategies() -> workload.Totals:
        results = []
        for k in range(10):
            results.append(simulate(opened, close, crossing(close, 5 + k, 20 + 3 * k)))
            results.append(simulate(opened, close, wilder(close, 7 + 2 * k, 25.0 + k, 75.0 - k)))
        return workload.Totals(*(sum(column) for column in zip(*results)))

    workload.measure("vectorbt", vbt.__version__, close.size * (20 if mix else 1), all_strategies if mix else one_strategy,
                     int(sys.argv[2]) if len(sys.argv) > 2 else 5, "orders and trades, as columns in memory")


if __name__ == "__main__":
    main()
