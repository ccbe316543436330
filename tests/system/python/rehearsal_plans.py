"""Five investors on one plan, on the whole stack and real prices. Each day is compared with plan_calculation.py.

Three providers signal a long, a short and a rotation. Investors top up, save 100 at a time, withdraw and leave. The run ends
with a rebalance, which moves the long position into a held part.
"""

from __future__ import annotations

import csv
import gzip
import json
import shlex
import shutil
import tempfile
from collections import Counter
from contextlib import ExitStack
from decimal import Decimal
from pathlib import Path
from random import Random
from typing import NamedTuple

from plan_allocation import MINIMUM_ORDER, cents
from plan_calculation import COMMISSION, RATES, ROTATION, ROTATION_WEIGHT, SINGLES, SLOTS, Books, Prices
from rehearsal_accounts import DAILY_BARS
from rehearsal_stops import EpisodePlan, require
from support import TALLY
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import BrokerRules, MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, MINUTE, ShiftedClock, from_iso, to_iso
from tallystick.rehearsal.final_books import check_final_books
from tallystick.rehearsal.invariants import Observation, check_resting_stops
from tallystick.rehearsal.ledger import Ledger
from tallystick.rehearsal.plan import Bar, RehearsalError, SizeLimits
from tallystick.rehearsal.record import AccountRecord
from tallystick.rehearsal.run import TICKS
from tallystick.rehearsal.stack import ACCOUNT, Stack

SOURCES = {"SPY": "long", "IBM": "short", **dict.fromkeys(ROTATION, "rotation")}
INVESTORS = ["ann", "bob", "cy", "dee", "eve"]
RETIREE, SAVERS = "ann", ["dee", "eve"]
LEAVERS = {"cy": 0.7, "eve": 0.9}  # after this share of the days
STOP_RATIO = Decimal("0.06")
MOMENTUM_DAYS = 20
WAKE, NOON, EVENING = 15 * HOUR, 17 * HOUR, 21 * HOUR + 30 * MINUTE
CRASHES = ["request", "response", "timer"]  # while an order or its response is on its way, or between two steps


class Span(NamedTuple):
    first: str
    end: str
    cycle: int  # trading days between two top-ups of an investor, and between two rounds of signals


SPANS = {"weeks": Span("2018-10-22", "2018-11-08", 5), "year": Span("2017-12-28", "2019-01-05", 21)}


class RealPrices(EpisodePlan):
    def __init__(self, span: Span) -> None:
        super().__init__(SOURCES)
        self.bar_length, self.timeframe = DAY, "1d"
        self.start, self.end = from_iso(span.first), from_iso(span.end)
        # With a spread, a payout's fee would depend on whether a fill or a quote is the newest price.
        self.backtest["venue"].update(per_unit=COMMISSION, per_order_min=0, half_spread_ticks=0)
        for product in SOURCES:
            with gzip.open(DAILY_BARS / f"equity/{product}.csv.gz", "rt") as file:
                self.bars[product] = [Bar(from_iso(date), *(round(Decimal(number), 2) for number in numbers))
                                      for date, *numbers in list(csv.reader(file))[1:]
                                      if self.start - 2 * MOMENTUM_DAYS * DAY <= from_iso(date) < self.end]
        self.steps = [bar.time for bar in self.bars["SPY"] if bar.time >= self.start]


class PlanRun:
    def __init__(self, stack: Stack, span: Span, random: Random, has_crashes: bool) -> None:
        self.stack, self.broker, self.span, self.random, self.has_crashes = stack, stack.broker, span, random, has_crashes
        self.books: dict[str, Books] = {}
        self.arrivals: dict[str, int] = {}
        self.directions: dict[str, int] = {}  # only for positions that no stop has closed
        self.levels: Prices = {}
        self.chosen: list[str] = []
        self.held = ""  # the product whose part has no source, and so no stop
        self.opens: Prices = {}
        self.closes: Prices = {}
        self.crash, self.crash_after_ticks = "", 0
        self.counts: Counter[str] = Counter()

    def type(self, line: str) -> None:
        """Runs a `tally` command as the manager."""
        self.stack.operate(*shlex.split(line), "--by", "ada")

    def open_account(self) -> None:
        self.stack.start()
        self.await_rest()
        for product in SOURCES:
            self.signal(product, 0)
        parts = [{"source": SOURCES[product], "product": product, "weight": str(weight)} for product, weight in SINGLES.items()]
        group = {"source": "rotation", "products": ROTATION, "slots": SLOTS, "weight": str(ROTATION_WEIGHT)}
        (self.stack.directory / "plan.json").write_text(
            json.dumps({"parts": [{**part, "risk": 1, "leverage": 1} for part in [*parts, group]]}))
        self.type("plan create main --file plan.json")
        self.type("fee set --to manager " + " ".join(f"--{name} {rate}" for name, rate in RATES.items()))
        for source in dict.fromkeys(SOURCES.values()):
            self.type(f"protection stop {source} --multiple 1")

    def play(self) -> None:
        self.open_account()
        days = self.broker.plan.steps
        for number, day in enumerate(days):
            bars = {product: market.bars_between(day, day + DAY)[0] for product, market in self.broker.markets.items()}
            self.opens = {product: bar.open for product, bar in bars.items()}
            if number:
                self.pass_night(days[number - 1], day)
            if number % self.span.cycle == 3:
                self.send_signals(day)
            if number % self.span.cycle == 4:
                self.withdraw(RETIREE)
            for investor, share in LEAVERS.items():
                if number == int(len(days) * share):
                    self.close(investor)
            self.compare()
            if day == days[-1]:
                return self.rebalance()
            self.pass_session(bars)
            for i, investor in enumerate(INVESTORS):
                deposits = number == 0 if investor == RETIREE else number + 3 < int(len(days) * LEAVERS.get(investor, 1)) - 1
                if deposits and number % self.span.cycle == i * self.span.cycle // len(INVESTORS):
                    self.deposit(investor, day, days[number + self.random.randint(1, 3)])

    def pass_night(self, yesterday: int, day: int) -> None:
        """The laptop sleeps on weekdays, and is off at weekends."""
        self.stack.settle()
        is_off = day - yesterday > DAY
        programs = [] if is_off else [self.stack.node, self.stack.broker_process]
        if is_off:
            self.stack.kill()
        for program in programs:
            program.freeze(True)
        self.broker.failure = "outage"
        self.broker.advance_to(self.broker.markets["SPY"].hours_of(day).opens)
        for product in SOURCES:
            self.broker.publish(product)
        self.broker.advance_to(day + WAKE)
        for midnight in range(yesterday + DAY, day + 1, DAY):
            for books in self.books.values():
                books.end_day(self.closes, ends_period=to_iso(midnight)[8:10] == "01")
        self.stop_out(self.opens, self.opens)
        self.broker.failure = ""
        for program in programs:
            program.freeze(False)
        if is_off:
            self.stack.start()
        self.await_rest()

    def invest_arrivals(self) -> None:
        for investor in [name for name, arrival in self.arrivals.items() if arrival < self.broker.clock.now()]:
            del self.arrivals[investor]
            self.books[investor].invest_deposit(self.directions, self.opens)
            self.arm_crash()

    def pass_session(self, bars: dict[str, Bar]) -> None:
        if (arrival := bars["SPY"].time + NOON) in self.arrivals.values():
            self.broker.advance_to(arrival + MINUTE)
            self.invest_arrivals()
            self.await_rest()
        worst = {product: bar.high if SOURCES[product] == "short" else bar.low for product, bar in bars.items()}
        self.broker.advance_to(self.broker.markets["SPY"].time_of_extremes(bars["SPY"]))
        self.stop_out(worst, self.levels)
        self.await_rest()
        self.closes = {product: bar.close for product, bar in bars.items()}

    def stop_out(self, prices: Prices, fills: Prices) -> None:
        for product, direction in list(self.directions.items()):
            if (prices[product] - self.levels[product]) * direction <= 0:
                self.counts["stops"] += 1
                self.exit(product, fills[product])

    def exit(self, product: str, price: Decimal) -> None:
        if self.directions.pop(product, 0):
            for books in self.books.values():
                books.exit(product, price)

    def signal(self, product: str, direction: int) -> None:
        self.counts["signals"] += 1
        self.stack.submit({"message": "SendSignal", "key": f"signal-{self.counts['signals']}", "source": SOURCES[product],
                           "product": product, "direction": direction, "stop_loss_ratio": str(STOP_RATIO)})

    def send_signals(self, day: int) -> None:
        def momentum(product: str) -> Decimal:
            bars = self.broker.markets[product].bars_between(0, day)
            return bars[-1].close / bars[-MOMENTUM_DAYS].close
        before, self.chosen = self.chosen, sorted(ROTATION, key=momentum)[-SLOTS:]
        for product in sorted(set(before) - set(self.chosen)):
            self.counts["rotations"] += 1
            self.signal(product, 0)
            self.exit(product, self.opens[product])
        minimums = dict.fromkeys(self.directions, MINIMUM_ORDER)  # only a saver can still be flat in these
        for product, direction in {"SPY": 1, "IBM": -1, **dict.fromkeys(self.chosen, 1)}.items():
            self.signal(product, direction)
            if product not in self.directions:
                self.directions[product] = direction
                self.levels[product] = direction * cents(self.opens[product] * (direction - STOP_RATIO))
        for books in self.books.values():
            books.enter(self.directions, self.opens, minimums)
        self.await_rest()

    def deposit(self, investor: str, day: int, arrival_day: int) -> None:
        """Records a deposit in the evening. The money reaches the broker on `arrival_day`.

        It arrives at noon, because its division depends on prices, and those known when the laptop wakes are unpredictable.
        """
        self.broker.advance_to(day + EVENING)
        self.await_rest()
        is_new = investor not in self.books
        amount = Decimal(self.random.randint(20_000, 90_000) if is_new else self.random.randint(1_000, 30_000))
        if investor in SAVERS:  # equal amounts that are pending together would need a confirmation
            amount, arrival_day = Decimal(100), min(step for step in self.broker.plan.steps if step > day)
        self.counts["deposits"] += 1
        line = f"investor {'add' if is_new else 'deposit'} {investor} {amount} --key deposit-{self.counts['deposits']}"
        self.type(line)
        if self.has_crashes and self.random.random() < 0.3:
            self.restart()
            self.type(line)
        self.arrivals[investor] = arrival_day + NOON
        self.stack.pay(investor, amount, self.arrivals[investor] - self.broker.clock.now())
        self.books.setdefault(investor, Books()).record_deposit(amount)
        self.await_rest()

    def withdraw(self, investor: str) -> None:
        """The cash covers the smaller amounts, so their sales follow the payment."""
        books = self.books[investor]
        amount = cents(books.equity(self.opens) * [5, 15, 1][self.counts["withdrawals"] % 3] / 100)
        self.counts["withdrawals"] += 1
        books.withdraw(amount, self.directions, self.opens)
        payouts = self.pay(investor, f"investor withdraw {investor} {amount} --immediate")
        require(sum(payouts), amount, f"the payouts to {investor}")

    def close(self, investor: str) -> None:
        books = self.books[investor]
        books.close_positions(self.opens)
        self.stack.departed.add(investor)
        payouts = self.pay(investor, f"investor close {investor} --yes --wait 0")
        require(sum(payouts), books.leave(max(payouts), self.opens), f"the payouts to the leaver {investor}")

    def pay(self, investor: str, line: str) -> list[Decimal]:
        """Runs a command that may return before its payout. Sends the amounts that the account then lists, and returns them."""
        self.stack.run_as_printed(["tally", *shlex.split(line), "--by", "ada", "--data", "node"])
        self.await_rest("MONEY_TO_SEND", "RESERVE_HELD")
        for task in Observation(self.stack, None).tasks:
            if "release-reserve" in task["remedy"]:  # this broker charges no borrow fee
                self.type(f"investor release-reserve {task['subject']}")
                self.await_rest("MONEY_TO_SEND")
        payouts = [row for row in json.loads(self.stack.operate("transfer", "list")) if row["kind"] == "withdrawal"]
        amounts = [Decimal(row["amount"]) for row in payouts]
        self.stack.pay(investor, -sum(amounts))
        self.type("transfer confirm " + " ".join(str(row["number"]) for row in payouts))
        self.await_rest()
        return amounts

    def hold(self, product: str) -> None:
        file = self.stack.directory / "plan.json"
        file.write_text(file.read_text().replace(f'"source": "{SOURCES[product]}", ', ""))
        self.type("plan change main --file plan.json")
        self.held = product

    def rebalance(self) -> None:
        if "SPY" in self.directions:
            self.hold("SPY")
        for books in filter(lambda books: books.is_invested, self.books.values()):
            books.rebalance(self.directions, self.opens)
        self.arm_crash()
        fills = len(self.broker.fills)
        for _ in range(2):  # the second is a retry
            self.type("investor rebalance --plan main --yes --key rebalance")
            self.await_rest()
        self.compare()
        orders = Counter((fill.order.product, fill.quantity > 0) for fill in self.broker.fills[fills:])
        require(set(orders.values()), {1}, "the orders of the rebalance for each product and side")

    def arm_crash(self) -> None:
        if self.has_crashes and self.directions:
            self.crash, self.crash_after_ticks = CRASHES[self.counts["crashes"] % len(CRASHES)], self.random.randrange(3)
            self.broker.hold_next_order = "" if self.crash == "timer" else self.crash

    def is_crash_due(self) -> bool:
        """The timer starts when the deposit is divided, because a restart before that would change the prices for it."""
        if self.crash != "timer":
            return self.broker.holds_order
        waiting = self.stack.request("state", shard=ACCOUNT, entity=f"treasury/{ACCOUNT}")["state"]["plans"]["waiting"]
        self.crash_after_ticks -= len(waiting) == len(self.arrivals)
        return self.crash_after_ticks < 0

    def restart(self) -> None:
        self.stack.kill()
        self.broker.release_order(lost=True)
        self.stack.start()

    def await_rest(self, *expected_tasks: str) -> None:
        """Lets time pass until the broker holds the calculated positions and stops, and the status needs no operator action."""
        wanted = {product: sum(books.pockets[product].position for books in self.books.values()) for product in SOURCES}
        stops = {product: (-position, self.levels[product]) for product, position in wanted.items()
                 if position and product != self.held}
        self.stack.settle()
        for tick in TICKS:
            if self.is_crash_due():
                self.counts["crashes"] += 1
                self.crash = ""
                self.restart()
                return self.await_rest(*expected_tasks)
            journal_end = self.stack.journal_end()
            self.broker.advance_to(self.broker.clock.now() + tick)
            self.stack.settle()
            seen = Observation(self.stack, None)
            faults = [row["text"] for row in seen.problems + seen.tasks
                      if row["code"] not in ("PERIOD_TO_CLOSE", *expected_tasks)]
            faults += [row["reason"] for row in seen.mismatches.values()
                       if row["rule"] != "PROTECTIVE_STOP" and row["investor"] not in [*SAVERS, *LEAVERS]]
            with self.broker.lock:
                faults += [row.text for row in check_resting_stops(seen, self.broker)]
                resting = {order.product: (order.quantity, order.stop) for order in self.broker.open_orders()}
                if (self.broker.positions, resting) != (wanted, stops):
                    faults.append(f"the broker has {self.broker.positions} and {resting} instead of {wanted} and {stops}")
                is_busy = self.broker.is_busy or self.broker.holds_order
            if not faults and not is_busy and journal_end == seen.journal_end:
                self.crash = self.broker.hold_next_order = ""
                return
        raise RehearsalError(f"the account did not come to rest: {faults}")

    def compare(self) -> None:
        statement = {row["investor"]: row for row in json.loads(self.stack.operate("statement"))["investors"]}
        for name, books in self.books.items():
            held = {row["product"]: row for row in statement[name]["subscriptions"] if Decimal(row["position"])}
            require({product: int(row["position"]) for product, row in held.items()},
                    {product: pocket.position for product, pocket in books.pockets.items() if pocket.position},
                    f"the positions of {name}")
            costs = {row["key"]: -Decimal(row["amount"]) for row in statement[name]["income"]}
            for fee, charged in books.charged.items():
                require(costs.get(f"{fee}_fee", 0), charged + books.accrued(fee), f"the {fee} fees of {name}")
            require(Decimal(statement[name]["payable"]), sum(map(books.accrued, books.charged)), f"the unpaid fees of {name}")
            require(Decimal(statement[name]["fees"]), books.commissions, f"the commissions of {name}")
            require(Decimal(statement[name]["virtual_capital"]), books.equity(self.opens), f"the equity of {name}")


def run_plan(seed: int, span: str = "weeks", has_crashes: bool = False) -> tuple[bool, str]:
    """Returns whether the seed passed, and its report. The seed draws the amounts, the bank's delays and the crashes."""
    programs, plan = TALLY.resolve().parent, RealPrices(SPANS[span])
    directory = Path(tempfile.mkdtemp(prefix=f"tally-plans-{seed}-"))
    adapter = MockAdapter(BrokerRules(buying_power=Decimal(2), stop_blocks_opposite=seed % 2 == 1,
                                      sizes=dict.fromkeys(SOURCES, SizeLimits(min_notional=MINIMUM_ORDER))))
    broker = MockBroker(plan, ShiftedClock(directory / "clock", plan.start + WAKE), adapter.rules)
    try:
        with ExitStack() as cleanup:
            cleanup.callback(broker.release_order, lost=True)
            stack = Stack(programs, directory, broker, adapter, cleanup)
            run = PlanRun(stack, SPANS[span], Random(seed), has_crashes)
            run.play()
            live = AccountRecord(programs, stack.node_directory, stack.environment)
            require(stack.run_as_printed(["tally", "replay", "--verify", "--data", "node"]).returncode, 0, "the replay")
        require(list(check_final_books(Ledger(live, stack))), [], "the violations")
        require(sum(body["step"] == "deposit" for _, body in live.events("InvestmentDue")), run.counts["deposits"],
                "the investments")
        run.counts["payers above the hurdle"] = sum(books.charged["performance"] > 0 for books in run.books.values())
        run.counts["moves"] = len(list(live.events("LotsMoved")))
        cases = ["moves", "stops", "rotations", "payers above the hurdle"] + ["crashes"] * has_crashes
        require([case for case in cases if not run.counts[case]], [], "the cases that the run did not reach")
    except RehearsalError as error:
        return False, (f"seed {seed}: FAILED at {to_iso(broker.clock.now())}: {error}\n  Journals and logs: {directory}\n"
                       f"  To repeat: tests/system/python/rehearse.py --seed {seed} --plans {span}" + " --faults" * has_crashes)
    shutil.rmtree(directory)
    counts = ", ".join(f"{count} {name}" for name, count in run.counts.items())
    return True, f"seed {seed}: passed ({len(plan.steps)} days, {len(broker.fills)} fills, {counts})"
