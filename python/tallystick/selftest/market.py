"""The tested product's trading rules, and the sizes and prices that follow from them."""

from decimal import Decimal
from math import ceil

from .link import Json

FEE_IN_KIND_MAX = Decimal("0.015")
# Resting orders must not fill, and must stay within an exchange's price band.
BID_RATIO, OFFER_RATIO, STOP_RATIO = Decimal("0.97"), Decimal("1.03"), Decimal("0.95")
LOWEST_PRICE_RATIO = Decimal("0.85")  # an adapter may give the stop a limit below its trigger
UNDECLARED_MINIMUM = 10  # in dollars or euros. Some spot exchanges enforce a minimum value that they do not publish


def number(row: Json, name: str, default: int = 0) -> Decimal:
    return Decimal(row.get(name) or default)


def plain(value: Decimal) -> str:
    return f"{value.normalize() + 0:f}"


def round_down(value: Decimal, unit: Decimal) -> Decimal:
    return value // unit * unit


def round_up(value: Decimal, unit: Decimal) -> Decimal:
    return ceil(value / unit) * unit


class Market:
    def __init__(self, instrument: Json, price: Decimal, currency: str) -> None:
        self.instrument, self.price = instrument, price
        self.lot, self.tick = number(instrument, "lot"), number(instrument, "tick")
        self.stop_lot = Decimal(instrument.get("stop_lot") or self.lot)
        self.multiplier = number(instrument, "multiplier", 1)
        self.base: str = instrument.get("base") or ""  # only on a spot market
        self.has_fractions = not self.base and self.lot < self.stop_lot  # of a share, which no stop can cover
        self.currency: str = instrument.get("currency") or currency
        self.is_closed = instrument.get("market_open") is False or (
            instrument.get("market_open") is None and not instrument["tradable"] and bool(instrument.get("next_change")))

    def price_at(self, ratio: Decimal) -> str:
        return plain((round_down if ratio < 1 else round_up)(self.price * ratio, self.tick))

    def minimum(self, price: Decimal, default_notional: int = 0) -> Decimal:
        by_value = number(self.instrument, "min_notional", default_notional) / (price * self.multiplier)
        return round_up(max(self.lot, number(self.instrument, "min_quantity"), by_value), self.lot)

    def smallest_fraction(self) -> Decimal:
        return self.minimum(self.price * LOWEST_PRICE_RATIO)

    def smallest_purchase(self) -> Decimal:
        """The size that can still be sold at the stop's price, after a fee in the base asset."""
        notional = UNDECLARED_MINIMUM if self.base and self.currency.startswith(("USD", "EUR")) else 0
        sale = round_up(self.minimum(self.price * LOWEST_PRICE_RATIO, notional), self.stop_lot or self.lot)
        return round_up(sale / (1 - FEE_IN_KIND_MAX), self.lot) if self.base else sale

    def is_flat(self, quantity: Decimal) -> bool:
        """Dust on a spot market cannot be sold, and the node does not count it as a position."""
        return abs(quantity) < self.minimum(self.price) if self.base else quantity == 0
