#!/usr/bin/env python3
"""History pages, jumps in time and the console's memory, for an account with 2,000 investors and a million entries.

Goals: every request within 0.5 s, and no more memory than with a quarter of the journal (the ratio may be at most 1.25).
The exit code is 1 if a goal is missed.

usage: tools/bench/history.py BUILD_DIRECTORY [--investors N] [--entries N] [--keep DIRECTORY]
"""

import argparse
import http.client
import json
import os
import random
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from optimized import require_optimized

STRATEGIES = 100
ENTRIES_PER_BAR = 7.5
SECONDS_GOAL = 0.5
MEMORY_RATIO_GOAL = 1.25
SAMPLES = 20
Process = subprocess.Popen[bytes]


def create_account(tally: Path, folder: Path, investors: int, entries: int) -> None:
    """Backtests the investors, who follow one moving average crossover each, and imports the journal into folder/data."""
    folder.mkdir(parents=True)
    profile = (Path(__file__).parent / "backtest_profile.yaml").read_text().replace("W1", "SPY")
    (folder / "profile.yaml").write_text(profile)
    for n in range(STRATEGIES):
        quick = 10 + n * 3
        (folder / f"s{n}.yaml").write_text(json.dumps({
            "strategy": f"s{n}", "universe": ["main"], "timeframes": {"anchor": "1m"},
            "indicators": {"quick": f"sma(close, {quick})", "calm": f"sma(close, {quick * 2})"},
            "rules": {"main": {"long": "crosses_above(quick, calm)", "flat": "crosses_below(quick, calm)",
                               "stop_loss_ratio": 0.05}}}))
    (folder / "run.yaml").write_text(json.dumps({
        "backtest": "history", "profile": "profile.yaml", "timeframe": "1m", "mode": "full", "seed": 1, "equityEvery": "1d",
        "strategies": [{"file": f"s{n}.yaml", "bind": {"main": "SPY"}} for n in range(STRATEGIES)],
        "bars": [{"product": "SPY", "generate": {"count": int(entries / ENTRIES_PER_BAR)}}],
        "investors": [{"investor": f"i{n}", "deposit": 10000} for n in range(investors)],
        "subscriptions": [{"subscription": f"i{n}-w", "investor": f"i{n}", "source": f"s{n % STRATEGIES}", "product": "SPY",
                           "capital": 10000, "riskFraction": 0.005, "leverageMax": 1, "lossMax": "none", "notionalMax": "none",
                           "stopRequired": True, "active": True} for n in range(investors)],
        "statistics": {"zone": "UTC", "days": "calendar", "periodsPerYear": 365, "riskFree": 0}}))
    for command in (["backtest", "--config", "run.yaml", "--out", "run"], ["journal", "import", "run/journal", "--data", "data"]):
        subprocess.run([tally, *command], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    shutil.rmtree(folder / "run")


class Console:
    def __init__(self, tally: Path, folder: Path, stack: ExitStack) -> None:
        self.tally, self.folder, self.stack = tally, folder, stack
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            self.port = probe.getsockname()[1]

    def start(self, *command: str | Path) -> Process:
        process = subprocess.Popen([*command, "--data", "data"], cwd=self.folder, stdout=subprocess.DEVNULL)
        self.stack.callback(process.wait)
        self.stack.callback(process.terminate)
        return process

    def token(self, name: str, *role: str) -> str:
        def user(*words: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([self.tally, "user", *words, "--data", "data"], cwd=self.folder, capture_output=True, text=True)
        (self.folder / "password").write_text("for this benchmark only\n")
        user("add", name, *role, "--password-file", "password")
        return next(word for word in user("token", name, "--description", "bench").stdout.split() if word.startswith("tally_"))

    def get(self, path: str, token: str) -> tuple[int, float, Any]:
        """The status, the seconds until the last byte, and the body."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)
        began = time.monotonic()
        connection.request("GET", "/v1/accounts/bench/" + path, headers={"Authorization": "Bearer " + token})
        response = connection.getresponse()
        body = response.read()
        seconds = time.monotonic() - began
        connection.close()
        return response.status, seconds, json.loads(body)

    def await_history(self, process: Process, token: str) -> Any:
        while process.poll() is None:
            try:
                status, _, body = self.get("fills?limit=1", token)
                if status == 200:
                    return body
            except ConnectionError:
                pass
            time.sleep(0.2)
        sys.exit("the console has ended")


def peak_mib(process: Process) -> float:
    lines = Path(f"/proc/{process.pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("VmHWM")) / 1024


def await_idle(*processes: Process) -> None:
    """Waits until the background indexing has ended."""
    def ticks() -> int:
        return sum(int(field) for one in processes for field in Path(f"/proc/{one.pid}/stat").read_text().split()[13:15])
    before = -100
    while (now := ticks()) - before > 30:
        before = now
        time.sleep(3)


def time_requests(console: Console, operator: str, investor: str, investors: int, last: int) -> float:
    """Prints the times of each kind of request, and returns the longest."""
    draw = random.Random(1)
    oldest = console.get("fills?investor=i0&limit=1000", operator)[2]["rows"]

    def anybody() -> str:
        return f"i{draw.randrange(investors)}"

    def moment() -> int:
        return draw.randrange(int(oldest[-1]["offset"]), last)

    requests: dict[str, Callable[[], tuple[str, str]]] = {
        "fills of an investor": lambda: (f"fills?investor={anybody()}", operator),
        "fills, any page": lambda: (f"fills?cursor={moment()}.0&limit=1000", operator),
        "fills in a time range": lambda: (f"fills?investor={anybody()}&to={draw.choice(oldest[:-1])['at']}", operator),
        "intents of an investor": lambda: (f"intents?investor={anybody()}", operator),
        "deposits of an investor": lambda: (f"payments?investor={anybody()}&external=true", operator),
        "orders, any page": lambda: (f"orders?cursor={moment()}.0", operator),
        "signals of a source": lambda: (f"signals?source=s{draw.randrange(STRATEGIES)}", operator),
        "entries, any page": lambda: (f"entries?before={moment()}", operator),
        "history of an actor": lambda: (f"actors/subscription/{anybody()}-w/history", operator),
        "history of an own actor": lambda: ("actors/subscription/i0-w/history", investor),
        "timeline of an investor": lambda: (f"investors/{anybody()}/timeline", operator),
        "jump to an entry": lambda: (f"investors/{anybody()}/statement?at={moment()}", operator),
        "jump to a time": lambda: (f"investors/i0/statement?at={draw.choice(oldest)['at']}", investor),
        "fills at a past moment": lambda: (f"fills?at={moment()}", investor),
    }
    longest = 0.0
    for name, request in requests.items():
        times, rows = [], 0
        for _ in range(SAMPLES):
            path, token = request()
            status, seconds, body = console.get(path, token)
            if status != 200:
                sys.exit(f"{path}: {status} {body}")
            times.append(seconds)
            rows += len(body["rows"]) if "rows" in body else 1
        if rows == 0:
            sys.exit(f"{name}: no rows")
        print(f"  {name:26} median {statistics.median(times):.3f} s, longest {max(times):.3f} s, {rows // SAMPLES} rows")
        longest = max(longest, *times)
    return longest


def measure(build: Path, folder: Path, investors: int) -> tuple[float, float]:
    """Returns the longest request in seconds, and the console's peak memory in MiB."""
    shutil.rmtree(folder / "data/journal/cache/history", ignore_errors=True)
    with ExitStack() as stack:
        console = Console(build / "tally", folder, stack)
        operator, investor = console.token("ada", "--role", "operator"), console.token("ian", "--role", "investor", "--of", "i0")
        node = console.start(build / "tallyd", "--profile", "profile.yaml")
        for start in ("first start, which builds the index", "next start"):
            began = time.monotonic()
            process = console.start(build / "tally", "console", "--listen", f"127.0.0.1:{console.port}")
            last = int(console.await_history(process, operator)["offset"])
            print(f"{investors} investors, {last} entries: history after {time.monotonic() - began:.1f} s ({start})")
            if start == "next start":
                break
            await_idle(process, node)
            longest = time_requests(console, operator, investor, investors, last)
            memory = peak_mib(process)
            process.terminate()
            process.wait()
    size = sum(file.stat().st_size for file in folder.glob("data/journal/cache/history/*/*")) >> 20
    print(f"  peak memory {memory:.0f} MiB, index {size} MiB")
    return longest, memory


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path)
    parser.add_argument("--investors", type=int, default=2000)
    parser.add_argument("--entries", type=int, default=1_000_000, help="approximately")
    parser.add_argument("--keep", type=Path, help="keep the accounts here, and use them again")
    options = parser.parse_args()
    os.environ["TALLY_IGNORE_SERVICE"] = "1"
    require_optimized(options.build / "tally")
    results = []
    with tempfile.TemporaryDirectory(dir=os.environ.get("TALLY_BENCH_DIR")) as temporary:
        for entries in (options.entries // 4, options.entries):
            folder = (options.keep or Path(temporary)) / f"{options.investors}-{entries}"
            if not folder.exists():
                create_account(options.build.resolve() / "tally", folder, options.investors, entries)
            results.append(measure(options.build.resolve(), folder, options.investors))
    longest, ratio = max(seconds for seconds, _ in results), results[1][1] / results[0][1]
    print(f"longest request {longest:.3f} s (goal {SECONDS_GOAL}), memory ratio {ratio:.2f} (goal {MEMORY_RATIO_GOAL})")
    return 0 if longest <= SECONDS_GOAL and ratio <= MEMORY_RATIO_GOAL else 1


if __name__ == "__main__":
    sys.exit(main())
