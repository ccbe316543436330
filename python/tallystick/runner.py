"""Runs a strategy file's `decide` in a child process of Tallystick (the "host"), exchanging JSON lines on stdin and stdout.

A "role" is the strategy's name for one of its products.
"""

import faulthandler
import importlib.util
import json
import os
import platform
import signal
import sys
import time
import traceback
from pathlib import Path
from types import FrameType
from typing import Any, Callable, Mapping, Optional

from .signals import Signal
from .window import Bars, Window

PROTOCOL = 1
STEP_SECONDS_MAX = 10
STATE_BYTES_MAX = 1 << 20
CLOCK_FUNCTIONS = {"time.time", "time.time_ns", "datetime.now", "datetime.utcnow", "datetime.today", "date.today"}

Decide = Callable[[Bars, dict[str, float], dict[str, Any]], Any]


class StrategyError(Exception):
    """The strategy did not follow the interface."""


def load_decide(file: Path) -> Decide:
    """Imports the file, which can import the modules beside it."""
    spec = importlib.util.spec_from_file_location("strategy", file)
    if not file.is_file() or not spec or not spec.loader:
        raise StrategyError(f"{file} is not a Python file")
    sys.path.insert(0, str(file.parent))
    module = sys.modules.setdefault(spec.name, importlib.util.module_from_spec(spec))
    spec.loader.exec_module(module)
    decide: Optional[Decide] = getattr(module, "decide", None)
    if decide is None:
        raise StrategyError(f"{file.name} must define the function decide(bars, parameters, state)")
    return decide


def runtime_text() -> str:
    """The versions of the interpreter and of the installed packages that the strategy has imported."""
    versions = [f"{name} {module.__version__}" for name, module in sorted(sys.modules.items())
                if "." not in name and "-packages" in str(getattr(module, "__file__", "")) and hasattr(module, "__version__")]
    return ", ".join([f"python {platform.python_version()}", *versions])


class ClockAudit:
    """Notes where code in the strategy's folder reads the wall clock."""

    def __init__(self, folder: Path) -> None:
        self.folder = str(folder) + os.sep
        self.found = ""

    def __call__(self, frame: FrameType, event: str, function: Any) -> None:
        if event != "c_call" or self.found:
            return
        name = f"{getattr(getattr(function, '__self__', None), '__name__', '')}.{function.__name__}"
        file = frame.f_code.co_filename
        if name in CLOCK_FUNCTIONS and file.startswith(self.folder) and "-packages" not in file:
            self.found = f"{name}() in {Path(file).name}, line {frame.f_lineno}"


class Session:
    """One run of a strategy, from the host's `init` on."""

    def __init__(self, decide: Decide, init: Mapping[str, Any], timed: bool = False) -> None:
        """If `timed`, a step that takes too long ends the process with SIGALRM."""
        if init["protocol"] != PROTOCOL:
            raise StrategyError("this package is from another version of Tallystick. Install the one from your checkout")
        self.decide = decide
        self.timed = timed
        self.parameters: dict[str, float] = {name: float(text) if "." in text else int(text)
                                             for name, text in init["parameters"].items()}
        self.window = Window(init["roles"], init["lookback"])
        self.bars = Bars(self.window, int(init["seed"]))
        self.state: dict[str, Any] = {}
        if init["state"] is not None:
            saved = json.loads(init["state"])
            self.state = saved["state"]
            for at, bars in saved["window"]:
                self.window.append(at, bars)

    def saved(self) -> str:
        try:
            size = len(json.dumps(self.state))
        except (TypeError, ValueError) as error:
            raise StrategyError(f"`state` may hold only JSON values: {error}") from None
        if size > STATE_BYTES_MAX:
            raise StrategyError(f"`state` has grown to {size} bytes, and the limit is {STATE_BYTES_MAX}. Keep less in it")
        roles = self.bars.roles
        window = [[at, dict(zip(roles, rows))] for at, *rows in zip(self.window.times, *self.window.rows.values())]
        return json.dumps({"state": self.state, "window": window}, separators=(",", ":"))

    def evaluate(self, steps: list[dict[str, Any]]) -> list[dict[str, object]]:
        window = self.window
        signals: list[dict[str, object]] = []
        rearm_at = 0.0
        for step in steps:
            if self.timed and time.monotonic() >= rearm_at:  # a system call for every step would be too slow
                signal.setitimer(signal.ITIMER_REAL, STEP_SECONDS_MAX + 0.1)
                rearm_at = time.monotonic() + 0.1
            for action in step.get("actions", ()):
                window.adjust(action["role"], action["new"], action["old"], action["dividend"])
            window.append(step["at"], step["bars"])
            if len(window.times) == window.lookback:
                decided = self.decide(self.bars, self.parameters.copy(), self.state)
                if decided is not None:
                    self.collect(step["at"], decided, signals)
        if self.timed:
            signal.setitimer(signal.ITIMER_REAL, 0)
        return signals

    def collect(self, at: str, decided: object, signals: list[dict[str, object]]) -> None:
        if isinstance(decided, Signal) and len(self.bars.roles) == 1:
            decided = {self.bars.roles[0]: decided}
        if not isinstance(decided, dict):
            raise StrategyError(f"decide() returned {decided!r:.80} at {at}. Return a dict from role to signal, or None")
        for role, value in decided.items():
            if value is None:
                continue
            if not isinstance(value, Signal):
                raise StrategyError(f"decide() returned {value!r:.80} for {role!r} at {at}. Use long(), short() or flat()")
            row: dict[str, object] = {"at": at, "role": role, "direction": value.direction}
            if value.stop is not None:
                try:
                    row["stop_loss_ratio"] = repr(float(value.stop))
                except (TypeError, ValueError, OverflowError):  # the entry is withheld, and a reversal still exits
                    row["stop_loss_ratio"] = "nan"
            if value.confidence is not None:
                row["confidence"] = repr(float(value.confidence))
            if value.evidence:
                row["evidence"] = {name: str(reading) for name, reading in value.evidence.items()}
            signals.append(row)


def serve(file: Path) -> None:
    # The protocol gets private copies of both streams. Whatever the strategy or its libraries print goes to standard error.
    requests, responses = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "w")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    faulthandler.enable()
    faulthandler.register(signal.SIGALRM, chain=True)  # prints where a step hangs, then ends the process

    def respond(response: Mapping[str, object]) -> None:
        sys.stderr.flush()
        print(json.dumps(response, separators=(",", ":")), file=responses, flush=True)

    init = json.loads(requests.readline())
    session = Session(load_decide(file), init, timed=True)
    respond({"op": "ready", "runtime": runtime_text()})
    audit = ClockAudit(file.parent)
    for line in requests:
        request = json.loads(line)
        steps = request["steps"]
        sys.setprofile(audit if init.get("audit") else None)
        signals = session.evaluate(steps)
        sys.setprofile(None)
        if audit.found:
            raise StrategyError(f"the program is not deterministic: it reads the clock with {audit.found}. Use bars.time")
        respond({"op": "result", "through": steps[-1]["at"] if steps else None, "signals": signals,
                 "state": session.saved() if request.get("save_state") else None})


def error_summary(error: Exception, folder: Path) -> str:
    """One line with the cause and the innermost place in the strategy's own files. It survives if the output is shortened."""
    places = [(frame.filename, frame.lineno) for frame in traceback.extract_tb(error.__traceback__)]
    message = str(error)
    if isinstance(error, SyntaxError) and error.filename:
        places.append((error.filename, error.lineno))
        message = error.msg
    own = [f"{Path(name).relative_to(folder)}, line {line}: " for name, line in places
           if Path(name).is_relative_to(folder) and "site-packages" not in name and Path(name).parent != Path(__file__).parent]
    return f"{own[-1] if own else ''}{type(error).__name__}: {' '.join(message.split())[:500]}"


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0].startswith("-") or sys.stdin.isatty():
        print("usage: python3 -m tallystick FILE.py\nTallystick runs this command. Name it under `program` in a strategy file.",
              file=sys.stderr)
        return 2
    file = Path(arguments[0]).resolve()
    try:
        serve(file)
    except StrategyError as error:
        print(error, file=sys.stderr)
        return 1
    except Exception as error:
        frames = error.__traceback__
        while frames and frames.tb_next and frames.tb_frame.f_code.co_filename.startswith((__file__, "<frozen ")):
            frames = frames.tb_next  # start at the strategy's own code
        traceback.print_exception(type(error), error, frames)
        print(error_summary(error, file.parent), file=sys.stderr)
        return 1
    return 0
