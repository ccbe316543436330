"""The second half of `tally drill run laptop-lost` and `laptop-frozen`, which has validated the options."""

from __future__ import annotations

import argparse
import json
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import asdict
from pathlib import Path

from ..rehearsal.plan import Json, RehearsalError
from ..rehearsal.record import EXIT_DIFFERS
from .exchange import LATE_ORDERS, Exchange
from .inputs import served
from .laptops import Cluster, interrupted
from .scenarios import Drill

EXIT_INTERRUPTED = 8
DRILLS = {"laptop-lost": Drill.laptop_lost, "laptop-frozen": Drill.laptop_frozen}


def exit_times(results: list[Json]) -> list[float]:
    return [row["exit_seconds"] for result in results for row in result["failovers"] if row["exit_seconds"] is not None]


def run_seed(options: argparse.Namespace, kind: str, seed: int) -> Json:
    def report(line: str) -> None:
        if options.seeds == 1 and options.broker != "all" and not options.json:
            print(line, flush=True)

    directory = Path(tempfile.mkdtemp(prefix=f"{options.name}-{kind}-{seed}-", dir=options.directory)).resolve()
    failure = ""
    with ExitStack() as cleanup:
        drill = Drill(Cluster(options.programs, directory, cleanup), Exchange(kind), seed, report)
        try:
            cleanup.enter_context(served(drill.exchange, directory))
            DRILLS[options.name](drill)
        except (RehearsalError, OSError, subprocess.TimeoutExpired) as error:
            failure = str(error)
    result: Json = {"drill": options.name, "broker": kind, "seed": seed, "failovers": [asdict(one) for one in drill.failovers]}
    if not failure and (longest := max(exit_times([result]))) > options.exit_within:
        failure = f"an exit took {longest:.1f} s, but the limit is {options.exit_within} s"
    if not failure or interrupted.is_set():
        shutil.rmtree(directory, ignore_errors=True)
    return {**result, "passed": not failure, "failure": failure, "directory": str(directory) if failure else None}


def result_text(result: Json) -> str:
    title = f"{result['drill']} --broker {result['broker']} --seed {result['seed']}"
    if result["passed"]:
        return f"{title}: passed, exits after {', '.join(f'{seconds:.1f}' for seconds in exit_times([result]))} s"
    return (f"{title}: FAILED: {result['failure']}\n  Last failover: {(result['failovers'] or ['none'])[-1]}\n"
            f"  Logs: {result['directory']}\n  Repeat: tally drill run {title}")


def run_seeds(options: argparse.Namespace) -> int:
    kinds = list(LATE_ORDERS) if options.broker == "all" else [options.broker]
    runs = [(kind, seed) for seed in range(options.seed, options.seed + options.seeds) for kind in kinds]
    results = []
    pool = ThreadPoolExecutor(options.jobs)
    try:
        for result in pool.map(lambda run: run_seed(options, *run), runs):
            results.append(result)
            print(json.dumps(result) if options.json else result_text(result), flush=True)
    finally:
        interrupted.set()
        pool.shutdown(cancel_futures=True)
    failed = sum(not result["passed"] for result in results)
    if not options.json:
        print(f"Drills: {len(results) - failed} passed, {failed} failed")
        if times := exit_times(results):
            print(f"Time to an exit in {len(times)} failovers: median {statistics.median(times):.1f} s, "
                  f"longest {max(times):.1f} s")
    return EXIT_DIFFERS if failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", choices=DRILLS)
    parser.add_argument("--programs", type=Path, required=True)
    parser.add_argument("--directory", type=Path)
    parser.add_argument("--broker", required=True)
    parser.add_argument("--inject", default="all")
    for name in ("--seed", "--seeds", "--jobs", "--exit-within"):
        parser.add_argument(name, type=int, required=True)
    parser.add_argument("--json", action="store_true")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        return run_seeds(parser.parse_args())
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
