"""Calculates an investor's fees and equity from the rehearsal's ledger (docs/reference/fee-rules.md), for every day of a run."""

from __future__ import annotations

from collections import defaultdict
from decimal import Decimal
from typing import Iterator

from plan_market import RATES
from tallystick.rehearsal.broker import CENT
from tallystick.rehearsal.clock import DAY, to_iso
from tallystick.rehearsal.ledger import ZERO, Ledger, total
from tallystick.rehearsal.plan import Json


class FeeCalculation:
    """It rounds nothing. `margin` is the most by which the account's fees may differ so far."""

    def __init__(self, ledger: Ledger, investor: str) -> None:
        self.ledger, self.investor = ledger, investor
        self.entries = sorted((entry for entry in ledger.entries if ledger.owners[entry.subscription] == investor), reverse=True)
        self.held: defaultdict[str, Decimal] = defaultdict(Decimal)
        self.cash: defaultdict[str, Decimal] = defaultdict(Decimal)  # by product, in its currency
        self.paid_in = self.management = self.charged = self.accrued = self.high_water_mark = self.hurdle = ZERO
        self.margin, self.costs_today = CENT, ZERO

    def book_until(self, time: int) -> None:
        while self.entries and self.entries[-1].time <= time:
            entry = self.entries.pop()
            self.held[entry.product] += entry.quantity
            self.cash[entry.product] += entry.cash
            if entry.quantity:
                self.costs_today += entry.costs + abs(entry.quantity) * self.tick(entry.product, time)

    def tick(self, product: str, time: int) -> Decimal:
        return self.ledger.plan.products[product].tick * self.ledger.broker.exchange_rate(product, time)

    def spread(self, time: int) -> Decimal:
        """The newest price of a product may be a fill, which is one tick from the quote."""
        plan, price = self.ledger.plan, self.ledger.price_at
        in_currencies = total(abs(self.cash[name] + self.held[name] * price(name, time) + self.held[pair]) * self.tick(pair, time)
                              for name, pair in plan.pairs.items())
        return in_currencies + total(abs(held) * self.tick(name, time)
                                     for name, held in self.held.items() if name not in plan.base_currencies)

    def equity(self, time: int) -> Decimal:
        """Before the accrued performance fee."""
        profit = total((self.cash[name] + held * self.ledger.price_at(name, time)) * self.ledger.broker.exchange_rate(name, time)
                       for name, held in self.held.items())
        return self.paid_in + profit - self.management - self.charged

    def accrue(self, time: int) -> None:
        self.accrued = max(self.equity(time) - self.high_water_mark - self.hurdle, ZERO) * RATES["performance"]

    def end_day(self, time: int, management_charged: Decimal) -> None:
        self.management += (self.equity(time) + self.management - management_charged) * RATES["management"] / 365
        self.hurdle += self.high_water_mark * RATES["hurdle"] / 365
        self.accrue(time)
        self.costs_today = ZERO

    def end_period(self, time: int) -> None:
        self.charged, self.accrued = self.charged + self.accrued, ZERO
        self.high_water_mark, self.hurdle = max(self.high_water_mark, self.equity(time)), ZERO
        self.margin += CENT

    def pay(self, time: int, amount: Decimal) -> None:
        """A withdrawal of a fraction of the equity pays that fraction of the fee. Its sales may follow it."""
        if amount > 0:
            self.paid_in, self.high_water_mark = self.paid_in + amount, self.high_water_mark + amount
            return
        self.accrue(time)
        fraction = min(-amount / (self.equity(time) - self.accrued), Decimal(1))
        self.margin += CENT + RATES["performance"] * (self.spread(time) + self.costs_today)
        self.paid_in, self.charged = self.paid_in + amount, self.charged + self.accrued * fraction
        self.high_water_mark, self.hurdle = self.high_water_mark * (1 - fraction), self.hurdle * (1 - fraction)
        self.accrue(time)

    def compare(self, time: int, row: Json) -> Iterator[str]:
        fees = {line["key"]: -Decimal(line["amount"]) for line in row["income"]}
        management, performance = fees.get("management_fee", ZERO), fees.get("performance_fee", ZERO)
        for subject, stated, calculated, margin in (
                ("management fee", management, self.management, CENT + self.margin * RATES["management"]),
                ("performance fee", performance, self.charged + self.accrued, self.margin),
                ("equity before fees", Decimal(row["virtual_capital"]) + management + performance,
                 self.equity(time) + self.management + self.charged, self.spread(time) + self.ledger.rounding(self.investor))):
            if abs(stated - calculated) > margin:
                yield f"the {subject} of {self.investor} on {to_iso(time)} is {stated}, not {calculated:.3f} ± {margin:.3f}"


def check_daily_books(ledger: Ledger, investor: str, payments: list[tuple[int, Decimal]],
                      statements: list[tuple[int, Json]]) -> Iterator[str]:
    """`payments` and `statements` are the investor's, with their times."""
    calculation, management_charged = FeeCalculation(ledger, investor), ZERO
    paid, stated = dict(payments), dict(statements)
    midnights = range(min(paid) // DAY * DAY + DAY, max(stated), DAY)
    for time in sorted({*paid, *stated, *midnights}):
        calculation.book_until(time)
        if time in midnights:
            calculation.end_day(time, management_charged)
            if to_iso(time)[8:10] == "01":
                calculation.end_period(time)
                management_charged = calculation.management
        if time in paid:
            calculation.pay(time, paid[time])
        if time in stated:
            yield from calculation.compare(time, stated[time])
