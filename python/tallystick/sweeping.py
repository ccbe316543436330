"""Parameter sweeps, on this machine or on the workers of an executor. `tally backtest` computes every figure."""

import io
import itertools
import json
import math
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import time
import warnings
from concurrent.futures import Executor, Future
from decimal import Decimal, InvalidOperation
from functools import partial
from pathlib import Path
from typing import Any, Callable, Iterable, Mapping, NoReturn, Optional, Union

from .backtesting import BacktestError, PathLike, _Request, _find_tally, _pandas, _text

Range = Union[range, tuple[float, float, float], Iterable[float]]
Constraint = Union[str, Callable[[Any], object]]
Outcome = Union["subprocess.CompletedProcess[bytes]", BaseException]

BATCHES_DEFAULT = 32
COMBINATIONS_MAX = 20_000
EXIT_INCOMPLETE = 8
PROGRESS_INTERVAL_S = 10
QUERY_OPERATORS = str.maketrans({"&": " and ", "|": " or ", "~": " not "})  # as in DataFrame.query()

# A worker runs this with subprocess.run, so it needs neither this package nor a shared disk. The archive on standard input has
# each file under its absolute path. The arguments are the caller's directory, the caller's tally, and the command.
WORKER_SCRIPT = """set -e
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
tally=$2
[ -x "$tally" ] || tally=${TALLY:-tally}
tar -xzf - -C "$root"
mkdir -p "$root$1"
cd "$root$1"
shift 2
"$tally" "$@"
"""
# A worker on another machine may lack the caller's interpreter.
INTERPRETER_SCRIPT = 'if [ -x "$0" ]; then exec "$0" "$@"; else exec python3 "$@"; fi'


def sweep(strategy: Optional[PathLike] = None, bars: Any = None, ranges: Optional[Mapping[str, Range]] = None, *,
          config: Optional[PathLike] = None, parameters: Optional[Mapping[str, object]] = None, lookback: Optional[int] = None,
          options: Optional[Mapping[str, object]] = None, executor: Optional[Executor] = None, batches: int = BATCHES_DEFAULT,
          files: Iterable[PathLike] = (), tally: Optional[PathLike] = None, constraint: Optional[Constraint] = None,
          timeframe: str = "1m", out: Optional[PathLike] = None) -> Any:
    """Runs a backtest for each combination of parameter values, and returns the rows of sweep.csv with a column `error`.

    ranges      for each parameter, a `range`, a list or an array, or the tuple (low, high, step), which includes both ends
    constraint  selects the combinations: an expression such as "fast < slow & slow > 10", or `lambda p: p.fast < p.slow`
    executor    runs the batches, for example `client.get_executor()` of Dask. The default is all cores of this machine
    batches     into how many parts the runs are divided for the executor
    files       further files or folders that the workers need: those that a configuration or a strategy program names

    The other arguments are those of backtest(), except for `signals`, which have no parameters to vary.
    The result is a DataFrame if pandas is installed, or else a list of dicts.
    """
    axes = {name: _values(name, values) for name, values in (ranges or {}).items()}
    if not axes or batches < 1:
        raise ValueError('pass at least one batch and one range, such as ranges={"fast": range(10, 60, 10)}')
    combinations = math.prod(map(len, axes.values()))
    if combinations > COMBINATIONS_MAX:
        raise BacktestError(f"the sweep has more than {COMBINATIONS_MAX} combinations. Use narrower ranges or larger steps")
    request = _Request(strategy, bars, None, config, parameters or {}, lookback, timeframe, options or {})
    source, program = request.python_file(), os.path.abspath(_find_tally(tally))
    with tempfile.TemporaryDirectory(prefix="tallystick-") as temporary:
        work, inputs = Path(temporary), _Inputs([*files, source] if source else files)
        interpreter = [sys.executable] if executor is None else ["sh", "-c", INTERPRETER_SCRIPT, sys.executable]
        arguments = request.arguments(work, interpreter, {name: f"{values[0]:f}" for name, values in axes.items()})
        command = ["backtest", "--json", *map(inputs.portable, arguments)]
        configured = partial(_configured, [program, *command], axes, request, work)
        omitted = [] if constraint is None else _violations(constraint, axes, parameters or {}, configured)
        if len(omitted) == combinations:
            raise ValueError("no combination satisfies the constraint. Change it or the ranges")
        command += [f"--sweep={name}={_axis_text(values)}" for name, values in axes.items()]
        if omitted:
            command.append("--omit=" + ",".join(map(str, omitted)))
        if executor is None:
            outcomes: list[Outcome] = [_run_locally([program, *command])]
        else:
            outcomes = _distribute(executor, program, command, inputs.archive(), min(batches, combinations - len(omitted)))
        return _table(_merge([program, *command, f"--out={out or work / 'out'}"], outcomes, request, work))


def _values(name: str, given: Range) -> list[Decimal]:
    """The distinct values in ascending order, which is the order of the command's runs."""
    try:
        values = [Decimal(_text(value)) for value in itertools.islice(given, COMBINATIONS_MAX + 1)]
    except (TypeError, InvalidOperation):
        values = []
    if isinstance(given, str) or not all(value.is_finite() for value in values):
        values = []
    if isinstance(given, tuple):
        low, high, step = values if len(values) == 3 else [Decimal()] * 3
        count = int((high - low) / step) + 1 if step > 0 and high >= low else 0
        if count == 1 and high > low:
            warnings.warn(f"{name}={given} means low, high and step, which gives only {low}. For three values, pass a list")
        values = [low + step * index for index in range(min(count, COMBINATIONS_MAX + 1))]
    if not values:
        raise ValueError(f"the range of {name} must be a range, list or array of numbers that is not empty, "
                         "or the tuple (low, high, step)")
    return sorted(set(values))


def _axis_text(values: list[Decimal]) -> str:
    steps = {later - earlier for earlier, later in zip(values, values[1:])} or {Decimal(1)}
    return f"{values[0]:f}:{values[-1]:f}:{min(steps):f}" if len(steps) == 1 else ",".join(f"{value:f}" for value in values)


class _Combination(dict[str, object]):
    """Parameter values that can also be read as attributes."""

    def __getattr__(self, name: str) -> object:
        return self[name]


class _WholeNumber(int):
    """A parameter's value without bitwise operators, which Python would apply before the comparisons around them."""

    def _refuse(self, other: object) -> NoReturn:
        raise ValueError("the constraint applies &, | or ^ to a parameter. Write `and`, `or` or ** instead")

    __and__ = __rand__ = __or__ = __ror__ = __xor__ = __rxor__ = _refuse


def _number(value: object) -> float:
    number = float(_text(value))
    return _WholeNumber(number) if number.is_integer() else number


def _configured(command: list[str], axes: Mapping[str, list[Decimal]], request: _Request, work: Path) -> dict[str, object]:
    """Queries the configured parameter values, omitting those on which two strategies disagree.

    The query is batch 2 of a sweep with a single run. That batch is empty, so no backtest runs.
    """
    single = [f"--sweep={name}={_axis_text(values[:1])}" for name, values in axes.items()]
    batch = subprocess.run([*command, *single, "--batch=2/2"], capture_output=True)
    if batch.returncode != 0:
        raise BacktestError(request.in_callers_terms(_failure(batch), work))
    pairs = [(one["name"], one["value"]) for one in json.loads(batch.stdout)["parameters"]]
    return {name: value for name, value in pairs if all(other == value for key, other in pairs if key == name)}


def _violations(constraint: Constraint, axes: Mapping[str, list[Decimal]], fixed: Mapping[str, object],
                configured: Optional[Callable[[], dict[str, object]]]) -> list[int]:
    """The numbers, from 1, of the combinations for which the constraint is false. `configured` is called only if needed."""
    holds: Any = constraint
    if isinstance(constraint, str):
        holds = partial(eval, compile(constraint.translate(QUERY_OPERATORS).strip(), "constraint", "eval"), {})
    known = {name: _number(value) for name, value in fixed.items()}
    numbers = (map(_number, values) for values in axes.values())
    try:
        return [number for number, values in enumerate(itertools.product(*numbers), 1)
                if not holds(_Combination({**known, **dict(zip(axes, values))}))]
    except (NameError, KeyError) as error:
        if configured:
            return _violations(constraint, axes, {**configured(), **fixed}, None)
        names = ", ".join(dict.fromkeys([*axes, *fixed]))
        raise ValueError(f"the constraint uses an unknown parameter ({error}). Use {names}") from None


class _Inputs:
    """The files that a command reads."""

    def __init__(self, files: Iterable[PathLike]) -> None:
        self.paths = {os.path.abspath(file) for file in files}

    def portable(self, argument: str) -> str:
        """Notes the file of --OPTION=FILE or --OPTION=PRODUCT=FILE, and makes its path relative."""
        option, _, value = argument.partition("=")
        path = value
        while path and not os.path.exists(path):  # a ticker may have an equals sign
            path = path.partition("=")[2]
        if option not in ("--strategy", "--config", "--bars", "--facts") or not os.path.exists(path):
            return argument
        self.paths.add(os.path.abspath(path))
        return argument.removesuffix(path) + os.path.relpath(path)

    def archive(self) -> bytes:
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz", compresslevel=1, dereference=True) as archive:
            for path in sorted(self.paths):
                archive.add(path)
        return packed.getvalue()


class _Progress:
    """Prints at most one line per interval, so a short sweep prints nothing."""

    def __init__(self) -> None:
        self.printed = time.monotonic()

    def show(self, text: str) -> None:
        if time.monotonic() - self.printed >= PROGRESS_INTERVAL_S:
            self.printed = time.monotonic()
            print(f"sweep: {text}", file=sys.stderr, flush=True)


def _run_locally(command: list[str]) -> Outcome:
    progress, messages = _Progress(), []
    with tempfile.TemporaryFile() as result:
        with subprocess.Popen([*command, "--batch=1/1", "--progress"], stdout=result, stderr=subprocess.PIPE) as process:
            try:
                for line in process.stderr or ():
                    if done := re.fullmatch(rb" *\d+ %  (\d+ of \d+ runs)\n", line):
                        progress.show(done[1].decode())
                    else:
                        messages.append(line)
            except BaseException:  # such as an interrupted notebook cell
                process.kill()
                raise
        result.seek(0)
        return subprocess.CompletedProcess(command, process.returncode, result.read(), b"".join(messages))


def _distribute(executor: Executor, program: str, command: list[str], archive: bytes, count: int) -> list[Outcome]:
    shell = ["sh", "-c", WORKER_SCRIPT, "sweep", os.getcwd(), program, *command]
    if not any(argument.startswith("--jobs=") for argument in command):
        shell.append("--jobs=1")
    futures: list[Future[Any]] = [
        executor.submit(partial(subprocess.run, [*shell, f"--batch={number + 1}/{count}"], input=archive, capture_output=True))
        for number in range(count)]
    progress, outcomes = _Progress(), []
    try:
        for future in futures:
            outcomes.append(future.exception() or future.result())
            progress.show(f"{len(outcomes)} of {count} batches")
        return outcomes
    finally:
        for future in futures:
            future.cancel()


def _failure(outcome: Outcome) -> str:
    if isinstance(outcome, BaseException):
        return f"{type(outcome).__name__}: {outcome}"
    return outcome.stderr.decode(errors="replace").strip() or f"tally ended with code {outcome.returncode}"


def _merge(command: list[str], outcomes: list[Outcome], request: _Request, work: Path) -> list[dict[str, str]]:
    results = [one.stdout for one in outcomes if not isinstance(one, BaseException) and one.returncode == 0]
    if not results:
        raise BacktestError(request.in_callers_terms(_failure(outcomes[0]), work))
    (work / "batches").write_bytes(b"".join(results))
    merged = subprocess.run([*command, f"--merge={work / 'batches'}"], capture_output=True)
    if merged.returncode not in (0, EXIT_INCOMPLETE):
        raise BacktestError(request.in_callers_terms(_failure(merged), work))
    request.print_messages(merged.stderr.decode(errors="replace"), (), work)
    errors = {run["run"] - 1: run["error"] for result in results for run in json.loads(result)["runs"]}
    rows = [{**row, "error": errors[index] if index in errors else _failure(outcomes[index % len(outcomes)])}
            for index, row in enumerate(json.loads(merged.stdout)["rows"])]
    if failed := [row for row in rows if row["error"]]:
        warnings.warn(f"{len(failed)} of {len(rows)} runs failed. Run {failed[0]['run']}: {failed[0]['error']}", stacklevel=3)
    return rows


def _table(rows: list[dict[str, str]]) -> Any:
    pandas = _pandas()
    if not pandas:
        return rows

    def number(text: str) -> float:
        return int(text) if text.isdigit() else float(text or "nan")
    return pandas.DataFrame([{key: text if key == "error" else number(text) for key, text in row.items()} for row in rows])
