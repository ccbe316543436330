#!/usr/bin/env python3
"""Runs seeded rehearsals of the shipped strategies. See docs/internals/rehearsal.md."""

import argparse
import csv
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from rehearsal_scenarios import Scenario
from support import TALLY
from tallystick.rehearsal.plan import Plan, RehearsalError
from tallystick.rehearsal.record import BacktestRecord
from tallystick.rehearsal.run import rehearse


def backtest(config, out, options):
    """Returns its round trips."""
    shutil.rmtree(out, ignore_errors=True)
    prepared = subprocess.run([TALLY, "drill", "rehearse", "--config", config, "--prepare-only", "--out", out, *options],
                              capture_output=True, text=True)
    if prepared.returncode:
        raise RehearsalError(prepared.stderr)
    with open(out / "backtest/round_trips.csv") as file:
        return list(csv.DictReader(file))


def with_loss_limits(record):
    """Gives the live subscriptions limits that no true loss reaches, but a split does if it is taken for a crash."""
    for command in record.plan.commands:
        sizes = [abs(float(trade.quantity * trade.price)) for trade in record.trades
                 if trade.subscription == command.get("subscription") and trade.quantity]
        if sizes:
            command["loss_limit"] = str(int(float(command["capital"]) - 0.45 * sizes[0]))
    return record


def prepare(scenario, directory):
    """Draws prices until the backtest completes a trade, so that no seed passes by doing nothing."""
    out = directory / "run"
    for _ in range(100):
        trips = backtest(scenario.write(directory), out, scenario.broker_options)
        if len({trip["symbol"] for trip in trips}) >= (3 if scenario.strategy == "rotation" else 1):
            if scenario.splits_at_a_trade:
                split_at = scenario.split_at_a_trade(trips[:max(1, len(trips) - 2)])
                backtest(scenario.write(directory, split_at), out, scenario.broker_options)
            return with_loss_limits(BacktestRecord(TALLY.resolve().parent, Plan(out)))
    raise RehearsalError(f"no prices made {scenario.strategy} trade")


def run_seed(seed, facade=None, keep=False):
    """Returns whether the seed passed, and its report. The directory of a failed seed is kept."""
    scenario = Scenario(seed, facade)
    adapter, setup = scenario.adapter, f"{scenario.adapter.rules}, features {sorted(scenario.adapter.features)}"
    if facade:
        from rehearsal_facades import FACADES
        adapter, setup = FACADES[facade](), facade
    repeat = f"tests/python/rehearse.py --seed {seed}" + (f" --adapter {facade}" if facade else "")
    directory = Path(tempfile.mkdtemp(prefix=f"tally-rehearsal-{seed}-"))
    try:
        report = rehearse(TALLY.resolve().parent, prepare(scenario, directory), adapter, seed, scenario.faults)
    except RehearsalError as error:
        return False, f"seed {seed}: FAILED to start in {directory}: {error}\n  To repeat: {repeat}"
    if keep or not report.passed:
        return report.passed, f"{report.text(repeat)}\n  Scenario in {directory}: {scenario}, {setup}"
    shutil.rmtree(directory)
    return True, f"{report.summary()} {scenario}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count(), help="the number of seeds that run at once")
    parser.add_argument("--adapter", choices=["alpaca", "ccxt"], help="reach the mock broker through this real adapter")
    parser.add_argument("--keep", action="store_true", help="keep the directories of passed seeds, and print their reports")
    options = parser.parse_args()
    if options.adapter:
        from rehearsal_facades import isolate
        isolate()
    seeds, failed = range(options.seed, options.seed + options.seeds), []
    with ProcessPoolExecutor(min(options.jobs, options.seeds)) as pool:
        for seed, (passed, text) in zip(seeds, pool.map(partial(run_seed, facade=options.adapter, keep=options.keep), seeds)):
            print(text, flush=True)
            failed += [] if passed else [seed]
    print(f"{len(seeds) - len(failed)} of {len(seeds)} seeds passed." + (f" Failed: {failed}" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
