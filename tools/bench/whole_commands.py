#!/usr/bin/env python3
"""Times whole `tally backtest` processes in turns with vectorbt, and prints the ratios of the medians.

crossover  SMA(15/60) on a year of minute bars in a 32 MB file, with full output (elapsed time)
investors  the same for 100 investors, against 100 portfolios (elapsed time)
rotation   each month into the best 20 of 500 stocks, on ten years of daily bars in 500 files (CPU time)
sweep      900 pairs of moving averages on 23 years of daily bars (CPU time)
plan       equal weights in 50 and 200 products, rebalanced monthly on twenty years of daily bars (CPU time and elapsed time)

vectorbt is already imported and compiled. Install it with: micromamba create -p PEERS/vectorbt -c conda-forge vectorbt=0.28
"""
import argparse
import datetime
import json
import os
import random
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from optimized import require_optimized

ROOT = Path(__file__).resolve().parents[2]
EQUITY_TOLERANCE = 1e-5  # of the equity. Tallystick moves whole cents


class Result(NamedTuple):
    seconds: float
    fills: int
    equity: float  # 0 unless it must equal the peer's


Measure = Callable[[], Result]  # runs once


def write_bars(file: Path, times: Iterable[object], cents: int, volatility: float, seed: int = 1) -> None:
    """A seeded random walk, with times as pandas writes them."""
    draws = random.Random(seed)
    with file.open("w") as out:
        out.write("time,open,high,low,close,volume\n")
        for moment in times:
            path = [cents]
            for _ in range(4):
                path.append(path[-1] + round(path[-1] * draws.gauss(0, volatility)))
            cents = path[-1]
            numbers = (path[0], max(path), min(path), cents, draws.randrange(100_000, 999_999))
            out.write(f"{moment},{','.join(f'{n / 100:.2f}' for n in numbers)}\n")


def weekdays(years: int) -> list[str]:
    days = (datetime.date(2024 - years, 1, 1) + datetime.timedelta(days=day) for day in range(365 * years))
    return [str(day) for day in days if day.weekday() < 5]


def example_without_stop(name: str) -> str:
    return re.sub(r"(?m)^ *exits:.*\n", "", (ROOT / f"cfg/strategies/{name}.yaml").read_text())


def children_cpu_time() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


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


def run_tally(tally: Path, folder: Path, arguments: list[str],
              clock: Callable[[], float] = time.perf_counter, same_equity: bool = False) -> Result:
    with tempfile.TemporaryDirectory(dir=folder) as out:
        began = clock()
        printed = subprocess.run([tally, "backtest", *arguments, "--json", "--out", f"{out}/run"], cwd=folder, check=True,
                                 stdout=subprocess.PIPE).stdout
        seconds = clock() - began
    result = json.loads(printed)
    fills = sum(int(row["fills"]) for row in result.get("rows") or [result["happened"]])
    return Result(seconds, fills, float(result["final_equity"]) if same_equity else 0)


def python_of(peers: Path, name: str) -> Path:
    if not (peers / name / "bin/python").exists():
        sys.exit(f"{name} is not installed in {peers / name}. See --help.")
    return peers / name / "bin/python"


def vectorbt(python: Path, workload: str, folder: Path) -> Measure:
    peer = subprocess.Popen([python, "-W", "ignore", ROOT / "tools/bench/peers/vectorbt_from_csv.py", workload],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def run() -> Result:
        assert peer.stdin and peer.stdout
        print(folder, file=peer.stdin, flush=True)
        seconds, orders, equity = peer.stdout.readline().split()
        return Result(float(seconds), int(orders), float(equity))
    run()  # compiles
    return run


def compare(baseline: str, measures: dict[str, Measure], rounds: int) -> None:
    results = [{name: measure() for name, measure in measures.items()} for _ in range(rounds)]
    medians = {name: statistics.median(result[name].seconds for result in results) for name in measures}
    for name, seconds in medians.items():
        _, fills, equity = results[0][name]
        print(f"{name:52} {seconds:8.3f} s {seconds / medians[baseline]:7.2f} {fills:9}", flush=True)
        if equity and abs(equity / results[0][baseline].equity - 1) > EQUITY_TOLERANCE:
            sys.exit(f"The final equity is {equity:.2f}, but that of {baseline} is {results[0][baseline].equity:.2f}.")


def crossover(tally: Path, folder: Path) -> dict[str, Measure]:
    minutes = (datetime.datetime(2023, 1, 1) + datetime.timedelta(minutes=minute) for minute in range(525_600))
    write_bars(folder / "bars.csv", minutes, 4_200_000, 0.0002)
    (folder / "crossing.yaml").write_text(example_without_stop("crossing"))
    run = partial(run_tally, tally, folder)
    return {"S1 one investor": partial(run, ["--bars", "BTC-USD=bars.csv", "--strategy", "crossing.yaml"]),
            "one investor, with a configuration": partial(run, ["--config", write_config(tally, folder, 1)]),
            "S2 ten investors": partial(run, ["--config", write_config(tally, folder, 10)]),
            "S3 100 investors": partial(run, ["--config", write_config(tally, folder, 100)])}


def many_investors(tally: Path, folder: Path) -> dict[str, Measure]:
    return {"S3 against 100 portfolios": crossover(tally, folder)["S3 100 investors"]}


def rotation(tally: Path, folder: Path, products: int = 500) -> dict[str, Measure]:
    names, days = [f"s{number:04}" for number in range(products)], weekdays(10)
    arguments = ["--strategy", "rotation.yaml", "--param", "slots=20", "--slots", "20", "--same-open"]
    for seed, name in enumerate(names):
        write_bars(folder / f"{name}.csv", days, 10_000, 0.007, seed)
        arguments += ["--bars", f"{name.upper()}={name}.csv"]
    (folder / "rotation.yaml").write_text(example_without_stop("rotation").replace("spy, qqq, eem", ", ".join(names)))
    return {"S5 rotation": partial(run_tally, tally, folder, arguments, children_cpu_time)}


def sweep(tally: Path, folder: Path) -> dict[str, Measure]:
    write_bars(folder / "bars.csv", weekdays(23), 10_000, 0.005)
    (folder / "crossing.yaml").write_text(example_without_stop("crossing").replace("anchor: 1m", "anchor: 1d"))
    arguments = ["--bars", "SPY=bars.csv", "--strategy", "crossing.yaml", "--sweep", "fast=2:60:2", "--sweep", "slow=65:210:5"]
    return {"S6 sweep": partial(run_tally, tally, folder, arguments, children_cpu_time)}


def plan(products: int, tally: Path, folder: Path) -> dict[str, Measure]:
    names, days = [f"S{number:03}" for number in range(products)], weekdays(20)
    for seed, name in enumerate(names):
        write_bars(folder / f"{name}.csv", days, 10_000, 0.005, seed)
    (folder / "plan.yaml").write_text(json.dumps({"parts": [{"product": name, "weight": 1 / products} for name in names]}))
    arguments = ["--plan=plan.yaml", "--bars=.", f"--capital={10_000 * products}", "--rebalance=month", "--fee-rate=0",
                 "--lot=0.000001", "--tick=0.000000001"]
    run, title = partial(run_tally, tally, folder), f"plan, {products} products"
    return {title: partial(run, arguments, children_cpu_time, same_equity=True),
            f"{title}, elapsed": partial(run, arguments),
            f"{title}, management fee": partial(run, [*arguments, "--management-fee=0.01"], children_cpu_time)}


Workload = Callable[[Path, Path], dict[str, Measure]]
WORKLOADS: list[tuple[str, Workload]] = [
    ("plan", partial(plan, 50)), ("plan", partial(plan, 200)), ("crossover", crossover), ("investors", many_investors),
    ("rotation", rotation), ("sweep", sweep)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tally", type=Path, default=ROOT / "build/release/tally")
    parser.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    parser.add_argument("--baseline", type=Path, help="another tally to time as well, such as that of a release")
    parser.add_argument("--only", action="append", choices=list(dict(WORKLOADS)))
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    require_optimized(*filter(None, (options.tally, options.baseline)))
    tally = options.tally.resolve()
    print(f"{'':52} {'median':>10} {'ratio':>7} {'fills':>9}")
    python = python_of(options.peers, "vectorbt")
    for workload, prepare in WORKLOADS:
        if options.only and workload not in options.only:
            continue
        with tempfile.TemporaryDirectory(dir=os.environ.get("TALLY_BENCH_DIR")) as name:
            folder = Path(name)
            measures = prepare(tally, folder)
            if options.baseline:
                earlier = prepare(options.baseline.resolve(), folder)
                measures |= {f"{title}, baseline": measure for title, measure in earlier.items()}
            compare("vectorbt", {"vectorbt": vectorbt(python, workload, folder), **measures}, options.rounds)


if __name__ == "__main__":
    main()
