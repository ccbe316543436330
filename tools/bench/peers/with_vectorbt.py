"""The workload by vectorbt: whole columns at a time, compiled by numba.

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
    """-1, 0 or 1 a close: the relative strength is above `high`, between, or below `low`."""
    told = np.zeros(close.shape, np.int8)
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
                rest, one = (length - 1.0) / length, 1.0 / length
                gain, loss = gain * rest + up * one, loss * rest + down * one
            if 100.0 * gain < low * (gain + loss):
                told[i, column] = 1
            elif 100.0 * gain > high * (gain + loss):
                told[i, column] = -1
    return told


def crossing(close: Any, fast_length: int, slow_length: int) -> Any:
    """1 where the fast average comes above the slow one, -1 where it comes below."""
    fast, slow = (vbt.MA.run(close, length).ma.to_numpy().reshape(close.shape) for length in (fast_length, slow_length))
    told = np.zeros(close.shape, np.int8)
    told[1:][(fast[:-1] <= slow[:-1]) & (fast[1:] > slow[1:])] = 1
    told[1:][(fast[:-1] >= slow[:-1]) & (fast[1:] < slow[1:])] = -1
    return told


def traded(opened: Any, close: Any, told: Any) -> workload.Answer:
    """What was told at a close is done at the next open."""
    wanted = np.zeros(close.shape, np.int8)
    wanted[1:] = told[:-1]
    portfolio: Any = vbt.Portfolio.from_signals(
        close, wanted == 1, wanted == -1, price=opened, size=1, fees=workload.FEE, init_cash=1e10, freq="1min")
    orders, trades = portfolio.orders.values, portfolio.trades.values
    closed = trades[trades["status"] == 1]
    gross = ((closed["exit_price"] - closed["entry_price"]) * closed["size"]).sum()
    return workload.Answer(len(orders), gross * workload.TICK, orders["fees"].sum() * workload.TICK)


def main() -> None:
    mix = len(sys.argv) > 1 and sys.argv[1] == "mix20"
    symbols, count = (10, 100000) if mix else (1, workload.YEAR_OF_MINUTES)
    series = [workload.bars(symbol, count) for symbol in range(symbols)]
    opened, close = (np.column_stack([getattr(bars, name) for bars in series]).astype(float) for name in ("open", "close"))

    def one() -> workload.Answer:
        return traded(opened, close, crossing(close, workload.FAST, workload.SLOW))

    def twenty() -> workload.Answer:
        answers = []
        for k in range(10):
            answers.append(traded(opened, close, crossing(close, 5 + k, 20 + 3 * k)))
            answers.append(traded(opened, close, wilder(close, 7 + 2 * k, 25.0 + k, 75.0 - k)))
        return workload.Answer(*(sum(column) for column in zip(*answers)))

    workload.tell("vectorbt", vbt.__version__, close.size * (20 if mix else 1), twenty if mix else one,
                  int(sys.argv[2]) if len(sys.argv) > 2 else 5, "orders and trades, as columns in memory")


if __name__ == "__main__":
    main()
