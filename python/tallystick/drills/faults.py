"""Partial failures of a cluster node ("laptop").

Each fault is a generator that injects the failure, yields a description, and repairs it when resumed.
"""

from __future__ import annotations

import secrets
import shutil
import signal
from contextlib import closing, suppress
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Callable, Iterator, NamedTuple

from ..rehearsal.processes import send_signal
from .laptops import Cluster, DrillFailure, Laptop
from .machine import DISK_MEGABYTES, set_free_space
from .network import BROKER, PHONE

CLOCK_ERRORS = {"two hours": 2 * 3600, "40 days": 40 * 86400, "a year": 365 * 86400}
ROUND_TRIP_SECONDS = 0.6
FILLER_ENTRIES = 1000  # sized to fill the link for about ten seconds


@dataclass
class FaultContext:
    """The context of one injected fault. `figures` collects its measurements."""

    cluster: Cluster
    random: Random
    laptop: Laptop  # the faulty one
    figures: dict[str, float] = field(default_factory=dict)

    def other(self) -> Laptop:
        return next(one for one in self.cluster.running() if one is not self.laptop)

    def offer_leadership(self) -> None:
        """Tries to transfer leadership to the faulty laptop, which may refuse."""
        with suppress(DrillFailure):
            self.other().tally("cluster", "transfer", "--to", self.laptop.name)

    def reboot(self) -> None:
        self.laptop.service.kill()
        self.laptop.service.start()
        self.cluster.watch(10, self.laptop.health)


def slow_join(context: FaultContext, megabits: int) -> Iterator[str]:
    cluster, member, old = context.cluster, context.other(), context.laptop
    with closing(cluster.leader().control()) as control:
        for _ in range(FILLER_ENTRIES):
            control.request("drill", drill="filler", what="begun", text=secrets.token_urlsafe(450 * megabits))
    old.destroy()
    member.tally("cluster", "remove", old.name)
    new = context.laptop = cluster.invite(member, prepare=lambda laptop: laptop.link.limit_download(megabits))
    yield f"joins in place of {old.name}, at {megabits} Mbit/s"
    cluster.wait("the new node to catch up", lambda: new.health() and cluster.all_vote(member), 0.5, seconds=180)
    context.figures["join_bytes_ratio"] = new.link.downloaded_bytes() / new.journal_bytes()


def slow_network(context: FaultContext) -> Iterator[str]:
    laptops = context.cluster.running()
    for laptop in laptops:
        laptop.link.delay(ROUND_TRIP_SECONDS / 4)
    context.cluster.watch(context.random.choice([0, 8]))
    yield f"and the others have a round trip of {ROUND_TRIP_SECONDS * 1000:.0f} ms"
    for laptop in laptops:
        laptop.link.delay(0)


def missing_package(context: FaultContext) -> Iterator[str]:
    laptop = context.laptop
    laptop.python.package.unlink()
    if programs := laptop.service.children_with("stop_loss.py"):
        send_signal(programs, signal.SIGKILL)
    else:
        context.reboot()
        context.offer_leadership()
    yield "lacks the strategy's Python package"
    laptop.python.package.touch()


def wrong_date(context: FaultContext) -> Iterator[str]:
    amount, sign = context.random.choice(list(CLOCK_ERRORS)), context.random.choice([1, 1, -1])
    duration = context.random.choice(["for six seconds", "from now on", "after a reboot"])
    context.laptop.clock.set_error(sign * CLOCK_ERRORS[amount])
    if duration == "after a reboot":
        context.reboot()
        context.offer_leadership()
    elif duration == "for six seconds":
        context.cluster.watch(6)
        context.laptop.clock.set_error(0)
    yield f"has its clock {amount} {'ahead' if sign > 0 else 'behind'} {duration}"
    context.laptop.clock.set_error(0)


def new_address(context: FaultContext) -> Iterator[str]:
    moment = context.random.choice(["while it runs", "at a reboot", "after booting without a network"])
    context.laptop.link.disconnect()
    if moment == "after booting without a network":
        context.reboot()
    context.laptop.link.connect(new_lease=True)
    if moment == "at a reboot":
        context.reboot()
    yield f"gets a new address {moment}"


def full_disk(context: FaultContext) -> Iterator[str]:
    megabytes = context.random.choice([200, 200, 0])
    set_free_space(context.laptop.disk, megabytes)
    context.cluster.watch(context.random.choice([0, 5]))
    yield f"has {megabytes} MB of disk space left"
    set_free_space(context.laptop.disk, DISK_MEGABYTES)


def no_broker(context: FaultContext) -> Iterator[str]:
    context.laptop.link.drop_packets_to(BROKER)
    yield "reaches everything but the broker"
    context.laptop.link.drop_packets_to()


def no_internet(context: FaultContext) -> Iterator[str]:
    context.laptop.link.drop_packets_to(BROKER, PHONE)
    yield "reaches only the other laptops"
    context.laptop.link.drop_packets_to()


def power_off(context: FaultContext) -> Iterator[str]:
    if context.cluster.network:
        context.laptop.link.disconnect()
    context.laptop.service.kill()
    yield "loses its power"
    if context.cluster.network:
        context.laptop.link.connect()
    context.laptop.service.start()


class Kind(NamedTuple):
    inject: Callable[[FaultContext], Iterator[str]]
    needs_network: bool = True
    alerts: bool = False  # the operator must get an alert even if the stop-loss fires


# Combined faults are injected in this order, because the earlier kinds need a healthy cluster.
KINDS = {
    "slow-join-2": Kind(partial(slow_join, megabits=2)),
    "slow-join-10": Kind(partial(slow_join, megabits=10)),
    "slow-network": Kind(slow_network),
    "missing-package": Kind(missing_package, needs_network=False, alerts=True),
    "wrong-date": Kind(wrong_date, needs_network=False),
    "new-address": Kind(new_address),
    "full-disk": Kind(full_disk, alerts=True),
    "no-broker": Kind(no_broker),
    "no-internet": Kind(no_internet),
    "power-off": Kind(power_off, needs_network=False, alerts=True),
}


def available_faults(has_network: bool) -> list[str]:
    return [name for name, kind in KINDS.items()
            if (has_network or not kind.needs_network) and (name != "wrong-date" or shutil.which("cc"))]


def can_combine(names: list[str]) -> bool:
    return len(names) <= 2 and sum(name.startswith("slow-join") for name in names) < 2 and names.count("slow-network") < 2


def draw_faults(seed: int, names: list[str]) -> list[str]:
    """Picks the faults for a seed. Consecutive seeds cycle through `names`. After the first cycle, most get a second fault."""
    random, first = Random(f"faults {seed}"), names[-seed % len(names)]
    if seed <= len(names) or random.random() < 0.25:
        return [first]
    return [first, random.choice([name for name in names if can_combine([first, name])])]
