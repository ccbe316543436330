"""Input files for a failover drill, as a user would give them to `tally init`: two strategies, a broker file and its keys."""

from __future__ import annotations

import json
import socket
import sys
import threading
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from ..rehearsal.adapter import FEATURES, MockAdapter, capabilities
from ..rehearsal.plan import Json
from .exchange import STRATEGIES, Exchange

# Both strategies enter when the price rises, and exit only by a stop-loss. A new leader must therefore recover the entry price.
FILES = {
    "rules.yaml": """\
strategy: rules
universe: [main]
timeframes: {anchor: 1s}
rules:
  main:
    long: crosses_above(close, 100.5)
    stop_loss_ratio: 0.05
    exits: {stop: 0.005}
""",
    "python.yaml": """\
strategy: python
universe: [main]
timeframes: {anchor: 1s}
program: {run: [python3, -m, tallystick, stop_loss.py], files: [stop_loss.py], lookback: 2}
""",
    "stop_loss.py": """\
from tallystick import flat, long


def decide(bars, parameters, state):
    before, close = bars["main"].close
    if "stop" not in state and close > before:
        state["stop"] = close * 0.995
        return long(stop=0.05)
    if close < state.get("stop", 0):
        del state["stop"]
        return flat()
""",
    "keys.yaml": "apiKey: key-of-the-mock-broker\n",
}

PACKAGE = "drill_indicators"  # a dummy package that the Python strategy imports, so that a drill can remove it

INIT_OPTIONS = ["--broker", "mock.yaml", "--keys", "keys.yaml", "--product", ",".join(STRATEGIES), "--investor", "ann",
                *(f"--strategy={strategy}.yaml={product}" for product, strategy in STRATEGIES.items())]


@contextmanager
def served_over_tcp(exchange: Exchange, directory: Path, host: str) -> Iterator[Json]:
    with socket.create_server((host, 0)) as listener:
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=MockAdapter().accept, args=[listener, exchange, directory / "adapter.log"], daemon=True).start()
        yield {"command": [sys.executable, "-ISB", str(Path(__file__).with_name("network_adapter.py")), host,
                           str(listener.getsockname()[1]), json.dumps(capabilities(exchange.rules, FEATURES))]}


@contextmanager
def served(exchange: Exchange, directory: Path, host: str = "") -> Iterator[None]:
    """Writes the files into `directory`, and serves the broker while the context lasts."""
    for name, text in FILES.items():
        (directory / name).write_text(text)
    (directory / "keys.yaml").chmod(0o600)
    server = served_over_tcp(exchange, directory, host) if host else MockAdapter(exchange.rules).serve(exchange, directory)
    with server as external, exchange.publishing():
        (directory / "mock.yaml").write_text(json.dumps({"broker": "external", "venue": "mock", "external": {
            **external, "currency": "USD", "keyFile": "keys.yaml", "bars": "1s"}}))
        yield
