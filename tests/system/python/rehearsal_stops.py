"""Seeded end-to-end tests of protective stops. Each episode opens a position, injects a fault, and ends in a price crash or an
exit.

No backtest has these races, so the expected values come from the mock broker's books and the earlier positions.
"""

import itertools
import json
import re
import shutil
import tempfile
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from decimal import Decimal
from pathlib import Path
from random import Random

from rehearsal_scenarios import with_drawn_cancels
from support import TALLY
from tallystick.drills.exchange import Exchange, FlatPlan, flat_bar
from tallystick.rehearsal.adapter import FEATURES, MockAdapter
from tallystick.rehearsal.broker import SLOW_CANCEL, BrokerError, BrokerRules, MockBroker
from tallystick.rehearsal.clock import MINUTE, SECOND, ShiftedClock, from_iso
from tallystick.rehearsal.final_books import check_final_books
from tallystick.rehearsal.invariants import Observation, check_holdings, check_resting_stops
from tallystick.rehearsal.ledger import Ledger
from tallystick.rehearsal.life import submit_with_money
from tallystick.rehearsal.market import SHORTEST_CLOSURE, Market
from tallystick.rehearsal.plan import RehearsalError, plain
from tallystick.rehearsal.record import AccountRecord
from tallystick.rehearsal.run import REACTION_TIME, TICKS
from tallystick.rehearsal.stack import Stack

PRODUCT = "AAA"
OWNERS = ["ann", "bob", "cy"]  # these follow the source `desk`. Dee follows `contra`, and Eve follows `holder`, which has no stop
ROTATION = ["all_off", "trigger_during_cancel", "partial_fill", "opposite_sources", "withdrawal", "split", "dividend_after_fill",
            "expiry", "failover", "restored_backup", "restored_after_partial_fill", "slow_cancel", "lost_cancel", "rate_limit",
            "day_only", "gap_through_converted_stop", "queued_exit"]  # its length is prime, so that the combinations vary
EXTRAS = {0: "many_stops", 1: "replaced_laptop", 2: "distant_stop_crossed", 3: "lost_broker_directory",
          4: "distant_stop_rests"}  # by the seed modulo 6
EPISODES = [*ROTATION, *EXTRAS.values()]
EPISODES_PER_SEED = 3
DEFERRAL = 15 * MINUTE  # the pause before a distant stop is sent again
BASKET = [f"STOCK{number}" for number in range(20)]  # only `many_stops` has these products


class EpisodePlan(FlatPlan):
    def __init__(self, products):
        super().__init__()
        self.bar_length, self.timeframe, self.start = MINUTE, "1m", from_iso("2024-03-05T10:00:00Z")
        self.end = self.start + 600 * MINUTE
        self.products = dict.fromkeys(products, self.products[PRODUCT])
        self.bars = {product: [flat_bar(opens, Decimal(100)) for opens in range(self.start - 5 * MINUTE, self.end, MINUTE)]
                     for product in products}
        self.strategies, self.has_quotes = [], True
        self.profile = {"account": {}, "tradepicker": {"maxOpenPositions": 30}, "limits": {
            **dict.fromkeys(["positionMax", "orderQuantityMax", "orderNotionalMax", "grossNotionalMax", "dailyLossMax"], 10**9),
            "leverageMax": 5, "drawdownMax": 0.9}}


class EpisodeBroker(MockBroker):
    move = Exchange.move

    def announce(self, kind, **terms):
        """Schedules a split or dividend for the next bar, and returns its time."""
        fact = {"kind": kind, "product": PRODUCT, "effective_at": (self.clock.now() // MINUTE + 1) * MINUTE, **terms}
        self.plan.facts.append(fact)
        self._facts_due.append(fact)
        return fact["effective_at"]

    def close_market(self, closes):
        """Closes the market for a while, and returns the time at which it reopens."""
        opens = closes + SHORTEST_CLOSURE
        with self.lock:
            bars = [bar for bar in self.markets[PRODUCT].bars if not closes <= bar.time < opens]
            self.markets[PRODUCT] = Market(bars, MINUTE, self.plan.end)
        return opens

    @contextmanager
    def ruled(self, **changes):
        """Temporarily changes the broker's rules."""
        usual, self.rules = self.rules, replace(self.rules, **changes)
        yield
        self.rules = usual


def require(actual, expected, subject):
    if actual != expected:
        raise RehearsalError(f"{subject}: expected {expected}, but found {actual}")


class Episodes:
    def __init__(self, stack, random):
        self.stack, self.broker, self.random = stack, stack.broker, random
        self.keys, self.price, self.side, self.seen = itertools.count(), Decimal(100), 1, None
        self.forgotten = []  # filled orders that are missing from a restored journal
        stack.start()
        self.submit("SetInstructions", by="ada", stops=[{"source": name, "multiple": "1"} for name in ("desk", "contra")])
        for name, source in {**dict.fromkeys(OWNERS, "desk"), "dee": "contra", "eve": "holder"}.items():
            capital = str(random.randint(9000, 60000) if source == "desk" else 12000)
            self.submit("DepositFunds", investor=name, amount=capital)
            self.subscribe(name, name, source, PRODUCT, capital)
        self.next_bar()
        self.until("the start", lambda: True)

    def submit(self, message, **fields):
        command = {"message": message, "key": f"k-{next(self.keys)}", **fields}
        submit_with_money(self.stack, command)
        return command

    def subscribe(self, name, investor, source, product, capital):
        self.submit("AddSubscription", subscription=name, investor=investor, source=source, product=product, capital=capital,
                    terms={"risk_fraction": "1", "leverage_max": "0.9", "stop_required": False, "active": True})

    def signal(self, source, direction, ratio="0.05"):
        return self.submit("SendSignal", source=source, product=PRODUCT, direction=direction, stop_loss_ratio=ratio)

    def wait(self, duration, with_bars=True):
        self.stack.settle()
        self.broker.advance_to(self.broker.clock.now() + duration)
        for product in self.broker.markets if with_bars else []:
            self.broker.publish(product)
        self.stack.settle()

    def within(self, limit, goal, is_reached, step=2 * SECOND, with_bars=True):
        """Lets time pass until the goal holds at the broker, whatever the status shows."""
        end = self.broker.clock.now() + limit
        while not is_reached():
            if self.broker.clock.now() > end:
                raise RehearsalError(f"waited {limit // SECOND} s in vain for {goal}")
            self.wait(step, with_bars)

    def is_flat(self):
        return not self.broker.positions[PRODUCT]

    def next_bar(self):
        self.wait(MINUTE - self.broker.clock.now() % MINUTE + SECOND)

    def until(self, goal, is_reached):
        """Lets time pass until the goal holds, the status has no problem, and the books and the stops equal the broker's."""
        for tick in TICKS[:-6]:
            self.wait(tick)
            self.seen = Observation(self.stack, self.seen)
            with self.broker.lock:
                faults = [row.text
                          for row in (*check_holdings(self.seen, self.stack), *check_resting_stops(self.seen, self.broker))]
                faults += [row["text"] for row in self.seen.problems]
                if not faults and not self.broker.working_orders() and is_reached():
                    return
        raise RehearsalError(f"waited in vain for {goal}: {faults}, positions {self.seen.positions}, stops {self.seen.stops}")

    def held(self):
        return {name: self.seen.positions[name] for name in OWNERS}

    def await_stop(self, condition=lambda: True):
        """Waits for one resting stop at the level, sized to the smaller of the owners' position and the account's."""
        def rests():
            size = min(sum(self.held().values()), self.broker.positions[PRODUCT], key=abs)
            level = self.price * (1 - self.side * Decimal("0.05"))
            return [(stop.quantity, abs(stop.stop - level) <= Decimal("0.01"), stop.cancel_is_pending)
                    for stop in self.broker.resting_stops()] == [(-size, True, False)]
        self.until("the stop to rest", lambda: all(self.held().values()) and rests() and condition())

    def send_entry(self, side=0):
        self.side = side or self.random.choice([1, 1, -1])
        self.entry = self.signal("desk", self.side)

    def enter(self, side=0):
        self.send_entry(side)
        self.await_stop()

    def move_beyond_level(self):
        """Moves the price through the stop. If the broker made it a stop-limit order, the price stays within the limit."""
        percent = self.random.randint(6, 7 if self.side < 0 and self.broker.rules.converts_buy_stops else 15)
        self.broker.move(round(self.price * (1 - self.side * Decimal(percent) / 100), 2), PRODUCT)

    def crash(self, off=None, meanwhile=lambda: None):
        """Crashes the price through the stop, usually while every process is down."""
        before, fills = self.held(), len(self.broker.fills)
        if off or (off is None and self.random.random() < 0.6):
            self.stack.kill()
        self.move_beyond_level()
        self.wait(SECOND)
        require(len(self.broker.fills) > fills, True, "a fill of the stop at the broker")
        meanwhile()
        if not self.stack.node.running:
            self.wait(self.random.choice([3 * SECOND, 20 * MINUTE]))
            self.stack.start()
        self.await_exit(before, fills)

    def await_exit(self, before, fills):
        self.until("the exit", lambda: not any(self.held().values()))
        self.broker.move(self.price, PRODUCT)
        self.next_bar()
        self.stack.submit(self.entry)  # the provider's retry reopens nothing
        self.until("the account to stay flat", lambda: not any(self.held().values()))
        require(sum(abs(fill.quantity) for fill in self.broker.fills[fills:]), abs(sum(before.values())), "the traded quantity")

    def leave(self, name, source):
        self.signal(source, 0)
        self.until(f"the exit of {name}", lambda: not self.seen.positions[name])

    def state(self, name):
        return self.stack.request("state", shard="rehearsal", entity=f"subscription/{name}")["state"]

    def all_off(self):
        self.enter()
        held, before = self.held(), {name: self.state(name) for name in OWNERS}
        self.crash(off=True)
        for name in OWNERS:
            after = self.state(name)
            proceeds = sum(Decimal(after[key]) - Decimal(before[name][key]) for key in ("cash", "buffer", "fees"))
            require(proceeds, held[name] * self.broker.fills[-1].price, f"the proceeds of {name}")

    def trigger_during_cancel(self):
        self.enter()
        before, fills = self.held(), len(self.broker.fills)
        self.broker.before_stop_cancel = self.move_beyond_level
        if self.random.random() < 0.5:
            self.signal("desk", 0)
        else:
            self.submit("FlattenPositions", by="ada", reason="drill", scope={"kind": "investor", "name": "bob"})
        self.await_exit(before, fills)
        require(bool(self.broker.fills[fills].order.stop), True, "the stop to fill first")

    def partial_fill(self):
        self.enter()
        self.broker.stop_remainder = self.random.choice(["canceled", "open"])
        self.crash()

    def opposite_sources(self):
        self.enter()
        self.signal("contra", -self.side, "0.3")
        self.await_stop(lambda: self.seen.positions["dee"])
        self.crash()
        self.until("the other stop",
                   lambda: [-stop.quantity for stop in self.broker.resting_stops()] == [self.seen.positions["dee"]])
        self.leave("dee", "contra")

    def withdrawal(self):
        self.enter()
        held = self.held()["ann"]
        amount = round(abs(held) * self.price / 3)
        self.submit("WithdrawFunds", investor="ann", amount=plain(Decimal(amount)), immediate=True)
        self.await_stop(lambda: abs(self.held()["ann"]) < abs(held))
        self.until("the payout", lambda: any(Decimal(row["withdrawals"]) == amount
                                             for row in json.loads(self.stack.operate("statement"))["investors"]))
        self.stack.pay("ann", -amount)
        self.crash()

    def split(self):
        self.enter()
        held, ratio, off = self.held(), self.random.choice([2, 4]), self.random.random() < 0.5
        if off:
            self.stack.kill()
        self.price /= ratio
        with self.broker.lock:
            self.broker.clock.jump_to(self.broker.announce("split", new_shares=ratio, old_shares=1) + SECOND)
            self.broker.move(self.price, PRODUCT)
            self.broker.advance_to(self.broker.clock.now())
        self.next_bar()
        if off:
            self.stack.start()
        self.await_stop(lambda: self.held() == {name: quantity * ratio for name, quantity in held.items()})
        self.crash()

    def dividend_after_fill(self):
        def pay():
            self.wait(5 * SECOND)
            self.broker.announce("dividend", per_unit="0.25")
            self.next_bar()
        self.signal("holder", 1)
        self.until("the entry of eve", lambda: self.seen.positions["eve"])
        self.enter(1)
        self.crash(off=True, meanwhile=pay)
        self.until("the dividend", lambda: Decimal(self.state("eve")["income"]) == self.seen.positions["eve"] / 4)
        require([Decimal(self.state(name)["income"]) for name in OWNERS], [0] * 3, "the dividends of the stopped owners")
        self.leave("eve", "holder")

    def expire_stop(self):
        off = self.random.random() < 0.5
        if off:
            self.stack.kill()
        self.broker.end(self.broker.resting_stops()[0], "expired")
        if off:
            self.stack.start()

    def expiry(self):
        self.enter()
        self.expire_stop()
        self.await_stop()
        self.crash()

    def move_to_another_machine(self):
        """A new leader has the journal, and none of the old broker process's records."""
        self.stack.kill()
        shutil.rmtree(self.stack.broker_directory)
        self.stack.configure()

    def failover(self):
        self.enter()
        moment = self.random.choice(["resting", "filled", "request", "response"])
        if moment == "filled":
            return self.crash(off=True, meanwhile=self.move_to_another_machine)
        if moment != "resting":  # fail over while the stop is being renewed
            self.broker.hold_next_order = moment
            self.broker.end(self.broker.resting_stops()[0], "expired")
            for tick in itertools.takewhile(lambda _: not self.broker.holds_order, TICKS):
                self.wait(tick)
        self.move_to_another_machine()
        self.broker.release_order(lost=self.random.random() < 0.5)
        self.stack.start()
        self.await_stop()
        self.crash()

    def lost_broker_directory(self) -> None:
        """The node keeps running. Its new broker process finds a stop, or a fill, of which it has no record."""
        self.enter()
        before, fills, has_filled = self.held(), len(self.broker.fills), self.random.random() < 0.5
        self.stack.stop_broker_process()
        shutil.rmtree(self.stack.broker_directory)
        if has_filled:
            self.move_beyond_level()
        self.wait(2 * MINUTE)
        self.stack.start()
        if has_filled:
            return self.await_exit(before, fills)
        self.await_stop()
        return self.crash()

    def switch_laptop(self, off: str, on: str = "") -> None:
        """Puts the running machine's directories away as `off`, and takes out those of `on`."""
        self.stack.kill()
        for directory in (self.stack.node_directory, self.stack.broker_directory):
            directory.rename(directory.with_suffix("." + off))
            if on:
                directory.with_suffix("." + on).rename(directory)
            else:
                directory.mkdir()
        self.seen.journal_end = None

    def replaced_laptop(self) -> None:
        """The restored node has replaced the stop when the old one returns. The operator then keeps either of them."""
        def stay_silent() -> None:
            for tick in TICKS[:16]:
                self.wait(tick)
            for _ in range(3):
                self.next_bar()
            require((len(self.broker.orders), self.broker.resting_stops()), (orders, stops), "the orders at the broker")
            require([row["code"] for row in Observation(self.stack, None).problems], ["SECOND_COPY"], "the problems")
        self.enter()
        self.back_up()
        alerts = self.critical_alerts()
        self.switch_laptop(off="old")
        self.restore()
        self.stack.start()
        self.await_stop()
        self.broker.end(self.broker.resting_stops()[0], self.random.choice(["canceled", "expired"]))
        self.await_stop()
        self.switch_laptop(off="new", on="old")
        orders, stops, keeps_old = len(self.broker.orders), self.broker.resting_stops(), self.random.random() < 0.5
        self.stack.start()
        stay_silent()
        require([(rule, count) for rule, subject, count in self.critical_alerts() if (rule, subject, count) not in alerts],
                [("SECOND_COPY", 1)], "the new critical alerts")
        if keeps_old:
            self.stack.operate("broker", "confirm", "--by", "ada", "--reason", "the other copy is stopped")
        else:
            self.signal("desk", 0)
            stay_silent()
            self.switch_laptop(off="old", on="new")
            self.stack.start()
        self.await_stop()
        self.crash()

    def assign_unknown_fill(self):
        """The operator assigns the listed fills, which are those of a stop or an exit."""
        self.stack.start()
        for tick in TICKS[:18]:
            self.wait(tick)
        steps = self.stack.run_as_printed(["tally", "drift", "list", "--data", "node"]).stdout
        for number in re.findall(r"Fill (\d+):", steps):
            self.stack.operate("drift", "resolve", number, "--pro-rata", "--reason", "restore")
            self.wait(2 * SECOND)
        self.stack.operate("reconcile")

    def restore(self):
        self.wait(5 * SECOND)
        self.move_to_another_machine()
        shutil.rmtree(self.stack.node_directory)
        self.stack.operate("restore", "--from", "backup")
        (self.stack.node_directory / "shifted-clock").touch()
        self.seen.journal_end = None

    def back_up(self):
        """Takes a backup, and returns the broker's orders up to that time."""
        shutil.rmtree(self.stack.directory / "backup", ignore_errors=True)
        self.stack.operate("backup", "--to", "backup")
        return list(self.broker.orders)

    def restore_and_assign(self, known):
        """The fills of later orders must become a break. The final checks require that exactly those were assigned."""
        self.restore()
        forgotten = [order for order in self.broker.orders[len(known):] if order.filled]
        if forgotten:
            self.forgotten += forgotten
            self.assign_unknown_fill()

    def restored_backup(self):
        """Since the backup, the stop has filled, or been replaced by one that the restored journal does not know, or both."""
        self.enter()
        known = self.back_up()
        if self.random.random() < 0.3:
            return self.crash(meanwhile=lambda: self.restore_and_assign(known))
        self.expire_stop()
        self.await_stop()
        if self.random.random() < 0.5:
            return self.crash(meanwhile=lambda: self.restore_and_assign(known))
        self.restore()
        self.stack.start()
        self.await_stop()
        self.crash()

    def restored_after_partial_fill(self):
        """The node has sold the stop's remainder with an order that the backup lacks. It must not be sold again."""
        def restore_when_flat():
            self.within(MINUTE, "the sale of the remainder", self.is_flat)
            self.restore_and_assign(known)
        self.enter()
        known = self.back_up()
        self.broker.stop_remainder = self.random.choice(["canceled", "open"])
        self.crash(off=False, meanwhile=restore_when_flat)

    def exit_within(self, limit):
        before, fills = self.held(), len(self.broker.fills)
        self.signal("desk", 0)
        self.within(limit, "the exit", self.is_flat)
        self.await_exit(before, fills)

    def critical_alerts(self):
        return [(row["rule"], row["subject"], row["count"]) for row in json.loads(self.stack.operate("alert", "list", "--all"))
                if row["severity"] == "critical"]

    def slow_cancel(self):
        """The broker cancels slowly. The final checks fail if the cancel is repeated meanwhile."""
        self.enter()
        alerts = self.critical_alerts()
        with self.broker.ruled(cancel_time=SLOW_CANCEL):
            self.exit_within(SLOW_CANCEL + REACTION_TIME)
        require(self.critical_alerts(), alerts, "the critical alerts")

    def lost_cancel(self):
        self.enter()
        self.broker.loses_next_cancel = self.random.choice(["accepted", "unanswered"])
        self.exit_within(SLOW_CANCEL + REACTION_TIME)

    def rate_limit(self):
        """Another client has used all but the last few requests of this minute."""
        self.enter()
        self.next_bar()
        with self.broker.lock, suppress(BrokerError):
            self.broker.spend_requests(0)
            unused = self.broker.rules.requests_per_minute - self.broker.requests_in_minute
            self.broker.spend_requests(unused - self.random.randint(0, 3))
        self.exit_within(MINUTE + SLOW_CANCEL + REACTION_TIME)

    def many_stops(self):
        """The account is flattened at the start of a minute, whose 200 requests must suffice for the slow cancels and exits."""
        with self.broker.ruled(requests_per_minute=0):
            self.submit("DepositFunds", investor="fay", amount=str(2000 * len(BASKET)))
            for product in BASKET:
                self.subscribe(f"fay-{product}", "fay", "desk", product, "2000")
                self.submit("SendSignal", source="desk", product=product, direction=1, stop_loss_ratio="0.05")
                self.wait(SECOND // 4)  # within the limit of orders for each second
            self.until("the stops to rest", lambda: len(self.broker.resting_stops()) == len(BASKET))
            self.next_bar()
        with self.broker.ruled(requests_per_minute=200, cancel_time=SLOW_CANCEL):
            self.submit("FlattenPositions", by="ada", reason="drill", scope={"kind": "investor", "name": "fay"})
            self.within(SLOW_CANCEL + REACTION_TIME, "the exits", lambda: not any(self.broker.positions.values()))
        self.until("the books to be flat", lambda: not any(self.seen.positions.values()))

    def day_only(self):
        """The stock becomes hard to borrow. The exit needs a day order, and a renewed stop is refused and therefore watched."""
        self.enter()
        with self.broker.ruled(day_only=frozenset({PRODUCT})):
            if self.random.random() < 0.3:
                return self.exit_within(SLOW_CANCEL + REACTION_TIME)
            before, fills, alerts = self.held(), len(self.broker.fills), self.critical_alerts()
            self.expire_stop()
            self.until("the stop to be watched", lambda: all("takes no stop" in row["note"] for row in self.seen.stops))
            require(self.critical_alerts(), alerts, "the critical alerts")
            self.move_beyond_level()
            self.next_bar()
            self.await_exit(before, fills)

    @contextmanager
    def distant_stop(self):
        """Opens a position whose first or renewed stop is outside the broker's band. No restart may send that stop again."""
        alerts, has_rested = self.critical_alerts(), self.random.random() < 0.4
        rejections = self.broker.distant_stops
        if has_rested:
            self.enter()
        with self.broker.ruled(stop_band=Decimal("0.03")):
            if has_rested:
                self.expire_stop()
            else:
                self.send_entry()
            self.until("the stop to be watched", lambda: all(self.held().values()) and self.seen.stops
                       and all("too far from the price" in row["note"] for row in self.seen.stops))
            if outage := self.random.choice([None, self.stack.kill, self.move_to_another_machine]):
                outage()
                self.stack.start()
            self.next_bar()
            self.until("the account to be idle", lambda: True)
            require(self.broker.distant_stops - rejections, 1, "the number of rejected stops")
            require(self.critical_alerts(), alerts, "the critical alerts")
            yield

    def distant_stop_crossed(self):
        """The price gaps through a stop that could not rest, perhaps while nothing runs. The node exits at market, once."""
        with self.distant_stop():
            before, fills, orders = self.held(), len(self.broker.fills), len(self.broker.orders)
            if self.random.random() < 0.4:
                self.stack.kill()
            self.move_beyond_level()
            self.next_bar()
            if not self.stack.node.running:
                self.stack.start()
            self.within(REACTION_TIME, "the exit at market", self.is_flat)
            self.await_exit(before, fills)
            require([order.stop for order in self.broker.orders[orders:] if order.stop], [], "the stops after the crossing")

    def distant_stop_rests(self):
        """The price approaches the level, or the band ends. The stop then protects the position while nothing runs."""
        with self.distant_stop():
            if self.random.random() < 0.6:
                self.broker.move(round(self.price * (1 - self.side * Decimal("0.03")), 2), PRODUCT)
                self.next_bar()
                self.within(REACTION_TIME, "the stop to rest after the move", self.broker.resting_stops)
        self.within(DEFERRAL, "the stop to rest after its pause", self.broker.resting_stops, MINUTE)
        self.await_stop()
        self.crash(off=True)

    def gap_through_converted_stop(self):
        """The price passes the limit. No bar arrives, as during a day of daily bars, so only a quote shows it."""
        with self.broker.ruled(converts_buy_stops=True):
            self.enter(-1)
        before, fills = self.held(), len(self.broker.fills)
        self.broker.move(round(self.price * Decimal("1.1"), 2), PRODUCT)
        self.within(4 * MINUTE, "the exit at market", self.is_flat, 6 * SECOND, with_bars=False)
        self.await_exit(before, fills)
        require([fill.order.stop for fill in self.broker.fills[fills:] if fill.order.stop], [], "the fills of the stop")

    def queued_exit(self):
        """The exit comes after the close, and nothing runs at the open. If it is refused at first, the stop rests again."""
        def is_queued():
            return bool(self.broker.working_orders()) and not self.broker.resting_stops()
        self.enter()
        before, fills, [stop] = self.held(), len(self.broker.fills), self.broker.resting_stops()
        opens = self.broker.close_market((self.broker.clock.now() // MINUTE + 3) * MINUTE)
        for _ in range(4):
            self.next_bar()
        self.broker.refuses_market_orders = self.random.random() < 0.4
        self.signal("desk", 0)
        if self.broker.refuses_market_orders:
            self.within(2 * MINUTE, "the stop to be restored", lambda: self.broker.resting_stops() not in ([], [stop]))
            self.broker.refuses_market_orders = False
        else:
            self.within(SLOW_CANCEL + REACTION_TIME, "the exit to be queued", is_queued)
            self.stack.kill()
        self.wait(opens + SECOND - self.broker.clock.now())
        if not self.stack.node.running:
            self.within(5 * SECOND, "the queued exit to fill", self.is_flat)
            self.stack.start()
        self.await_exit(before, fills)


def run_episodes(seed, names=None):
    """Returns whether the seed passed, and its report. Any six consecutive seeds include every episode."""
    if not names:
        names = [ROTATION[(seed * EPISODES_PER_SEED + i) % len(ROTATION)] for i in range(EPISODES_PER_SEED)]
        names += [EXTRAS[seed % 6]] if seed % 6 in EXTRAS else []
    accounts = [([name for name in names if name != "many_stops"], [PRODUCT]),
                ([name for name in names if name == "many_stops"], [PRODUCT, *BASKET])]
    failure = next(filter(None, (play(seed, *account) for account in accounts if account[0])), "")
    return not failure, failure or f"seed {seed}: passed ({', '.join(names)})"


def play(seed, names, products):
    """Plays the episodes in one account. Returns the report of a failure, or nothing."""
    random, programs = Random(seed), TALLY.resolve().parent
    rules = BrokerRules(late_orders=random.choice(["deadline", "unique_id"]), stop_blocks_opposite=random.random() < 0.5,
                        adjusts_stops=random.random() < 0.5, refuses_reversals=random.random() < 0.5)
    rules = replace(with_drawn_cancels(rules, random), converts_buy_stops=random.random() < 0.5)
    adapter = MockAdapter(rules.with_noise(seed) if random.random() < 0.5 else rules,
                          FEATURES - {"events"} if random.random() < 0.3 else FEATURES)
    directory, plan, name = Path(tempfile.mkdtemp(prefix=f"tally-stops-{seed}-")), EpisodePlan(products), "the start"
    broker = EpisodeBroker(plan, ShiftedClock(directory / "clock", plan.start + 10 * SECOND), adapter.rules)
    try:
        with ExitStack() as cleanup:
            cleanup.callback(broker.release_order, lost=True)
            stack = Stack(programs, directory, broker, adapter, cleanup)
            episodes = Episodes(stack, random)
            for name in names:
                getattr(episodes, name)()
                require(broker.open_orders(), [], "the open orders")
            episodes.submit("RequestReconciliation", cause="operator")
            episodes.until("the last reconciliation", lambda: True)
            live = AccountRecord(programs, stack.node_directory, stack.environment)
        for order in episodes.forgotten:  # like a trade by hand, it is assigned instead of allocated
            order.client_id = ""
        require(list(check_final_books(Ledger(live, stack))), [], "the violations")
    except RehearsalError as error:
        return (f"seed {seed}: FAILED in {name}: {error}\n  Journals and logs: {directory}, {adapter}\n"
                f"  To repeat: tests/system/python/rehearse.py --seed {seed} --stops {' '.join(names)}")
    shutil.rmtree(directory)
