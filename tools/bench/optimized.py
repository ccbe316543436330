#!/usr/bin/env python3
"""The check that keeps unoptimized programs out of the benchmarks: optimized.py TALLY"""
import subprocess
import sys
from pathlib import Path


def require_optimized(*programs: Path) -> None:
    for program in programs:
        if not program.is_file():
            sys.exit(f"{program} does not exist. Build it with ./run.")
        if "unoptimized" in subprocess.check_output([program.resolve(), "--version"], text=True):
            sys.exit(f"{program} is unoptimized, so its times mean nothing. Let ./run finish, and use build/release.")


if __name__ == "__main__":
    require_optimized(Path(sys.argv[1]))
