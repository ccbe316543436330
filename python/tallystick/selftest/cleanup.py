"""The return to a flat account without orders. It cancels only the self-test's orders, and closes only what they traded."""

from __future__ import annotations

import time
from decimal import Decimal

from .broker import Broker, Holdings, SentOrder
from .errors import AdapterError, describe
from .market import FEE_IN_KIND_MAX, number, plain, round_down
from .preflight import Start

UNFILLED_ORDERS_MAX = 3
RESTARTS_MAX = 5
CANCEL_PAUSE_SECONDS = 2


class Cleanup:
    def __init__(self, broker: Broker, start: Start) -> None:
        self.broker, self.start = broker, start
        self.holdings: Holdings | None = None  # as of the newest attempt
        self.listed: set[str] = set()
        self.absent: set[str] = set()  # the client ids of orders that can no longer arrive
        self.cancelled_at: dict[str, float] = {}
        self.first_closing_order: int | None = None  # an index into the sent orders
        self.restarts = 0
        self.obstacle = ""
        # Enough for an order in doubt to appear, and then for the closing order to be listed.
        self.seconds_max: float = broker.window + 2 * broker.grace + broker.setup["timeout_ms"] / 1000

    def run(self) -> list[str]:
        """Returns a line for everything that is or may be left."""
        self.broker.guard.cleaning_up = True
        began = time.monotonic()
        while True:
            elapsed = time.monotonic() - began
            is_last = elapsed > self.seconds_max or self.restarts >= RESTARTS_MAX
            self.holdings = None
            try:
                self.attempt(may_act=not is_last)
            except Exception as error:  # no response, however malformed, may end the cleanup
                self.obstacle = describe(error)
            if not (left := self.left()) or is_last:
                return left
            self.broker.pause(min(0.1 + elapsed / 4, CANCEL_PAUSE_SECONDS))

    def unfinished(self) -> list[SentOrder]:
        def may_be_open(order: SentOrder) -> bool:
            if order.order_id:
                return bool(self.broker.reports.get(order.order_id, {}).get("status", "open") == "open")
            return not order.is_refused and order.client_id not in self.absent
        return list({order.order_id or order.client_id: order for order in self.broker.sent
                     if may_be_open(order) or order.order_id in self.listed}.values())

    def unfilled_orders(self) -> int:
        """Counts the closing orders that were not refused and show no fill. They are limited, because each may hide one."""
        closing = [] if self.first_closing_order is None else self.broker.sent[self.first_closing_order:]
        return sum(not order.is_refused and not number(self.broker.reports.get(order.order_id or "", {}), "filled_quantity")
                   for order in closing)

    def attempt(self, may_act: bool) -> None:
        broker = self.broker
        if not broker.link.process or not broker.is_connected:
            self.restarts += not broker.link.process
            broker.connect()
        try:
            self.listed = set(broker.open_orders())
        except AdapterError as error:
            self.listed, self.obstacle = set(), str(error)
        for order in self.unfinished():
            self.follow(order, may_act)
        self.holdings = broker.holdings()
        # The orders and the position must agree, because either may lag, and somebody else may have traded.
        traded, change = broker.filled("buy") - broker.filled("sell"), self.holdings.position - self.start.holdings.position
        quantity = round_down(min(abs(traded), abs(change)), self.start.market.lot)
        side = "sell" if traded > 0 else "buy"
        may_close = any(order.params["side"] == side for order in self.unfinished())
        if may_act and traded * change > 0 and quantity and not may_close and self.unfilled_orders() < UNFILLED_ORDERS_MAX:
            if self.first_closing_order is None:
                self.first_closing_order = len(broker.sent)
            else:
                broker.pause(broker.poll)
            self.holdings = None
            if refusal := broker.send(side, "market", quantity, reduce_only=True).error:
                self.obstacle = str(refusal)

    def follow(self, order: SentOrder, may_act: bool) -> None:
        broker, now = self.broker, time.monotonic()
        try:
            report = broker.look_up(order)
            if not order.order_id and now > order.sent_at + broker.window + broker.grace:
                self.absent.add(order.client_id)
        except AdapterError as error:
            report, self.obstacle = {}, str(error)
        if not may_act or not order.order_id or report.get("status", "open") != "open" or report.get("cancel_pending"):
            return
        is_filling = order.params["type"] == "market" and now < order.sent_at + broker.grace
        if not is_filling and now > self.cancelled_at.get(order.order_id, 0) + CANCEL_PAUSE_SECONDS:
            self.cancelled_at[order.order_id] = now
            try:
                broker.cancel(order)
            except AdapterError as error:
                self.obstacle = str(error)

    def left(self) -> list[str]:
        broker, market = self.broker, self.start.market
        lines = [f"The {order} {'is' if self.holdings and order.order_id in self.listed else 'may be'} open."
                 for order in self.unfinished()]
        bought, sold = broker.filled("buy"), broker.filled("sell")
        trades = f"The self-test's confirmed orders bought {plain(bought)} and sold {plain(sold)}."
        if not self.holdings:
            return [*lines, f"The position in {broker.symbol} could not be read. {trades}"]
        before, after = self.start.holdings.position, self.holdings.position
        fee_max = bought * FEE_IN_KIND_MAX if market.base else Decimal()
        if abs(after - before) >= market.lot or abs(bought - sold) >= market.lot + fee_max or not market.is_flat(after - before):
            lines.append(f"The position in {broker.symbol} is {plain(after)}, and was {plain(before)} before. {trades}")
            if 0 < after - before < (minimum := market.minimum(market.price)):
                lines[-1] += f" The broker's smallest order is {plain(minimum)}, so you may have to buy more before you can sell."
        return lines
