"""An independent reference model of the books of an investor on an investment plan. It reads nothing from the system.

The plan has two single products, a rotation that holds SLOTS of its products at a time, and cash. Every part has a leverage of 1
and invests all its capital. Costs are per share, so each investor's books are exact to the cent.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from decimal import ROUND_FLOOR, Decimal

Prices = dict[str, Decimal]

ZERO, CENT = Decimal(0), Decimal("0.01")
SINGLES = {"SPY": Decimal("0.4"), "IBM": Decimal("0.2")}
ROTATION, ROTATION_WEIGHT, SLOTS = ["AAPL", "EEM", "QQQ"], Decimal("0.3"), 2
CASH_WEIGHT = 1 - sum(SINGLES.values()) - ROTATION_WEIGHT
RATES = {"management": Decimal("0.02"), "performance": Decimal("0.2"), "hurdle": Decimal("0.05")}
COMMISSION = HALF_SPREAD = CENT
SLIPPAGE_RESERVE = Decimal("1.005")


def cents(amount: Decimal) -> Decimal:
    return round(amount, 12).quantize(CENT, ROUND_FLOOR)


def divide(amount: Decimal, parts: list[tuple[Decimal, Decimal]]) -> list[Decimal]:
    """Divides `amount` among `parts`, which are (weight, equity) pairs, starting with the most underweight.

    It bisects for the level of equity per weight to which `amount` can raise them.
    """
    def shares(level: Decimal) -> list[Decimal]:
        return [max(level * weight - max(equity, ZERO), ZERO) for weight, equity in parts]
    low, high = ZERO, Decimal(10**9)
    for _ in range(80):
        middle = (low + high) / 2
        low, high = (middle, high) if sum(shares(middle)) < amount else (low, middle)
    return [cents(share) for share in shares(low)]


@dataclass
class Pocket:
    """A subscription, or an investor's unallotted cash."""
    cash: Decimal = ZERO
    position: int = 0
    owed: defaultdict[str, Decimal] = field(default_factory=lambda: defaultdict(Decimal))  # its share of each accrued fee

    def equity(self, price: Decimal = ZERO) -> Decimal:
        return self.cash + self.position * price - sum(self.owed.values())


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
        amount, self.in_transit, self.is_invested = self.in_transit, ZERO, True
        self._invest(amount, directions, prices)

    def rebalance(self, directions: dict[str, int], prices: Prices) -> None:
        total, buyers = self.equity(prices) - self.in_transit, dict(directions)
        for product, pocket in self.pockets.items():
            price, target = prices[product], total * SINGLES.get(product, ROTATION_WEIGHT / SLOTS)
            surplus, excess = pocket.equity(price) - target, abs(pocket.position) - int(target / price)
            if excess > 0:
                self._trade(pocket, -excess * buyers.pop(product), price)
            self._allot(product, -cents(max(min(surplus, pocket.equity(price) - abs(pocket.position) * price), ZERO)))
        self.pool = ZERO
        self._invest(self.free.equity() - self.in_transit, buyers, prices, rebalances=True)

    def exit(self, product: str, price: Decimal) -> None:
        pocket = self.pockets[product]
        self._trade(pocket, -pocket.position, price)
        self._refill_pool()

    def enter(self, directions: dict[str, int], prices: Prices) -> None:
        """Opens the positions that are still flat."""
        self._refill_pool()
        flat = [product for product in directions if self.is_invested and not self.pockets[product].position]
        if members := [product for product in flat if product in ROTATION]:
            cash = self.pool + sum(self._equity_in(product, prices) for product in members)
            capital = min(self._rotation_equity(prices) / SLOTS, cash / len(members))
            for product in members:
                self._allot(product, cents(capital - self._equity_in(product, prices)))
        for product in flat:
            self._grow(product, directions[product], prices[product])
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

    def _invest(self, amount: Decimal, directions: dict[str, int], prices: Prices, rebalances: bool = False) -> None:
        *singles, rotation, _ = divide(amount, [
            *((weight, self._equity_in(product, prices)) for product, weight in SINGLES.items()),
            (ROTATION_WEIGHT, self._rotation_equity(prices)),
            (CASH_WEIGHT, self.free.equity() - self.pool - self.in_transit - amount)])
        shares = dict(zip(SINGLES, singles))
        if rotation:
            self.pool += rotation
            held = [product for product in ROTATION if self.pockets[product].position]
            rest = sum((self._equity_in(product, prices) for product in ROTATION if product not in held), ZERO)
            shares.update(zip(held, divide(self.pool, [*((Decimal(1), self._equity_in(product, prices)) for product in held),
                                                       (Decimal(SLOTS - len(held)), rest)])))
        for product, share in shares.items():
            self._allot(product, share)
            if (share or rebalances) and product in directions:
                self._grow(product, directions[product], prices[product])
        self.enter(directions, prices)

    def _equity_in(self, product: str, prices: Prices) -> Decimal:
        return self.pockets[product].equity(prices[product])

    def _rotation_equity(self, prices: Prices) -> Decimal:
        return self.pool + sum(self._equity_in(product, prices) for product in ROTATION)

    def _allot(self, product: str, amount: Decimal) -> None:
        self.free.cash -= amount
        self.pockets[product].cash += amount
        self.pool -= amount * (product in ROTATION)

    def _grow(self, product: str, direction: int, price: Decimal) -> None:
        pocket = self.pockets[product]
        unused = max(pocket.equity(price) - abs(pocket.position) * price, ZERO)
        self._trade(pocket, direction * int(unused / SLIPPAGE_RESERVE / price), price)

    def _trade(self, pocket: Pocket, quantity: int, price: Decimal) -> None:
        pocket.position += quantity
        pocket.cash -= quantity * price + abs(quantity) * (HALF_SPREAD + COMMISSION)
        self.commissions += abs(quantity) * COMMISSION
