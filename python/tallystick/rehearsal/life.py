"""The office work of a run: the plan's commands for investors, and the bank transfers that follow from them."""

from __future__ import annotations

import json
import zlib
from decimal import Decimal

from .clock import SECOND
from .plan import Json
from .stack import Stack

COMMAND_DELAY = 10 * SECOND  # after a close, so that its signals come first, as in the backtest
# The backtest keeps no reserve, so the operator releases it and pays out the rest.
LEAVER_REMEDIES = {"RESERVE_HELD": "ReleaseReserve", "LEAVER_TO_PAY": "CloseInvestor"}


def submit_with_money(stack: Stack, command: Json) -> None:
    stack.submit(command)
    if command["message"] == "DepositFunds":
        stack.broker.transfer(Decimal(command["amount"]))
    if command["message"] == "CloseInvestor":
        stack.departed.add(command["investor"])


class Life:
    def __init__(self, stack: Stack) -> None:
        self.stack, plan = stack, stack.broker.plan
        self.due = [(close + COMMAND_DELAY + plan.late_bar_wait * (close in plan.incomplete_closes), command)
                    for close, command in plan.life]

    def go_on(self, tasks: list[Json]) -> None:
        """Call it only while the account works. A command that falls into an outage waits for the recovery."""
        while self.due and self.due[0][0] <= self.stack.broker.clock.now():
            submit_with_money(self.stack, self.due.pop(0)[1])
        for task in tasks:
            if message := LEAVER_REMEDIES.get(task["code"]):  # the key makes it a retry if the task is still listed
                key = f"leaver-{zlib.crc32(task['text'].encode())}"
                self.stack.submit({"message": message, "key": key, "by": "rehearsal", "investor": task["subject"]})
        if any(task["code"] == "MONEY_TO_SEND" for task in tasks):
            self._pay_out()

    def _pay_out(self) -> None:
        for transfer in json.loads(self.stack.operate("transfer", "list")):
            if transfer["status"] == "collected":
                self.stack.broker.transfer(-Decimal(transfer["amount"]))
                for step in ("sent", "confirm"):
                    self.stack.operate("transfer", step, str(transfer["number"]), "--by", "rehearsal")
