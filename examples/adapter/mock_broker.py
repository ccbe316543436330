#!/usr/bin/env python3
"""An imaginary stock broker on a loopback port, controlled as docs/reference/adapter-protocol.md describes."""

import json
import sys
import threading
from datetime import datetime, timezone
from decimal import ROUND_HALF_UP, Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from time import monotonic
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from adapter import Json, ProtocolError, to_fill, to_order, write

KEY = "mock-key-7f3a91"
COMMISSION = Decimal("0.01")  # per share
CENT = Decimal("0.01")
BARS_PER_PAGE = 3
TRADES_PER_PAGE = 100
CANCEL_SECONDS = 0.3
REQUESTS_PER_SECOND = 500
Response = tuple[int, Any] | None  # None closes the connection


def now() -> str:
    return datetime.now(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def is_before(first: str, second: str) -> bool:
    return datetime.fromisoformat(first) < datetime.fromisoformat(second)


class Handler(BaseHTTPRequestHandler):
    server: "MockBroker"

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        with self.server.lock:
            response = self.server.route(self.command, url.path, dict(parse_qsl(url.query)), self.headers["Authorization"])
            body = json.dumps(response[1]).encode() if response else b""
        if response:
            self.send_response(response[0])
            self.end_headers()
            self.wfile.write(body)

    do_POST = do_DELETE = do_GET

    def log_message(self, format: str, *args: Any) -> None:
        pass


class MockBroker(ThreadingHTTPServer):
    """Each method with the prefix `on_` is a control method."""

    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.lock = threading.RLock()
        self.cash = Decimal(1_000_000)
        self.margin: Json | None = None
        self.stocks: dict[str, Decimal] = {}
        self.orders: list[Json] = []
        self.trades: list[Json] = []
        self.activities: list[Json] = []
        self.bars: list[Json] = []
        self.market_open = self.borrowable = True
        self.down = False
        self.fault = self.late_arrival = ""
        self.second = self.requests_in_second = 0

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):  # a killed adapter is no error
            super().handle_error(request, client_address)

    def route(self, verb: str, path: str, query: Json, key: str) -> Response:
        if self.down:
            return 503, {"error": "maintenance"}
        if key != KEY:
            return 401, {"error": f"the key {key} is invalid"}
        if self.count_request() > REQUESTS_PER_SECOND:
            return 429, {"error": "too many requests", "wait_ms": "1000"}
        if path == "/order":
            return self.place(query) if verb == "POST" else self.cancel(query["id"])
        if path == "/orders":
            return 200, [order for order in self.orders if query.items() <= order.items()]
        if path == "/trades":
            return 200, self.trade_page(query["since"], int(query.get("after", 0)))
        if path == "/last_trade":
            trades = [trade for trade in self.trades if trade["symbol"] == query["symbol"]]
            return (200, trades[-1]) if trades else (404, {"error": "the stock has not traded yet"})
        if path == "/activities":
            return 200, self.activities
        if path == "/stocks":
            return 200, [{"symbol": symbol, "open": self.market_open, "borrowable": self.borrowable} for symbol in self.stocks]
        if path == "/last_bar":
            return 200, self.bars[-1:]
        if path == "/bars":
            bars = [bar for bar in self.bars if not is_before(bar["time"], query["start"])]
            more_from = bars[BARS_PER_PAGE]["time"] if len(bars) > BARS_PER_PAGE else None
            return 200, {"bars": bars[:BARS_PER_PAGE], "more_from": more_from}
        return 200, {"time": now(), "cash": f"{self.cash:f}", "margin": self.margin,
                     "stocks": {symbol: str(size) for symbol, size in self.stocks.items()}}

    def count_request(self) -> int:
        if (second := int(monotonic())) != self.second:
            self.second, self.requests_in_second = second, 0
        self.requests_in_second += 1
        return self.requests_in_second

    def trade_page(self, since: str, after: int) -> Json:
        listed = [trade for trade in self.trades[after:] if not trade["late"] and not is_before(trade["time"], since)]
        page = listed[:TRADES_PER_PAGE]
        return {"trades": page + [trade for trade in page if trade["duplicate"]],
                "more_after": page[-1]["id"] if len(listed) > len(page) else None}

    def place(self, order: Json) -> Response:
        fault, self.fault = self.fault, ""
        if fault == "lose_request":
            return None
        if fault == "rate_limit":
            return 429, {"error": "too many requests", "wait_ms": "200"}
        if fault == "reject":
            return 400, {"error": "insufficient buying power"}
        if "expires" in order and is_before(order["expires"], self.late_arrival if fault == "late_arrival" else now()):
            return 408, {"error": "the order expired before it arrived"}
        if not self.market_open:
            return 409, {"error": "the market is closed"}
        held = self.stocks[order["symbol"]] * (1 if order["side"] == "sell" else -1)
        if 0 < held < Decimal(order["size"]):
            return 400, {"error": "an order cannot reverse a position"}
        self.orders.append({**order, "id": str(len(self.orders) + 1), "filled": "0", "state": "working"})
        return None if fault == "lose_response" else (200, self.orders[-1])

    def cancel(self, order_id: str) -> Response:
        order = self.orders[int(order_id) - 1]
        if order["state"] != "working":
            return 400, {"error": "the order is not open"}
        if order.get("cancelling"):
            return 400, {"error": "a cancel is pending"}
        order["cancelling"] = True
        threading.Timer(CANCEL_SECONDS, self.complete_cancel, [order]).start()
        return 200, {}

    def complete_cancel(self, order: Json) -> None:
        with self.lock:
            if order["state"] == "working":
                order["state"] = "cancelled"

    def on_start(self, symbols: list[str], **_: Any) -> Json:
        self.stocks = {symbol: Decimal(0) for symbol in symbols}
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        return {"settings": {"address": f"127.0.0.1:{self.server_port}"}, "credentials": {"key": KEY}, "price": "100",
                "quantity": "20"}

    def on_fill(self, client_id: str, quantity: str, price: str, duplicate: bool = False, late: bool = False) -> Json:
        order = next((order for order in self.orders if order["tag"] == client_id and order["state"] == "working"), None)
        if order is None:
            raise ProtocolError("rejected", "the order is not open")
        size = Decimal(quantity)
        order["filled"] = str(Decimal(order["filled"]) + size)
        if Decimal(order["filled"]) == Decimal(order["size"]):
            order["state"] = "done"
        change = size if order["side"] == "buy" else -size
        self.stocks[order["symbol"]] += change
        self.cash -= (change * Decimal(price)).quantize(CENT, ROUND_HALF_UP) + size * COMMISSION
        self.trades.append({"id": str(len(self.trades) + 1), "order": order["id"], "symbol": order["symbol"],
                            "side": order["side"], "size": quantity, "price": price, "commission": str(size * COMMISSION),
                            "time": now(), "forced": order.get("forced", False), "duplicate": duplicate, "late": late})
        return {}

    def on_release(self) -> Json:
        for trade in self.trades:
            trade["late"] = False
        return {}

    def on_fault(self, kind: str, time: str = "") -> Json:
        self.fault, self.late_arrival = kind, time
        return {}

    def on_outage(self, down: bool) -> Json:
        self.down = down
        return {}

    def on_books(self) -> Json:
        return {"orders": [to_order(order) for order in self.orders], "fills": [to_fill(trade) for trade in self.trades],
                "positions": [{"symbol": symbol, "quantity": str(size)} for symbol, size in self.stocks.items()],
                "balances": [{"currency": "USD", "amount": f"{self.cash:f}"}]}

    def control(self, method: str, **params: Any) -> Any:
        with self.lock:
            return getattr(self, "on_" + method)(**params)


if __name__ == "__main__":
    broker = MockBroker()
    for line in sys.stdin:
        request = json.loads(line)
        try:
            write({"id": request["id"], "result": broker.control(request["method"], **request["params"])})
        except ProtocolError as error:
            write({"id": request["id"], "error": error.error})
