"""A cluster of laptops on this machine. Each has its own directory, and is set up with the commands of the manual."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import threading
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any, Callable, TypeVar

from ..rehearsal.plan import Json, RehearsalError
from ..rehearsal.processes import TIMEOUT_SECONDS, ControlClient, Program, Threads, reserve_port
from .inputs import INIT_OPTIONS

ACCOUNT = "drill"
WAIT_SECONDS = 60
Result = TypeVar("Result")
interrupted = threading.Event()


class DrillFailure(RehearsalError):
    """The system under test did not do what the drill requires."""


class Laptop:
    def __init__(self, programs: Path, disk: Path, cleanup: ExitStack) -> None:
        self.programs, self.disk, self.name = programs, disk, disk.name
        disk.mkdir()
        port = cleanup.enter_context(reserve_port()).getsockname()[1]
        self.identity = ["--name", self.name, "--listen", f"127.0.0.1:{port}"]
        threads = cleanup.enter_context(closing(Threads()))
        self.service = Program([str(programs / "tallyd")], disk / "tallyd.log", dict(os.environ), threads)
        cleanup.callback(self.service.kill)

    def tally(self, *arguments: str) -> Any:
        finished = subprocess.run([str(self.programs / "tally"), *arguments, "--json", "--data", f"{self.name}/data"],
                                  cwd=self.disk.parent, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                  timeout=TIMEOUT_SECONDS)
        if finished.returncode != 0:
            output = (finished.stderr or finished.stdout).strip()
            raise DrillFailure(f"tally {' '.join(arguments[:2])} failed on {self.name}: {output}")
        return json.loads(finished.stdout or "null")

    def health(self) -> Json | None:
        """The source of `tally status`, which is too costly to run ten times a second. None while the node starts."""
        try:
            with closing(ControlClient(self.disk / "data/node.sock")) as control:
                health = control.request("health")
        except (OSError, RehearsalError):
            return None
        return health if health["accounts"] else None

    def destroy(self) -> None:
        """Only its logs are kept, for the analysis of a failure."""
        self.service.freeze(True)  # no process may react to the end of another
        self.service.kill()
        (self.disk / "data/log").rename(self.disk / "log")
        shutil.rmtree(self.disk / "data")


class Cluster:
    def __init__(self, programs: Path, directory: Path, cleanup: ExitStack) -> None:
        self.programs, self.directory, self._cleanup = programs, directory, cleanup
        self.laptops: list[Laptop] = []

    def running(self) -> list[Laptop]:
        return [laptop for laptop in self.laptops if laptop.service.running]

    def create(self) -> None:
        first = self._new_laptop()
        first.tally("init", "--account", ACCOUNT, "--no-console", *INIT_OPTIONS)
        first.service.start()
        self.wait("the first node to start", first.health)
        self.invite(first, *first.identity)
        self.invite(first)
        self.wait_for_voters()

    def invite(self, member: Laptop, *options: str) -> Laptop:
        token = member.tally("cluster", "invite", *options)["token"]
        laptop = self._new_laptop()
        laptop.tally("cluster", "join", token, "--keys", "keys.yaml", *laptop.identity)
        laptop.service.start()
        return laptop

    def wait_for_voters(self) -> None:
        def all_vote() -> bool:
            groups = self.running()[-1].tally("cluster", "status")["groups"]
            return all([member["duty"] for member in group["members"]] == ["voter"] * 3 for group in groups)

        self.wait("the nodes to start", lambda: all(laptop.health() for laptop in self.running()))
        self.wait("three voters", all_vote, interval=0.5)

    def leader(self) -> Laptop:
        def elected() -> Laptop | None:
            health = self.running()[0].health()
            return next((one for one in self.running() if health and one.name == health["accounts"][0]["leader"]), None)

        return self.wait("a leader", elected)

    def problems(self) -> list[str]:
        """Everything that keeps the account from being at rest."""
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

    def wait(self, event: str, check: Callable[[], Result | None], interval: float = 0.1) -> Result:
        deadline = time.monotonic() + WAIT_SECONDS
        while not (result := check()):
            for laptop in self.running():
                laptop.service.require_alive()
            if time.monotonic() > deadline:
                raise DrillFailure(f"waited {WAIT_SECONDS} s in vain for {event}. Status: {self.problems() or 'no problems'}")
            if interrupted.wait(interval):
                raise DrillFailure("interrupted")
        return result

    def _new_laptop(self) -> Laptop:
        self.laptops.append(Laptop(self.programs, self.directory / f"laptop-{len(self.laptops) + 1}", self._cleanup))
        return self.laptops[-1]
