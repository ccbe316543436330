"""Converts the pandas objects of a notebook to the tables that `tally backtest` reads."""

import os
import re
from typing import Any, Mapping

PRICE_COLUMNS = ("open", "high", "low", "close")
TIME_NAMES = ("ts_utc", "timestamp", "datetime", "open_time", "date", "time", "index", "unnamed: 0")


def is_series(value: Any) -> bool:
    return hasattr(value, "to_frame") and hasattr(value, "index")


def has_row_numbers(table: Any) -> bool:
    return table.index.dtype.kind in "iu" and table.index.name is None


def role_of(ticker: str) -> str:
    """A valid role name, to which the command binds this product: "^GSPC" is GSPC."""
    return re.sub(r"[\^=$!&+,() ]+", "-", ticker).strip("-")


def by_product(bars: Any) -> dict[str, Any]:
    """The table or file of each product. A single one without a name is called "main"."""
    if bars is None:
        return {}
    if not isinstance(bars, Mapping):
        tickers = _by_ticker(bars)
        bars = tickers if len(tickers) > 1 else {"main": bars}
    return {product: single_product(table) for product, table in bars.items()}


def single_product(table: Any) -> Any:
    tickers = _by_ticker(table)
    if len(tickers) > 1:
        raise ValueError("the DataFrame has several products. Pass it as bars= without a dict, or one DataFrame for each")
    table = next(iter(tickers.values()), table)
    if is_series(table):
        table = table.to_frame("close").assign(open=table, high=table, low=table)
    return table.to_timestamp() if hasattr(getattr(table, "index", None), "to_timestamp") else table


def _by_ticker(table: Any) -> dict[str, Any]:
    """Splits a frame of yfinance's download(), or its closes. The result is empty for anything else."""
    if not hasattr(table, "columns"):
        return {}
    columns = table.columns
    if columns.nlevels == 1:
        return {ticker: table[ticker].dropna() for ticker in columns} if str(columns.name).lower() in ("ticker", "symbol") else {}
    fields = max(range(columns.nlevels), key=lambda level: sum(str(name[level]).lower() in PRICE_COLUMNS for name in columns))
    tickers = columns.get_level_values(0 if fields else 1)
    flat = table.set_axis(columns.get_level_values(fields), axis=1)
    # After reset_index(), the column of the times has no ticker.
    return {ticker: flat.loc[:, tickers.isin([ticker, ""])].dropna(how="all") for ticker in tickers.unique() if ticker != ""}


def has_daily_rows(table: Any) -> bool:
    index: Any = getattr(table, "index", None)
    return hasattr(index, "normalize") and bool((index == index.normalize()).all())


def signals_by_product(signals: Any, bars: Mapping[str, Any]) -> dict[str, Any]:
    """A Series for each product, if `signals` has one value for each bar. It is empty for a signal file or its DataFrame."""
    if isinstance(signals, Mapping):
        if list(bars) == ["main"] and len(signals) == 1:
            signals = {"main": next(iter(signals.values()))}
        return {product: _on_index(values, bars.get(product)) for product, values in signals.items()}
    if hasattr(signals, "columns"):
        tickers = set(signals.columns) <= set(bars) or str(signals.columns.name).lower() in ("ticker", "symbol")
        if not tickers:
            return {}
        return signals_by_product(signals.iloc[:, 0] if len(bars) == len(signals.columns) == 1 else dict(signals.items()), bars)
    if not isinstance(signals, (list, tuple)) and not hasattr(signals, "shape"):
        return {}
    if len(bars) != 1:
        raise ValueError("one Series of signals needs the bars of one product. For several, pass a column for each product")
    return signals_by_product(dict.fromkeys(bars, signals), bars)


def _on_index(values: Any, bars: Any) -> Any:
    if hasattr(values, "columns"):
        values = values.squeeze(axis=1)
    if not is_series(values):
        if not hasattr(bars, "assign") or len(values) != len(bars):
            raise ValueError("a list or array of signals needs a DataFrame of bars with as many rows. Or pass a Series")
        values = bars.assign(direction=values)["direction"]
    if has_row_numbers(values):
        raise ValueError("the Series of signals has row numbers as its index. Use set_axis() to give it the bars' times")
    if hasattr(values.index, "end_time"):  # periods: the last day of each, or its last second
        last_days = values.index.end_time.normalize()
        values = values.set_axis(last_days if last_days.is_unique else values.index.end_time.floor("s"))
    return in_zone_of(bars, values)


def in_zone_of(bars: Any, values: Any) -> Any:
    """Gives the signals their bars' index, if only one of the two has a time zone."""
    own, theirs = values.index, getattr(bars, "index", None)
    if theirs is None or not hasattr(own, "tz") or not hasattr(theirs, "tz"):
        return values
    if (own.tz is None) == (theirs.tz is None):
        return values
    naive, zoned = (own, theirs) if own.tz is None else (theirs, own)
    if naive.equals(zoned.tz_localize(None)) or naive.equals(zoned.tz_convert(None)):
        return values.set_axis(theirs)
    if not has_daily_rows(values):
        raise ValueError("only one of the bars and the signals has a time zone, so their rows cannot be matched. "
                         "Use tz_localize() to give the other its zone")
    return values


def _time_columns_of(file: Any) -> Any:
    """Falls back to the first column, without the further header rows that yfinance writes."""
    import pandas  # type: ignore[import]
    named = pandas.read_csv(file, usecols=lambda name: name.lower() in TIME_NAMES)
    if not named.empty:
        return named
    first = pandas.read_csv(file, usecols=[0], index_col=0).index
    return pandas.DataFrame(index=first[first.astype(str).str.match(r"\d")])


def _times_of(table: Any) -> Any:
    """The times of the rows, under the name of their index or column. None if pandas cannot read them."""
    import pandas
    try:
        if isinstance(table, (str, os.PathLike)) and os.path.isfile(table):
            table = _time_columns_of(table)
        if not hasattr(table, "columns"):
            return None
        levels = [table.index.get_level_values(level) for level in range(table.index.nlevels)]
        candidates = [*levels, *(column for _, column in table.items())]
        named = [times for name in TIME_NAMES for times in candidates if str(times.name).lower() == name]
        for times in named + [level for level in levels if level.dtype.kind in "MO"]:
            if times.dtype.kind in "iu":  # since 1970
                unit = next((unit for unit, end in (("s", 1e11), ("ms", 1e14), ("us", 1e17)) if times.max() < end), "ns")
                times = pandas.to_datetime(times, unit=unit, utc=True)
            return pandas.DatetimeIndex(times if times.dtype.kind == "M" else pandas.to_datetime(times, utc=True))
    except (ValueError, TypeError):
        pass  # the command reads more forms, and reports those that it cannot
    return None


def has_bar_stamps(signals: Any, bars: Mapping[str, Any]) -> bool:
    """Whether a DataFrame of signals has the rows of its bars, rather than the times at which the signals are known.

    A few rows at the times of bars may be either. They count as the bars' only if they keep their prices or their index's name.
    """
    own = _times_of(signals) if hasattr(signals, "columns") else None
    indexes = [] if own is None else [times for times in map(_times_of, bars.values()) if times is not None]
    if own is None or own.empty or not indexes:
        return False
    import numpy  # type: ignore[import]
    mine, theirs = numpy.unique(own.values), numpy.unique(numpy.concatenate([times.values for times in indexes]))
    same_name = own.name is not None and own.name == indexes[0].name
    has_prices = any(str(name).lower() in PRICE_COLUMNS for name in signals.columns)
    if own.name == "ts_utc":  # the documented name of explicit times, but also that of downloaded bars
        shared = theirs[(theirs >= mine[0]) & (theirs <= mine[-1])]
        is_slice = numpy.array_equal(mine, shared) and len(mine) > max(3, len(theirs) // 2)  # as after dropna()
        return bool(same_name and (is_slice or numpy.isin(theirs, mine).all() or (has_prices and numpy.isin(mine, theirs).all())))
    if len(theirs) < 2 or numpy.diff(theirs).min() >= numpy.timedelta64(23, "h"):
        return False  # the command joins daily signals to their bars by itself
    if (own.tz is None) != (indexes[0].tz is None) and own.tz_localize(None).equals(indexes[0].tz_localize(None)):
        return True
    if not numpy.isin(mine, theirs).all():
        return bool(numpy.isin(theirs, mine).all())  # the bars are a slice of those that gave the signals
    spanned = numpy.count_nonzero((theirs >= mine[0]) & (theirs <= mine[-1]))
    is_dense = len(mine) == len(theirs) or (len(mine) > 3 and 5 * len(mine) >= 4 * spanned)
    return bool(is_dense or has_prices or (same_name and own.name in signals.index.names))


def signal_table(series: Mapping[str, Any]) -> Any:
    import pandas
    return pandas.concat([values.to_frame("direction").assign(product=product) for product, values in series.items()])
