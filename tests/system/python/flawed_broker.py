"""A paper broker and its adapter in one program, with the flaws that its settings name. Its books are stored in state.json."""

import json
import os
import signal
import sys
import time
from datetime import datetime, timezone


class Refusal(Exception):
    pass


def iso(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


class FlawedBroker:
    def initialize(self, settings, **_):
        self.flaws = settings["flaws"].split()
        self.restarted = os.path.exists("state.json")
        self.state = {"orders": [], "fills": [], "cash": 10000, "position": 3 if self.has("holding") else 0, "mishaps": 0}
        if self.restarted:
            with open("state.json") as file:
                self.state = json.load(file)
        self.orders = self.state["orders"]
        if self.has("foreign_order"):
            self.add(client_id="MANUAL", side="buy", type="limit", quantity="1")
        return {"protocol": "1", "name": "flawed broker", "simulated": None if self.has("no_kind") else not self.has("real"),
                "order_types": ["market", "limit"], "protective_stops": True, "quotes": True, "allows_short": False,
                "allows_credit": False, "client_id_max_length": "32", "time_in_force": ["gtc"],
                "late_orders": None if self.has("no_unique_id") else "unique_id",
                "grace_ms": "2000" if self.has("slow_list") else "300"}

    def has(self, flaw):
        return flaw in self.flaws

    def save(self):
        with open("state.new", "w") as file:
            json.dump(self.state, file)
        os.replace("state.new", "state.json")

    def add(self, **terms):
        self.orders.append({"symbol": "SPY", **terms, "order_id": str(len(self.orders) + 1), "status": "open",
                            "filled_quantity": "0", "created": time.time()})
        return self.orders[-1]

    def connect(self, **_):
        if self.restarted and self.has("outage"):
            raise Refusal("unavailable", "maintenance")
        return {}

    def instruments(self):
        return {"instruments": [{"symbol": "SPY", "lot": "1", "tick": "0.01", "fee_rate": "0.01",
                                 "min_quantity": "2" if self.has("minimum") else "1",
                                 "tradable": not self.has("halted"), "market_open": not self.has("closed")}]}

    def quote(self, symbol):
        return {"price": "100"}

    def check_order(self, client_id, side, type, quantity, deadline, reduce_only, **_):
        if self.has("closed"):
            raise Refusal("unavailable", "closed")
        if deadline < iso(time.time() - 1.9) and not self.has("deadline"):
            raise Refusal("unavailable", "too late")
        first = next((order for order in self.orders if order["client_id"] == client_id), None)
        if first and not self.has({"open": "repeated_id", "filled": "filled_id"}.get(first["status"], "reused_id")):
            raise Refusal("rejected" if self.has("denies_repeat") else "unknown", "known id")
        stops = [order for order in self.orders if order["type"] == "stop" and order["status"] == "open"]
        if stops and side == "sell" and self.has("second_sale"):
            stops[0]["status"] = "canceled"
        if reduce_only and not self.state["position"] and not self.has("reduce_only"):
            raise Refusal("rejected", "no position")
        if (type, side) == ("market", "sell") and self.has("busy") and self.state["mishaps"] < 5:
            self.state["mishaps"] += 1
            raise Refusal("unavailable", "overloaded")
        if self.has("minimum") and quantity == "1":
            raise Refusal("rejected", "too small")
        flaw = {"limit buy": "opposite_order" if stops else "limit_order", "market buy": "purchase", "stop sell": "stop",
                "market sell": "no_exit" if self.state["mishaps"] else "sale"}.get(f"{type} {side}")
        if self.has(flaw):
            self.state["mishaps"] += 1
            raise Refusal("rejected", "not today")

    def place(self, **terms):
        self.check_order(**terms)
        order = self.add(**terms)
        if order["type"] == "market":
            self.fill(order)
        self.save()
        moment = f"{order['type']}_{order['side']}"
        if self.has("crash@" + moment):
            sys.exit("out of memory")
        if self.has("hang@" + moment):
            signal.pause()
        if self.has("lose@" + moment):
            raise Refusal("unknown", "timeout")
        while self.has("wait@" + moment) and not os.path.exists("continue"):
            time.sleep(0.05)
        return {"order_id": order["order_id"]}

    def fill(self, order):
        if order["side"] == "sell" and self.has("no_bids"):
            order["status"] = "expired"
            return
        quantity = "1" if self.has("thin_" + order["side"]) else order["quantity"]
        change, fee = int(quantity) * (1 if order["side"] == "buy" else -1), 2 if self.has("fees") else 1
        order.update(status="filled" if quantity == order["quantity"] else "expired", filled_quantity=quantity)
        self.state["position"] += change * (2 if self.has("position") else 1) + (5 if self.has("rival") and change > 0 else 0)
        self.state["cash"] -= 100 * change + fee + self.has("cash")
        self.state["fills"].append({**order, "quantity": quantity, "price": "100",
                                    "time": iso(time.time() - 120 * self.has("fill_time")),
                                    "fees": [{"amount": str(fee), "currency": "USD"}]})

    def cancel(self, order_id, **_):
        order = self.orders[int(order_id) - 1]
        if order["status"] != "open":
            raise Refusal("unknown" if self.has("second_cancel") else "rejected", "not open")
        flaw = "stop_cancel" if order["type"] == "stop" else "cancel"
        if self.has("no_" + flaw) or (self.has(flaw) and not self.state["mishaps"]):
            self.state["mishaps"] += 1
            raise Refusal("rejected", "cannot cancel")
        order["status"] = "canceled"
        return {}

    def order(self, client_id, order_id=None, **_):
        if order_id:
            return {"order": self.orders[int(order_id) - 1]}
        order = next((order for order in self.orders if order["client_id"] == client_id), None)
        if not self.orders and self.has("unknown_id"):
            raise Refusal("unknown", "cannot search")
        flaw = order and {"limit open": "client_id", "stop open": "stop_found"}.get(f"{order['type']} {order['status']}")
        return {"order": None if self.has(flaw) else order}

    def open_orders(self, **_):
        def is_hidden(order):
            lag = 1000 if self.has("open_list") else 3 if self.has("slow_list") else 0
            return order["type"] == "limit" and time.time() < order["created"] + lag
        stale = self.orders[:1] if self.has("ended_order") and not self.state["fills"] else []
        return {"orders": stale + [order for order in self.orders if order["status"] == "open" and not is_hidden(order)]}

    def fills(self, **_):
        if self.has("garbage"):
            return {"fills": 7}
        prefix = "new" if self.restarted and self.has("restart") else ""
        return {"fills": [{**fill, "id": prefix + fill["order_id"]} for fill in self.state["fills"] if not self.has("fill_list")]}

    def facts(self, **_):
        if self.has("no_facts"):
            raise Refusal("unsupported", "no such method")
        return {"facts": []}

    def history(self, **_):
        return {"bars": []}

    def check(self):
        return {"checks": []}

    def account(self):
        return {"balances": [{"currency": "USD", "amount": str(self.state["cash"])}],
                "positions": [{"symbol": "SPY", "quantity": str(self.state["position"])}]}


if __name__ == "__main__":
    broker = FlawedBroker()
    for request in map(json.loads, sys.stdin):
        try:
            response = {"result": getattr(broker, request["method"])(**request["params"])}
        except Refusal as refusal:
            response = {"error": dict(zip(("code", "message"), refusal.args))}
        if request["method"] in ("initialize", "place", "cancel"):
            broker.save()
        print(json.dumps({"id": request["id"], **response}), flush=True)
