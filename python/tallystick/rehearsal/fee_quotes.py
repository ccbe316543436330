"""The effect on performance fees if a live command values the equity at a quote, and the backtest at the last close."""

from __future__ import annotations

from decimal import Decimal

from .plan import Json

# The fee's direction if the equity is higher. First terms set the high-water mark, and changed terms also charge the old fee.
FEE_DIRECTIONS = {"first": (-1,), "changed": (-1, 1)}


def _has_only_newer_prices(backtest: Json, live: Json) -> bool:
    closes = {mark["product"]: mark for mark in backtest["marks"]}
    if closes.keys() != {mark["product"] for mark in live["marks"]}:
        return False
    is_newer = [mark["at"] > closes[mark["product"]]["at"] for mark in live["marks"]
                if mark["price"] != closes[mark["product"]]["price"]]
    return bool(is_newer) and all(is_newer)


def equity_range_from_quotes(backtest: list[Json], live: list[Json], investor: str) -> tuple[Decimal, Decimal]:
    """The least and the most by which the investor's live equity can exceed the backtest's.

    Both lists hold the FeeBasisRecorded events of the same commands. The range includes zero, because no fee may become due.
    """
    least = most = Decimal(0)
    for expected, actual in zip(backtest, live if len(live) == len(backtest) else []):
        if not _has_only_newer_prices(expected, actual):
            continue
        equities = {row["investor"]: Decimal(row["equity"]) for row in expected["rows"] if row["kind"] == "performance_fee"}
        for row in actual["rows"]:
            if row["kind"] != "performance_fee" or row["investor"] not in equities:
                continue
            receives = (row["recipient"] == investor) - (row["investor"] == investor)
            effect = receives * (Decimal(row["equity"]) - equities[row["investor"]]) * Decimal(row["rate"])
            effects = [Decimal(0), *(effect * direction for direction in FEE_DIRECTIONS.get(row["terms"], (1,)))]
            least, most = least + min(effects), most + max(effects)
    return least, most
