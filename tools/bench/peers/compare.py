#!/usr/bin/env python3
"""Backtests of established programs beside ours, in the same minutes: the same bars, rules and fees, and the same answer.

    tools/bench/peers/compare.py [--programs build/release] [--peers DIRECTORY] [--mix20 | --python]

Times are processor time, without what a program takes to start, to get the bars and to compile, which stands by itself. Peers
are optional: what is missing is left out, and is said how to get. The exit code is 1 where an answer differs.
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
    "zipline": ["zipline=1.4", "alembic<1.7", "mako<1.2", "iso3166<2", "importlib_resources"],   # what runs on its Python
}


class Line(NamedTuple):
    """Of the table."""
    who: str
    evaluations: float         # a second
    before: Optional[float]    # seconds of processor time until it runs at that speed
    answer: str
    keeps: str


def answer_of(fills: int, gross: float, fee: float) -> str:
    return f"{fills} {gross:.4f} {fee:.6f}"


def ours(programs: Path, mix: bool) -> List[Line]:
    """What our benchmarks say."""
    if mix:
        return (lines_of([str(programs / "bench_mix20"), "mix20"], {"processor time": "every event, encoded"}) +
                lines_of([str(programs / "bench_mix20"), "figures"], {"processor time": "figures, trades and lots"}))
    return lines_of([str(programs / "bench_backtest"), "tools/bench/backtest.yaml", "5"], {
        "bare loop": "nothing: sums alone", "whole pipeline, every byte written": "every event, encoded",
        "whole pipeline, rows written": "every event, as rows of values",
        "whole pipeline, nothing kept": "figures, trades and lots"})


def lines_of(command: List[str], which: Dict[str, str]) -> List[Line]:
    """Some lines of what a program says: which of them, and what they write."""
    said = subprocess.run(command, cwd=HERE.parents[2], check=True, stdout=subprocess.PIPE, universal_newlines=True).stdout
    told = re.search(r"(\d+) fills, gross ([-\d.]+), fee ([\d.]+)", said)
    assert told, said
    answer = answer_of(int(told[1]), float(told[2]), float(told[3]))
    lines = []
    for name, keeps in which.items():
        speed = re.search(rf"^  {re.escape(name)} +([\d.]+) M ", said, re.MULTILINE)
        if speed:
            lines.append(Line(f"tally: {name}", float(speed[1]) * 1e6, None, answer, keeps))
    return lines


def peer(name: str, place: Path, arguments: List[str], script: str = "") -> List[Line]:
    """Nothing where it is not installed."""
    python = place / name / "bin" / "python"
    if not python.exists():
        packages = " ".join(f"'{package}'" for package in PACKAGES[name])
        print(f"{name} is not there: micromamba create -y -p {place / name} -c conda-forge {packages}", file=sys.stderr)
        return []
    said = subprocess.run([str(python), "-W", "ignore", str(HERE / f"with_{script or name}.py"), *arguments], check=True,
                          stdout=subprocess.PIPE, universal_newlines=True).stdout
    told = json.loads(said.splitlines()[-1])
    return [Line(f"{told['peer']} {told['version']}", told["evaluations"] / told["seconds"], told["before"],
                 answer_of(told["fills"], told["gross"], told["fee"]), told["keeps"])]


def main() -> int:
    asked = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    asked.add_argument("--programs", type=Path, default=HERE.parents[2] / "build" / "release")
    asked.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    asked.add_argument("--mix20", action="store_true", help="ten products and twenty strategies instead of one")
    asked.add_argument("--python", action="store_true", help="only a Python strategy in Tallystick, and zipline")
    options = asked.parse_args()
    if subprocess.call([HERE.parent / "optimized.py", options.programs / "tally"]) != 0:
        return 1
    if options.python:
        lines = peer("zipline", options.peers, [str(options.programs / "tally")], "python")
    else:
        lines = ours(options.programs, options.mix20)
        lines += peer("vectorbt", options.peers, ["mix20" if options.mix20 else "sma"])
        lines += ours(options.programs, options.mix20)   # again: what the machine did meanwhile
    if not options.mix20:
        lines += peer("zipline", options.peers, [])
    print(f"{'':42} {'M a second':>10}  {'before, s':>9}  {'fills, gross, fee':32}  writes")
    for line in lines:
        before = "-" if line.before is None else f"{line.before:.1f}"
        print(f"{line.who:42} {line.evaluations / 1e6:10.3f}  {before:>9}  {line.answer:32}  {line.keeps}")
    return 0 if len({line.answer for line in lines}) == 1 else 1


if __name__ == "__main__":
    sys.exit(main())
