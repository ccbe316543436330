"""A rehearsal (an end-to-end run against a mock broker) that fails one part of the node before each strategy exit.

Each worker hangs and crashes, and each child process freezes. The trades must still match the backtest.
"""

import json
import shutil
import tempfile
from datetime import datetime, timedelta
from pathlib import Path
from unittest import mock

from rehearsal_accounts import init_account, tally
from support import TALLY
from tallystick.rehearsal import supervision
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.clock import SECOND
from tallystick.rehearsal.faults import Fault
from tallystick.rehearsal.plan import Plan
from tallystick.rehearsal.record import BacktestRecord
from tallystick.rehearsal.run import FAULT_FREE_STEPS, rehearse

FAILURES_MAX = 72
FILES = {
    "rules.yaml": "{strategy: rules, universe: [main], timeframes: {anchor: 1h}, "
                  "rules: {main: {long: close > 100, exit: close < 101, stop_loss_ratio: 0.1}}}",
    "python.yaml": "{strategy: python, universe: [main], timeframes: {anchor: 1h}, "
                   "program: {run: [python3, -m, tallystick, level.py], files: [level.py], lookback: 2}}",
    "level.py": "from tallystick import flat, long\ndef decide(bars, parameters, state):\n"
                "    return long(stop=0.1) if bars['main'].close[-1] > 100 else flat()\n",
    "notify.yaml": json.dumps({"destinations": [{"name": "phone", "command": ["sh", "-c", "cat > /dev/null"]}]}),
}


def prepare_parts(directory, exits):
    for name, text in FILES.items():
        (directory / name).write_text(text)
    closes = [100] * 4 + [101, 100] * exits + [101] + [100] * (FAULT_FREE_STEPS - 1)
    (directory / "prices.csv").write_text("ts_utc,open,high,low,close,volume\n" + "".join(
        f"{(datetime(2024, 1, 2) + timedelta(hours=hour)).isoformat()}Z,100.5,101,100,{close},1000000\n"
        for hour, close in enumerate(closes)))
    command = "drill rehearse --bars AAA=prices.csv --bars BBB=prices.csv --from 2024-01-02T04:00:00Z --prepare-only".split()
    tally(directory, *command, "--strategy", "rules.yaml", "--slots", 2, "--out", "market")
    init_account(directory, Plan(directory / "market"), MockAdapter(), "--strategy=rules.yaml=AAA", "--strategy=python.yaml=BBB")
    tally(directory, *command, "--data", "data", "--out", "run")
    plan = Plan(directory / "run")
    plan.services = {"console": True, "notifier": str(directory / "notify.yaml")}
    return BacktestRecord(TALLY.resolve().parent, plan)


def run_parts(share, shares):
    """Divides the possible failures into `shares` sets, and injects set number `share`. Returns (passed, report)."""
    directory = Path(tempfile.mkdtemp(prefix=f"tally-rehearsal-parts-{share}-"))
    backtest = prepare_parts(directory, -(-FAILURES_MAX // shares))
    exits = sorted({signal.time for signal in backtest.signals if not signal.direction})[:-1]
    possible_failures, chosen = supervision.possible_failures, []

    def own_share(stack):
        chosen[:] = chosen or possible_failures(stack)[share::shares]
        return chosen
    faults = [Fault(supervision.fail_a_part, time - SECOND, "") for time in exits]
    with mock.patch.object(supervision, "possible_failures", own_share), \
            mock.patch("tallystick.rehearsal.run.draw_faults", return_value=faults):
        report = rehearse(TALLY.resolve().parent, backtest, MockAdapter(), 1, len(faults))
    untried = set(chosen) - {outage.fault for outage in report.outages}
    if not report.passed or report.differences or untried or not chosen:
        return False, report.text(f"tests/system/python/rehearse.py --parts {shares}") + f"\n  Not injected: {sorted(untried)}"
    shutil.rmtree(directory)
    return True, f"passed: {', '.join(chosen)}"
