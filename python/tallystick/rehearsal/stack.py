"""The processes under test: a node on the live clock, a broker process and its adapter, in one directory."""

from __future__ import annotations

import json
import os
import shutil
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any, Callable

from .adapter import Adapter
from .broker import MockBroker
from .plan import Json, RehearsalError, plain
from .processes import TIMEOUT_SECONDS, ControlClient, Program, Threads, reserve_port
from .record import run_tally

ACCOUNT = "rehearsal"
CLOCK_CHECK_SECONDS = 0.012  # a little more than clock_check_interval() in actors/host/live/shifted_clock.cpp
# The other sections of a user's profile could open ports or reach real services.
PROFILE_SECTIONS = ("netting", "tradepicker", "limits", "budgets", "dedupe", "supervision")


def strategy_setting(strategy: Json, directory: Path) -> Json:
    """A profile cannot override a strategy's name or anchor as a backtest can, so such a strategy runs from an edited copy."""
    file, document, used = Path(strategy["file"]), strategy["document"], strategy["definition"]
    edited = {**document, "strategy": used["strategy"], "timeframes": {**document["timeframes"], "anchor": used["anchor"]}}
    if edited != document:
        for name in document.get("program", {}).get("files", []):
            if not (directory / name).resolve().is_relative_to(directory):
                raise RehearsalError(f"cannot copy {file}, because {name} is outside its folder. Set its name and anchor as in "
                                     "the backtest")
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file.parent / name, directory / name)
        directory.mkdir(exist_ok=True)
        file = directory / file.name
        file.write_text(json.dumps(edited, indent=1))
    return {"file": str(file), "bind": strategy["bind"], "parameters": {row["name"]: row["value"] for row in used["parameters"]}}


def merged_by_name(strategies: list[Json]) -> list[Json]:
    """With --slots, a backtest lists a strategy with one role once for each product. A profile binds that role to a list."""
    merged = []
    for name in dict.fromkeys(strategy["definition"]["strategy"] for strategy in strategies):
        first, *others = [strategy for strategy in strategies if strategy["definition"]["strategy"] == name]
        if others and (len(first["bind"]) > 1 or any(other["definition"] != first["definition"] for other in others)):
            raise RehearsalError(f"a node cannot run different strategies under the name {name}. Give each its own name")
        bind = {role: [strategy["bind"][role] for strategy in (first, *others)] for role in first["bind"]}
        merged.append({**first, "bind": bind} if others else first)
    return merged


class Stack:
    def __init__(self, programs: Path, directory: Path, broker: MockBroker, adapter: Adapter, cleanup: ExitStack) -> None:
        self.directory, self.broker, self.adapter, self._cleanup = directory, broker, adapter, cleanup
        self._programs = programs
        self.node_directory, self.broker_directory = directory / "node", directory / "broker"
        self.environment = {**os.environ, "TALLY_CLOCK_FILE": str(broker.clock.file)}
        self._threads = cleanup.enter_context(closing(Threads()))
        self._external = cleanup.enter_context(adapter.serve(broker, directory))
        self._control: ControlClient | None = None
        self._strategies = [strategy_setting(strategy, directory / f"strategy-{number}")
                            for number, strategy in enumerate(merged_by_name(broker.plan.strategies), 1)]
        self.is_halted = False
        self.node = Program([str(programs / "tallyd"), "--data", "node", "--profile", "profile.yaml"],
                            directory / "node.log", self.environment, self._threads)
        self.broker_process = Program([str(programs / "tally"), "broker", "external", "--config", "broker.yaml", "--data",
                                       "broker", "--live", "--by", "rehearsal", "--reason", "mock broker"],
                                      directory / "broker.log", self.environment, self._threads)
        cleanup.callback(self._disconnect)
        cleanup.callback(self.kill)
        self.configure()

    def configure(self) -> None:
        """Writes both configuration files, with a new address for the broker process."""
        plan = self.broker.plan
        address = f"127.0.0.1:{self._cleanup.enter_context(reserve_port()).getsockname()[1]}"
        products = [{"product": name, **{key: plain(value) for key, value in terms._asdict().items()}}
                    for name, terms in plan.products.items()]
        profile = {
            **{section: plan.profile[section] for section in PROFILE_SECTIONS if section in plan.profile},
            "account": {**plan.profile["account"], "account": ACCOUNT, "currency": plan.currency},
            "clock": "live", "venue": {**plan.profile["venue"], "venue": "mock", "address": address},
            "products": products, "strategies": self._strategies,
            "storage": {**plan.profile["storage"], "dataDirectory": "node", "diskReserveMb": 16}}
        connection = {
            "broker": "external", "venue": "mock", "account": ACCOUNT, "listen": address, "diskReserveMb": 16,
            "products": [{**product, "symbol": self.adapter.symbol(product["product"])} for product in products],
            "external": {"currency": plan.currency, "bars": plan.timeframe, **self._external}}
        (self.directory / "profile.yaml").write_text(json.dumps(profile, indent=1))
        (self.directory / "broker.yaml").write_text(json.dumps(connection, indent=1))

    def start(self) -> None:
        """Starts the processes that are down, and waits until the node has logged in to the broker process."""
        logins = self._count_in_history("login")
        if not self.broker_process.process:
            starts = self._count_in_history("started")
            self.broker_process.start()
            self._wait("the broker process to start", lambda: self._count_in_history("started") > starts)
        if not self.node.process:
            self._disconnect()
            self.node.start()
            self._wait("the node to start", self._connect)
        self._wait("the node to log in to the broker process", lambda: self._count_in_history("login") > logins)

    def kill(self) -> None:
        self.node.kill()
        self.broker_process.kill()

    def request(self, operation: str, **fields: Any) -> Json:
        assert self._control and self.node.running
        return self._control.request(operation, **fields)

    def submit(self, command: Json) -> list[Json]:
        """Returns the events that follow from it."""
        cascade = self.request("submit", producer="rehearsal", message=command)["cascade"]
        events = [event["body"] for entry in cascade for event in entry["events"]]
        for event in events:
            if event["message"] == "CommandDenied":
                raise RehearsalError(f"the account denied {command['message']}: {event['reason']}")
        return events

    def operate(self, *arguments: str, data: Path | None = None) -> str:
        """Runs an operator's command."""
        return run_tally(self._programs, list(arguments), data or self.node_directory, self.environment)

    def journal_end(self) -> int:
        return sum(shard["committed"] for shard in self.request("shards")["shards"]) if self.node.running else 0

    def settle(self) -> None:
        """Waits until every process has seen the clock and has finished the work that follows from it."""
        if not self.node.running and not self.broker_process.running:
            return
        time.sleep(CLOCK_CHECK_SECONDS)
        while True:
            pids, requests = self._pids(), self.broker.requests
            # Work may pass to a thread that a scan has already visited, so one scan is not enough.
            self._wait("the processes to become idle", lambda: self._threads.are_idle(pids) and self._threads.are_idle(pids))
            if (pids, requests) == (self._pids(), self.broker.requests):
                return

    def _pids(self) -> list[int]:
        return [*self.broker_process.pids(), *self.node.pids(), os.getpid()]

    def _wait(self, event: str, has_happened: Callable[[], bool]) -> None:
        began = time.monotonic()
        while True:
            self.node.require_alive()
            self.broker_process.require_alive()
            if has_happened():
                return
            waited = time.monotonic() - began
            if waited > TIMEOUT_SECONDS:
                raise RehearsalError(f"waited {TIMEOUT_SECONDS} s in vain for {event}")
            time.sleep(min(0.002 + waited / 10, 0.05))

    def _count_in_history(self, what: str) -> int:
        history = self.broker_directory / "history.jsonl"
        return history.read_text().count(f'"what":"{what}"') if history.exists() else 0

    def _connect(self) -> bool:
        try:
            self._control = ControlClient(self.node_directory / "node.sock")
        except (FileNotFoundError, ConnectionRefusedError):
            return False
        return True

    def _disconnect(self) -> None:
        if self._control:
            self._control.close()
