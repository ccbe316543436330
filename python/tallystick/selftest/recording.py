"""A recording as JSON lines: a header, and then each call of the adapter with its HTTP exchanges and its response."""

import json
import os
from contextlib import suppress
from typing import TextIO

from .errors import USAGE, Stopped
from .link import Json
from .redaction import MASK, Redaction

FORMAT = "tallystick-selftest/1"
BUNDLED_ADAPTERS = ("alpaca", "ccxt", "ibkr")  # a recording may come from a stranger, so it cannot name any other program


def create_recording(path: str) -> TextIO:
    try:
        return open(path, "x", encoding="utf-8")
    except OSError as error:
        raise Stopped(USAGE, f"--record: cannot create {path}: {error.strerror}. Choose a new file")


def write_recording(file: TextIO, adapter: str, report: Json, calls: list[Json], redaction: Redaction) -> None:
    for call in calls:
        if call["method"] == "initialize":
            call["params"]["credentials"] = dict.fromkeys(call["params"]["credentials"], MASK)
        for exchange in call["http"]:
            redaction.mask_exchange(exchange)
    for line in [{"format": FORMAT, "adapter": adapter, "calls": len(calls), "report": report}, *calls]:
        print(json.dumps(redaction.mask_values(line)), file=file)
    file.flush()
    os.fsync(file.fileno())
    with suppress(OSError):  # some file systems cannot sync a directory
        folder = os.open(os.path.dirname(file.name) or ".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)


def read_recording(path: str) -> tuple[str, list[Json]]:
    """Returns the adapter's name and the calls."""
    try:
        with open(path, encoding="utf-8") as file:
            header, *calls = map(json.loads, file)
        if (header["format"] == FORMAT and header["adapter"] in BUNDLED_ADAPTERS and header["calls"] == len(calls)
                and calls[0]["method"] == "initialize"
                and all({"method", "params", "started", "http"} <= set(call) for call in calls)):
            return header["adapter"], calls
    except OSError as error:
        raise Stopped(USAGE, f"--replay: cannot read {path}: {error.strerror}")
    except (ValueError, LookupError, TypeError):
        pass
    raise Stopped(USAGE, f"--replay: {path} is not a complete recording. Create one with `tally broker selftest --record FILE`")
