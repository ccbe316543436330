"""An independent reference model of the books of an investor on an investment plan. Its only input from the system is
the size of a leaver's first payout, because it does not compute reserves.

The plan has two single products, a rotation that holds SLOTS of its products at a time, and cash. Every part has a leverage of 1
and invests all its capital. Costs are per share, so each investor's books are exact to the cent.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field, replace
from decimal import Decimal
from math import ceil

from plan_allocation import CENT, COST_RATE, MINIMUM_ORDER, ZERO, Allocation, Part, cents, level, smallest_order

Prices = dict[str, Decimal]

SINGLES = {"SPY": Decimal("0.4"), "IBM": Decimal("0.2")}
ROTATION, ROTATION_WEIGHT, SLOTS = ["AAPL", "EEM", "QQQ"], Decimal("0.3"), 2
CASH_WEIGHT = 1 - sum(SINGLES.values()) - ROTATION_WEIGHT
RATES = {"management": Decimal("0.02"), "performance": Decimal("0.2"), "hurdle": Decimal("0.05")}
COMMISSION = 2 * CENT


@dataclass
class Pocket:
    """A subscription, or an investor's unallotted cash."""
    cash: Decimal = ZERO
    position: int = 0
    owed: defaultdict[str, Decimal] = field(default_factory=lambda: defaultdict(Decimal))  # its share of each accrued fee

    def equity(self, price: Decimal = ZERO) -> Decimal:
        return self.cash + self.position * price - sum(self.owed.values())

    def idle(self, price: Decimal) -> Decimal:
        return self.equity(price) - abs(self.position) * price

    def equity_per_share(self, price: Decimal) -> Decimal:
        """For a withdrawal, which leaves a losing short its leverage."""
        return min(price, self.equity(price) / -self.position) if self.position < 0 else price


class Books:
    def __init__(self) -> None:
        self.free, self.pockets = Pocket(), {product: Pocket() for product in [*SINGLES, *ROTATION]}
        self.pool = self.in_transit = ZERO  # parts of the unallotted cash: the rotation's cash, and pending deposits
        self.management = self.high_water_mark = self.hurdle = self.commissions = ZERO
        self.charged = {"management": ZERO, "performance": ZERO}
        self.is_invested = False

    def equity(self, prices: Prices) -> Decimal:
        return cents(self.free.equity() + sum(self._equity_in(product, prices) for product in self.pockets))

    def accrued(self, fee: str) -> Decimal:
        return cents(sum((pocket.owed[fee] for pocket in self.pockets.values()), self.free.owed[fee]))

    def record_deposit(self, amount: Decimal) -> None:
        self.free.cash += amount
        self.in_transit += amount
        self.high_water_mark += amount

    def invest_deposit(self, directions: dict[str, int], prices: Prices) -> None:
        amount, self.in_transit, self.is_invested = min(self.in_transit, cents(self.free.equity() - self.pool)), ZERO, True
        parts = self._parts(directions, prices, reserved=amount)
        spare = {part.name: cents(min(max(part.equity - part.held * part.price, ZERO),
                                      smallest_order(part.price) * part.price * (1 + COST_RATE))) for part in parts if part.price}
        stripped = [replace(part, equity=(rest := part.equity - spare.get(part.name, ZERO)), locked=min(part.locked, rest))
                    for part in parts]

        def invest(among: list[Part], cash: Decimal) -> Allocation:
            return Allocation(among, cash).deposit(cash, [*ROTATION, "free slots"])
        if invest(stripped, amount + sum(spare.values())).invested() > invest(parts, amount).invested() + amount / 100:
            for product in SINGLES.keys() & spare.keys():
                self._allot(product, -spare[product])
                amount += spare[product]
        allocation = invest(self._parts(directions, prices, reserved=amount), amount)
        self._fund(allocation, directions, prices, MINIMUM_ORDER)

    def rebalance(self, directions: dict[str, int], prices: Prices) -> None:
        allocation = Allocation(self._parts(directions, prices, sells=True)).rebalanced()
        buys = any(part.shares > part.held for part in allocation.counted)
        for part in allocation.parts:
            if part.name in self.pockets:
                self._reduce(part, part.shares * part.price if buys and part.price else part.capital, prices)
        sold = {part.name for part in allocation.counted if part.shares < part.held}
        buyers = {product: direction for product, direction in directions.items() if product not in sold}
        self._fund(Allocation(self._parts(directions, prices)).spend_free_cash(buys or bool(sold)), buyers, prices, ZERO)

    def withdraw(self, amount: Decimal, directions: dict[str, int], prices: Prices) -> None:
        self._accrue_performance_fee(prices)
        allocation = Allocation(self._payout_parts(prices), -amount)
        allocation.pay_out(amount)
        from_cash = [replace(part, capital=part.equity, locked=min(part.held * part.price, part.equity))
                     for part in allocation.parts]
        sold = ZERO
        for part in allocation.parts if level(from_cash, -amount) else from_cash:
            if part.name in self.pockets:
                sold += self._release(part.name, cents(max(self._equity_in(part.name, prices) - part.capital, ZERO)), prices)
            if part.name in [*ROTATION, "free slots"]:
                self.pool += cents(part.capital - part.equity)
        self._refill_pool()
        self._book_payout(amount, prices)
        allocation = Allocation(self._parts({}, prices, sells=True))
        allocation.restore(max(amount - sold, ZERO))
        if sellers := [part for part in allocation.counted if part.shares < part.held]:
            for part in sellers:
                self._reduce(part, part.capital, prices)
            self._fund(Allocation(self._parts(directions, prices)).spend_free_cash(buys=False), {}, prices, ZERO)

    def close_positions(self, prices: Prices) -> None:
        for product, pocket in self.pockets.items():
            self._trade(pocket, -pocket.position, prices[product])

    def leave(self, first_payout: Decimal, prices: Prices) -> Decimal:
        """Returns the sum of the payouts. A reserve divides it in two, and the fee of each payout is rounded down."""
        self._accrue_performance_fee(prices)
        paid = first_payout if first_payout < self.equity(prices) else ZERO
        if paid:
            self._book_payout(paid, prices)
        payout = paid + self.equity(prices)
        for fee in self.charged:
            self.charged[fee] += self.accrued(fee)
        self.free, self.pockets = Pocket(), {product: Pocket() for product in self.pockets}
        self.management = self.high_water_mark = self.pool = ZERO
        self.is_invested = False
        return payout

    def exit(self, product: str, price: Decimal) -> None:
        pocket = self.pockets[product]
        self._trade(pocket, -pocket.position, price)
        self._refill_pool()

    def enter(self, directions: dict[str, int], prices: Prices, minimums: Prices) -> None:
        """Opens the positions that are still flat. An order that is shared with other investors has no minimum."""
        self._refill_pool()
        flat = [product for product in directions if self.is_invested and not self.pockets[product].position]
        if members := [product for product in flat if product in ROTATION]:
            cash = self.pool + sum(self._equity_in(product, prices) for product in members)
            capital = min(self._rotation_equity(prices) / SLOTS, cash / len(members))
            for product in members:
                self._allot(product, cents(capital - self._equity_in(product, prices)))
        for product in flat:
            self._grow(product, directions[product], prices[product], minimums.get(product, ZERO))
        self._refill_pool()

    def end_day(self, closes: Prices, ends_period: bool) -> None:
        gross = self.equity(closes) + self.accrued("management") + self.accrued("performance")
        self.management += gross * RATES["management"] / 365
        self.hurdle += self.high_water_mark * RATES["hurdle"] / 365
        gain = gross - cents(self.management) - self.high_water_mark - self.hurdle
        fees = {"management": cents(self.management), "performance": cents(max(gain, ZERO) * RATES["performance"])}
        for fee, amount in fees.items():
            self._spread(fee, ZERO if ends_period else amount, closes)
            if ends_period:
                self.free.cash -= amount
                self.charged[fee] += amount
        if ends_period:
            self.management -= fees["management"]
            self.high_water_mark, self.hurdle = max(self.high_water_mark, self.equity(closes)), ZERO
        self._refill_pool()

    def _refill_pool(self) -> None:
        """Moves the spare cash of the rotation's subscriptions back to their shared pool."""
        for product in ROTATION:
            self._allot(product, -cents(max(self.pockets[product].equity(price=ZERO), ZERO)))

    def _spread(self, fee: str, total: Decimal, prices: Prices) -> None:
        """Allocates an accrued fee to the pockets: an increase by their equity, and a decrease by the amounts that they owe."""
        change = total - self.accrued(fee)
        priced = [(self.free, ZERO), *((pocket, prices[product]) for product, pocket in self.pockets.items())]
        weights = [max(pocket.equity(price), ZERO) if change > 0 else pocket.owed[fee] for pocket, price in priced]
        for (pocket, _), weight in zip(priced, weights if change else []):
            pocket.owed[fee] += change * weight / sum(weights)

    def _accrue_performance_fee(self, prices: Prices) -> Decimal:
        gain = self.equity(prices) + self.accrued("performance") - self.high_water_mark - self.hurdle
        fee = max(gain, ZERO) * RATES["performance"]
        self._spread("performance", cents(fee), prices)
        return fee

    def _book_payout(self, amount: Decimal, prices: Prices) -> None:
        """A withdrawal of a fraction of the equity pays that fraction of the performance fee."""
        fee = self._accrue_performance_fee(prices)
        fraction = amount / (self.equity(prices) + cents(fee) - fee)
        self.free.cash -= amount + cents(fee * fraction)
        self.charged["performance"] += cents(fee * fraction)
        self.high_water_mark *= 1 - fraction
        self.hurdle *= 1 - fraction
        self._accrue_performance_fee(prices)
        self.pool = max(min(self.pool, self.free.cash), ZERO)

    def _parts(self, directions: dict[str, int], prices: Prices, reserved: Decimal = ZERO, sells: bool = False) -> list[Part]:
        def part_of(product: str, weight: Decimal) -> Part:
            price, held = prices[product], abs(self.pockets[product].position)
            equity = max(self._equity_in(product, prices), ZERO)
            is_saving = product in directions and equity < smallest_order(price) * price * (1 + COST_RATE)
            return Part(product, weight, equity, price if held or is_saving else ZERO, held, ZERO if sells else equity, equity)
        slots = [part_of(product, ROTATION_WEIGHT / SLOTS) for product in ROTATION if self.pockets[product].position]
        slots.append(Part("free slots", ROTATION_WEIGHT * (SLOTS - len(slots)) / SLOTS, ZERO))
        level(slots, self.pool)
        return [*(part_of(product, weight) for product, weight in SINGLES.items()),
                *(replace(slot, equity=slot.capital) for slot in slots),
                Part("cash", CASH_WEIGHT, self.free.equity() - self.pool - self.in_transit - reserved)]

    def _payout_parts(self, prices: Prices) -> list[Part]:
        return [replace(part, price=self.pockets[part.name].equity_per_share(part.price)) if part.price else part
                for part in self._parts({}, prices, sells=True)]

    def _fund(self, allocation: Allocation, buyers: dict[str, int], prices: Prices, minimum: Decimal) -> None:
        slots = [part for part in allocation.parts if part.name in [*ROTATION, "free slots"]]
        change = cents(sum((slot.capital - slot.equity for slot in slots), ZERO))
        self.pool += change
        for part in allocation.parts:
            buys = part.name in buyers and (part.shares > part.held or not part.held)
            if buys or part.name in SINGLES:
                self._allot(part.name, -cents(max(self._equity_in(part.name, prices), ZERO) - part.capital))
            if buys:
                self._grow(part.name, buyers[part.name], prices[part.name], minimum)
        members = {product: direction for product, direction in buyers.items() if product in ROTATION and change}
        self.enter(members, prices, dict.fromkeys(members, minimum))

    def _sell(self, product: str, shares: int, prices: Prices) -> None:
        pocket = self.pockets[product]
        self._trade(pocket, shares if pocket.position < 0 else -shares, prices[product])

    def _reduce(self, part: Part, capital: Decimal, prices: Prices) -> None:
        """Makes the part's sale, and releases its equity above `capital`."""
        pocket, price = self.pockets[part.name], prices[part.name]
        surplus = pocket.equity(price) - min(capital, part.capital - abs(part.shares - part.held) * price * COST_RATE)
        self._sell(part.name, max(part.held - part.shares, 0), prices)
        self._allot(part.name, -cents(max(min(surplus, pocket.idle(price)), ZERO)))
        self._refill_pool()

    def _release(self, product: str, amount: Decimal, prices: Prices) -> Decimal:
        """Returns the value of the sale that was needed."""
        pocket, price, shares = self.pockets[product], prices[product], 0
        if amount > max(pocket.idle(price), ZERO):
            tied = pocket.equity_per_share(price)
            missing = amount + abs(pocket.position) * tied - pocket.equity(price)
            shares = max(ceil(missing / (tied - price * COST_RATE)), smallest_order(price))
            self._sell(product, shares, prices)
        self._allot(product, -amount)
        return shares * price

    def _equity_in(self, product: str, prices: Prices) -> Decimal:
        return self.pockets[product].equity(prices[product])

    def _rotation_equity(self, prices: Prices) -> Decimal:
        return self.pool + sum(self._equity_in(product, prices) for product in ROTATION)

    def _allot(self, product: str, amount: Decimal) -> None:
        self.free.cash -= amount
        self.pockets[product].cash += amount
        self.pool -= amount * (product in ROTATION)

    def _grow(self, product: str, direction: int, price: Decimal, minimum: Decimal) -> None:
        shares = int(self.pockets[product].idle(price) / (1 + COST_RATE) / price)
        if shares * price >= minimum:
            self._trade(self.pockets[product], direction * shares, price)

    def _trade(self, pocket: Pocket, quantity: int, price: Decimal) -> None:
        pocket.position += quantity
        pocket.cash -= quantity * price + abs(quantity) * COMMISSION
        self.commissions += abs(quantity) * COMMISSION
