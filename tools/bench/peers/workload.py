"""The workload for comparisons with other backtesters (peers): synthetic bars, strategy parameters and the result format.

It must run on Python 3.6, which one of the peers needs.
"""
import json
import os
import statistics
import time
from typing import Any, Callable, List, NamedTuple

import numpy as np  # type: ignore[import]

YEAR_OF_MINUTES = 525600
FAST, SLOW = 10, 30
FEE = 0.0002  # as a fraction of each fill's notional
TICK = 0.0001  # peers compute in whole ticks, so that equal sums give equal averages


class Bars(NamedTuple):
    """Columns of whole numbers: seconds since 1970, prices in ticks."""
    at: Any
    open: Any
    high: Any
    low: Any
    close: Any
    volume: Any


class Totals(NamedTuple):
    """The totals of all fills. Amounts are in the account's currency."""
    fills: int
    gross: float
    fee: float


def random_numbers(seed: int, count: int) -> Any:
    """The first outputs of splitmix64."""
    mask = (1 << 64) - 1
    z = np.arange(1, count + 1, dtype=np.uint64) * np.uint64(0x9E3779B97F4A7C15) + np.uint64(seed & mask)
    z = (z ^ (z >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    z = (z ^ (z >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    return z ^ (z >> np.uint64(31))


def bars(symbol: int, count: int) -> Bars:
    """A random walk with four price steps per bar. It gives the same bars as tools/bench/bars.hpp."""
    numbers = random_numbers(20260801 + symbol * 1000003, 5 * count).reshape(count, 5)
    low16 = np.uint64(0xFFFF)
    shocks = sum((numbers[:, :4] >> np.uint64(shift)) & low16 for shift in (0, 16, 32, 48)).astype(np.int64) - 131070
    price, path = 1000000, []
    for shock in shocks.ravel().tolist():
        move = price * shock
        price = max(1000, price + (move // 189185000 if move >= 0 else -(-move // 189185000)))
        path.append(price)
    steps = np.array(path, dtype=np.int64).reshape(count, 4)
    close = steps[:, 3].copy()
    opened = np.concatenate(([1000000], close[:-1]))
    return Bars(1704067200 + 60 * np.arange(count, dtype=np.int64), opened, np.maximum(opened, steps.max(axis=1)),
                np.minimum(opened, steps.min(axis=1)), close, 1 + (numbers[:, 4] % np.uint64(1000)).astype(np.int64))


def processor_time() -> float:
    """Seconds used by this process and by its children that have ended."""
    return time.process_time() + os.times().children_user + os.times().children_system


def measure(peer: str, version: str, evaluations: int, work: Callable[[], Totals], rounds: int, keeps: str) -> None:
    """Runs `work` for `rounds` rounds. Prints one JSON line with its totals, the median CPU time and the CPU time of startup."""
    took: List[float] = []
    totals = work() if rounds > 1 else Totals(0, 0.0, 0.0)  # a warm-up run triggers JIT compilation
    before = processor_time()
    for _ in range(rounds):
        began = processor_time()
        totals = work()
        took.append(processor_time() - began)
    print(json.dumps({
        "peer": peer, "version": version, "evaluations": evaluations, "seconds": statistics.median(took), "before": before,
        "keeps": keeps, "fills": totals.fills, "gross": round(totals.gross, 4), "fee": round(totals.fee, 8)}))
