"""A moving-average cross: long when the fast average crosses above the slow one, and short when it crosses below."""

from typing import Any, Optional

from tallystick import Bars, Signal, long, short


def decide(bars: Bars, parameters: dict[str, float], state: dict[str, Any]) -> Optional[Signal]:
    fast, slow = int(parameters["fast"]), int(parameters["slow"])
    # Integers make equal averages compare as equal. `bars["main"].close` has the same prices as floats.
    closes: list[Any] = bars["main"].exact.close
    now = sum(closes[-fast:]) * slow - sum(closes[-slow:]) * fast
    before = sum(closes[-fast - 1:-1]) * slow - sum(closes[-slow - 1:-1]) * fast
    if before <= 0 < now:
        return long(stop=0.01)
    if before >= 0 > now:
        return short(stop=0.01)
    return None
