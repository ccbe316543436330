"""Finds the days on which a position did not match its signal in an open market, while the status was green (no warnings)."""

from __future__ import annotations

from decimal import Decimal
from typing import Iterator

from .clock import DAY, MINUTE
from .faults import HALT_RULES
from .invariants import Observation, Violation
from .plan import subscriptions_of
from .record import BacktestRecord
from .report import Report
from .stack import Stack

TOLERATED_TIME = 6 * MINUTE  # the status must report a mismatch after five minutes
# The smallest acceptable position, as a fraction of the backtest's. It is lower after a fault, which may change an entry's price
# or delay a deposit that doubles the position.
SIZE_MIN, SIZE_MIN_AFTER_FAULT = Decimal("0.9"), Decimal("0.4")


class PositionWatch:
    def __init__(self, stack: Stack, backtest: BacktestRecord, report: Report) -> None:
        self.stack, self.broker, self.backtest, self.report = stack, stack.broker, backtest, report
        self._wrong_since: dict[tuple[str, int], int] = {}  # by subscription and signal

    def next_check(self, now: int) -> int | None:
        return min((since + TOLERATED_TIME for since in self._wrong_since.values() if since + TOLERATED_TIME > now), default=None)

    def check(self, seen: Observation, after_fault: bool) -> Iterator[Violation]:
        if seen.alarms:  # restart the timers, so that a late entry gets the full tolerated time
            self._wrong_since = {}
            return
        size_min = SIZE_MIN_AFTER_FAULT if after_fault else SIZE_MIN
        self._wrong_since = {key: self._wrong_since.get(key, seen.time) for key in self._out_of_position(seen, size_min)}
        for (name, _), since in self._wrong_since.items():
            if seen.time - since >= TOLERATED_TIME:
                self.report.days_out_of_position.add(seen.time // DAY)
                yield Violation("green status", f"{name} is out of position in an open market",
                                seen.mismatches.get(name, {}).get("reason", ""))

    def _out_of_position(self, seen: Observation, size_min: Decimal) -> Iterator[tuple[str, int]]:
        for name, (investor, source, product) in self.stack.subscriptions.items():
            signal = self.backtest.latest_signal(source, product, seen.time)
            if not signal or not self.broker.markets[product].trading_bar(seen.time):
                continue
            position, target = seen.positions[name], 0 if investor in self.stack.departed else signal.direction
            rule = seen.mismatches.get(name, {}).get("rule")
            should_enter = target and not (rule and self._may_stay_flat(name, rule, signal.time))
            if self.broker.is_too_small(product, position):
                if should_enter and self._backtest_has_entered(name, target, seen.time):
                    yield name, signal.time
            elif position.compare(0) != target:
                yield name, signal.time
            elif should_enter and abs(position) + self.broker.plan.products[product].lot < size_min * self._size(name, seen.time):
                yield name, signal.time

    def _may_stay_flat(self, name: str, rule: str, signalled_at: int) -> bool:
        """Whether the rule means that no entry is intended, and the rehearsal has done something that can lead to it."""
        stack, plan = self.stack, self.broker.plan
        joined_at, added = next((at, command) for at, command in stack.submitted("AddSubscription", "AddGroup")
                                if name in subscriptions_of(command))
        was_traded = any(stack.subscriptions[other][1:] == stack.subscriptions[name][1:] for other in stack.hand_trades)
        was_accepted = any(" accept " in command for call in self.report.calls for command in call.commands)
        return {**dict.fromkeys(HALT_RULES, stack.is_halted or signalled_at < stack.resumed_at),
                **dict.fromkeys(["PROTECTIVE_STOP", "STOP_LEVEL_CROSSED"], plan.has_stops),
                "JOINED_LATE": signalled_at < joined_at,
                "DRIFT_ASSIGNED": was_traded,
                "ACCEPTED": was_accepted or was_traded,
                "WITHDRAWAL": "loss_limit" in added,
                "NO_FREE_SLOT": "group" in added,
                "CLOSED_OUT": any(command.get("close_out") for command in plan.settings),
                "DAILY_LOSS_PAUSE": True}.get(rule, False)  # halts.py checks the cause of each pause

    def _size(self, name: str, now: int) -> Decimal:
        """Returns the quantity of the backtest's entry that has filled by `now`, adjusted for splits."""
        product = self.stack.subscriptions[name].product
        trades = [trade for trade in self.backtest.entry_trades(name, now) if trade.time <= now]
        entry = abs(self.backtest.exit_and_entry(trades)[1])
        opened = self.broker.markets[product].hours_of(trades[0].time).opens if trades else now
        return self.broker.in_current_shares(product, entry, opened)

    def _backtest_has_entered(self, name: str, direction: int, now: int) -> bool:
        """Whether the backtest has entered by now. The backtest without limits counts too, so a limit cannot hide an entry."""
        records = [self.backtest, self.backtest.plain] if direction > 0 else [self.backtest]
        return any((time := record.entry_time(name, now)) is not None and time <= now for record in records)
