"""Eight investors on two plans, on the whole stack and real prices. See docs/internals/rehearsal.md#plans.

plan_outcomes.py checks the result of each event. At the end, plan_fees.py checks each day's fees and equity against the ledger.
"""

from __future__ import annotations

import json
import shlex
import shutil
import tempfile
from collections import Counter, defaultdict
from contextlib import ExitStack
from decimal import ROUND_FLOOR, Decimal
from functools import partial
from itertools import islice
from pathlib import Path
from random import Random
from typing import Callable

from plan_fees import check_daily_books
from plan_market import (LONG, MINIMUM_ORDER, MOMENTUM_DAYS, PAIR, PLANS, RATES, ROTATION, SHORT, SOURCES, SPANS, PlanPart,
                         Prices, RealPrices, Span)
from plan_outcomes import (Change, Check, Portfolio, check_bystander, check_entries, check_inflow, check_leaver,
                           check_rebalance, check_sale, check_withdrawal)
from rehearsal_stops import require
from support import TALLY
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import CENT, BrokerRules, MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, MINUTE, ShiftedClock, to_iso
from tallystick.rehearsal.final_books import check_final_books
from tallystick.rehearsal.invariants import Observation, check_resting_stops
from tallystick.rehearsal.ledger import ZERO, Ledger, total
from tallystick.rehearsal.plan import Bar, Json, RehearsalError, SizeLimits
from tallystick.rehearsal.record import AccountRecord
from tallystick.rehearsal.run import TICKS
from tallystick.rehearsal.stack import ACCOUNT, Stack

# Each member's imported cash, and their shares of CORE. Fay's dividends buy several lots.
CLUB = {"fay": (9000, Decimal("2400.35")), "gus": (300, Decimal("29.9")), "hal": (800, Decimal("120.75"))}
FOLLOWERS = {**dict.fromkeys(["ann", "bob", "cy", "dee", "eve"], "main"), **dict.fromkeys(CLUB, "club")}
RETIREES, SAVERS = ["ann", "hal"], ["dee", "eve"]
PAYDAYS = {"bob": 0.2, "cy": 0.4, "hal": 0.4, **dict.fromkeys(SAVERS, 0.2)}  # after this share of each cycle
LEAVERS = {"cy": 0.7, "gus": 0.8, "eve": 0.9}  # after this share of the days
STOP_RATIO = Decimal("0.06")
NIGHT, WAKE, NOON, EVENING = 8 * HOUR, 15 * HOUR, 17 * HOUR, 21 * HOUR + 30 * MINUTE
CRASHES = ["request", "response", "timer"]  # while an order or its response is on its way, or between two steps
CASES = ["stops", "rotations", "moves", "reinvestments", "transfers of fractions", "conversions",
         "payers above the hurdle", "deposits during sleep",
         "equal deposits that arrived apart", "equal deposits that arrived together"]


def cents(amount: Decimal) -> Decimal:
    return amount.quantize(CENT, ROUND_FLOOR)


def part_file(part: PlanPart) -> Json:
    products = {"products": part.products, "slots": part.slots} if part.slots > 1 else {"product": part.products[0]}
    return {**products, "weight": str(part.weight), **({"source": part.source, "risk": 1, "leverage": 1} if part.source else {})}


class PlanRun:
    def __init__(self, stack: Stack, span: Span, random: Random, has_crashes: bool) -> None:
        self.stack, self.broker, self.span, self.random, self.has_crashes = stack, stack.broker, span, random, has_crashes
        self.arrivals: dict[str, tuple[int, Decimal]] = {}  # the deposits that are not posted yet
        self.directions: dict[str, int] = {}  # only for positions that no stop has closed
        self.levels: Prices = {}
        self.chosen: list[str] = []
        self.held = ""  # the product whose part has lost its source, and so its stop
        self.crash, self.crash_after_ticks = "", 0
        self.counts: Counter[str] = Counter()
        self.payments: defaultdict[str, list[tuple[int, Decimal]]] = defaultdict(list)
        self.mornings: defaultdict[str, list[tuple[int, Json]]] = defaultdict(list)
        self.rows: dict[str, Json] = {}  # the last statement
        self.portfolios: dict[str, Portfolio] = {}  # at the last check
        self.checked_on = self.broker.plan.start  # the day of the last check
        self.exits: set[str] = set()  # since the last check

    def type(self, line: str) -> None:
        """Runs a `tally` command as the manager."""
        self.stack.operate(*shlex.split(line), "--by", "ada")

    def set_plan(self, action: str, name: str, parts: list[PlanPart]) -> None:
        (self.stack.directory / "plan.json").write_text(json.dumps({"reinvest": True, "parts": list(map(part_file, parts))}))
        self.type(f"plan {action} {name} --file plan.json")

    def open_account(self) -> None:
        self.stack.start()
        self.await_rest()
        for product in SOURCES:
            self.signal(product, 0)
        for name, parts in PLANS.items():
            self.set_plan("create", name, parts)
        self.type("fee set --to manager " + " ".join(f"--{name} {rate}" for name, rate in RATES.items()))
        for source in dict.fromkeys(SOURCES.values()):
            self.type(f"protection stop {source} --multiple 1")
        self.import_club()

    def import_club(self) -> None:
        table = "investor,cash,product,quantity,cost,date\n"
        for member, (cash, shares) in CLUB.items():
            self.stack.pay(member, Decimal(cash))
            self.stack.deliver(member, "CORE", shares)
            self.payments[member].append((self.broker.clock.now(), cash + self.broker.value_of("CORE", shares)))
            table += f"{member},{cash},CORE,{shares},150,2013-02-01\n"
        (self.stack.directory / "opening.csv").write_text(table)
        self.type("investor import opening.csv --yes")
        for member in CLUB:
            self.type(f"investor plan {member} club")
        self.portfolios = self.read_portfolios()
        self.rebalance("club")

    def play(self) -> None:
        self.open_account()
        days = self.broker.plan.steps
        for number, day in enumerate(days):
            bars = {product: market.bars_between(day, day + DAY)[0] for product, market in self.broker.markets.items()}
            opens = {product: bar.open for product, bar in bars.items()}
            if number:
                self.pass_night(days[number - 1], day, opens)
            if number % self.span.cycle == 3:
                self.send_signals(day, opens)
            if number % self.span.cycle == 4:
                self.withdraw(RETIREES)
            for investor, share in LEAVERS.items():
                if number == int(len(days) * share):
                    self.close(investor)
            if day == days[-1]:
                return self.hold_long_position()
            self.pass_session(bars)
            self.pass_evening(days, number)

    def pass_night(self, yesterday: int, day: int, opens: Prices) -> None:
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
        for product in self.broker.markets:
            self.broker.publish(product)
        self.broker.advance_to(day + WAKE)
        self.stop_out(opens)
        self.broker.failure = ""
        for program in programs:
            program.freeze(False)
        if is_off:
            self.stack.start()
        self.counts["deposits during sleep"] += sum(time < day + WAKE for time, _ in self.arrivals.values())
        unpaid = {investor: self.portfolios[investor].unpaid_dividends() for investor in self.stack.departed}
        self.invest_arrivals()
        for investor in self.portfolios:
            self.mornings[investor].append((self.broker.clock.now(), self.rows[investor]))
        if any(task["code"] == "FEES_UNPAID" for task in Observation(self.stack, None).tasks):
            self.collect_fees()
        for investor in sorted(self.stack.departed):
            if self.portfolios[investor].unpaid_dividends() < unpaid[investor]:
                self.close(investor)

    def pass_session(self, bars: dict[str, Bar]) -> None:
        if any(time == bars["SPY"].time + NOON for time, _ in self.arrivals.values()):
            self.broker.advance_to(bars["SPY"].time + NOON + MINUTE)
            self.invest_arrivals()
        self.broker.advance_to(self.broker.markets["SPY"].time_of_extremes(bars["SPY"]))
        self.stop_out({product: bars[product].high if source == "short" else bars[product].low
                       for product, source in SOURCES.items()})
        self.await_rest(check=check_inflow if self.exits else None)

    def pass_evening(self, days: list[int], number: int) -> None:
        """Deposits are recorded in the evening. The money reaches the broker up to three days later, at night or at noon."""
        cycle, day_of_cycle = divmod(number, self.span.cycle)
        payers = [name for name, share in PAYDAYS.items() if day_of_cycle == int(share * self.span.cycle)
                  and number + 4 < int(len(days) * LEAVERS.get(name, 1))] + ["ann"] * (number == 0)
        if payers:
            self.broker.advance_to(days[number] + EVENING)
            self.await_rest()
        for investor in payers:
            if investor in SAVERS:  # their equal amounts arrive apart in one cycle, and together in the next
                amount, delay = 100, 1 + (investor == SAVERS[0] and cycle % 2 == 0)
            else:
                amount = self.random.randint(*((1_000, 30_000) if investor in self.payments else (20_000, 90_000)))
                delay = self.random.randint(1, 3)
            hour = NIGHT if investor in SAVERS or self.counts["deposits"] % 2 else NOON
            self.deposit(investor, Decimal(amount), days[number + delay] + hour)

    def stop_out(self, prices: Prices) -> None:
        for product, direction in list(self.directions.items()):
            if (prices[product] - self.levels[product]) * direction <= 0:
                self.counts["stops"] += 1
                self.exit(product)

    def exit(self, product: str) -> None:
        if self.directions.pop(product, 0):
            self.exits.add(product)

    def signal(self, product: str, direction: int) -> None:
        self.counts["signals"] += 1
        self.stack.submit({"message": "SendSignal", "key": f"signal-{self.counts['signals']}", "source": SOURCES[product],
                           "product": product, "direction": direction, "stop_loss_ratio": str(STOP_RATIO)})

    def send_signals(self, day: int, opens: Prices) -> None:
        def momentum(product: str) -> Decimal:
            bars = self.broker.markets[product].bars_between(0, day)
            return bars[-1].close / bars[-MOMENTUM_DAYS].close
        before, self.chosen = self.chosen, sorted(ROTATION.products, key=momentum)[-ROTATION.slots:]
        for product in sorted(set(before) - set(self.chosen)):
            self.counts["rotations"] += 1
            self.signal(product, 0)
            self.exit(product)
        for product, direction in {"SPY": 1, "IBM": -1, **dict.fromkeys(self.chosen, 1)}.items():
            self.signal(product, direction)
            if product not in self.directions:
                self.directions[product] = direction
                self.levels[product] = direction * cents(opens[product] * (direction - STOP_RATIO))
        self.await_rest(check=check_entries)

    def deposit(self, investor: str, amount: Decimal, arrival: int) -> None:
        self.counts["deposits"] += 1
        line = (f"investor deposit {investor} {amount}" if investor in self.payments else
                f"investor add {investor} {amount} --plan {FOLLOWERS[investor]}") + f" --key deposit-{self.counts['deposits']}"
        self.type(line)
        if self.has_crashes and self.random.random() < 0.3:
            self.restart()
            self.type(line)
        self.arrivals[investor] = arrival, amount
        self.payments[investor].append((self.broker.clock.now(), amount))
        self.stack.pay(investor, amount, arrival - self.broker.clock.now())
        self.await_rest(check=check_inflow)

    def invest_arrivals(self) -> None:
        """The balance cannot show which of two equal deposits has arrived. Nothing is bought until the manager confirms it."""
        arrived = {name: amount for name, (time, amount) in self.arrivals.items() if time < self.broker.clock.now()}
        ambiguous = [name for name in arrived if name in SAVERS and set(SAVERS) <= self.arrivals.keys()]
        if len(ambiguous) == len(SAVERS):
            self.counts["equal deposits that arrived together"] += 1
        elif ambiguous:
            self.counts["equal deposits that arrived apart"] += 1
            self.await_task("TRANSFER_OPEN")
            pending = {row["investor"]: row["number"] for row in json.loads(self.stack.operate("transfer", "list"))}
            require(set(SAVERS) - pending.keys(), set(), "the equal deposits that were posted without a confirmation")
            self.type(f"transfer confirm {pending[ambiguous[0]]}")
        for investor in arrived:
            del self.arrivals[investor]
        if any(name not in SAVERS for name in arrived):
            self.arm_crash()
        self.await_rest("FEES_UNPAID", "MONEY_TO_SEND", check=check_inflow)

    def collect_fees(self) -> None:
        self.counts["fee collections"] += 1
        due: defaultdict[str, Decimal] = defaultdict(Decimal)
        for fee in json.loads(self.stack.operate("fee", "list"))["balances"]:
            due[fee["investor"]] += Decimal(fee["due"])
        self.type("fee collect")
        self.await_rest("MONEY_TO_SEND", own={name: partial(check_sale, amount=amount) for name, amount in due.items() if amount})

    def withdraw(self, investors: list[str]) -> None:
        """The cash of the plan `main` covers the smaller amounts, so their sales follow the payment."""
        percent = [5, 15, 1][self.counts["rounds of withdrawals"] % 3]
        self.counts["rounds of withdrawals"] += 1
        for investor in investors:
            amount = cents(self.portfolios[investor].equity * percent / 100)
            paid = self.pay(investor, f"investor withdraw {investor} {amount} --immediate")
            require(paid, amount, f"the payouts to {investor}")
            self.await_rest(own={investor: partial(check_withdrawal, amount=amount)})

    def close(self, investor: str) -> None:
        """A reserve or a later dividend below 1.00 is paid only if the manager closes the investor again."""
        self.stack.departed.add(investor)
        line = f"investor close {investor} --yes --wait 0"
        paid = self.pay(investor, line)
        if Decimal(self.read_statement()[investor]["reserve"]):  # this broker charges no borrow fee
            self.type(f"investor release-reserve {investor}")
            paid += self.pay(investor, line)
        self.await_rest(own={investor: partial(check_leaver, paid=paid)})

    def pay(self, investor: str, line: str) -> Decimal:
        """Runs a command that may return before its payout. Sends what the account then lists, and returns the sum."""
        self.stack.run_as_printed(["tally", *shlex.split(line), "--by", "ada", "--data", "node"])
        self.await_task("MONEY_TO_SEND")
        payouts = [row for row in json.loads(self.stack.operate("transfer", "list")) if row["kind"] == "withdrawal"]
        paid = total(Decimal(row["amount"]) for row in payouts)
        self.stack.pay(investor, -paid)
        self.payments[investor].append((self.broker.clock.now(), -paid))
        self.type("transfer confirm " + " ".join(str(row["number"]) for row in payouts))
        return paid

    def hold_long_position(self) -> None:
        """Takes the long part's source away, so that the rebalance moves its lots into a held part."""
        if "SPY" in self.directions:
            self.set_plan("change", "main", [LONG._replace(source=""), SHORT, ROTATION])
            self.held = "SPY"
        self.arm_crash()
        self.rebalance("main")

    def rebalance(self, plan: str) -> None:
        fills = len(self.broker.fills)
        followers = [name for name in FOLLOWERS if FOLLOWERS[name] == plan and name not in self.stack.departed]
        for check in check_rebalance, check_bystander:  # the second is a retry
            self.type(f"investor rebalance --plan {plan} --yes --key rebalance-{plan}")
            self.await_rest(own=dict.fromkeys(followers, check))
        orders = Counter((fill.order.product, fill.quantity > 0) for fill in self.broker.fills[fills:])
        require(set(orders.values()), {1}, "the orders of the rebalance for each product and side")

    def arm_crash(self) -> None:
        if self.has_crashes and self.directions:
            self.crash, self.crash_after_ticks = CRASHES[self.counts["crashes"] % len(CRASHES)], self.random.randrange(3)
            self.broker.hold_next_order = "" if self.crash == "timer" else self.crash

    def is_crash_due(self) -> bool:
        """The timer starts when the deposit is divided."""
        if self.crash != "timer":
            return self.broker.holds_order
        self.crash_after_ticks -= self.has_caught_up()
        return self.crash_after_ticks < 0

    def has_caught_up(self) -> bool:
        """Whether every night is accrued, and only the deposits in transit wait for their investment."""
        treasury = self.stack.request("state", shard=ACCOUNT, entity=f"treasury/{ACCOUNT}")["state"]
        return len(treasury["plans"]["waiting"]) == len(self.arrivals) and not treasury["waiting"]["ends"]

    def restart(self) -> None:
        self.stack.kill()
        self.broker.release_order(lost=True)
        self.stack.start()

    def wait(self, find_faults: Callable[[Observation], list[str]]) -> None:
        """Lets time pass until nothing happens any more, and no fault is found."""
        self.stack.settle()
        for tick in [*TICKS, HOUR, *TICKS[:10]]:  # if a fill crosses a reconciliation, the cash waits for the next one
            if self.is_crash_due():
                self.counts["crashes"] += 1
                self.crash = ""
                self.restart()
                return self.wait(find_faults)
            journal_end = self.stack.journal_end()
            self.broker.advance_to(self.broker.clock.now() + tick)
            self.stack.settle()
            seen = Observation(self.stack, None)
            with self.broker.lock:
                is_busy = self.broker.is_busy or self.broker.holds_order or self.broker.working_orders()
            faults = ["it is still busy"] if is_busy or journal_end != seen.journal_end else find_faults(seen)
            if not faults:
                self.crash = self.broker.hold_next_order = ""
                return
        raise RehearsalError(f"the account did not come to rest: {faults}")

    def await_task(self, code: str) -> None:
        self.wait(lambda seen: [] if any(task["code"] == code for task in seen.tasks) else [f"there is no task {code}"])

    def await_rest(self, *expected_tasks: str, check: Check | None = None, own: dict[str, Check] | None = None) -> None:
        """Waits until the status needs no operator, and the broker holds the signalled positions with their stops.

        The change since the last check must also pass `check`. If some investors have their `own` check, the others look on.
        """
        def find_faults(seen: Observation) -> list[str]:
            faults = [row["text"] for row in seen.problems + seen.tasks  # no source signals while the node is off
                      if row["code"] not in ("PERIOD_TO_CLOSE", "SIGNALS_MAY_BE_LOST", *expected_tasks)]
            faults += [row["reason"] for row in seen.mismatches.values()
                       if row["rule"] != "PROTECTIVE_STOP" and row["investor"] not in [*SAVERS, *self.stack.departed]]
            faults += self.check_positions(seen) + ["an investment or an accrual waits"] * (not self.has_caught_up())
            return faults or (self.check_outcomes(check or check_bystander, own or {}) if check or own else [])
        self.wait(find_faults)

    def check_positions(self, seen: Observation) -> list[str]:
        with self.broker.lock:
            held = {product: self.broker.positions[product] for product in SOURCES if self.broker.positions[product]}
            stops = {product: (-position, self.levels[product]) for product, position in held.items() if product != self.held}
            resting = {order.product: (order.quantity, order.stop) for order in self.broker.open_orders()}
            faults = [row.text for row in check_resting_stops(seen, self.broker)]
        # Until a large deposit has arrived, the plan cannot pay for every position.
        is_funded = any(FOLLOWERS[name] == "main" and name not in SAVERS and len(payments) > (name in self.arrivals)
                        for name, payments in self.payments.items())
        wanted = {product: direction for product, direction in self.directions.items() if is_funded or product in held}
        if ({product: position.compare(0) for product, position in held.items()}, resting) != (wanted, stops):
            faults.append(f"the broker has {held} and {resting} instead of {wanted} and {stops}")
        return faults

    def read_statement(self) -> dict[str, Json]:
        return {row["investor"]: row for row in json.loads(self.stack.operate("statement"))["investors"]}

    def read_portfolios(self) -> dict[str, Portfolio]:
        self.rows = self.read_statement()
        return {name: Portfolio(row, PLANS[FOLLOWERS[name]], self.arrivals.get(name, (0, ZERO))[1])
                for name, row in self.rows.items() if name in FOLLOWERS}

    def prices_since(self, product: str, since: int) -> list[Decimal]:
        """The lowest and highest price in the account's currency. A fill is one tick from the quote.

        The node sees a session's close only on the next day, so the prices begin with the open.
        """
        market, tick, now = self.broker.markets[product], self.broker.plan.products[product].tick, self.broker.clock.now()
        closes = [market.hours_of(bar.time).closes for bar in market.bars_between(since - DAY, now)]
        quotes = [market.last_trade(time)[0] for time in (since, *closes, now) if since <= time <= now]
        quotes += [self.levels[product]] if product in self.exits else []
        rates = self.prices_since(PAIR, since) if product in self.broker.plan.pairs else [1, 1]
        return [(min(quotes) - tick) * rates[0], (max(quotes) + tick) * rates[1]]

    def check_outcomes(self, check: Check, own: dict[str, Check]) -> list[str]:
        """If every investor passes, the next check starts from here."""
        portfolios, faults = self.read_portfolios(), []
        for name, after in portfolios.items():
            parts = PLANS[FOLLOWERS[name]]
            shown = {product: self.prices_since(product, self.checked_on + WAKE) for part in parts for product in part.products}
            prices = {product: self.broker.value_of(product, Decimal(1)) for product in shown}
            active = {product for product in shown if product in self.directions or product not in SOURCES}
            change = Change(self.portfolios.get(name, after), after, prices, shown, active, self.exits & shown.keys())
            faults += [f"{name}: {fault}" for fault in own.get(name, check)(change)]
        if not faults:
            self.portfolios, self.checked_on, self.exits = portfolios, self.broker.clock.now() // DAY * DAY, set()
        return faults

    def check_books(self, ledger: Ledger) -> None:
        live = ledger.live
        require(list(check_final_books(ledger)), [], "the violations")
        for investor in FOLLOWERS:
            faults = check_daily_books(ledger, investor, self.payments[investor], self.mornings[investor])
            require(list(islice(faults, 3)), [], "the first differences from the ledger")
        steps = Counter(body["step"] for _, body in live.events("InvestmentDue"))
        require(steps["deposit"], self.counts["deposits"], "the investments")
        self.counts.update({
            "reinvestments": steps["reinvest"], "moves": len(list(live.events("LotsMoved"))),
            "transfers of fractions": sum(body["kind"] == "cash_in_lieu" for _, body in live.events("PositionsConverted")),
            "conversions": sum(fill.order.product == PAIR for fill in self.broker.fills),
            "payers above the hurdle": sum(fee.kind == "performance_fee" and amount > 0 for fee, amount in ledger.fees.items())})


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
        run.check_books(Ledger(live, stack))
        cases = CASES + ["crashes"] * has_crashes + ["fee collections"] * (span == "year")  # spare cash pays ten days' fees
        require([case for case in cases if not run.counts[case]], [], "the cases that the run did not reach")
    except RehearsalError as error:
        return False, (f"seed {seed}: FAILED at {to_iso(broker.clock.now())}: {error}\n  Journals and logs: {directory}\n"
                       f"  To repeat: tests/system/python/rehearse.py --seed {seed} --plans {span}" + " --faults" * has_crashes)
    shutil.rmtree(directory)
    counts = ", ".join(f"{count} {name}" for name, count in run.counts.items())
    return True, f"seed {seed}: passed ({len(plan.steps)} days, {len(broker.fills)} fills, {counts})"
