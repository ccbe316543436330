"""Backtests from a script or a notebook. They run `tally backtest`, so the results are those of the command line."""

import csv
import json
import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Mapping, Optional, Union

PathLike = Union[str, "os.PathLike[str]"]

READERS = {".parquet": "read_parquet", ".pq": "read_parquet", ".feather": "read_feather", ".xlsx": "read_excel"}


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

    def __repr__(self) -> str:
        return f"<BacktestResult: {len(self.trades)} trades, {len(self.round_trips)} round trips>"


def backtest(strategy: Optional[PathLike] = None, bars: Any = None, *, signals: Any = None,
             config: Optional[PathLike] = None, parameters: Optional[Mapping[str, object]] = None,
             lookback: Optional[int] = None, timeframe: str = "1m", out: Optional[PathLike] = None,
             options: Optional[Mapping[str, object]] = None, tally: Optional[PathLike] = None) -> BacktestResult:
    """Runs one backtest.

    strategy    a strategy file, a bundled example's name, or a Python file with `decide`
    bars        a DataFrame or a file, or a dict of them by product. Parquet, Feather and Excel files are read with pandas
    signals     instead of a strategy: a Series of directions with the bars' index, each of which acts after its bar, or a
                DataFrame or a file, whose times are those at which the signals are known
    config      a backtest configuration file, instead of the three above
    parameters  values of the strategy's parameters
    lookback    for a Python file, the time steps in its window. Its roles are the products' names, or "main" for one product
    timeframe   for a Python file, the length of a time step. Longer bars override it
    out         a folder that keeps the output files
    options     further options of the command, such as {"from": "2020-01-01"}
    tally       the program. The default is $TALLY, then `tally` on the PATH, then the build of this checkout
    """
    if strategy is not None and not isinstance(strategy, (str, os.PathLike)):
        raise TypeError(f"the first argument is a strategy's file or name, not a {type(strategy).__name__}. Pass prices as bars=")
    bars = _by_product(bars)
    if hasattr(signals, "to_frame"):
        if signals.index.dtype.kind in "iu" and signals.index.name is None:
            raise ValueError("the Series of signals has row numbers as its index. Use set_axis() to give it the bars' times")
        signals = signals.astype(object).replace({True: "1", False: "0"}).to_frame("direction")
        options = {"signal-stamp": "open", **{name.replace("_", "-"): value for name, value in (options or {}).items()}}
    with tempfile.TemporaryDirectory(prefix="tallystick-") as temporary:
        work = Path(temporary)
        output = Path(out) if out is not None else work / "out"
        command = [_find_tally(tally), "backtest", "--json", "--out", str(output)]
        for number, (product, table) in enumerate(bars.items()):
            command += ["--bars", f"{product}={_as_file(table, work / f'bars-{number}.csv')}"]
        if signals is not None:
            command += ["--signals", _as_file(signals, work / "signals.csv")]
        if config is not None:
            command += ["--config", os.fspath(config)]
        if strategy is not None and Path(strategy).suffix == ".py":
            strategy = _write_strategy(Path(strategy), list(bars), parameters or {}, lookback, timeframe, work)
        if strategy is not None:
            command += ["--strategy", os.fspath(strategy)]
        for name, value in (parameters or {}).items():
            command += ["--param", f"{name}={_decimal(value)}"]
        finished = subprocess.run(command + _arguments_of(options or {}), capture_output=True, text=True, errors="replace")
        if finished.returncode != 0:
            raise BacktestError(finished.stderr.strip() or f"tally ended with code {finished.returncode}")
        sys.stderr.write(finished.stderr)
        result = _read_result(output)
        for warning in result.run.get("warnings", ()):
            print(f"warning: {warning}", file=sys.stderr)
        return result


def _by_product(bars: Any) -> Mapping[str, Any]:
    return {} if bars is None else bars if isinstance(bars, Mapping) else {"main": bars}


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


def _decimal(value: object) -> str:
    return f"{value:.9f}".rstrip("0").rstrip(".") if isinstance(value, float) else str(value)


def _arguments_of(options: Mapping[str, object]) -> list[str]:
    arguments = []
    for name, value in options.items():
        if name in ("sweep", "walk-forward", "walk_forward"):
            raise ValueError(f"{name} is not an option here. Pass ranges to sweep(), or run `tally backtest --walk-forward`")
        flag = "--" + name.replace("_", "-")
        for item in value if isinstance(value, list) else [value]:
            if item is not False and item is not None:
                arguments.append(flag if item is True else f"{flag}={_decimal(item)}")
    return arguments


def _as_file(table: Any, file: Path) -> str:
    if isinstance(table, (str, os.PathLike)):
        reader = READERS.get(Path(table).suffix.lower())
        if not reader:
            return os.fspath(table)
        if not _pandas():
            raise BacktestError(f"reading {table} needs pandas. Install it, or save the file as CSV")
        table = getattr(_pandas(), reader)(table)
    if not hasattr(table, "to_csv"):
        raise TypeError(f"expected a DataFrame or a file name, not {type(table).__name__}")
    if table.columns.nlevels > 1:  # such as (field, ticker)
        table = table.droplevel(list(range(1, table.columns.nlevels)), axis=1)
    if table.columns.has_duplicates:
        raise ValueError("the DataFrame has several products. Pass one DataFrame for each")
    # An index of row numbers is dropped, and any other index holds the times.
    timed = table.index.dtype.kind not in "iu" or table.index.name is not None
    table.to_csv(file, index=timed, index_label=(table.index.name or "time") if table.index.nlevels == 1 else None)
    return str(file)


def _write_strategy(file: Path, products: list[str], parameters: Mapping[str, object], lookback: Optional[int], timeframe: str,
                    work: Path) -> Path:
    if lookback is None:
        raise ValueError("a Python file needs lookback=N, the number of time steps that decide() sees")
    source = str(file.resolve())
    values = {name: _decimal(value) for name, value in parameters.items()}
    definition = {
        "strategy": "python",
        "universe": products if len(products) > 1 else ["main"],
        "timeframes": {"anchor": timeframe},
        "parameters": {name: {"default": value, "min": value, "max": value} for name, value in values.items()},
        "program": {"run": [sys.executable, "-m", "tallystick", source], "files": [source], "lookback": lookback},
    }
    (work / "strategy.yaml").write_text(json.dumps(definition))
    return work / "strategy.yaml"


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
    return table.set_index("ts_utc") if file.name == "equity.csv" else table


def _read_result(output: Path) -> BacktestResult:
    def text(name: str, otherwise: str) -> str:
        return (output / name).read_text(encoding="utf-8") if (output / name).exists() else otherwise

    return BacktestResult(_read_table(output / "equity.csv"), _read_table(output / "trades.csv"),
                          _read_table(output / "round_trips.csv"), json.loads(text("statistics.json", "{}")),
                          json.loads(text("run.json", "{}")), text("report.html", ""))
