"""Converts the pandas objects of a notebook to the tables that `tally backtest` reads."""

import re
from typing import Any, Mapping

PRICE_COLUMNS = ("open", "high", "low", "close")
CALENDAR_ROWS_MIN = 5  # to recognize weeks and months


def is_series(value: Any) -> bool:
    return hasattr(value, "to_frame") and hasattr(value, "index")


def has_row_numbers(table: Any) -> bool:
    return table.index.dtype.kind in "iu" and table.index.name is None


def role_of(ticker: str) -> str:
    """Converts a ticker to a valid role name (a strategy's name for a product). "^GSPC" becomes "GSPC"."""
    return re.sub(r"[\^=$!&+,() ]+", "-", ticker).strip("-")


def by_product(bars: Any, for_plan: bool = False) -> dict[str, Any]:
    """The table or file of each product. A single one without a name is called "main"."""
    if bars is None:
        return {}
    if not isinstance(bars, Mapping):
        tickers = _by_ticker(bars)
        bars = tickers if len(tickers) > 1 else {"main": bars}
    return {product: single_product(table, for_plan) for product, table in bars.items()}


def closes_by_column(table: Any) -> Any:
    """Splits a DataFrame that has a column of closes for each product. Anything else is returned as it is."""
    if not hasattr(table, "columns") or table.columns.nlevels > 1 or "close" in (str(name).lower() for name in table.columns):
        return table
    if has_row_numbers(table):
        table = table.set_index(table.columns[0])
    return {str(name): table[name] for name in table.columns}


def single_product(table: Any, for_plan: bool = False) -> Any:
    """A plan's closes stay closes if the command accepts them alone, because it then trades at the previous one."""
    tickers = _by_ticker(table)
    if len(tickers) > 1:
        raise ValueError("the DataFrame has several products. Pass it as bars= without a dict, or one DataFrame for each")
    table = next(iter(tickers.values()), table)
    table = table.to_timestamp() if hasattr(getattr(table, "index", None), "to_timestamp") else table
    if not is_series(table):
        return table
    if for_plan and len({str(time)[:10] for time in table.index}) == len(table) >= CALENDAR_ROWS_MIN:
        return table.to_frame("close")
    return table.to_frame("close").assign(open=table, high=table, low=table)


def _by_ticker(table: Any) -> dict[str, Any]:
    """Splits a result of yfinance's download(), or its closing prices, by ticker. Returns {} for any other input."""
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
    if hasattr(values.index, "end_time"):  # a PeriodIndex: use each period's last day, or its last second if intraday
        last_days = values.index.end_time.normalize()
        values = values.set_axis(last_days if last_days.is_unique else values.index.end_time.floor("s"))
    values = on_same_index(bars, values)
    if _only_one_has_a_zone(bars, values) and not has_daily_rows(values):
        raise ValueError("only one of the bars and the signals has a time zone, so their rows cannot be matched. "
                         "Use tz_localize() to give the other its zone")
    return values


def _only_one_has_a_zone(bars: Any, values: Any) -> bool:
    indexes: list[Any] = [values.index, getattr(bars, "index", None)]
    return {index.tz is None for index in indexes if hasattr(index, "tz")} == {True, False}


def on_same_index(bars: Any, values: Any) -> Any:
    """Gives the signals their bars' index, if the two differ only in that one has a time zone."""
    if not _only_one_has_a_zone(bars, values):
        return values
    naive, zoned = (values.index, bars.index) if values.index.tz is None else (bars.index, values.index)
    if naive.equals(zoned.tz_localize(None)) or naive.equals(zoned.tz_convert(None)):
        return values.set_axis(bars.index.rename(values.index.name))
    if values.index.tz is None and not has_daily_rows(values) and naive.isin(zoned.tz_localize(None)).all():
        if not naive.isin(zoned.tz_convert(None)).all():  # the times match the bars' local times, but not their UTC times
            return values.tz_localize(zoned.tz, ambiguous=False)
    return values


def signal_table(series: Mapping[str, Any]) -> Any:
    import pandas  # type: ignore[import]
    return pandas.concat([values.to_frame("direction").assign(product=product) for product, values in series.items()])
