"""Mock broker for the drills. It runs on the real clock, with one-second bars whose price the drill sets."""

from __future__ import annotations

import threading
import time
from contextlib import contextmanager
from decimal import Decimal
from typing import Iterator

from ..rehearsal.broker import BrokerRules, MockBroker
from ..rehearsal.clock import MINUTE, SECOND, ShiftedClock
from ..rehearsal.plan import Bar, Plan, Product

# Each kind of broker's protection against a delayed order: a deadline, the rejection of a repeated client id, or none.
LATE_ORDERS = {"deadline": "deadline", "unique-id": "unique_id", "neither": ""}
STRATEGIES = {"AAA": "rules", "BBB": "python"}  # the strategy that trades each product
STOP_PRICE, ENTRY_PRICE = Decimal(100), Decimal(101)
CASH = Decimal(100_000)


class RealClock(ShiftedClock):
    def __init__(self) -> None:
        """Skips the base class's shared clock file, because the nodes read the system clock too."""

    def now(self) -> int:
        return time.time_ns()


def flat_bar(opens: int, price: Decimal) -> Bar:
    return Bar(opens, price, price, price, price, Decimal(1_000_000))


class FlatPlan(Plan):
    """A minimal rehearsal plan with constant prices. It has only the attributes that MockBroker reads."""

    def __init__(self) -> None:
        self.bar_length, self.timeframe, self.currency = SECOND, "1s", "USD"
        self.start = time.time_ns() // SECOND * SECOND
        self.end = self.start + 30 * MINUTE
        self.facts = []
        self.products = dict.fromkeys(STRATEGIES, Product(Decimal(1), Decimal("0.01"), Decimal(1)))
        self.bars = {product: [flat_bar(opens, STOP_PRICE) for opens in range(self.start - MINUTE, self.end, SECOND)]
                     for product in STRATEGIES}
        self.backtest = {"venue": {"slippage": 0, "half_spread_ticks": 1, "slippage_ticks": 0, "taker_fee": 0, "per_unit": 0,
                                   "per_order_min": 1, "per_order_share_max": 0}}


class Exchange(MockBroker):
    def __init__(self, kind: str) -> None:
        # Nothing advances the real clock's timers, and one-second bars need more requests than a stock broker allows.
        rules = BrokerRules(late_orders=LATE_ORDERS[kind], cancel_time=0, requests_per_minute=0)
        super().__init__(FlatPlan(), RealClock(), rules)
        self.cash = CASH

    def move(self, price: Decimal, *products: str) -> None:
        """Sets the price from the current bar on."""
        with self.lock:
            opened = self.clock.now() // self.plan.bar_length * self.plan.bar_length
            for product in products:
                bars = self.markets[product].bars
                bars[:] = [bar if bar.time < opened else flat_bar(bar.time, price) for bar in bars]

    @contextmanager
    def publishing(self) -> Iterator[None]:
        ended = threading.Event()

        def publish_each_second() -> None:
            while not ended.wait(1 - time.time() % 1):
                for product in STRATEGIES:
                    self.publish(product)

        threading.Thread(target=publish_each_second, daemon=True).start()
        try:
            yield
        finally:
            ended.set()
            self.release_order(lost=True)
