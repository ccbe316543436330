"""The Web API and the Flex Web Service of Interactive Brokers over the rehearsal's mock broker.

It has IBKR's short memory: a session ends when it is idle, its first lists are empty, an order is forgotten overnight, and a fill
after seven days. The mock in adapters/ibkr/mock also checks the rate limits, which a shifted clock cannot.
"""

from __future__ import annotations

from typing import Any
from xml.etree import ElementTree

from rehearsal_facades import Facade, date_of, filled_quantity, side_of, signed
from tallystick.rehearsal.broker import BrokerError, BrokerRules, Fill, Order
from tallystick.rehearsal.clock import DAY, MILLISECOND, MINUTE, SECOND, to_iso
from tallystick.rehearsal.market import EXCHANGE_MIDNIGHT, EXCHANGE_OPEN
from tallystick.rehearsal.plan import Json, plain

ACCOUNT = "DU1234567"
IDLE_TIME = 6 * MINUTE
STATUS_NAMES = {"open": "Submitted", "filled": "Filled", "rejected": "Inactive"}


def flex_time(moment: int) -> str:
    return to_iso(moment - EXCHANGE_MIDNIGHT)[:19].replace("-", "").replace(":", "").replace("T", ";")


def execution_id(fill: Fill) -> str:
    return f"0000e0d5.{fill.id:0>8}.01.01"


class IbkrFacade(Facade):
    """Daily bars in New York's winter."""

    adapter = "ibkr"
    keys = {"flexToken": "mockToken", "flexQuery": "mockQuery"}
    rules = BrokerRules(queues_while_closed=True, late_orders="", allows_short=False, has_grace_time=True, requests_per_minute=0)
    error_field = "error"
    errors = {"rate_limited": (429, 0, None), "outage": (503, 0, None), "rejected": (200, 0, None),
              "not_found": (503, 0, None), "no_session": (400, 0, "Bad Request: no bridge")}
    routes = {"POST .*/tickle": "tickle", "POST .*/ssodh/init": "start_session", "GET .*/iserver/accounts": "accounts",
              "GET .*/portfolio/accounts": "portfolio", "GET .*/ledger": "ledger", "GET .*/positions": "positions",
              "GET .*/trsrv/secdef": "definition", "POST .*/contract/rules": "contract_rules",
              "GET .*/trading-schedule": "schedule", "GET .*/snapshot": "latest", "GET .*/history": "history",
              "POST .*/suppress": "suppress", "POST .*/orders": "place", "DELETE .*/order/(.+)": "cancel",
              "GET .*/order/status/(.+)": "order", "GET .*/orders": "orders", "GET .*/trades": "trades",
              "GET .*/SendRequest": "request_statement", "GET .*/GetStatement": "statement"}

    def __init__(self) -> None:
        self.used_at = 0
        self.lists_read: set[str] = set()

    def symbol(self, product: str) -> str:
        return f"{product}@{self.conid(product)}"

    def conid(self, product: str) -> int:
        return list(self.broker.plan.products).index(product) + 1

    def product(self, conid: str | int) -> str:
        return str(list(self.broker.plan.products)[int(conid) - 1])

    def settings(self, url: str) -> Json:
        return {"mockUrl": url, "mockPauseFactor": 0, "minCommission": 0, "balanceRounding": "0.01"}

    def encode(self, body: Any) -> str:
        return ElementTree.tostring(body, "unicode") if isinstance(body, ElementTree.Element) else str(super().encode(body))

    def use_session(self) -> None:
        if self.now - self.used_at > IDLE_TIME:
            raise BrokerError("no_session", "")
        self.used_at = self.now
        for order in self.broker.open_orders():  # a day order ends with the session in which it could first trade
            sessions = self.broker.markets[order.product].sessions
            if any(order.time < session.closes <= self.now for session in sessions):
                self.broker.end(order, "canceled")

    def is_first_read(self, name: str) -> bool:
        self.use_session()
        is_first = name not in self.lists_read
        self.lists_read.add(name)
        return is_first

    def tickle(self, params: Json) -> Json:
        return {"iserver": {"authStatus": {"authenticated": self.now - self.used_at <= IDLE_TIME}}}

    def start_session(self, params: Json) -> Json:
        self.used_at, self.lists_read = self.now, set()
        return {"authenticated": True}

    def accounts(self, params: Json) -> Json:
        return {"accounts": [ACCOUNT], "selectedAccount": ACCOUNT, "isPaper": True}

    def portfolio(self, params: Json) -> list[Json]:
        return [{"accountId": ACCOUNT, "currency": "USD"}]

    def ledger(self, params: Json) -> Json:
        return dict.fromkeys(("USD", "BASE"), {"cashbalance": float(self.broker.cash)})

    def positions(self, params: Json) -> list[Json]:
        return [{"conid": self.conid(product), "position": float(held)} for product, held in self.broker.positions.items()]

    def definition(self, params: Json) -> Json:
        return {"secdef": [{"conid": int(params["conids"]), "currency": "USD", "assetClass": "STK"}]}

    def contract_rules(self, params: Json) -> Json:
        return {"increment": 0.01}

    def schedule(self, params: Json) -> Json:
        sessions = self.broker.markets[self.product(params["conid"])].sessions
        days = {date_of(opens): {"liquid_hours": [{"opening": opens // SECOND, "closing": closes // SECOND}]}
                for opens, closes in sessions if abs(opens - self.now) < 5 * DAY}
        return {"exchange_time_zone": "US/Eastern", "schedules": days}

    def latest(self, params: Json) -> list[Json]:
        price, time = self.broker.markets[self.product(params["conids"])].last_trade(self.now)
        return [{"conid": int(params["conids"]), "_updated": time // MILLISECOND, "31": plain(price), "6509": "RpB"}]

    def history(self, params: Json) -> Json:
        bars = self.broker.history(self.product(params["conid"]), 0, self.now) if params["bar"] == "1d" else []
        return {"data": [{"t": (bar.time + EXCHANGE_OPEN) // MILLISECOND, **dict(zip("ohlcv", map(float, bar[1:])))}
                         for bar in bars]}

    def suppress(self, params: Json) -> Json:
        self.use_session()
        return {"status": "submitted"}

    def place(self, params: Json) -> list[Json]:
        [ticket] = params["orders"]
        order = self.broker.place(ticket["cOID"], self.product(ticket["conid"]), signed(ticket["side"], ticket["quantity"]))
        return [{"order_id": order.id}]

    def cancel(self, params: Json, order_id: str) -> Json:
        self.use_session()
        self.broker.cancel(self.find(order_id), self.pid_file.read_text())
        return {"msg": "Request was submitted"}

    def is_remembered(self, order: Order) -> bool:
        return self.broker.is_listed(order) and (order.status == "open" or date_of(order.time) == date_of(self.now))

    def status_of(self, order: Order) -> str:
        return "PendingCancel" if order.cancel_is_pending else STATUS_NAMES.get(order.status, "Cancelled")

    def order(self, params: Json, order_id: str) -> Json:
        self.use_session()
        order = self.find(order_id)
        if not self.is_remembered(order):
            raise BrokerError("not_found", "Service Unavailable")
        return {"order_id": int(order.id), "side": side_of(order).upper(), "order_status": self.status_of(order),
                "total_size": plain(abs(order.quantity)), "cum_fill": filled_quantity(order)}

    def orders(self, params: Json) -> Json:
        self.broker.unknown_order = None  # a list cannot fail for one order, so that fault only loses the request
        if self.is_first_read("orders"):
            return {"orders": [], "snapshot": False}
        return {"snapshot": True, "orders": [
            {"orderId": int(order.id), "order_ref": order.client_id, "conid": self.conid(order.product),
             "side": side_of(order).upper(), "status": self.status_of(order), "totalSize": plain(abs(order.quantity)),
             "filledQuantity": filled_quantity(order)} for order in self.broker.orders if self.is_remembered(order)]}

    def trades(self, params: Json) -> list[Json]:
        if self.is_first_read("trades"):
            return []
        return [{"execution_id": execution_id(fill), "order_ref": fill.order.client_id, "conid": self.conid(fill.order.product),
                 "side": side_of(fill.order)[0].upper(), "size": float(abs(fill.quantity)), "price": plain(fill.price),
                 "commission": plain(fill.fee), "trade_time_r": fill.time // MILLISECOND}
                for fill in self.broker.fills if self.broker.is_listed(fill) and fill.time // DAY > self.now // DAY - 7]

    def request_statement(self, params: Json) -> ElementTree.Element:
        return ElementTree.fromstring("<FlexStatementResponse><ReferenceCode>1</ReferenceCode></FlexStatementResponse>")

    def statement(self, params: Json) -> ElementTree.Element:
        """It lacks today's fills. It has today's dividends, which a real one would list a day later."""
        today = flex_time(self.now)[:8]
        root = ElementTree.Element("FlexQueryResponse")
        statement = ElementTree.SubElement(ElementTree.SubElement(root, "FlexStatements"), "FlexStatement", accountId=ACCOUNT,
                                           fromDate=flex_time(self.now - 365 * DAY)[:8], toDate=flex_time(self.now - DAY)[:8])
        trades, cash = (ElementTree.SubElement(statement, name) for name in ("Trades", "CashTransactions"))
        for fill in self.broker.fills:
            if flex_time(fill.time) < today:
                ElementTree.SubElement(
                    trades, "Trade", conid=str(self.conid(fill.order.product)), currency="USD", ibExecID=execution_id(fill),
                    orderReference=fill.order.client_id, buySell=side_of(fill.order).upper(), quantity=plain(fill.quantity),
                    tradePrice=plain(fill.price), ibCommission=plain(-fill.fee), dateTime=flex_time(fill.time))
        for posting in self.broker.postings:
            paid = max(posting.time, posting.fact.get("pay_at", 0))
            for kind, amount in (("Dividends", posting.amount), ("Withholding Tax", -posting.tax)):
                if amount and paid <= self.now:
                    ElementTree.SubElement(
                        cash, "CashTransaction", conid=str(self.conid(posting.fact["product"])), currency="USD", type=kind,
                        amount=plain(amount), transactionID=f"{posting.id}{kind[0]}", exDate=flex_time(posting.time)[:8],
                        dateTime=flex_time(paid), reportDate=flex_time(paid)[:8])
        return root
