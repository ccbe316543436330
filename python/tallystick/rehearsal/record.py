"""An account's signals, trades and statement. The backtest and the live account are read in the same way."""

from __future__ import annotations

import json
import subprocess
from decimal import Decimal
from functools import cached_property
from pathlib import Path
from typing import Iterator, NamedTuple

from .plan import Json, Plan, RehearsalError
from .processes import TIMEOUT_SECONDS

EXIT_DIFFERS = 6
TOPICS = ["strategy.*", "order.*", "risk.*", "pnl.*", "system.drift", "system.allocation"]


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


def intent_of(row: Json, batch: str) -> str:
    """Returns an allocation row's intent id. A protective stop has no intent, so its id is derived from the order's number."""
    subscription, _, number = row["intent"].rpartition("#")
    return f"{subscription}#{'stop-' + batch.rpartition('#')[2] if number == '0' else number}"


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
        for serial, event in enumerate(self._events):  # the journal's order, because events can share a time
            event["body"]["serial"] = serial
        self.trades = [Trade(body.get("at", at), intent_of(row, body["batch"]), Decimal(row["quantity"]),
                             Decimal(body.get("mid") or body["price"]))
                       for at, body in self.events("FillSplit", "InternalNettingSettled") for row in body["rows"]]
        self.filled_orders = len({body["batch"] for _, body in self.events("FillSplit")})
        self.intents = {body["intent"]: body for _, body in self.events("IntentCreated")}
        self.stop_orders = {body["batch"]: body for _, body in self.events("StopOrderPlanned")}
        for batch, stop in self.stop_orders.items():
            terms = {"signal": "", "product": batch.rpartition("#")[0], "at": stop["at"]}
            self.intents.update({intent_of(row, batch): {**row, **terms} for row in stop["rows"]})
        for at, cross in self.events("InternalNettingSettled"):
            product, _, number = cross["batch"].rpartition("#")
            if number.startswith("m"):  # moved lots have no intent either
                terms = {"signal": "", "product": product, "at": at, "open": "0"}
                self.intents.update({intent_of(row, cross["batch"]): {**row, **terms, "close": row["quantity"]}
                                     for row in cross["rows"]})

    @cached_property
    def signals(self) -> list[Signal]:
        """The idempotency key of a strategy's signal ends with the close time of its bar."""
        return [Signal(int(body["key"].rpartition("-")[2]), body["source"], body["product"], body["direction"],
                       body.get("stop_loss_ratio")) for _, body in self.events("SignalReceived")]

    def events(self, *messages: str) -> Iterator[tuple[int, Json]]:
        return ((event["at"], event["body"]) for event in self._events if event["body"]["message"] in messages)

    def equity(self) -> dict[str, Decimal]:
        """Returns each investor's equity plus withdrawals, so that investors who have left can be compared too."""
        return {row["investor"]: Decimal(row["virtual_capital"]) + Decimal(row["withdrawals"])
                for row in self.statement["investors"]}

    def exit_and_entry(self, trades: list[Trade]) -> tuple[Decimal, Decimal]:
        """The signed quantities that these trades closed and opened."""
        closed = opened = Decimal(0)
        for intent in {trade.intent for trade in trades}:
            traded = sum((trade.quantity for trade in trades if trade.intent == intent), Decimal(0))
            part = min(traded, Decimal(self.intents[intent]["close"]), key=Decimal.copy_abs)
            closed, opened = closed + part, opened + traded - part
        return closed, opened

    def latest_signal(self, source: str, product: str, time: int) -> Signal | None:
        return next((signal for signal in reversed(self.signals)
                     if (signal.source, signal.product) == (source, product) and signal.time <= time), None)


class BacktestRecord(AccountRecord):
    def __init__(self, programs: Path, plan: Plan, folder: str = "backtest") -> None:
        data = plan.directory / f"{folder}-account"
        run_tally(programs, ["journal", "import", f"{folder}/journal"], data)
        super().__init__(programs, data)
        self.programs, self.plan = programs, plan

    @cached_property
    def plain(self) -> BacktestRecord:
        """The backtest without the account's limits, the broker's restrictions and the rehearsal's extra "guest" investor."""
        return BacktestRecord(self.programs, self.plan, "plain")

    def entry_trades(self, name: str, now: int) -> list[Trade]:
        """Returns the subscription's entry trades for the latest signal at `now`."""
        _, source, product = self.plan.subscriptions[name]
        signal = self.latest_signal(source, product, now)
        return [trade for trade in self.trades
                if trade.subscription == name and trade.quantity and Decimal(self.intents[trade.intent]["open"])
                and self.latest_signal(source, product, trade.time) == signal]

    def entry_time(self, name: str, now: int) -> int | None:
        return next((trade.time for trade in self.entry_trades(name, now)), None)

    def equity(self) -> dict[str, Decimal]:
        """Revalues equity at the final closing prices. A backtest's journal has only the prices that a decision needed."""
        equity = super().equity()
        for investor in self.statement["investors"]:
            for row in investor["subscriptions"]:
                if position := Decimal(row["position"]):
                    change = self.plan.bars[row["product"]][-1].close - Decimal(row["mark"])
                    equity[investor["investor"]] += position * change * self.plan.products[row["product"]].multiplier
        return equity
