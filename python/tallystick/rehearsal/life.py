"""Back-office activity during a rehearsal (a simulated live run): scheduled investor commands, such as deposits and withdrawals,
and the resulting bank transfers.
"""

from __future__ import annotations

import json
import shlex
import zlib
from decimal import Decimal
from typing import Iterator

from .clock import DAY, SECOND
from .invariants import Observation, Violation
from .operator_calls import printed_commands
from .plan import Json, RehearsalError
from .stack import Stack

COMMAND_DELAY = 10 * SECOND  # after a close, so that its signals come first, as in the backtest
BANK_DELAY = 3 * DAY
INVESTMENTS = {"AddSubscription", "AddGroup", "AllotCapital", "ChangeGroup"}
CASH_TASKS = {"CASH_MISSING", "CASH_UNASSIGNED", "MONEY_TO_SEND", "TRANSFER_OPEN"}


def submit_with_money(stack: Stack, command: Json, delay: int = 0) -> None:
    stack.submit(command)
    if command["message"] == "DepositFunds":
        stack.pay(command["investor"], Decimal(command["amount"]), delay)
    if command["message"] == "CloseInvestor":
        stack.departed.add(command["investor"])


class BackOffice:
    def __init__(self, stack: Stack) -> None:
        self.stack, plan = stack, stack.broker.plan
        self.due = [(close + COMMAND_DELAY + plan.late_bar_wait * (close in plan.incomplete_closes), command)
                    for close, command in plan.investor_commands]
        self._sent: set[str] = set()  # numbers of the transfers already sent, which a lagging status may still list

    def run_due_work(self, tasks: list[Json]) -> None:
        """Submits due commands and sends payouts. Call it only while the account is healthy, so commands wait out an outage."""
        while self.due and self.due[0][0] <= self.stack.broker.clock.now():
            command = self.due.pop(0)[1]
            if command["message"] in INVESTMENTS:  # the backtest trades the money from now on, so it must have arrived
                self.stack.broker.complete_transfers(self.stack.broker.clock.now() + BANK_DELAY)
            submit_with_money(self.stack, command, BANK_DELAY)
        for task in tasks:
            if task["code"] == "RESERVE_HELD":  # the backtest keeps no reserve
                key = f"leaver-{zlib.crc32(task['text'].encode())}"  # a stable key makes a repeat idempotent
                self.stack.submit({"message": "ReleaseReserve", "key": key, "by": "rehearsal", "investor": task["subject"]})
        if any(task["code"] == "MONEY_TO_SEND" and task["subject"] not in self._sent for task in tasks):
            self._send_money()

    def check(self, seen: Observation) -> Iterator[Violation]:
        """Reports transfer warnings as violations. Call it only if no recent fault can explain them."""
        for task in seen.tasks if self.stack.broker.plan.investor_commands else []:
            if task["code"] == "LEAVER_TO_PAY" or (task["code"] in CASH_TASKS and task["severity"] != "info"):
                yield Violation("transfer", f"the status shows {task['code']}", task["text"])

    def _send_money(self) -> None:
        """Sends the due payouts. No confirmation is needed, because the account detects each one in the broker's balance."""
        payouts = {str(row["number"]): row for row in json.loads(self.stack.operate("transfer", "list"))}
        for task in json.loads(self.stack.operate("status"))["accounts"][0]["hosted"]["tasks"]:
            if task["code"] != "MONEY_TO_SEND" or task["subject"] not in payouts.keys() - self._sent:
                continue
            self._sent.add(task["subject"])
            payout = payouts[task["subject"]]
            self.stack.pay(payout["investor"], -Decimal(payout["amount"]), BANK_DELAY)
            command = printed_commands(task, "tally transfer sent")[0]
            if (finished := self.stack.run_as_printed(shlex.split(command))).returncode:
                raise RehearsalError(f"`{command}` failed: {finished.stderr.strip()}")
