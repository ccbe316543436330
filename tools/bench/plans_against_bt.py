#!/usr/bin/env python3
"""Checks that backtests of plans equal bt on every day, with fractional shares and without costs.

It uses the daily closes of SPY, IBM and QQQ from 2012 to 2020, and takes a minute.
Install bt with: micromamba create -p PEERS/bt -c conda-forge bt=1.1.3
"""
import argparse
import csv
import gzip
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from whole_commands import ROOT, bt_peer, plan_arguments, write_closes

WEIGHTS = {"SPY": 0.5, "IBM": 0.3, "QQQ": 0.2}
CASES = {"held": (0, ""), "rebalanced each year": (0, "year"), "savings plan": (500, "month"), "withdrawals": (-500, "month")}
TOLERANCE = 1e-5  # of the equity. Tallystick moves whole cents


def read_closes(file: Path) -> dict[str, str]:
    with gzip.open(file, "rt") as rows:
        return {row["date"]: row["close"] for row in csv.DictReader(rows) if "2012" <= row["date"] < "2021"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("prices", type=Path, help="a directory with SPY.csv.gz, IBM.csv.gz and QQQ.csv.gz")
    parser.add_argument("--tally", type=Path, default=ROOT / "build/release/tally")
    parser.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    options = parser.parse_args()
    peer, is_equal = bt_peer(options.peers), True
    print(f"{'':22} {'Tallystick':>12} {'bt':>12} {'largest difference':>19}")
    with tempfile.TemporaryDirectory() as name:
        closes = Path(name) / "closes.csv"
        write_closes(closes, {product: read_closes(options.prices / f"{product}.csv.gz") for product in WEIGHTS})
        for title, (payment, rebalance) in CASES.items():
            case = {"closes": str(closes), "weights": WEIGHTS, "capital": 100_000, "payment": payment, "rebalance": rebalance,
                    "whole_shares": False}
            printed = subprocess.run([options.tally, "backtest", *plan_arguments(case), "--fee-rate=0", "--lot=0.000001",
                                      "--tick=0.000000001", "--json", "--overwrite", f"--out={name}/run"],
                                     check=True, capture_output=True).stdout
            with open(f"{name}/run/equity.csv") as rows:
                ours, theirs = [float(row["equity"]) for row in csv.DictReader(rows)], peer(case)
            difference = max(abs(one - other) for one, other in zip(ours, theirs["equity"], strict=True))
            print(f"{title:22} {ours[-1]:12.2f} {theirs['equity'][-1]:12.2f} {difference:19.2f}", flush=True)
            is_equal &= difference < TOLERANCE * ours[-1]
            if not payment:  # bt's returns count a payment as invested since the previous close
                for figure in ("total_return", "max_drawdown_daily_close"):
                    is_equal &= abs(json.loads(printed)["statistics"][figure] - theirs[figure]) < TOLERANCE
    sys.exit(0 if is_equal else "The results differ.")


if __name__ == "__main__":
    main()
