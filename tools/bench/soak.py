#!/usr/bin/env python3
"""Runs three nodes, a broker process and the console under steady load, and kills the leader at intervals. All on loopback.

Signals and reads go through the console of node a. That node takes its turns as leader, but is never killed, so that it lives
as long as the console and the broker process. The exit code is 1 if memory, open files or latency do not level off, if an
acknowledged signal is missing, or if the books differ from the broker's.
"""
import argparse
import bisect
import contextlib
import http.client
import json
import math
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from optimized import require_optimized

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "examples/adapter"))
from mock_broker import KEY, MockBroker, Response  # noqa: E402

ACCOUNT = "/v1/accounts/demo"
SOURCES = 4
WINDOWS = 6
# By unit, (factor, amount): a value in the last third of the run may be at most factor x that of the middle third + amount. That
# leaves room for the journal's write buffers, and for the closed orders that the broker process keeps for eight days.
TOLERANCES = {"MiB": (1.1, 16.0), "files": (1.1, 8.0), "ms": (1.5, 2.0)}


def free_address() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def wait_for(condition: Callable[[], Any], what: str) -> Any:
    deadline = time.monotonic() + 120
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited two minutes for {what}")
        time.sleep(0.1)
    return result


class Broker(MockBroker):
    """Fills every order, and closes a bar each second. Its own cost does not grow with the number of trades."""

    def route(self, verb: str, path: str, query: dict[str, Any], key: str) -> Response:
        if path != "/trades":
            return super().route(verb, path, query, key)
        since = datetime.fromisoformat(query["since"])
        first = bisect.bisect_left(self.trades, since, key=lambda trade: datetime.fromisoformat(trade["time"]))
        return 200, {"trades": self.trades[first:], "more_after": None}

    def trade(self) -> None:
        second = int(time.time()) - 1
        price = f"{100 + math.sin(second / 60):.2f}"
        opened = datetime.fromtimestamp(second, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        with self.lock:
            if not self.bars or self.bars[-1]["time"] != opened:
                bar = {"time": opened, "volume": "100000", **dict.fromkeys(("open", "high", "low", "close"), price)}
                self.bars = [*self.bars[-60:], bar]
            for order in self.orders[-10:]:
                if order["state"] == "working":
                    self.on_fill(order["tag"], order["size"], price)


class Soak:
    def __init__(self, build: Path, folder: Path, stack: contextlib.ExitStack) -> None:
        self.build, self.folder, self.stack = build, folder, stack
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.samples: dict[tuple[str, str], list[tuple[float, float]]] = defaultdict(list)  # by name and unit
        self.acknowledged: list[str] = []
        self.outages: list[float] = []
        self.kills = 0
        self.console, self.token = free_address(), ""
        self.ended = threading.Event()
        self.failures: list[str] = []

    def tally(self, *arguments: object, check: bool = True) -> str:
        return subprocess.run([self.build / "tally", *map(str, arguments)], cwd=self.folder, check=check, text=True,
                              stdout=subprocess.PIPE, stderr=None if check else subprocess.DEVNULL).stdout

    def start(self, name: str, program: str, *arguments: str) -> None:
        with (self.folder / f"{name}.log").open("a") as log:
            self.processes[name] = subprocess.Popen([self.build / program, *arguments], cwd=self.folder, stdout=log, stderr=log)

    def stop_all(self) -> None:
        self.ended.set()
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            process.wait()

    def repeat(self, seconds: float, step: Callable[[], None]) -> threading.Thread:
        def run() -> None:
            try:
                pause = seconds
                while not self.ended.wait(pause):
                    began = time.monotonic()
                    step()
                    pause = max(0, seconds - (time.monotonic() - began))
            except Exception as error:
                self.failures.append(f"{step.__name__}: {error!r}")
                self.ended.set()
        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    def request(self, path: str, body: object = None) -> bool:
        with contextlib.closing(http.client.HTTPConnection(self.console, timeout=30)) as connection, contextlib.suppress(OSError):
            connection.request("POST" if body else "GET", path, json.dumps(body) if body else None,
                               {"Authorization": "Bearer " + self.token})
            response = connection.getresponse()
            response.read()
            return response.status < 300
        return False

    def leader(self) -> str:
        """The account's leader, once all three nodes vote."""
        groups = json.loads(self.tally("cluster", "status", "--json", "--data", "a", check=False) or "{}").get("groups", [])
        voting = all([member["duty"] for member in group["members"]] == ["voter"] * 3 for group in groups)
        return next((group["leader"] for group in groups if group["shard"] == "demo" and voting), "")

    def start_broker(self, listen: str) -> None:
        broker = Broker()
        self.stack.callback(broker.server_close)
        address = broker.control("start", symbols=["SPY"])["settings"]["address"]
        self.stack.callback(broker.shutdown)
        threading.Thread(target=self.fill_orders, args=[broker], daemon=True).start()
        (self.folder / "keys.yaml").touch(0o600)
        (self.folder / "keys.yaml").write_text(f"key: {KEY}\n")
        (self.folder / "broker.yaml").write_text(json.dumps({
            "broker": "external", "venue": "example", "account": "demo", "listen": listen, "dataDirectory": "record",
            "products": [{"product": "SPY", "symbol": "SPY", "lot": 1, "tick": 0.01, "multiplier": 1}],
            "external": {"command": [sys.executable, str(ROOT / "examples/adapter/adapter.py")], "currency": "USD",
                         "keyFile": "keys.yaml", "bars": "1s", "pollMs": 100, "settings": {"address": address}}}))
        self.start("broker", "tally", "broker", "external", "--config", "broker.yaml", "--live", "--by", "ada",
                   "--reason", "soak")

    @staticmethod
    def fill_orders(broker: Broker) -> None:
        while True:
            broker.trade()
            time.sleep(0.05)

    def set_up(self, investors: int) -> None:
        venue, addresses = free_address(), {name: free_address() for name in "abc"}
        self.stack.callback(self.stop_all)
        self.start_broker(venue)
        profile = (ROOT / "cfg/default.yaml").read_text().replace("clock: bars ", "clock: live ")
        # Each failover fetches the fills of this window. With the default of an hour, that would grow for the whole run.
        profile = profile.replace("reconcileOverlapMs: 3600000", "reconcileOverlapMs: 60000")
        (self.folder / "profile.yaml").write_text(profile.replace("  venue: paper", f"  venue: example\n  address: {venue}"))
        self.tally("cluster", "init", "--data", "a", "--name", "a", "--listen", addresses["a"], "--profile", "profile.yaml")
        for name in "bc":
            self.tally("cluster", "join", "--data", name, "--name", name, "--listen", addresses[name], "--via", addresses["a"])
        for name in "abc":
            self.start(name, "tallyd", "--data", name)
        wait_for(self.leader, "a leader")
        capital = 1_000_000 // investors  # together, the broker's cash
        for n in range(investors):
            self.tally("investor", "deposit", f"i{n}", capital + (1_000_000 % investors if n == 0 else 0), "--data", "a")
            self.tally("subscription", "add", f"s{n}", "--investor", f"i{n}", "--source", f"desk{n % SOURCES}",
                       "--product", "SPY", "--capital", capital, "--risk", "0.02", "--leverage", 1, "--data", "a")
        (self.folder / "password").write_text("for this benchmark only\n")
        self.tally("user", "add", "ada", "--role", "operator", "--password-file", "password", "--data", "a")
        self.token = self.tally("user", "token", "ada", "--description", "soak", "--data", "a").strip()
        self.start("console", "tally", "console", "--listen", self.console, "--data", "a")
        wait_for(lambda: self.request("/readyz") and self.is_reconciled(), "the console and the first reconciliation")

    def is_reconciled(self) -> bool:
        return bool(json.loads(self.tally("reconcile", "--json", "--data", "a", check=False) or "{}").get("clean"))

    def record(self, name: str, unit: str, value: float) -> None:
        self.samples[name, unit].append((time.monotonic(), value))

    def send_signal(self) -> None:
        n, began = len(self.acknowledged), time.monotonic()
        signal = {"key": f"soak-{n}", "source": f"desk{n % SOURCES}", "product": "SPY", "direction": 1 - n // SOURCES % 2,
                  "stop_loss_ratio": "0.1"}
        wait_for(lambda: self.request(ACCOUNT + "/signals", signal), "an acknowledgement")
        self.acknowledged.append(f"soak-{n}")
        self.record("signal", "ms", (time.monotonic() - began) * 1000)

    def read_pages(self) -> None:
        for name, path in (("statement", "/investors/i0/statement"), ("page of fills", "/fills?limit=100")):
            began = time.monotonic()
            if self.request(ACCOUNT + path):
                self.record(name, "ms", (time.monotonic() - began) * 1000)

    def sample_processes(self) -> None:
        for name in ("a", "console", "broker"):
            process = Path(f"/proc/{self.processes[name].pid}")
            resident = next(line for line in (process / "status").read_text().splitlines() if line.startswith("VmRSS"))
            self.record(name, "MiB", int(resident.split()[1]) / 1024)
            self.record(name, "files", len(os.listdir(process / "fd")))

    def check_processes(self) -> None:
        for name, process in self.processes.items():
            if process.poll() is not None:
                raise ChildProcessError(f"{name} has ended with code {process.returncode}")

    def kill_leader(self) -> None:
        self.check_processes()
        victim = "bc"[self.kills % 2]
        if (leader := wait_for(self.leader, "a leader")) != "a":
            victim = leader
        else:
            self.tally("cluster", "transfer", "--all", "--to", victim, "--data", "a")
            time.sleep(5)
        self.processes[victim].kill()
        self.processes[victim].wait()
        began, count = time.monotonic(), len(self.acknowledged)
        wait_for(lambda: len(self.acknowledged) > count + 1 or self.ended.is_set(), "the failover")
        self.outages.append(time.monotonic() - began)
        self.start(victim, "tallyd", "--data", victim)
        self.kills += 1

    def check_books(self) -> None:
        time.sleep(3)
        wait_for(self.is_reconciled, "a clean reconciliation")
        keys = [signal["key"] for signal in json.loads(self.tally("signal", "list", "--json", "--data", "a"))]
        if [key[key.index("soak-"):] for key in keys] != self.acknowledged:
            self.failures.append(f"the journal has {len(keys)} signals, but {len(self.acknowledged)} were acknowledged")
        orders = len(json.loads(self.tally("order", "list", "--json", "--data", "a")))
        print(f"{len(keys)} signals, {orders} orders, {self.kills} leaders killed, "
              f"longest outage {max(self.outages, default=0):.1f} s")
        if orders < len(keys) // 2 or self.kills == 0:
            self.failures.append("too few orders or kills for a verdict")

    def report(self, began: float, seconds: float) -> None:
        """Prints the peak of each resource and the median of each latency, by sixth of the run."""
        for (name, unit), samples in sorted(self.samples.items(), key=lambda item: item[0][::-1]):
            windows: list[list[float]] = [[] for _ in range(WINDOWS)]
            for at, value in samples:
                windows[min(WINDOWS - 1, int((at - began) / seconds * WINDOWS))].append(value)
            values = [statistics.median(window or [math.inf]) if unit == "ms" else max(window, default=0) for window in windows]
            print(f"{name + ', ' + unit:20}", *(f"{value:8.1f}" for value in values))
            factor, amount = TOLERANCES[unit]
            if not max(values[4:]) <= factor * max(values[2:4]) + amount < math.inf:
                self.failures.append(f"{name} ({unit}) does not level off")

    def run(self, seconds: float, rate: float, kill_every: float) -> None:
        began = time.monotonic()
        threads = [self.repeat(1 / rate, self.send_signal), self.repeat(1, self.read_pages),
                   self.repeat(2, self.sample_processes), self.repeat(kill_every, self.kill_leader)]
        self.ended.wait(seconds)
        self.ended.set()
        for thread in threads:
            thread.join()
        if not self.failures:
            self.check_processes()
            self.report(began, seconds)
            self.check_books()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="the directory of tally and tallyd")
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--investors", type=int, default=100)
    parser.add_argument("--rate", type=float, default=4, help="signals a second")
    parser.add_argument("--kill-every", type=float, default=170, help="seconds")
    parser.add_argument("--keep", type=Path, help="a new directory for the data and logs")
    options = parser.parse_args()
    require_optimized(options.build / "tally")
    with contextlib.ExitStack() as stack:
        folder = options.keep or Path(stack.enter_context(tempfile.TemporaryDirectory(dir=os.environ.get("TALLY_BENCH_DIR"))))
        folder.mkdir(exist_ok=not options.keep)
        soak = Soak(options.build.resolve(), folder, stack)
        soak.set_up(options.investors)
        soak.run(options.minutes * 60, options.rate, options.kill_every)
    print("\n".join(soak.failures) or "Memory, open files and latency level off.")
    return 1 if soak.failures else 0


if __name__ == "__main__":
    sys.exit(main())
