"""The mock broker's books and behaviour, independent of any wire format. It shares no code with the account that it checks."""

from __future__ import annotations

import threading
from collections import Counter
from dataclasses import dataclass
from decimal import ROUND_CEILING, ROUND_HALF_UP, Decimal
from typing import Callable, NamedTuple, Union

from .clock import DAY, SECOND, ShiftedClock
from .market import EXCHANGE_MIDNIGHT, Market
from .plan import Bar, Json, Plan

CENT = Decimal("0.01")
REQUESTS_PER_SECOND = {"place": 20, "history": 6, "query": 200}


class BrokerError(Exception):
    """`kind` is rate_limited (429), outage (503), lost (no response), market_closed, expired, duplicate or rejected."""

    def __init__(self, kind: str, message: str) -> None:
        super().__init__(message)
        self.kind = kind


@dataclass(frozen=True)
class BrokerRules:
    queues_while_closed: bool = True
    refuses_reversals: bool = False
    rounds_to_cents: bool = True
    late_orders: str = "deadline"  # deadline, unique_id, or empty


@dataclass
class Order:
    id: str
    client_id: str
    product: str
    quantity: Decimal  # negative for a sale
    time: int
    status: str = "open"  # open, filled or canceled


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


class Posting(NamedTuple):
    """A split or a dividend that the broker has applied."""
    id: str
    fact: Json  # as in the plan
    time: int
    amount: Decimal  # the dividend before tax, or the cash in lieu
    tax: Decimal
    position_before: Decimal
    position: Decimal


class PublishedBar(NamedTuple):
    product: str
    bar: Bar


Event = Union[Order, Fill, Posting, PublishedBar]


def to_cents(amount: Decimal) -> Decimal:
    return amount.quantize(CENT, ROUND_HALF_UP)


def split_ratio(fact: Json) -> Decimal:
    return Decimal(fact["new_shares"]) / Decimal(fact["old_shares"])


class MockBroker:
    """A server holds `lock` for the whole of a request, and calls admit() first."""

    def __init__(self, plan: Plan, clock: ShiftedClock, rules: BrokerRules) -> None:
        self.plan, self.clock, self.rules = plan, clock, rules
        self.lock = threading.Condition()
        self.markets = {product: Market(bars, plan.bar_length, plan.end) for product, bars in plan.bars.items()}
        self.cash = Decimal(0)
        self.positions = dict.fromkeys(plan.products, Decimal(0))
        self.orders: list[Order] = []
        self.fills: list[Fill] = []
        self.postings: list[Posting] = []
        self.listeners: list[Callable[[Event], None]] = []
        self.requests = 0
        self.published_until = dict.fromkeys(plan.products, plan.start)  # the bars that open earlier are available

        # Set by faults.
        self.failure = ""  # the kind of error that every request gets
        self.hold_next_order = ""  # "request" or "response": the message that is held up on its way
        self.holds_order = False
        self.held_order = OrderName("", "")
        self.unknown_order: OrderName | None = None  # every lookup of it fails
        self._held_message_is_lost = False

        self._facts_due = [fact for fact in plan.facts if plan.steps[0] < fact["effective_at"] < plan.end]
        self._payments_due: list[tuple[int, Decimal]] = []
        self._rate_second = 0
        self._rate_counts: Counter[str] = Counter()

    def admit(self, category: str) -> None:
        self.requests += 1
        if self.failure:
            raise BrokerError(self.failure, "503 Service Unavailable" if self.failure == "outage" else "429 Too Many Requests")
        second = self.clock.now() // SECOND
        if second != self._rate_second:
            self._rate_second, self._rate_counts = second, Counter()
        self._rate_counts[category] += 1
        if self._rate_counts[category] > REQUESTS_PER_SECOND[category]:
            raise BrokerError("rate_limited", "429 Too Many Requests")

    def place(self, client_id: str, product: str, quantity: Decimal, deadline: int | None = None) -> Order:
        """Places a market order. A fault may block this call, which then releases the lock."""
        self._pass_network("request", OrderName(client_id, product))
        now, held = self.clock.now(), self.positions[product]
        if self.rules.late_orders == "deadline" and deadline is not None and now > deadline:
            raise BrokerError("expired", "the order arrived after its deadline")
        if self.rules.late_orders == "unique_id" and self.find(client_id=client_id):
            raise BrokerError("duplicate", "the client id has been used before")
        if not self.rules.queues_while_closed and not self.markets[product].is_open(now):
            raise BrokerError("market_closed", "the market is closed")
        if self.rules.refuses_reversals and held * (held + quantity) < 0:
            raise BrokerError("rejected", "an order cannot reverse a position")
        if not quantity or quantity % self.plan.products[product].lot:
            raise BrokerError("rejected", "the quantity is not a whole number of lots")
        order = Order(str(len(self.orders) + 1), client_id, product, quantity, now)
        self.orders.append(order)
        self._match(order)
        self._pass_network("response", OrderName(client_id, product))
        return order

    def cancel(self, order: Order) -> None:
        if order.status != "open":
            raise BrokerError("rejected", "the order is not open")
        order.status = "canceled"
        self._emit(order)

    def find(self, order_id: str | None = None, client_id: str | None = None) -> Order | None:
        if self.unknown_order and client_id == self.unknown_order.client_id:
            raise BrokerError("outage", "the order cannot be looked up")
        return next((order for order in self.orders if (order.id == order_id if order_id else order.client_id == client_id)),
                    None)

    def open_orders(self) -> list[Order]:
        return [order for order in self.orders if order.status == "open"]

    def history(self, product: str, start: int, end: int, adjusted: bool = False) -> list[Bar]:
        bars = self.markets[product].bars_between(start, min(end, self.published_until[product]))
        for split in self._past_splits(product) if adjusted else []:
            ratio = split_ratio(split)
            bars = [bar if bar.time + self.plan.bar_length > split["effective_at"] else
                    Bar(bar.time, round(bar.open / ratio, 9), round(bar.high / ratio, 9), round(bar.low / ratio, 9),
                        round(bar.close / ratio, 9), round(bar.volume * ratio, 9)) for bar in bars]
        return bars

    def posting_time(self, fact: Json) -> int:
        effective_at: int = fact["effective_at"]
        on_ex_date = self.markets[fact["product"]].has_exchange_hours and effective_at % DAY == 0
        return effective_at + EXCHANGE_MIDNIGHT * on_ex_date

    def advance_to(self, moment: int) -> None:
        """Moves the clock. The caller must stop at every open and every posting time."""
        with self.lock:
            self.clock.jump_to(moment)
            for fact in [fact for fact in self._facts_due if self.posting_time(fact) <= moment]:
                self._facts_due.remove(fact)
                self._post(fact)
            self.cash += sum(amount for due, amount in self._payments_due if due <= moment)
            self._payments_due = [(due, amount) for due, amount in self._payments_due if due > moment]
            for order in self.open_orders():
                self._match(order)

    def publish(self, product: str) -> None:
        """Makes the product's closed bars available. Like a real feed, it streams only the newest."""
        with self.lock:
            until = self.clock.now() - self.plan.bar_length + 1
            for bar in self.markets[product].bars_between(self.published_until[product], until)[-1:]:
                self.published_until[product] = bar.time + self.plan.bar_length
                self._emit(PublishedBar(product, bar))

    def release_order(self, lost: bool) -> None:
        with self.lock:
            self.hold_next_order, self.holds_order, self._held_message_is_lost = "", False, lost
            self.lock.notify_all()

    def _pass_network(self, message: str, order: OrderName) -> None:
        if self.hold_next_order != message:
            return
        self.hold_next_order, self.holds_order, self.held_order = "", True, order
        self.lock.wait_for(lambda: not self.holds_order)
        if self._held_message_is_lost:
            raise BrokerError("lost", "the connection was reset")

    def _emit(self, event: Event) -> None:
        reveals_held_order = self.hold_next_order == "response" and isinstance(event, (Order, Fill))
        if self.failure != "outage" and not reveals_held_order:
            for listener in self.listeners:
                listener(event)

    def _past_splits(self, product: str) -> list[Json]:
        return [fact for fact in self.plan.facts
                if (fact["kind"], fact["product"]) == ("split", product) and self.posting_time(fact) <= self.clock.now()]

    def _match(self, order: Order) -> None:
        """Fills at the open of the current bar, with the backtest's costs."""
        bar = self.markets[order.product].trading_bar(self.clock.now())
        if not bar:
            return
        costs, product = self.plan.backtest["venue"], self.plan.products[order.product]
        slippage = (abs(bar.open) * Decimal(costs["slippage"]) / product.tick).to_integral_value(ROUND_CEILING)
        ticks = slippage + costs["half_spread_ticks"] + costs["slippage_ticks"]
        price = bar.open + (ticks * product.tick).copy_sign(order.quantity)
        notional = order.quantity * price * product.multiplier
        fee = max(abs(notional) * Decimal(costs["taker_fee"]) + abs(order.quantity) * Decimal(costs["per_unit"]),
                  Decimal(costs["per_order_min"]))
        fee = min(fee, abs(notional) * Decimal(costs["per_order_share_max"]) or fee)
        paid = to_cents(notional) if self.rules.rounds_to_cents else notional
        self.cash -= paid + fee
        self.positions[order.product] += order.quantity
        order.status = "filled"
        self.fills.append(Fill(str(len(self.fills) + 1), order, price, fee, self.clock.now(), paid - notional))
        self._emit(self.fills[-1])
        self._emit(order)

    def _post(self, fact: Json) -> None:
        product, time = fact["product"], self.posting_time(fact)
        held, tax = self.positions[product], Decimal(0)
        if fact["kind"] == "dividend":
            amount = to_cents(held * Decimal(fact["per_unit"]) * self.plan.products[product].multiplier)
            tax = to_cents(max(amount, Decimal(0)) * Decimal(fact.get("rate", 0)))
        else:
            for order in self.open_orders():
                if order.product == product:
                    self.cancel(order)
            exact = held * fact["new_shares"] / fact["old_shares"]
            fraction = exact % self.plan.products[product].lot
            self.positions[product] = exact - fraction
            last = self.markets[product].latest_bar(time - 1)
            amount = to_cents(fraction * last.close / split_ratio(fact)) if last else Decimal(0)
        self._payments_due.append((fact.get("pay_at", time), amount - tax))
        self.postings.append(Posting(str(len(self.postings) + 1), fact, time, amount, tax, held, self.positions[product]))
        self._emit(self.postings[-1])
