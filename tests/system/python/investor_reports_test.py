"""The figures and sentences that investors and accountants read on the command line."""

import csv
import io

from plan_commands_test import PlanAccount
from statements_test import Account
from support import main


class Reports(Account):
    def line(self, command: str) -> str:
        return self.do(*command.split())

    def test_a_year_with_interest_dividends_and_fees(self) -> None:
        self.open()
        self.bar("2025-11-03", SPY=100)
        self.invest("ann", 10000)
        self.line("investor deposit ann 5000")
        self.line("fee set --to manager --management 0.02 --performance 0.2")
        self.bar("2025-12-03", SPY=110)
        self.line("period close 2025-11 --allow-stale")
        self.line("fact interest 30 --from 2025-11-01 --date 2025-12-01")
        december = self.line("statement ann --period 2025-12")
        self.assertIn("Interest and charges for days before", december)
        self.assertNotIn("Corrections", december)
        self.assertRegex(self.line("statement ann"), r"Holdings: .* in subscriptions .* unpaid fees and costs")

        self.line("fact dividend SPY 1 --date 2025-11-10 --pay-date 2025-11-20 --tax-rate 0.15")
        self.line("fact dividend SPY 2 --date 2025-12-22 --pay-date 2026-01-02")
        self.bar("2026-01-05")
        self.assertIn("Corrections of earlier periods", self.line("statement ann --period 2025-12"))
        rows = csv.DictReader(io.StringIO(self.line("gains --year 2025 --dividends")))
        self.assertEqual([[row[key] for key in ("ex_date", "pay_date", "gross", "tax", "net")] for row in rows],
                         [["2025-11-10", "2025-11-20", "100", "-15", "85"], ["2025-12-22", "2026-01-02", "200", "0", "200"]])
        self.assertIn("Pass one", self.refused("gains", "--year", "2025", "--dividends", "--income"))

        self.assertIn("(provisional)", self.line("statement ann --period 2025"))
        self.line("period close 2025-12 --allow-stale")
        self.assertNotIn("provisional", self.line("statement ann --period 2025") + self.line("period export 2025 --out year"))
        self.assertIn("(provisional)", self.line("statement ann --period all"))


class Payments(PlanAccount):
    def test_a_payment_reports_its_trades_and_a_mistake_gets_its_remedy(self) -> None:
        self.prepare()
        self.set_plan("change main", "parts: [{product: A, weight: 0.4}, {product: B, weight: 0.4}]")
        self.do("investor add Ann 10000")
        self.do("reconcile")
        self.assertIn("Sales follow the payout", self.do("investor withdraw ann 1500 --immediate"))
        self.do(f"flatten --subscription {min(self.held())} --yes")
        self.assertIn("A share of the deposit stays cash", self.do("investor deposit ann 700"))
        self.do("flatten --investor ann --yes")
        self.assertIn("The deposit stays cash", self.do("investor deposit ann 900"))

        self.fails("investor deposit ann 1,000.50", 2, "such as 1000.50")
        self.fails("fee set --to manager --management 2%", 2, "0.02 for 2%")


if __name__ == "__main__":
    main()
