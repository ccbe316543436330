"""The conditions that must hold after each failover of a drill. A "laptop" is one cluster node. The mock broker's books are the
reference.
"""

from __future__ import annotations

import time
from collections import Counter
from decimal import Decimal

from ..rehearsal.broker import Order
from ..rehearsal.plan import Json
from .exchange import STRATEGIES
from .laptops import DrillFailure, Laptop


def check_orders(orders: list[Order]) -> None:
    """Checks the orders of one failover for duplicates. Each strategy must enter at most once and then exit."""
    for client_id, count in Counter(order.client_id for order in orders).items():
        if count > 1:
            raise DrillFailure(f"the broker executed order {client_id} {count} times")
    for product in STRATEGIES:
        quantities = [order.quantity for order in orders if order.product == product]
        if quantities and quantities != [abs(quantities[0]), -abs(quantities[0])]:
            raise DrillFailure(f"expected one entry and one exit in {product}, but the broker executed "
                               + ", ".join(map(str, quantities)))


def settings_at(laptop: Laptop) -> Json:
    return {"risk limits": laptop.tally("risk", "show")["limits"], "configuration": laptop.tally("config", "show")}


def check_settings(before: Json, after: Json) -> None:
    for name in before:
        if after[name] != before[name]:
            raise DrillFailure(f"the {name} changed from {before[name]} to {after[name]}")


def check_dates(laptop: Laptop, cash: Decimal) -> None:
    """Checks after a clock fault that the journal replays, and that no trade is booked in a later month."""
    laptop.tally("replay", "--verify")
    closing = Decimal(laptop.tally("statement", "ann", "--period", time.strftime("%Y-%m", time.gmtime()))["closing"])
    if closing != cash:
        raise DrillFailure(f"this month's statement ends at {closing}, but the broker has {cash}")


def check_books(node: str, statement: Json, cash: Decimal) -> None:
    """Checks that a node's statement matches the broker, which holds `cash` and no position."""
    equity = sum(Decimal(investor["virtual_capital"]) for investor in statement["investors"])
    held = [row["product"] for investor in statement["investors"] for row in investor["subscriptions"]
            if Decimal(row["position"])]
    if equity != cash or held:
        raise DrillFailure(f"{node} shows an equity of {equity} and the positions {held}, but the broker has only {cash} in cash")
