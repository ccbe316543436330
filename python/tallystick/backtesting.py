"""Backtests from a script or a notebook. They run `tally backtest`, so the results are those of the command line."""

import csv
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from datetime import datetime, time, timezone
from pathlib import Path
from typing import Any, Iterable, Mapping, Optional, Union

from . import frames

PathLike = Union[str, "os.PathLike[str]"]

READERS = {".parquet": "read_parquet", ".pq": "read_parquet", ".feather": "read_feather", ".xlsx": "read_excel"}
LOOKBACK_DEFAULT = 250
PARAMETER_MAX = 9_000_000_000


class BacktestError(Exception):
    """`tally backtest` failed. The message is its own, including a strategy's traceback."""


@dataclass(frozen=True)
class BacktestResult:
    """The tables are DataFrames if pandas is installed, and otherwise lists of dicts with exact decimal strings."""

    equity: Any
    trades: Any
    round_trips: Any
    statistics: dict[str, Any]
    run: dict[str, Any]
    report_html: str
    weights: Any = None  # this table and the next are empty without a plan
    payments: Any = None

    def __repr__(self) -> str:
        return f"<BacktestResult: {len(self.trades)} trades, {len(self.round_trips)} round trips>"


def backtest(strategy: Optional[PathLike] = None, bars: Any = None, *, signals: Any = None, plan: Any = None,
             config: Optional[PathLike] = None, parameters: Optional[Mapping[str, object]] = None,
             lookback: Optional[int] = None, timeframe: str = "1m", out: Optional[PathLike] = None,
             options: Optional[Mapping[str, object]] = None, tally: Optional[PathLike] = None) -> BacktestResult:
    """Runs one backtest.

    strategy    a strategy file, a bundled example's name, or a Python file with `decide`
    bars        a DataFrame, a Series of closes or a file, or a dict of them by product, or a frame of yfinance with several
                tickers. Parquet, Feather and Excel files are read with pandas
    signals     instead of a strategy: directions or booleans that each act after their bar, as a Series with the bars' index or
                with a column for each product. Or a signal file or its DataFrame, whose column of times has those at which the
                signals are known, unless it is named like the bars' times and not ts_utc. options={"signal_stamp": "open"} or
                "end" overrides either
    plan        a plan file, its contents as a dict, or weights by product as a dict or a Series. `bars` may then have a column of
                closes for each product. Pass payments as options={"deposit": "500/month", "rebalance": "year"}
    config      a backtest configuration file, instead of the four above
    parameters  values of the strategy's parameters
    lookback    for a Python file, the time steps in its window. Its roles are the products' names, or "main" for one product
    timeframe   for a Python file, the length of a time step. Longer bars override it
    out         a folder that keeps the output files
    options     further options of the command, such as {"from": "2020-01-01"}
    tally       the program. The default is $TALLY, then `tally` on the PATH, then the build of this checkout
    """
    with tempfile.TemporaryDirectory(prefix="tallystick-") as temporary:
        work = Path(temporary)
        output = Path(out) if out is not None else work / "out"
        request = _Request(strategy, bars, signals, config, parameters or {}, lookback, timeframe, options or {}, plan)
        command = [_find_tally(tally), "backtest", "--json", "--out", str(output), *request.arguments(work, [sys.executable])]
        finished = subprocess.run(command, capture_output=True, text=True, errors="replace")
        if finished.returncode != 0:
            error = request.explained(request.in_callers_terms(finished.stderr, work).strip())
            raise BacktestError(error or f"tally ended with code {finished.returncode}")
        result = _read_result(output)
        request.print_messages(finished.stderr, result.run.get("notices", result.run.get("warnings", [])) + request.notes, work)
        for key in result.run.keys() & {"notices", "warnings"}:
            result.run[key] = [request.in_callers_terms(text, work) for text in result.run[key]]
        return result


@dataclass(frozen=True)
class _Request:
    """The inputs that backtest() and sweep() share."""

    strategy: Optional[PathLike]
    bars: Any
    signals: Any
    config: Optional[PathLike]
    parameters: Mapping[str, object]
    lookback: Optional[int]
    timeframe: str
    options: Mapping[str, object]
    plan: Any = None
    notes: list[str] = field(default_factory=list)  # assumptions made by arguments(), to show to the user
    temporary: dict[str, tuple[str, Any]] = field(default_factory=dict)  # each written file's argument and row labels

    def python_file(self) -> Optional[Path]:
        if self.strategy is not None and not isinstance(self.strategy, (str, os.PathLike)):
            raise TypeError(f"the first argument is a strategy's file or name, not a {type(self.strategy).__name__}. "
                            "Pass prices as bars=")
        return Path(self.strategy).resolve() if self.strategy is not None and Path(self.strategy).suffix == ".py" else None

    def arguments(self, work: Path, interpreter: list[str], swept: Optional[Mapping[str, object]] = None) -> list[str]:
        """Writes the tables and the strategy file to `work`. `swept` has one value of each parameter of a sweep."""
        source = self.python_file()
        given = self.bars if self.plan is None else frames.closes_by_column(_loaded(self.bars))
        bars = {product: _loaded(table) for product, table in frames.by_product(given, self.plan is not None).items()}
        options = {name.replace("_", "-"): value for name, value in self.options.items()}
        if any(map(frames.has_daily_rows, bars.values())):  # with daily bars, a datetime at midnight means that date
            options.update({name: value.date() for name, value in options.items()
                            if isinstance(value, datetime) and value.time() == time()})
        inputs: dict[str, object] = {
            "strategy": self.strategy,
            "config": self.config,
            "bars": [f"{product}=" + self.file_of(table, work / f"bars-{number}.csv",
                                                  "`bars`" if list(bars) == ["main"] else f"`bars[{product!r}]`")
                     for number, (product, table) in enumerate(bars.items())],
            "param": [f"{name}={_text(value)}" for name, value in self.parameters.items()]}
        if self.plan is not None:
            inputs["plan"] = self.plan_file(work)
            if isinstance(given, (str, os.PathLike)):  # the command finds the products in the file or directory
                inputs["bars"] = given
        if self.signals is not None:
            inputs["signals"] = self.file_of(self.signal_table(bars, options), work / "signals.csv", "`signals`")
        if source:
            file = os.path.relpath(source, work.resolve())  # relative, because a sweep worker uses a different root directory
            lookback = options.pop("lookback", LOOKBACK_DEFAULT if self.lookback is None else self.lookback)
            (work / "strategy.yaml").write_text(json.dumps({
                "strategy": "python",
                "universe": list(map(frames.role_of, bars)) if len(bars) > 1 else ["main"],
                "timeframes": {"anchor": self.timeframe},
                "parameters": {name: {"default": _text(value), "min": -PARAMETER_MAX, "max": PARAMETER_MAX}
                               for name, value in {**(swept or {}), **self.parameters}.items()},
                "program": {"run": [*interpreter, "-m", "tallystick", file], "files": [file], "lookback": _text(lookback)}}))
            inputs["strategy"] = work.resolve() / "strategy.yaml"
            self.temporary["strategy.yaml"] = source.name, ()
        return _arguments_of(inputs) + _arguments_of(options)

    def plan_file(self, work: Path) -> PathLike:
        if isinstance(self.plan, (str, os.PathLike)):
            return self.plan
        if not isinstance(self.plan, Mapping) and not frames.is_series(self.plan):
            raise TypeError(f"a plan is a file, a dict or a Series of weights, not a {type(self.plan).__name__}")
        plan = dict(self.plan) if "parts" in self.plan else {
            "parts": [{"product": frames.role_of(str(name)), "weight": _text(weight)} for name, weight in self.plan.items()]}
        (work / "plan.yaml").write_text(json.dumps(plan, default=_text))
        self.temporary["plan.yaml"] = "`plan`", ()
        return work / "plan.yaml"

    def signal_table(self, bars: Mapping[str, Any], options: dict[str, object]) -> Any:
        """Returns the signals as one table. Sets the signal-stamp option, unless the table's times are event times."""
        series, stamp = frames.signals_by_product(self.signals, bars), options.get("signal-stamp")
        if stamp == "end" or not (series or hasattr(self.signals, "columns")):
            return frames.signal_table(series) if series else _loaded(self.signals)
        from .signal_times import BarTimes, SignalTimes, with_unnamed_index  # it needs pandas
        bar_times = BarTimes(() if options.get("file-zone") else bars.values())
        if series:
            parts = [SignalTimes(values, bar_times) for values in series.values()]
        else:
            signals = with_unnamed_index(self.signals)
            table = SignalTimes(frames.on_same_index(next(iter(bars.values()), None), signals), bar_times)
            if not stamp and table.are_events():
                return signals
            if not stamp:
                self.notes.append("The signals have their bars' timestamps, so each acts after its bar. If they are known at "
                                  "those times, pass options={'signal_stamp': 'end'}.")
            parts = [table]
        for part in parts:
            if not stamp and (ambiguity := part.ambiguity()):
                raise BacktestError(ambiguity)
        options["signal-stamp"] = stamp or "open"
        labelled = [part.labelled() for part in parts]
        return frames.signal_table(dict(zip(series, labelled))) if series else labelled[0]

    def explained(self, error: str) -> str:
        """Improves the error for a missing 'direction' column. The command does not know that columns may also name products."""
        if "column 'direction' is missing" not in error or not hasattr(self.signals, "columns"):
            return error
        products = frames.by_product(self.bars)
        unknown = ", ".join(repr(name) for name in self.signals.columns if name not in products)
        return (f"the signals have columns that match no product: {unknown}. "
                f"Name each after its product ({', '.join(products)}), or pass a column 'direction'")

    def file_of(self, table: Any, file: Path, argument: str) -> str:
        if hasattr(table, "to_csv"):
            self.temporary[file.name] = argument, table.index
        return _as_file(table, file)

    def in_callers_terms(self, text: str, work: Path) -> str:
        """Replaces each temporary file by its argument, and each line number by the label of its row."""
        def replacement(found: "re.Match[str]") -> str:
            if found[1] not in self.temporary:
                return found[0]
            argument, labels = self.temporary[found[1]]
            row = int(found[2] or 0) - 2
            return f"{argument} row {str(labels[row]).removesuffix(' 00:00:00')}" if 0 <= row < len(labels) else argument
        text = re.sub(rf"[^\s'\"=]*{re.escape(work.name)}/", "", text)
        return re.sub(r"(?<![\w/.-])([\w-]+\.(?:csv|yaml))(?:(?: line |:)(\d+)(?::\d+)?)?", replacement, text)

    def print_messages(self, printed: str, notices: Iterable[str], work: Path) -> None:
        """Prints what the command wrote to standard error, and then the notices that were not among it."""
        lines = printed.splitlines() + [notice for notice in notices if notice.removeprefix("warning: ") not in printed]
        seen = set()
        for line in lines:
            note = re.sub(r"^tally: \S+\.csv: ", "", line)  # print a note once, even if it applies to several tables
            if note not in seen:
                print(self.in_callers_terms(line, work), file=sys.stderr)
            if line.startswith(("tally: ", "warning: ")):  # a strategy's own output may repeat
                seen.add(note)


def _pandas() -> Any:
    try:
        import pandas  # type: ignore[import]
    except ImportError:
        return None
    return pandas


def _find_tally(given: Optional[PathLike]) -> str:
    checkout = Path(__file__).resolve().parents[2] / "build" / "release" / "tally"
    named = os.environ.get("TALLY", "") if given is None else os.fspath(given)
    found = shutil.which(named) if named else shutil.which("tally") or shutil.which(str(checkout))
    if not found:
        raise BacktestError(f"cannot find the program {named or 'tally'}. Run ./run, and set TALLY to build/release/tally")
    return found


def _text(value: Any) -> str:
    """A number, a boolean or a time of Python, numpy or pandas, as the command line takes it."""
    if hasattr(value, "dtype") and value.dtype.kind in "Mb":
        value = (value.astype("datetime64[us]") if value.dtype.kind == "M" else value).item()
    if isinstance(value, datetime):
        return (value.astimezone(timezone.utc) if value.tzinfo else value).replace(tzinfo=None).isoformat() + "Z"
    if isinstance(value, float):
        return f"{value:.9f}".rstrip("0").rstrip(".")
    return os.fsdecode(value) if isinstance(value, os.PathLike) else str(int(value) if isinstance(value, bool) else value)


def _arguments_of(options: Mapping[str, object]) -> list[str]:
    arguments = []
    for name, value in options.items():
        if name in ("sweep", "walk-forward", "walk_forward"):
            raise ValueError(f"{name} is not an option here. Pass ranges to sweep(), or run `tally backtest --walk-forward`")
        flag = "--" + name.replace("_", "-")
        for item in value if isinstance(value, list) else [value]:
            if item is not False and item is not None:
                arguments.append(flag if item is True else f"{flag}={_text(item)}")
    return arguments


def _loaded(table: Any) -> Any:
    """The DataFrame of a file that only pandas reads. Anything else is returned as it is."""
    reader = READERS.get(Path(table).suffix.lower()) if isinstance(table, (str, os.PathLike)) else None
    if reader and not _pandas():
        raise BacktestError(f"reading {table} needs pandas. Install it, or save the file as CSV")
    return frames.single_product(getattr(_pandas(), reader)(table)) if reader else table


def _as_file(table: Any, file: Path) -> str:
    if isinstance(table, (str, os.PathLike)):
        return os.fspath(table)
    if not hasattr(table, "to_csv"):
        raise TypeError(f"expected a DataFrame or a file name, not {type(table).__name__}")
    if table.columns.has_duplicates:
        raise ValueError("the DataFrame has several products. Pass one DataFrame for each")
    # An index of row numbers is dropped, and any other index holds the times.
    timed = not frames.has_row_numbers(table)
    table.to_csv(file, index=timed, index_label=(table.index.name or "time") if table.index.nlevels == 1 else None)
    return str(file)


def _read_table(file: Path) -> Any:
    pandas = _pandas()
    if not pandas:
        if not file.exists():
            return []
        with file.open(newline="") as rows:
            return list(csv.DictReader(rows))
    if not file.exists():
        return pandas.DataFrame()
    table = pandas.read_csv(file, dtype={"strategy": str, "symbol": str}, keep_default_na=False, na_values=[""])
    for column in table.columns:
        if column.endswith("ts_utc"):  # parsed by numpy, because only some of the times have a fraction
            table[column] = pandas.to_datetime(table[column].str.rstrip("Z").to_numpy().astype("datetime64[ns]"), utc=True)
    return table.set_index("ts_utc") if file.name in ("equity.csv", "weights.csv") else table


def _read_result(output: Path) -> BacktestResult:
    def text(name: str, otherwise: str) -> str:
        return (output / name).read_text(encoding="utf-8") if (output / name).exists() else otherwise

    return BacktestResult(_read_table(output / "equity.csv"), _read_table(output / "trades.csv"),
                          _read_table(output / "round_trips.csv"), json.loads(text("statistics.json", "{}")),
                          json.loads(text("run.json", "{}")), text("report.html", ""), _read_table(output / "weights.csv"),
                          _read_table(output / "payments.csv"))
