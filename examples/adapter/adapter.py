#!/usr/bin/env python3
"""A complete broker adapter, for the imaginary stock broker in mock_broker.py. See docs/reference/adapter-protocol.md."""

import http.client
import json
import sys
import threading
import time
from datetime import datetime, timedelta, timezone
from typing import Any
from urllib.parse import urlencode

Json = dict[str, Any]
STATUSES = {"working": "open", "done": "filled", "cancelled": "canceled"}
output_lock = threading.Lock()


class ProtocolError(Exception):
    def __init__(self, code: str, message: str, **more: str) -> None:
        self.error = {"code": code, "message": message, **more}


def write(line: Json) -> None:
    with output_lock:
        print(json.dumps(line), flush=True)


def to_order(row: Json) -> Json:
    return {"order_id": row["id"], "client_id": row["tag"], "symbol": row["symbol"], "side": row["side"],
            "quantity": row["size"], "filled_quantity": row["filled"], "status": STATUSES[row["state"]]}


def to_fill(row: Json) -> Json:
    return {"id": row["id"], "order_id": row["order"], "symbol": row["symbol"], "side": row["side"], "quantity": row["size"],
            "price": row["price"], "time": row["time"], "fees": [{"amount": row["commission"], "currency": "USD"}],
            "liquidation": row["forced"]}


class Adapter:
    """Each method with the prefix `on_` is a method of the protocol."""

    bar_thread: threading.Thread | None = None

    def request(self, verb: str, path: str, **fields: Any) -> Any:
        connection = http.client.HTTPConnection(self.address, timeout=10)
        try:
            connection.connect()
        except OSError as error:  # nothing has been sent
            raise ProtocolError("unavailable", f"cannot connect to {self.address}: {error}")
        try:
            query = urlencode({name: value for name, value in fields.items() if value is not None})
            connection.request(verb, f"{path}?{query}", headers={"Authorization": self.key})
            response = connection.getresponse()
            body = json.load(response)
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise ProtocolError("unknown", f"no response from the broker: {error}")
        finally:
            connection.close()
        if response.status == 429:
            raise ProtocolError("rate_limited", body["error"], retry_after_ms=body["wait_ms"])
        if response.status == 408:  # the order arrived after its deadline
            raise ProtocolError("unavailable", body["error"])
        if response.status == 409:
            raise ProtocolError("unavailable", body["error"], reason="market_closed")
        if response.status != 200:
            raise ProtocolError("rejected" if response.status < 500 else "unknown", body["error"])
        return body

    def on_initialize(self, params: Json) -> Json:
        if set(params["settings"]) != {"address"}:
            raise ProtocolError("unsupported", "the only setting is `address`, such as 127.0.0.1:8000, and it is required")
        self.address: str = params["settings"]["address"]
        self.key: str = params["credentials"].get("key", "")
        self.symbols: list[str] = params["symbols"]
        return {"protocol": "1", "name": "example adapter", "simulated": True, "allows_short": True, "allows_credit": True,
                "client_id_max_length": "32", "order_types": ["market", "limit"], "time_in_force": ["gtc"],
                "splits_reversals": True, "late_orders": "deadline", "clock": True, "quotes": True, "paged_fills": True,
                "cash_rounding": "0.01", "balance_rounding": "0.01", "adopts_clock": True}

    def on_connect(self, params: Json) -> Json:
        self.request("GET", "/account")
        if params.get("bar_interval") and not self.bar_thread:
            self.bar_thread = threading.Thread(target=self.publish_bars, args=[params["bar_interval"]], daemon=True)
            self.bar_thread.start()
        return {}

    def publish_bars(self, interval: str) -> None:
        """Repeats the newest bar. The host ignores repetitions and fills gaps."""
        while True:
            try:
                for symbol in self.symbols:
                    for bar in self.request("GET", "/last_bar", symbol=symbol, interval=interval):
                        write({"event": "bar", "data": {"symbol": symbol, **bar}})
            except ProtocolError as error:
                print("no bars:", error.error["message"], file=sys.stderr, flush=True)
            time.sleep(0.5)

    def on_check(self, params: Json) -> Json:
        offset = abs(datetime.fromisoformat(self.request("GET", "/account")["time"]) - datetime.now(timezone.utc))
        result = "good" if offset < timedelta(seconds=5) else "warning"
        return {"checks": [{"name": "broker clock", "result": result, "text": f"differs by {offset.total_seconds():.1f} s"}]}

    def on_instruments(self, params: Json) -> Json:
        return {"instruments": [{"symbol": row["symbol"], "lot": "1", "tick": "0.01", "tradable": row["open"],
                                 "market_open": row["open"],
                                 "status": "open" if row["open"] else "the market is closed", "shortable": row["borrowable"]}
                                for row in self.request("GET", "/stocks") if row["symbol"] in self.symbols]}

    def on_place(self, params: Json) -> Json:
        """The broker enforces the deadline by its own clock, so a wrong clock on this machine does no harm."""
        order = self.request("POST", "/order", tag=params["client_id"], symbol=params["symbol"], side=params["side"],
                             size=params["quantity"], limit=params.get("limit_price"), expires=params["deadline"])
        return {"order_id": order["id"]}

    def on_cancel(self, params: Json) -> Json:
        self.request("DELETE", "/order", id=params["order_id"])
        return {}

    def on_order(self, params: Json) -> Json:
        wanted = {"id": params["order_id"]} if params.get("order_id") else {"tag": params["client_id"]}
        rows = self.request("GET", "/orders", **wanted)
        return {"order": to_order(rows[0]) if rows else None}

    def on_open_orders(self, params: Json) -> Json:
        return {"orders": [to_order(row) for row in self.request("GET", "/orders", state="working")]}

    def on_fills(self, params: Json) -> Json:
        fills: list[Json] = []
        cursor = params.get("cursor")
        while True:
            page = self.request("GET", "/trades", since=params["since"], after=cursor)
            fills += map(to_fill, page["trades"])
            cursor = page["more_after"]
            if params.get("paged") or not cursor:
                return {"fills": fills, "next": cursor}

    def on_facts(self, params: Json) -> Json:
        return {"facts": self.request("GET", "/activities", since=params["since"])}

    def on_account(self, params: Json) -> Json:
        account = self.request("GET", "/account")
        return {"balances": [{"currency": "USD", "amount": account["cash"]}], "margin": account["margin"],
                "positions": [{"symbol": symbol, "quantity": size} for symbol, size in account["stocks"].items()]}

    def on_time(self, params: Json) -> Json:
        return {"time": self.request("GET", "/account")["time"]}

    def on_quote(self, params: Json) -> Json:
        trade = self.request("GET", "/last_trade", symbol=params["symbol"])
        return {"price": trade["price"], "time": trade["time"]}

    def on_history(self, params: Json) -> Json:
        page = self.request("GET", "/bars", symbol=params["symbol"], interval=params["interval"], start=params["from"],
                            end=params["to"])
        return {"bars": page["bars"], "next": page["more_from"]}

    def respond(self, request: Json) -> None:
        try:
            method = getattr(self, "on_" + request["method"], None)
            if method is None:
                raise ProtocolError("unsupported", f"there is no method {request['method']}")
            write({"id": request["id"], "result": method(request["params"])})
        except ProtocolError as error:
            write({"id": request["id"], "error": error.error})
        except Exception as error:  # after a bug, the request's outcome is unknown
            write({"id": request["id"], "error": {"code": "unknown", "message": repr(error)}})

    def serve(self) -> None:
        for line in sys.stdin:  # a thread for each request, so that a slow query holds back no order
            threading.Thread(target=self.respond, args=[json.loads(line)], daemon=True).start()


if __name__ == "__main__":
    Adapter().serve()
