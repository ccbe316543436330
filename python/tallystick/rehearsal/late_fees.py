"""The effect on a group's capital if the broker books each fill's fee after the fill. A backtest charges both together."""

from __future__ import annotations

from collections import Counter
from decimal import Decimal
from typing import Iterable

from .plan import Json

LATE_FEE_MESSAGES = ("FillSplit", "CapitalReleased", "IntentCreated", "FactRecorded", "FactAllocated")


def fees_released_before(intent: Json, events: Iterable[Json]) -> Decimal:
    """The fees that were not booked yet when each of the investor's subscriptions last released capital before the intent.

    `events` holds the live events of LATE_FEE_MESSAGES, in order.
    """
    unbooked: Counter[str] = Counter()  # each subscription's fills without a fee
    released: Counter[str] = Counter()  # those of them that preceded its last release
    fees: dict[int, Decimal] = {}
    totals: dict[str, Decimal] = {}
    is_before = True
    for event in events:
        message = event["message"]
        if message == "IntentCreated" and event["intent"] == intent["intent"]:
            is_before = False
        elif message == "FillSplit":
            unbooked.update({row["intent"].rpartition("#")[0] for row in event["rows"]})
        elif message == "CapitalReleased" and is_before and event["investor"] == intent["investor"]:
            name = event["subscription"]
            released[name], totals[name] = unbooked[name], Decimal(0)
        elif message == "FactRecorded" and event["fact"]["kind"] == "broker_fee" and event["fact"]["trade"]:
            fees[event["number"]] = -Decimal(event["fact"]["broker_amount"])
        elif message == "FactAllocated" and event["fact"] in fees:
            sizes = {row["subscription"]: abs(Decimal(row["position"])) for row in event.get("holders", [])}
            for name in sizes.keys() & (+released).keys():
                totals[name] += fees[event["fact"]] * sizes[name] / sum(sizes.values())
            unbooked -= Counter(sizes.keys())
            released -= Counter(sizes.keys())
    return sum(totals.values(), Decimal(0))
