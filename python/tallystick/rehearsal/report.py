"""The result of one rehearsal (a simulated live run that is compared with a backtest), as text and as JSON."""

from __future__ import annotations

from dataclasses import asdict, astuple, dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import NamedTuple

from .clock import to_iso
from .comparison import Difference, Outage
from .invariants import Violation
from .operator_calls import Call
from .plan import Json, Plan
from .record import AccountRecord


class Result(NamedTuple):
    fills: int
    profit: Decimal  # total P&L of the account's own investors, without those that the rehearsal adds

    @staticmethod
    def of(record: AccountRecord, plan: Plan) -> Result:
        equity = record.equity()
        return Result(record.filled_orders, sum((
            equity[row["investor"]] - Decimal(row["deposits"])
            for row in record.statement["investors"] if row["investor"] in plan.deposits), Decimal(0)))


@dataclass
class Report:
    seed: int
    directory: Path
    steps: int
    signals: int = 0
    fills: int = 0
    outages: list[Outage] = field(default_factory=list)
    violations: dict[Violation, int] = field(default_factory=dict)  # with the time at which each began
    differences: list[Difference] = field(default_factory=list)
    calls: list[Call] = field(default_factory=list)
    days_out_of_position: set[int] = field(default_factory=set)  # days with a wrong position but no warning in the status
    results: dict[str, Result] = field(default_factory=dict)  # live, backtest and plain_backtest

    def add(self, time: int, violation: Violation) -> None:
        self.violations.setdefault(violation, time)

    @property
    def passed(self) -> bool:
        return not self.violations and all(difference.unavoidable for difference in self.differences)

    def summary(self) -> str:
        return (f"seed {self.seed}: {'passed' if self.passed else 'FAILED'} (bars {self.steps}, signals {self.signals}, "
                f"fills {self.fills}, faults {len(self.outages)}, differences {len(self.differences)}, "
                f"violations {len(self.violations)})")

    def text(self, repeat: str) -> str:
        rows = [(outage.began, "fault", f"{outage.fault}, until {to_iso(outage.ended, 'seconds')}") for outage in self.outages]
        rows += [(time, "VIOLATION", ": ".join(filter(None, astuple(violation)))) for violation, time in self.violations.items()]
        rows += [(row.time, "difference", f"{row.subject}: backtest {row.backtest}; live {row.live}\n{'':36}cause: {row.cause}")
                 for row in self.differences]
        rows += [(call.time, "operator", f"\n{'':36}".join([", ".join(call.problems), *call.commands])) for call in self.calls]
        rows.sort(key=lambda row: row[0])
        lines = [self.summary(), *(f"  {to_iso(time, 'seconds')}  {kind:10}  {text}" for time, kind, text in rows)]
        lines += [f"  {name.replace('_', ' ').capitalize():16}P&L {result.profit:>14,.2f}, fills {result.fills}"
                  for name, result in self.results.items()]
        lines.append(f"  Calls for an operator: {len(self.calls)}. "
                     f"Days out of position under a green status: {len(self.days_out_of_position)}.")
        if not self.passed:
            lines += [f"  Journals and logs: {self.directory}", f"  To repeat: {repeat}"]
        return "\n".join(lines)

    def json(self, repeat: str) -> Json:
        return {"seed": self.seed, "passed": self.passed, "bars": self.steps, "signals": self.signals, "fills": self.fills,
                "faults": [outage._asdict() for outage in self.outages],
                "violations": [{"time": time, **asdict(violation)} for violation, time in self.violations.items()],
                "differences": [difference._asdict() for difference in self.differences],
                "results": {name: {"fills": fills, "profit": f"{profit:.2f}"} for name, (fills, profit) in self.results.items()},
                "operator_calls": [call._asdict() for call in self.calls],
                "days_out_of_position": len(self.days_out_of_position),
                "directory": str(self.directory), "repeat": repeat}
