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
class Scene:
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


def slow_join(scene: Scene, megabits: int) -> Iterator[str]:
    cluster, member, old = scene.cluster, scene.other(), scene.laptop
    with closing(cluster.leader().control()) as control:
        for _ in range(FILLER_ENTRIES):
            control.request("drill", drill="filler", what="begun", text=secrets.token_urlsafe(450 * megabits))
    old.destroy()
    member.tally("cluster", "remove", old.name)
    new = scene.laptop = cluster.invite(member, prepare=lambda laptop: laptop.link.limit_download(megabits))
    yield f"joins in place of {old.name}, at {megabits} Mbit/s"
    cluster.wait("the new node to catch up", lambda: new.health() and cluster.all_vote(member), 0.5, seconds=180)
    scene.figures["join_bytes_ratio"] = new.link.downloaded_bytes() / new.journal_bytes()


def slow_network(scene: Scene) -> Iterator[str]:
    laptops = scene.cluster.running()
    for laptop in laptops:
        laptop.link.delay(ROUND_TRIP_SECONDS / 4)
    scene.cluster.watch(scene.random.choice([0, 8]))
    yield f"and the others have a round trip of {ROUND_TRIP_SECONDS * 1000:.0f} ms"
    for laptop in laptops:
        laptop.link.delay(0)


def missing_package(scene: Scene) -> Iterator[str]:
    laptop = scene.laptop
    laptop.python.package.unlink()
    if programs := laptop.service.children_with("stop_loss.py"):
        send_signal(programs, signal.SIGKILL)
    else:
        scene.reboot()
        scene.offer_leadership()
    yield "lacks the strategy's Python package"
    laptop.python.package.touch()


def wrong_date(scene: Scene) -> Iterator[str]:
    amount, sign = scene.random.choice(list(CLOCK_ERRORS)), scene.random.choice([1, 1, -1])
    duration = scene.random.choice(["for six seconds", "from now on", "after a reboot"])
    scene.laptop.clock.set_error(sign * CLOCK_ERRORS[amount])
    if duration == "after a reboot":
        scene.reboot()
        scene.offer_leadership()
    elif duration == "for six seconds":
        scene.cluster.watch(6)
        scene.laptop.clock.set_error(0)
    yield f"has its clock {amount} {'ahead' if sign > 0 else 'behind'} {duration}"
    scene.laptop.clock.set_error(0)


def new_address(scene: Scene) -> Iterator[str]:
    moment = scene.random.choice(["while it runs", "at a reboot", "after booting without a network"])
    scene.laptop.link.disconnect()
    if moment == "after booting without a network":
        scene.reboot()
    scene.laptop.link.connect(new_lease=True)
    if moment == "at a reboot":
        scene.reboot()
    yield f"gets a new address {moment}"


def full_disk(scene: Scene) -> Iterator[str]:
    megabytes = scene.random.choice([200, 200, 0])
    set_free_space(scene.laptop.disk, megabytes)
    scene.cluster.watch(scene.random.choice([0, 5]))
    yield f"has {megabytes} MB of disk space left"
    set_free_space(scene.laptop.disk, DISK_MEGABYTES)


def no_broker(scene: Scene) -> Iterator[str]:
    scene.laptop.link.drop_packets_to(BROKER)
    yield "reaches everything but the broker"
    scene.laptop.link.drop_packets_to()


def no_internet(scene: Scene) -> Iterator[str]:
    scene.laptop.link.drop_packets_to(BROKER, PHONE)
    yield "reaches only the other laptops"
    scene.laptop.link.drop_packets_to()


def power_off(scene: Scene) -> Iterator[str]:
    if scene.cluster.network:
        scene.laptop.link.disconnect()
    scene.laptop.service.kill()
    yield "loses its power"
    if scene.cluster.network:
        scene.laptop.link.connect()
    scene.laptop.service.start()


class Kind(NamedTuple):
    inject: Callable[[Scene], Iterator[str]]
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
