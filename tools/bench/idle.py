#!/usr/bin/env python3
"""Measures the wake-ups and the CPU time of an idle service: the account of `tally init`, with its broker process and console.

A wake-up is a voluntary context switch of any thread. Exits with 1 if a target is missed.
"""

import argparse
import json
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from optimized import require_optimized

WAKEUPS_MAX = 40
CPU_RATIO_MAX = 0.25
SETTLE_SECONDS = 15


@contextmanager
def service(build: Path) -> Iterator[int]:
    with tempfile.TemporaryDirectory(prefix="tally-idle-") as folder:
        subprocess.run([build / "tally", "init", "--yes", "--data", "data"], cwd=folder, check=True, capture_output=True)
        with socket.create_server(("127.0.0.1", 0)) as free, open(f"{folder}/data/profile.yaml", "a") as profile:
            profile.write(f"console:\n  listen: 127.0.0.1:{free.getsockname()[1]}\n")
        with subprocess.Popen([build / "tallyd", "--data", "data"], cwd=folder,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as node:
            try:
                yield node.pid
                if len(processes(node.pid)) < 3:
                    sys.exit(f"The service of {build} did not run. Start its tallyd to see why.")
            finally:
                node.terminate()


def processes(root: int) -> list[int]:
    found = [root]
    for thread in Path(f"/proc/{root}/task").iterdir():
        with suppress(OSError):  # the thread has ended
            found += [pid for child in (thread / "children").read_text().split() for pid in processes(int(child))]
    return found


def sample(root: int) -> tuple[Counter[str], float]:
    """The wake-ups by thread, and the CPU seconds."""
    wakeups: Counter[str] = Counter()
    seconds = 0.0
    for pid in processes(root):
        seconds += time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid(pid)
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(OSError):
                status = dict(line.split(":", 1) for line in (thread / "status").read_text().splitlines())
                wakeups[f"{pid}/{thread.name} {status['Name'].strip()}"] = int(status["voluntary_ctxt_switches"])
    return wakeups, seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, default=Path(__file__).resolve().parents[2] / "build/release")
    parser.add_argument("--against", type=Path, help="the build folder of release 89213a7, which runs at the same time")
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--threads", action="store_true", help="list the wake-ups of each thread")
    parser.add_argument("--json", action="store_true", help="print one object for each build")
    options = parser.parse_args()
    if not options.json:  # a test reads the counts of wake-ups, which no optimization changes
        require_optimized(*(build / "tally" for build in (options.build, options.against) if build))
    builds = [build.resolve() for build in (options.build, options.against) if build]
    with ExitStack() as stack:
        roots = [stack.enter_context(service(build)) for build in builds]
        time.sleep(SETTLE_SECONDS)
        starts = [sample(root) for root in roots]
        time.sleep(options.seconds)
        ends = [sample(root) for root in roots]
    results = []
    for build, start, end in zip(builds, starts, ends):
        threads = end[0] - start[0]
        wakeups, cores = threads.total() / options.seconds, (end[1] - start[1]) / options.seconds
        results.append((wakeups, cores))
        print(json.dumps({"build": str(build), "wakeups": wakeups, "cores": cores}) if options.json
              else f"{build}: {wakeups:.1f} wake-ups a second, {cores:.2%} of a core")
        for name, count in sorted(threads.items()) if options.threads else []:
            print(f"  {count / options.seconds:6.1f}  {name}")
    ratio = results[0][1] / results[1][1] if options.against else 0
    if options.against and not options.json:
        print(f"Ratio of CPU time: {ratio:.2f} (target: {CPU_RATIO_MAX})")
    return int(results[0][0] > WAKEUPS_MAX or ratio > CPU_RATIO_MAX)


if __name__ == "__main__":
    sys.exit(main())
