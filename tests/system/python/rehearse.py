#!/usr/bin/env python3
"""Runs seeded rehearsals of the shipped strategies. See docs/internals/rehearsal.md."""

import argparse
import csv
import json
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from plan_market import SPANS
from rehearsal_accounts import YEARS
from rehearsal_parts import run_parts
from rehearsal_plans import run_plan
from rehearsal_restore import run_lost_week
from rehearsal_scenarios import Scenario
from rehearsal_stops import EPISODES, run_episodes
from support import TALLY
from tallystick.rehearsal.comparison import SIZE_LIMITS
from tallystick.rehearsal.invariants import Violation
from tallystick.rehearsal.plan import Plan, RehearsalError
from tallystick.rehearsal.record import BacktestRecord
from tallystick.rehearsal.run import rehearse


def backtest(config, out, options):
    """Runs the backtest of a rehearsal, and returns its round trips."""
    shutil.rmtree(out, ignore_errors=True)
    prepared = subprocess.run([TALLY, "drill", "rehearse", "--config", config, "--prepare-only", "--out", out, *options],
                              capture_output=True, text=True)
    if prepared.returncode:
        raise RehearsalError(prepared.stderr)
    with open(out / "backtest/round_trips.csv") as file:
        return list(csv.DictReader(file))


def with_loss_limits(record):
    """Gives the live subscriptions loss limits that no real loss reaches, but that a split mistaken for a crash would trigger."""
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
            if scenario.is_from_init:
                backtest(scenario.create_account(directory, Plan(out)), out, [*scenario.broker_options, "--life"])
                return BacktestRecord(TALLY.resolve().parent, Plan(out))
            return with_loss_limits(BacktestRecord(TALLY.resolve().parent, Plan(out)))
    raise RehearsalError(f"no prices made {scenario.strategy} trade")


def forbid_binding_limits(report, record):
    """A user may choose limits that deny entries, but those of `tally init` and of the scenarios must not."""
    for at, released in record.events("IntentReleased"):
        if released["rule"] in SIZE_LIMITS:
            report.add(at, Violation("operator", f"{released['rule']} denied an entry", released["reason"]))


def run_year(product, options):
    """Runs `tally drill rehearse` on a year of real prices, and keeps its files. Returns (passed, summary)."""
    directory = Path(tempfile.mkdtemp(prefix=f"tally-rehearsal-{product}-"))
    finished = subprocess.run([TALLY.resolve(), "drill", "rehearse", *YEARS[product].create(product, directory), "--life",
                               "--out", "run", "--json", *options], cwd=directory, capture_output=True, text=True)
    if not finished.stdout:
        return False, f"{product}: FAILED to start in {directory}: {finished.stderr}"
    (directory / "report.json").write_text(finished.stdout)
    report = json.loads(finished.stdout)
    causes = [call["cause"] for call in report["operator_calls"]]
    passed = report["passed"] and all(cause.startswith(("fault", "drawdown")) for cause in causes)
    return passed, (f"{product} {YEARS[product].year}: {'passed' if passed else 'FAILED'}, {report['results']}, differences "
                    f"{len(report['differences'])}, violations {len(report['violations'])}, days out of position "
                    f"{report['days_out_of_position']}, calls {causes}. See {directory / 'report.json'}")


def run_seed(seed, facade=None, keep=False, always_faults=False, protected=False):
    """Returns whether the seed passed, and its report. The directory of a failed seed is kept."""
    scenario = Scenario(seed, facade, always_faults, protected)
    adapter = scenario.adapter
    if facade:
        from rehearsal_adapters import FACADES
        adapter = FACADES[facade]()
    repeat = f"tests/system/python/rehearse.py --seed {seed}" + (f" --adapter {facade}" if facade else "")
    repeat += " --faults" * always_faults + " --protected" * protected
    directory = Path(tempfile.mkdtemp(prefix=f"tally-rehearsal-{seed}-"))
    try:
        record = prepare(scenario, directory)
        report = rehearse(TALLY.resolve().parent, record, adapter, seed, scenario.faults)
        forbid_binding_limits(report, record)
    except RehearsalError as error:
        return False, f"seed {seed}: FAILED to start in {directory}: {error}\n  To repeat: {repeat}"
    if keep or not report.passed:
        return report.passed, f"{report.text(repeat)}\n  Scenario in {directory}: {scenario}, {facade or adapter}"
    shutil.rmtree(directory)
    return True, f"{report.summary()} {scenario}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count(), help="the number of seeds that run at once")
    parser.add_argument("--adapter", choices=["alpaca", "ccxt", "ibkr"], help="reach the mock broker through this real adapter")
    parser.add_argument("--keep", action="store_true", help="keep the directories of passed seeds, and print their reports")
    parser.add_argument("--faults", action="store_true", help="inject faults into every run")
    parser.add_argument("--protected", action="store_true", help="give the strategies protective stops")
    parser.add_argument("--stops", nargs="*", choices=EPISODES, metavar="EPISODE",
                        help="run these episodes for protective stops instead (default: three for each seed)")
    parser.add_argument("--years", nargs="*", choices=list(YEARS), help="run these years on real prices (default: all)")
    parser.add_argument("--parts", type=int, metavar="RUNS", help="fail every worker and child process, divided among RUNS")
    parser.add_argument("--plans", choices=list(SPANS), help="run eight investors on two plans for this time instead")
    parser.add_argument("--lost-week", action="store_true", help="lose a week to a restored backup instead")
    options = parser.parse_args()
    if options.adapter:
        from rehearsal_adapters import isolate
        isolate()
    seeds, failed = range(options.seed, options.seed + options.seeds), []
    run = partial(run_seed, facade=options.adapter, keep=options.keep, always_faults=options.faults, protected=options.protected)
    if options.years is not None:
        seeds = options.years or list(YEARS)
        run = partial(run_year, options=["--seed", str(options.seed), "--faults", str(6 * options.faults)])
    if options.stops is not None:
        run = partial(run_episodes, names=options.stops)
    if options.plans:
        run = partial(run_plan, span=options.plans, has_crashes=options.faults)
    if options.lost_week:
        run = run_lost_week
    if options.parts:
        seeds, run = range(options.parts), partial(run_parts, shares=options.parts)
    with ProcessPoolExecutor(min(options.jobs, len(seeds))) as pool:
        for seed, (passed, text) in zip(seeds, pool.map(run, seeds)):
            print(text, flush=True)
            failed += [] if passed else [seed]
    print(f"{len(seeds) - len(failed)} of {len(seeds)} runs passed." + (f" Failed: {failed}" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
