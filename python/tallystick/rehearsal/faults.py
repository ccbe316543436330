"""Fault injection for rehearsals (simulated live runs).

Each fault is a generator that breaks the node, its broker process or the mock broker, yields the duration, and then repairs it.
Some faults begin while the mock broker holds back an order's request or response, so that the order is in flight.
"""

from __future__ import annotations

import shutil
import uuid
from random import Random
from typing import Callable, Iterator, NamedTuple

from .broker import MockBroker
from .clock import MINUTE, SECOND
from .plan import Json, RehearsalError
from .stack import Stack
from .supervision import fail_a_part

Durations = Iterator[int]
Injection = Callable[[Stack, Random], Durations]
HALT_RULES = {"OPENINGS_STOPPED", "TRADING_HALTED", "INVESTOR_HALTED"}


def random_duration(stack: Stack, random: Random) -> int:
    return random.choice([3 * SECOND, 20 * SECOND, 3 * MINUTE, stack.broker.plan.bar_length])


def deliver_or_lose_order(stack: Stack, random: Random) -> None:
    stack.broker.release_order(lost=random.random() < 0.5)


def kill_node(stack: Stack, random: Random) -> Durations:
    stack.node.kill()
    deliver_or_lose_order(stack, random)
    yield random_duration(stack, random)
    stack.start()


def kill_broker_process(stack: Stack, random: Random) -> Durations:
    stack.crash_broker_process()
    deliver_or_lose_order(stack, random)
    yield random_duration(stack, random)
    stack.start()


def kill_adapter_and_strategy_programs(stack: Stack, random: Random) -> Durations:
    stack.kill_adapter_and_strategy_programs()
    deliver_or_lose_order(stack, random)
    yield SECOND


def stay_off(stack: Stack, random: Random, bars: int = 1) -> Durations:
    stack.kill()
    deliver_or_lose_order(stack, random)
    yield int((bars + random.uniform(-0.5, 0.5)) * stack.broker.plan.bar_length)
    stack.start()


def stay_off_for_five_bars(stack: Stack, random: Random) -> Durations:
    return stay_off(stack, random, 5)


def sleep(stack: Stack, random: Random) -> Durations:
    """Suspends the machine. An order request in flight arrives after the machine wakes up."""
    stack.node.freeze(True)
    stack.broker_process.freeze(True)
    stack.broker.failure = "outage"  # a suspended machine misses the streams
    yield int(random.uniform(0.05, 3) * stack.broker.plan.bar_length)
    stack.broker.failure = ""
    stack.broker.release_order(lost=False)
    stack.node.freeze(False)
    stack.broker_process.freeze(False)


def delete_broker_directory(stack: Stack, random: Random) -> Durations:
    if random.random() < 0.5:
        stack.node.kill()
    stack.stop_broker_process()
    shutil.rmtree(stack.broker_directory)
    deliver_or_lose_order(stack, random)
    yield random_duration(stack, random)
    stack.start()


def restore_old_broker_directory(stack: Stack, random: Random) -> Durations:
    stack.stop_broker_process()
    copy = shutil.copytree(stack.broker_directory, stack.directory / "broker-copy")
    deliver_or_lose_order(stack, random)
    stack.start()
    yield int(random.uniform(0.5, 3) * stack.broker.plan.bar_length)
    stack.stop_broker_process()
    shutil.rmtree(stack.broker_directory)
    shutil.move(copy, stack.broker_directory)
    stack.start()


def move_to_another_machine(stack: Stack, random: Random) -> Durations:
    """Moves the account. The old machine's order arrives minutes later, or at once if the broker cannot reject late orders."""
    stack.kill()
    shutil.rmtree(stack.broker_directory)
    if not stack.broker.rules.late_orders:
        stack.broker.release_order(lost=False)
    stack.configure()
    yield 3 * SECOND
    stack.start()
    yield 3 * MINUTE
    stack.broker.release_order(lost=False)


def lose_message(stack: Stack, random: Random) -> Durations:
    stack.broker.release_order(lost=True)
    yield SECOND


def return_429(stack: Stack, random: Random, failure: str = "rate_limited") -> Durations:
    stack.broker.failure = failure
    deliver_or_lose_order(stack, random)
    yield random_duration(stack, random)
    stack.broker.failure = ""


def return_503(stack: Stack, random: Random) -> Durations:
    return return_429(stack, random, "outage")


def command(stack: Stack, message: str, **fields: object) -> list[Json]:
    return stack.submit({"message": message, "key": uuid.uuid4().hex, "by": "rehearsal", **fields})


def halt(stack: Stack, random: Random) -> Durations:
    """Halts the account or one investor. In the second case, the other investors' shares of an open order are resent."""
    investor = random.choice(list(stack.broker.plan.deposits))
    scope = {"scope": {"kind": "investor", "name": investor}} if random.random() < 0.5 else {}
    command(stack, "HaltTrading", reason="drill", **scope)
    stack.is_halted = True
    deliver_or_lose_order(stack, random)
    yield random.choice([20 * SECOND, stack.broker.plan.bar_length, 3 * stack.broker.plan.bar_length])
    for event in command(stack, "RequestRearm", reason="drill", **scope):
        if event["message"] == "RearmRequested":
            command(stack, "ConfirmRearm", request=event["request"])
    stack.is_halted, stack.resumed_at = False, stack.broker.clock.now()


def halt_and_enter_late(stack: Stack, random: Random) -> Durations:
    yield from halt(stack, random)
    yield 15 * SECOND
    stack.settle()
    for row in stack.request("mismatches")["mismatches"]:
        if row["status"] == "missed" and row["source_direction"]:
            name = row["subscription"]
            command(stack, "EnterLate", subscription=name)
            if row["rule"] in HALT_RULES and row in stack.request("mismatches")["mismatches"]:
                raise RehearsalError(f"the late entry of {name} changed nothing")


def leave_order_unknown(stack: Stack, random: Random) -> Durations:
    """Loses the order request and makes every lookup of it fail. Only an operator can resolve the order."""
    stack.broker.unknown_order = stack.broker.held_order
    stack.broker.release_order(lost=True)
    yield int(random.uniform(1.5, 4) * stack.broker.plan.bar_length)


def process_order_late(stack: Stack, random: Random) -> Durations:
    """The request times out, and the broker executes it after the account's first lookups have found nothing."""
    delay = random.randint(20, 50) * SECOND if stack.broker.rules.has_grace_time else SECOND
    stack.broker.release_order(lost=False, delay=delay)
    yield delay


def list_order_late(stack: Stack, random: Random) -> Durations:
    """The request times out, but is executed. The position changes at once, and the order is listed only later."""
    lag = random.randint(20, 50) * SECOND if stack.broker.rules.has_grace_time else SECOND
    stack.broker.release_order(lost=False, lag=lag)
    yield lag


def halt_the_market(stack: Stack, random: Random) -> Durations:
    """Halts trading at the exchange, without any notification from the broker."""
    stack.broker.halt = random.choice(["refused", "rest", "rest"])
    stack.broker.release_order(lost=False)
    yield stack.broker.time_to_open(stack.broker.held_order.product) + 8 * MINUTE
    stack.broker.halt = ""
    stack.broker.advance_to(stack.broker.clock.now())


def exit_by_hand(stack: Stack, random: Random) -> Durations:
    """The machine is off, usually across an exit signal, and somebody closes one subscription's position at the broker."""
    held = {name: lots for name, position in stack.positions().items()
            if (lots := position - position % stack.broker.plan.products[stack.subscriptions[name].product].lot)}
    fills, postings = len(stack.broker.fills), len(stack.broker.postings)
    is_settled = not stack.broker.working_orders() and not stack.request("health")["accounts"][0]["hosted"]["problems"]
    stack.kill()
    yield 20 * SECOND
    if held and is_settled:
        name = random.choice(sorted(held))
        product = stack.subscriptions[name].product
        yield stack.broker.time_to_open(product)
        if stack.broker.can_fill(product) and (fills, postings) == (len(stack.broker.fills), len(stack.broker.postings)):
            stack.hand_trades.append(name)
            stack.broker.trade_by_hand(product, -held[name])
            yield 5 * SECOND
    stack.start()


def expire_stops(stack: Stack, random: Random) -> Durations:
    for stop in stack.broker.resting_stops():
        stack.broker.end(stop, "expired")
    yield SECOND


class Fault(NamedTuple):
    inject: Injection
    time: int
    trigger: str  # inject while the next order's "request" or "response" is in flight. If empty, inject at `time`
    until: int = 0  # if set, the end time, which overrides the fault's own duration

    def __str__(self) -> str:
        return self.inject.__name__.replace("_", " ") + (f", during an order's {self.trigger}" if self.trigger else "")


EXIT_FAULTS: list[Injection] = [process_order_late, list_order_late, halt_the_market, exit_by_hand]
KINDS: list[Injection] = [
    kill_node, kill_broker_process, kill_adapter_and_strategy_programs, stay_off, stay_off_for_five_bars, sleep,
    delete_broker_directory, delete_broker_directory, restore_old_broker_directory, move_to_another_machine, lose_message,
    return_429, return_503, halt, halt_and_enter_late, leave_order_unknown, *EXIT_FAULTS, *EXIT_FAULTS]
OUTAGES: list[Injection] = [stay_off, sleep, kill_node, kill_broker_process, delete_broker_directory, return_503]


def draw_faults(random: Random, count: int, closes: list[int], signals: list[int], exits: list[int]) -> list[Fault]:
    """Most faults begin within seconds of a signal, because they matter most there."""
    faults = []
    for _ in range(count if closes else 0):
        inject = random.choice(KINDS)
        if inject in EXIT_FAULTS:
            close = random.choice(exits if exits and random.random() < 0.8 else signals or closes)
            faults.append(Fault(inject, close - SECOND, "" if inject is exit_by_hand else "request"))
            continue
        close = random.choice(signals if signals and random.random() < 0.8 else closes)
        trigger = random.choice(["request", "response"]) if inject is lose_message or random.random() < 0.4 else ""
        trigger = "request" if inject is leave_order_unknown else trigger
        faults.append(Fault(inject, close + (-1 if trigger else random.choice([-10, -1, -1, 1, 8])) * SECOND, trigger))
    return with_part_failures(faults, Random(str([fault.time for fault in faults])), exits)


def with_part_failures(faults: list[Fault], random: Random, exits: list[int]) -> list[Fault]:
    """Replaces some faults by the failure of a worker or a child process, just before an exit."""
    return sorted((Fault(fail_a_part, random.choice(exits) - SECOND, "") if exits and random.random() < 0.2 else fault
                   for fault in faults), key=lambda fault: fault.time)


def with_outage_across_stop(faults: list[Fault], random: Random, stopped_bars: list[int], bar_length: int) -> list[Fault]:
    """Replaces two faults: the stops expire, and later the machine is off while one of them fills."""
    if not faults or not stopped_bars:
        return faults
    opens = random.choice(stopped_bars)
    own = [Fault(stay_off, opens + bar_length * 2 // 3, "", opens + bar_length * random.randint(1, 2) + 20 * SECOND),
           Fault(expire_stops, opens - bar_length // 3, "")][:len(faults)]
    others = [fault for fault in faults[2:] if fault.time > opens or (fault.time < opens - 6 * bar_length and not fault.trigger)]
    return sorted(own + others, key=lambda fault: fault.time)


def with_outage_across_split(faults: list[Fault], random: Random, broker: MockBroker, end: int) -> list[Fault]:
    """Usually replaces some faults by one that lasts from the last signals before a split into a session after it."""
    plan = broker.plan
    splits = [fact for fact in plan.facts
              if fact["kind"] == "split" and plan.steps[0] + plan.bar_length < fact["effective_at"] < end]
    if not faults or not splits or random.random() < 0.3:
        return faults
    split = random.choice(splits)
    close = max(step + plan.bar_length for step in plan.steps if step + plan.bar_length <= split["effective_at"])
    opens = broker.markets[split["product"]].hours_of(min(step for step in plan.steps if step >= close)).opens
    inject = random.choice(OUTAGES)
    outage = Fault(inject, close + random.choice([-1, 8, 8, 8]) * SECOND, "", opens + plan.bar_length // 12)
    if random.random() < 0.5:  # extend the outage, so that it also misses a post-split bar
        outage = outage._replace(until=outage.until + plan.bar_length)
    before = [fault for fault in faults[1:] if fault.time < close - 6 * plan.bar_length and not fault.trigger]
    return [*before, outage, *(fault for fault in faults[1:] if fault.time > outage.time)]
