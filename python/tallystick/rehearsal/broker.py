"""The mock broker's books and behaviour, independent of any wire format. It shares no code with the account that it checks.

The plan supplies the bars, the costs and the "facts" (splits and dividends). Times are integer nanoseconds.
"""

from __future__ import annotations

import threading
from collections import Counter
from contextlib import suppress
from decimal import ROUND_CEILING, ROUND_HALF_UP, Decimal
from functools import partial
from typing import Callable, Mapping

from .broker_types import GRACE_TIME, BrokerError, BrokerRules, Event, Fill, Order, OrderName, Posting, PublishedBar
from .clock import DAY, MINUTE, SECOND, ShiftedClock
from .market import EXCHANGE_MIDNIGHT, Market
from .plan import Bar, Json, Plan, SizeLimits

__all__ = ["CENT", "GRACE_TIME", "ODD_BALANCE", "SLOW_CANCEL", "BrokerError", "BrokerRules", "Event", "Fill", "MockBroker",
           "Order", "OrderName", "Posting", "PublishedBar"]

CENT = Decimal("0.01")
ODD_BALANCE = Decimal("0.00371829")
ODD_FEE = Decimal("0.00000000043000000007")
REQUESTS_PER_SECOND = {"place": 20, "history": 6, "query": 200}
SLOW_CANCEL = 12 * SECOND


def to_cents(amount: Decimal) -> Decimal:
    return amount.quantize(CENT, ROUND_HALF_UP)


def split_ratio(fact: Json) -> Decimal:
    return Decimal(fact["new_shares"]) / Decimal(fact["old_shares"])


def flawed(bar: Bar, tick: Decimal) -> Bar:
    """Makes a bar invalid by narrowing its range. Only a side without a wick changes, so a repair restores the true bar."""
    bottom, top = sorted((bar.open, bar.close))
    if top - bottom <= 2 * tick:
        return bar
    return bar._replace(high=bar.high - tick * (bar.high == top), low=bar.low + tick * (bar.low == bottom))


class MockBroker:
    """The simulated brokerage account. A server must hold `lock` throughout a request, and call admit() first."""

    def __init__(self, plan: Plan, clock: ShiftedClock, rules: BrokerRules) -> None:
        self.plan, self.clock, self.rules = plan, clock, rules
        # A caller's own plan object need not have these two.
        self.pairs: Mapping[str, str] = getattr(plan, "pairs", {})
        self.base_currencies: Mapping[str, str] = getattr(plan, "base_currencies", {})
        self.lock = threading.Condition()
        self.markets = {product: Market(bars, plan.bar_length, plan.end) for product, bars in plan.bars.items()}
        self.cash = ODD_BALANCE if rules.has_odd_amounts else Decimal(0)
        self.in_transit: list[tuple[int, Decimal]] = []  # bank transfers, with the time at which each moves the cash
        self.positions = dict.fromkeys(plan.products, Decimal(0))
        self.orders: list[Order] = []
        self.fills: list[Fill] = []
        self.postings: list[Posting] = []
        self.listeners: list[Callable[[Event], None]] = []
        self.requests = 0
        self.oversold: list[Order] = []  # stops that traded more than the account held
        self.cancelled_twice: list[Order] = []  # orders that one sender cancelled again while its first cancel was pending
        self.requests_in_minute = 0
        self.distant_stops = 0  # the number of stops that the price band has rejected
        self.published_until = dict.fromkeys(plan.products, plan.start)  # the bars that open earlier are available
        self.unstreamed_closes: set[int] = set()  # close times of bars that were not streamed because of an outage

        # Set by faults.
        self.failure = ""  # the kind of error that every request gets
        self.hold_next_order = ""  # "request" or "response": the message that is held up on its way
        self.holds_order = False
        self.held_order = OrderName("", "")
        self.unknown_order: OrderName | None = None  # every lookup of it fails
        self.halt = ""  # during a trading halt, orders are "refused", or they "rest" without a fill
        self.before_stop_cancel: Callable[[], None] | None = None  # runs once, just before the cancel of a stop is processed
        self.loses_next_cancel = ""  # the next cancel is "accepted" or stays "unanswered", and has no effect
        self.refuses_market_orders = False
        self.stop_remainder = ""  # the next stop fills in part, and is then "canceled" or stays "open"
        self.accepts_adapters = threading.Event()  # while it is clear, a new adapter process gets no response
        self.accepts_adapters.set()
        self._held_message_is_lost = False
        self._held_order_delay = self._held_order_lag = 0

        self._timers: list[tuple[int, Callable[[], object]]] = []
        self._facts_due = [fact for fact in plan.facts if plan.steps[0] < fact["effective_at"] < plan.end]
        self._payments_due: list[tuple[int, str, Decimal]] = []  # with the product that pays
        self._rate_second = self._rate_minute = self._limited_until = 0
        self._rate_counts: Counter[str] = Counter()

    def admit(self, method: str, counts: bool = True) -> None:
        category = method if method in REQUESTS_PER_SECOND else "query"
        self.requests += 1
        if self.failure:
            raise BrokerError(self.failure, "503 Service Unavailable" if self.failure == "outage" else "429 Too Many Requests")
        second = self.clock.now() // SECOND
        if second != self._rate_second:
            self._rate_second, self._rate_counts = second, Counter()
        self._rate_counts[category] += 1
        if self._rate_counts[category] > REQUESTS_PER_SECOND[category]:
            raise BrokerError("rate_limited", "429 Too Many Requests")
        if counts and method not in ("history", "quote"):
            self.spend_requests(1)

    def spend_requests(self, count: int) -> None:
        minute, elapsed = divmod(self.clock.now(), MINUTE)
        if minute != self._rate_minute:
            self._rate_minute, self.requests_in_minute = minute, 0
        self.requests_in_minute += count
        if 0 < self.rules.requests_per_minute < self.requests_in_minute:
            self._limited_until = self.clock.now() + MINUTE - elapsed
            raise BrokerError("rate_limited", "429 Too Many Requests", MINUTE - elapsed)

    def place(self, client_id: str, product: str, quantity: Decimal, deadline: int | None = None,
              stop: Decimal | None = None, for_day: bool = False) -> Order:
        """Places a market or stop order. A fault may block this call, which then releases the lock."""
        if product in self.rules.day_only and not for_day:
            raise BrokerError("day_only", "only day orders are allowed in this product")
        was_held = self._wait_if_held("request", OrderName(client_id, product))
        now = self.clock.now()
        if self.rules.late_orders == "deadline" and deadline is not None and now + self.rules.clock_offset > deadline:
            raise BrokerError("expired", "the order arrived after its deadline")
        if was_held and (self._held_order_delay or self._held_order_lag):
            accept = partial(self._accept, client_id, product, quantity, self._held_order_lag, stop)
            self._timers.append((now + self._held_order_delay, accept))
            raise BrokerError("lost", "504 Gateway Timeout")
        order = self._accept(client_id, product, quantity, stop=stop)
        self._wait_if_held("response", OrderName(client_id, product))
        return order

    def trade_by_hand(self, product: str, quantity: Decimal) -> None:
        with self.lock, suppress(BrokerError):
            for stop in self.resting_stops(product):  # resting stops lock the position
                self.end(stop, "canceled")
            self._accept("", product, quantity)

    def transfer(self, amount: Decimal, delay: int = 0) -> None:
        with self.lock:
            self.in_transit.append((self.clock.now() + delay, amount))
            self.complete_transfers(self.clock.now())

    def complete_transfers(self, until: int) -> None:
        with self.lock:
            self.cash += sum(amount for due, amount in self.in_transit if due <= until)
            self.in_transit = [(due, amount) for due, amount in self.in_transit if due > until]

    def cash_in_transit(self) -> Decimal:
        return sum((amount for _, amount in self.in_transit), Decimal(0))

    def currency_of(self, product: str) -> str:
        return self.base_currencies[self.pairs[product]] if product in self.pairs else self.plan.currency

    def exchange_rate(self, product: str, time: int) -> Decimal:
        """The value of one unit of the product's currency in the account's."""
        trade = self.markets[self.pairs[product]].last_trade(time) if product in self.pairs else None
        return trade[0] if trade else Decimal(1)

    def _credit(self, product: str, amount: Decimal) -> None:
        """Books an amount in the product's currency."""
        if product in self.pairs:
            self.positions[self.pairs[product]] += amount
        else:
            self.cash += amount

    def value_of(self, product: str, quantity: Decimal) -> Decimal:
        trade = self.markets[product].last_trade(self.clock.now())
        if not trade or not quantity:
            return Decimal(0)
        quantity /= self.in_current_shares(product, Decimal(1), trade[1])
        return quantity * trade[0] * self.plan.products[product].multiplier * self.exchange_rate(product, self.clock.now())

    def is_too_small(self, product: str, quantity: Decimal) -> bool:
        sizes = self.rules.sizes.get(product, SizeLimits())
        return (abs(quantity) < max(sizes.min_quantity, self.plan.products[product].lot)
                or abs(self.value_of(product, quantity)) < sizes.min_notional)

    def time_to_open(self, product: str) -> int:
        """Returns the time until just after the next open, or zero if the market is open."""
        market, now = self.markets[product], self.clock.now()
        return 0 if market.is_open(now) else (market.next_change(now) or now) - now + SECOND

    def in_current_shares(self, product: str, quantity: Decimal, time: int) -> Decimal:
        for split in self._past_splits(product):
            if self.posting_time(split) > time:
                quantity *= split_ratio(split)
        return quantity

    def can_fill(self, product: str) -> bool:
        return not self.halt and bool(self.markets[product].trading_bar(self.clock.now()))

    @property
    def is_rate_limited(self) -> bool:
        return self.clock.now() < self._limited_until

    @property
    def is_busy(self) -> bool:
        return bool(self._timers)

    def cancel(self, order: Order, sender: object = "") -> None:
        """`sender` identifies an adapter process, which knows only its own requests."""
        if order.stop and self.before_stop_cancel:
            action, self.before_stop_cancel = self.before_stop_cancel, None
            action()
            self._match(order)
        if order.status != "open":
            raise BrokerError("rejected", "the order is not open")
        if order.cancel_is_pending:
            if order.cancel_sender == sender:
                self.cancelled_twice.append(order)
            raise BrokerError("rejected", "order pending cancel")
        loss, self.loses_next_cancel = self.loses_next_cancel, ""
        if loss == "unanswered":
            raise BrokerError("lost", "the connection was reset")
        if loss:
            return
        order.cancel_sender = sender
        if self.rules.cancel_time:
            self._timers.append((self.clock.now() + self.rules.cancel_time, partial(self._complete_cancel, order)))
        else:
            self._complete_cancel(order)

    def _complete_cancel(self, order: Order) -> None:
        if order.status == "open":
            self.end(order, "canceled")

    def end(self, order: Order, status: str) -> None:
        with self.lock:
            order.status = status
            self._emit(order)

    def find(self, order_id: str | None = None, client_id: str | None = None) -> Order | None:
        if self.unknown_order and client_id == self.unknown_order.client_id:
            raise BrokerError("outage", "the order cannot be looked up")
        return next((order for order in self.orders
                     if (order.id == order_id if order_id else order.client_id == client_id and self.is_listed(order))), None)

    def is_listed(self, row: Order | Fill) -> bool:
        listed_at = row.listed_at if isinstance(row, Order) else max(row.order.listed_at, row.time + self.rules.list_lag)
        return listed_at <= self.clock.now()

    def open_orders(self) -> list[Order]:
        return [order for order in self.orders if order.status == "open"]

    def working_orders(self) -> list[Order]:
        return [order for order in self.open_orders() if not order.stop or order.triggered_at]

    def resting_stops(self, product: str | None = None) -> list[Order]:
        return [order for order in self.open_orders() if order.stop and product in (None, order.product)]

    def history(self, product: str, start: int, end: int, adjusted: bool = False) -> list[Bar]:
        bars = self.markets[product].bars_between(start, min(end, self.published_until[product]))
        if self.rules.has_flawed_bars:
            bars = [flawed(bar, self.plan.products[product].tick) if bar.time < self.plan.start else bar for bar in bars]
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
            while self._timers and (timer := min(self._timers, key=lambda timer: timer[0]))[0] <= moment:
                self._timers.remove(timer)
                self.clock.jump_to(timer[0])
                with suppress(BrokerError):  # the request has timed out, so the error has no recipient
                    timer[1]()
            self.clock.jump_to(moment)
            for fact in [fact for fact in self._facts_due if self.posting_time(fact) <= moment]:
                self._facts_due.remove(fact)
                self._apply_corporate_action(fact)
            self.complete_transfers(moment)
            for payment in [payment for payment in self._payments_due if payment[0] <= moment]:
                self._payments_due.remove(payment)
                self._credit(*payment[1:])
            for order in self.open_orders():
                self._match(order)

    def publish(self, product: str) -> None:
        """Makes the product's closed bars available. Like a real feed, it streams only the newest."""
        with self.lock:
            until = self.clock.now() - self.plan.bar_length + 1
            for bar in self.markets[product].bars_between(self.published_until[product], until)[-1:]:
                self.published_until[product] = bar.time + self.plan.bar_length
                if self.failure == "outage":
                    self.unstreamed_closes.add(self.published_until[product])
                self._emit(PublishedBar(product, bar))

    def release_order(self, lost: bool, delay: int = 0, lag: int = 0) -> None:
        """With `delay` or `lag`, the held request times out. It is processed after `delay`, and listed `lag` after that."""
        with self.lock:
            self.hold_next_order, self.holds_order, self._held_message_is_lost = "", False, lost
            self._held_order_delay, self._held_order_lag = delay, lag
            self.lock.notify_all()

    def _wait_if_held(self, message: str, order: OrderName) -> bool:
        """Returns whether the message was held up."""
        if self.hold_next_order != message:
            return False
        self.hold_next_order, self.holds_order, self.held_order = "", True, order
        self.lock.wait_for(lambda: not self.holds_order)
        if self._held_message_is_lost:
            raise BrokerError("lost", "the connection was reset")
        return True

    def _accept(self, client_id: str, product: str, quantity: Decimal, lag: int = 0, stop: Decimal | None = None) -> Order:
        now, held, sizes = self.clock.now(), self.positions[product], self.rules.sizes.get(product, SizeLimits())
        if self.rules.late_orders == "unique_id" and client_id and any(order.client_id == client_id for order in self.orders):
            raise BrokerError("duplicate", "the client id has been used before")
        if not self.rules.queues_while_closed and not self.markets[product].is_open(now):
            raise BrokerError("market_closed", "the market is closed")
        if self.halt == "refused":
            raise BrokerError("halted", "trading is halted")
        if self.refuses_market_orders and not stop:
            raise BrokerError("rejected", "market orders are not accepted")
        if self.rules.refuses_reversals and held * (held + quantity) < 0:
            raise BrokerError("rejected", "an order cannot reverse a position")
        if not self.rules.allows_short and held + quantity < 0:
            raise BrokerError("rejected", "the account cannot sell short")
        self._check_against_stops(product, quantity, stop)
        if not quantity or quantity % self.plan.products[product].lot:
            raise BrokerError("rejected", "the quantity is not a whole number of lots")
        if self.is_too_small(product, quantity):
            raise BrokerError("rejected", "the order is below the minimum size")
        if 0 < sizes.max_quantity < abs(quantity) or 0 < sizes.max_notional < abs(self.value_of(product, quantity)):
            raise BrokerError("order_too_large", "the order is above the maximum size")
        if not self._can_afford(product, quantity):
            raise BrokerError("insufficient_funds", "the order exceeds the buying power")
        order = Order(str(len(self.orders) + 1), client_id, product, quantity, now, listed_at=now + (lag or self.rules.list_lag))
        order.stop = stop
        if stop and quantity > 0 and self.rules.converts_buy_stops:
            order.limit = to_cents(stop * Decimal("1.04" if stop < 50 else "1.025"))
        self.orders.append(order)
        self._match(order)
        return order

    def _check_against_stops(self, product: str, quantity: Decimal, stop: Decimal | None) -> None:
        if stop and stop % self.plan.products[product].tick:
            raise BrokerError("rejected", "the stop price is not a whole number of ticks")
        if stop and self.rules.stop_band and (bar := self.markets[product].trading_bar(self.clock.now())):
            if abs(stop - bar.open) > self.rules.stop_band * abs(bar.open):
                self.distant_stops += 1
                raise BrokerError("stop_too_far", "the stop price is outside the price band")
        if self.rules.stop_blocks_opposite and any((stop or other.stop) and other.quantity * quantity < 0
                                                   for other in self.open_orders() if other.product == product):
            raise BrokerError("rejected", "a stop and an opposite order may be a wash trade")

    def _trigger_price(self, order: Order, bar: Bar) -> Decimal | None:
        """Returns the price at which the stop triggers in this bar, or None. After a gap, that price is the open."""
        assert order.stop
        if (bar.open - order.stop) * order.quantity >= 0:
            return bar.open
        worst = bar.high if order.quantity > 0 else bar.low
        was_resting = order.time <= self.markets[order.product].time_of_extremes(bar) <= self.clock.now()
        return order.stop if was_resting and (worst - order.stop) * order.quantity >= 0 else None

    def _market_price(self, product: str, bar: Bar) -> Decimal:
        """Returns the bar's open, or a stop's trigger price for a minute after its fill, while the account may sell the rest."""
        since = max(bar.time, self.clock.now() - 60 * SECOND)
        return next((fill.order.triggered_at for fill in reversed(self.fills)
                     if fill.time >= since and fill.order.product == product and fill.order.triggered_at), bar.open)

    def _can_afford(self, product: str, quantity: Decimal) -> bool:
        after = {**self.positions, product: self.positions[product] + quantity}
        if self.rules.buying_power is None or after[product] * quantity <= 0:
            return True
        equity = self.cash + sum(self.value_of(*position) for position in self.positions.items())
        equity -= self.fee(quantity, self.value_of(product, quantity))
        return sum(abs(self.value_of(*position)) for position in after.items()) <= self.rules.buying_power * equity

    def _emit(self, event: Event) -> None:
        order = getattr(event, "order", event)
        is_hidden = isinstance(order, Order) and (
            self.hold_next_order == "response" or order.listed_at > self.clock.now() + self.rules.list_lag)
        if self.failure != "outage" and not is_hidden:
            for listener in self.listeners:
                listener(event)

    def _past_splits(self, product: str) -> list[Json]:
        return [fact for fact in self.plan.facts
                if (fact["kind"], fact["product"]) == ("split", product) and self.posting_time(fact) <= self.clock.now()]

    def fee(self, quantity: Decimal, notional: Decimal) -> Decimal:
        costs = self.plan.backtest["venue"]
        fee = max(abs(notional) * Decimal(costs["taker_fee"]) + abs(quantity) * Decimal(costs["per_unit"]),
                  Decimal(costs["per_order_min"]))
        return min(fee, abs(notional) * Decimal(costs["per_order_share_max"]) or fee)

    def _match(self, order: Order) -> None:
        """Fills at the open of the current bar or at a stop's trigger, with the backtest's costs."""
        now = self.clock.now()
        bar = self.markets[order.product].trading_bar(now)
        if not bar or self.halt or order.status != "open" or now < order.matches_at:
            return
        if order.stop:
            order.triggered_at = order.triggered_at or self._trigger_price(order, bar)
            if order.limit and order.triggered_at and order.triggered_at > order.limit:
                order.triggered_at = None  # it rests at its limit
            if not order.triggered_at:
                return
        if not order.filled and not self._can_afford(order.product, order.quantity):
            order.status = "rejected"
            self._emit(order)
            return
        costs, product = self.plan.backtest["venue"], self.plan.products[order.product]
        price = order.triggered_at or self._market_price(order.product, bar)
        slippage = (abs(price) * Decimal(costs["slippage"]) / product.tick).to_integral_value(ROUND_CEILING)
        ticks = slippage + costs["half_spread_ticks"] + costs["slippage_ticks"]
        price += (ticks * product.tick).copy_sign(order.quantity)
        quantity, unit_value = order.quantity - order.filled, price * product.multiplier
        remainder = ""
        if order.stop and self.stop_remainder and abs(quantity) >= 3 * product.lot:
            remainder, self.stop_remainder = self.stop_remainder, ""
            quantity, order.matches_at = quantity / 3 // product.lot * product.lot, self.plan.end
        elif self.rules.fills_in_parts and order.client_id and not order.filled and abs(quantity) >= 3 * product.lot:
            quantity = quantity / 3 // product.lot * product.lot
            order.matches_at = now + SECOND
            self._timers.append((order.matches_at, partial(self._match, order)))
        charged = self.fee(order.filled, order.filled * unit_value) if order.filled else Decimal(0)
        order.filled += quantity
        odd_fee = ODD_FEE * self.rules.has_odd_amounts
        fee, notional = self.fee(order.filled, order.filled * unit_value) - charged + odd_fee, quantity * unit_value
        paid = to_cents(notional) if self.rules.rounds_to_cents else notional
        coin_fee = Decimal(0)
        if self.rules.has_coin_fees and quantity > 0:
            fee, coin_fee = Decimal(0), round(fee / unit_value, 8)
        self._credit(order.product, -paid - fee)
        self.positions[order.product] += quantity - coin_fee
        if order.stop and self.positions[order.product] * quantity > 0:
            self.oversold.append(order)
        order.status = "filled" if order.filled == order.quantity else remainder or "open"
        self.fills.append(Fill(str(len(self.fills) + 1), order, price, fee, now, paid - notional + odd_fee, quantity, coin_fee))
        self._emit(self.fills[-1])
        self._emit(order)

    def _split_order(self, order: Order, ratio: Decimal) -> None:
        if order.stop and self.rules.adjusts_stops and order.quantity < 0 and ratio > 1 and not order.filled:
            lot, tick, _ = self.plan.products[order.product]
            order.quantity, order.stop = order.quantity * ratio // lot * lot, order.stop / ratio // tick * tick
        else:
            self.end(order, "canceled")

    def _apply_corporate_action(self, fact: Json) -> None:
        product, time = fact["product"], self.posting_time(fact)
        held, tax = self.positions[product], Decimal(0)
        if fact["kind"] == "dividend":
            amount = to_cents(held * Decimal(fact["per_unit"]) * self.plan.products[product].multiplier)
            tax = to_cents(max(amount, Decimal(0)) * Decimal(fact.get("rate", 0)))
        else:
            for order in self.open_orders():
                if order.product == product:
                    self._split_order(order, split_ratio(fact))
            exact = held * fact["new_shares"] / fact["old_shares"]
            fraction = exact % self.plan.products[product].lot
            self.positions[product] = exact - fraction
            last = self.markets[product].latest_bar(time - 1)
            amount = to_cents(fraction * last.close / split_ratio(fact)) if last else Decimal(0)
        self._payments_due.append((fact.get("pay_at", time), product, amount - tax))
        self.postings.append(Posting(str(len(self.postings) + 1), fact, time, amount, tax, held, self.positions[product]))
        self._emit(self.postings[-1])
