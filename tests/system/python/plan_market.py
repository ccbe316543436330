"""The plans of the plans' year, and their prices, dividends and costs."""

from __future__ import annotations

import csv
import gzip
from decimal import Decimal
from math import ceil
from typing import NamedTuple

from rehearsal_accounts import DAILY_BARS
from rehearsal_stops import EpisodePlan
from tallystick.rehearsal.clock import DAY, from_iso
from tallystick.rehearsal.market import EXCHANGE_MIDNIGHT
from tallystick.rehearsal.plan import Bar, Json, Product

Prices = dict[str, Decimal]


class PlanPart(NamedTuple):
    source: str  # empty for a held part
    products: list[str]
    weight: Decimal
    slots: int = 1


LONG, SHORT = PlanPart("long", ["SPY"], Decimal("0.4")), PlanPart("short", ["IBM"], Decimal("0.2"))
ROTATION = PlanPart("rotation", ["AAPL", "EEM", "QQQ"], Decimal("0.3"), slots=2)
PLANS = {"main": [LONG, SHORT, ROTATION],
         "club": [PlanPart("", ["CORE"], Decimal("0.6")), PlanPart("", ["EURO"], Decimal("0.4"))]}
SOURCES = {product: part.source for part in PLANS["main"] for product in part.products}
# The club's funds have the prices of these. Those of EURO count as euros.
SYMBOLS = {**{product: product for product in SOURCES}, "CORE": "SPY", "EURO": "QQQ"}
PAIR = "EURUSD"
FEE_RATE, MINIMUM_COMMISSION, MINIMUM_ORDER = Decimal("0.0005"), Decimal(1), Decimal(100)
RESERVE = Decimal("0.005")  # of each order, as docs/reference/plans.md#trading-costs promises
RATES = {"management": Decimal("0.02"), "performance": Decimal("0.2"), "hurdle": Decimal("0.05")}
MOMENTUM_DAYS = 20
DIVIDEND_YIELD = Decimal("0.005")  # of each payment, in every third cycle
DIVIDEND_DELAY = 3  # trading days from the ex-date to the pay date


class Span(NamedTuple):
    first: str
    end: str
    cycle: int  # trading days between two top-ups of an investor, and between two rounds of signals


SPANS = {"weeks": Span("2018-10-22", "2018-11-08", 5), "year": Span("2017-12-28", "2019-01-05", 21)}


def smallest_order(price: Decimal) -> Decimal:
    """The value of the smallest order that the broker accepts with certainty."""
    return ceil(MINIMUM_ORDER * (1 + RESERVE) / price) * price


def read_bars(file: str, decimals: int) -> list[Bar]:
    with gzip.open(DAILY_BARS / file, "rt") as lines:
        return [Bar(from_iso(date), *(round(Decimal(number), decimals) for number in numbers[:4]), Decimal(10**9))
                for date, *numbers in list(csv.reader(lines))[1:] if "2017-10" < date < "2019-02"]


class RealPrices(EpisodePlan):
    base_currencies, pairs = {PAIR: "EUR"}, {"EURO": PAIR}

    def __init__(self, span: Span) -> None:
        super().__init__(SYMBOLS)
        self.bar_length, self.timeframe = DAY, "1d"
        self.start, self.end = from_iso(span.first), from_iso(span.end)
        self.backtest["venue"].update(taker_fee=FEE_RATE, per_order_min=MINIMUM_COMMISSION, half_spread_ticks=1)
        for product, symbol in SYMBOLS.items():
            self.bars[product] = [bar for bar in read_bars(f"equity/{symbol}.csv.gz", 2)
                                  if self.start - 2 * MOMENTUM_DAYS * DAY <= bar.time < self.end]
        # The pair trades when the shares do. Its data ends with 2018, so its last bar is repeated.
        rates = read_bars("forex/EURUSD_oanda_quote.csv.gz", 4)
        self.products[PAIR] = Product(Decimal(1), Decimal("0.0001"), Decimal(1))
        self.bars[PAIR] = [max(rate for rate in rates if rate.time <= bar.time)._replace(time=bar.time)
                           for bar in self.bars["SPY"]]
        self.steps = [bar.time for bar in self.bars["SPY"] if bar.time >= self.start]
        self.facts = [self.dividend(product, day) for i, product in enumerate(SYMBOLS)
                      for day in range(i + 1, len(self.steps) - DIVIDEND_DELAY, 3 * span.cycle)]

    def dividend(self, product: str, day: int) -> Json:
        """Dividends are synthetic, so that a short span has them too. Each is paid while the node sleeps."""
        price = next(bar.open for bar in self.bars[product] if bar.time == self.steps[day])
        return {"kind": "dividend", "product": product, "per_unit": f"{price * DIVIDEND_YIELD:.3f}",
                "effective_at": self.steps[day] + EXCHANGE_MIDNIGHT,
                "pay_at": self.steps[day + DIVIDEND_DELAY] + EXCHANGE_MIDNIGHT}
