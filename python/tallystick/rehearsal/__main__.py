"""Runs the rehearsals (simulated live runs with injected faults) of `tally drill rehearse`, after the C++ command has validated
the options and prepared the directory.
"""

from __future__ import annotations

import argparse
import json
import shlex
import shutil
import signal
import sys
from pathlib import Path

from .adapter import FEATURES, MockAdapter
from .broker import BrokerRules
from .clock import to_iso
from .plan import Plan, RehearsalError
from .record import EXIT_DIFFERS, BacktestRecord
from .run import rehearse

EXIT_FAILED, EXIT_INTERRUPTED = 1, 8


def repeat_command(invocation: list[str], seed: int) -> str:
    replaced = ("--seed", "--seeds", "--out")
    kept = [word for before, word in zip(["", *invocation], invocation)
            if before not in replaced and word.partition("=")[0] not in replaced]
    return shlex.join([*kept, "--seed", str(seed)])


def run_seeds(options: argparse.Namespace) -> int:
    plan = Plan(options.directory)
    backtest = BacktestRecord(options.programs, plan)
    whole_lots = all(product.lot >= 1 for product in plan.products.values())  # a crypto exchange does not round to cents
    rules = BrokerRules(queues_while_closed=options.closed_market == "queue", rounds_to_cents=whole_lots).with_terms_of(plan)
    features = FEATURES if plan.has_quotes else FEATURES - {"quotes"}
    if not options.json:
        print(f"Rehearsing {plan.timeframe} bars from {to_iso(plan.start, 'seconds')} to {to_iso(plan.end, 'seconds')}.",
              flush=True)
    if not backtest.trades:
        print("warning: the backtest does not trade in this period. Choose another with --from and --until.", file=sys.stderr)
    for at, expired in backtest.events("EntryExpired"):
        if not expired["obstacle"] and options.closed_market == "refuse":
            print(f"warning: the entry of {expired['subscription']} at {to_iso(at, 'seconds')} expires before the next open. "
                  "`tally backtest` trades it, but this broker would not.", file=sys.stderr)
    code = 0
    for seed in range(options.seed, options.seed + options.seeds):
        adapter = MockAdapter(rules.with_noise(seed) if plan.of_account else rules, features)
        report = rehearse(options.programs, backtest, adapter, seed, options.faults)
        repeat = repeat_command(options.invocation, seed)
        print(json.dumps(report.json(repeat)) if options.json else report.text(repeat), flush=True)
        if not report.passed:
            code = EXIT_DIFFERS
        elif not options.keep:
            shutil.rmtree(report.directory)
    return code


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--directory", "--programs"):
        parser.add_argument(name, type=Path, required=True)
    for name in ("--seed", "--seeds", "--faults"):
        parser.add_argument(name, type=int, required=True)
    parser.add_argument("--closed-market", required=True)
    parser.add_argument("--invocation", action="append", required=True)
    for name in ("--json", "--keep"):
        parser.add_argument(name, action="store_true")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        code = run_seeds(options)
    except (RehearsalError, OSError) as error:
        print(f"tally: {error}", file=sys.stderr)
        code = EXIT_FAILED
    except KeyboardInterrupt:
        code = EXIT_INTERRUPTED
    if code != EXIT_DIFFERS and not options.keep and (options.directory / "plan.json").exists():
        shutil.rmtree(options.directory)
    return code


if __name__ == "__main__":
    sys.exit(main())
