"""The results that an investor on a plan may expect: amounts sold, idle cash, and the distance from the weights.

The checks compare two statements, and know none of the allocation rule's steps. Their bounds come from lots and costs.
"""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from typing import Callable, Collection, Iterator

from plan_market import FEE_RATE, MINIMUM_COMMISSION, RESERVE, PlanPart, Prices, smallest_order
from tallystick.rehearsal.broker import CENT
from tallystick.rehearsal.ledger import ZERO, total
from tallystick.rehearsal.plan import Json

CASH = "cash"
HALF_SPREAD = Decimal("0.0003")  # one tick of the cheapest product
EURO_MAX = Decimal("1.26")  # the highest rate of 2018. The pair's lot is one euro
CONVERSION_RESERVE = Decimal("0.01")  # docs/reference/accounting-rules.md#conversions
TOLERANCE = Decimal("0.02")  # of the equity. A withdrawal sells nothing for less (docs/reference/plans.md#withdrawals)


@dataclass
class Part:
    """All amounts are in the account's currency."""
    products: list[str]
    weight: Decimal
    slots: int
    equity: Decimal
    payable: Decimal
    receivable: Decimal
    values: Prices  # of the open positions, unsigned

    @property
    def idle(self) -> Decimal:
        """The cash that backs no position. It includes the cash that is kept for fees."""
        return self.equity + self.payable - self.receivable - total(self.values.values())


class Portfolio:
    """One investor's row of a statement. A deposit that has not reached the broker is left out."""

    def __init__(self, row: Json, plan: list[PlanPart], in_transit: Decimal) -> None:
        self.equity = Decimal(row["virtual_capital"]) - in_transit
        self.income = {line["key"]: Decimal(line["amount"]) for line in row["income"]}
        self.parts: dict[str, Part] = {}
        self.shares: Prices = {}
        self.prices: Prices = {}
        self.foreign = {line["product"] for line in row["subscriptions"] if line["currency"]}
        for line in row["subscriptions"]:
            self.shares[line["product"]] = self.shares.get(line["product"], ZERO) + Decimal(line["position"])
            if Decimal(line["position"]):
                self.prices[line["product"]] = Decimal(line["market_value"]) / Decimal(line["position"])
        for part in plan:
            lines = [line for line in row["subscriptions"] if line["product"] in part.products]
            equity, payable, receivable = (total(Decimal(line[key]) for line in lines)
                                           for key in ("virtual_capital", "payable", "receivable"))
            values = {name: abs(self.shares[name]) * self.prices[name] for name in part.products if name in self.prices}
            pool = Decimal(row["pooled"]) if part.slots > 1 else ZERO
            self.parts[part.source or part.products[0]] = Part(
                part.products, part.weight, part.slots, equity + pool, payable, receivable, values)
        self.parts[CASH] = Part([], 1 - total(part.weight for part in plan), 1,
                                self.equity - total(part.equity for part in self.parts.values()), ZERO, ZERO, {})

    def unpaid_dividends(self) -> Decimal:
        return total(part.receivable for part in self.parts.values())

    def exposure(self) -> Decimal:
        return total(value for part in self.parts.values() for value in part.values.values())


class Change:
    """An investor's portfolio before and after an event. The plan should now hold the `active` products.

    `shown` lists each product's prices meanwhile, because the account may have decided at any of them.
    """

    def __init__(self, before: Portfolio, after: Portfolio, prices: Prices, shown: dict[str, list[Decimal]],
                 active: Collection[str], exits: Collection[str]) -> None:
        self.before, self.after, self.prices, self.active = before, after, prices, active
        traded = {name: (abs(after.shares.get(name, ZERO)) - abs(before.shares.get(name, ZERO))) * price
                  for name, price in prices.items() if name not in exits}
        self.bought = {name: value for name, value in traded.items() if value > 0}
        self.sold = {name: -value for name, value in traded.items() if value < 0}
        self.moves = {name: max(abs(portfolio.shares.get(name, ZERO)) for portfolio in (before, after)) * (max(seen) - min(seen))
                      for name, seen in shown.items()}
        self.accruals = total(abs(amount - before.income.get(key, ZERO)) for key, amount in after.income.items()
                              if key.endswith("_fee"))
        # Each product can miss its amount by one smallest order. Each order keeps a reserve, and pays its costs.
        self.lots = total(smallest_order(prices[name]) for name in active)
        self.costs = total(self.cost_of(name, abs(value)) for name, value in traded.items() if value)
        self.costs += total(self.cost_of(name, abs(before.shares.get(name, ZERO)) * max(shown[name])) for name in exits)
        self.slack = self.lots + self.costs + CENT * len(after.parts)  # capital moves in whole cents

    def cost_of(self, product: str, value: Decimal) -> Decimal:
        order = value * (RESERVE + FEE_RATE + HALF_SPREAD) + MINIMUM_COMMISSION
        return 2 * order + value * CONVERSION_RESERVE if product in self.after.foreign else order

    def parts(self) -> Iterator[tuple[str, Part, Part, Decimal]]:
        """Yields each part before and after, with its target."""
        for name, part in self.after.parts.items():
            yield name, self.before.parts[name], part, part.weight * self.after.equity

    def own_move(self, old: Part, new: Part) -> Decimal:
        return total(self.moves[name] for name in {*old.values, *new.values}) + abs(new.receivable - old.receivable)

    def drift(self, old: Part, new: Part) -> Decimal:
        """The most by which prices, dividends and accrued fees have moved the part or its target."""
        return self.own_move(old, new) + new.weight * (total(self.moves.values()) + self.accruals)


Check = Callable[[Change], Iterator[str]]


def at_most(subject: str, amount: Decimal, bound: Decimal) -> Iterator[str]:
    if amount > bound:
        yield f"{subject} is {amount:.2f}, above its bound of {bound:.2f}"


def check_inflow(change: Change) -> Iterator[str]:
    """A deposit or income sells nothing, goes only to parts below their weight, and is invested there."""
    yield from at_most("the amount sold", total(change.sold.values()), ZERO)
    for name, old, new, target in change.parts():
        gain = change.slack + change.drift(old, new) + max(old.payable - new.payable, ZERO)
        yield from at_most(f"the equity of the part {name}", new.equity, max(old.equity, target) + gain)
        if not any(product in change.active for product in new.products) or old.values.keys() - new.values.keys():
            continue
        free = new.equity * (new.slots - len(new.values)) / new.slots if new.slots > 1 else ZERO
        # A short's idle cash rises by twice its gain. The cash cap does not count on a gain of the same night.
        short_gain = 2 * total(change.moves[product] for product in new.values if change.after.shares[product] < 0)
        yield from at_most(f"the idle cash of the part {name}", new.idle,
                           max(old.idle, free + max(old.payable, new.payable)) + change.slack + short_gain)


def check_entries(change: Change) -> Iterator[str]:
    """An entry fills its slot as far as the part's cash reaches, and moves no money between the parts."""
    yield from at_most("the amount sold", total(change.sold.values()), ZERO)
    for name, old, new, _ in change.parts():
        yield from at_most(f"the change of the part {name}", abs(new.equity - old.equity), change.costs + change.drift(old, new))
        for product in new.values.keys() - old.values.keys():
            gap = new.equity / new.slots - new.values[product]
            yield from at_most(f"the excess of the entry in {product}", -gap, change.costs)
            yield from at_most(f"the idle cash after the entry in {product}", min(gap, new.idle - new.payable), change.slack)


def check_sale(change: Change, amount: Decimal) -> Iterator[str]:
    """Raising an amount buys nothing, and sells little more than it. A losing short frees less cash than it buys back."""
    leverage = max([Decimal(1), *(total(part.values.values()) / part.equity
                                  for part in change.before.parts.values() if part.values)])
    lots = total(smallest_order(change.prices[name]) for name in change.sold)
    yield from at_most("the amount bought", total(change.bought.values()), ZERO)
    yield from at_most("the amount sold", total(change.sold.values()), (amount + change.costs) * leverage + lots)
    for name, old, new, target in change.parts():
        if change.sold.keys() & old.values.keys():
            yield from at_most(f"the amount that the part {name} has sold below its weight", min(old.equity, target) - new.equity,
                               change.slack + change.drift(old, new))


def check_withdrawal(change: Change, amount: Decimal) -> Iterator[str]:
    """The positions shrink with the equity, even if the cash could pay."""
    yield from check_sale(change, amount)
    weight = total(part.weight * len(part.values) / part.slots for part in change.before.parts.values())
    yield from at_most("the exposure", change.after.exposure(),
                       max((weight + TOLERANCE) * change.after.equity, change.before.exposure() - amount) + change.slack)


def check_rebalance(change: Change) -> Iterator[str]:
    for name, _, new, target in change.parts():
        yield from at_most(f"the distance of the part {name} from its weight", abs(new.equity - target), change.slack)
        for product, value in new.values.items():
            yield from at_most(f"the distance of {product} from its weight", abs(value - target / new.slots), change.slack)


def check_leaver(change: Change, paid: Decimal) -> Iterator[str]:
    """A leaver gets their equity, less the costs of the sales. Only unpaid dividends and less than one euro stay."""
    yield from at_most("the value of the positions", change.after.exposure(), ZERO)
    yield from at_most("the remaining equity", change.after.equity - change.after.unpaid_dividends(),
                       EURO_MAX if change.after.foreign else CENT)
    costs = total(value * (FEE_RATE + HALF_SPREAD) + MINIMUM_COMMISSION for value in change.sold.values())
    yield from at_most("the cost of leaving", change.before.equity - paid - change.after.equity,
                       costs * (2 if change.after.foreign else 1) + change.accruals + total(change.moves.values()))


def check_bystander(change: Change) -> Iterator[str]:
    """Another investor's command changes a position by less than a lot, and the equity only by the price of its fills."""
    for name, value in {**change.bought, **change.sold}.items():
        yield from at_most(f"the amount traded in {name}", value, change.prices[name] - CENT)
    yield from at_most("the change of the equity", abs(change.after.equity - change.before.equity),
                       total(change.moves.values()) + CENT)
