"""The inputs of a rehearsal (a simulated live run), as app/drill/rehearsal_plan.cpp and the backtest wrote them."""

from __future__ import annotations

import json
from collections import Counter
from decimal import Decimal
from pathlib import Path
from typing import Any, Mapping, NamedTuple

from .clock import MINUTE, SECOND

Json = dict[str, Any]


class RehearsalError(Exception):
    """The rehearsal cannot start or continue."""


class Bar(NamedTuple):
    time: int  # open time
    open: Decimal
    high: Decimal
    low: Decimal
    close: Decimal
    volume: Decimal


class Product(NamedTuple):
    lot: Decimal
    tick: Decimal
    multiplier: Decimal


class SizeLimits(NamedTuple):
    """The broker's size limits for one order. Zero means no limit."""
    min_quantity: Decimal = Decimal(0)
    max_quantity: Decimal = Decimal(0)
    min_notional: Decimal = Decimal(0)
    max_notional: Decimal = Decimal(0)


class Subscription(NamedTuple):
    investor: str
    source: str
    product: str


def plain(number: Decimal) -> str:
    return f"{number.normalize() + 0:f}"


def subscriptions_of(command: Json) -> dict[str, Subscription]:
    """The active subscriptions that the command adds."""
    if command["message"] not in ("AddSubscription", "AddGroup") or not command["terms"]["active"]:
        return {}
    return {command.get("subscription") or f"{command['group']}.{product}":
            Subscription(command["investor"], command["source"], product)
            for product in command.get("products") or [command["product"]]}


class Plan:
    # Only tests set these. The broker's position in a currency pair is its balance in that currency.
    base_currencies: Mapping[str, str] = {}  # by currency pair
    pairs: Mapping[str, str] = {}  # by product in a foreign currency

    def __init__(self, directory: Path) -> None:
        plan = json.loads((directory / "plan.json").read_bytes())
        self.directory = directory.resolve()
        self.backtest: Json = json.loads((directory / "backtest/configuration.json").read_bytes())
        self.profile: Json = plan["profile"]
        self.services: Json = {}  # further keys of the profile's section `service`, for tests
        self.of_account: bool = plan["of_account"]  # whether it rehearses an existing account's configuration
        self.allows_short: bool = plan["allows_short"]
        self.allows_credit: bool = plan["allows_credit"]
        self.has_quotes: bool = plan["has_quotes"]
        self.sizes = {product: SizeLimits(*map(Decimal, sizes)) for product, sizes in plan["sizes"].items()}
        self.settings: list[Json] = plan["settings"]  # commands that apply the account's settings
        self.has_stops = any(command.get("stops") for command in self.settings)
        self.investor_commands: list[tuple[int, Json]] = plan["life"]  # each with the bar close that it follows
        self.start: int = plan["start"]
        self.bar_length: int = plan["bar_length"]
        self.timeframe: str = self.backtest["timeframe"]
        self.currency: str = self.backtest["account"]["currency"]
        self.facts: list[Json] = plan["facts"]  # corporate actions, such as splits and dividends
        self.period_ends: dict[str, list[int]] = plan["period_ends"]  # by name, for weekly and monthly strategies
        self.commands: list[Json] = plan["commands"]
        self.strategies: list[Json] = [{**used, **file} for used, file in zip(self.backtest["strategies"], plan["strategies"])]
        self.deposits = {row["investor"]: Decimal(row["deposit"]) for row in self.backtest["investors"]}
        self.bars: dict[str, list[Bar]] = {}
        for product, time, *numbers in plan["bars"]:
            self.bars.setdefault(product, []).append(Bar(time, *map(Decimal, numbers)))
        counts = Counter(bar.time for bars in self.bars.values() for bar in bars if bar.time >= self.start)
        self.steps = sorted(counts)
        # A time step that lacks a product is evaluated after this wait: docs/reference/live-strategies.md.
        self.incomplete_closes = {time + self.bar_length for time, count in counts.items() if count < len(self.bars)}
        self.late_bar_wait = min(self.bar_length // 12, MINUTE) + 2 * SECOND
        self.end = self.steps[-1] + self.bar_length
        self.product_terms: list[Json] = [row for row in self.backtest["products"] if row["product"] in self.bars]
        self.products = {
            row["product"]: Product(Decimal(row["lot"]), Decimal(row["tick"]),
                                    Decimal(row["contract_size"]) or Decimal(row["multiplier"]))
            for row in self.product_terms}
        self.subscriptions: dict[str, Subscription] = {}
        for command in [*self.commands, *(command for _, command in self.investor_commands)]:
            self.subscriptions.update(subscriptions_of(command))
        self._refuse_unsupported()

    def _refuse_unsupported(self) -> None:
        venue = self.backtest["venue"]
        features = {
            "limit or stop entries": any(command.get("entry", {}).get("type", "market") != "market" for command in self.commands),
            "facts other than splits and dividends": any(
                fact["kind"] not in ("split", "dividend") and self.start < fact["effective_at"] < self.end
                for fact in self.facts),
            "interest": bool(self.backtest["account"]["interest"]),
            "margin, borrow fees or expiry": any({"margin", "borrow_rate", "contract"} & set(row) for row in self.product_terms),
            "fill models other than complete fills at the next open": venue["fills"] != "next_open" or any(
                Decimal(venue[key]) for key in ("latency_ms", "participation", "reject_probability")),
        }
        for feature, used in features.items():
            if used:
                raise RehearsalError(f"the mock broker does not support {feature}. Change the configuration for the rehearsal. "
                                     "See docs/reference/rehearsal.md#limits")
