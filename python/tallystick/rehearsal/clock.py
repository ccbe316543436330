"""The simulated clock that all processes of a rehearsal (a simulated live run) share. Times are integer nanoseconds."""

from __future__ import annotations

import mmap
import struct
import time
from datetime import datetime, timedelta, timezone
from pathlib import Path

MILLISECOND = 10**6
SECOND = 10**9
MINUTE = 60 * SECOND
HOUR = 60 * MINUTE
DAY = 24 * HOUR
EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)


def to_iso(moment: int, precision: str = "milliseconds") -> str:
    return (EPOCH + timedelta(microseconds=moment // 1000)).isoformat(timespec=precision).replace("+00:00", "Z")


def from_iso(text: str) -> int:
    whole, _, fraction = text.rstrip("Z").partition(".")
    return int(datetime.fromisoformat(whole).replace(tzinfo=timezone.utc).timestamp()) * SECOND + int(fraction.ljust(9, "0"))


def interval_length(text: str) -> int:
    return int(text[:-1]) * {"s": SECOND, "m": MINUTE, "h": HOUR, "d": DAY, "w": 7 * DAY}[text[-1]]


class ShiftedClock:
    """Writes the file that actors/host/live/shifted_clock.hpp reads.

    Between jumps it runs `slowdown` times slower than real time, so that a busy machine misses no deadline.
    """

    def __init__(self, file: Path, start: int, slowdown: int = 100) -> None:
        self.file = file
        file.write_bytes(struct.pack("qq", start - time.time_ns() // slowdown, slowdown))
        with file.open("r+b") as stream:
            self._fields = memoryview(mmap.mmap(stream.fileno(), 0)).cast("q")

    def now(self) -> int:
        return self._fields[0] + time.time_ns() // self._fields[1]

    def jump_to(self, moment: int) -> None:
        self._fields[0] += max(0, moment - self.now())
