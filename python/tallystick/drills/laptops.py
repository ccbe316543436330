"""A local cluster for failover drills. Each node ("laptop") has its own directory and is set up as the manual describes."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any, Callable, TypeVar

from ..rehearsal.plan import Json, RehearsalError
from ..rehearsal.processes import TIMEOUT_SECONDS, ControlClient, Program, Threads, reserve_port
from .inputs import INIT_OPTIONS, PACKAGE
from .machine import Python, WallClock, own_disk
from .network import Link, Network
from .phone import Phone, shorten_intervals

ACCOUNT = "drill"
WAIT_SECONDS = 60
RESTART_SECONDS, FINAL_EXIT_CODES = 5, (0, 2, 5)  # as in cfg/tallyd.service
Result = TypeVar("Result")


class DrillFailure(RehearsalError):
    """The system under test did not do what the drill requires."""


class Laptop:
    """One node. `link` and `clock` exist only if the cluster simulates the network and the clocks."""

    def __init__(self, cluster: Cluster, name: str, cleanup: ExitStack) -> None:
        self.programs, self.disk, self.name = cluster.programs, cluster.directory / name, name
        self.disk.mkdir()
        self.identity: list[str] = []
        self._enter: list[str] = []
        self._ended_at: float | None = None
        if cluster.network:
            cleanup.enter_context(own_disk(self.disk))
            self.link = Link(cluster.network, self.disk, cleanup)
            self._enter = self.link.enter
        else:
            self.identity = ["--name", name, "--listen", f"127.0.0.1:{cleanup.enter_context(reserve_port()).getsockname()[1]}"]
        self.python = Python(self.disk)
        self._environment = {**os.environ, **self.python.variables, "no_proxy": "*"}
        if cluster.has_clocks:
            self.clock = WallClock(self.disk)
            self._environment.update(self.clock.variables)
        threads = cleanup.enter_context(closing(Threads()))
        self.service = Program(self._command("tallyd", self.disk), self.disk / "tallyd.log", self._environment, threads)
        cleanup.callback(self.service.kill)

    def tally(self, *arguments: str) -> Any:
        finished = subprocess.run([*self._command("tally", self.disk.parent), *arguments, "--json", f"--data={self.name}/data"],
                                  env=self._environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                  timeout=TIMEOUT_SECONDS)
        if finished.returncode != 0:
            output = (finished.stderr or finished.stdout).strip()
            raise DrillFailure(f"tally {' '.join(arguments[:2])} failed on {self.name}: {output}")
        return json.loads(finished.stdout or "null")

    def control(self) -> ControlClient:
        return ControlClient(self.disk / "data/node.sock")

    def health(self) -> Json | None:
        """Queries the node's health directly, because `tally status` is too slow for polling. Returns None during startup."""
        try:
            with closing(self.control()) as control:
                health = control.request("health")
        except (OSError, RehearsalError):
            return None
        return health if health["accounts"] else None

    def journal_bytes(self) -> int:
        """The size of the account's entries, without the database's overhead."""
        sizes: list[int] = []
        with closing(self.control()) as control:
            while entries := control.request("entries", shard=ACCOUNT, count=1024, **{"from": len(sizes) + 1})["entries"]:
                sizes += [len(entry) // 2 for entry in entries]
        return sum(sizes)

    def restart_if_ended(self) -> None:
        """Restarts an exited node as systemd would. A crash fails the drill."""
        code = self.service.process.poll() if self.service.process else None
        self._ended_at = None if code is None else self._ended_at or time.monotonic()
        if code is not None and (code < 0 or code in FINAL_EXIT_CODES):
            self.service.require_alive()
        if self._ended_at and time.monotonic() > self._ended_at + RESTART_SECONDS:
            self.service.start()

    def destroy(self) -> None:
        """Kills the node and deletes its data. Its logs are kept for debugging."""
        self.service.freeze(True)  # freeze first, so that no process can react to the death of another
        self.service.kill()
        (self.disk / "data/log").rename(self.disk / "log")
        shutil.rmtree(self.disk / "data")

    def _command(self, program: str, directory: Path) -> list[str]:
        return [*self._enter, "env", f"--chdir={directory}", str(self.programs / program)]


class Cluster:
    def __init__(self, programs: Path, directory: Path, cleanup: ExitStack, network: Network | None = None,
                 has_clocks: bool = False, phone: Phone | None = None) -> None:
        self.programs, self.directory, self._cleanup = programs, directory, cleanup
        self.network, self.has_clocks = network, has_clocks
        self._alert_options = phone.setup_options(directory) if phone else []
        self.restarts_nodes = False
        self.laptops: list[Laptop] = []

    def running(self) -> list[Laptop]:
        return [laptop for laptop in self.laptops if laptop.service.running]

    def create(self) -> None:
        first = self._new_laptop()
        program = self.directory / "stop_loss.py"
        program.write_text(f"import {PACKAGE}\n{program.read_text()}")
        first.tally("init", "--account", ACCOUNT, "--no-console", *INIT_OPTIONS, *self._alert_options)
        if self._alert_options:
            shorten_intervals(first.disk / "data/notify.yaml")
        first.service.start()
        self.wait("the first node to start", first.health)
        self.invite(first, *first.identity)
        self.invite(first)
        self.wait_for_voters()

    def invite(self, member: Laptop, *options: str, prepare: Callable[[Laptop], None] = lambda _: None) -> Laptop:
        token = member.tally("cluster", "invite", *options)["token"]
        laptop = self._new_laptop()
        prepare(laptop)
        laptop.tally("cluster", "join", token, "--keys", "keys.yaml", *laptop.identity, *self._alert_options)
        laptop.service.start()
        return laptop

    @staticmethod
    def all_vote(member: Laptop) -> bool:
        with closing(member.control()) as control:
            groups = control.request("cluster_status")["groups"]
        return all([row["duty"] for row in group["members"]] == ["voter"] * 3 for group in groups)

    def wait_for_voters(self) -> None:
        self.wait("the nodes to start", lambda: all(laptop.health() for laptop in self.running()))
        self.wait("three voters", lambda: self.all_vote(self.running()[-1]), interval=0.5)

    def leader(self) -> Laptop:
        def elected() -> Laptop | None:
            health = self.running()[0].health()
            return next((one for one in self.running() if health and one.name == health["accounts"][0]["leader"]), None)

        return self.wait("a leader", elected)

    def problems(self) -> list[str]:
        """Lists the current problems and position mismatches. The list is empty if the account is healthy."""
        health = self.running()[0].health()
        if not health or not health["accounts"][0]["hosted"]["clock"]:
            return ["there is no leader"]
        hosted = health["accounts"][0]["hosted"]
        return [*(f"{row['code']}: {row['text']}" for row in hosted["problems"] + health["problems"]),
                *(f"{row['subscription']}: {row['reason']}" for row in hosted["mismatches"])]

    def settle(self) -> None:
        """Waits until the strategies have seen the current prices, and the status shows no problem."""
        since = time.time_ns()

        def has_evaluated() -> bool:
            health = self.running()[0].health()
            strategies = health["accounts"][0]["hosted"]["strategies"] if health else []
            return bool(strategies) and all(row["evaluated_through"] >= since for row in strategies)

        self.wait("a status without problems", lambda: has_evaluated() and not self.problems(), interval=0.25)

    def wait(self, event: str, check: Callable[[], Result | None], interval: float = 0.1, seconds: int = WAIT_SECONDS) -> Result:
        if result := self.watch(seconds, check, interval):
            return result
        raise DrillFailure(f"waited {seconds} s in vain for {event}. Status: {self.problems() or 'no problems'}")

    def watch(self, seconds: float, check: Callable[[], Result | None] = lambda: None, interval: float = 0.1) -> Result | None:
        """Lets the nodes run for this long, or until the check has a result."""
        deadline = time.monotonic() + seconds
        while not (result := check()) and time.monotonic() < deadline:
            for laptop in self.running():
                (laptop.restart_if_ended if self.restarts_nodes else laptop.service.require_alive)()
            time.sleep(interval)
        return result

    def _new_laptop(self) -> Laptop:
        self.laptops.append(Laptop(self, f"laptop-{len(self.laptops) + 1}", self._cleanup))
        return self.laptops[-1]
