"""An account's signals, trades and statement. The backtest and the live account are read in the same way."""

from __future__ import annotations

import json
import subprocess
from decimal import Decimal
from pathlib import Path
from typing import Iterator, NamedTuple

from .plan import Json, Plan, RehearsalError
from .processes import TIMEOUT_SECONDS

EXIT_DIFFERS = 6
TOPICS = ["strategy.*", "order.*", "risk.*", "pnl.*"]


class Signal(NamedTuple):
    time: int  # the close of the bar that caused it
    source: str
    product: str
    direction: int
    stop_loss_ratio: str | None


class Trade(NamedTuple):
    """A subscription's share of a fill or of an internal cross."""
    time: int
    intent: str
    quantity: Decimal
    price: Decimal

    @property
    def subscription(self) -> str:
        return self.intent.rpartition("#")[0]


def run_tally(programs: Path, arguments: list[str], data: Path, environment: dict[str, str] | None = None) -> str:
    finished = subprocess.run([str(programs / "tally"), *arguments, "--json", "--data", data.name], cwd=data.parent,
                              env=environment, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
    if finished.returncode not in (0, EXIT_DIFFERS):
        raise RehearsalError(f"tally {' '.join(arguments)} failed: {finished.stderr.strip()}")
    return finished.stdout


class AccountRecord:
    def __init__(self, programs: Path, data: Path, environment: dict[str, str] | None = None) -> None:
        self.statement: Json = json.loads(run_tally(programs, ["statement"], data, environment))
        lines = run_tally(programs, ["topic", "read", *TOPICS, "--shard", self.statement["account"]], data, environment)
        self._events = [json.loads(line) for line in lines.splitlines()]
        # A strategy's key ends with its bar's close.
        self.signals = [Signal(int(body["key"].rpartition("-")[2]), body["source"], body["product"], body["direction"],
                               body.get("stop_loss_ratio")) for _, body in self.events("SignalReceived")]
        self.trades = [Trade(body.get("at", at), row["intent"], Decimal(row["quantity"]),
                             Decimal(body.get("mid") or body["price"]))
                       for at, body in self.events("FillSplit", "InternalNettingSettled") for row in body["rows"]]
        self.intents = {body["intent"]: body for _, body in self.events("IntentCreated")}

    def events(self, *messages: str) -> Iterator[tuple[int, Json]]:
        return ((event["at"], event["body"]) for event in self._events if event["body"]["message"] in messages)

    def equity(self) -> dict[str, Decimal]:
        return {row["investor"]: Decimal(row["virtual_capital"]) for row in self.statement["investors"]}

    def latest_signal(self, source: str, product: str, time: int) -> Signal | None:
        return next((signal for signal in reversed(self.signals)
                     if (signal.source, signal.product) == (source, product) and signal.time <= time), None)


class BacktestRecord(AccountRecord):
    def __init__(self, programs: Path, plan: Plan) -> None:
        data = plan.directory / "backtest-account"
        run_tally(programs, ["journal", "import", "backtest/journal"], data)
        super().__init__(programs, data)
        self.plan = plan

    def equity(self) -> dict[str, Decimal]:
        """At the last closes. A backtest's journal has only the prices that a decision needed."""
        equity = super().equity()
        for investor in self.statement["investors"]:
            for row in investor["subscriptions"]:
                if position := Decimal(row["position"]):
                    change = self.plan.bars[row["product"]][-1].close - Decimal(row["mark"])
                    equity[investor["investor"]] += position * change * self.plan.products[row["product"]].multiplier
        return equity
