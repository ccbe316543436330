"""The self-test's output for a person."""

import os
import shlex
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

    def summary(self, report: Json, data: str) -> None:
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
            self.bookkeeping(report, f" --data {shlex.quote(data)}" if data else "")

    def bookkeeping(self, report: Json, where: str) -> None:
        """The dust comes first, because its assignment explains a part of the change in cash."""
        if report["dust"]:
            self.line(f"\nThe fee left {report['dust']}, which is less than one lot and cannot be sold.\n"
                      "The account denies entries until you assign this dust, so do that first after you start tallyd.\n"
                      f"`tally status{where}` prints the command.")
        if report["cash_changes"]:
            changes = " and ".join(f"{amount} {currency}" for currency, amount in report["cash_changes"].items())
            self.line(f"\nThe broker's cash changed by {changes}. These trades are in no journal.\n"
                      f"After you start tallyd, `tally status{where}` shows how to book the difference.")
