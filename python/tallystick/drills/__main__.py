"""Runner for the failover drills laptop-lost and laptop-frozen. `tally drill run` validates the options and starts it."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path

from ..rehearsal.plan import Json
from ..rehearsal.processes import killed_with_parent
from ..rehearsal.record import EXIT_DIFFERS
from .exchange import LATE_ORDERS
from .faults import KINDS, available_faults, can_combine, draw_faults
from .network import isolated, why_no_namespaces
from .partial_failure import TARGETS, Outcome
from .run import Run

EXIT_USAGE, EXIT_INTERRUPTED = 2, 8
FIGURES = {"exit_seconds": "exit after {:.1f} s", "join_bytes_ratio": "received {:.2f} times its journal"}
interrupted = threading.Event()


def exit_times(results: list[Json]) -> list[float]:
    return [row["exit_seconds"] for result in results for row in result["failovers"] if row["exit_seconds"] is not None]


def faults_of(options: argparse.Namespace, seed: int) -> list[str]:
    if options.name != "laptop-lost" or options.inject == "loss" or not options.available:
        return []
    return draw_faults(seed, options.available) if options.inject in ("all", "random") else str(options.inject).split(",")


def play_in_child(run: Run) -> Json:
    command = killed_with_parent([sys.executable, "-Bm", "tallystick.drills.run", json.dumps(asdict(run))])
    with subprocess.Popen(isolated(*command) if run.namespaces else command, start_new_session=True,
                          env={**os.environ, "DRILL_OUTER_NETWORK": os.readlink("/proc/self/ns/net")}) as child:
        while child.poll() is None and not interrupted.wait(0.2):
            pass
        child.terminate()
    if child.returncode != 0:
        return {"failovers": [], **asdict(Outcome(run.faults)), "failure": f"the run ended with code {child.returncode}"}
    return dict(json.loads(Path(run.directory, "result.json").read_text()))


def run_seed(options: argparse.Namespace, kind: str, seed: int) -> Json:
    directory = os.path.realpath(tempfile.mkdtemp(prefix=f"{options.name}-{kind}-{seed}-", dir=options.directory))
    result = play_in_child(Run(options.name, kind, seed, options.inject in ("all", "loss"), faults_of(options, seed),
                               options.exit_within, options.namespaces, str(options.programs.resolve()), directory,
                               verbose=options.seeds == 1 and options.broker != "all" and not options.json))
    failure = result["failure"]
    if not failure or interrupted.is_set():
        shutil.rmtree(directory, ignore_errors=True)
    return {"drill": options.name, "broker": kind, "seed": seed, "inject": options.inject, "namespaces": options.namespaces,
            **result, "passed": not failure, "failure": failure, "directory": directory if failure else None}


def result_text(result: Json) -> str:
    title = f"{result['drill']} --broker {result['broker']} --seed {result['seed']}"
    title += f" --inject {result['inject']}" * (result["inject"] != "all")
    if not result["passed"]:
        last = "; ".join(result["events"]) or (result["failovers"] or ["none"])[-1]
        return (f"{title}: FAILED: {result['failure']}\n  Last fault: {last}\n"
                f"  Logs: {result['directory']}\n  Repeat: tally drill run {title}")
    text = f"{title}: passed"
    if result["failovers"]:
        text += f", exits after {', '.join(f'{seconds:.1f}' for seconds in exit_times([result]))} s"
    if result["faults"]:
        told = [] if "exit_seconds" in result["figures"] else [f"no exit, told by {' and '.join(result['told_by'])}"]
        figures = [FIGURES[name].format(value) for name, value in result["figures"].items()]
        text += f"; {' and '.join(result['faults'])}: {', '.join(told + figures)}"
    return text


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
        for fault, (figure, limit) in TARGETS.items():
            if values := [row["figures"][figure] for row in results if row["faults"] == [fault] and figure in row["figures"]]:
                print(f"Worst of {len(values)} with {fault} alone: {FIGURES[figure].format(max(values))} (limit {limit})")
    return EXIT_DIFFERS if failed else 0


def choose_faults(options: argparse.Namespace) -> str:
    """Stores the faults that this system can inject in `options`. Returns an error message, or "" if the drill can run."""
    options.namespaces, options.available = False, []
    if options.name != "laptop-lost":
        return "" if options.inject == "all" else "--inject applies only to laptop-lost"
    names = [] if options.inject in ("all", "loss", "random") else options.inject.split(",")
    if not set(names) <= set(KINDS) or not can_combine(names):
        return f"--inject takes all, loss, random, or one or two of {', '.join(KINDS)}. A slow-* fault cannot occur twice."
    obstacle = why_no_namespaces()
    options.namespaces = not obstacle
    options.available = available_faults(options.namespaces) if shutil.which("curl") else []
    missing = [name for name in names or KINDS if name not in options.available]
    if not missing or options.inject == "loss":
        return ""
    needs = [tool for tool in ("curl", "cc") if not shutil.which(tool)]
    needs += [f"iproute2 and the right to create namespaces ({obstacle})"] * bool(obstacle)
    text = f"this system cannot inject {', '.join(missing)}. The full drill needs {', '.join(needs)}."
    if names or (options.inject == "random" and not options.available):
        return text
    print(f"note: {text}", file=sys.stderr)
    return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", choices=["laptop-lost", "laptop-frozen"])
    parser.add_argument("--programs", type=Path, required=True)
    parser.add_argument("--directory", type=Path)
    parser.add_argument("--broker", required=True)
    parser.add_argument("--inject", default="all")
    for name in ("--seed", "--seeds", "--jobs", "--exit-within"):
        parser.add_argument(name, type=int, required=True)
    parser.add_argument("--json", action="store_true")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    options = parser.parse_args()
    try:
        if refusal := choose_faults(options):
            print(f"tally: {refusal}", file=sys.stderr)
            return EXIT_USAGE
        return run_seeds(options)
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
