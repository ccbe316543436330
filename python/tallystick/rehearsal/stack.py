"""The processes under test: a node on the live clock, a broker process and its adapter, in one directory."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import time
from contextlib import ExitStack, closing
from decimal import Decimal
from pathlib import Path
from typing import Any, Callable, NamedTuple

from .adapter import Adapter
from .broker import MockBroker
from .plan import Json, RehearsalError, Subscription, plain, subscriptions_of
from .processes import TIMEOUT_SECONDS, ControlClient, Program, Threads, reserve_port, send_signal
from .record import run_tally

ACCOUNT = "rehearsal"
CLOCK_CHECK_SECONDS = 0.012  # a little more than clock_check_interval() in actors/host/live/shifted_clock.cpp
# The other sections of a user's profile could open ports or reach real services.
PROFILE_SECTIONS = ("netting", "tradepicker", "limits", "budgets", "dedupe", "supervision")


def strategy_setting(strategy: Json, directory: Path) -> Json:
    """Returns a strategy's profile setting. A profile cannot override its name or base timeframe, so those need a copy."""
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
    return {"file": str(file), "bind": strategy["bind"], "entryExpiryBars": strategy["entry_expiry_bars"],
            "parameters": {row["name"]: row["value"] for row in used["parameters"]}}


def merged_by_name(strategies: list[Json]) -> list[Json]:
    """Merges the per-product copies of a strategy that a backtest with --slots lists into one with a list of products."""
    merged = []
    for name in dict.fromkeys(strategy["definition"]["strategy"] for strategy in strategies):
        first, *others = [strategy for strategy in strategies if strategy["definition"]["strategy"] == name]
        if others and (len(first["bind"]) > 1 or any(other["definition"] != first["definition"] for other in others)):
            raise RehearsalError(f"a node cannot run different strategies under the name {name}. Give each its own name")
        bind = {role: [strategy["bind"][role] for strategy in (first, *others)] for role in first["bind"]}
        merged.append({**first, "bind": bind} if others else first)
    return merged


class PartFailure(NamedTuple):
    name: str  # such as "hang alerts"
    stopped_strategies: set[str]
    is_reported: bool  # whether the status must already show the failure


class Stack:
    """Starts, stops and queries the processes. With `as_service`, tallyd supervises the broker process, as after `tally init`."""

    def __init__(self, programs: Path, directory: Path, broker: MockBroker, adapter: Adapter, cleanup: ExitStack,
                 as_service: bool = False) -> None:
        self.directory, self.broker, self.adapter, self._cleanup = directory, broker, adapter, cleanup
        self._programs, self.as_service = programs, as_service
        self.node_directory = directory / "node"
        self.broker_directory = (self.node_directory / "service" / ACCOUNT if as_service else directory) / "broker"
        self.environment = {**os.environ, "TALLY_CLOCK_FILE": str(broker.clock.file)}
        self._threads = cleanup.enter_context(closing(Threads()))
        self._external = cleanup.enter_context(adapter.serve(broker, directory))
        self._control: ControlClient | None = None
        self._strategies = [strategy_setting(strategy, directory / f"strategy-{number}")
                            for number, strategy in enumerate(merged_by_name(broker.plan.strategies), 1)]
        self.is_halted = False
        self.subscriptions: dict[str, Subscription] = {}  # the subscriptions added so far
        self.payments: dict[str, list[Decimal]] = {}  # each investor's bank transfers. A payout is negative
        self.imported: dict[str, dict[str, Decimal]] = {}  # each investor's opening positions, by product
        self._commands: list[tuple[int, Json]] = []
        self.departed: set[str] = set()  # investors whose accounts were closed
        self.hand_trades: list[str] = []  # the subscriptions for which somebody traded by hand
        self.resumed_at = 0  # when the last injected halt ended
        self.failed_part: PartFailure | None = None
        self.was_recovering = False  # whether the current fault began during the recovery from the previous one
        self.last_alarm_at = 0  # when the status last showed a warning
        self.while_settling: Callable[[], object] | None = None  # called once a second
        self.part_failures: list[str] = []  # names of the worker and process failures injected so far
        self._broker_restarts = 0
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
        currencies = {**{name: {"currency": self.broker.currency_of(name)} for name in self.broker.pairs},
                      **{pair: {"baseCurrency": code} for pair, code in self.broker.base_currencies.items()}}
        venue = {key: value for key, value in plan.profile.get("venue", {}).items() if key != "address"}
        profile: Json = {
            **{section: plan.profile[section] for section in PROFILE_SECTIONS if section in plan.profile},
            # Like the backtest that it is compared with, it needs no choice of who covers a shortfall.
            "account": {**plan.profile["account"], "account": ACCOUNT, "currency": plan.currency, "sharedShortfall": True},
            "clock": "live", "venue": {**venue, "venue": "mock"},
            "products": [{**product, **currencies.get(product["product"], {})} for product in products],
            "strategies": self._strategies,
            "storage": {**plan.profile.get("storage", {}), "dataDirectory": "node", "diskReserveMb": 16}}
        connection = {
            "broker": "external", "venue": "mock", "account": ACCOUNT, "diskReserveMb": 16,
            "products": [{**product, "symbol": self.adapter.symbol(product["product"])} for product in products],
            "external": {"currency": plan.currency, "bars": plan.timeframe, **self._external}}
        if self.as_service:
            profile["service"] = {"broker": str(self.directory / "broker.yaml"), **plan.services}
            profile["console"] = {"listen": address}
            (self.broker_directory.parent / "address").unlink(missing_ok=True)
        else:
            profile["venue"]["address"] = connection["listen"] = address
        (self.directory / "profile.yaml").write_text(json.dumps(profile, indent=1))
        (self.directory / "broker.yaml").write_text(json.dumps(connection, indent=1))

    def start(self) -> None:
        """Starts the processes that are down, and waits until the node has logged in to the broker process."""
        logins = self.logins()
        if self.as_service and self.node.process:
            return
        if not self.as_service and not self.broker_process.process:
            starts = self._count_in_history("started")
            self.broker_process.start()
            self.wait("the broker process to start", lambda: self._count_in_history("started") > starts)
        if not self.node.process:
            self._disconnect()
            self._broker_restarts = 0
            self.node.start()
            self.wait("the node to start", self._connect)
        self.wait("the node to log in to the broker process", lambda: self.logins() > logins)

    def kill(self) -> None:
        self.node.kill()
        self.broker_process.kill()

    def stop_broker_process(self) -> None:
        """Stops the broker process until start(). With `as_service`, kills the node too, which would otherwise restart it."""
        (self.node if self.as_service else self.broker_process).kill()

    def crash_broker_process(self) -> None:
        """Kills the broker process. tallyd restarts it with a backoff in real time, so the third crash kills tallyd too."""
        if not self.as_service or self._broker_restarts == 2:
            self.stop_broker_process()
            return
        self._broker_restarts += 1
        logins, pid = self.logins(), self._supervised_pid()
        send_signal([pid, *self._threads.descendants(pid)], signal.SIGKILL)
        self.wait("the service to restart the broker process", lambda: self.logins() > logins)

    def kill_adapter_and_strategy_programs(self) -> None:
        spared = self._supervised_pid() if self.as_service else None
        send_signal([pid for pid in self.node.children() + self.broker_process.children() if pid != spared], signal.SIGKILL)

    @property
    def reaches_broker(self) -> bool:
        return not self.broker.failure and (self.node if self.as_service else self.broker_process).running

    def request(self, operation: str, **fields: Any) -> Json:
        assert self._control and self.node.running
        return self._control.request(operation, **fields)

    def submit(self, command: Json) -> list[Json]:
        """Submits a command and returns the resulting events."""
        cascade = self.request("submit", producer="rehearsal", message=command)["cascade"]
        events = [event["body"] for entry in cascade for event in entry["events"]]
        for event in events:
            if event["message"] == "CommandDenied":
                raise RehearsalError(f"the account denied {command['message']}: {event['reason']}")
        self.subscriptions.update(subscriptions_of(command))
        self._commands.append((self.broker.clock.now(), command))
        return events

    def submitted(self, *messages: str) -> list[tuple[int, Json]]:
        """The accepted commands of these kinds, with their times."""
        return [(time, command) for time, command in self._commands if command["message"] in messages]

    def pay(self, investor: str, amount: Decimal, delay: int = 0) -> None:
        """Moves an investor's money to the broker, or from it if the amount is negative."""
        self.payments.setdefault(investor, []).append(amount)
        self.broker.transfer(amount, delay)

    def deliver(self, investor: str, product: str, quantity: Decimal) -> None:
        """Gives the broker shares that the investor owned before the account existed. The caller imports them."""
        self.imported.setdefault(investor, {})[product] = quantity
        with self.broker.lock:
            self.broker.positions[product] += quantity

    def operate(self, *arguments: str, data: Path | None = None) -> str:
        """Runs an operator's command."""
        return run_tally(self._programs, list(arguments), data or self.node_directory, self.environment)

    def resolve_order(self, remedy: list[str]) -> None:
        """Runs the `tally broker resolve` command that the status printed.

        With `as_service`, tallyd restarts the broker process. Otherwise the caller must stop that process first, and the
        command's paths are replaced, because the node does not know them.
        """
        logins = self.logins()
        if not self.as_service:
            remedy = [*remedy[:remedy.index("--data")], "--data", "broker", "--config", "broker.yaml"]
        if (finished := self.run_as_printed(remedy)).returncode:
            raise RehearsalError(f"`{' '.join(remedy)}` failed: {finished.stderr.strip()}")
        if self.as_service:
            self.wait("the service to restart the broker process", lambda: self.logins() > logins)

    def run_as_printed(self, words: list[str]) -> subprocess.CompletedProcess[str]:
        """Runs a line that starts with `tally`, and adds no option."""
        return subprocess.run([str(self._programs / "tally"), *words[1:]], cwd=self.directory, env=self.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)

    def positions(self) -> dict[str, Decimal]:
        return {name: Decimal(self.request("state", shard=ACCOUNT, entity=f"subscription/{name}")["state"]["position"])
                for name in self.subscriptions}

    def journal_end(self) -> int:
        return sum(shard["committed"] for shard in self.request("shards")["shards"]) if self.node.running else 0

    def settle(self) -> None:
        """Waits until every process has seen the clock and has finished the work that follows from it."""
        if not self.node.running and not self.broker_process.running:
            return
        time.sleep(CLOCK_CHECK_SECONDS)
        called_at = time.monotonic()
        pids: list[int] = []

        def are_idle() -> bool:
            nonlocal called_at
            if self.while_settling and self.node.running and time.monotonic() - called_at >= 1:
                self.while_settling()
                called_at = time.monotonic()
            # Work may pass to a thread that a scan has already visited, so one scan is not enough.
            return self._threads.are_idle(pids) and self._threads.are_idle(pids)

        while True:
            pids, requests = self._pids(), self.broker.requests
            self.wait("the processes to become idle", are_idle)
            if (pids, requests) == (self._pids(), self.broker.requests):
                return

    def _supervised_pid(self) -> int:
        def running() -> list[int]:
            return [row["pid"] for row in self.request("health")["processes"]
                    if row["name"] == "broker" and row["pid"] in self.node.children()]
        self.wait("the service to list its broker process", lambda: bool(running()))
        return running()[0]

    def _pids(self) -> list[int]:
        return [*self.broker_process.pids(), *self.node.pids(), os.getpid()]

    def wait(self, event: str, has_happened: Callable[[], bool]) -> None:
        began = time.monotonic()
        while True:
            self.node.require_alive()
            self.broker_process.require_alive()
            if has_happened():
                return
            waited = time.monotonic() - began
            if waited > TIMEOUT_SECONDS:
                raise RehearsalError(f"waited {TIMEOUT_SECONDS} s in vain for {event}")
            time.sleep(min(0.002 + waited / 10, 0.1))

    def logins(self) -> int:
        return self._count_in_history("login")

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
