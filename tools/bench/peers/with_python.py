"""The workload as a Python strategy in Tallystick. The time is that of the whole command and its child, from a CSV file.

It runs on zipline's Python, which has numpy. The strategy itself runs on the `python3` of the PATH.
"""
import csv
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import workload

BENCH = Path(__file__).resolve().parents[1]

STRATEGY = """
from tallystick import flat, long

def decide(bars, parameters, state):
    closes = bars["main"].exact.close
    now = 3 * sum(closes[-10:]) - sum(closes[-30:])
    before = 3 * sum(closes[-11:-1]) - sum(closes[:-1])
    if before <= 0 < now:
        return long(stop=1 / bars["main"].close[-1])
    if before >= 0 > now:
        return flat()
"""
DEFINITION = """strategy: sma-10-30
universe: [main]
timeframes: {anchor: 1m}
program: {run: [python3, -m, tallystick, cross.py], files: [cross.py], lookback: 31}
"""


def write_inputs(folder: Path, count: int) -> None:
    """tools/bench/backtest.yaml, with the program in place of its rules."""
    for name in ("backtest.yaml", "backtest_profile.yaml"):
        shutil.copy(str(BENCH / name), str(folder))
    (folder / "backtest_sma.yaml").write_text(DEFINITION)
    (folder / "cross.py").write_text(STRATEGY)
    with (folder / "none.csv").open("w") as file:
        file.write("time,open,high,low,close,volume\n")
        for at, *prices, volume in zip(*(column.tolist() for column in workload.bars(0, count))):
            file.write(",".join([str(at), *(f"{price * workload.TICK:.4f}" for price in prices), str(volume)]) + "\n")


def main() -> None:
    tally = str(Path(sys.argv[1]).resolve())
    count = int(sys.argv[2]) if len(sys.argv) > 2 else workload.YEAR_OF_MINUTES
    with tempfile.TemporaryDirectory() as place:
        write_inputs(Path(place), count)

        def work() -> workload.Totals:
            subprocess.run([tally, "backtest", "--config", "backtest.yaml", "--out", "out"], cwd=place, check=True,
                           stdout=subprocess.DEVNULL)
            with open(os.path.join(place, "out", "trades.csv")) as file:
                trades = list(csv.DictReader(file))
            gross = sum(float(row["price"]) * float(row["qty"]) * (-1 if row["side"].lower() == "buy" else 1) for row in trades)
            return workload.Totals(len(trades), gross, sum(float(row["fee"]) for row in trades))

        workload.measure("tally:", "Python strategy, whole command", count, work, 1, "trades and lots, as files")


if __name__ == "__main__":
    main()
