"""The steps of the two failover drills: a lost machine and a frozen leader. A "laptop" is one machine of the cluster.

In each failover one product has an order in flight, and the other has a position. Both prices fall through their stop-losses at
the fault. The drill times the second product's exit, because no order of unknown status delays it.

A lost machine's order is lost, arrives after the failover, or is filled without a response. A frozen leader's order waits between
the node and its broker process, or is half sent. With the broker `neither`, or with `unique-id` for an unwanted entry, the drill
expects ORDER_UNKNOWN, and resolves the order unless it can still arrive.
"""

from __future__ import annotations

import random
import signal
import time
from dataclasses import dataclass
from typing import Callable

from ..rehearsal.clock import SECOND
from ..rehearsal.plan import Json
from ..rehearsal.processes import send_signal
from .checks import check_books, check_dates, check_orders, check_settings, settings_at
from .exchange import ENTRY_PRICE, STOP_PRICE, STRATEGIES, Exchange
from .laptops import Cluster, DrillFailure, Laptop
from .partial_failure import Outcome, PartialFailure
from .phone import Phone

# The possible outcomes of the order in flight.
ORDER_OUTCOMES = {"unsent": "has not left the machine", "lost": "never reaches the broker", "late": "reaches the broker late",
                  "unanswered": "is filled, but the response is lost"}


@dataclass
class Failover:
    node: str
    product: str
    order: str  # entry or exit
    fate: str
    exit_seconds: float | None = None  # from the fault until the other product's exit reached the broker
    resolved: bool = False  # whether the operator resolved the order manually


class Drill:
    def __init__(self, cluster: Cluster, exchange: Exchange, seed: int, report: Callable[[str], None]) -> None:
        self.cluster, self.exchange, self.report = cluster, exchange, report
        self.seed, self.random = seed, random.Random(seed)
        self.failovers: list[Failover] = []
        self._checked_orders = 0

    def lose_each_laptop(self) -> None:
        originals = self.cluster.running()
        for fate in self.random.sample(["lost", "late", "unanswered"], 3):
            laptop = self._choose_leader([one for one in originals if one.service.running])
            self._fail_over(laptop, fate, "loses its processes and its disk", laptop.destroy)
            self.exchange.release_order(lost=fate != "late")
            self._require_flat()
            self.random.choice(self.cluster.running()).tally("cluster", "remove", laptop.name)
            replacement = self.cluster.invite(self.random.choice(self.cluster.running()))
            self.cluster.wait_for_voters()
            self.report(f"  {replacement.name} has replaced it by invitation.")
            self._check_failover()

    def freeze_leaders(self) -> None:
        for fate in self.random.sample(["unsent", "late"], 2):
            laptop = self.cluster.leader()
            self._fail_over(laptop, fate, "freezes", lambda: laptop.service.freeze(True))
            laptop.service.freeze(False)
            self.exchange.release_order(lost=False)
            self.report(f"  {laptop.name} wakes up.")
            self.cluster.wait("the woken node to stop its broker process", lambda: not self._broker_pid(laptop))
            self._require_flat()
            self._check_failover()

    def fail_partially(self, phone: Phone, outcome: Outcome) -> None:
        self.cluster.restarts_nodes = True
        PartialFailure(self.cluster, self.exchange, phone, random.Random(f"scene {self.seed}"), self.report, outcome).play()
        self._check_failover()
        leader = self.cluster.leader()
        if leader.tally("alert", "list"):
            leader.tally("alert", "ack", "--all")
        if "wrong-date" in outcome.faults:
            check_dates(leader, self.exchange.cash)

    def set_up(self) -> None:
        self.cluster.create()
        self.cluster.settle()
        # Change the limits, to check later that a new leader or a new machine does not revert to the initial ones.
        profile = self.cluster.directory / "changed.yaml"
        first = self.cluster.laptops[0]
        profile.write_text(first.tally("config", "show")["profile"].replace("drawdownMax: 0.2", "drawdownMax: 0.15"))
        first.tally("config", "apply", profile.name, "--yes")
        self.cluster.settle()
        self.random.choice(self.cluster.running()).tally("risk", "set", "dailyLossMax=2500")
        self._settings = settings_at(self.cluster.leader())
        if not {"0.15", "2500"} <= set(map(str, self._settings["risk limits"].values())):
            raise DrillFailure(f"the changed limits are not in force: {self._settings['risk limits']}")
        self.report("Three laptops run a YAML and a Python strategy against the mock broker.")

    def _choose_leader(self, candidates: list[Laptop]) -> Laptop:
        if (leader := self.cluster.leader()) in candidates:
            return leader
        leader.tally("cluster", "transfer", "--to", candidates[0].name)
        self.cluster.wait("the transfer of the leadership", lambda: self.cluster.leader() is candidates[0])
        self.cluster.settle()
        return candidates[0]

    def _fail_over(self, laptop: Laptop, fate: str, event: str, fault: Callable[[], None]) -> None:
        product, other = self.random.sample(list(STRATEGIES), 2)
        failover = Failover(laptop.name, product, "exit" if fate == "unsent" else self.random.choice(["entry", "exit"]), fate)
        self.failovers.append(failover)
        held = [other, product] if failover.order == "exit" else [other]
        self.exchange.move(ENTRY_PRICE, *held)
        self.cluster.wait("the entries", lambda: all(self.exchange.positions[name] for name in held))
        self._hold_order(laptop, failover)
        time.sleep(self.random.uniform(0, 0.3))
        began = time.time_ns()
        fault()
        self.exchange.move(STOP_PRICE, product, other)
        self.report(f"{laptop.name}, the leader, {event}. Its {failover.order} order in {product} {ORDER_OUTCOMES[fate]}.")
        self.cluster.wait(f"the stop-loss of {other}", lambda: self.exchange.positions[other] <= 0)
        failover.exit_seconds = (max(order.time for order in self.exchange.orders if order.product == other) - began) / SECOND
        self.report(f"  {self.cluster.leader().name} leads. The stop-loss of {other} reached the broker "
                    f"after {failover.exit_seconds:.1f} s.")
        if fate != "unanswered":
            self._resolve_unknown_order(failover)

    def _hold_order(self, laptop: Laptop, failover: Failover) -> None:
        if failover.fate == "unsent":
            # A frozen broker process delivers no bars, so a manual signal triggers this order.
            self.cluster.settle()
            send_signal([self.cluster.wait("the broker process", lambda: self._broker_pid(laptop))], signal.SIGSTOP)
            laptop.tally("signal", "send", "--source", STRATEGIES[failover.product], "--product", failover.product,
                         "--direction", "flat")
            return
        with self.exchange.lock:
            self.exchange.hold_next_order = "response" if failover.fate == "unanswered" else "request"
        self.exchange.move(ENTRY_PRICE if failover.order == "entry" else STOP_PRICE, failover.product)
        self.cluster.wait(f"the {failover.order} order in {failover.product}", lambda: self.exchange.holds_order)

    def _resolve_unknown_order(self, failover: Failover) -> None:
        """Waits until the new leader has handled the order of unknown status. That is the worst moment for it to arrive."""
        def is_stuck() -> bool:
            return "PRODUCT_STUCK" in str(self.cluster.problems())

        operator = self.random.choice(self.cluster.running())
        late_orders = self.exchange.rules.late_orders
        if late_orders == "unique_id" and failover.order == "entry":  # an entry is resent only if its signal still applies
            self.cluster.wait("a decision on the entry", lambda: is_stuck() or not self.cluster.problems(), 0.5)
            if not is_stuck():
                return self._require_flat()
        elif late_orders:
            return self._require_flat()
        self.cluster.wait("the status to show the stuck product", is_stuck, 0.5)
        alert: Json = self.cluster.wait("the alert ORDER_UNKNOWN", lambda: next(
            (row for row in operator.tally("alert", "list") if row["rule"] == "ORDER_UNKNOWN"), None), 0.5)
        operator.tally("alert", "ack", "ORDER_UNKNOWN")
        self.report("  An alert reports the order in doubt.")
        if failover.fate != "late":  # an operator must not resolve an order that can still arrive
            operator.tally("broker", "resolve", alert["text"].partition(": ")[0], "--by", "drill", "--reason", "never arrived")
            failover.resolved = True
            self.report("  The operator has resolved it.")
            self._require_flat()

    def _require_flat(self) -> None:
        self.cluster.settle()
        self.cluster.wait("every position to be closed", lambda: all(held <= 0 for held in self.exchange.positions.values()))

    @staticmethod
    def _broker_pid(laptop: Laptop) -> int | None:
        health = laptop.health()
        if not health:
            raise DrillFailure(f"{laptop.name} does not report its status")
        return next((row["pid"] for row in health["processes"] if (row["node"], row["name"]) == (laptop.name, "broker")), None)

    def _check_failover(self) -> None:
        self.cluster.settle()
        orders = self.exchange.orders[self._checked_orders:]
        self._checked_orders += len(orders)
        check_orders(orders)
        check_settings(self._settings, settings_at(self.cluster.running()[-1]))

    def check_books(self) -> None:
        for laptop in self.cluster.running():
            check_books(laptop.name, laptop.tally("statement"), self.exchange.cash)

        def open_tasks() -> list[Json]:
            tasks = self.cluster.wait("the status", self.cluster.leader().health)["accounts"][0]["hosted"]["tasks"]
            return [task for task in tasks if task["severity"] != "info"]

        if not self.cluster.watch(10, lambda: not open_tasks(), 0.5):
            raise DrillFailure(f"the status lists {open_tasks()}")
        self.report(f"No order was doubled, and no setting changed. The books of all nodes match the broker's "
                    f"{self.exchange.cash:,.2f} USD.")
