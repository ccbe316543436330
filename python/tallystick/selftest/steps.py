"""The test of each assumption. A step returns its observation, or raises Broken or NotTested."""

from __future__ import annotations

import time
from collections.abc import Callable
from decimal import Decimal
from typing import Any

from .books import Books
from .broker import Broker, SentOrder, iso_time, new_client_id, parse_time
from .errors import FAILED, AdapterError, Broken, NotNeeded, NotTested, Stopped, require
from .link import Json
from .market import BID_RATIO, OFFER_RATIO, STOP_RATIO, number, plain, round_down
from .preflight import Start

CANCEL_SECONDS = 15.0  # then the node repeats a cancel, and an exit stops waiting for a stop
CLOCK_SKEW_SECONDS = 60  # the node's allowance when it searches for an order
LATE_SECONDS = 2  # more than the error of a clock that reports whole seconds
PRECISION = Decimal("1e-9")  # of the protocol's numbers


class Steps:
    def __init__(self, broker: Broker, start: Start) -> None:
        self.broker, self.start, self.market = broker, start, start.market
        self.lags: dict[str, Json] = {}
        self.fills: dict[str, Json] = {}
        self.balance_unit = number(broker.capabilities, "balance_rounding") or PRECISION

    def eventually(self, subject: str, began: float, check: Callable[[], object], limit: float = 0) -> None:
        """Repeats `check` until it passes, for twice the limit, so that an excessive lag is measured too.

        Only a query that was sent after the limit counts against the broker, so a slow machine breaks no assumption.
        """
        limit = limit or self.broker.grace
        failed_at = 0.0
        while True:
            elapsed = time.monotonic() - began
            try:
                check()
                break
            except Broken as error:
                failed_at = elapsed
                require(elapsed <= 2 * limit, f"after {elapsed:.1f} s, {error}")
            self.broker.pause(min(0.05 + elapsed / 4, self.broker.poll))
        lag = max(round(time.monotonic() - began, 3), self.lags.get(subject, {}).get("seconds", 0))
        self.lags[subject] = {"name": subject, "seconds": lag, "limit_seconds": limit}
        require(failed_at <= limit, f"the {subject} lagged by {elapsed:.1f} s, but the node allows {limit:g} s")

    def accepted(self, order: SentOrder) -> SentOrder:
        if error := order.error:
            if error.reason == "market_closed" or (self.market.is_closed and error.is_refusal):
                raise NotTested("the market is closed")
            if error.reason in ("stops_unsupported", "stop_too_far"):
                raise NotTested(f"the broker does not take this stop, so the node would watch the level: {error}")
            if error.reason == "insufficient_funds" and order.params["side"] == "buy":
                raise Stopped(FAILED, f"the account cannot pay for the order: {error}. Add paper money at the broker")
            raise error
        return order

    def send_bid(self, **terms: Any) -> SentOrder:
        self.need_limit_orders()
        return self.broker.send("buy", "limit", self.start.quantity, limit_price=self.market.price_at(BID_RATIO), **terms)

    def need_limit_orders(self) -> None:
        if "limit" not in self.broker.capabilities["order_types"]:
            raise NotTested("the adapter has no limit orders")

    def expect(self, order: SentOrder, status: str, by_client_id: bool = False) -> None:
        report = self.broker.look_up(order, by_client_id)
        require(report, f"the order is not found by its {'client' if by_client_id else 'order'} id")
        if order.params["type"] != "market" and number(report, "filled_quantity"):
            raise Stopped(FAILED, f"the {order} has traded, although it should rest. Check the price, and try again")
        require(report["status"] == status, f"the order is {report['status']} instead of {status}")
        ids = [other.order_id for other in self.broker.sent if other.client_id == order.client_id]
        require(report["order_id"] in ids and report["side"] == order.params["side"]
                and number(report, "quantity") == number(order.params, "quantity"), f"the broker shows another order: {report}")

    def await_status(self, order: SentOrder, status: str, by_client_id: bool = False) -> None:
        self.eventually("order lookup", order.sent_at, lambda: self.expect(order, status, by_client_id))

    def await_listing(self, order: SentOrder, began: float, listed: bool) -> None:
        self.eventually("list of open orders", began, lambda: require(
            (order.order_id in self.broker.open_orders()) == listed, f"the order is {'not' if listed else 'still'} listed"))

    def await_end(self, order: SentOrder) -> Json:
        self.eventually("market order", order.sent_at, lambda: require(
            self.broker.look_up(order).get("status", "open") != "open", "the order has not ended"))
        return self.broker.reports[str(order.order_id)]

    def withdraw(self, order: SentOrder) -> None:
        began = time.monotonic()
        self.broker.cancel(order)
        self.eventually("cancel", began, lambda: self.expect(order, "canceled"), CANCEL_SECONDS)

    def trade(self, side: str, quantity: Decimal) -> SentOrder:
        for earlier in self.broker.sent:
            if earlier.order_id and self.broker.reports.get(earlier.order_id, {}).get("status", "open") == "open":
                raise NotTested("an earlier order may still be open")
        order = self.accepted(self.broker.send(side, "market", quantity))
        report = self.await_end(order)
        require(report["status"] == "filled" and number(report, "filled_quantity") == quantity,
                f"the order ended as {report['status']}, with {report['filled_quantity']} of {plain(quantity)} filled")
        self.traded_at = order.sent_at
        return order

    def books(self) -> Books:
        return Books(self.fills.values(), self.market, number(self.broker.capabilities, "cash_rounding"))

    def repeat_bid(self) -> str:
        known = {order.order_id for order in self.broker.sent} | {None}
        again = self.send_bid(client_id=self.bid.client_id)
        self.broker.pause(self.lags.get("list of open orders", {}).get("seconds", 0))
        self.broker.open_orders()
        doubles = [order for order in self.broker.sent if order.order_id not in known]
        for order in doubles:
            self.withdraw(order)
        return self.check_repetition(again, bool(doubles))

    def need_unique_ids(self) -> None:
        if self.broker.capabilities.get("late_orders") != "unique_id":
            raise NotNeeded("the node never repeats an id at this broker")

    def check_repetition(self, again: SentOrder, is_doubled: bool) -> str:
        observation = "the broker created a second order" if is_doubled else str(again.error or "it returned the first order")
        if self.broker.capabilities.get("late_orders") != "unique_id":
            raise NotNeeded(f"the node never repeats an id at this broker. Observed: {observation}")
        require(not is_doubled, observation)
        require(not again.error or again.error.code != "rejected", f"the response denies that the order exists: {again.error}")
        return observation

    def try_beside_stop(self, order: SentOrder) -> str:
        """Returns the broker's refusal, if any. An order that was accepted is cancelled."""
        if order.error and order.error.code != "rejected":
            raise order.error
        refusal = str(order.error or "")
        if not refusal:
            self.eventually("order lookup", order.sent_at, lambda: require(self.broker.look_up(order), "the order is not found"))
            status = self.broker.reports[str(order.order_id)]["status"]
            if status == "open":
                self.withdraw(order)
            elif status != "filled":
                refusal = f"it ended as {status}"
        try:
            self.expect(self.stop_order, "open")
        except Broken as error:
            raise Broken(f"the stop has changed: {error}")
        return refusal

    def unknown_id(self) -> None:
        found = self.broker.query("order", symbol=self.broker.symbol, client_id=new_client_id(), since=self.broker.since)
        require(not found.get("order"), "the broker returned an order")

    def limit_order(self) -> None:
        self.bid = self.accepted(self.send_bid())
        self.await_status(self.bid, "open")

    def client_id(self) -> None:
        self.await_status(self.bid, "open", by_client_id=True)

    def open_list(self) -> None:
        self.await_listing(self.bid, self.bid.sent_at, True)

    def repeated_id(self) -> str:
        return self.repeat_bid()

    def cancel(self) -> None:
        self.withdraw(self.bid)
        self.cancelled_at = time.monotonic()

    def second_cancel(self) -> None:
        try:
            self.broker.cancel(self.bid)
        except AdapterError as error:
            require(error.code == "rejected", str(error))
        self.expect(self.bid, "canceled")

    def ended_order(self) -> None:
        """The node knows the order id of an order that it cancels, so the client id may change, as it does at Binance."""
        self.await_listing(self.bid, self.cancelled_at, False)
        self.expect(self.bid, "canceled")

    def reused_id(self) -> str:
        self.need_unique_ids()
        return self.repeat_bid()

    def deadline(self) -> str:
        order = self.send_bid(deadline=iso_time(time.time() + min(self.broker.clock_offset, 0) - LATE_SECONDS))
        self.broker.pause(self.lags["order lookup"]["seconds"])
        if order.order_id or self.broker.look_up(order):
            self.withdraw(order)
            raise Broken("the late order was placed")
        require(order.error and order.error.is_refusal, f"the response leaves the order in doubt: {order.error}")
        return str(order.error)

    def purchase(self) -> None:
        if self.market.is_closed:
            raise NotTested("the market is closed")
        self.entry = self.trade("buy", self.start.quantity)

    def fill_list(self) -> None:
        def check() -> None:
            self.fills = self.broker.own_fills()
            for side in ("buy", "sell"):
                listed = sum((Decimal(fill["quantity"]) for fill in self.fills.values() if fill["side"] == side), Decimal())
                filled = self.broker.filled(side)
                require(listed == filled, f"the {side} fills add up to {plain(listed)} instead of {plain(filled)}")
        self.eventually("list of fills", self.traded_at, check)

    def fill_time(self) -> None:
        now = time.time() + self.broker.clock_offset
        sent = now - (time.monotonic() - self.traded_at)
        for fill in self.fills.values():
            require(sent - CLOCK_SKEW_SECONDS <= parse_time(fill["time"]) <= now + CLOCK_SKEW_SECONDS,
                    f"an order of {iso_time(sent)} has a fill dated {fill['time']}")

    def position(self) -> None:
        def check() -> None:
            change, expected = self.broker.holdings().position - self.start.holdings.position, self.books().position
            require(abs(change - expected) < (self.balance_unit if self.market.base else PRECISION),
                    f"the position has changed by {plain(change)} instead of {plain(expected)}")
            self.held = round_down(min(change, expected), self.market.lot)
        self.eventually("position", self.traded_at, check)

    def stop(self) -> None:
        if not self.broker.capabilities.get("protective_stops") or not self.market.stop_lot:
            raise NotTested("the adapter has no resting stops in this product, so the node watches the level")
        self.stop_order = self.accepted(self.broker.send("sell", "stop", round_down(self.held, self.market.stop_lot),
                                                         stop_price=self.market.price_at(STOP_RATIO), protective=True))
        self.await_status(self.stop_order, "open")
        self.await_listing(self.stop_order, self.stop_order.sent_at, True)

    def opposite_order(self) -> str:
        refusal = self.try_beside_stop(self.send_bid())
        require(not refusal or self.market.instrument.get("stop_blocks_opposite"), f"the purchase was refused: {refusal}")
        return f"refused, as declared: {refusal}" if refusal else "accepted"

    def second_sale(self) -> str:
        self.need_limit_orders()
        offer = self.broker.send("sell", "limit", self.held, limit_price=self.market.price_at(OFFER_RATIO))
        refusal = self.try_beside_stop(offer)
        return f"refused: {refusal}" if refusal else "accepted, so the stop does not reserve its quantity"

    def restart(self) -> None:
        try:
            self.broker.connect()
        except AdapterError as error:
            raise Stopped(FAILED, f"the restarted adapter cannot connect: {error}. Run `tally broker check`")
        self.expect(self.entry, "filled", by_client_id=True)
        fills = self.broker.own_fills()
        require(fills.keys() == self.fills.keys(), f"the fills have the ids {sorted(fills)} instead of {sorted(self.fills)}")
        for key, fill in fills.items():
            for name in ("quantity", "price", "fees"):
                require(fill.get(name) == self.fills[key].get(name), f"the field `{name}` of fill {key} has changed")

    def stop_found(self) -> None:
        self.expect(self.stop_order, "open", by_client_id=True)
        self.expect(self.stop_order, "open")

    def stop_cancel(self) -> None:
        self.withdraw(self.stop_order)

    def sale(self) -> None:
        self.trade("sell", self.held)
        self.fill_list()
        self.position()

    def fees(self) -> str:
        books, rate = self.books(), self.market.instrument.get("fee_rate")
        paid = " and ".join(f"{plain(amount)} {asset}" for asset, amount in books.fees.items()) or "no fee"
        observation = f"{paid} on a turnover of {plain(books.turnover)} {self.market.currency}"
        if rate is None:
            raise NotTested(f"the adapter declares no fee rate. Observed: {observation}")
        if any(amount and asset not in (self.market.base, self.market.currency) for asset, amount in books.fees.items()):
            raise NotTested(f"a fee in a third asset has no price here. Observed: {observation}")
        minimum = number(self.market.instrument, "min_commission")
        orders = len({fill["order_id"] for fill in self.fills.values()})
        require(books.fee_value <= books.turnover * Decimal(rate) + orders * minimum + books.fee_rounding,
                f"{observation}, but the rate is {rate}" + (f", and the minimum {minimum}" if minimum else ""))
        return observation

    def cash(self) -> None:
        before, home = self.start.holdings, self.broker.setup["currency"]

        def check() -> None:
            expected, after = self.books().cash, self.broker.holdings()
            for key, fact in self.broker.facts().items():
                if key not in self.start.fact_ids and fact.get("amount"):
                    expected[fact.get("currency") or home] += number(fact, "amount") - number(fact, "tax")
            for currency, amount in expected.items():
                change = after.cash(currency) - before.cash(currency)
                # The balance may or may not reflect accrued fees. Each fill's settlement may be rounded by one unit.
                accrued = after.accrued_fees - before.accrued_fees if currency == home else Decimal()
                roundings = 1 if self.broker.capabilities.get("cash_rounding") else len(self.fills)
                require(min(abs(change - amount), abs(change + accrued - amount)) < roundings * self.balance_unit,
                        f"the balance has changed by {plain(change)} {currency} instead of {plain(amount)}")
        self.eventually("balance", self.traded_at, check)

    def reduce_only(self) -> str:
        if self.market.base or not self.broker.capabilities.get("protective_stops"):
            raise NotNeeded("the node needs this only for resting stops in a product that can be sold short")
        size = round_down(self.start.quantity, self.market.stop_lot)  # a fractional short is rejected anyway
        order = self.broker.send("sell", "market", size or self.start.quantity)
        if order.error and order.error.code == "rejected":
            return str(order.error)
        report = self.await_end(self.accepted(order))
        require(not number(report, "filled_quantity"), f"the broker sold {report['filled_quantity']} without a position")
        return f"it ended as {report['status']}"

    def filled_id(self) -> str:
        """It follows the sale, so that a second purchase breaks no other assumption. The cleanup sells that."""
        self.need_unique_ids()
        before = self.broker.holdings().position
        again = self.broker.send("buy", "market", self.start.quantity, client_id=self.entry.client_id)
        if again.is_refused and again.error and again.error.code != "rejected":
            self.accepted(again)  # a temporary refusal proves nothing about the id
        self.broker.pause(self.lags["position"]["seconds"])
        has_new_id = again.order_id not in (None, self.entry.order_id)
        return self.check_repetition(again, has_new_id or self.broker.holdings().position > before)

    def fraction_purchase(self) -> None:
        if self.broker.filled("sell") != self.broker.filled("buy"):
            raise NotTested("an earlier step has left a position")
        self.trade("buy", self.market.smallest_fraction())
        self.fill_list()
        self.position()

    def fraction_sale(self) -> None:
        self.sale()
