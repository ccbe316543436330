"""The mock broker's settings, errors and records. Times and durations are integer nanoseconds."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import NamedTuple, Union

from .clock import MILLISECOND, SECOND
from .plan import Bar, Json, Plan, SizeLimits

GRACE_TIME = 60 * SECOND


class BrokerError(Exception):
    """`kind` is a key of ERROR_CODES in adapter.py. An outage is status 503, and a lost request gets no response."""

    def __init__(self, kind: str, message: str, retry_after: int = SECOND) -> None:
        super().__init__(message)
        self.kind, self.retry_after = kind, retry_after


@dataclass(frozen=True)
class BrokerRules:
    queues_while_closed: bool = True
    refuses_reversals: bool = False
    rounds_to_cents: bool = True
    late_orders: str = "deadline"  # how it rejects a delayed order: by "deadline", by "unique_id", or not at all (empty)
    allows_short: bool = True
    allows_credit: bool = True  # only the declared capability. Orders are checked against `buying_power`
    buying_power: Decimal | None = None  # the largest gross exposure, as a multiple of the equity
    sizes: dict[str, SizeLimits] = field(default_factory=dict, hash=False)
    has_grace_time: bool = False  # it may process or list an order up to GRACE_TIME after its deadline
    fills_in_parts: bool = False
    list_lag: int = 0  # the delay before an order or a fill appears in query results
    clock_offset: int = 0
    has_odd_amounts: bool = False  # the balance and the fees include fractions of a cent
    has_flawed_bars: bool = False
    has_coin_fees: bool = False  # it takes the fee of a purchase from the quantity
    rests_stops: bool = True
    stop_blocks_opposite: bool = False  # a wash-trade rule, as at Alpaca
    adjusts_stops: bool = False  # a forward split adjusts a sell stop instead of cancelling it
    converts_buy_stops: bool = False  # into stop-limit orders, as Alpaca does
    cancel_time: int = 3 * SECOND  # how long an accepted cancel stays pending. The order can still fill meanwhile
    reports_pending_cancels: bool = False
    requests_per_minute: int = 200  # counted in fixed windows, excluding market data requests. Zero means no limit
    day_only: frozenset[str] = frozenset()  # the products that take no GTC order, and therefore no protective stop
    stop_band: Decimal | None = None  # it rejects a new stop that is further away than this fraction of the price

    def with_terms_of(self, plan: Plan) -> BrokerRules:
        leverage = max([Decimal(1), *(Decimal(command["terms"]["leverage_max"]) for command in plan.commands)])
        return replace(self, allows_short=plan.allows_short, allows_credit=plan.allows_credit, sizes=plan.sizes,
                       requests_per_minute=max(self.requests_per_minute, 100 * len(plan.products)),
                       buying_power=Decimal(1) if not plan.allows_credit else 2 * leverage if plan.of_account else None)

    def with_noise(self, seed: int = 1) -> BrokerRules:
        """Adds harmless quirks of real brokers. None of them may change a trade or require an operator."""
        return replace(self, has_grace_time=True, fills_in_parts=True, list_lag=SECOND, has_odd_amounts=True,
                       has_flawed_bars=True, clock_offset=(1500 if seed % 2 else -1500) * MILLISECOND)


@dataclass
class Order:
    id: str
    client_id: str  # empty if it was placed by hand
    product: str
    quantity: Decimal  # negative for a sale
    time: int
    status: str = "open"  # open, filled, canceled, expired, or rejected for lack of funds
    filled: Decimal = Decimal(0)
    listed_at: int = 0  # when it appears in query results
    matches_at: int = 0  # the earliest time of its next fill
    stop: Decimal | None = None  # the stop price. A stop is not reduce-only, so a stale stop can open a position
    triggered_at: Decimal | None = None  # the price at which the stop triggered
    limit: Decimal | None = None  # the limit price, if the stop was converted to a stop-limit order
    cancel_sender: object = None  # the sender of the accepted cancel request

    @property
    def cancel_is_pending(self) -> bool:
        return self.status == "open" and self.cancel_sender is not None


class OrderName(NamedTuple):
    client_id: str
    product: str


class Fill(NamedTuple):
    id: str
    order: Order
    price: Decimal
    fee: Decimal
    time: int
    rounding: Decimal  # the cash that was moved, less the exact amount
    quantity: Decimal
    coin_fee: Decimal = Decimal(0)  # a fee in the base currency, charged instead of `fee`


class Posting(NamedTuple):
    """A split or a dividend that the broker has applied."""
    id: str
    fact: Json  # the corporate action, in the format of Plan.facts
    time: int
    amount: Decimal  # the dividend before tax, or the cash in lieu
    tax: Decimal
    position_before: Decimal
    position: Decimal


class PublishedBar(NamedTuple):
    product: str
    bar: Bar


Event = Union[Order, Fill, Posting, PublishedBar]
