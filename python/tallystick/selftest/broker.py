"""The paper account as the adapter shows it, and a record of every order that the self-test has sent to it."""

from __future__ import annotations

import os
import re
import time
from base64 import b32encode
from dataclasses import dataclass
from datetime import datetime, timezone
from decimal import Decimal
from typing import Any

from .errors import FAILED, REFUSED, USAGE, AdapterError, Stopped
from .guard import Guard
from .link import Json, Link
from .market import number, plain

FILL_OVERLAP_SECONDS = 300  # as in the node's queries
ATTEMPTS_MAX = 4
RETRY_SECONDS_MAX = 60
PAGES_MAX = 1000


def iso_time(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def parse_time(text: str) -> float:
    """Python 3.9 reads neither a Z nor every number of decimals."""
    fraction = re.search(r"\.\d+", text)
    return datetime.fromisoformat(text[:19] + "+00:00").timestamp() + (float(fraction[0]) if fraction else 0)


def new_client_id(protective: bool = False) -> str:
    """It has the alphabet of the node's ids, because an adapter may recognize a stop by that. The node recognizes its prefix."""
    digits = b32encode(os.urandom(15)).decode()
    return "T9SELF" + digits[:19] if protective else "SELF" + digits[:12]


@dataclass
class SentOrder:
    params: Json
    sent_at: float  # monotonic
    order_id: str | None = None
    error: AdapterError | None = None

    @property
    def client_id(self) -> str:
        return str(self.params["client_id"])

    @property
    def is_refused(self) -> bool:
        return bool(self.error and self.error.is_refusal and not self.order_id)

    def reference(self) -> Json:
        return {"symbol": self.params["symbol"], "client_id": self.client_id, "order_id": self.order_id,
                "protective": self.params.get("protective")}

    def __str__(self) -> str:
        return "{type} order to {side} {quantity} {symbol} (client id {client_id}, order id {id})".format(
            **self.params, id=self.order_id or "unknown")


class Broker:
    def __init__(self, setup: Json, link: Link, guard: Guard) -> None:
        self.setup, self.link, self.guard = setup, link, guard
        self.symbol: str = setup["symbol"]
        self.window: float = setup["order_window_ms"] / 1000
        self.poll: float = setup["poll_ms"] / 1000
        self.capabilities: Json = {}
        self.clock_offset = 0.0
        self.started = time.time()
        self.is_connected = False
        self.sent: list[SentOrder] = []
        self.reports: dict[str, Json] = {}  # the newest Order of each of those, by order id

    @property
    def grace(self) -> float:
        return float(number(self.capabilities, "grace_ms")) / 1000 or self.window

    @property
    def since(self) -> str:
        return iso_time(self.started + self.clock_offset - FILL_OVERLAP_SECONDS)

    def connect(self) -> None:
        """Starts or restarts the adapter. It contacts the broker only after the adapter has confirmed a paper account."""
        self.is_connected = False
        self.link.start()
        self.capabilities = self.link.call(
            "initialize", protocol="1", purpose="trade", symbols=[self.symbol],
            order_window_ms=str(self.setup["order_window_ms"]), http_tap="record" if self.setup["record"] else None,
            **{name: self.setup[name] for name in ("settings", "credentials", "currency", "simulated")})
        simulated = self.capabilities.get("simulated")
        if simulated is False and not self.setup["simulated"]:
            raise Stopped(REFUSED, "this account has real money, and the self-test places orders. Use a paper account")
        if simulated is not True:
            raise Stopped(REFUSED, "cannot tell whether this account has real money, because the adapter does not declare "
                                   "`simulated`. Select a paper account or a test network in the adapter's settings")
        if self.setup["record"] and not (self.setup["adapter"] and self.capabilities.get("http_tap")):
            raise Stopped(USAGE, "--record needs a current bundled adapter. Run `tally broker install`, or omit --record")
        self.query("connect")
        if self.capabilities.get("clock"):
            self.clock_offset = parse_time(self.query("time", adopt=True)["time"]) - time.time()
        self.is_connected = True

    def pause(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (remaining := end - time.monotonic()) > 0:
            self.guard.check_signal()
            time.sleep(min(remaining, 0.2))

    def query(self, method: str, **params: Any) -> Json:
        """Repeats the request after a temporary failure, so it must not be used for `place`."""
        self.guard.check_signal()
        for _ in range(ATTEMPTS_MAX - 1):
            try:
                return self.link.call(method, **params)
            except AdapterError as error:
                if error.code in ("rejected", "unsupported"):
                    raise
                self.pause(min(error.retry_after or self.poll, RETRY_SECONDS_MAX))
        return self.link.call(method, **params)

    def send(self, side: str, kind: str, quantity: Decimal, **terms: Any) -> SentOrder:
        """Records the order before it leaves, so that the cleanup knows it whatever happens. An error is in the result."""
        self.guard.check_peers()
        offset = self.clock_offset if self.capabilities.get("adopts_clock") else max(self.clock_offset, 0)
        for _ in range(ATTEMPTS_MAX):
            self.guard.check_signal()
            order = SentOrder({"client_id": new_client_id("protective" in terms), "symbol": self.symbol, "side": side,
                               "type": kind, "quantity": plain(quantity), "time_in_force": "gtc", "reduce_only": side == "sell",
                               "short_sale": False, "deadline": iso_time(time.time() + offset + self.window), **terms},
                              time.monotonic())
            self.sent.append(order)
            try:
                order.order_id = self.link.call("place", **order.params)["order_id"]
            except AdapterError as error:
                order.error = error
            if not order.error or order.error.code != "rate_limited":
                return order
            self.pause(min(order.error.retry_after or self.poll, RETRY_SECONDS_MAX))
        raise Stopped(FAILED, f"the broker's rate limit keeps refusing orders: {order.error}. Try again later")

    def cancel(self, order: SentOrder) -> None:
        self.query("cancel", **order.reference())

    def look_up(self, order: SentOrder, by_client_id: bool = False) -> Json:
        """Empty if the broker has no such order."""
        params = order.reference()
        if by_client_id:
            params["order_id"] = None
        params.update(side=order.params["side"], quantity=order.params["quantity"])
        report: Json = self.query("order", since=self.since, **params).get("order") or {}
        if report and report.get("client_id") in (None, order.client_id):
            order.order_id = order.order_id or report["order_id"]
            if report["order_id"] == order.order_id:
                self.reports[report["order_id"]] = report
        return report

    def open_orders(self, **params: Any) -> dict[str, Json]:
        """By order id. An order that has one of our client ids and a new order id is added to the sent ones."""
        rows = self.query("open_orders", **params)["orders"]
        listed = {row["order_id"]: row for row in rows if row["symbol"] == self.symbol}
        for order_id, row in listed.items():
            same = [order for order in self.sent if order.client_id == row.get("client_id")]
            if same and all(order.order_id != order_id for order in same):
                if same[-1].order_id:
                    self.sent.append(SentOrder(same[-1].params, same[-1].sent_at, order_id))
                else:
                    same[-1].order_id = order_id
        return listed

    def listing(self, method: str, **params: Any) -> dict[str, Json]:
        """The fills or facts of all pages, by id."""
        rows: dict[str, Json] = {}
        cursor = None
        for _ in range(PAGES_MAX):
            page = self.query(method, since=self.since, paged=self.capabilities.get("paged_fills"), cursor=cursor, **params)
            rows.update((row["id"], row) for row in page[method] if method == "facts" or row["symbol"] == self.symbol)
            if not (cursor := page.get("next")):
                return rows
        raise Stopped(FAILED, f"the pages of `{method}` do not end. Test the adapter with `tally broker conformance`")

    def facts(self) -> dict[str, Json]:
        """Empty if the adapter does not support facts, which the node accepts too."""
        try:
            return self.listing("facts")
        except AdapterError as error:
            if error.code != "unsupported":
                raise
            return {}

    def own_fills(self) -> dict[str, Json]:
        ids = {order.order_id for order in self.sent}.union(*(row.get("successor_ids") or [] for row in self.reports.values()))
        return {key: fill for key, fill in self.listing("fills", symbol=self.symbol).items() if fill["order_id"] in ids}

    def filled(self, side: str) -> Decimal:
        return sum((number(row, "filled_quantity") for row in self.reports.values() if row["side"] == side), Decimal())

    def holdings(self) -> Holdings:
        account = self.query("account")
        position = sum((Decimal(row["quantity"]) for row in account["positions"] if row["symbol"] == self.symbol), Decimal())
        balances = {row["currency"]: Decimal(row["amount"]) for row in account["balances"]}
        return Holdings(position, balances, number(account, "accrued_fees"))


@dataclass
class Holdings:
    position: Decimal
    balances: dict[str, Decimal]
    accrued_fees: Decimal

    def cash(self, currency: str) -> Decimal:
        return self.balances.get(currency, Decimal())
