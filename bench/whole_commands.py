#!/usr/bin/env python3
"""Times whole `tally backtest` processes by the clock, in turns with vectorbt, and prints the ratios of the medians.

The workload is an SMA(15/60) crossover on a year of minute bars in a 32 MB CSV file, with full output. vectorbt is already
imported and compiled. Install it with: micromamba create -p PEERS/vectorbt -c conda-forge vectorbt=0.28
"""
import argparse
import datetime
import json
import os
import random
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SWEEP = ["--sweep", "fast=5:50:5", "--sweep", "slow=60:300:60"]
Measure = Callable[[], tuple[float, int]]  # runs once, and returns the seconds and the fills


def write_bars(file: Path) -> None:
    """A seeded random walk, with times as pandas writes them."""
    draws, cents, start = random.Random(1), 4_200_000, datetime.datetime(2023, 1, 1)
    with file.open("w") as out:
        out.write("time,open,high,low,close,volume\n")
        for minute in range(525_600):
            path = [cents]
            for _ in range(4):
                path.append(path[-1] + round(path[-1] * draws.gauss(0, 0.0002)))
            cents = path[-1]
            numbers = (path[0], max(path), min(path), cents, draws.randrange(100_000, 999_999))
            out.write(f"{start + datetime.timedelta(minutes=minute)},{','.join(f'{n / 100:.2f}' for n in numbers)}\n")


def write_config(tally: Path, folder: Path, investors: int) -> str:
    """This program's default configuration, with this many investors whose capitals differ."""
    default = folder / "default.yaml"
    default.unlink(missing_ok=True)
    run_tally(tally, folder, ["--bars", "BTC-USD=bars.csv", "--strategy", "crossing.yaml", "--until", "2023-01-02",
                              "--write-config", default.name])
    capitals = [1_000_000 + 7_919 * i for i in range(investors)]
    accounts = "investors:\n" + "".join(f"  - {{investor: i{i}, deposit: {capital}}}\n" for i, capital in enumerate(capitals))
    accounts += "subscriptions:\n" + "".join(
        f"  - {{subscription: s{i}, investor: i{i}, source: crossing, product: BTC-USD, capital: {capital}, riskFraction: 0.001, "
        "leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: true, active: true}\n"
        for i, capital in enumerate(capitals))
    with tempfile.NamedTemporaryFile("w", dir=folder, suffix=".yaml", delete=False) as config:
        config.write(re.sub(r"(?ms)^investors:.*?(?=^costs:)", accounts, default.read_text()))
    return config.name


def run_tally(tally: Path, folder: Path, arguments: list[str]) -> tuple[float, int]:
    with tempfile.TemporaryDirectory(dir=folder) as out:
        began = time.perf_counter()
        printed = subprocess.run([tally, "backtest", *arguments, "--json", "--out", f"{out}/run"], cwd=folder, check=True,
                                 stdout=subprocess.PIPE).stdout
        seconds = time.perf_counter() - began
    return seconds, json.loads(printed).get("happened", {}).get("fills", 0)


def vectorbt(python: Path, bars: Path) -> Measure:
    peer = subprocess.Popen([python, "-W", "ignore", ROOT / "bench/peers/vectorbt_from_csv.py"], stdin=subprocess.PIPE,
                            stdout=subprocess.PIPE, text=True)

    def run() -> tuple[float, int]:
        assert peer.stdin and peer.stdout
        print(bars, file=peer.stdin, flush=True)
        seconds, orders = peer.stdout.readline().split()
        return float(seconds), int(orders)
    run()  # compiles
    return run


def compare(baseline: str, measures: dict[str, Measure], rounds: int) -> None:
    results = [{name: measure() for name, measure in measures.items()} for _ in range(rounds)]
    medians = {name: statistics.median(result[name][0] for result in results) for name in measures}
    for name, seconds in medians.items():
        print(f"{name:44} {seconds:8.3f} s {seconds / medians[baseline]:7.2f} {results[0][name][1] or '':>9}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tally", type=Path, default=ROOT / "build/release/tally")
    parser.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    parser.add_argument("--baseline", type=Path, help="the tally that runs the sweep with one investor (default: the same)")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    tally, python = options.tally.resolve(), options.peers / "vectorbt/bin/python"
    if not python.exists():
        sys.exit(f"vectorbt is not installed in {python.parents[1]}. See --help.")
    with tempfile.TemporaryDirectory(dir=os.environ.get("TALLY_BENCH_DIR")) as name:
        folder = Path(name)
        write_bars(folder / "bars.csv")
        strategy = (ROOT / "cfg/strategies/crossing.yaml").read_text()
        (folder / "crossing.yaml").write_text(re.sub(r"(?m)^ *exits:.*\n", "", strategy))

        def backtest(investors: int, program: Path = tally, more: tuple[str, ...] = ()) -> Measure:
            return partial(run_tally, program, folder, ["--config", write_config(program, folder, investors), *more])
        print(f"{'':44} {'median':>10} {'ratio':>7} {'fills':>9}")
        compare("vectorbt", {
            "vectorbt": vectorbt(python, folder / "bars.csv"),
            "one investor, without a configuration": partial(
                run_tally, tally, folder, ["--bars", "BTC-USD=bars.csv", "--strategy", "crossing.yaml"]),
            "S1 one investor": backtest(1), "S2 ten investors": backtest(10), "S3 100 investors": backtest(100)}, options.rounds)
        compare("sweep of 50, one investor", {
            "sweep of 50, one investor": backtest(1, (options.baseline or tally).resolve(), tuple(SWEEP)),
            "S4 sweep of 50, two investors": backtest(2, tally, tuple(SWEEP))}, options.rounds)


if __name__ == "__main__":
    main()
