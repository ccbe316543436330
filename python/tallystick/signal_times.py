"""Interprets the timestamps of signals in pandas objects, so that a backtest cannot look ahead.

An index is read as labels of bars or whole days, and each signal takes effect after its bar or day. An index that may label
longer periods is refused, and so is a column that was made from such an index. In an event table, each timestamp is instead the
time at which the signal became known.
"""

import os
import warnings
from typing import Any, Iterable, Optional

import numpy  # type: ignore[import]
import pandas  # type: ignore[import]

from . import frames

TIME_NAMES = ("ts_utc", "timestamp", "datetime", "open_time", "date", "time", "index", "unnamed: 0")
HOUR_NS = 3600 * 10**9
DAY_NS = 24 * HOUR_NS
NIGHT_NS_MIN = 12 * HOUR_NS
FRIDAY = 4
CHANCE_MAX = 0.001  # threshold for the probability that per-bar signals align with a higher timeframe by chance
REMEDY = ("Give every bar a row: signals.shift(1).reindex(bars.index, method='ffill'). Shift before you drop repeated values, "
          "and only if a signal uses later bars. If the signals are known at their times, pass options={'signal_stamp': 'end'}")


class BarTimes:
    """The timestamps of all products' bars in nanoseconds. They are empty if pandas cannot read those of one product."""

    def __init__(self, tables: Iterable[Any]) -> None:
        self.indexes = list(map(_times_of, tables))
        if any(times is None for times in self.indexes):
            self.indexes = []
        self.stamps = numpy.unique(numpy.concatenate([_stamps_of(times) for times in self.indexes] or [[]]))
        steps = numpy.sort(numpy.diff(self.stamps))
        self.length = int(steps[len(steps) // 4]) if len(steps) else 0  # the lower quartile ignores gaps and shortened bars
        self.are_daily = self.length >= DAY_NS - HOUR_NS

    def between(self, first: int, last: int) -> Any:
        return self.stamps[(self.stamps >= first) & (self.stamps <= last)]


class SignalTimes:
    def __init__(self, signals: Any, bars: BarTimes) -> None:
        times = _times_of(signals)
        self.signals, self.bars = signals, bars
        self.times = pandas.DatetimeIndex([]) if times is None else times
        self.stamps = _stamps_of(self.times)
        self.is_comparable = bool(bars.length and len(self.stamps))
        self.are_dates = len(self.stamps) > 1 and self.times.is_normalized
        # `spanned` holds the bar times from the first signal to the last, and `unmatched` the signal times without a bar.
        self.spanned = self.unmatched = self.stamps[:0]
        if self.is_comparable:
            self.spanned = bars.between(self.stamps[0], self.stamps[-1])
            # The bars may cover only a part of the period from which the signals were computed.
            end = bars.stamps[-1] + bars.length
            inside = self.stamps if self.stamps[-1] == end else self.stamps[self.stamps < end]
            self.unmatched = numpy.setdiff1d(inside[inside >= bars.stamps[0]], bars.stamps)
        # The signals are dense if every bar in their range has one.
        self.is_dense = len(self.spanned) > 1 and bool(numpy.isin(self.spanned, self.stamps).all())
        # The greatest common divisor of the intervals between signals. It reveals their period even if rows were dropped.
        self.period = max(int(numpy.gcd.reduce(numpy.diff(stamps)))
                          for stamps in (self.stamps, _stamps_of(self.times.tz_localize(None))))

    def are_events(self) -> bool:
        """Whether the DataFrame is an event table, whose timestamps are the times at which the signals became known."""
        if self.times.name == "ts_utc" and all(times.name != "ts_utc" for times in self.bars.indexes):
            return True
        if self._are_rows_of_bars():
            return False
        return (self._are_in_column() and not self._have_name_of_bars()) or not self._may_be_labels()

    def ambiguity(self) -> Optional[str]:
        """Returns why the signals cannot be matched to bars, or None. `tally backtest` also checks calendar periods."""
        if not self.is_comparable or self.is_dense:
            return None
        by_day = self.are_dates or self.bars.are_daily
        if len(self.unmatched) and not by_day:
            time = pandas.Timestamp(self.unmatched[0], tz="UTC").tz_convert(self.times.tz)
            return f"no bar has the signal's timestamp {time}, so it may be the start of a period and look ahead. {REMEDY}"
        if not by_day and self._end_sessions():
            return None
        are_weeks = self.period % (7 * DAY_NS) == 0
        weekday = (self.times.min() + pandas.Timedelta(hours=14)).weekday()  # it may be a midnight east of UTC
        if not self._have_longer_period() or (by_day and (self._are_months() or (are_weeks and weekday >= FRIDAY))):
            return None
        periods = "weeks" if are_weeks else "periods of several bars"
        return f"the signals seem to be stamped with the starts of {periods}, so they may depend on later prices. {REMEDY}"

    def labelled(self) -> Any:
        """Prepares the signals for --signal-stamp open. Dates named ts_utc are renamed, or they would be read as instants."""
        if self.are_dates and not self.is_dense:
            names = {"ts_utc": "time"}
            renamed = self.signals.rename_axis(index=names)
            return renamed if frames.is_series(renamed) else renamed.rename(columns=names)
        return self.signals

    def _are_in_column(self) -> bool:
        return frames.has_row_numbers(self.signals) or self.times.name in self.signals.columns

    def _have_name_of_bars(self) -> bool:
        """Whether the time column has the name of the bars' index, as after reset_index(). The name ts_utc does not count."""
        return self.is_comparable and self.times.name in {times.name for times in self.bars.indexes} - {"ts_utc"}

    def _may_be_labels(self) -> bool:
        """Whether the timestamps may name bars or periods, rather than instants."""
        if not len(self.unmatched):
            return True
        # Times that match no bar either come from resample() or are deliberate event times.
        if self._are_closes():
            return bool(numpy.isin(self.stamps, self.bars.stamps).any()) and (self._have_longer_period() or self._are_months())
        if self._are_in_column():
            return self.times.is_normalized or self._have_longer_period()
        return self.times.is_normalized or self.period > self.bars.length or 2 * len(self.unmatched) < len(self.stamps)

    def _end_sessions(self) -> bool:
        """Whether every signal is on the last bar of a session. Such a time cannot be the start of a longer period."""
        continued = self.bars.stamps[:-1][numpy.diff(self.bars.stamps) < self.bars.length + NIGHT_NS_MIN]
        return not numpy.isin(self.stamps, continued).any()

    def _are_rows_of_bars(self) -> bool:
        """Whether the table was cut from the bars: it has most of their rows, their prices or their row numbers."""
        if self.is_dense and len(self.spanned) == len(self.bars.stamps):
            return True
        if len(self.unmatched) or not len(self.spanned):
            return False
        rows = self.signals.index
        return ((self.is_dense and len(self.spanned) > max(3, len(self.bars.stamps) // 2))
                or any(str(name).lower() in frames.PRICE_COLUMNS for name in self.signals.columns)
                or (frames.has_row_numbers(self.signals) and len(rows) > 1 and any(
                    rows.max() < len(times) and (times.values[rows] == self.times.values).all() for times in self.bars.indexes)))

    def _are_closes(self) -> bool:
        """Whether each time is at the close of a bar, or within one."""
        opens = self.bars.stamps
        inside = self.stamps[(self.stamps > opens[0]) & (self.stamps <= opens[-1])]
        return bool((inside - opens[opens.searchsorted(inside) - 1] <= self.bars.length).all())

    def _are_months(self) -> bool:
        return bool(self.are_dates and ((self.times.day == 1).all() or (self.times.day == self.times.days_in_month).all()))

    def _have_longer_period(self) -> bool:
        """Whether the signals fall on a longer period than one bar, too consistently to be chance."""
        unit = max(self.bars.length, DAY_NS if self.are_dates else 0)
        return self.period > unit + unit // 24 and (unit / self.period) ** (len(self.stamps) - 2) < CHANCE_MAX


def with_unnamed_index(table: Any) -> Any:
    """Undoes the reset_index() of an unnamed index of times."""
    was_reset = frames.has_row_numbers(table) and "index" in table.columns and table["index"].dtype.kind == "M"
    return table.set_index("index").rename_axis(None) if was_reset and _times_of(table.drop(columns="index")) is None else table


def _stamps_of(times: Any) -> Any:
    return numpy.unique(times.dropna().values.astype("datetime64[ns]").astype("int64"))


def _time_columns_of(file: Any) -> Any:
    """Reads a CSV file's time columns. Falls back to the first column, without the extra header rows that yfinance writes."""
    named = pandas.read_csv(file, usecols=lambda name: name.lower() in TIME_NAMES)
    if not named.empty:
        return named
    first = pandas.read_csv(file, usecols=[0], index_col=0).index
    return pandas.DataFrame(index=first[first.astype(str).str.match(r"\d")])


def _with_day_or_month_first(texts: Any) -> Any:
    """Parses dates day-first and month-first. Returns the ordered result with the shorter span, or None if neither is ordered."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        readings = [pandas.DatetimeIndex(pandas.to_datetime(texts, utc=True, dayfirst=dayfirst, errors="coerce"))
                    for dayfirst in (False, True)]
    ordered = [times for times in readings if times.is_monotonic_increasing or times.is_monotonic_decreasing]
    return min(ordered, key=lambda times: int((times.max() - times.min()).days), default=None)


def _times_of(table: Any) -> Any:
    """The times of the rows, under the name of their index or column. None if pandas cannot read them."""
    try:
        if isinstance(table, (str, os.PathLike)) and os.path.isfile(table):
            table = _time_columns_of(table)
        if frames.is_series(table):
            table = table.to_frame("direction")
        if not hasattr(table, "columns"):
            return None
        levels = [table.index.get_level_values(level) for level in range(table.index.nlevels)]
        candidates = [*levels, *(column for _, column in table.items())]
        named = [times for name in TIME_NAMES for times in candidates if str(times.name).lower() == name]
        parts = {str(times.name).lower(): times for times in named}
        if {"date", "time"} <= set(parts) and parts["time"].astype(str).str.match(r"\d+:").all():
            named = [pandas.Index(parts["date"]).astype(str) + " " + pandas.Index(parts["time"]).astype(str)]
        for times in named + [level for level in levels if level.dtype.kind in "MO"]:
            if times.dtype.kind in "iu":  # Unix time
                unit = next((unit for unit, end in (("s", 1e11), ("ms", 1e14), ("us", 1e17)) if times.max() < end), "ns")
                times = pandas.to_datetime(times, unit=unit, utc=True)
            if times.dtype.kind != "M" and pandas.Index(times)[:1].astype(str).str.match(r"\d\d?[./-]\d").any():
                return _with_day_or_month_first(times)
            return pandas.DatetimeIndex(times if times.dtype.kind == "M" else pandas.to_datetime(times, utc=True))
    except (ValueError, TypeError):
        pass  # `tally backtest` parses more formats, and reports any that it cannot parse
    return None
