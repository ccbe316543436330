"""The HTTP APIs of Alpaca and Binance spot over the rehearsal's mock broker, so that a rehearsal can run the real adapters.

They serve only what the adapters request. The mocks in adapters/*/mock check signatures, paging and order types.
"""

import json
import re
import threading
from contextlib import contextmanager, suppress
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl

from adapter_support import compiled
from tallystick.rehearsal.broker import SLOW_CANCEL, BrokerError, BrokerRules
from tallystick.rehearsal.clock import DAY, MILLISECOND, SECOND, from_iso, to_iso
from tallystick.rehearsal.market import EXCHANGE_MIDNIGHT
from tallystick.rehearsal.plan import plain


def side_of(order):
    return "buy" if order.quantity > 0 else "sell"


def signed(side, quantity):
    return Decimal(quantity) * (1 if side.lower() == "buy" else -1)


def filled_quantity(order):
    return plain(abs(order.filled))


def date_of(moment):
    return to_iso(moment)[:10]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with suppress(ConnectionError):  # the adapter was killed
            super().handle()

    def do_GET(self):
        path, _, query = self.path.partition("?")
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        params = json.loads(body) if body.startswith("{") else dict(parse_qsl(f"{query}&{body}"))
        response = self.server.facade.respond(f"{self.command} {path}", params)
        if response is None:
            self.close_connection = True
            return
        status, text = response
        self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Type: application/json\r\nContent-Length: {len(text)}\r\n"
                         f"Retry-After: 1\r\n\r\n{text}".encode())

    do_POST = do_DELETE = do_GET


class Facade:
    """`routes` maps a pattern of the request line to a method's name, and `errors` maps a BrokerError's kind to a response.

    Any other kind is a rejection.
    """

    keys = {"keyId": "mockKeyId", "apiKey": "mockApiKey", "secret": "mockSecret"}

    @contextmanager
    def serve(self, broker, directory):
        self.broker, self.log = broker, directory / "adapter.log"
        self.pid_file = directory.resolve() / "adapter.pid"  # HTTP does not show which process sent a cancel
        keys = directory / "keys.yaml"
        keys.write_text(json.dumps(self.keys))
        keys.chmod(0o600)
        with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
            server.facade = self
            server.socket.listen(128)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            code = compiled(self.adapter)
            try:
                yield {"command": ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(self.pid_file),
                                   "env", f"TALLY_CLOCK_FILE={broker.clock.file}",  # the host does not pass it on
                                   "node", "--import", str(code.parent / "kit/shifted_clock.js"), str(code / "src/main.js")],
                       "keyFile": str(keys), "settings": self.settings(f"http://127.0.0.1:{server.server_port}")}
            finally:
                server.shutdown()

    def respond(self, request, params):
        """Returns a status and a body, or None if the connection is lost."""
        matches = ((name, re.fullmatch(pattern, request)) for pattern, name in self.routes.items())
        name, match = next((pair for pair in matches if pair[1]), (None, None))
        if not match:
            return 404, "{}"
        with self.broker.lock:
            try:
                self.broker.admit("quote" if name in ("latest", "ticker", "corporate_actions") else name)
                response = 200, self.encode(getattr(self, name)(params, *match.groups()))
            except BrokerError as error:
                response = None
                if error.kind != "lost":
                    status, code, text = self.errors.get(error.kind, self.errors["rejected"])
                    response = status, json.dumps({"code": code, self.error_field: text or str(error)})
            with self.log.open("a") as log:
                print(to_iso(self.now), request, params, "->", str(response)[:1000], file=log)
        return response

    def encode(self, body):
        return json.dumps(body)

    @property
    def now(self):
        return self.broker.clock.now()

    def find(self, order_id, client_id=None):
        order = self.broker.find(order_id, client_id)
        if not order:
            raise BrokerError("not_found", "there is no such order")
        return order


class AlpacaFacade(Facade):
    """Daily bars in New York's winter. There is no order stream, so the host learns everything by polling."""

    adapter = "alpaca"
    rules = BrokerRules(queues_while_closed=True, refuses_reversals=True, rounds_to_cents=True, late_orders="unique_id",
                        cancel_time=SLOW_CANCEL, day_only=frozenset({"AAA"}))
    error_field = "message"
    errors = {"rate_limited": (429, 42910000, None), "outage": (503, 50300000, None), "rejected": (422, 42210000, None),
              "duplicate": (422, 40010001, "client_order_id must be unique"), "not_found": (404, 40410000, None),
              "day_only": (422, 42210000, None)}
    routes = {"GET .*/v2/account": "account", "GET .*/v2/clock": "clock", "GET .*/v2/calendar": "calendar",
              "GET .*/v2/assets/(.+)": "asset", "GET .*/v2/positions": "positions", "GET .*/v2/account/activities": "activities",
              "POST .*/v2/orders": "place", "GET .*/v2/orders": "open_orders", "DELETE .*/v2/orders/(.+)": "cancel",
              "GET .*/v2/orders(?:/(.+)|:by_client_order_id)": "order", "GET .*/v2/stocks/(.+)/bars": "history",
              "GET .*/v2/stocks/(.+)/(trade|quote)s/latest": "latest", "GET .*/v1/corporate-actions": "corporate_actions"}

    def symbol(self, product):
        return product

    def settings(self, url):
        return {"mockUrl": url, "queueWhileClosed": True}

    def sessions(self):
        return sorted({session for market in self.broker.markets.values() for session in market.sessions})

    def account(self, params):
        value = sum(held * self.broker.markets[product].last_trade(self.now)[0]
                    for product, held in self.broker.positions.items() if held)
        return {"id": "1", "status": "ACTIVE", "currency": "USD", "shorting_enabled": True, "cash": plain(self.broker.cash),
                "equity": plain(self.broker.cash + value)}

    def clock(self, params):
        now = self.now
        opens, closes = (min((time for time in times if time > now), default=now + DAY) for times in zip(*self.sessions()))
        return {"timestamp": to_iso(now), "is_open": closes < opens, "next_open": to_iso(opens), "next_close": to_iso(closes)}

    def calendar(self, params):
        return [{"date": date, "settlement_date": date, "open": "09:30", "close": "16:00"}
                for date in (date_of(session.opens) for session in self.sessions())
                if params["start"][:10] <= date <= params["end"][:10]]

    def asset(self, params, symbol):
        return {"id": symbol, "class": "us_equity", "symbol": symbol, "status": "active", "tradable": True, "shortable": True}

    def positions(self, params):
        return [{"symbol": symbol, "qty": plain(held), "side": "long" if held > 0 else "short"}
                for symbol, held in self.broker.positions.items() if held]

    def activities(self, params):
        rows = sorted(self.postings() if "category" in params else self.fills(), key=lambda row: row["id"])
        return [row for row in rows if row.get("transaction_time", row.get("date")) > params["after"]
                and row["id"] > params.get("page_token", "")][:int(params["page_size"])]

    def fills(self):
        for fill in self.broker.fills:
            yield {"id": f"{fill.time}::{fill.id}", "activity_type": "FILL", "transaction_time": to_iso(fill.time),
                   "order_id": fill.order.id, "symbol": fill.order.product, "side": side_of(fill.order),
                   "qty": filled_quantity(fill.order), "price": plain(fill.price)}

    def postings(self):
        """Alpaca lists a fee apart from its fill, and a dividend only when it is paid."""
        def row(kind, number, time, symbol, amount, **fields):
            return {"id": f"{time}::{kind}{number}", "activity_type": kind, "date": date_of(time), "created_at": to_iso(time),
                    "symbol": symbol, "net_amount": plain(amount), **fields}
        for fill in self.broker.fills:
            yield row("FEE", fill.id, fill.time, fill.order.product, -fill.fee, order_id=fill.order.id)
        for posting in self.broker.postings:
            fact, paid = posting.fact, max(posting.time, posting.fact.get("pay_at", 0))
            if fact["kind"] == "split" and posting.position_before:
                yield row("SPLIT", posting.id, posting.time, fact["product"], posting.amount, qty=plain(posting.position))
            elif fact["kind"] == "dividend" and paid <= self.now:
                yield row("DIV", posting.id, paid, fact["product"], posting.amount, per_share_amount=fact["per_unit"])
                yield row("DIVNRA", posting.id, paid, fact["product"], -posting.tax)

    def corporate_actions(self, params):
        """Corporate actions are announced in advance, even to an account without a position."""
        actions = {"cash_dividends": [], "forward_splits": []}
        for number, fact in enumerate(self.broker.plan.facts):
            processed = date_of(fact.get("pay_at", fact["effective_at"]))
            if fact["product"] not in params["symbols"].split(",") or not params["start"] <= processed <= params["end"]:
                continue
            row = {"id": f"action{number}", "symbol": fact["product"], "ex_date": date_of(fact["effective_at"]),
                   "process_date": processed}
            if fact["kind"] == "split":
                actions["forward_splits"].append({**row, "new_rate": fact["new_shares"], "old_rate": fact["old_shares"]})
            else:
                actions["cash_dividends"].append({**row, "rate": float(fact["per_unit"]), "payable_date": processed})
        return {"corporate_actions": actions, "next_page_token": None}

    def wire_order(self, order):
        return {"id": order.id, "client_order_id": order.client_id, "symbol": order.product, "side": side_of(order),
                "qty": plain(abs(order.quantity)), "filled_qty": filled_quantity(order),
                "status": "pending_cancel" if order.cancel_is_pending else "accepted" if order.status == "open" else order.status}

    def place(self, params):
        quantity = signed(params["side"], params["qty"])
        return self.wire_order(self.broker.place(params["client_order_id"], params["symbol"], quantity,
                                                 for_day=params["time_in_force"] == "day"))

    def cancel(self, params, order_id):
        self.broker.cancel(self.find(order_id), self.pid_file.read_text())

    def order(self, params, order_id):
        return self.wire_order(self.find(order_id, params.get("client_order_id")))

    def open_orders(self, params):
        return [self.wire_order(order) for order in self.broker.open_orders()]

    def history(self, params, symbol):
        start, end = (from_iso(params[name]) - EXCHANGE_MIDNIGHT for name in ("start", "end"))
        bars = self.broker.history(symbol, start, end + 1, adjusted=params["adjustment"] == "split")
        return {"symbol": symbol, "next_page_token": None,
                "bars": [{"t": to_iso(bar.time + EXCHANGE_MIDNIGHT), **dict(zip("ohlcv", map(float, bar[1:])))} for bar in bars]}

    def latest(self, params, symbol, kind):
        price, time = self.broker.markets[symbol].last_trade(self.now)
        return {"symbol": symbol, kind: {"t": to_iso(time), "c": [], **dict.fromkeys(("p", "bp", "ap"), float(price))}}


class BinanceFacade(Facade):
    """Spot markets against USDT, with fees in USDT."""

    adapter = "ccxt"
    rules = BrokerRules(queues_while_closed=False, refuses_reversals=True, rounds_to_cents=False, late_orders="deadline",
                        requests_per_minute=1200)
    error_field = "msg"
    errors = {"rate_limited": (429, -1003, None), "outage": (503, -1001, None), "rejected": (400, -2010, None),
              "expired": (400, -1021, None), "market_closed": (400, -1013, "Market is closed."), "not_found": (400, -2013, None)}
    routes = {"GET /api/v3/time": "time", "GET /api/v3/exchangeInfo": "markets", "GET /api/v3/klines": "history",
              "GET /api/v3/ticker/24hr": "ticker", "GET /api/v3/account": "account", "GET /api/v3/myTrades": "trades",
              "POST /api/v3/order": "place", "DELETE /api/v3/order": "cancel", "GET /api/v3/order": "order",
              "GET /api/v3/openOrders": "open_orders", "GET /api/v3/account/commission": "commission"}

    def symbol(self, product):
        return f"{product}/USDT"

    def settings(self, url):
        return {"exchange": "binance", "environment": "demo", "url": url, "rateLimitMs": 0}

    def product(self, params):
        return params["symbol"].removesuffix("USDT")

    def time(self, params):
        return {"serverTime": self.now // MILLISECOND}

    def markets(self, params):
        return {"symbols": [{"symbol": f"{name}USDT", "status": "TRADING", "baseAsset": name, "quoteAsset": "USDT",
                             "orderTypes": ["MARKET"], "filters": [{"filterType": "PRICE_FILTER", "tickSize": plain(terms.tick)},
                                                                   {"filterType": "LOT_SIZE", "stepSize": plain(terms.lot)}]}
                            for name, terms in self.broker.plan.products.items()]}

    def history(self, params):
        """The last candle is unfinished, and has only its open. A late bar stays that way for a moment after its end."""
        product, start = self.product(params), int(params["startTime"]) * MILLISECOND
        bars = self.broker.history(product, start, self.now)
        unfinished = self.broker.markets[product].bars_between(max(start, self.broker.published_until[product]), self.now)
        bars += [bar._replace(high=bar.open, low=bar.open, close=bar.open) for bar in unfinished[:1]
                 if self.now < bar.time + self.broker.plan.bar_length + 3 * SECOND]
        return [[bar.time // MILLISECOND, *map(plain, bar[1:])] for bar in bars[:int(params["limit"])]]

    def ticker(self, params):
        price, time = self.broker.markets[self.product(params)].last_trade(self.now)
        return {"symbol": params["symbol"], "lastPrice": plain(price), "closeTime": time // MILLISECOND}

    def account(self, params):
        return {"balances": [{"asset": asset, "free": plain(amount), "locked": "0"}
                             for asset, amount in {"USDT": self.broker.cash, **self.broker.positions}.items()]}

    def commission(self, params):
        return {"standardCommission": {"taker": self.broker.plan.backtest["venue"]["taker_fee"]}}

    def trades(self, params):
        return [{"symbol": params["symbol"], "id": fill.id, "orderId": fill.order.id, "price": plain(fill.price),
                 "qty": filled_quantity(fill.order), "commission": plain(fill.fee), "commissionAsset": "USDT",
                 "time": fill.time // MILLISECOND, "isBuyer": fill.order.quantity > 0}
                for fill in self.broker.fills if fill.order.product == self.product(params)
                and int(params.get("startTime", 0)) <= fill.time // MILLISECOND <= float(params.get("endTime", "inf"))]

    def wire_order(self, order):
        return {"symbol": f"{order.product}USDT", "orderId": order.id, "clientOrderId": order.client_id, "type": "MARKET",
                "side": side_of(order).upper(), "origQty": plain(abs(order.quantity)), "executedQty": filled_quantity(order),
                "status": "NEW" if order.status == "open" else order.status.upper()}

    def place(self, params):
        deadline = (int(params["timestamp"]) + int(params["recvWindow"])) * MILLISECOND
        quantity = signed(params["side"], params["quantity"])
        return self.wire_order(self.broker.place(params["newClientOrderId"], self.product(params), quantity, deadline))

    def cancel(self, params):
        self.broker.cancel(self.find(params["orderId"]), self.pid_file.read_text())
        return self.order(params)

    def order(self, params):
        return self.wire_order(self.find(params.get("orderId"), params.get("origClientOrderId")))

    def open_orders(self, params):
        return [self.wire_order(order) for order in self.broker.open_orders() if order.product == self.product(params)]
