"""The second part of the laptop-lost drill: injects one or two faults with positions open, then triggers the stop-losses.

A "laptop" is one cluster node. The "phone" is a mock receiver of the operator's alerts and of the dead man's switch's pings.

Seeds 1 to 10 take each fault alone, and most later seeds add a second. A node that exits is restarted. A slow network makes no
laptop faulty, and a lost route alone strikes the leader. Beside the conditions in docs/reference/drills.md, a run requires:

- With at most one faulty laptop, a full disk, a missing package or a power failure sends an alert to the phone.
- After the repair, all nodes vote.
- After a wrong date, the journal replays, and the month's statement ends at the broker's balance.
- With no-broker alone, the exits take at most 45 seconds.
- With a slow join alone, the new laptop receives at most 1.5 times the size of its journal's entries, counting all packets. The
  journal is first padded with random text.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from random import Random
from typing import Callable, Iterator

from ..rehearsal.clock import SECOND
from .exchange import ENTRY_PRICE, STOP_PRICE, STRATEGIES, Exchange
from .faults import KINDS, FaultContext
from .laptops import Cluster, DrillFailure
from .phone import SILENCE_SECONDS, Phone

EXIT_SECONDS = 90
RECOVERY_SECONDS = 400  # a node that could not reach the broker counts as not ready for five minutes
# Upper limits on a metric, by fault. They apply only if no other fault is injected.
TARGETS = {"no-broker": ("exit_seconds", 45), "slow-join-2": ("join_bytes_ratio", 1.5), "slow-join-10": ("join_bytes_ratio", 1.5)}


@dataclass
class Outcome:
    faults: list[str]
    events: list[str] = field(default_factory=list)
    faulty_laptops: int = 0
    figures: dict[str, float] = field(default_factory=dict)  # has no exit_seconds if a stop-loss waited for the repair
    told_by: list[str] = field(default_factory=list)  # critical alerts received, plus "switch" if the dead man's switch tripped

    def check(self) -> None:
        if "exit_seconds" not in self.figures:
            if self.faulty_laptops < 2:
                raise DrillFailure(f"a stop-loss did not fire within {EXIT_SECONDS} s, although two laptops work")
            if not self.told_by:
                raise DrillFailure("a stop-loss did not fire, and neither an alert nor the switch told the operator")
        figure, limit = TARGETS.get(",".join(self.faults), ("", 0))
        if self.figures.get(figure, 0) > limit:
            raise DrillFailure(f"{figure} is {self.figures[figure]:.2f}, but the limit is {limit}")


@dataclass
class PartialFailure:
    cluster: Cluster
    exchange: Exchange
    phone: Phone
    random: Random
    report: Callable[[str], None]
    outcome: Outcome

    def play(self) -> None:
        self.exchange.move(ENTRY_PRICE, *STRATEGIES)
        self.cluster.wait("the entries", lambda: all(self.exchange.positions.values()))
        self.cluster.settle()
        self._await_dead_mans_ping()
        self.phone.notifications.clear()
        repairs = self._inject()
        self._await_stop_losses()
        self.outcome.check()
        if self.outcome.faulty_laptops == 1 and any(KINDS[name].alerts for name in self.outcome.faults):
            alerts = self.cluster.wait("an alert on the phone", lambda: self.phone.alerts("warning", "critical"))
            self.report(f"  The phone shows {', '.join(alerts)}.")
        for repair in reversed(repairs):
            next(repair, None)
        self.outcome.check()
        self.cluster.wait("the recovery after the repair", lambda: self._is_flat() and not self.cluster.problems(), 1,
                          RECOVERY_SECONDS)
        self.cluster.wait_for_voters()
        self._await_dead_mans_ping()
        self.report("  After the repair, the status shows no problem.")

    def _await_dead_mans_ping(self) -> None:
        """Waits for a ping to the dead man's switch. Missing pings prove nothing unless a healthy account sends them."""
        since = time.monotonic()
        self.cluster.wait("a request to the dead man's switch", lambda: self.phone.switch_requested_at > since)

    def _inject(self) -> list[Iterator[str]]:
        names, leader = sorted(self.outcome.faults, key=list(KINDS).index), self.cluster.leader()
        contexts: dict[str, FaultContext] = {}  # by the laptop's original name, because slow-join replaces the laptop
        laptops, repairs, faulty = self.cluster.running(), [], set[str]()
        for name in names:
            candidates = [one for one in laptops if len(set(names)) == len(names) or one.name not in contexts]
            strikes_leader = self.random.random() < 0.5 or names in (["no-broker"], ["no-internet"])
            laptop = leader if strikes_leader and leader in candidates else self.random.choice(candidates)
            context = contexts.setdefault(laptop.name, FaultContext(self.cluster, self.random, laptop, self.outcome.figures))
            repairs.append(KINDS[name].inject(context))
            event = next(repairs[-1])
            self.outcome.events.append(f"{context.laptop.name}{', the leader,' * (context.laptop is leader)} {event}")
            self.report(self.outcome.events[-1] + ".")
            if name != "slow-network":
                faulty.add(laptop.name)
        self.outcome.faulty_laptops = len(faulty)
        return repairs

    def _await_stop_losses(self) -> None:
        def told_by() -> list[str]:
            return self.phone.alerts("critical") + ["switch"] * self.phone.switch_is_silent

        began = time.time_ns()
        self.exchange.move(STOP_PRICE, *STRATEGIES)
        if not self.cluster.watch(EXIT_SECONDS, self._is_flat) and self.outcome.faulty_laptops > 1:
            self.cluster.watch(SILENCE_SECONDS, lambda: self._is_flat() or told_by())
        self.outcome.told_by = told_by()
        if self._is_flat():
            seconds = self.outcome.figures["exit_seconds"] = (self.exchange.orders[-1].time - began) / SECOND
            self.report(f"  Both stop-losses reached the broker within {seconds:.1f} s.")
        else:
            self.report(f"  A stop-loss has not fired. The operator is told by {', '.join(self.outcome.told_by) or 'nothing'}.")

    def _is_flat(self) -> bool:
        if short := [product for product, held in self.exchange.positions.items() if held < 0]:
            raise DrillFailure(f"the position in {short[0]} was sold twice")
        return not any(self.exchange.positions.values())
