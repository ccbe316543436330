"""Faults of one supervised component ("part"): a worker hangs or crashes, or a child process freezes.

Supervision timeouts use real time, so these faults wait in real time. invariants.py checks that exits which do not depend on the
failed component continue meanwhile.
"""

from __future__ import annotations

import signal
from functools import partial
from random import Random
from typing import Callable, Iterator

from .clock import MINUTE, SECOND
from .invariants import alarms_in
from .processes import arguments_of, send_signal
from .stack import PartFailure, Stack

PROBLEMS = {"hang": "WORKER_SILENT", "crash": "WORKER_FAILING"}
NEEDED_BY_EVERY_EXIT = {"broker", "adapter"}
EXIT_TIME = 55 * SECOND  # longer than the account's reaction time, and shorter than a bar


def child_processes(stack: Stack) -> dict[str, int]:
    children = {row["name"]: row["pid"] for row in stack.request("health").get("processes", []) if row["pid"]}
    for pid in stack.node.children() + stack.broker_process.children():
        if "relay.py" in arguments_of(pid):
            children["adapter"] = pid
        elif " -m tallystick " in arguments_of(pid) and not stack.broker.plan.period_ends:
            children["program"] = pid
    return children


def worker_states(stack: Stack) -> dict[str, str]:
    """A child's worker is named PROCESS:WORKER."""
    return {f"{row['process']}:{row['name']}".lstrip(":"): row["state"] for row in stack.request("health")["workers"]}


def possible_failures(stack: Stack) -> list[str]:
    return sorted([*(f"{kind} {name}" for kind in PROBLEMS for name in worker_states(stack)),
                   *(f"freeze {name}" for name in child_processes(stack))])


def fail_a_part(stack: Stack, random: Random) -> Iterator[int]:
    """Injects a random component failure that has not occurred in this run yet."""
    stack.settle()
    untried = [failure for failure in possible_failures(stack) if failure not in stack.part_failures]
    if not untried:
        return
    failure = random.choice(untried)
    stack.part_failures.append(failure)
    kind, name = failure.split()
    child, _, worker = (name, "", "") if kind == "freeze" else name.rpartition(":")
    pid = child_processes(stack)[child] if child else stack.node.pids()[0]
    switch = partial(switch_worker_fault, stack, f"{kind} {worker} {pid}\n") if worker else partial(switch_freeze, pid)
    ends_child = bool(child) and kind != "crash"
    stack.failed_part = PartFailure(failure, stopped_strategies(stack, child or worker), is_reported=not ends_child)
    yield from await_restart(stack, child, pid, switch) if ends_child else await_recovery(stack, kind, name, switch)
    stack.failed_part = None


def switch_worker_fault(stack: Stack, line: str, on: bool) -> None:
    """See node/core/worker_faults.hpp."""
    (stack.directory / "faults.new").write_text(line * on)
    (stack.directory / "faults.new").replace(f"{stack.broker.clock.file}.faults")


def switch_freeze(pid: int, on: bool) -> None:
    send_signal([pid], signal.SIGSTOP if on else signal.SIGCONT)


def stopped_strategies(stack: Stack, part: str) -> set[str]:
    """Returns the strategies whose exits this failure may delay. During the recovery from another fault, that is all."""
    documents = {row["definition"]["strategy"]: row["document"] for row in stack.broker.plan.strategies}
    if part in NEEDED_BY_EVERY_EXIT or stack.was_recovering or problem_codes(stack) - {"ENTRY_MISSED", "TRADING_HALTED"}:
        return set(documents)
    if part == "program":
        return {name for name, document in documents.items() if "program" in document}
    return set(part.partition("strategy/")[2].split("+"))


def problem_codes(stack: Stack) -> set[str]:
    health = stack.request("health")
    return {row["code"] for row in alarms_in(health) if row not in health["accounts"][0]["hosted"]["tasks"]}


def await_recovery(stack: Stack, kind: str, name: str, switch: Callable[[bool], None]) -> Iterator[int]:
    switch(True)
    stack.wait(f"the status to show the {kind} of {name}", lambda: PROBLEMS[kind] in problem_codes(stack))
    yield 3 * SECOND
    yield max(map(stack.broker.time_to_open, stack.broker.markets)) + 2 * MINUTE
    switch(False)
    stack.wait(f"{name} to recover from its {kind}",
               lambda: worker_states(stack).get(name) == "running" and PROBLEMS[kind] not in problem_codes(stack))


def await_restart(stack: Stack, name: str, pid: int, switch: Callable[[bool], None]) -> Iterator[int]:
    """Hangs a child process until it is restarted. That lasts past the next bar, before which a strategy program is idle."""
    plan, now = stack.broker.plan, stack.broker.clock.now
    closes = (step + plan.bar_length for step in plan.steps)
    until = next((close for close in closes if close > now() and close not in plan.incomplete_closes), plan.end) + EXIT_TIME
    logins, began = stack.logins(), now()

    def has_ended() -> bool:
        if alarms_in(stack.request("health")):
            stack.last_alarm_at = now()
        return not arguments_of(pid)

    stack.while_settling = has_ended  # a slow restart outlasts the five seconds for which the status shows the problem
    if name == "adapter":  # the status shows only the disconnection, which a restart can end between two updates
        stack.broker.accepts_adapters.clear()
    switch(True)
    yield until - now()
    if now() >= until:  # otherwise the run's final fault-free period has cut the fault short
        stack.wait(f"the unresponsive {name} to be killed", has_ended)
        yield 2 * SECOND
        stack.wait(f"the {name} to be restarted", lambda: has_ended() and child_processes(stack).get(name, pid) != pid and (
            name != "broker" or stack.logins() > logins))
        # A worker updates the status, and on a slow machine the restart is faster.
        stack.wait(f"the status to show that the {name} did not respond", lambda: has_ended() and stack.last_alarm_at >= began)
        stack.broker.accepts_adapters.set()
        stack.wait(f"the status to show that the {name} is back",
                   lambda: not problem_codes(stack) & {"PROCESS_DOWN", "BROKER_DISCONNECTED"})
    stack.broker.accepts_adapters.set()
    stack.while_settling = None
    switch(False)
