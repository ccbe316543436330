"""The broker adapter protocol (docs/reference/adapter-protocol.md) on top of the mock broker. A fact is a split or a dividend."""

from __future__ import annotations

import json
import socket
import sys
import threading
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from queue import Full, Queue
from typing import Iterator, Protocol

from .broker import GRACE_TIME, BrokerError, BrokerRules, Event, Fill, MockBroker, Order, Posting, PublishedBar
from .clock import MILLISECOND, from_iso, interval_length, to_iso
from .plan import Bar, Json, SizeLimits, plain
from .processes import short_path

# Optional protocol features. The first four are declared capabilities. "market_hours" adds optional instrument fields, and
# "events" streams events other than bars.
FEATURES = frozenset({"clock", "quotes", "adjusted_history", "paged_fills", "market_hours", "events"})
ERROR_CODES = {"rate_limited": "rate_limited", "outage": "unknown", "lost": "unknown", "duplicate": "unknown",
               "market_closed": "unavailable", "expired": "unavailable", "rejected": "rejected", "unsupported": "unsupported",
               "halted": "unavailable", "insufficient_funds": "rejected", "order_too_large": "rejected",
               "day_only": "rejected", "stop_too_far": "rejected"}
BARS_PER_PAGE = 1000
ROWS_PER_PAGE = 3  # few, so that paging is exercised
ROWS_PER_REQUEST = 100  # a real broker's page size. This many rows count as one request toward the rate limit
UNSENT_LINES_MAX = 10_000


class Adapter(Protocol):
    """A way for the broker process to reach the mock broker."""

    rules: BrokerRules

    def symbol(self, product: str) -> str:
        """The broker's name for a product."""

    def serve(self, broker: MockBroker, directory: Path) -> AbstractContextManager[Json]:
        """Serves the broker while the context lasts, and yields keys for the broker configuration's section `external`."""


@dataclass
class MockAdapter:
    rules: BrokerRules = BrokerRules()
    features: frozenset[str] = FEATURES

    def symbol(self, product: str) -> str:
        return product

    @contextmanager
    def serve(self, broker: MockBroker, directory: Path) -> Iterator[Json]:
        with socket.socket(socket.AF_UNIX) as listener:
            with short_path(directory / "broker.sock") as path:
                listener.bind(path)
            listener.listen()
            threading.Thread(target=self.accept, args=[listener, broker, directory / "adapter.log"], daemon=True).start()
            try:
                yield {"command": [sys.executable, "-ISB", str(Path(__file__).with_name("relay.py")),
                                   str(directory.resolve() / "broker.sock")]}
            finally:
                listener.shutdown(socket.SHUT_RDWR)

    def accept(self, listener: socket.socket, broker: MockBroker, log: Path) -> None:
        with suppress(OSError):
            while True:
                connection = Connection(listener.accept()[0], broker, self.features, log)
                broker.accepts_adapters.wait()
                threading.Thread(target=connection.read_requests, daemon=True).start()


def capabilities(rules: BrokerRules, features: frozenset[str]) -> Json:
    return {"protocol": "1", "name": "rehearsal", "simulated": True, "allows_short": rules.allows_short,
            "allows_credit": rules.allows_credit,
            "grace_ms": str(GRACE_TIME // MILLISECOND) if rules.has_grace_time else None,
            "client_id_max_length": "32", "time_in_force": ["gtc", "day"],
            "order_types": ["market", "stop"] if rules.rests_stops else ["market"], "protective_stops": rules.rests_stops,
            "splits_reversals": rules.refuses_reversals, "late_orders": rules.late_orders or None,
            "cash_rounding": "0.01" if rules.rounds_to_cents else None,
            **dict.fromkeys(features - {"market_hours", "events"}, True)}


def wire_bar(bar: Bar) -> Json:
    return {"time": to_iso(bar.time), **{name: plain(getattr(bar, name)) for name in Bar._fields[1:]}}


def order_terms(order: Order) -> Json:
    return {"order_id": order.id, "client_id": order.client_id or None, "symbol": order.product,
            "side": "buy" if order.quantity > 0 else "sell", "quantity": plain(abs(order.quantity))}


def wire_order(order: Order, rules: BrokerRules) -> Json:
    return {**order_terms(order), "filled_quantity": plain(abs(order.filled)), "status": order.status,
            "cancel_pending": order.cancel_is_pending if rules.reports_pending_cancels else None,
            "cause": "insufficient_funds" if order.status == "rejected" else None}


def wire_fill(fill: Fill, broker: MockBroker) -> Json:
    return {**order_terms(fill.order), "id": fill.id, "quantity": plain(abs(fill.quantity)), "price": plain(fill.price),
            "time": to_iso(fill.time + broker.rules.clock_offset),
            "fees": [{"amount": plain(fill.coin_fee or fill.fee),
                      "currency": fill.order.product if fill.coin_fee else broker.currency_of(fill.order.product)}]}


def wire_fact(posting: Posting) -> Json:
    fact = posting.fact
    row = {"id": posting.id, "kind": fact["kind"], "time": to_iso(fact["effective_at"]), "symbol": fact["product"],
           "amount": plain(posting.amount)}
    if fact["kind"] == "split":
        return {**row, "new_shares": str(fact["new_shares"]), "old_shares": str(fact["old_shares"]),
                "position": plain(posting.position)}
    return {**row, "per_unit": fact["per_unit"], "tax": plain(posting.tax) if posting.tax else None,
            "pay_time": to_iso(fact["pay_at"]) if fact.get("pay_at", 0) > posting.time else None}


class Connection:
    """The connection to one adapter process. Each `on_` method implements the protocol method of that name."""

    def __init__(self, stream: socket.socket, broker: MockBroker, features: frozenset[str], log: Path) -> None:
        self.stream, self.broker, self.features, self.log = stream, broker, features, log
        self.unsent: Queue[tuple[str, Json] | None] = Queue(UNSENT_LINES_MAX)  # a frozen process must not block the broker

    def read_requests(self) -> None:
        threading.Thread(target=self.write_lines, daemon=True).start()
        with suppress(OSError, ValueError), self.stream.makefile("rb") as lines:  # a kill may cut the last line
            for line in lines:
                request = json.loads(line)
                if request["method"] == "place":
                    threading.Thread(target=self.respond, args=[request], daemon=True).start()
                else:
                    self.respond(request)
        with self.broker.lock, suppress(ValueError):
            self.broker.listeners.remove(self.forward)
        with suppress(Full):
            self.unsent.put_nowait(None)

    def write_lines(self) -> None:
        with suppress(OSError), self.stream, self.log.open("a", buffering=1) as log:
            for context, message in iter(self.unsent.get, None):
                line = json.dumps(message)
                self.stream.sendall(line.encode() + b"\n")
                log.write(f"{context} -> {line[:1000]}\n")

    def send(self, context: str, message: Json) -> None:
        with suppress(Full):
            self.unsent.put_nowait((f"{to_iso(self.broker.clock.now())} {context}", message))

    def respond(self, request: Json) -> None:
        name, params = request["method"], request.get("params", {})
        with self.broker.lock:
            try:
                if not hasattr(self, "on_" + name):
                    raise BrokerError("unsupported", f"there is no method {name}")
                if name != "initialize":
                    row = int(params.get("cursor") or 0) if name in ("fills", "facts") else 0
                    self.broker.admit(name, counts=row % ROWS_PER_REQUEST < ROWS_PER_PAGE)
                response = {"result": getattr(self, "on_" + name)(params)}
            except BrokerError as error:
                response = {"error": {"code": ERROR_CODES[error.kind], "message": str(error)}}
                if error.kind == "rate_limited":
                    response["error"]["retry_after_ms"] = str(error.retry_after // MILLISECOND + 1)
                if error.kind == "day_only":
                    response["error"]["reason"] = "stops_unsupported"
                if error.kind in ("insufficient_funds", "order_too_large", "stop_too_far") or (
                        error.kind == "market_closed" and "market_hours" in self.features):
                    response["error"]["reason"] = error.kind
            self.send(f"{name} {params}", {"id": request["id"], **response})

    def forward(self, event: Event) -> None:
        if isinstance(event, PublishedBar):
            name, data = "bar", {"symbol": event.product, **wire_bar(event.bar)}
        elif isinstance(event, Fill):
            name, data = "fill", wire_fill(event, self.broker)
        elif isinstance(event, Posting):
            name, data = "fact", wire_fact(event)
        else:
            name, data = "order", wire_order(event, self.broker.rules)
        if name == "bar" or "events" in self.features:
            self.send("event", {"event": name, "data": data})

    def require(self, feature: str) -> None:
        if feature not in self.features:
            raise BrokerError("unsupported", f"the adapter did not declare the capability {feature}")

    def page(self, name: str, rows: list[Json], params: Json) -> Json:
        if not params.get("paged") or "paged_fills" not in self.features:
            return {name: rows}
        end = int(params.get("cursor") or 0) + ROWS_PER_PAGE
        return {name: rows[end - ROWS_PER_PAGE:end], "next": str(end) if end < len(rows) else None}

    def on_initialize(self, params: Json) -> Json:
        return capabilities(self.broker.rules, self.features)

    def on_connect(self, params: Json) -> Json:
        if self.forward not in self.broker.listeners:
            self.broker.listeners.append(self.forward)
        return {}

    def on_check(self, params: Json) -> Json:
        return {"checks": []}

    def on_time(self, params: Json) -> Json:
        self.require("clock")
        return {"time": to_iso(self.broker.clock.now() + self.broker.rules.clock_offset)}

    def on_instruments(self, params: Json) -> Json:
        return {"instruments": [self.instrument(product) for product in self.broker.plan.products]}

    def instrument(self, product: str) -> Json:
        market, now = self.broker.markets[product], self.broker.clock.now()
        is_open, change = market.is_open(now), market.next_change(now)
        row = {"symbol": product, **{key: plain(value) for key, value in self.broker.plan.products[product]._asdict().items()},
               "tradable": is_open or self.broker.rules.queues_while_closed,
               "status": "open" if is_open else "the market is closed", "next_change": to_iso(change) if change else None}
        row["fee_rate"] = str(self.broker.plan.backtest["venue"]["taker_fee"])
        row["min_commission"] = str(self.broker.plan.backtest["venue"]["per_order_min"])
        if self.broker.rules.stop_blocks_opposite:
            row["stop_blocks_opposite"] = True
        if product in self.broker.pairs:
            row["currency"] = self.broker.currency_of(product)
        if product in self.broker.base_currencies:
            row["shortable"] = False  # the proceeds of a foreign fund must be converted all the same
        if self.broker.rules.has_coin_fees:
            row["base"] = product
        sizes = self.broker.rules.sizes.get(product, SizeLimits())
        row.update({key: plain(size) for key, size in sizes._asdict().items() if size})
        if "market_hours" in self.features:
            row["market_open"] = is_open
            for session in market.latest_sessions(now):
                row.update({"last_open": to_iso(session.opens)} if now < session.closes else
                           {"last_close": to_iso(session.closes)})
        return row

    def on_quote(self, params: Json) -> Json:
        self.require("quotes")
        trade = self.broker.markets[params["symbol"]].last_trade(self.broker.clock.now())
        if not trade:
            raise BrokerError("rejected", "the symbol has not traded yet")
        return {"price": plain(trade[0]), "time": to_iso(trade[1])}

    def on_place(self, params: Json) -> Json:
        deadline = from_iso(params["deadline"])
        if self.broker.clock.now() > deadline:
            raise BrokerError("expired", "the order's deadline has passed")
        quantity = Decimal(params["quantity"]) * (1 if params["side"] == "buy" else -1)
        stop = Decimal(params["stop_price"]) if params["type"] == "stop" else None
        for_day = not stop  # like the Alpaca adapter
        return {"order_id": self.broker.place(params["client_id"], params["symbol"], quantity, deadline, stop, for_day).id}

    def on_cancel(self, params: Json) -> Json:
        order = self.broker.find(params.get("order_id"), params["client_id"])
        if not order:
            raise BrokerError("rejected", "there is no such order")
        self.broker.cancel(order, self)
        return {}

    def on_order(self, params: Json) -> Json:
        order = self.broker.find(params.get("order_id"), params.get("client_id"))
        return {"order": wire_order(order, self.broker.rules) if order else None}

    def on_open_orders(self, params: Json) -> Json:
        return {"orders": [wire_order(order, self.broker.rules)
                           for order in self.broker.open_orders() if self.broker.is_listed(order)]}

    def on_fills(self, params: Json) -> Json:
        since = from_iso(params["since"]) - self.broker.rules.clock_offset
        return self.page("fills", [wire_fill(fill, self.broker) for fill in self.broker.fills
                                   if fill.time >= since and params.get("symbol") in (None, fill.order.product)
                                   and self.broker.is_listed(fill)], params)

    def on_facts(self, params: Json) -> Json:
        since = from_iso(params["since"])
        return self.page("facts", [wire_fact(posting) for posting in self.broker.postings if posting.time >= since], params)

    def on_account(self, params: Json) -> Json:
        broker, positions = self.broker, dict(self.broker.positions)
        balances = {broker.plan.currency: broker.cash,
                    **{code: positions.pop(pair) for pair, code in broker.base_currencies.items()}}
        return {"balances": [{"currency": currency, "amount": plain(amount)} for currency, amount in balances.items()],
                "positions": [{"symbol": symbol, "quantity": plain(held)} for symbol, held in positions.items()]}

    def on_history(self, params: Json) -> Json:
        if interval_length(params["interval"]) != self.broker.plan.bar_length:
            raise BrokerError("unsupported", f"the mock broker has only {self.broker.plan.timeframe} bars")
        adjusted = bool(params.get("adjusted")) and "adjusted_history" in self.features
        bars = self.broker.history(params["symbol"], from_iso(params["from"]), from_iso(params["to"]), adjusted)
        return {"bars": [wire_bar(bar) for bar in bars[:BARS_PER_PAGE]],
                "next": to_iso(bars[BARS_PER_PAGE].time) if len(bars) > BARS_PER_PAGE else None}
