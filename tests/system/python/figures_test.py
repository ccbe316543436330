"""The console's figures: each comes from a read, and equals that of the command line."""

import re
import unittest
from decimal import Decimal

import charts_test
import lifecycle_test
from support import ROOT, main


def without_nulls(value):
    return {key: field for key, field in value.items() if field is not None}


class Figures(lifecycle_test.Fund):
    response, get = charts_test.Charts.response, charts_test.Charts.get
    open_at_broker = lifecycle_test.BrokerComparison.open_at_broker

    def read(self, user, path):
        offset = self.json("statement")["offset"]
        self.eventually(lambda: int(self.get(user, "span")["offset"]) >= offset)
        response = self.get(user, path)
        return response["rows"] if "rows" in response else response["row"]

    def check_period(self, row, period):
        expected = self.returns(period)["ann"]
        self.assertAlmostEqual(float(row["time_weighted"]), float(expected["time_weighted"]), delta=2e-9, msg=period)
        self.assertAlmostEqual(float(row["profit"]), float(expected["profit"]), delta=0.01, msg=period)

    def test_returns_equal_the_statements_and_the_timeline_adds_up_to_the_books(self):
        self.open(replace=[("  currency: USD\n", "  currency: USD\n  timeZone: America/New_York\n")])
        self.bar("2026-01-28", SPY=100)
        self.invest("ann", 10000)
        self.serve("ada", "anna")
        self.bar("2026-01-29", SPY=90)
        self.run_line("investor deposit ann 90000")
        report = self.read("anna", "investors/ann/performance")
        self.assertEqual(report["total"], {"period": "all", "time_weighted": "-0.1", "profit": "-1000"})
        self.assertEqual(report["today"], {**report["total"], "period": "2026-01-29"})
        self.assertEqual(self.read("anna", "investors/ann/statement")["allocation"],
                         [{"product": "SPY", "value": "9000", "share": "0.09090909"},
                          {"product": "", "value": "90000", "share": "0.909090909"}])

        self.run_line("fee set --management 0.05 --performance 0.2 --to manager")
        self.bar("2026-01-31", SPY=120)
        self.bar("2026-02-02", SPY=110)
        self.run_line("period close 2026-01")
        self.run_line("fact dividend SPY 2 --date 2026-01-30")  # late for the closed month
        self.run_line("investor withdraw ann 50000")
        self.run_line("fact split SPY 2:1 --date 2026-02-27")
        self.bar("2026-02-27", SPY=70)
        self.bar("2026-03-09", SPY=75)
        self.run_line("fact dividend SPY 1 --date 2026-02-28 --pay-date 2026-04-01")
        report = self.read("anna", "investors/ann/performance")
        self.assertEqual([row["period"] for row in report["months"]], ["2026-01", "2026-02", "2026-03"])
        for row in (*report["months"], report["total"]):
            self.check_period(row, row["period"])
        self.check_period(report["today"], "2026-03-09..2026-03-09")
        self.assertEqual(self.json("returns ann --monthly")["months"], report["months"])
        self.assertEqual(self.json("returns --monthly")["months"], self.read("ada", "performance")["months"])
        self.assertEqual(self.read("ada", "performance/investors")[0]["time_weighted"], report["total"]["time_weighted"])
        self.assertEqual(len(self.read("anna", "investors/ann/performance?at=2026-02-15T00:00:00Z")["months"]), 2)
        for path in ("performance", "performance/investors", "investors/manager/performance", "sources/ann-1/share"):
            self.assertEqual(self.request("anna", path)[0], 404, path)

        changes, cursor = [], ""
        while cursor is not None:
            page = self.get("anna", f"investors/ann/timeline?limit=30&cursor={cursor}")
            changes += [row["body"] for row in page["rows"] if row["message"] in ("Fill", "LedgerChange")]
            cursor = page.get("next")
        cash, unpaid, shares = (sum(Decimal(row.get(field, 0)) for row in changes) for field in ("cash", "unpaid", "quantity"))
        self.assertEqual((shares, 50000 + cash + unpaid + shares * 75), (200, self.equity()["ann"]))
        self.assertEqual(self.read("ada", "fees/balances"), self.json("fee list")["balances"])

    def test_a_provider_sees_their_record_their_share_and_whether_a_signal_traded(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.run_line("fee set --provider-share 0.1 --source ann-1 --to pat")
        self.trade("ann-1", "flat")
        self.invest("ann", 10000)
        self.serve("ada")
        self.run_line("user add pat --role provider --of ann-1 --password-file password")
        self.headers["pat"] = {"Authorization": "Bearer " + self.run_line("user token pat --description test").strip()}
        self.bar("2026-03-03", SPY=110)
        self.bar("2026-03-04")
        share = {"source": "ann-1", "rate": "0.1", "earned": "0", "paid": "0", "due": "0", "accrued": "0"}
        self.assertEqual(self.read("pat", "sources/ann-1/share"), {**share, "accrued": "100"})
        usage = self.json("risk show")["usage"]
        self.assertEqual((usage["budgets_on"], usage["sources"][0]["exposure"]), (False, "11000"))
        self.assertEqual(self.read("ada", "risk")["usage"], {**usage, "sources": [without_nulls(usage["sources"][0])]})

        self.run_line("signal send --source ann-1 --product SPY --direction flat")
        self.run_line("reconcile")
        self.assertEqual(self.read("pat", "signals")[0]["outcome"], "working")
        self.bar()
        self.run_line("reconcile")
        reconciled = self.json("statement")["offset"]
        self.run_line("reconcile")
        for trace in (self.json("trace ann-1#2"), self.read("ada", "intents/ann-1/2")):
            records = [record for stage in trace["stages"] for record in stage["records"]]
            filled, cited = (int(one["offset"]) for one in records if one["what"] in ("FillSplit", "ReconciliationCompleted"))
            self.assertTrue(filled < cited <= reconciled, records)
            self.assertEqual(trace["cash"], "11000")

        self.trade("ann-1", "flat")
        self.run_line("fee charge")
        self.run_line("investor withdraw ann 9000 --immediate")
        self.run_line("risk halt --reason test")
        self.run_tally(*"signal send --source ann-1 --product SPY --direction long --stop 0.5 --data data".split())
        signals = self.read("pat", "signals")
        self.assertEqual([row["outcome"] for row in signals], ["not_traded", "no_order", "traded", "traded", "no_followers"])
        self.assertIn("halted", signals[0]["cause"])
        self.assertEqual(self.read("pat", "sources/ann-1/performance")["months"], [{"period": "2026-03", "time_weighted": "0.1"}])
        self.assertEqual(self.read("ada", "sources/ann-1/equity")[-1]["time_weighted"], "0.1")
        self.assertEqual(self.read("pat", "sources/ann-1/share"), {**share, "earned": "100", "paid": "100"})
        self.assertRegex(self.run_line("returns --source ann-1"), r"(?s)2026-03 +\+?10\.00.*paid 100\.00")
        for path in ("sources/other/share", "sources/other/performance", "sources/ann-1/equity", "investors/ann/performance"):
            self.assertEqual(self.request("pat", path)[0], 404, path)
        self.assertIn("nobody follows", self.refused("returns", "--source", "other"))
        self.assertIn("Omit --period", self.refused("returns", "--monthly", "--period", "2026"))

    def test_fees_can_be_set_and_listed_without_a_node(self):
        self.do("investor", "deposit", "ann", 100, "--profile", self.write_profile())
        self.run_line("fee set --performance 0.2 --to manager")
        self.assertRegex(self.run_line("fee list"), r"ann +performance fee +manager +0\.2 +100\.00 +0\.00 +0\.00")

    def test_a_position_that_only_the_broker_has_is_shown(self):
        self.open_at_broker()
        self.serve("ada")
        row, = self.eventually(lambda: self.read("ada", "positions"))
        self.assertEqual((row["account"], row["broker"], row["differs"]), ("0", "400", True))
        self.assertEqual(self.json("statement")["positions"][0]["broker"], "400")


class PageSource(unittest.TestCase):
    def test_the_page_calculates_only_with_typed_input_quantities_and_terms(self):
        allowed = {"typed_number.ts", "fact_forms.ts", "number_field.tsx", "assign_drift.tsx",  # typed input
                   "trade_marks.ts", "intent_timeline.tsx",  # the position before a trade
                   "why_held.ts"}  # compares a subscription's terms
        arithmetic = re.compile(r"import \{[^}]*\b(sum|minus|times|ratio)\b[^}]*\} from '[./]+decimal'")
        calculating = {file.name for file in (ROOT / "app/console/src").rglob("*.ts*") if arithmetic.search(file.read_text())}
        self.assertIn("typed_number.ts", calculating)
        self.assertEqual(calculating - allowed, set(), "add the figure to a read in lib/node/views/ instead")


if __name__ == "__main__":
    main()
