"""The invariants that hold during a rehearsal (a simulated live run), with and without injected faults.

The mock broker and the backtest are the oracles. The Stack is the system under test. A green status has no warnings.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from decimal import Decimal
from typing import Iterator

from .broker import MockBroker
from .plan import Json, plain
from .record import AccountRecord
from .stack import PartFailure, Stack

DIRECTIONS = {1: "long", 0: "flat", -1: "short"}
DELAYS = ["EXIT_OVERDUE", "ENTRY_DELAYED"]  # problem codes that stay listed until the order fills
# The mock broker rejects no valid order for good, so a rejection is temporary too.
TEMPORARY_OBSTACLES = {"NOT_RECONCILED", "MARK_MISSING", "MARK_STALE", "NOT_TRADING", "MARKET_CLOSED", "BROKER_UNAVAILABLE",
                       "RATE_LIMITED", "NOT_AT_VENUE", "ORDER_DENIED", "ORDER_REJECTED"}


@dataclass(frozen=True)
class Violation:
    invariant: str
    text: str
    detail: str = field(default="", compare=False)  # may change while the violation lasts


def alarms_in(health: Json) -> list[Json]:
    """The problems and tasks that keep the status from being green."""
    account = health["accounts"][0]["hosted"]
    return [row for row in (*account["problems"], *account.get("tasks", []), *health.get("problems", []))
            if row["severity"] != "info"]


class Observation:
    """The running account as an operator would see it."""

    def __init__(self, stack: Stack, previous: Observation | None) -> None:
        self.time, self.journal_end = stack.broker.clock.now(), stack.journal_end()
        health = stack.request("health")
        self.problems: list[Json] = health["accounts"][0]["hosted"]["problems"]
        # The mock counts as a paper account, but receives its deposits as a real one does. Nobody needs to fund them.
        self.tasks: list[Json] = [task for task in health["accounts"][0]["hosted"].get("tasks", [])
                                  if "tally transfer fund" not in task.get("remedy", "")]
        self.alarms = alarms_in(health)
        hosted = health["accounts"][0]["hosted"]
        self.stops: list[Json] | None = None if hosted.get("more_stops") else hosted.get("stops", [])
        self.strategies: list[Json] = stack.request("strategies")["strategies"] if stack.broker.plan.strategies else []
        self.mismatches: dict[str, Json]
        self.positions: dict[str, Decimal]
        if previous and previous.journal_end == self.journal_end:
            self.mismatches, self.positions = previous.mismatches, previous.positions
        else:
            self.mismatches = {row["subscription"]: row for row in stack.request("mismatches")["mismatches"]}
            self.positions = stack.positions()
        self.has_drawdown_halt = any(row["code"] == "TRADING_HALTED" and "--reset-peak" in row["remedy"] for row in self.problems)
        awaits_bar = not stack.broker.plan.has_quotes and any(row["rule"] == "MARK_STALE" for row in self.mismatches.values())
        delayed = [row["subject"].rpartition(" ")[2] for row in self.problems if row["code"] in DELAYS]
        awaits_open = not any(stack.broker.markets[product].is_open(self.time) for product in delayed)
        crossed_at_night = {row["product"] for row in hosted.get("stops", []) if Decimal(row["distance"] or 1) <= 0
                            and not stack.broker.markets[row["product"]].is_open(self.time)}
        needs_node = {row["subject"] for row in self.problems if row["code"] == "EXIT_NEEDS_NODE"}
        # Problem codes that are not violations. A strategy that lacks history is warming up in the backtest too, and
        # comparison.py checks missed entries. The remaining problems are expected, but must not delay any other exit.
        self.expected = {"STRATEGY_WARMING_UP", "ENTRY_MISSED",
                         *(["TRADING_HALTED"] if stack.is_halted or self.has_drawdown_halt else []),
                         *(["EXIT_NEEDS_NODE"] if needs_node <= crossed_at_night else []),
                         *(DELAYS if awaits_open else ["ENTRY_DELAYED"] if awaits_bar else []),
                         *(["ORDER_IN_DOUBT", "PRODUCT_STUCK", "STOP_NOT_RESTING", *DELAYS]
                           if stack.broker.unknown_order else [])}

    @property
    def has_caught_up(self) -> bool:
        return all(problem["code"] in self.expected for problem in self.problems)


def check_running_account(seen: Observation, stack: Stack, backtest: AccountRecord, overdue: bool) -> Iterator[Violation]:
    """The account may lag only while its status reports that. `overdue` means that the last fault's recovery time is over."""
    broker = stack.broker
    if stack.failed_part:
        yield from check_other_parts(seen, stack, backtest, stack.failed_part)
        return
    if not seen.problems and not stack.reaches_broker:
        yield Violation("green status", "the status is green although no order can reach the broker")
        return
    if not seen.problems and (stack.is_halted or broker.unknown_order):
        yield Violation("green status", "the status is green although trading is halted or an order is unknown")
    if not seen.has_caught_up:
        if not overdue:
            return
        for problem in seen.problems:
            if problem["code"] not in seen.expected:
                yield Violation("recovery", f"the status shows {problem['code']}", problem["text"])
    if not stack.reaches_broker:
        return
    yield from check_strategies(seen, broker, backtest)
    yield from check_positions(seen, stack, backtest)
    yield from check_holdings(seen, stack)
    if not broker.unknown_order:
        yield from check_resting_stops(seen, broker)


def check_resting_stops(seen: Observation, broker: MockBroker) -> Iterator[Violation]:
    for product, held in broker.positions.items():
        if not broker.can_fill(product):
            continue
        unfilled = [order.quantity - order.filled for order in broker.resting_stops(product)]
        resting = sum(map(Decimal.copy_abs, unfilled), Decimal(0))
        if resting > abs(held) or any(quantity * held > 0 for quantity in unfilled):
            yield Violation("orphan stop", f"stops for {plain(resting)} {product} rest, but the account holds {plain(held)}")
        shown = sum((Decimal(row["resting"]) for row in seen.stops or [] if row["product"] == product), Decimal(0))
        if seen.stops is not None and shown != resting:
            yield Violation("orphan stop" if shown < resting else "green status",
                            f"stops for {plain(resting)} {product} rest, but the status shows {plain(shown)}")


def check_holdings(seen: Observation, stack: Stack) -> Iterator[Violation]:
    for product, held in stack.broker.positions.items():
        booked = sum((seen.positions[name] for name, row in stack.subscriptions.items() if row.product == product),
                     Decimal(0))
        if booked != held:
            yield Violation("books", f"the subscriptions hold {plain(booked)} {product}, but the broker has {plain(held)}")


def check_other_parts(seen: Observation, stack: Stack, backtest: AccountRecord, failure: PartFailure) -> Iterator[Violation]:
    broker = stack.broker
    if failure.is_reported and not seen.alarms:
        yield Violation("green status", f"the status is green during the fault '{failure.name}'")
    for name, (_, source, product) in stack.subscriptions.items():
        signal, position = backtest.latest_signal(source, product, seen.time), seen.positions[name]
        if not signal or source in failure.stopped_strategies or broker.is_too_small(product, position):
            continue
        due = signal.time + broker.plan.late_bar_wait * (signal.time in broker.plan.incomplete_closes)
        if position.compare(0) != signal.direction and seen.time > due and broker.can_fill(product):
            yield Violation("lost exit", f"the fault '{failure.name}' delays the exit of {name}")


def check_strategies(seen: Observation, broker: MockBroker, backtest: AccountRecord) -> Iterator[Violation]:
    for strategy in seen.strategies:
        name = strategy["strategy"]
        if not strategy["roles"]:
            yield Violation("recovery" if seen.problems else "green status", f"{name} has not started", strategy["detail"])
            continue
        due = min(broker.published_until[role["product"]] for role in strategy["roles"])
        if name in broker.plan.period_ends:
            due = max((end for end in broker.plan.period_ends[name] if end <= seen.time), default=0)
        is_incomplete = due in broker.plan.incomplete_closes or due in broker.unstreamed_closes
        awaits_product = is_incomplete and seen.time < due + broker.plan.late_bar_wait
        if not awaits_product and due > max(broker.plan.start, strategy.get("moment", 0)):
            yield Violation("recovery" if seen.problems else "green status",
                            f"{name} has not evaluated its newest bar, so no stop-loss would fire")
            continue
        for role in strategy["roles"]:
            signal = backtest.latest_signal(name, role["product"], strategy.get("moment", 0))
            if role["direction"] != (direction := signal.direction if signal else 0):
                yield Violation("strategy", f"{name} is {DIRECTIONS[role['direction']]} in {role['product']}, but "
                                            f"{DIRECTIONS[direction]} in the backtest")


def check_positions(seen: Observation, stack: Stack, backtest: AccountRecord) -> Iterator[Violation]:
    evaluated = {strategy["strategy"]: strategy.get("moment", 0) for strategy in seen.strategies}
    broker = stack.broker
    for name, (investor, source, product) in stack.subscriptions.items():
        signal, position = backtest.latest_signal(source, product, evaluated[source]), seen.positions[name]
        direction = signal.direction if signal and investor not in stack.departed else 0
        if position.compare(0) == direction or (position and broker.is_too_small(product, position)):
            continue
        text = f"{name} holds {plain(position)} {product}, but {source} is {DIRECTIONS[direction]}"
        is_blocked = broker.unknown_order and broker.unknown_order.product == product
        listed, is_open = seen.mismatches.get(name, {}), broker.can_fill(product) and not is_blocked
        if position and is_open:
            yield Violation("lost exit", f"{text}, and the market is open")
        elif investor in stack.departed:
            continue
        elif not listed.get("reason"):
            yield Violation("position", f"{text}, and it is not listed with a reason")
        elif listed["status"] == "working" and is_open and not broker.working_orders():
            yield Violation("position", f"{text}, and it is listed as working without an order at the broker")
        elif listed["status"] == "missed" and listed["rule"] in TEMPORARY_OBSTACLES:
            yield Violation("lost entry", f"{text}, and the entry is not tried again", listed["reason"])
