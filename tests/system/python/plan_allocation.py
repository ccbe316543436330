"""A reference model of the allocation rule (docs/reference/plans.md), which adds one order at a time."""

from __future__ import annotations

from dataclasses import dataclass, replace
from decimal import ROUND_FLOOR, Decimal
from math import ceil

ZERO, CENT = Decimal(0), Decimal("0.01")
COST_RATE, GAP_RESERVE, TOLERANCE = Decimal("0.005"), Decimal("0.05"), Decimal("0.02")
MINIMUM_ORDER = Decimal(100)


def cents(amount: Decimal) -> Decimal:
    return round(amount, 12).quantize(CENT, ROUND_FLOOR)


def smallest_order(price: Decimal) -> int:
    return ceil(MINIMUM_ORDER * (1 + COST_RATE) / price)


@dataclass
class Part:
    """A single product, a slot of the rotation, its free slots, or the cash. A part without a price is counted in money."""
    name: str
    weight: Decimal
    equity: Decimal
    price: Decimal = ZERO
    held: int = 0
    locked: Decimal = ZERO
    capital: Decimal = ZERO
    shares: int = 0
    target: Decimal = ZERO

    def needs(self, shares: int | None = None) -> Decimal:
        shares = self.shares if shares is None else shares
        return self.price * (shares + abs(shares - self.held) * COST_RATE)

    def gap(self) -> Decimal:
        return self.target - self.shares * self.price

    def remainder(self) -> Decimal:
        return cents(max(self.capital - max(self.needs(), self.locked), ZERO))

    def next_size(self, step: int) -> int:
        """The nearest position in this direction that an order can reach."""
        shares = self.shares + step
        while 0 < abs(shares - self.held) < smallest_order(self.price):
            shares += step
        return shares

    def sell_down_to(self, value: Decimal) -> None:
        while self.next_size(-1) * self.price >= max(value, ZERO):
            self.shares = self.next_size(-1)

    def sell_to_raise(self, amount: Decimal) -> None:
        """Sells at least one order. A part above its target stops at the target, even if the sale then raises less."""
        is_overweight = self.gap() < 0
        self.shares = self.next_size(-1)
        while self.capital - self.needs() < amount and self.next_size(-1) >= 0 and (self.gap() < 0 or not is_overweight):
            self.shares = self.next_size(-1)


def level(parts: list[Part], amount: Decimal) -> Decimal:
    """Adds a positive amount to the most underweight parts, or takes a negative one from the overweight. Returns the rest."""
    def changes(height: Decimal) -> list[Decimal]:
        if amount > 0:
            return [max(height * part.weight - max(part.capital, ZERO), ZERO) for part in parts]
        return [min(max(height * part.weight, part.locked) - part.capital, ZERO) for part in parts]
    low, high = ZERO, Decimal(10**9)
    for _ in range(80):
        middle = (low + high) / 2
        low, high = (middle, high) if sum(changes(middle)) < amount else (low, middle)
    result = changes(high)
    for part, change in zip(parts, result):
        part.capital += change
    return round(amount - sum(result), 9)


class Allocation:
    def __init__(self, parts: list[Part], flow: Decimal = ZERO) -> None:
        self.total = sum(part.equity for part in parts) + flow
        self.parts = [replace(part, capital=part.equity, shares=part.held, target=part.weight * self.total) for part in parts]
        self.counted = [part for part in self.parts if part.price]
        self.money = [part for part in self.parts if not part.price]

    def by_gap(self) -> list[Part]:
        return sorted(self.counted, key=lambda part: -part.gap())

    def invested(self) -> Decimal:
        return sum((part.shares * part.price for part in self.counted), ZERO)

    def distance(self) -> Decimal:
        return sum((abs(part.gap()) for part in self.counted), abs(sum((part.gap() for part in self.counted), ZERO)))

    def deposit(self, amount: Decimal, group: list[str]) -> Allocation:
        slots = [part for part in self.parts if part.name in group]
        equity = sum((slot.equity for slot in slots), ZERO)
        whole = Part("group", sum((slot.weight for slot in slots), ZERO), equity, capital=equity)
        level([whole, *(part for part in self.parts if part.name not in group)], amount)
        level(slots, whole.capital - equity)
        self.buy([part for part in self.counted if part.capital > part.equity or part.needs(part.next_size(1)) > part.capital])
        return self

    def buy(self, funded: list[Part]) -> None:
        """Each funded part buys with its own capital. Their remainders then buy for the parts with the widest gaps."""
        own, pool = {part.name: part.capital for part in self.counted}, ZERO
        for part in funded:
            while part.needs(part.next_size(1)) <= part.capital:
                part.shares = part.next_size(1)
            pool += part.remainder()
            part.capital -= part.remainder()

        def raise_to(part: Part, capital: Decimal) -> None:
            nonlocal pool
            amount = min(max(capital - part.capital, ZERO), pool)
            part.capital, pool = part.capital + amount, pool - amount
        order = self.by_gap()
        for part in order:
            while part.gap() > 0 and part.needs(part.next_size(1)) <= part.capital + pool:
                part.shares = part.next_size(1)
                raise_to(part, part.needs())
        for part in order:
            if part.shares > part.held:
                raise_to(part, part.needs() + part.price * min((part.shares - part.held) * GAP_RESERVE, Decimal("0.5")))
        for part in order:
            raise_to(part, own[part.name])

    def pay_out(self, amount: Decimal) -> None:
        level(self.parts, -amount)
        missing = ZERO
        for part in self.counted:
            part.sell_down_to(part.capital)
            if part.needs() >= part.equity or part.capital == part.equity:
                part.shares = part.held
            kept = min(max(part.capital, part.needs()), part.equity)
            missing, part.capital = missing + kept - part.capital, kept
        while True:
            for part in self.by_gap():
                taken = min(part.remainder(), missing)
                missing, part.capital = missing - taken, part.capital - taken
            if missing <= TOLERANCE * self.total:
                missing = -level(self.money, -missing)
            if missing <= 0:
                return
            [part for part in self.by_gap() if part.next_size(-1) >= 0][-1].sell_to_raise(missing)

    def restore(self, amount_max: Decimal) -> None:
        """After a payout from cash, sells the shares that come closest to the positions' excess."""
        excess = -sum((part.gap() for part in self.counted), ZERO)
        if excess > TOLERANCE * self.total:
            wanted = self.invested() - min(excess, amount_max)
            for part in self.counted:
                part.capital = part.needs()
            level(self.counted, wanted - self.invested())
            for part in self.counted:
                part.sell_down_to(part.capital)
            for part in reversed(self.by_gap()):
                fewer = part.next_size(-1)
                if fewer >= 0 and (part.shares - fewer) * part.price < 2 * min(self.invested() - wanted, -part.gap()):
                    part.shares = fewer
        for part in self.parts:
            part.capital = min(part.equity, max(part.needs(), part.target)) if part.price else part.locked
        self.divide_rest()

    def divide_rest(self) -> bool:
        """Refills the cash and the flat parts first. Returns whether there was a rest."""
        rest = self.total - sum(part.capital for part in self.parts)
        first = min(sum((max(part.target - part.capital, ZERO) for part in self.money), ZERO), max(rest, ZERO))
        level(self.money, first)
        level(self.parts, rest - first)
        return rest >= 0

    def spend_free_cash(self, buys: bool = True) -> Allocation:
        for part in self.parts:
            part.capital = max(part.locked, part.needs())
        if self.divide_rest() and buys:
            self.buy(self.counted)
        return self

    def rebalanced(self) -> Allocation:
        """Sells the whole shares above each target, and one more order wherever that ends closer to the plan."""
        def trial(rounded_down: set[str]) -> Allocation:
            copy = Allocation(self.parts)
            for part in copy.counted:
                part.sell_down_to(part.target)
                if part.name in rounded_down and part.gap() < 0 <= part.next_size(-1):
                    part.shares = part.next_size(-1)
            return copy.spend_free_cash()
        names = [part.name for part in self.counted]
        chosen: set[str] = set()
        for more in [set(names), *({name} for name in names * len(names))]:
            if trial(chosen | more).distance() < trial(chosen).distance():
                chosen |= more
        return trial(chosen) if trial(chosen).distance() < self.distance() else self.spend_free_cash(buys=False)
