#!/usr/bin/env python3
"""Compares the backtest speed of Tallystick with other backtesters (peers), on the same bars, rules and fees.

    tools/bench/peers/compare.py [--programs build/release] [--peers DIRECTORY] [--mix20 | --python]

Times are CPU time. Startup, loading the bars and JIT compilation are excluded, and shown in a separate column. A peer that is
not installed is skipped, and its installation command is printed. The exit code is 1 if the results differ.
"""
import argparse
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Dict, List, NamedTuple, Optional

HERE = Path(__file__).resolve().parent
PACKAGES = {
    "vectorbt": ["vectorbt=0.28"],
    "zipline": ["zipline=1.4", "alembic<1.7", "mako<1.2", "iso3166<2", "importlib_resources"],  # pinned for its old Python
}


class Line(NamedTuple):
    """One row of the printed table."""
    program: str
    evaluations: float  # per second
    before: Optional[float]  # CPU seconds of startup and warm-up
    totals: str
    keeps: str  # the output data that the program records


def totals_text(fills: int, gross: float, fee: float) -> str:
    return f"{fills} {gross:.4f} {fee:.6f}"


def tally_rows(programs: Path, mix: bool) -> List[Line]:
    """Runs Tallystick's benchmarks, and returns their rows."""
    if mix:
        return (lines_of([str(programs / "bench_mix20"), "mix20"], {"processor time": "every event, encoded"}) +
                lines_of([str(programs / "bench_mix20"), "figures"], {"processor time": "figures, trades and lots"}))
    return lines_of([str(programs / "bench_backtest"), "tools/bench/backtest.yaml", "5"], {
        "bare loop": "nothing: sums alone", "whole pipeline, every byte written": "every event, encoded",
        "whole pipeline, rows written": "every event, as rows of values",
        "whole pipeline, nothing kept": "figures, trades and lots"})


def lines_of(command: List[str], wanted: Dict[str, str]) -> List[Line]:
    """Runs a benchmark and parses its output. `wanted` maps each measurement to a description of the data it records."""
    output = subprocess.run(command, cwd=HERE.parents[2], check=True, stdout=subprocess.PIPE, universal_newlines=True).stdout
    parsed = re.search(r"(\d+) fills, gross ([-\d.]+), fee ([\d.]+)", output)
    assert parsed, output
    totals = totals_text(int(parsed[1]), float(parsed[2]), float(parsed[3]))
    lines = []
    for name, keeps in wanted.items():
        speed = re.search(rf"^  {re.escape(name)} +([\d.]+) M ", output, re.MULTILINE)
        if speed:
            lines.append(Line(f"tally: {name}", float(speed[1]) * 1e6, None, totals, keeps))
    return lines


def peer(name: str, place: Path, arguments: List[str], script: str = "") -> List[Line]:
    """Runs a peer, and returns its row. The list is empty if the peer is not installed."""
    python = place / name / "bin" / "python"
    if not python.exists():
        packages = " ".join(f"'{package}'" for package in PACKAGES[name])
        print(f"{name} is not there: micromamba create -y -p {place / name} -c conda-forge {packages}", file=sys.stderr)
        return []
    output = subprocess.run([str(python), "-W", "ignore", str(HERE / f"with_{script or name}.py"), *arguments], check=True,
                            stdout=subprocess.PIPE, universal_newlines=True).stdout
    parsed = json.loads(output.splitlines()[-1])
    return [Line(f"{parsed['peer']} {parsed['version']}", parsed["evaluations"] / parsed["seconds"], parsed["before"],
                 totals_text(parsed["fills"], parsed["gross"], parsed["fee"]), parsed["keeps"])]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", type=Path, default=HERE.parents[2] / "build" / "release")
    parser.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    parser.add_argument("--mix20", action="store_true", help="ten products and twenty strategies instead of one")
    parser.add_argument("--python", action="store_true", help="only a Python strategy in Tallystick, and zipline")
    options = parser.parse_args()
    if subprocess.call([HERE.parent / "optimized.py", options.programs / "tally"]) != 0:
        return 1
    if options.python:
        lines = peer("zipline", options.peers, [str(options.programs / "tally")], "python")
    else:
        lines = tally_rows(options.programs, options.mix20)
        lines += peer("vectorbt", options.peers, ["mix20" if options.mix20 else "sma"])
        lines += tally_rows(options.programs, options.mix20)  # repeated, to reveal a change in machine load
    if not options.mix20:
        lines += peer("zipline", options.peers, [])
    print(f"{'':42} {'M a second':>10}  {'before, s':>9}  {'fills, gross, fee':32}  writes")
    for line in lines:
        before = "-" if line.before is None else f"{line.before:.1f}"
        print(f"{line.program:42} {line.evaluations / 1e6:10.3f}  {before:>9}  {line.totals:32}  {line.keeps}")
    return 0 if len({line.totals for line in lines}) == 1 else 1


if __name__ == "__main__":
    sys.exit(main())
