"""The invariants of a rehearsal (a simulated live run), which hold with and without injected faults.

The mock broker and the backtest are the oracles. The Stack is the system under test. A green status has no warnings.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Iterator

from .broker import ODD_BALANCE, MockBroker
from .clock import SECOND
from .plan import Json, Plan, plain, subscriptions_of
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


def check_stop_fills(live: AccountRecord, broker: MockBroker) -> Iterator[Violation]:
    for order in broker.oversold:
        yield Violation("oversold", f"stop {order.client_id} traded more {order.product} than the account held")
    held: defaultdict[str, Decimal] = defaultdict(Decimal)
    for _, body in live.events("FillSplit", "InternalNettingSettled", "PositionsConverted", "DriftResolved"):
        if body["message"] == "DriftResolved" and body.get("subscription"):
            held[body["subscription"]] += Decimal(body["quantity"])
        for row in body.get("rows", []):
            if body["message"] == "PositionsConverted":
                held[row["subscription"]] = Decimal(row["after"])
                continue
            name, quantity = row["intent"].rpartition("#")[0], Decimal(row["quantity"])
            held[name] += quantity
            if body["batch"] in live.stop_orders and held[name] * quantity > 0:
                yield Violation("oversold", f"stop {body['batch']} traded {plain(abs(held[name]))} more than {name} held")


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


def check_halts(live: AccountRecord) -> Iterator[Violation]:
    """Checks that a signal from before trading resumed opens no position after a halt. An order already sent may still fill."""
    signalled = {body["key"]: at for at, body in live.events("SignalReceived", "LateEntryGranted")}
    for began, halt in live.events("TradingHalted"):
        ended = next((at for at, rearmed in live.events("TradingRearmed")
                      if at >= began and rearmed.get("scope") == halt.get("scope")), None)
        if ended is None or halt.get("until"):  # entries wait for a halt that ends by itself
            continue
        investor = halt.get("scope", {}).get("name")
        for at, intent in live.events("IntentCreated"):
            if at > began and signalled.get(intent["signal"], ended) < ended and investor in (None, "", intent["investor"]):
                traded = sum((trade.quantity for trade in live.trades if trade.intent == intent["intent"]), Decimal(0))
                if abs(traded) > abs(Decimal(intent["close"])):
                    yield Violation("halt", f"intent {intent['intent']} entered although a halt had cancelled its signal")


def check_assignments(live: AccountRecord, stack: Stack) -> Iterator[Violation]:
    """Checks who was assigned manual trades. Subscriptions to one source exit together, so any of them may get such a trade."""
    traded = {stack.subscriptions[name][1:] for name in stack.hand_trades}
    for at, drift in live.events("DriftResolved"):
        name = drift.get("subscription", "")
        if drift["kind"] == "position" and name in stack.subscriptions and stack.subscriptions[name][1:] not in traded:
            yield Violation("remedy", f"{name} was assigned {drift['quantity']} {drift['product']}, which nobody traded for it")
        if drift["kind"] == "position" and any(
                0 <= created - at < 10 * SECOND and intent["intent"].rpartition("#")[0] == name
                and Decimal(intent["close"]) * Decimal(drift["quantity"]) < 0
                for created, intent in live.events("IntentCreated")):
            yield Violation("doubled order", f"{name} had to trade back an exit that was made twice")


def check_entry_costs(live: AccountRecord, plan: Plan, outages: list[tuple[int, int]]) -> Iterator[Violation]:
    """An unleveraged entry is paid from its own capital, unless a fault lets the price move while its order is open."""
    unleveraged = {name for command in plan.commands if Decimal(command["terms"]["leverage_max"]) <= 1
                   for name in subscriptions_of(command)}
    for at, intent in live.events("IntentCreated"):
        trades = [trade for trade in live.trades if trade.intent == intent["intent"] and trade.subscription in unleveraged]
        if not trades or Decimal(intent["close"]) or any(began < trades[-1].time and at < ended for began, ended in outages):
            continue
        cost = sum(trade.quantity * trade.price for trade in trades) * plan.products[intent["product"]].multiplier
        if cost > Decimal(intent["virtual_capital"]):
            yield Violation("overspent",
                            f"intent {intent['intent']} cost {cost:.2f}, with a capital of {intent['virtual_capital']}")


def check_final_books(live: AccountRecord, backtest: AccountRecord, broker: MockBroker) -> Iterator[Violation]:
    yield from check_halts(live)
    yield from check_stop_fills(live, broker)
    for client_id, count in Counter(order.client_id for order in broker.orders if order.client_id).items():
        if count > 1:
            yield Violation("doubled order", f"the broker accepted order {client_id} {count} times")
    for client_id, count in Counter(order.client_id for order in broker.cancelled_twice).items():
        yield Violation("repeated cancel", f"the accepted cancel of {client_id} was repeated {count} times while it was pending")
    traded: defaultdict[str, Decimal] = defaultdict(Decimal)
    for trade in live.trades:
        traded[trade.intent] += trade.quantity
    for intent, quantity in traded.items():
        wanted = Decimal(live.intents[intent]["close"]) + Decimal(live.intents[intent]["open"])
        if "#stop-" in intent and broker.rules.adjusts_stops:
            stop = live.intents[intent]
            wanted = max(abs(wanted), broker.in_current_shares(stop["product"], abs(wanted), stop["at"]))
        if abs(quantity) > abs(wanted):
            yield Violation("doubled order", f"intent {intent} asked for {plain(wanted)}, but traded {plain(quantity)}")
    executed = Counter((fill.order.product, fill.quantity - fill.coin_fee, fill.price)
                       for fill in broker.fills if fill.order.client_id)
    booked = Counter((body["batch"].rpartition("#")[0], Decimal(body["quantity"]), Decimal(body["price"]))
                     for _, body in live.events("FillSplit"))
    for fills, text in ((executed - booked, "belongs to no investor"), (booked - executed, "did not happen at the broker")):
        for product, quantity, price in fills:
            yield Violation("books", f"the fill of {plain(quantity)} {product} at {plain(price)} {text}")
    true_losses = {body["subscription"] for _, body in backtest.events("LossLimitReached")}
    for _, body in live.events("LossLimitReached"):
        if body["subscription"] not in true_losses:
            yield Violation("books", f"{body['subscription']} was closed for a loss, at an equity of {body['equity']}")
    totals = live.statement["conservation"]
    if not totals["holds"]:
        yield Violation("books", f"the investors' books differ from the account's by {totals['difference']}")
    cash = broker.cash + broker.cash_in_transit()
    if abs(Decimal(totals["account_cash"]) - cash) > 2 * ODD_BALANCE * broker.rules.has_odd_amounts:
        yield Violation("books", f"the account has {totals['account_cash']} in cash, but the broker has {plain(cash)}")
    for drift in live.statement["drifts"]:
        yield Violation("books", f"reconciliation break {drift['drift']} is open",
                        f"{drift['kind']} {drift['product']}".strip())
