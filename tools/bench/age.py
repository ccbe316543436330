#!/usr/bin/env python3
"""The CPU time of everyday operations in a young account, and in one that is ten times as old.

One pair of accounts has the journal of a backtest with 20 investors. The other is the paper account of `tally init`, on a clock
that jumps. The exit code is 1 if an operation takes more than twice as long, and at least 0.2 s longer.

usage: tools/bench/age.py BUILD_DIRECTORY [--days N] [--paper-days N]
"""

import argparse
import json
import os
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from optimized import require_optimized

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "python"))
from tallystick.rehearsal.clock import DAY, HOUR, MINUTE, ShiftedClock, to_iso  # noqa: E402
from tallystick.rehearsal.plan import Json, RehearsalError  # noqa: E402
from tallystick.rehearsal.processes import ControlClient, Program, Threads, reserve_port  # noqa: E402

RATIO_GOAL = 2
NOISE_SECONDS = 0.2  # the distance to the last snapshot alone can cause this much
INVESTORS = 20


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 600
    while time.monotonic() < deadline:
        with suppress(OSError, LookupError, TypeError, RehearsalError, subprocess.CalledProcessError):
            if condition():
                return
        time.sleep(0.2)
    raise TimeoutError(f"gave up waiting for {condition}, which now returns {condition()}")


class Machine:
    def __init__(self, build: Path, stack: ExitStack) -> None:
        self.build = build
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=os.environ.get("TALLY_BENCH_DIR"))))
        self.address = f"127.0.0.1:{stack.enter_context(reserve_port()).getsockname()[1]}"
        self.node = Program([str(build / "tallyd"), "--data", "data"], self.folder / "node.log",
                            {**os.environ, "TALLY_IGNORE_SERVICE": "1"}, Threads())
        self.token = ""
        stack.callback(self.node.kill)

    def tally(self, command: str) -> str:
        return subprocess.run([str(self.build / "tally"), *command.split()], cwd=self.folder, env=self.node.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stdout

    def request(self, operation: str) -> Json:
        with closing(ControlClient(self.folder / "data/node.sock")) as control:
            return control.request(operation)

    def is_trading(self) -> bool:
        strategies = self.request("health")["accounts"][0]["hosted"]["strategies"]
        return bool(strategies[0]["state"] == "running" and self.request("broker_status")["status"]["connected"])

    def start(self) -> None:
        self.node.start()
        wait_for(self.is_trading)

    def cpu_seconds(self) -> float:
        """The CPU time of the node's processes and of all commands so far."""
        ticks = sum(int(field) for pid in self.node.pids()
                    for field in Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()[11:15])
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return ticks / os.sysconf("SC_CLK_TCK") + commands.ru_utime + commands.ru_stime

    def measure(self, action: Callable[[], object]) -> float:
        before = self.cpu_seconds()
        action()
        return self.cpu_seconds() - before

    def await_idle(self) -> None:
        wait_for(lambda: self.measure(lambda: time.sleep(6)) < 0.3)

    def load_overview(self) -> bool:
        console = re.findall(r"http://127\.0\.0\.1:\d+", self.node.log.read_text())[-1]
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        opener.addheaders = [("Authorization", "Bearer " + self.token)]
        for page in ("positions", "performance", "charts/equity", "investors"):
            with opener.open(f"{console}/v1/accounts/main/{page}") as response:
                response.read()
        return True

    def measure_restart(self) -> dict[str, float]:
        (self.folder / "password").write_text("for this benchmark only\n")
        self.tally("user add ada --role operator --password-file password")
        self.token = re.findall(r"tally_\S+", self.tally("user token ada --description bench"))[0]
        self.node.kill()
        return {"start after a kill": self.measure(self.start),
                "console after a start": self.measure(lambda: wait_for(self.load_overview))}

    def use_default_profile(self) -> str:
        self.tally("init --yes --data template")
        shutil.copytree(self.folder / "template/strategies", self.folder / "strategies")
        profile = (self.folder / "template/profile.yaml").read_text()
        (self.folder / "live.yaml").write_text(profile + "cluster: {spread: false}\n")
        self.node.command += ["--profile", "live.yaml"]
        return profile


def import_history(machine: Machine, days: int) -> None:
    """The investors buy or sell every four hours, until yesterday."""
    profile = machine.use_default_profile()
    end = (time.time_ns() // DAY - 1) * DAY
    hours = [to_iso(at, "seconds") for at in range(end - days * DAY, end, HOUR)]
    terms = {"source": "desk", "product": "DEMO", "capital": 10000, "riskFraction": 0.01, "leverageMax": 1, "lossMax": "none",
             "notionalMax": "none", "stopRequired": True, "active": True}
    files = {
        "past.yaml": re.sub(r"(?m)^(clock|service|strategies):.*\n(  .*\n)*", "", profile),
        "bars.csv": "ts_utc,open,high,low,close,volume\n" + "".join(f"{at},100,100,100,100,1000000\n" for at in hours),
        "signals.csv": "ts_utc,product,direction,stop_loss_ratio\n"
                       + "".join(f"{buy},DEMO,1,0.5\n{sell},DEMO,0,\n" for buy, sell in zip(hours[1::8], hours[5::8])),
        "run.yaml": json.dumps({
            "backtest": "past", "profile": "past.yaml", "timeframe": "1h", "mode": "full", "equityEvery": "1d",
            "bars": [{"product": "DEMO", "file": "bars.csv"}],
            "signals": [{"source": "desk", "file": "signals.csv", "stamp": "end"}],
            "investors": [{"investor": f"i{n}", "deposit": 10000} for n in range(INVESTORS)],
            "subscriptions": [{"subscription": f"i{n}", "investor": f"i{n}", **terms} for n in range(INVESTORS)]})}
    for name, text in files.items():
        (machine.folder / name).write_text(text)
    machine.tally("backtest --config run.yaml --out run")
    for file in (machine.folder / "run/journal").glob("venue*"):  # the broker process replaces the backtest's exchange
        file.unlink()
    machine.tally("journal import run/journal --data data")


def measure_takeover(leader: Machine, standby: Machine) -> float:
    invitation = re.findall(r"tally1-\S+", leader.tally(f"cluster invite --name a --listen {leader.address}"))[0]
    standby.tally(f"cluster join {invitation} --name b --listen {standby.address} --data data")
    standby.node.start()
    wait_for(lambda: sum(member["duty"] == "voter" for group in leader.request("cluster_status")["groups"]
                         for member in group["members"] if group["shard"] == "main") == 2)
    standby.await_idle()

    def take_over() -> None:
        wait_for(lambda: leader.tally("cluster transfer --all --to b"))
        wait_for(lambda: standby.request("health")["accounts"][0]["leader"] == "b" and standby.is_trading())
    return standby.measure(take_over)


def traded_costs(build: Path, days: int) -> dict[str, float]:
    with ExitStack() as stack:
        machine = Machine(build, stack)
        import_history(machine, days)
        machine.start()
        machine.await_idle()
        interest = f"fact interest 50 --from {to_iso(time.time_ns() - 30 * DAY)} --yes"
        costs = {"a month's interest": machine.measure(lambda: machine.tally(interest)), **machine.measure_restart(),
                 "takeover": measure_takeover(machine, Machine(build, stack))}
    return costs


def paper_costs(build: Path, days: int) -> dict[str, float]:
    with ExitStack() as stack:
        machine = Machine(build, stack)
        machine.use_default_profile()
        clock = ShiftedClock(machine.folder / "clock", time.time_ns(), slowdown=1)
        machine.node.environment["TALLY_CLOCK_FILE"] = str(clock.file)
        machine.start()
        machine.tally("investor deposit me 100000")
        machine.tally("subscription add me --investor me --source quickstart --product DEMO --capital 50000 --risk 0.001 "
                      "--leverage 1")
        for _ in range(days):
            clock.jump_to(clock.now() + DAY)
            wait_for(lambda: int(machine.request("strategies")["strategies"][0]["moment"]) > clock.now() - 2 * MINUTE)
        machine.await_idle()
        costs = {"returns --period all": machine.measure(lambda: machine.tally("returns --period all")),
                 **machine.measure_restart()}
    return costs


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--days", type=int, default=100, help="of the young traded account; 0 skips the pair")
    parser.add_argument("--paper-days", type=int, default=2, help="of the young paper account; 0 skips the pair")
    options = parser.parse_args()
    require_optimized(options.build / "tally")
    missed = False
    for title, costs, days in (("Traded", traded_costs, options.days), ("Paper", paper_costs, options.paper_days)):
        if days == 0:
            continue
        young, old = (costs(options.build.resolve(), age) for age in (days, 10 * days))
        print(f"{title} account, {days} and {10 * days} days")
        for name, seconds in old.items():
            grows = seconds > max(RATIO_GOAL * young[name], young[name] + NOISE_SECONDS)
            missed = missed or grows
            print(f"  {name:24}{young[name]:6.2f} s{seconds:6.2f} s{seconds / max(young[name], 0.01):6.1f}{'  MISSED' * grows}",
                  flush=True)
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
