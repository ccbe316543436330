"""One seeded rehearsal, which replays a backtest's market through the live processes against a mock broker.

It moves the clock from one market event to the next, injects the faults, and checks the account after each event.
"""

from __future__ import annotations

import heapq
import itertools
import time
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from random import Random
from typing import Callable, Iterator

from .adapter import Adapter
from .broker import MockBroker
from .clock import MILLISECOND, MINUTE, SECOND, ShiftedClock
from .comparison import RECOVERY_TIME, Comparison, Outage
from .faults import Durations, Fault, draw_faults, with_outage_across_split, with_outage_across_stop
from .final_books import check_assignments, check_entry_costs, check_final_books
from .green_status import PositionWatch
from .invariants import Observation, Violation, check_running_account
from .ledger import Ledger
from .life import BackOffice, submit_with_money
from .operator_calls import Operator
from .plan import RehearsalError, plain
from .record import AccountRecord, BacktestRecord
from .report import Report, Result
from .stack import Stack

BAR_DELAYS = (200 * MILLISECOND, 2 * SECOND)
# After an event the clock advances by these steps, until the account is idle.
TICKS = [int(seconds * SECOND) for seconds in [1.2] * 6 + [3] * 4 + [6] * 6 + [15] * 4 + [60] * 10]
RESTARTS_MAX = 200
REACTION_TIME = 40 * SECOND  # a violation counts if it lasts this long
FAULT_FREE_STEPS = 4  # at the end, so that the account can catch up


def rehearse(programs: Path, backtest: BacktestRecord, adapter: Adapter, seed: int, faults: int) -> Report:
    plan = backtest.plan
    report = Report(seed, plan.directory / f"seed-{seed}", len(plan.steps))
    report.directory.mkdir()
    broker = MockBroker(plan, ShiftedClock(report.directory / "clock", plan.start + 10 * SECOND), adapter.rules)
    with ExitStack() as cleanup:
        cleanup.callback(broker.release_order, lost=True)
        stack = Stack(programs, report.directory, broker, adapter, cleanup, as_service=plan.of_account)
        open_account(stack)
        try:
            Run(stack, backtest, report, faults).play()
            live = AccountRecord(programs, stack.node_directory, stack.environment)
        except RehearsalError as error:
            report.add(broker.clock.now(), Violation("process", str(error)))
            return report
    evaluate(report, live, backtest, stack)
    return report


def evaluate(report: Report, live: AccountRecord, backtest: BacktestRecord, stack: Stack) -> None:
    """Completes the report of a run that has ended."""
    plan, broker, ledger = backtest.plan, stack.broker, Ledger(live, stack)
    for violation in check_final_books(ledger):
        report.add(plan.end, violation)
    for call in report.calls:
        if plan.of_account and not call.cause:
            report.add(call.time, Violation("operator", f"was called without a fault, for {', '.join(call.problems)}"))
    for violation in check_assignments(live, stack):
        report.add(plan.end, violation)
    if plan.of_account and plan.has_quotes:
        for violation in check_entry_costs(live, plan, [(outage.began, outage.ended) for outage in report.outages]):
            report.add(plan.end, violation)
    report.signals, report.fills = len(live.signals), sum(bool(order.filled and order.client_id) for order in broker.orders)
    report.results = {name: Result.of(record, plan)
                      for name, record in (("live", live), ("backtest", backtest), ("plain_backtest", backtest.plain))}
    report.differences = Comparison(backtest, ledger, report.outages).differences()


def open_account(stack: Stack) -> None:
    stack.start()
    stack.settle()
    for number, (investor, amount) in enumerate(stack.broker.plan.deposits.items()):
        submit_with_money(stack, {"message": "DepositFunds", "key": f"deposit-{number}", "investor": investor,
                                  "amount": plain(amount)})
    for command in stack.broker.plan.commands + stack.broker.plan.settings:
        stack.submit(command)


class Run:
    def __init__(self, stack: Stack, backtest: BacktestRecord, report: Report, faults: int) -> None:
        self.stack, self.broker, self.backtest, self.report = stack, stack.broker, backtest, report
        self.plan, self.now, self.random = backtest.plan, stack.broker.clock.now, Random(report.seed)
        # A heap of (time, sequence number, action). An item without an action only triggers a check at that time.
        self._agenda: list[tuple[int, int, Callable[[], None] | None]] = []
        self._sequence = itertools.count()
        self._back_office, self._operator = BackOffice(stack), Operator(stack, backtest, report.calls)
        self._positions = PositionWatch(stack, backtest, report)
        self._last_observation: Observation | None = None
        self._node_off: list[tuple[int, int]] = []  # from, until
        self._schedule_market()
        for moment in {moment for moment, _ in self._back_office.due}:
            self._schedule(moment)
        closes = [step + self.plan.bar_length for step in self.plan.steps[:-FAULT_FREE_STEPS]]
        self._faults_end = max(closes, default=0) + self.plan.bar_length // 2
        signals = [signal for signal in backtest.signals if signal.time < self._faults_end]
        exits = [signal.time for signal in signals
                 if (previous := backtest.latest_signal(signal.source, signal.product, signal.time - 1)) and previous.direction]
        self._faults = draw_faults(self.random, faults, closes, [signal.time for signal in signals], exits)
        self._faults = with_outage_across_split(self._faults, Random(f"split {report.seed}"), self.broker, self._faults_end)
        stopped = [step for step in self.plan.steps[1:-FAULT_FREE_STEPS] for trade in backtest.trades
                   if "#stop-" in trade.intent and step < trade.time < step + self.plan.bar_length]
        self._faults = with_outage_across_stop(self._faults, Random(f"stop {report.seed}"), stopped, self.plan.bar_length)
        self._pending_fault: Fault | None = None
        self._recovered_by: int | None = 0  # None while a fault lasts
        self._schedule_next_fault()

    def play(self) -> None:
        self._run_until_idle()
        is_off = False
        while self._agenda:
            moment = self._agenda[0][0]
            was_off, is_off = is_off, not self.stack.node.running
            if is_off:
                self._node_off.append((self._node_off.pop()[0] if was_off else self.now(), moment))
            self.broker.advance_to(moment)
            while self._agenda and self._agenda[0][0] <= moment:
                if action := heapq.heappop(self._agenda)[2]:
                    action()
            if not self._agenda:
                self._recovered_by = 0
            self._run_until_idle()
            check = self._positions.next_check(self.now())
            if check and self._agenda and check < self._agenda[0][0]:
                self._schedule(check)

    def _schedule(self, moment: int, action: Callable[[], None] | None = None) -> None:
        heapq.heappush(self._agenda, (moment, next(self._sequence), action))

    def _schedule_market(self) -> None:
        bars = [(product, bar) for product, market in self.broker.markets.items()
                for bar in market.bars_between(self.plan.start, self.plan.end)]
        self.random.shuffle(bars)
        for product, bar in bars:
            arrival = bar.time + self.plan.bar_length + self.random.choice(BAR_DELAYS)
            self._schedule(arrival, partial(self.broker.publish, product))
            for moment in self.broker.markets[product].hours_of(bar.time):
                self._schedule(moment + BAR_DELAYS[0])
            if self.plan.has_stops:
                self._schedule(self.broker.markets[product].time_of_extremes(bar))
        for close in self.plan.incomplete_closes:
            self._schedule(close + self.plan.late_bar_wait)
        for end in sorted({end for ends in self.plan.period_ends.values() for end in ends}):
            if self.plan.start < end < self.plan.end:
                self._schedule(end + BAR_DELAYS[0])
        for fact in self.plan.facts:
            if self.plan.steps[0] < fact["effective_at"] < self.plan.end:
                self._schedule(self.broker.posting_time(fact))
                if fact.get("pay_at", self.plan.end) < self.plan.end:
                    self._schedule(fact["pay_at"])

    def _schedule_next_fault(self) -> None:
        """Faults do not overlap, but one may strike during the recovery from another."""
        if self._faults and self.now() < self._faults_end:
            fault = self._faults.pop(0)
            self._schedule(max(fault.time, self.now() + SECOND), partial(self._arm if fault.trigger else self._inject, fault))

    def _arm(self, fault: Fault) -> None:
        """Makes the broker hold an upcoming order. The fault is injected once it does."""
        self._pending_fault, self.broker.hold_next_order = fault, fault.trigger
        self._schedule(self._faults_end, self._disarm)

    def _disarm(self) -> None:
        self.broker.hold_next_order = ""

    def _inject(self, fault: Fault) -> None:
        self.stack.was_recovering = self.now() < (self._recovered_by or 0)
        self._pending_fault = self._recovered_by = None
        self._operator.forget()
        self.report.outages.append(Outage(str(fault), self.now(), self.now()))
        self._next_phase(fault.inject(self.stack, self.random), fault.until)

    def _has_missed_session(self, product: str) -> bool:
        """Whether the node was off during the whole of the product's latest session."""
        begun = [session for session in self.broker.markets[product].sessions if session.opens <= self.now()]
        return bool(begun) and any(began <= begun[-1].opens and begun[-1].closes <= ended for began, ended in self._node_off)

    def _expect_missed_sessions(self, seen: Observation) -> None:
        named = [product for row in seen.problems if row["code"] == "SESSION_MISSED"
                 for product in self.broker.markets if f" of {product} for " in row["text"]]
        if named and all(map(self._has_missed_session, named)):
            seen.expected.add("SESSION_MISSED")

    def _next_phase(self, durations: Durations, until: int = 0) -> None:
        """Runs the next phase of the current fault. The fault yields the duration of each phase."""
        duration = next(durations, None)
        self.report.outages[-1] = self.report.outages[-1]._replace(ended=self.now())
        if self.stack.failed_part:
            self.report.outages[-1] = self.report.outages[-1]._replace(fault=self.stack.failed_part.name)
        if duration is None:
            self._recovered_by = self.now() + RECOVERY_TIME
            for delay in (MINUTE, RECOVERY_TIME):  # a jump to the next open would skip the retries that are still backing off
                if self.now() + delay < self.plan.end and self.plan.bar_length > delay:
                    self._schedule(self.now() + delay)
            self._schedule_next_fault()
        else:
            self._schedule(min(until or self.now() + duration, self._faults_end), partial(self._next_phase, durations))

    def _settle(self) -> None:
        self.stack.settle()
        if self._pending_fault and self.broker.holds_order:
            self._inject(self._pending_fault)
            self.stack.settle()

    def _ticks(self) -> Iterator[int]:
        """Yields the clock steps. They restart from the smallest after a fill or a remedy, because the account reacts at once."""
        def progress() -> tuple[int, int]:
            return len(self.broker.fills), self._operator.remedies
        for _ in range(RESTARTS_MAX):
            before = progress()
            for tick in TICKS:
                yield tick
                if progress() != before:
                    break
            else:
                return

    def _run_until_idle(self) -> None:
        """Advances the clock in small steps and checks the account, until it is idle or the next event is due."""
        self._settle()
        first_seen: dict[Violation, int] = {}
        for tick in self._ticks():
            if not self.stack.node.running or (self._agenda and self.now() + tick >= self._agenda[0][0]):
                return
            journal_end, fills = self.stack.journal_end(), len(self.broker.fills)
            self.broker.advance_to(self.now() + tick)
            self._settle()
            if not self.stack.node.running:
                return
            seen = self._last_observation = Observation(self.stack, self._last_observation)
            self._expect_missed_sessions(seen)
            if seen.alarms:
                self.stack.last_alarm_at = seen.time
            overdue = self._recovered_by is not None and seen.time > self._recovered_by
            if len(self.broker.fills) > fills:  # an order in many slices may take longer than the reaction time
                first_seen = {}
            with self.broker.lock:
                first_seen = {violation: first_seen.get(violation, seen.time)
                              for violation in check_running_account(seen, self.stack, self.backtest, overdue)
                              if violation not in self.report.violations}
            if first_seen and self.stack.failed_part:
                time.sleep(0.5)  # the timeouts that protect an exit from a hung worker count real time
            for violation, since in first_seen.items():
                if seen.time - since >= REACTION_TIME:
                    self.report.add(since, violation)
            self._check_and_respond(seen)
            recovering = self._recovered_by is not None and ((not overdue and not seen.has_caught_up) or self._operator.is_busy)
            is_busy = first_seen or recovering or self.broker.is_busy or self.broker.is_rate_limited or self._awaits_entry(seen)
            if not is_busy and journal_end == self.stack.journal_end():
                return

    def _check_and_respond(self, seen: Observation) -> None:
        """Checks the positions. Unless a fault is active, also runs the simulated operator and the investor commands."""
        violations = list(self._positions.check(seen, bool(self.report.outages)))
        if self._recovered_by is not None:
            violations += self._operator.attend(seen, self._recent_fault(seen))
            if not self._recent_fault(seen):
                violations += self._back_office.check(seen)
            if seen.has_caught_up:
                self._back_office.run_due_work(seen.tasks)
        for violation in violations:
            self.report.add(seen.time, violation)

    def _recent_fault(self, seen: Observation) -> str:
        """Names the fault that may explain the alarms. Its effects can last until the next open, or until an entry expires."""
        if not self.report.outages or not seen.alarms:
            return ""
        fault, _, ended = self.report.outages[-1]
        opens = [market.next_change(ended) or ended for market in self.broker.markets.values() if not market.is_open(ended)]
        expired = [self.backtest.latest_signal(row["source"], row["product"], seen.time)
                   for row in seen.mismatches.values() if row["rule"] == "ENTRY_EXPIRED"]
        is_recent = seen.time < max([ended, *opens]) + 2 * RECOVERY_TIME
        return f"fault: {fault}" if is_recent or any(signal and signal.time < ended for signal in expired) else ""

    def _awaits_entry(self, seen: Observation) -> bool:
        return self._recovered_by is not None and any(
            row["status"] != "missed" and row["rule"] != "DAILY_LOSS_PAUSE"
            and self.broker.markets[row["product"]].trading_bar(seen.time)
            for row in seen.mismatches.values())
