"""The values that a strategy returns. A signal is a target direction, and never a size."""

from typing import Mapping, NamedTuple, Optional


class Signal(NamedTuple):
    """The target direction for one product: 1 is long, -1 is short and 0 is flat."""

    direction: int
    stop: Optional[float] = None
    confidence: Optional[float] = None
    evidence: Optional[Mapping[str, object]] = None


def long(stop: Optional[float] = None, confidence: Optional[float] = None, **evidence: object) -> Signal:
    """Be long. `stop` is the stop ratio, which sizes the position and places no stop order. Other arguments are recorded."""
    return Signal(1, stop, confidence, evidence)


def short(stop: Optional[float] = None, confidence: Optional[float] = None, **evidence: object) -> Signal:
    """Be short. The arguments are those of `long`."""
    return Signal(-1, stop, confidence, evidence)


def flat(**evidence: object) -> Signal:
    """Hold no position."""
    return Signal(0, None, None, evidence)
