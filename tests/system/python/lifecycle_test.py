"""Opening balances, closing an investor, and the returns and statements of investors who leave."""

import contextlib
import json
import socketserver
import threading
from decimal import Decimal

import console_api_test
from statements_test import FOREIGN_PRODUCTS, Account
from support import main

HEADER = "investor,cash,product,quantity,cost,date,high_water_mark\n"
OPENING = HEADER + "ann,10000,SPY,100,120,2024-06-03,60000\nann,,SPY,200,90,2021-02-01\nbob,10000,SPY,100,250,2025-01-06,35000\n"
IN_EUROS = [("  currency: USD\n", "  currency: EUR\n")]


class Fund(Account):
    serve, request, ok = console_api_test.Api.serve, console_api_test.Api.request, console_api_test.Api.ok

    def run_line(self, line):
        return self.do(*line.split())

    def json(self, line):
        return json.loads(self.run_line(line + " --json"))

    def investors(self):
        return {one["investor"]: one for one in self.json("statement")["investors"]}

    def equity(self):
        return {name: Decimal(one["virtual_capital"]) for name, one in self.investors().items()}

    def rate(self, investor, period):
        return round(100 * float(self.returns(period)[investor]["time_weighted"]), 2)

    def import_table(self, text, *options):
        return self.do("investor", "import", self.write("opening.csv", text), "--yes", *options)

    def close(self, investor, key="close", bars=1):
        self.run_tally("investor", "close", investor, "--yes", "--wait", 0, "--key", key, "--data", "data")
        for _ in range(bars):
            self.bar()
        return self.json(f"investor close {investor} --yes --key {key}")

    def open_at_broker(self, cash="20000", spy="400"):
        broker = socketserver.ThreadingTCPServer(("127.0.0.1", 0), HoldingBroker)
        broker.daemon_threads, broker.cash, broker.spy = True, cash, spy
        self.addCleanup(broker.server_close)
        self.addCleanup(broker.shutdown)
        threading.Thread(target=broker.serve_forever, daemon=True).start()
        address = f"\nvenue:\n  address: 127.0.0.1:{broker.server_address[1]}\n  #"
        self.open(replace=[("\nvenue:", address), ("clock: bars", "clock: live")])
        return broker


class HoldingBroker(socketserver.StreamRequestHandler):
    """Speaks the venue protocol, and holds its server's SPY and cash."""

    def send(self, **line):
        self.wfile.write(json.dumps(line).encode() + b"\n")

    def handle(self):
        with contextlib.suppress(ConnectionError):  # the node is killed at the end
            for request in map(json.loads, self.rfile):
                if request["op"] == "login":
                    self.send(op="welcome", session=1, venue="venue/paper", end=0, simulated=True)
                elif request["op"] == "ping":
                    self.send(op="pong", number=0)
                elif request["op"] == "tape":
                    self.send(op="taped", venue="venue/paper", entries=[], through=0, end=0)
                elif request["op"] == "send":
                    state = {"message": "VenueStateReported", "request": request["message"]["request"], "complete": True, "at": 0,
                             "executions": [], "open_orders": [], "positions": [{"product": "SPY", "quantity": self.server.spy}],
                             "cash": self.server.cash, "account": "demo", "since": 0}
                    self.send(op="report", number=0, message=state)
                    self.send(op="taken", number=request["number"], accepted=True, refusal="")


class OpeningBalances(Fund):
    def test_lots_and_high_water_marks_carry_over_and_old_gains_bear_no_fee(self):
        self.open()
        self.bar("2026-03-02", SPY=200)
        self.import_table(OPENING, "--key", "first")
        self.assertIn("already imported", self.import_table(OPENING, "--key", "first"))
        self.assertIn("INVESTOR_EXISTS", self.refused("investor", "import", "opening.csv", "--yes"))
        self.run_line("fee set --performance 0.2 --to manager --period year")
        self.subscribe("trend", "ann", 1000)
        self.trade("trend", "flat")
        self.assertEqual(self.summary("ann", "2026"),
                         {"deposits": 70000, "unrealized_pnl": 30000, "gains_before_import": -30000, "closing_equity": 70000})
        self.assertEqual({one["time_weighted"] for one in self.returns("all").values()}, {"0"})

        self.bar("2026-03-05", SPY=220)
        self.assertEqual([self.close(name)["paid"] for name in ("ann", "bob")], ["74800", "32000"])
        self.assertEqual(self.equity(), {"ann": 0, "bob": 0, "manager": 1200})
        self.assertEqual([(row["opened"], row["gain"]) for row in self.rows("gains", "--year", 2026)],
                         [("2021-02-01", "26000"), ("2024-06-03", "10000"), ("2025-01-06", "-3000")])
        self.assertIn("Final statement", (self.folder / "statements/ann/final-2026-03-05.txt").read_text())
        self.run_line("reconcile")
        self.run_line("replay --verify")

    def test_a_future_adds_only_its_gain_since_the_brokers_settlement(self):
        self.open("products:\n  - {product: SPY, lot: 1, tick: 0.01, multiplier: 50, margin: {fraction: 0.1}}\n")
        self.bar("2026-03-02", SPY=200)
        self.import_table("investor,cash,product,quantity,cost,date,price\nann,5000,SPY,2,150,2026-02-02,198\n")
        self.assertEqual((self.equity(), self.rate("ann", "all")), ({"ann": 5200}, 0))

    def test_one_bad_row_books_nothing(self):
        self.open()
        self.bar("2026-03-02", SPY=200)
        for row, cause in (("cy,,QQQ,1,1,2024-01-02", "no product 'QQQ'"), ("cy,,SPY,1,,2024-01-02", "opening.csv:5"),
                           ("cy,,SPY,1,1,2027-01-02", "in the future"), ("cy,-500,SPY,1,1,2024-01-02", "equity would be -300"),
                           ("bob,,SPY,-1,1,2024-01-02", "long and short"), ("cy,1,,5", "needs a product"),
                           ("Ann,5", "looks like 'ann'"), ("Total,20000", "looks like a total"), ("Ann Lee,5", "investor name")):
            self.assertIn(cause, self.refused("investor", "import", self.write("opening.csv", OPENING + row + "\n"), "--yes"))
        self.assertIn("--yes", self.refused("investor", "import", self.write("opening.csv", OPENING)))
        self.assertIn("70,000.00", self.import_table(OPENING + ",,,,,,\n", "--dry-run"))
        self.assertEqual(self.equity(), {})

    def test_an_undo_at_another_exchange_rate_leaves_no_fx_effect(self):
        self.open(FOREIGN_PRODUCTS, IN_EUROS)
        self.bar("2026-03-30", SPY=200, USDEUR=0.9)
        table = HEADER + "ann,1000,SPY,50,250,2024-01-06\n"
        self.import_table(table)
        self.bar("2026-03-31")
        self.run_line("fact dividend SPY 2 --date 2026-03-31")
        self.bar("2026-04-01")
        self.run_line("period close 2026-03")
        self.bar("2026-04-02", SPY=220, USDEUR=1)
        self.run_line("undo fact 1 --reason mistake")
        self.run_line("undo opening 1 --reason mistake")
        self.import_table(table)
        self.assertEqual(self.summary("ann", "2026"),
                         {"deposits": 12000, "unrealized_pnl": -1500, "gains_before_import": 1500, "closing_equity": 12000})
        self.assertRegex(self.run_line("statement ann --period 2026-04"), "opening balance reversed +-50 +200.00")
        self.assertNotIn("fx_effect", self.summary("ann", "2026-04"))

    def test_an_import_waits_for_a_second_operator_and_is_valued_when_approved(self):
        self.open()
        self.bar("2026-03-02", SPY=200)
        self.run_line("transfer policy --approval-above 50")
        first, cancelled, twin, retry = (json.loads(self.import_table(OPENING, "--json", "--key", key))["transfer"]
                                         for key in "abca")
        self.assertEqual((retry, self.equity()), (first, {}))
        self.assertRegex(self.run_line("transfer list"), "70,000.00 for ann, 30,000.00 for bob")
        self.assertIn("SAME_OPERATOR", self.refused("transfer", "approve", first))
        self.do("transfer", "cancel", cancelled)
        self.assertIn("new key", self.refused(*"investor import opening.csv --yes --key b".split()))
        self.kill(self.node)
        self.open()
        self.bar(SPY=210)
        self.do("transfer", "approve", first, "--by", "second")
        self.assertIn("INVESTOR_EXISTS", self.refused("transfer", "approve", twin, "--by", "second"))
        self.assertIn("already imported", self.import_table(OPENING, "--key", "a"))
        self.assertEqual((self.equity(), self.rate("ann", "all")), ({"ann": 73000, "bob": 31000}, 0))
        self.run_line("replay --verify")

    def test_a_strategy_takes_over_foreign_shares_and_cash(self):
        self.open(FOREIGN_PRODUCTS, IN_EUROS)
        self.bar("2026-03-02", SPY=150, USDEUR=0.9)
        self.subscribe("trend", "ann", 0)
        self.import_table("investor,cash,currency,product,quantity,cost,date,subscription\n"
                          "ann,1000,USD,SPY,100,100,2024-06-03,trend\nann,500\nbob,2000,USD\n")
        self.trade("trend", "flat")
        self.assertEqual(self.summary("ann", "2026"),
                         {"deposits": 14900, "realized_pnl": 4500, "gains_before_import": -4500, "closing_equity": 14900})
        self.assertEqual(self.rows("gains", "--year", 2026, "--income"), [])
        self.assertEqual([self.close(name)["paid"] for name in ("ann", "bob")], ["14900", "1800"])


class BrokerComparison(Fund):
    def test_imported_opening_balances_must_match_the_broker(self):
        self.open_at_broker()
        table = "Owner;Cash;Symbol;Shares;Cost basis;Acquired;Price\nann;{};SPY;{};40000;17.05.2021;{}\n"
        for cells, cause in (((20000, 399, 200), "broker holds 400"), ((19000, 400, 200), "broker holds 20000"),
                             ((20000, 400, ""), "no recent price")):
            self.assertIn(cause, self.refused("investor", "import", self.write("opening.csv", table.format(*cells)), "--yes"))
        self.run_line("fee set --performance 0.2 --to manager")  # the open drift concerns no investor
        self.import_table(table.format(20000, 400, "200,5"))
        self.assertEqual(self.json("drift list"), [])
        self.assertEqual(self.equity(), {"ann": 100200})

    def test_imports_by_raw_command_or_by_approval_are_also_compared_with_the_broker(self):
        broker = self.open_at_broker()
        self.serve("ada")
        self.run_line("transfer policy --approval-above 50")
        table = "investor,cash,product,quantity,cost,date,price\nann,20000,SPY,400,100,2021-05-17,200\n"
        request = json.loads(self.import_table(table, "--json"))["transfer"]
        raw = {"message": "ImportBalances", "key": "raw", "rows": [{"investor": "bob", "cash": "20000"}]}
        self.assertRegex(self.request("ada", "commands", raw)[1], "OPENING_DIFFERS.*broker holds 400")
        self.ok("ada", "commands", {**raw, "allow_difference": True})
        self.assertIn("allowed to differ", self.run_line("transfer list"))
        broker.cash = "19000"
        self.refused("reconcile")
        self.assertIn("broker holds 19000", self.refused("transfer", "approve", request, "--by", "second"))
        broker.cash = "20000"
        self.refused("reconcile")
        self.do("transfer", "approve", request, "--by", "second")
        self.assertEqual(self.equity(), {"ann": 100000})


class Closing(Fund):
    def test_closing_an_investor_survives_a_restart_and_they_still_receive_later_income(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 5000)
        self.run_line("fee set --performance 0.2 --to manager --period year")
        self.run_line("fact dividend SPY 1 --date 2026-03-04 --pay-date 2026-03-09")
        self.bar("2026-03-05", SPY=110)
        self.assertIn("UNKNOWN_INVESTOR", self.refused("investor", "close", "zoe", "--yes"))
        self.assertIn("positions are still open", self.refused(*"investor close ann --yes --wait 0 --key close".split()))
        self.kill(self.node)
        self.open()
        result = self.close("ann")
        self.assertEqual((result["paid"], result["remaining"]), ("10780", "100"))
        self.assertEqual(self.investors()["manager"]["unallotted"], "219.99")  # two charges, each rounded down
        self.trade("ann-1", "long")
        self.run_line("transfer policy --approval-above 50")
        self.bar("2026-03-10")
        rest = self.close("ann", "again")
        self.assertEqual(rest["paid"], "100.01")
        self.refused("transfer", "sent", rest["transfer"])
        self.do("transfer", "approve", rest["transfer"], "--by", "second")
        self.assertIn("SAME_OPERATOR", self.refused("transfer", "sent", rest["transfer"], "--by", "second"))
        self.assertEqual(self.equity(), {"ann": 0, "bob": 5440, "manager": Decimal("329.99")})
        self.assertEqual(self.rate("ann", "all"), 8.8)
        self.assertEqual(self.returns("all")["ann"]["money_weighted"], "0.088001")

    def test_two_close_commands_for_one_investor_report_the_same_payout(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.run_line("transfer policy --approval-above 50")
        self.refused(*"investor close ann --yes --wait 0 --key first".split())
        second, first = self.close("ann", "second"), self.close("ann", "first", bars=0)
        self.assertEqual((first["paid"], first["transfer"]), ("10000", second["transfer"]))

    def test_no_withdrawal_leaves_a_currency_debt(self):
        self.open(FOREIGN_PRODUCTS, IN_EUROS)
        self.bar("2026-03-02", SPY=100, USDEUR=1)
        for name in ("ann", "bob", "cy"):
            self.invest(name, 10000)
        self.bar("2026-03-03", SPY=90)
        self.trade("ann-1", "flat")
        self.run_line("subscription release ann-1 9000")
        self.assertEqual(self.investors()["ann"]["withdrawable"], "8000")
        self.assertIn("CURRENCY_DEBT", self.refused("investor", "withdraw", "ann", 9000))
        for name in ("ann", "bob"):
            self.run_line(f"investor withdraw {name} 9000 --immediate")
        self.close("cy", bars=3)
        for one in self.investors().values():
            self.assertEqual((one["withdrawals"], one["foreign_cash"]), ("9000", [{"currency": "USD", "amount": "0"}]))


class LateAmounts(Fund):
    def leave(self, amount, fees=""):
        """Ann gains 5 %, and withdraws nearly everything on 12 March."""
        self.open()
        self.bar("2026-03-02", SPY=100)
        if fees:
            self.run_line(f"fee set {fees} --to manager --period year")
        self.invest("ann", 10000)
        self.bar("2026-03-12", SPY=105)
        self.trade("ann-1", "flat")
        self.run_line(f"investor withdraw ann {amount} --immediate")

    def test_late_income_its_fee_and_a_charge_are_measured_against_the_equity_that_caused_them(self):
        self.leave(10399, "--performance 0.2")
        self.bar("2026-03-20")
        self.run_line("fact dividend SPY 0.5 --date 2026-03-10 --tax-rate 0.3")
        self.assertEqual(self.rate("ann", "2026-03"), 4.28)
        self.run_line("fact charge 10 --investor ann --from 2026-03-01 --date 2026-03-20")
        self.bar("2026-03-23")
        # 4.18 % until the withdrawal. The remainder of 19 bears 2.3 cents of the charge, and a cent of rounding is 0.05 % of it.
        self.assertAlmostEqual(self.rate("ann", "2026-03"), 4.06, delta=0.06)

    def test_an_amount_dated_in_a_closed_period_appears_as_a_correction_in_the_next_period(self):
        self.leave(10499)
        self.bar("2026-04-02")
        self.run_line("fact dividend SPY 0.5 --date 2026-03-03")
        self.run_line("period close 2026-03 --out sealed")
        self.run_line("fact dividend SPY 1 --date 2026-03-11")
        self.assertEqual([self.rate("ann", period) for period in ("2026-03", "2026-04", "all")], [5.5, 0, 6.5])
        self.assertEqual({one["money_weighted"] for one in self.returns("all").values()}, {"0.065"})
        self.assertIn("Corrections of earlier periods: 150.00 USD", self.run_line("statement ann --period 2026-04"))
        self.run_line("period export 2026-03 --out again")
        self.assertEqual(self.files("again"), self.files("sealed"))

    def test_a_shortfall_that_a_late_split_explains_leaves_the_return_defined(self):
        self.open()
        self.bar("2026-03-02", SPY=10)
        self.invest("cy", 1000, "short")
        self.bar("2026-03-04", SPY=90)
        self.assertIn("NEGATIVE_EQUITY", str(self.events("system.alert")))
        self.run_line("fact split SPY 1:10 --date 2026-03-04")
        self.assertEqual(self.rate("cy", "all"), 10)

    def test_reversals_are_listed_and_leave_returns_and_gains_as_they_were(self):
        self.open()
        self.bar("2026-03-30", SPY=100)
        self.invest("ann", 10000)
        self.run_line("investor deposit ann 90000")
        self.run_line("fact split SPY 5:4")
        self.bar("2026-03-31")
        self.bar("2026-04-01")
        self.run_line("period close 2026-03")
        self.bar("2026-04-02", SPY=110)
        self.run_line("undo fact 1 --reason mistake")
        self.run_line("undo deposit 2 --reason mistake")
        self.assertEqual([self.rate("ann", period) for period in ("2026-04", "all")], [10, 10])
        self.assertEqual(self.summary("ann", "2026-04")["deposits"], -90000)
        self.assertRegex(self.run_line("statement ann --period 2026-04"), "(?s)split reversed.*Deposit of 2026-03-30 reversed")
        self.assertEqual(self.rows("gains", "--year", 2026), [])
        self.run_line("period export 2026-03 --out sealed")


class Statements(Fund):
    def test_a_statement_shows_the_manager_the_fees_and_what_is_held_back(self):
        self.open()
        self.bar("2026-02-27", SPY=100)
        self.invest("ann", 10000)
        self.invest("cy", 1000, "short")
        self.run_line("fee set --management 0.02 --performance 0.2 --to boss --investor ann")
        self.do("investor", "name", "boss", "North Capital")
        for day, price in (("03-02", 140), ("03-03", 190), ("03-31", 230), ("04-01", 230)):
            self.bar("2026-" + day, SPY=price)
        self.assertIn("earlier months are still open (2026-02)",
                      self.run_tally(*"period close 2026-03 --data data".split()).stderr)
        march = self.json("statement ann --period 2026-03")
        shares = [Decimal(self.json(f"statement {name} --period 2026-03")["held_back"]) for name in ("ann", "boss")]
        self.assertEqual(sum(shares), 300)
        for form in ("text", "csv", "html"):
            page = self.run_line(f"statement ann --period 2026-03 --format {form}")
            for text in ("North Capital", "2% a year", "31 of 365 days", "high-water mark of 10,000.00", str(shares[0])):
                self.assertIn(text, page)
        lines = self.summary("ann", "2026-03")
        for fee in march["fees"]:
            time = Decimal(fee["days"] or 365) / 365
            self.assertAlmostEqual(Decimal(fee["base"]) * Decimal(fee["rate"]) * time, -lines[fee["kind"]], delta=0.011)
        self.assertIn("2026-02-27: deposit of 10,000.00", self.run_line("statement ann --period 2026-02 --format html"))


class Api(Fund):
    def test_only_operators_import_balances_and_close_investors(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.serve("ada", "aud")
        table, ann = {"rows": [{"investor": "ann", "cash": "500"}]}, {"investor": "ann"}
        self.assertEqual(self.request("aud", "opening-balances", table)[0], 403)
        self.assertFalse(json.loads(self.ok("ada", "opening-balances", {**table, "dry_run": True}))["booked"])
        self.ok("ada", "opening-balances", table)
        self.assertEqual(self.request("aud", "close-investor", ann)[0], 403)
        self.assertEqual(json.loads(self.ok("ada", "close-investor", ann))["paid"], "500")


if __name__ == "__main__":
    main()
