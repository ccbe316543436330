"""The simulated on-call operator. When `tally status` reports a problem, it runs the printed remedy (the suggested command)."""

from __future__ import annotations

import json
import re
import shlex
from bisect import bisect_right
from typing import Iterator, NamedTuple

from .clock import MINUTE, SECOND
from .comparison import RECOVERY_TIME
from .invariants import Observation, Violation, alarms_in
from .plan import Json, plain
from .record import BacktestRecord
from .stack import Stack

RESPONSE_TIME = 12 * SECOND  # the operator ignores a problem that ends sooner
REMEDY_TIME = 40 * SECOND
DOUBT_TIME = 2 * MINUTE  # longer than the account needs to resolve an order of unknown status by itself
CALL_TIME = 3 * MINUTE  # further remedies within this time belong to the same call
# While one of these is listed, the account may still solve the other problems by itself.
RECOVERING = {"BROKER_DISCONNECTED", "ACCOUNT_CATCHING_UP", "STATUS_UNKNOWN"}
DRAWDOWN, AS_IN_BACKTEST = "drawdown", "the backtest misses the entry too"


class Call(NamedTuple):
    """One call-out of the operator, with the problems handled and the commands run."""

    time: int
    cause: str  # a fault, DRAWDOWN, AS_IN_BACKTEST, or empty
    problems: list[str]
    commands: list[str]


def name_of(alarm: Json) -> str:
    return f"{alarm['code']} {alarm.get('subject', '')}".strip()


def printed_commands(alarm: Json, start: str) -> list[str]:
    """Extracts commands from the remedy's text, including those that first need a manual check or have a placeholder."""
    return re.findall(f"`({start} [^`]*)`", alarm["remedy"])


class Operator:
    def __init__(self, stack: Stack, backtest: BacktestRecord, calls: list[Call]) -> None:
        self.stack, self.broker, self.backtest, self.calls = stack, stack.broker, backtest, calls
        self._first_seen: dict[str, int] = {}
        self._without_remedy: dict[str, tuple[int, str]] = {}  # tasks, with their time and cause
        # The time and output of each remedy that was run. The output is empty if the remedy's effect needs no further check.
        self._remedied: dict[str, tuple[int, str]] = {}

    @property
    def is_busy(self) -> bool:
        return any(name not in self._remedied or self._remedied[name][1] for name in self._first_seen)

    @property
    def remedies(self) -> int:
        return sum(len(call.problems) for call in self.calls)

    def forget(self) -> None:
        """Forgets all problems and remedies, because a new fault may undo a remedy."""
        self._first_seen, self._remedied = {}, {}

    def attend(self, seen: Observation, fault: str) -> Iterator[Violation]:
        """Responds to the observed problems. `fault` names the fault that may have caused them."""
        names = [name_of(alarm) for alarm in seen.alarms]
        self._remedied = {name: result for name, result in self._remedied.items() if name in names}
        if RECOVERING & {alarm["code"] for alarm in seen.alarms} or (seen.has_drawdown_halt and not self._is_at_a_close(seen)):
            names = []
        self._first_seen = {name: self._first_seen.get(name, seen.time) for name in names}
        for name, (time, result) in self._remedied.items():
            if result and seen.time - time > REMEDY_TIME:
                self._remedied[name] = time, ""
                yield Violation("remedy", f"{name} did not end", result)
        for name, (time, cause) in list(self._without_remedy.items()):
            if name not in self._remedied or seen.time - time > RECOVERY_TIME:
                del self._without_remedy[name]
                if name in self._remedied:
                    self._record_call(name, cause)
        self._resolve_orders_in_doubt(seen, fault)
        due = [name for name, since in self._first_seen.items()
               if seen.time - since >= RESPONSE_TIME and name not in self._remedied]
        if not due:
            return
        cause = DRAWDOWN if seen.has_drawdown_halt else fault
        printed = self._read_status()
        for name in sorted(due, key=lambda name: not name.startswith("TRADING_HALTED")):  # a halt would deny a late entry
            commands = self._commands_for(printed[name], seen) if name in printed else []
            both_missed = name.startswith("ENTRY_MISSED") and not self._backtest_has_entered(name.partition(" ")[2], seen)
            reason = cause or (AS_IN_BACKTEST if both_missed else "")
            self._remedied[name] = seen.time, self._run_remedy(name, commands, reason) if commands else ""
            if not commands and name not in map(name_of, seen.problems):  # a lasting problem is a violation anyway
                self._without_remedy[name] = seen.time, reason
            if commands:
                self._first_seen = dict.fromkeys(names, seen.time)  # one remedy may end several problems
                return

    def _read_status(self) -> dict[str, Json]:
        return {name_of(alarm): alarm for alarm in alarms_in(json.loads(self.stack.operate("status")))}

    def _record_call(self, problem: str, cause: str) -> None:
        now = self.broker.clock.now()
        if not self.calls or now - self.calls[-1].time > CALL_TIME:
            self.calls.append(Call(now, cause, [], []))
        self.calls[-1].problems.append(problem)

    def _resolve_orders_in_doubt(self, seen: Observation, fault: str) -> None:
        """Resolves orders of unknown status, after checking at the broker that they do not exist."""
        orders = {alarm["subject"] for alarm in seen.problems if alarm["code"] == "ORDER_IN_DOUBT" and (
            self.broker.unknown_order or seen.time - self._first_seen.get(name_of(alarm), seen.time) > DOUBT_TIME)}
        orders -= {order.client_id for order in self.broker.orders}
        printed = self._read_status() if orders else {}
        problems = sorted(printed.keys() & {f"ORDER_IN_DOUBT {order}" for order in orders})
        if problems and not self.stack.as_service:
            self.stack.stop_broker_process()
        for problem in problems:
            self._record_call(problem, fault)
            for command in printed_commands(printed[problem], "tally broker resolve")[:1]:
                self.calls[-1].commands.append(command)
                self.stack.resolve_order(shlex.split(command))
        self.broker.unknown_order = None
        if problems:
            self.stack.start()

    def _run_remedy(self, problem: str, alternatives: list[str], cause: str) -> str:
        self._record_call(problem, cause)
        for command in alternatives:
            self.calls[-1].commands.append(command)
            finished = self.stack.run_as_printed(shlex.split(command))
            if finished.returncode == 0:
                break
        return f"`{command}` exited with {finished.returncode}. {finished.stderr}".strip()

    def _commands_for(self, alarm: Json, seen: Observation) -> list[str]:
        commands: list[str] = alarm.get("commands", [])
        if alarm["code"] == "ENTRY_MISSED" and not self._backtest_has_entered(alarm["subject"], seen):
            return [command for command in commands if "enter" not in shlex.split(command)[:3]]
        if alarm["code"] == "DRIFT_OPEN" and not commands and not any(row.get("commands") for row in seen.problems):
            return self._drift_commands(alarm)
        return commands

    def _backtest_has_entered(self, subject: str, seen: Observation) -> bool:
        return any(self.backtest.entry_time(name, seen.time) is not None for name, row in self.stack.subscriptions.items()
                   if f"{row.source} {row.product}" == subject and (name in seen.mismatches or not seen.mismatches))

    def _drift_commands(self, alarm: Json) -> list[str]:
        """Fills in the placeholders of `tally drift resolve`. Only the operator knows whose position was traded manually."""
        product = alarm["subject"]
        owners = [name for name in self.stack.hand_trades if self.stack.subscriptions[name].product == product]
        prices = [fill.price for fill in self.broker.fills if not fill.order.client_id and fill.order.product == product]
        return [command.replace(" SUBSCRIPTION ", f" {owners[-1]} ").replace(" PRICE ", f" {plain(prices[-1])} ")
                for command in printed_commands(alarm, "tally drift resolve") if prices]

    def _is_at_a_close(self, seen: Observation) -> bool:
        """Whether a bar has just closed. The backtest's operator can end a halt only at that time."""
        plan = self.broker.plan
        opened = seen.time - plan.bar_length
        return 0 <= opened - plan.steps[bisect_right(plan.steps, opened) - 1] < CALL_TIME
