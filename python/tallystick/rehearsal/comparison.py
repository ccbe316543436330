"""The differences between the live account and its backtest, each with its cause."""

from __future__ import annotations

from bisect import bisect_right
from decimal import Decimal
from typing import Iterator, NamedTuple

from .broker import CENT, MockBroker
from .invariants import DIRECTIONS
from .plan import plain
from .record import AccountRecord, Signal, Trade

UNKNOWN_CAUSE = "unknown"


class Difference(NamedTuple):
    time: int
    subject: str
    backtest: str
    live: str
    cause: str
    unavoidable: bool  # it follows a fault. Otherwise it fails the run.


class Outage(NamedTuple):
    fault: str
    began: int
    ended: int


def signal_text(signal: Signal | None) -> str:
    if not signal:
        return "none"
    return DIRECTIONS[signal.direction] + (f" with stop ratio {signal.stop_loss_ratio}" if signal.stop_loss_ratio else "")


def trades_text(trades: list[Trade]) -> str:
    """Trades on one side at one price are added up, because a broker may take a reversal as two orders."""
    totals: dict[tuple[str, Decimal], Decimal] = {}
    for trade in trades:
        key = "buy" if trade.quantity > 0 else "sell", trade.price
        totals[key] = totals.get(key, Decimal(0)) + abs(trade.quantity)
    return ", ".join(f"{side} {plain(total)} at {plain(price)}" for (side, price), total in sorted(totals.items())) or "none"


class Comparison:
    def __init__(self, backtest: AccountRecord, live: AccountRecord, broker: MockBroker, outages: list[Outage]) -> None:
        self.backtest, self.live, self.broker, self.plan, self.outages = backtest, live, broker, broker.plan, outages
        self._diverged: set[str] = set()  # investors

    def differences(self) -> list[Difference]:
        return sorted([*self._signals(), *self._fills(), *self._equity()], key=lambda difference: difference.time)

    def _signals(self) -> Iterator[Difference]:
        expected, actual = ({signal[:3]: signal for signal in record.signals} for record in (self.backtest, self.live))
        for key in sorted(expected.keys() | actual.keys()):
            time, source, product = key
            if expected.get(key) != actual.get(key):
                fault = self._fault_between(time, time)
                cause = f"a catch-up sends only the net signal ({fault})" if fault else self._signal_cause(*key)
                yield Difference(time, f"signal of {source} in {product}", signal_text(expected.get(key)),
                                 signal_text(actual.get(key)), cause, bool(fault))

    def _fills(self) -> Iterator[Difference]:
        expected, actual = self._trades_by_bar(self.backtest), self._trades_by_bar(self.live)
        for key in sorted(expected.keys() | actual.keys()):
            time, name = key
            wanted, got = expected.get(key, []), actual.get(key, [])
            if trades_text(wanted) != trades_text(got):
                cause = self._sizing_cause(wanted[-1], got[-1]) if wanted and got else self._timing_cause(name, time, bool(got))
                investor = self.plan.subscriptions[name].investor
                cause = cause or (f"an earlier fill of {investor} differed" if investor in self._diverged else UNKNOWN_CAUSE)
                self._diverged.add(investor)
                follows_fault = bool(self._fault_between(self.plan.start, time + self.plan.bar_length))
                yield Difference(time, f"fill of {name}", trades_text(wanted), trades_text(got), cause, follows_fault)

    def _equity(self) -> Iterator[Difference]:
        """A backtest does not round to cents, so the two may differ by what the broker has rounded."""
        rounding = sum(abs(fill.rounding) for fill in self.broker.fills) + sum(
            CENT for posting in self.broker.postings if posting.amount)
        actual = self.live.equity()
        for investor, expected in self.backtest.equity().items():
            if abs(expected - actual[investor]) > rounding:
                cause = "the fills differ" if investor in self._diverged else UNKNOWN_CAUSE
                yield Difference(self.plan.end, f"equity of {investor}", plain(expected), plain(actual[investor]), cause,
                                 bool(self.outages) and investor in self._diverged)

    def _trades_by_bar(self, record: AccountRecord) -> dict[tuple[int, str], list[Trade]]:
        trades: dict[tuple[int, str], list[Trade]] = {}
        for trade in record.trades:
            if trade.quantity:
                bar_time = self.plan.steps[bisect_right(self.plan.steps, trade.time) - 1]
                trades.setdefault((bar_time, trade.subscription), []).append(trade)
        return trades

    def _signal_cause(self, time: int, source: str, product: str) -> str:
        if self.backtest.latest_signal(source, product, time - 1) != self.live.latest_signal(source, product, time - 1):
            return "the previous signal differed"
        for _, intent in self.live.events("StrategyIntent"):
            if (intent["anchor_closed_at"], intent["strategy"], intent["product"]) == (time, source, product):
                return f"live, the rule '{intent['rule']}' fired on these values: {intent['evidence']}"
        return UNKNOWN_CAUSE

    def _sizing_cause(self, wanted: Trade, got: Trade) -> str:
        expected, actual = self.backtest.intents[wanted.intent], self.live.intents[got.intent]
        if wanted.price != got.price:
            return "the mock broker fills at the open plus spread and slippage, but one side used quotes, impact or a cross"
        if expected["close"] != actual["close"]:
            return "the position was already different"
        if Decimal(expected["open"]) and Decimal(actual["open"]):
            for key, name in (("price", "price"), ("virtual_capital", "capital"), ("stop_loss_ratio", "stop ratio")):
                if expected.get(key) != actual.get(key):
                    return f"the entry was sized with a {name} of {actual.get(key)} instead of {expected.get(key)}"
        return self._timing_cause(got.subscription, got.time, True)

    def _timing_cause(self, name: str, time: int, traded_live: bool) -> str:
        _, source, product = self.plan.subscriptions[name]
        signal = self.backtest.latest_signal(source, product, time)
        since, until = signal.time if signal else self.plan.start, time + self.plan.bar_length
        if fault := self._fault_between(since, until):
            return fault
        if signal != self.live.latest_signal(source, product, time):
            return "the signals differ"
        for record, side in [(self.backtest, "in the backtest")] * traded_live + [(self.live, "live")]:
            for at, body in reversed(list(record.events("IntentReleased"))):
                if since <= at < until and body["intent"].rpartition("#")[0] == name:
                    return f"{body['rule']} {side}: {body['reason']}"
        if any(name == f"{group.get('group')}.{product}" and not group.get("same_open") for group in self.plan.commands):
            return "a live group buys as soon as its sale has filled. Pass --same-open to backtest it that way"
        return ""

    def _fault_between(self, since: int, until: int) -> str:
        slack = self.plan.bar_length // 2
        return next((f"fault: {outage.fault}" for outage in self.outages
                     if outage.began < until + slack and since < outage.ended + slack), "")
