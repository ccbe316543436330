"""Tallystick for Python: the strategy interface, backtests from scripts and notebooks, and a client for the HTTP API.

A strategy is a file with one function. It runs unchanged in a backtest and live:

    from tallystick import flat, long

    def decide(bars, parameters, state):
        close = bars["main"].close
        return {"main": long(stop=0.02) if close[-1] > sum(close) / len(close) else flat()}
"""

from typing import TYPE_CHECKING, Any

from .signals import Signal, flat, long, short
from .window import Bars

if TYPE_CHECKING:
    from .backtesting import BacktestError, BacktestResult, backtest
    from .client import ApiError, Client
    from .sweeping import sweep

__all__ = ["ApiError", "BacktestError", "BacktestResult", "Bars", "Client", "Signal", "backtest", "flat", "long", "short",
           "sweep"]


def __getattr__(name: str) -> Any:
    """Imports the other modules on first use, so that a strategy starts quickly."""
    if name in ("ApiError", "Client"):
        from . import client
        return getattr(client, name)
    if name in ("BacktestError", "BacktestResult", "backtest"):
        from . import backtesting
        return getattr(backtesting, name)
    if name == "sweep":
        from . import sweeping
        return sweeping.sweep
    raise AttributeError(f"module 'tallystick' has no attribute '{name}'")
