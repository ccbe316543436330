"""Each investor's books, calculated from the bank's payments and from the mock broker's fills, charges and prices.

The account's journal supplies only its decisions: who got how many shares of a trade, how capital was allotted, and which fees it
assessed. final_books.py checks these decisions, and compares the account's figures with the ledger's.
"""

from __future__ import annotations

from collections import defaultdict
from decimal import Decimal
from itertools import groupby
from typing import Collection, Iterable, Iterator, NamedTuple

from .broker import Fill, Posting, split_ratio, to_cents
from .clock import DAY
from .plan import Json, plain
from .record import AccountRecord
from .stack import Stack

ZERO = Decimal(0)
RESOLUTION = Decimal("1e-9")  # of the account's prices and quantities, and of its test for a proportional commission


class Entry(NamedTuple):
    """A change of one subscription's position and cash. Amounts are in the product's currency."""
    time: int  # at the broker
    serial: int  # of the event that booked it. Zero for a dividend, which needs no decision
    subscription: str
    product: str
    quantity: Decimal
    cash: Decimal
    costs: Decimal  # the size of a commission or a dividend within `cash`, which the account may book later


class Valuation(NamedTuple):
    """The P&L since the start, before the manager's fees.

    The account learns each product's price at another moment. `low` and `high` therefore take each product at its own worst and
    best moment of the UTC day so far.
    """
    time: int
    opening: Decimal  # at the end of the previous UTC day
    low: Decimal
    high: Decimal


class Fee(NamedTuple):
    payer: str
    kind: str
    source: str  # only for a provider's share
    recipient: str


def total(amounts: Iterable[Decimal]) -> Decimal:
    return sum(amounts, ZERO)


def pro_rata(amount: Decimal, weights: dict[str, Decimal]) -> defaultdict[str, Decimal]:
    whole = total(weights.values())
    return defaultdict(Decimal, {name: amount * weight / whole for name, weight in weights.items() if whole})


class Ledger:
    def __init__(self, live: AccountRecord, stack: Stack) -> None:
        self.live, self.stack, self.broker, self.plan = live, stack, stack.broker, stack.broker.plan
        self.unit = Decimal(self.plan.profile["account"].get("minimumUnit", "0.01"))
        self.errors: list[str] = []  # the journal's decisions that contradict the broker's records
        self.entries: list[Entry] = []
        self.owners = {held["subscription"]: row["investor"]
                       for row in live.statement["investors"] for held in row["subscriptions"]}
        self.owners.update({name: row.investor for name, row in stack.subscriptions.items()})
        self.investors = sorted({*stack.payments, *(row["investor"] for row in live.statement["investors"])})
        self._rounding: defaultdict[str, Decimal] = defaultdict(Decimal)  # by investor
        self._prices = sorted(self._list_prices(), key=lambda row: row[0])
        self._imports: defaultdict[str, Decimal] = defaultdict(Decimal)  # their value, by investor
        self._book_imports()
        self._book_assignments(self._book_fills())
        self._book_crosses()
        self._book_fractions()
        for posting in self.broker.postings:
            (self._book_split if posting.fact["kind"] == "split" else self._book_dividend)(posting)
        self.fees: defaultdict[Fee, Decimal] = defaultdict(Decimal)  # charged and accrued
        self.fee_peaks: defaultdict[Fee, Decimal] = defaultdict(Decimal)  # an accrued fee falls again with the equity
        self._read_fees()

    def subscriptions_of(self, investor: str) -> set[str]:
        return {name for name, owner in self.owners.items() if owner == investor}

    def payments(self, investor: str) -> list[Decimal]:
        """Imported shares count as a deposit."""
        return [*self.stack.payments.get(investor, []), self._imports[investor]]

    def positions(self, investor: str) -> dict[tuple[str, str], Decimal]:
        """The open positions, by subscription and product. A currency that was bought is cash."""
        held: defaultdict[tuple[str, str], Decimal] = defaultdict(Decimal)
        for entry in self.entries:
            if self.owners[entry.subscription] == investor and entry.product not in self.plan.base_currencies:
                held[entry.subscription, entry.product] += entry.quantity
        return {key: quantity for key, quantity in held.items() if quantity}

    def cash_of(self, entry: Entry, time: int) -> Decimal:
        """The entry's cash in all currencies, at the exchange rates of that time."""
        if entry.product in self.plan.base_currencies:
            return entry.cash + entry.quantity * self.price_at(entry.product, time)
        return entry.cash * self.broker.exchange_rate(entry.product, time)

    def price_at(self, product: str, time: int) -> Decimal:
        trade = self.broker.markets[product].last_trade(time)
        return trade[0] if trade else ZERO

    def cash(self, investor: str) -> Decimal:
        """The cash and the unpaid dividends, after the manager's fees."""
        now = self.broker.clock.now()
        traded = total(self.cash_of(entry, now) for entry in self.entries if self.owners[entry.subscription] == investor)
        fees = total(amount * ((fee.recipient == investor) - (fee.payer == investor)) for fee, amount in self.fees.items())
        return total(self.payments(investor)) + traded + fees

    def equity(self, investor: str) -> Decimal:
        return self.cash(investor) + total(self.broker.value_of(product, quantity)
                                           for (_, product), quantity in self.positions(investor).items())

    def rounding(self, investor: str) -> Decimal:
        """The most by which the account's own rounding can move the investor's equity."""
        return self._rounding[investor]

    def allotted_before(self, name: str, event: Json) -> Decimal:
        return total(Decimal(body["amount"]) * (1 if body["message"] == "CapitalAllotted" else -1)
                     for _, body in self.live.events("CapitalAllotted", "CapitalReleased")
                     if body["serial"] < event["serial"] and body["subscription"] == name)

    def fees_paid_at_most(self, investor: str) -> Decimal:
        return total(peak for fee, peak in self.fee_peaks.items() if fee.payer == investor)

    def valuations(self, subscriptions: Collection[str], times: Iterable[int] = ()) -> Iterator[Valuation]:
        """Values the subscriptions at every price and trade, at the start of every UTC day, and at the given times."""
        entries: defaultdict[int, list[Entry]] = defaultdict(list)
        for entry in self.entries:
            if entry.subscription in subscriptions:
                entries[entry.time].append(entry)
        quotes = {time: list(rows) for time, rows in groupby(self._prices, key=lambda row: row[0])}
        held, cash, prices, profits = (dict.fromkeys(self.plan.products, ZERO) for _ in range(4))
        day, opening, lows, highs = None, ZERO, profits, profits
        for time in sorted({*entries, *quotes, *times, *range(self.plan.start // DAY * DAY, self.broker.clock.now(), DAY)}):
            if time // DAY != day:
                day, opening, lows, highs = time // DAY, total(profits.values()), dict(profits), dict(profits)
            for entry in entries.get(time, []):
                held[entry.product] += entry.quantity
                cash[entry.product] += entry.cash
            prices.update({product: price for _, product, price in quotes.get(time, [])})
            for product, terms in self.plan.products.items():
                rate = prices[self.plan.pairs[product]] if product in self.plan.pairs else Decimal(1)
                profits[product] = (cash[product] + held[product] * prices[product] * terms.multiplier) * rate
                lows[product], highs[product] = min(lows[product], profits[product]), max(highs[product], profits[product])
            yield Valuation(time, opening, total(lows.values()), total(highs.values()))

    def _list_prices(self) -> Iterator[tuple[int, str, Decimal]]:
        """Every price that the broker has shown. A close belongs to the day that it ends, and a fill's price lasts a moment."""
        for product, market in self.broker.markets.items():
            history = market.bars_between(0, self.plan.start)[-1:]
            for bar in history + market.bars_between(self.plan.start, self.broker.clock.now()):
                opens, closes = market.hours_of(bar.time)
                yield from ((opens, product, bar.open), (closes - 1, product, bar.close))
        for fill in self.broker.fills:
            yield fill.time, fill.order.product, fill.price
            if current := self.broker.markets[fill.order.product].latest_bar(fill.time):
                yield fill.time + 1, fill.order.product, current.open
        for posting in self.broker.postings:
            if posting.fact["kind"] == "split":
                yield posting.time, posting.fact["product"], self._price_after(posting)

    def _price_after(self, split: Posting) -> Decimal:
        last = self.broker.markets[split.fact["product"]].latest_bar(split.time - 1)
        return last.close / split_ratio(split.fact) if last else ZERO

    def _book_trade(self, fill: Fill, serial: int, name: str, quantity: Decimal, commission: Decimal) -> None:
        """`quantity` is net of a fee in coins, and pays its share of the whole purchase."""
        unit_value = fill.price * self.plan.products[fill.order.product].multiplier
        notional = fill.quantity * unit_value
        paid = to_cents(notional) if self.broker.rules.rounds_to_cents else notional
        cash = -paid * quantity / (fill.quantity - fill.coin_fee) - commission
        self.entries.append(Entry(fill.time, serial, name, fill.order.product, quantity, cash, abs(cash + quantity * unit_value)))
        self._rounding[self.owners[name]] += RESOLUTION * (1 + abs(unit_value))

    def _book_fills(self) -> list[Fill]:
        """Books the fills of the account's orders, and returns the others. A batch shares its commissions by notional."""
        unbooked = list(self.broker.fills)
        batches: defaultdict[str, list[tuple[int, Fill, list[Json]]]] = defaultdict(list)
        for _, body in self.live.events("FillSplit"):
            product, price = body["batch"].rpartition("#")[0], Decimal(body["price"])
            quantity = total(Decimal(row["quantity"]) for row in body["rows"])
            fill = next((fill for fill in unbooked if fill.order.client_id and (
                fill.order.product, fill.quantity - fill.coin_fee, fill.price) == (product, quantity, price)), None)
            if fill:
                unbooked.remove(fill)
                batches[body["batch"]].append((body["serial"], fill, body["rows"]))
            else:
                self.errors.append(f"the fill of {plain(quantity)} {product} at {plain(price)} did not happen at the broker")
        for fills in batches.values():
            notional = total(abs(fill.quantity - fill.coin_fee) * abs(fill.price) for _, fill, _ in fills)
            rate = total(fill.fee for _, fill, _ in fills) / notional if notional else ZERO
            for serial, fill, rows in fills:
                for row in rows:
                    name, quantity = row["intent"].rpartition("#")[0], Decimal(row["quantity"])
                    self._book_trade(fill, serial, name, quantity, abs(quantity * fill.price) * rate)
        return unbooked

    def _book_assignments(self, fills: list[Fill]) -> None:
        """Books manual trades at the broker's price and fee, whatever the operator has typed. The oldest is assigned first."""
        rests = {fill.id: fill.quantity - fill.coin_fee for fill in fills}
        for _, drift in self.live.events("DriftResolved"):
            if drift["kind"] != "position" or not drift.get("subscription"):
                continue
            quantity = Decimal(drift["quantity"])
            for fill in fills:
                if not fill.order.client_id and fill.order.product == drift["product"] and rests[fill.id] * quantity > 0:
                    part = min(rests[fill.id], quantity, key=Decimal.copy_abs)
                    commission = fill.fee * part / (fill.quantity - fill.coin_fee)
                    self._book_trade(fill, drift["serial"], drift["subscription"], part, commission)
                    rests[fill.id], quantity = rests[fill.id] - part, quantity - part
            if quantity:
                self.errors.append(f"{drift['subscription']} was assigned {plain(quantity)} {drift['product']}, which the broker "
                                   "did not trade")
        self.errors += [f"the fill of {plain(rests[fill.id])} {fill.order.product} at {plain(fill.price)} belongs to no investor"
                        for fill in fills if rests[fill.id]]

    def _is_recent_price(self, product: str, price: Decimal, at: int) -> bool:
        """Whether the price is within a tick of the prices of the last two bars, or since."""
        market, tick = self.broker.markets[product], self.plan.products[product].tick
        since = market.bars_between(0, at - market.hours_of(0).opens + 1)[-2:][0].time
        shown = [shown for time, name, shown in self._prices if name == product and since <= time <= at]
        return min(shown) - tick < price < max(shown) + tick

    def _book_imports(self) -> None:
        """Books the shares that the rehearsal has delivered. The account chooses their subscription and their price."""
        for at, imported in self.live.events("BalancesImported"):
            for investor, holding in ((row["investor"], holding) for row in imported["rows"] for holding in row["holdings"]):
                product, price = holding["product"], Decimal(holding["price"])
                quantity = self.stack.imported.get(investor, {}).get(product, ZERO)
                if not self._is_recent_price(product, price, at):
                    self.errors.append(f"the import of {product} at {plain(price)} is off the broker's prices")
                value = quantity * price * self.plan.products[product].multiplier
                self.entries.append(Entry(at, imported["serial"], holding["subscription"], product, quantity, -value, ZERO))
                self._imports[investor] += value * self.broker.exchange_rate(product, at)

    def _book_crosses(self) -> None:
        """The broker does not see a cross, or lots that move between an investor's subscriptions."""
        for at, cross in self.live.events("InternalNettingSettled"):
            product, price = cross["batch"].rpartition("#")[0], Decimal(cross["mid"])
            quantities = [(row["intent"].rpartition("#")[0], Decimal(row["quantity"])) for row in cross["rows"]]
            self._book_cross(f"the cross {cross['batch']}", at, cross["serial"], product, price, quantities)

    def _book_fractions(self) -> None:
        """Books the fractions of a lot that have passed between investors."""
        for at, passed in self.live.events("PositionsConverted"):
            if passed["kind"] != "cash_in_lieu":
                continue
            product, subject = passed["product"], f"the transfer of fractions of {passed['product']}"
            quantities = [(row["subscription"], Decimal(row["after"]) - Decimal(row["before"])) for row in passed["rows"]]
            if not all(self.broker.is_too_small(product, quantity) for _, quantity in quantities):
                self.errors.append(f"{subject} moved a quantity that the broker could have traded")
            self._book_cross(subject, at, passed["serial"], product, Decimal(passed["price"]), quantities)

    def _book_cross(self, subject: str, at: int, serial: int, product: str, price: Decimal,
                    quantities: list[tuple[str, Decimal]]) -> None:
        if total(quantity for _, quantity in quantities) or not self._is_recent_price(product, price, at):
            self.errors.append(f"{subject} at {plain(price)} is unbalanced, or off the broker's prices")
        unit_value = price * self.plan.products[product].multiplier
        self.entries += [Entry(at, serial, name, product, quantity, -quantity * unit_value, ZERO)
                         for name, quantity in quantities]

    def _holders(self, posting: Posting) -> dict[str, Decimal]:
        held: defaultdict[str, Decimal] = defaultdict(Decimal)
        for entry in self.entries:
            if entry.product == posting.fact["product"] and entry.time <= posting.time:
                held[entry.subscription] += entry.quantity
        return {name: quantity for name, quantity in held.items() if quantity}

    def _book_dividend(self, posting: Posting) -> None:
        """Longs receive it and shorts pay it. The net side shares the broker's rounding, and the longs share the tax."""
        product, held = posting.fact["product"], self._holders(posting)
        per_share, net = Decimal(posting.fact["per_unit"]) * self.plan.products[product].multiplier, total(held.values())
        roundings = pro_rata(posting.amount - net * per_share, {name: size for name, size in held.items() if size * net > 0})
        taxes = pro_rata(posting.tax, {name: size for name, size in held.items() if size > 0})
        for name, quantity in held.items():
            cash = quantity * per_share + roundings[name] - taxes[name]
            self.entries.append(Entry(posting.time, 0, name, product, ZERO, cash, abs(cash)))
            self._rounding[self.owners[name]] += RESOLUTION

    def _book_split(self, posting: Posting) -> None:
        """The account chooses whose shares are rounded up. Fractions are settled at the last close."""
        fact, product, price = posting.fact, posting.fact["product"], self._price_after(posting)
        lot, _, multiplier = self.plan.products[product]
        splits = [body for _, body in self.live.events("PositionsConverted")
                  if (body["kind"], body["product"]) == ("split", product)]
        # An adapter may give the ex-date another time of day.
        split: Json = next((body for body in splits if abs(body["effective_at"] - fact["effective_at"]) < DAY), {})
        after = defaultdict(Decimal, {row["subscription"]: Decimal(row["after"]) for row in split.get("rows", [])})
        in_lieu = (posting.position_before * fact["new_shares"] / fact["old_shares"] - posting.position) * price
        for name, before in self._holders(posting).items():
            fraction = before * fact["new_shares"] / fact["old_shares"] - after[name]
            if abs(fraction) >= lot or total(after.values()) != posting.position:
                self.errors.append(f"the split of {product} turned {plain(before)} shares of {name} into {plain(after[name])}")
            self.entries.append(Entry(posting.time, split.get("serial", 0), name, product, after[name] - before,
                                      fraction * price * multiplier, ZERO))
            self._rounding[self.owners[name]] += RESOLUTION + abs(posting.amount - in_lieu)  # any holder may bear the broker's

    def _read_fees(self) -> None:
        charged: defaultdict[Fee, Decimal] = defaultdict(Decimal)
        for _, body in self.live.events("FeesAssessed"):
            for row in body["rows"]:
                fee = Fee(row["investor"], row["kind"], row["source"], row["recipient"])
                charged[fee] += Decimal(row["charged"])
                self.fees[fee] = charged[fee] + Decimal(row["accrued"]) // self.unit * self.unit
                self.fee_peaks[fee] = max(self.fee_peaks[fee], self.fees[fee])
