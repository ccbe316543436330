"""Facts (corporate actions and payments), fees, currencies and groups through the CLI, on a running and a stopped node."""

import contextlib
import json
import socketserver
import threading
from decimal import Decimal

from accounts import AccountTest, date
from support import free_port, main

OPTION = """  - product: CALL
    lot: 1
    tick: 0.01
    multiplier: 100
    contract: {kind: call, expires: 2026-03-03, underlying: SPY, strike: 70}
"""
FOREIGN = """  - {product: SAP, lot: 1, tick: 0.01, multiplier: 1, currency: EUR}
  - {product: EURUSD, lot: 1, tick: 0.0001, multiplier: 1, baseCurrency: EUR}
"""


class ChargingBroker(socketserver.StreamRequestHandler):
    """Speaks the venue protocol, holds nothing, and reports one account charge with each reconciliation of an operator."""

    def send(self, **line):
        self.wfile.write(json.dumps(line).encode() + b"\n")

    def handle(self):
        with contextlib.suppress(ConnectionError):  # the node is killed at the end
            self.converse()

    def converse(self):
        for request in map(json.loads, self.rfile):
            if request["op"] == "login":
                self.send(op="welcome", session=1, venue="venue/paper", end=0, simulated=True)
            elif request["op"] == "ping":
                self.send(op="pong", number=0)
            elif request["op"] == "send":
                if request["message"]["cause"] == "operator":
                    fact = {"kind": "account_charge", "effective_at": 1772323200 * 10**9, "broker_amount": "-30"}
                    report = {"message": "FactReported", "id": "c1", "account": "demo", "fact": fact}
                    self.send(op="report", number=0, message=report)
                state = {"message": "VenueStateReported", "request": request["message"]["request"], "complete": True, "at": 0,
                         "executions": [], "open_orders": [], "positions": [], "account": "demo", "since": 0}
                self.send(op="report", number=0, message=state)
                self.send(op="taken", number=request["number"], accepted=True, refusal="")


class FactsTest(AccountTest):
    def test_a_scheduled_dividend_survives_a_restart_and_is_paid_on_its_pay_date(self):
        self.open_account()
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 30000)
        self.hold("cy", "SPY", -15000)
        self.assertIn("scheduled", self.do(f"fact dividend SPY 0.50 --date {date(3)} --pay-date {date(5)}"))
        self.restart()
        self.play(2, SPY=100)
        self.assertEqual(self.equity(), {"ann": 100150, "cy": 99925})
        self.assertEqual([row["unpaid"] for row in self.read("fact show 1")["rows"]], ["150", "-75"])
        self.play(4, SPY=100)
        self.assertEqual([row["unpaid"] for row in self.read("fact show 1")["rows"]], ["0", "0"])
        self.assertEqual(self.read("fact list")[0]["broker_cash"], "75")
        self.check_books()

    def test_the_retry_of_a_fact_without_a_date_books_nothing(self):
        self.open_account()
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 30000)
        for day in (2, 3):
            self.play(day, SPY=100)
            self.do("fact dividend SPY 0.50 --key once")
        self.assertEqual(self.equity(), {"ann": 100150})

    def test_a_past_dividend_goes_to_the_holders_of_its_ex_date_on_a_stopped_node(self):
        self.open_account()
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 13700)
        self.hold("bob", "SPY", 4100)
        self.hold("cy", "SPY", -5500)
        self.play(3, SPY=100)
        self.signal("ann", "SPY", "flat")
        self.hold("dee", "SPY", 20000)
        self.kill(self.node)
        command = f"fact dividend SPY 0.2375 --date {date(3)} --tax-rate 0.15 --broker-amount 29.21 --broker-tax 4.38"
        self.assertIn("ann: position 137", self.do(command + " --dry-run"))
        self.assertEqual(self.read("fact list"), [])
        self.do(command)
        self.assertIn("already recorded", self.do(command))
        shares = {name: round(amount, 6) for name, amount in self.shares(1).items()}
        self.assertEqual(shares, {"ann": Decimal("29.164452"), "bob": Decimal("8.728048"), "cy": Decimal("-13.0625")})
        self.do("fact reverse 1 --reason mistake")
        self.assertEqual(set(self.equity().values()), {100000})
        self.check_books()

    def test_a_split_cancels_an_open_order_before_it_can_fill_at_the_new_price(self):
        self.open_account(fills="next_open")
        self.play(1, SPY=700)
        self.hold("ann", "SPY", 70000)
        self.play(2, SPY=700)
        self.hold("bob", "SPY", 7000)
        self.do(f"fact split SPY 7:1 --date {date(4)}")
        self.restart()
        self.play(5, SPY=100)
        self.assertEqual(self.positions(), {"ann": 700, "bob": 70})
        self.assertEqual(self.equity(), {"ann": 100000, "bob": 100000})
        self.check_books()

    def test_a_split_at_the_close_of_a_bar_converts_that_bars_fill(self):
        self.open_account(fills="next_open")
        self.play(1, SPY=700)
        self.hold("ann", "SPY", 70000)
        self.do(f"fact split SPY 7:1 --date {date(3)}")
        self.play(2, SPY=700)
        self.assertEqual(self.positions(), {"ann": 700})
        self.kill(self.node)
        self.assertEqual(self.equity(), {"ann": 100000})
        self.check_books()

    def test_an_out_of_process_venue_applies_a_stock_split(self):
        address = f"127.0.0.1:{free_port()}"
        self.start("tally", "venue", "run", "--data", "venue", "--listen", address, "--profile", self.profile())
        self.eventually((self.folder / "venue/address").exists)
        self.tally("venue", "bars", "--data", "venue", *self.bars(1, {"SPY": 700}))
        self.open_account(venue=f"  address: {address}\n")
        self.eventually(lambda: self.read("time")["now"].startswith(date(2)))
        self.do("reconcile")
        self.hold("ann", "SPY", 70000)
        self.eventually(lambda: self.positions() == {"ann": 100})
        self.do("fact split SPY 7:1")
        self.assertEqual((self.positions(), self.equity()), ({"ann": 700}, {"ann": 100000}))
        self.check_books()

    def test_a_brokers_report_is_booked_once(self):
        broker = socketserver.ThreadingTCPServer(("127.0.0.1", 0), ChargingBroker)
        broker.daemon_threads = True
        self.addCleanup(broker.server_close)
        self.addCleanup(broker.shutdown)
        threading.Thread(target=broker.serve_forever, daemon=True).start()
        profile = self.profile(venue=f"  address: 127.0.0.1:{broker.server_address[1]}\n")
        profile.write_text(profile.read_text().replace("clock: bars", "clock: live"))
        self.start_node("data", "--profile", profile)
        self.do("investor deposit ann 2000")
        self.do("investor deposit bob 1000")
        for _ in range(2):
            self.do("reconcile")
        self.assertEqual(self.equity(), {"ann": 1980, "bob": 990})
        self.assertEqual([row["by"] for row in self.read("fact list")], ["venue"])

    def test_a_charge_is_allocated_by_time_weighted_equity(self):
        self.open_account()
        self.play(0, SPY=100)
        self.do("investor deposit ann 40000")
        self.do("investor deposit bob 10000")
        self.play(24, SPY=100)
        self.do("investor deposit cy 25000")
        self.play(30, SPY=100)
        self.do(f"fact charge 14.50 --from {date(1)} --date {date(31)}")
        shares = {name: round(amount, 6) for name, amount in self.shares(1).items()}
        self.assertEqual(shares, {"ann": Decimal("-10.545455"), "bob": Decimal("-2.636364"), "cy": Decimal("-1.318182")})

    def test_an_option_is_exercised_at_its_expiry(self):
        self.open_account(products=OPTION)
        self.play(1, SPY=70, CALL="1.15")
        self.hold("ann", "CALL", 345)
        self.play(3, SPY="72.40", CALL="2.40")
        self.assertEqual(self.positions(), {"ann": 0, "ann.SPY": 300})
        self.assertEqual(self.equity(), {"ann": 100375})
        self.check_books()

    def test_an_import_is_previewed_books_all_or_nothing_and_can_be_repeated(self):
        self.open_account()
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 10000)
        self.play(6, SPY=100)
        good = f"date,product,kind,new,old,amount\n{date(3)},SPY,split,2,1,\n{date(4)},SPY,dividend,,,0.25\n"
        self.write("bad.csv", good + f"{date(5)},QQQ,dividend,,,1\n")
        self.write("good.csv", good)
        self.fails("fact import bad.csv --book", 3, "line 4")
        self.assertEqual([row["broker_cash"] for row in self.read("fact import good.csv")["facts"]], ["0", "50"])
        self.assertEqual(self.read("fact list"), [])
        self.fails("fact import good.csv --book", 3, "has not jumped")
        self.assertEqual(self.read("fact import good.csv --book --as-typed")["booked"], 2)
        self.assertEqual(self.read("fact import good.csv --book")["booked"], 0)
        self.assertEqual(self.shares(2), {"ann": 50})

    def test_bad_input_is_refused_with_its_cause(self):
        self.open_account()
        self.play(1, SPY=100)
        for command, code, text in [("fact split SPY 0:1", 3, "two whole numbers above zero"),
                                    ("fact split SPY 0.5", 2, "NEW:OLD"),
                                    ("fact dividend QQQ 1", 3, "no product 'QQQ'"),
                                    ("fact dividend SPY 1 --date tomorrow", 2, "not a date"),
                                    ("fact show 7", 5, "no fact 7"),
                                    ("fee set --to boss", 2, "--management")]:
            self.fails(command, code, text)
        self.assertEqual(self.read("fact list"), [])

    def test_a_foreign_position_is_valued_at_the_newest_rate_and_can_be_converted(self):
        self.open_account(products=FOREIGN)
        self.play(1, SAP=150, EURUSD="0.92")
        self.hold("ann", "SAP", 13800, capital=20000)
        self.assertEqual(self.positions(), {"ann": 100})
        self.do("subscription convert ann")
        self.restart()
        self.play(2, SAP=165, EURUSD="0.88")
        self.assertEqual(self.equity(), {"ann": 20720})
        self.check_books()
        self.kill(self.node)
        self.profile(products=FOREIGN.replace(", currency: EUR", ""))
        self.fails("reconcile --profile profile.yaml", 2, "changes the currency of SAP")

    def test_a_profile_with_bad_accounting_settings_is_refused(self):
        product = "  - {product: X, lot: 1, tick: 1, multiplier: %s}\n"
        for settings, text in [({"products": product % "1, currency: CHF"}, "nothing gives its exchange rate"),
                               ({"products": product % "0"}, "positive fraction"),
                               ({"products": product % "1, inverse: true"}, "not linear"),
                               ({"products": OPTION.replace("SPY", "QQQ")}, "must be another product"),
                               ({"more": "fees: {to: boss, management: 2}\n"}, "Write 0.02 for 2 %")]:
            self.profile(**settings)
            self.fails("investor deposit ann 1 --profile profile.yaml", 2, text)

    def test_the_profiles_fee_is_charged_and_ends_when_it_is_removed(self):
        self.open_account(more="fees: {to: boss, performance: 0.2, period: manual}\n")
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 50000)
        self.play(2, SPY=120)
        self.assertIn("2,000.00", self.do("fee charge"))
        self.assertEqual(self.equity(), {"ann": 108000, "boss": 2000})
        self.assertEqual(self.read("fee list ann")["balances"][0]["high_water_mark"], "108000")
        self.kill(self.node)
        self.open_account()
        self.play(3, SPY=140)
        self.do("fee charge")
        self.assertEqual(self.equity(), {"ann": 118000, "boss": 2000})

    def test_nothing_accrues_before_the_first_bar(self):
        self.open_account(more="interest: [{creditRate: 0.036}]\n")
        self.do("investor deposit ann 100000")
        self.play(1, SPY=100)
        self.assertEqual(self.equity(), {"ann": 100000})
        self.play(3, SPY=100)
        self.assertEqual(self.equity(), {"ann": 100020})
        self.play(31, SPY=100)
        self.assertEqual(self.shares(1), {"ann": 300})

    def test_a_paper_account_follows_a_split_and_a_dividend(self):
        self.open_account()
        self.play(1, SPY=100)
        self.signal("trend", "SPY", "long")
        self.play(2, SPY=100)
        self.do("fact split SPY 2:1")
        self.play(3, SPY=50)
        self.do("fact dividend SPY 0.5")
        self.play(5, SPY=50)
        self.assertEqual(self.read("scoreboard")[0]["equity"], "101000")

    def test_one_command_sets_up_a_rotation(self):
        self.open_account(products="".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in "ABC"))
        self.play(1, A=50, B=20, C=100)
        self.do("investor deposit ann 30000")
        self.do("group add etfs --investor ann --source top --products A,B,C --capital 30000 --slots 2")
        for product in "AB":
            self.do(f"signal send --source top --product {product} --direction long")
        self.play(2, A=50, B=20, C=100)
        self.assertEqual(self.positions(), {"etfs.A": 300, "etfs.B": 750, "etfs.C": 0})
        self.assertEqual(self.read("group list")[0]["held"], ["A", "B"])


if __name__ == "__main__":
    main()
