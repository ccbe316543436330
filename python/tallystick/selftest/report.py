"""The self-test's output for a person."""

import os
from contextlib import suppress

from .link import Json
from .redaction import Redaction

INDENT = " " * 12


class Printer:
    def __init__(self, redaction: Redaction, is_json: bool) -> None:
        self.redaction, self.is_json = redaction, is_json

    def write(self, text: str, file: int = 1) -> None:
        """A closed terminal or pipe must not prevent the cleanup."""
        with suppress(OSError), os.fdopen(file, "w", errors="replace", closefd=False) as stream:
            print(self.redaction.mask_values(text), file=stream)

    def line(self, text: str) -> None:
        if not self.is_json:
            self.write(text)

    def verdict(self, row: Json) -> None:
        self.line(f"{'BROKEN' if row['result'] == 'broken' else row['result']:<{len(INDENT)}}{row['statement']}")
        if row["detail"]:
            self.line(INDENT + row["detail"][0].upper() + row["detail"][1:])
        if row["result"] != "held" and row["consequence"]:
            self.line(f"{INDENT}{'Consequence' if row['result'] == 'broken' else 'If it is false'}: {row['consequence']}")

    def summary(self, report: Json) -> None:
        if report["lags"]:
            self.line(f"\n{'LAG':<22}{'AT MOST':>9}{'ALLOWED':>10}")
            for lag in report["lags"]:
                self.line(f"{lag['name']:<22}{lag['seconds']:>7.2f} s{lag['limit_seconds']:>8g} s")
            self.line(f"The grace time is {report['grace_seconds']:g} s.")
        results = [row["result"] for row in report["assumptions"]]
        self.line("\n" + ", ".join(f"{results.count(result)} {result}" for result in ("held", "broken", "not tested")) + ".")
        if report["market_closed"]:
            self.line("The market is closed, so the steps that need a fill were skipped. Run the test again while it is open.")
        if not report["left"]:
            self.line(f"The self-test left no position and no open order in {report['symbol']}.")
            self.cost(report)
        if report.get("next_step"):
            self.line(report["next_step"])

    def cost(self, report: Json) -> None:
        if report["dust"]:
            self.line(f"The fee left {report['dust']}, which is less than one lot and cannot be sold.")
        if report["cash_changes"]:
            changes = " and ".join(f"{amount} {currency}" for currency, amount in report["cash_changes"].items())
            self.line(f"The broker's cash changed by {changes}. When tallyd starts, it books this to the first investor.")
