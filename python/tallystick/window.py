"""The fixed window of bars that a strategy sees. It ends at the current time step, and every list in it is a copy.

A "role" is the strategy's name for one of its products.
"""

import math
import zlib
from collections import deque
from datetime import datetime, timezone
from decimal import Decimal
from fractions import Fraction
from itertools import islice
from typing import Any, Callable, Generic, Optional, Sequence, TypeVar

T = TypeVar("T")
Row = Optional[Sequence[str]]  # open, high, low, close and volume as decimals; None is a missing bar

CLOSE, VOLUME = 3, 4


def _units(text: str) -> int:
    return int(Decimal(text).scaleb(9).to_integral_value())


def _scaled(text: str, factor: Fraction) -> str:
    return format(Decimal(round(_units(text) * factor)).scaleb(-9), "f")


def _time_of(text: str) -> datetime:
    microseconds = int(text[20:-1].ljust(6, "0")[:6])
    return datetime.fromisoformat(text[:19]).replace(microsecond=microseconds, tzinfo=timezone.utc)


class Window:
    """The last `lookback` time steps of every role. The host uses it, and a strategy sees it through `Bars`."""

    def __init__(self, roles: Sequence[str], lookback: int) -> None:
        self.lookback = lookback
        self.times: deque[str] = deque(maxlen=lookback)
        self.rows: dict[str, deque[Row]] = {role: deque(maxlen=lookback) for role in roles}
        self.steps = 0  # grows with every change, which tells a cached column how much of it is out of date

    def append(self, at: str, bars: dict[str, list[str]]) -> None:
        self.times.append(at)
        for role, rows in self.rows.items():
            rows.append(bars.get(role))
        self.steps += 1

    def adjust(self, role: str, new: int, old: int, dividend: str) -> None:
        """Converts the earlier bars for a split or a dividend, so that the window has no jump."""
        rows = self.rows[role]
        shares = Fraction(new, old)
        prices = 1 / shares
        last_close = next((_units(row[CLOSE]) for row in reversed(rows) if row), 0)
        if 0 < _units(dividend) < last_close:
            prices *= 1 - Fraction(_units(dividend), last_close)
        for index, row in enumerate(list(rows)):
            if row:
                rows[index] = [_scaled(text, prices) for text in row[:VOLUME]] + [_scaled(row[VOLUME], shares)]
        self.steps += self.lookback


class Series(Generic[T]):
    """One role's bars as lists, oldest first."""

    def __init__(self, window: Window, role: str, convert: Callable[[str], T], missing: T) -> None:
        self._window = window
        self._rows = window.rows[role]
        self._convert = convert
        self._missing = missing
        self._columns: list[deque[T]] = [deque(maxlen=window.lookback) for _ in range(VOLUME + 1)]
        self._converted = [0] * (VOLUME + 1)

    def _column(self, field: int) -> list[T]:
        column, rows = self._columns[field], self._rows
        behind = self._window.steps - self._converted[field]
        self._converted[field] += behind
        for row in (rows[-1],) if behind == 1 else islice(rows, max(len(rows) - behind, 0), None):
            column.append(self._convert(row[field]) if row else self._missing)
        return list(column)

    @property
    def open(self) -> list[T]:
        return self._column(0)

    @property
    def high(self) -> list[T]:
        return self._column(1)

    @property
    def low(self) -> list[T]:
        return self._column(2)

    @property
    def close(self) -> list[T]:
        return self._column(CLOSE)

    @property
    def volume(self) -> list[T]:
        return self._column(VOLUME)


class RoleBars(Series[float]):
    """One role's bars as floats, with NaN for a missing bar. `exact` has integers in units of 1e-9, with None instead of NaN."""

    def __init__(self, window: Window, role: str) -> None:
        super().__init__(window, role, float, math.nan)
        self.exact: Series[Optional[int]] = Series(window, role, _units, None)


class Bars:
    """The window of all roles. `bars["a"].close` is a list, and `bars.close` is a pandas DataFrame with one column per role."""

    def __init__(self, window: Window, seed: int) -> None:
        self.roles = tuple(window.rows)
        self._window = window
        self._seed = seed
        self._series = {role: RoleBars(window, role) for role in self.roles}
        self._index: tuple[int, Any] = (0, None)

    def __getitem__(self, role: str) -> RoleBars:
        try:
            return self._series[role]
        except KeyError:
            raise KeyError(f"the strategy's universe has no role {role!r}") from None

    def __len__(self) -> int:
        return self._window.lookback

    @property
    def time(self) -> datetime:
        """When the current bars closed, in UTC. Use it instead of the clock."""
        return _time_of(self._window.times[-1])

    @property
    def times(self) -> list[datetime]:
        return [_time_of(text) for text in self._window.times]

    @property
    def seed(self) -> int:
        """A seed for random numbers, which differs between time steps and is the same in every run."""
        return zlib.crc32(self._window.times[-1].encode(), self._seed % 2**32)

    def _frame(self, field: str) -> Any:
        try:
            import pandas  # type: ignore[import]
        except ImportError:
            raise ImportError(f"bars.{field} needs pandas. Install it, or use the list bars[ROLE].{field}") from None
        if self._index[0] != self._window.steps:
            naive = pandas.array([text[:-1] for text in self._window.times], dtype=object).to_numpy().astype("datetime64[ns]")
            self._index = (self._window.steps, pandas.DatetimeIndex(naive).tz_localize("UTC"))
        return pandas.DataFrame({role: getattr(series, field) for role, series in self._series.items()}, index=self._index[1])

    @property
    def open(self) -> Any:
        return self._frame("open")

    @property
    def high(self) -> Any:
        return self._frame("high")

    @property
    def low(self) -> Any:
        return self._frame("low")

    @property
    def close(self) -> Any:
        return self._frame("close")

    @property
    def volume(self) -> Any:
        return self._frame("volume")
