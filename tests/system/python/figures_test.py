"""The figures in the console. Each must come from the API, and equal that of the command line."""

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

    def check_period(self, row, period, investor="ann"):
        expected = self.returns(period)[investor]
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
        for path in ("performance", "performance/investors", "performance/sources", "investors/manager/performance",
                     "sources/ann-1/share"):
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

    def test_fees_change_neither_the_pnl_of_a_signal_source_nor_the_managers_return(self) -> None:
        self.open()
        self.bar("2026-01-28", SPY=100)
        self.invest("ann", 100000)
        self.invest("manager", 1000)
        self.run_line("fee set --performance 0.2 --to manager")
        self.serve("ada")
        self.bar("2026-01-31", SPY=110)
        self.bar("2026-02-02")
        source = self.read("ada", "sources")[0]
        self.assertEqual((source["net"], source["income"]), ("10000", "0"))
        self.assertEqual([self.rate("manager", period) for period in ("2026-01", "2026-02", "all")], [10, 0, 10])
        self.run_line("period close 2026-01")
        self.run_line("fee charge")
        self.bar("2026-02-03", SPY=99)
        self.assertEqual(self.rate("manager", "2026-02"), -3.55)  # 110 of 3,100, because the fees are now capital
        report = self.read("ada", "investors/manager/performance")
        for row in (*report["months"], report["total"]):
            self.check_period(row, row["period"], "manager")
        investors = self.read("ada", "investors")
        self.assertEqual([row["fee_income"] for row in investors], ["0", "2000"])
        for row in investors:
            parts = sum(Decimal(row[key]) for key in ("realized", "unrealized", "other_pnl")) - Decimal(row["fees"])
            self.assertEqual(parts, Decimal(row["result"]))
        position, = self.read("ada", "positions")
        self.assertEqual((position["unrealized"], position["holders"]), ("-1010", 2))

        listed = self.read("ada", "performance/sources")[1]
        self.assertEqual((listed["source"], listed["time_weighted"], listed["max_drawdown"]), ("manager-2", "-0.01", "-0.1"))
        self.assertEqual([len(listed["curve"]), *dict.fromkeys(listed["curve"])], [40, "0", "0.1", "-0.01"])

    def test_a_manager_without_a_deposit_has_a_chart_and_fees_have_their_own_row(self) -> None:
        self.open()
        self.bar("2026-01-28", SPY=100)
        self.invest("ann", 100000)
        self.run_line("fee set --performance 0.2 --to manager")
        self.serve("ada")
        self.bar("2026-01-31", SPY=110)
        self.bar("2026-02-02")
        holdings = self.read("ada", "investors/ann/statement")["holdings"]
        self.assertEqual([row["pnl"] for row in (*holdings["subscriptions"], holdings["fees"], holdings["total"])],
                         ["10000", "-2000", "8000"])
        self.assertEqual(self.get("ada", "investors/manager/charts/equity")["points"][-1]["equity"], "2000")

    def test_a_fill_in_the_last_daily_bar_belongs_to_its_month(self) -> None:
        def play_day(day: str, first: int, last: int) -> None:
            self.write("day.csv", f"time,open,high,low,close,volume\n{day}T00:00:00Z,{first},{last},{first},{last},1000000\n")
            self.play("--bars", "SPY=day.csv", "--timeframe", "1d")

        self.open()
        play_day("2026-04-29", 100, 100)
        self.run_line("investor deposit ann 10000")
        self.subscribe("s", "ann", 10000)
        self.run_line("fee set --performance 0.2 --to manager")
        self.run_line("signal send --source s --product SPY --direction long --stop 0.5")
        play_day("2026-04-30", 100, 110)
        play_day("2026-05-01", 110, 110)
        for closes in (False, True):
            if closes:
                self.run_line("period close 2026-04")
            self.assertEqual(self.summary("ann", "2026-04"),
                             {"deposits": 10000, "unrealized_pnl": 1000, "performance_fee": -200, "closing_equity": 10800})
            self.assertEqual(self.summary("ann", "2026-05"), {"opening_equity": 10800, "closing_equity": 10800})
            self.assertNotIn("2026-04-30", self.run_line("statement ann --period 2026-05"))
            for investor in ("ann", "manager"):
                for row in self.json(f"returns {investor} --monthly")["months"]:
                    self.check_period(row, row["period"], investor)
        self.assertRegex(self.run_line("returns --source s"), r"2026-04 +\+?10\.00")

    def test_a_waiting_exit_adds_no_exposure_and_uses_no_budget(self) -> None:
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 5000)
        for budgets in (False, True):
            if budgets:
                self.run_line("risk budget ann-1=0.5 bob-2=0.5 --on")
            for command in ("signal send --source ann-1 --product SPY --direction flat",
                            "flatten --subscription ann-1 --yes --timeout 1"):
                before = self.json("risk show")["usage"]["sources"]
                self.assertEqual([row["exposure"] for row in before], ["10000", "5000"])
                self.run_tally(*command.split(), "--data", "data")
                self.assertIn("ORDER_OPEN", self.run_line("subscription mismatches --json"))
                self.assertEqual(self.json("risk show")["usage"]["sources"], before)
                self.bar()
                self.run_tally("risk", "resume", "--yes", "--data", "data")
                self.trade("ann-1", "long")

    def test_the_statement_matches_the_console_and_shows_costs_as_negative(self) -> None:
        self.open(replace=[("takerFee: 0.0004", "takerFee: 0.001")])
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit ann 12000")
        self.run_line("subscription add s --investor ann --source s --product SPY --capital 10000 --risk 0.1 --leverage 1")
        self.trade("s", "long")
        self.serve("anna")
        self.assertEqual(self.read("anna", "investors/ann/statement")["withdrawable_without_sales"], "9998")
        self.assertRegex(self.run_line("statement ann"),
                         r"(?s)commissions +-2\.00.*available to withdraw +9,998\.00\nof which needs --immediate +7,998\.00")
        self.run_line("investor withdraw ann 9998 --immediate")
        self.bar()
        ann = self.investors()["ann"]
        self.assertEqual((ann["withdrawals"], ann["subscriptions"][0]["position"]), ("9998", "20"))

    def test_a_position_has_its_recorded_reason(self) -> None:
        def check(text: str, needs_attention: bool = False) -> None:
            row, = self.read("anna", "subscriptions")
            self.assertRegex(row["reason"], text + r"\.$")
            self.assertEqual(row["needs_attention"], needs_attention)

        self.open()
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit ann 100000")
        self.subscribe("s", "ann", 1000)
        self.run_line("protection stop s --multiple 0.2 --by ada")
        self.serve("ada", "anna")
        check("until the next entry signal")
        self.trade("s", "long")
        check("The latest signal of s is long")
        self.run_line("reconcile")
        overview = self.read("ada", "/accounts/demo")
        self.assertEqual((overview["working_orders"], overview["open_orders"], overview["suspense"]), (0, 1, "0"))
        self.assertEqual(overview["reconciled_at"], overview["prices_at"])
        self.bar(SPY=89)
        check("There is no position, because its protective stop at 90 was triggered")
        self.trade("s", "flat")
        check("The latest signal of s is flat")
        self.trade("s", "long")
        self.run_tally(*"flatten --subscription s --yes --timeout 1 --data data".split())
        check("The position is being closed, because a manual exit was requested")
        self.bar()
        check("There is no position, because a manual exit was requested")
        self.run_line("risk halt --reason test")
        self.trade("s", "short")
        check("is short. This subscription differs, because a risk check denied the entry", True)
        self.run_line("investor close ann --yes")
        check("There is no position, because its investor was closed")

    def test_an_operator_sets_the_payment_instructions_and_investors_read_them(self) -> None:
        def change(user: str, text: str) -> tuple[int, str]:
            return self.request(user, "payment-instructions", {"base": self.get("ada", "config")["version"], "text": text})

        self.open()
        self.run_line("investor deposit ann 100")
        self.serve("ada", "anna")
        for text in ('IBAN: NO93 8601 # "Bjørn" <b>\nReference: your name\n', "0123", "none", "x" * 2000, ""):
            status, response = change("ada", text)
            self.assertEqual(status, 200, response)
            self.assertIn('"reloads":false', response)
            self.assertEqual(self.get("anna", "payment-instructions"), {"text": text})
            if text:
                self.assertIn("# publicOrigin", self.get("ada", "config")["profile"])  # the comments are kept
        self.assertEqual(change("anna", "my own bank")[0], 403)
        self.assertIn("at most 2000 bytes", change("ada", "x" * 2001)[1])
        self.run_line("user add pat --role provider --of s --password-file password")
        self.headers["pat"] = {"Authorization": "Bearer " + self.run_line("user token pat --description test").strip()}
        self.assertEqual(self.request("pat", "payment-instructions")[0], 403)
        self.run_line("transfer policy --approval-above 100")
        text = "x" * 1980 + '\n"Bjørn" 8601'
        self.assertIn('"requested"', change("ada", text)[1])
        shown = 'x' * 1980 + r' / \"Bjørn\" 8601'
        self.eventually(lambda: any(shown in row["description"] for row in self.get("ada", "transfers")["rows"]))
        self.assertNotIn("Bjørn", str(self.get("anna", "transfers")))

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
    def test_the_report_and_the_statement_have_the_consoles_colours(self) -> None:
        light, dark, *_ = re.findall(r"--gain: (#\w+);\s+--loss: (#\w+);", (ROOT / "app/console/src/style.css").read_text())
        report = (ROOT / "app/backtest/output/report_style.hpp").read_text()
        self.assertEqual(re.findall(r"--up:(#\w+);\s*--down:(#\w+);", report), [light, dark])
        for colour in light:
            self.assertIn(colour, (ROOT / "node/views/statements/statement_html.cpp").read_text())

    def test_only_allow_listed_console_files_do_decimal_arithmetic(self):
        allowed = {"typed_number.ts", "fact_forms.ts", "number_field.tsx", "assign_drift.tsx",  # typed input
                   "trade_marks.ts", "intent_timeline.tsx"}  # the position before a trade
        arithmetic = re.compile(r"import \{[^}]*\b(sum|minus|times|ratio)\b[^}]*\} from '[./]+decimal'")
        calculating = {file.name for file in (ROOT / "app/console/src").rglob("*.ts*") if arithmetic.search(file.read_text())}
        self.assertIn("typed_number.ts", calculating)
        self.assertEqual(calculating - allowed, set(), "add the figure to a read in node/views/ instead")


if __name__ == "__main__":
    main()
