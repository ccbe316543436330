"""Period statements, returns, closed periods and the yearly export, through the command line of a running node."""

import csv
import io
import json
import re
import shutil
import subprocess
import sys
from datetime import datetime, timedelta
from decimal import Decimal

from support import ROOT, ProgramTest, free_port, main

PRODUCTS = """products:
  - {product: SPY, lot: 1, tick: 0.01, multiplier: 1}
"""
DELIVERED_PRODUCTS = PRODUCTS + """  - {product: KID, lot: 1, tick: 0.01, multiplier: 1}
  - {product: CALL, lot: 1, tick: 0.01, multiplier: 100, contract: {kind: call, expires: 2026-03-06, underlying: SPY, strike: 90}}
"""
FOREIGN_PRODUCTS = """products:
  - {product: SPY, lot: 1, tick: 0.01, multiplier: 1, currency: USD}
  - {product: USDEUR, lot: 1, tick: 0.0001, multiplier: 1, baseCurrency: USD}
"""


class Account(ProgramTest):
    """An account without spread or commission, whose orders fill at the price that a test names."""

    def write_profile(self, products=PRODUCTS, replace=()):
        profile = re.sub(r"(?m)^products:\n(  .*\n)+", products, (ROOT / "cfg/default.yaml").read_text())
        for old, new in (*replace, ("halfSpreadTicks: 1", "halfSpreadTicks: 0"), ("takerFee: 0.0004", "takerFee: 0"),
                         ("reconcileEveryMs: 3600000", "reconcileEveryMs: 0"), ("diskReserveMb: 512", "diskReserveMb: 1")):
            profile = profile.replace(old, new)
        return self.write("profile.yaml", profile)

    def open(self, products=PRODUCTS, replace=()):
        self.node = self.start_node("data", "--profile", self.write_profile(products, replace))

    def play(self, *arguments):
        self.do("play", *arguments)

    def do(self, *arguments):
        return self.settled(*arguments)

    def refused(self, *arguments):
        finished = self.run_tally(*arguments, "--data", "data")
        self.assertNotEqual(finished.returncode, 0, finished.stdout)
        return finished.stderr

    def bar(self, day=None, **prices):
        self.now = datetime.fromisoformat(day + "T12:00") if day else self.now + timedelta(minutes=1)
        self.prices = {**getattr(self, "prices", {}), **prices}
        arguments = []
        for product, price in self.prices.items():
            rows = [f"{self.now + timedelta(minutes=i):%Y-%m-%dT%H:%M:%SZ}{f',{price}' * 4},1000000\n" for i in (0, 1)]
            self.write(product + ".csv", "time,open,high,low,close,volume\n" + "".join(rows))
            arguments += ["--bars", f"{product}={product}.csv"]
        self.now += timedelta(minutes=1)
        self.play(*arguments)

    def subscribe(self, name, investor, capital, *options, product="SPY"):
        self.do("subscription", "add", name, "--investor", investor, "--source", name, "--product", product, "--capital", capital,
                "--risk", 1, "--leverage", 1, *options)

    def trade(self, source, direction, product="SPY"):
        self.do("signal", "send", "--source", source, "--product", product, "--direction", direction, "--stop", "0.5")
        self.bar()

    def invest(self, investor, amount, direction="long"):
        self.do("investor", "deposit", investor, amount)
        self.subscriptions = getattr(self, "subscriptions", 0) + 1
        self.subscribe(f"{investor}-{self.subscriptions}", investor, amount)
        self.trade(f"{investor}-{self.subscriptions}", direction)

    def rows(self, *arguments):
        return list(csv.DictReader(io.StringIO(self.do(*arguments))))

    def summary(self, investor, period):
        """The lines of a statement, after checking that they add up as printed."""
        rows = self.rows("statement", investor, "--period", period, "--format", "csv")
        lines = {row["item"]: Decimal(row["amount"]) for row in rows if row["section"] == "summary"}
        self.assertEqual(sum(lines.values()), 2 * lines["closing_equity"])
        self.assertEqual(sum(Decimal(row["amount"]) for row in rows if row["section"] == "holdings"), lines["closing_equity"])
        return {item: amount for item, amount in lines.items() if amount}

    def files(self, folder):
        return {str(path.relative_to(self.folder / folder)): path.read_bytes() for path in (self.folder / folder).rglob("*.*")}

    def returns(self, period):
        report = json.loads(self.do("returns", "--period", period, "--json"))
        return {"account": report["account"], **{one["investor"]: one["returns"] for one in report["investors"]}}

    def hledger(self, journal, *arguments):
        if not shutil.which("hledger"):
            self.skipTest("hledger is not installed")
        finished = subprocess.run(["hledger", "-f", self.write("books.journal", journal), *arguments], capture_output=True,
                                  text=True)
        self.assertEqual(finished.returncode, 0, finished.stderr)
        return finished.stdout


class Returns(Account):
    def test_a_deposit_before_a_decline_changes_only_the_money_weighted_return(self):
        self.open()
        self.bar("2025-01-01", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 5000)
        self.bar("2025-07-01", SPY=125)
        self.bar(SPY=120)  # only the venue knows this price when the deposit arrives
        self.do("investor", "deposit", "ann", 48000)
        self.subscribe("more", "ann", 48000)
        self.trade("more", "long")
        self.bar("2025-12-31", SPY=108)
        self.bar("2026-01-02", SPY=111)

        returns = self.returns("2025")
        for name in ("ann", "bob", "account"):
            self.assertEqual(returns[name]["time_weighted"], "0.08", name)
        self.assertEqual(returns["bob"]["money_weighted"], "0.08")
        self.assertEqual(returns["ann"]["profit"], "-4000")
        self.assertEqual(self.returns("2025-07-02..2025-12-31")["ann"]["time_weighted"], "-0.1")

        # hledger's time-weighted return ignores price directives, so the price changes are postings.
        changes = [("01-01", 10000, "Equity"), ("06-30", 2000, "Income"), ("07-01", 48000, "Equity"), ("12-31", -6000, "Income")]
        journal = "".join(f"2025-{day}\n  Assets  {amount}.00 USD\n  {other}\n" for day, amount, other in changes)
        table = self.hledger(journal, "roi", "--inv", "Assets", "--pnl", "Income", "-b", "2025-01-01", "-e", "2026-01-01")
        irr, twr, *_ = map(float, re.findall(r"(-?[\d.]+)%", table))  # hledger 1.32 adds the annualized TWR
        self.assertAlmostEqual(100 * float(returns["ann"]["money_weighted_annualized"]), irr, delta=0.01)
        self.assertAlmostEqual(100 * float(returns["ann"]["time_weighted"]), twr, delta=0.01)

    def test_a_deposit_does_not_dilute_the_performance_fee(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.do("fee", "set", "--performance", "0.2", "--to", "manager")
        self.bar(SPY=110)
        self.assertEqual(self.returns("all")["ann"]["time_weighted"], "0.08")
        self.do("investor", "deposit", "ann", 1000000)
        self.assertEqual(self.returns("all")["ann"]["time_weighted"], "0.08")
        self.bar("2026-03-04")
        self.assertEqual(self.returns("all")["ann"]["time_weighted"], "0.08")

    def test_fees_accrued_at_a_deposit_are_counted_before_the_deposit(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.do("investor", "deposit", "pat", 1)
        self.do("fee", "set", "--provider-share", "0.1", "--source", "ann-1", "--to", "pat")
        self.do("fee", "set", "--performance", "0.2", "--investor", "pat", "--to", "manager")
        self.bar(SPY=110)
        self.do("reconcile")  # records the price
        self.do("investor", "deposit", "ann", 1000000)
        self.bar("2026-03-04")
        self.assertEqual(self.returns("all")["ann"]["time_weighted"], "0.09")
        self.assertEqual(json.loads(self.do("statement", "pat", "--json"))["investors"][0]["high_water_mark"], "101")


class Statements(Account):
    def test_each_kind_of_income_and_cost_has_its_own_line(self):
        self.open()
        self.bar("2026-02-27", SPY=100)
        self.invest("ann", 30000)
        self.invest("cy", 10000, "short")
        self.do("investor", "deposit", "manager", 1)
        self.bar("2026-03-01")
        self.do("fee", "set", "--performance", "0.2", "--to", "manager")
        self.do("fact", "dividend", "SPY", "0.50", "--date", "2026-03-10", "--pay-date", "2026-04-15")
        self.do("fact", "split", "SPY", "2:1", "--date", "2026-03-20")
        self.bar("2026-03-11")
        self.bar("2026-03-20", SPY=50)
        self.bar("2026-03-31", SPY=55)
        self.bar("2026-04-16")

        self.assertEqual(self.summary("ann", "2026-03"), {"opening_equity": 30000, "unrealized_pnl": 3000, "dividends": 150,
                                                          "performance_fee": -630, "closing_equity": 32520})
        self.assertEqual(self.summary("cy", "2026-03"),
                         {"opening_equity": 10000, "unrealized_pnl": -1000, "dividends_paid": -50, "closing_equity": 8950})
        self.assertEqual(self.summary("manager", "2026-03"),
                         {"opening_equity": 1, "performance_fee_earned": 630, "closing_equity": 631})
        self.assertEqual(self.summary("ann", "2026-04"), {"opening_equity": 32520, "closing_equity": 32520})
        self.assertIn("High-water mark for the performance fee: 32,520.00", self.do("statement", "ann", "--period", "2026-03"))

        ann = json.loads(self.do("statement", "ann", "--json"))["investors"][0]
        self.assertEqual((ann["virtual_capital"], ann["fees"]), ("32520", "0"))
        self.assertEqual({line["key"]: line["amount"] for line in ann["income"]}, {"dividends": "150", "performance_fee": "-630"})
        self.assertRegex(self.do("table", "open_positions_rollup"), r"ann-1 +SPY +LONG +600 +50 ")
        self.assertIn("100.00 from the issuer, 50.00 from other investors", self.do("statement", "ann", "--period", "2026-04"))
        income = self.rows("gains", "ann", "--year", 2026, "--income")
        self.assertEqual([(row["kind"], row["amount"], row["from_issuer"]) for row in income],
                         [("dividends", "150", "100"), ("performance_fee", "-630", "0")])
        self.assertRegex(self.hledger(self.do("statement", "--ledger"), "balance", "Income:ann"), r"-150(\.0+)? USD")

    def test_the_fee_calculation_and_the_returns_include_the_hurdle(self):
        self.open()
        self.bar("2026-03-22", SPY=100)
        self.invest("ann", 10000)
        self.assertIn("--hurdle needs a performance fee", self.refused("fee", "set", "--hurdle", "0.0365"))
        self.do("fee", "set", "--performance", "0.1", "--to", "manager")
        self.do("fee", "set", "--hurdle", "0.0365")
        self.assertIn("plus a hurdle of 3.65 % a year", self.do("fee", "set", "--performance", "0.2"))
        self.bar("2026-03-27")
        self.bar(SPY=110)
        self.assertEqual(self.returns("all")["ann"]["time_weighted"], "0.0801")
        self.assertRegex(self.do("fee", "list"), r"MARK +HURDLE .*\n.* 10,000.00 +5.00 ")
        self.bar("2026-03-31")
        self.bar("2026-04-02")
        self.assertEqual(self.summary("ann", "2026-03")["performance_fee"], -198)
        self.assertIn("on 990.00 above the high-water mark of 10,000.00 plus a hurdle of 10.00 (3.65% a year)",
                      self.do("statement", "ann", "--period", "2026-03"))
        self.do("fee", "set", "--hurdle", "0")
        self.assertNotIn("hurdle", self.do("fee", "list", "--json"))

    def test_all_views_agree_after_deliveries_a_reverse_split_and_a_cash_offer(self):
        self.open(DELIVERED_PRODUCTS)
        self.bar("2026-03-02", SPY=100, CALL=11)
        self.invest("ann", 12700)
        self.invest("cy", 3500, "short")
        self.do("investor", "deposit", "ann", 30000)
        self.subscribe("call", "ann", 30000, "--notional-max", 2200, product="CALL")
        self.trade("call", "long", "CALL")
        del self.prices["CALL"]
        self.do("fact", "return-of-capital", "SPY", "0.333", "--date", "2026-03-08")
        self.do("fact", "spin-off", "SPY", "1:3", "--into", "KID", "--price", 30, "--cost-share", "0.1", "--date", "2026-03-10")
        self.do("fact", "split", "SPY", "1:10", "--date", "2026-03-12")
        self.bar("2026-03-05")
        self.bar("2026-03-10", SPY=90, KID=31)
        self.bar("2026-03-12", SPY=910)
        self.do("fact", "cash-offer", "KID", 35)

        present = json.loads(self.do("statement", "--json"))["investors"]
        for investor in present:
            lines = self.summary(investor["investor"], "2026-03")
            self.assertLessEqual(set(lines), {"deposits", "realized_pnl", "unrealized_pnl", "rounding", "closing_equity"})
            for line, key in (("realized_pnl", "realized"), ("unrealized_pnl", "unrealized"),
                              ("closing_equity", "virtual_capital")):
                self.assertAlmostEqual(lines[line], Decimal(investor[key]), delta=Decimal("0.005"))
        for table, column, key in (("realized_pnl_latest", "realizedPnl", "realized"),
                                   ("unrealized_pnl_latest", "unrealizedPnl", "unrealized")):
            self.assertEqual(sum(Decimal(row[column]) for row in json.loads(self.do("table", table, "--json"))),
                             sum(Decimal(investor[key]) for investor in present))
        updates = {update["subscription"]: update["realized"] for update in self.events("pnl.update")}
        self.assertEqual(updates, {line["subscription"]: line["realized"] for one in present for line in one["subscriptions"]})
        gains = self.rows("gains", "cy", "--year", 2026)
        self.assertEqual(sum(Decimal(row["gain"]) for row in gains), Decimal(present[1]["realized"]))
        self.hledger(self.do("statement", "--ledger"), "balance")

    def test_a_statement_separates_the_price_effect_from_the_fx_effect(self):
        self.open(FOREIGN_PRODUCTS, [("  currency: USD\n", "  currency: EUR\n")])
        self.bar("2026-03-02", SPY=150, USDEUR=0.92)
        for name in ("owes", "converts"):
            self.do("investor", "deposit", name, 20000)
            self.subscribe(name, name, 20000, "--notional-max", 13800)
        self.do("subscription", "convert", "converts", 15000)
        self.bar()
        self.trade("owes", "long")
        self.trade("converts", "long")
        self.bar("2026-03-20", SPY=165, USDEUR=0.88)
        self.trade("owes", "flat")
        self.trade("converts", "flat")

        self.assertEqual(self.summary("owes", "2026-03"), {"deposits": 20000, "realized_pnl": 1320, "closing_equity": 21320})
        self.assertEqual(self.summary("converts", "2026-03"),
                         {"deposits": 20000, "realized_pnl": 1320, "fx_effect": -600, "closing_equity": 20720})
        present = json.loads(self.do("statement", "--json"))["investors"]
        self.assertEqual([(one["realized"], one["fx_effect"]) for one in present], [("1320", "-600"), ("1320", "0")])
        self.assertEqual([(row["gain"], row["open_rate"], row["close_rate"], row["account_gain"])
                          for row in self.rows("gains", "--year", 2026)], [("1500", "0.92", "0.88", "720")] * 2)
        self.hledger(self.do("statement", "--ledger"), "balance")

    def test_the_yearly_export_matches_lots_across_subscriptions(self):
        self.open(replace=[("  makerFee: 0.0002", "  makerFee: 0\n  perOrderMin: 1")])
        self.bar("2025-01-15", SPY=40)
        self.do("investor", "deposit", "ann", 20000)
        self.subscribe("one", "ann", 10000, "--notional-max", 4000)
        self.subscribe("two", "ann", 10000, "--notional-max", 2750)
        self.trade("one", "long")
        self.bar("2025-06-10", SPY=55)
        self.trade("two", "long")
        self.bar("2025-11-20", SPY=60)
        self.trade("two", "flat")

        [gain] = self.rows("gains", "ann", "--year", 2025)
        self.assertEqual([gain[column] for column in ("opened", "closed", "quantity", "proceeds", "cost", "gain", "days_held")],
                         ["2025-01-15", "2025-11-20", "50", "2999", "2000.5", "998.5", "309"])
        self.assertEqual(self.rows("gains", "--year", 2026), [])
        self.assertEqual(self.summary("ann", "2025"), {"deposits": 20000, "realized_pnl": 250, "unrealized_pnl": 2000,
                                                       "commissions": -3, "closing_equity": 22247})

        first = json.loads(self.do("table", "exec_report_history", "--json"))[0]
        self.do("order", "correct", first["orderId"], first["fillId"], "--price", 41, "--reason", "notice")
        self.assertEqual([row["gain"] for row in self.rows("gains", "--year", 2025)], ["948.5"])

    def test_the_whole_account_s_export_matches_lots_across_investors_and_shows_the_difference(self):
        self.open()
        self.bar("2025-01-15", SPY=40)
        self.invest("ann", 4000)
        self.bar("2025-06-10", SPY=50)
        self.invest("bob", 2500)
        self.bar("2025-11-20", SPY=60)
        self.trade("bob-2", "flat")  # Bob bought his 50 shares at 50, but the broker sells Ann's older ones

        lot, total = self.rows("gains", "--year", 2025, "--whole-account")
        self.assertEqual([lot[column] for column in ("opened", "quantity", "cost", "account_gain", "difference")],
                         ["2025-01-15", "50", "2000", "1000", ""])
        self.assertEqual({column: cell for column, cell in total.items() if cell},
                         {"product": "SPY", "account_total": "1000", "investors_total": "500", "difference": "500"})
        self.assertEqual([row["gain"] for row in self.rows("gains", "--year", 2025)], ["500"])

        self.bar("2026-02-02", SPY=70)
        self.trade("ann-1", "flat")
        year = json.loads(self.do("gains", "--year", 2026, "--whole-account", "--json"))
        self.assertEqual([year["total"][key] for key in ("account_total", "investors_total", "difference")],
                         ["2500", "3000", "-500"])
        self.assertIn("Omit INVESTOR", self.refused("gains", "ann", "--year", "2026", "--whole-account"))

    def test_a_corrected_settlement_changes_the_gain_of_its_lots(self):
        self.open(PRODUCTS.replace("multiplier: 1", "multiplier: 1, contract: {kind: future, expires: 2026-03-04}"))
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 1000)
        self.bar("2026-03-06")
        self.do("fact", "expiry", "SPY", "--price", 103, "--broker-fee", 2)
        self.assertEqual([(row["quantity"], row["proceeds"], row["gain"]) for row in self.rows("gains", "--year", 2026)],
                         [("10", "1028", "28")])


class NewestRows(Account):
    def test_the_last_option_prints_the_final_rows_of_a_list_or_history_table(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        for investor in ("ann", "bob", "cat"):
            self.invest(investor, 1000)
        for command in (("signal", "list"), ("table", "exec_report_history")):
            rows = json.loads(self.do(*command, "--json"))
            self.assertGreater(len(rows), 2)
            self.assertEqual(json.loads(self.do(*command, "--last", 2, "--json")), rows[-2:])
            self.assertEqual(json.loads(self.do(*command, "--last", 100, "--json")), rows)
        self.assertIn("needs a history table", self.refused("table", "open_positions_rollup", "--last", 1))
        self.assertIn("needs the name of a table", self.refused("table", "--last", 1))


class ClosedPeriods(Account):
    def verifies(self, statement, proof, root):
        command = [sys.executable, "march/verify_statement.py", statement, proof, root]
        finished = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertNotIn("Traceback", finished.stderr)
        return finished.returncode == 0

    def test_a_closed_statement_never_changes_and_can_be_verified(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 7000)
        self.do("investor", "name", "ann", "安 Анна")
        self.bar("2026-03-12", SPY=104)
        self.do("investor", "deposit", "bob", 500)
        self.bar("2026-03-31", SPY=110)
        self.assertIn("has not ended", self.refused("period", "close", "2026-03"))
        self.bar("2026-04-02", SPY=120)
        provisional = self.returns("2026-03")
        root = json.loads(self.do("period", "close", "2026-03", "--note", "Thank you", "--out", "march", "--json"))["root"]
        self.assertEqual(self.returns("2026-03"), provisional)

        self.do("fact", "dividend", "SPY", "1", "--date", "2026-03-16")
        self.do("investor", "name", "ann", "Ann")
        self.bar("2026-05-10")
        self.assertIn(root, self.do("period", "close", "2026-03"))
        self.assertIn("Close 2026-04 next", self.refused("period", "close", "2026-05"))
        self.assertIn("--allow-stale", self.refused("period", "close", "2026-04"))
        self.do("period", "close", "2026-04", "--allow-stale")
        self.assertEqual(self.summary("ann", "2026-03"), {"deposits": 10000, "unrealized_pnl": 1000, "closing_equity": 11000})
        self.assertEqual(self.summary("ann", "2026-04"),
                         {"opening_equity": 11000, "unrealized_pnl": 1000, "dividends": 100, "closing_equity": 12100})
        self.assertRegex(self.do("statement", "ann", "--period", "2026-04"), r"2026-03-16 +Dividends \(booked late\)")
        self.assertIn("Investor  ann, 安 Анна\n", self.do("statement", "ann", "--period", "2026-03"))

        self.node.terminate()
        self.node.wait()
        self.do("period", "export", "2026-03", "--out", "again")
        self.assertEqual(self.files("again"), self.files("march"))
        self.assertEqual(self.do("statement", "ann", "--period", "2026-03", "--format", "html").encode(),
                         self.files("march")["ann/2026-03.html"])

        proof = "march/ann/2026-03.proof.json"
        for extension in ("txt", "csv", "html"):
            self.assertTrue(self.verifies("march/ann/2026-03." + extension, proof, root))
        forged = self.write("forged.csv", (self.folder / "march/ann/2026-03.csv").read_text().replace("11000.00", "11001.00"))
        self.assertFalse(self.verifies(forged, proof, root))
        self.assertFalse(self.verifies(forged, self.write("other.json", "{}"), root))
        self.assertFalse(self.verifies("march/bob/2026-03.csv", proof, root))
        self.assertFalse(self.verifies("march/ann/2026-03.csv", proof, "0" * 64))
        self.assertFalse([name for name, body in self.files("march").items() if name.startswith("ann") and b"bob" in body])

    def test_a_split_booked_after_a_period_does_not_show_as_a_loss_in_that_period(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.bar("2026-03-31", SPY=84)
        self.bar("2026-04-02")
        self.do("fact", "split", "SPY", "5:4", "--date", "2026-03-20", "--price", 100)
        self.do("period", "close", "2026-03", "--out", "march")
        self.assertEqual(self.summary("ann", "2026-03")["closing_equity"], 10500)
        self.assertEqual(self.summary("ann", "2026-04"), {"opening_equity": 10500, "closing_equity": 10500})

        self.do("fact", "split", "SPY", "2:1", "--date", "2026-03-25", "--price", 84, "--as-typed")  # too late for March
        self.assertEqual(self.summary("ann", "2026-04")["opening_equity"], 10500)
        self.do("period", "export", "2026-03", "--out", "again")
        self.assertEqual(self.files("again"), self.files("march"))

    def test_a_split_that_is_booked_after_a_sale_and_a_seal_corrects_the_lots_and_gains(self):
        self.open()
        self.bar("2025-11-03", SPY=100)
        self.invest("ann", 10000)
        self.bar("2025-12-17", SPY=50)
        self.do("investor", "withdraw", "ann", 2000, "--immediate")
        self.bar()
        self.bar("2026-01-05")
        self.do("period", "close", "2025", "--out", "sealed", "--allow-stale")
        self.do("fact", "split", "SPY", "2:1", "--date", "2025-12-17", "--price", 100)

        def holding():
            return json.loads(self.do("statement", "ann", "--json"))["investors"][0]["subscriptions"][0]

        self.eventually(lambda: holding()["realized"] == "0")
        self.assertEqual((holding()["average_price"], holding()["unrealized"]), ("50", "0"))
        [sale] = self.rows("gains", "ann", "--year", 2025)
        self.assertEqual((sale["opened"], sale["gain"]), ("2025-11-03", "0"))
        self.assertEqual(self.summary("ann", "2026")["realized_pnl"], -self.summary("ann", "2025")["realized_pnl"])
        self.assertIn("late split", self.do("statement", "ann", "--period", "2026"))
        self.do("period", "export", "2025", "--out", "again")
        self.assertEqual(self.files("again"), self.files("sealed"))

    def test_the_part_that_needs_immediate_is_no_more_than_what_is_available(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.do("investor", "deposit", "ann", 10000)
        self.subscribe("idle", "ann", 10000)
        self.do("fact", "charge", "1.31", "--investor", "ann")
        self.assertRegex(self.do("statement", "ann"), r"available to withdraw +9,998\.69\nof which needs --immediate +9,998\.69")

    def test_bad_input_is_refused_with_its_remedy(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.do("investor", "deposit", "ann", 100)
        for arguments, remedy in [(("statement", "ann", "--period", "2026-13"), "Write 2026-03"),
                                  (("statement", "ann", "--period", "2026-05"), "has not begun"),
                                  (("statement", "ann", "--period", "2025"), "first day, 2026-03-02"),
                                  (("statement", "eve", "--period", "2026-03"), "no investor 'eve'"),
                                  (("statement", "ann", "--period", "2026-03", "--proof"), "is not closed"),
                                  (("period", "close", "2026-03"), "has not ended"),
                                  (("period", "close", "all"), "a month, a quarter or a year"),
                                  (("investor", "name", "eve", "Eve"), "no investor 'eve'"),
                                  (("investor", "name", "ann", "two\nlines"), "one line"),
                                  (("investor", "name", "ann", "\u202eann"), "control characters"),
                                  (("gains", "eve", "--year", "2026"), "no investor 'eve'")]:
            with self.subTest(arguments):
                self.assertIn(remedy, self.refused(*arguments))


class Cluster(Account):
    def play(self, *arguments):
        self.tally("venue", "bars", "--to", self.venue, *arguments)
        self.eventually(lambda: f"{self.now + timedelta(minutes=1):%Y-%m-%dT%H:%M}" in self.do("time"))

    def test_another_node_produces_identical_statements_without_the_venue(self):
        self.venue, first, second = (f"127.0.0.1:{free_port()}" for _ in range(3))
        profile = self.write_profile(replace=[("  venue: paper\n", f"  venue: paper\n  address: {self.venue}\n")])
        venue = self.start("tally", "venue", "run", "--data", "venue", "--listen", self.venue, "--profile", profile)
        self.tally("cluster", "init", "--data", "data", "--name", "a", "--listen", first, "--profile", profile)
        self.tally("cluster", "join", "--data", "other", "--name", "b", "--listen", second, "--via", first)
        self.start_node("data")
        self.start_node("other")
        self.eventually(lambda: self.run_tally("statement", "--current", "--data", "other").returncode == 0)
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.bar("2026-03-31", SPY=110)
        self.bar("2026-04-02", SPY=120)
        self.do("period", "close", "2026-03", "--out", "march")
        self.assertEqual(self.summary("ann", "2026-03")["closing_equity"], 11000)
        self.kill(venue)
        self.tally("period", "export", "2026-03", "--out", "again", "--current", "--data", "other")
        self.assertEqual(self.files("again"), self.files("march"))


if __name__ == "__main__":
    main()
