"""tally reconcile --statement, with a running node."""

import json
from decimal import Decimal

from activity_statement import action, activity, dividend, position, trade
from support import ROOT, ProgramTest, main

STATEMENT = """Statement,Header,Field Name,Field Value
Statement,Data,Period,"January 1, 2023 - January 31, 2023"
Open Positions,Header,DataDiscriminator,Currency,Symbol,Quantity
Open Positions,Data,Summary,USD,SPY,{doubled}
Trades,Header,DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,Comm/Fee
Trades,Data,Order,Stocks,USD,SPY,"2023-01-03, 15:01:00",{shares},{price},-{fee}
Corporate Actions,Header,Asset Category,Currency,Date/Time,Description,Quantity,Proceeds
Corporate Actions,Data,Stocks,USD,"2023-01-19, 20:25:00","SPY(US01) Split 2 for 1 (SPY, SPDR, US01)",{shares},0
Dividends,Header,Currency,Date,Description,Amount
Dividends,Data,USD,2023-01-10,SPY(US01) Cash Dividend USD 1 per Share (Ordinary Dividend),{shares}
"""


class BrokerStatementTest(ProgramTest):
    def play(self, *times):
        self.write("bars.csv", "time,open,high,low,close,volume\n" + "".join(f"{at}:00Z,100,100,100,100,9999\n" for at in times))
        self.tally("play", "--bars", "SPY=bars.csv", "--data", "data")

    def reconcile(self, *options):
        finished = self.run_tally("reconcile", "--statement", "statement.csv", "--json", "--data", "data", *options)
        self.assertTrue(finished.stdout, finished.stderr)
        report = json.loads(finished.stdout)
        return finished.returncode, report["booked"], [fact["status"] for fact in report["facts"]]

    def book(self, *rows, options=()):
        self.write("statement.csv", activity(trade(3, self.shares, self.price, fee=self.fee), *rows))
        return self.reconcile("--book", "--map", "A=SPY", *options)

    def equity(self):
        return Decimal(json.loads(self.tally("statement", "ann", "--json", "--data", "data"))["investors"][0]["virtual_capital"])

    def setUp(self):
        super().setUp()
        others = "".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in "BCR")
        profile = (ROOT / "cfg/default.yaml").read_text().replace("\nproducts:\n", "\nproducts:\n" + others)
        self.start_node("data", "--profile", self.write("profile.yaml", profile))
        self.play("2023-01-03T14:59", "2023-01-03T15:00")
        self.tally("investor", "deposit", "ann", 10000, "--data", "data")
        terms = "--investor ann --source s --product SPY --capital 5000 --risk 0.02 --leverage 1"
        self.tally("subscription", "add", "a", *terms.split(), "--data", "data")
        self.tally(*"signal send --source s --product SPY --direction long --stop 0.05 --data data".split())
        self.play("2023-01-03T15:01", "2023-01-03T15:02")
        fill, = self.eventually(lambda: self.events("order.fill"))
        self.play("2023-01-19T15:00", "2023-01-19T15:01")
        self.play("2023-02-01T15:00", "2023-02-01T15:01")
        self.shares, self.price, self.fee = (Decimal(fill[name]) for name in ("last_quantity", "last_price", "fee"))

    def test_a_corrected_dividend_is_booked_once_and_only_from_a_consistent_statement(self):
        before, paid = self.equity(), dividend(10, 1, self.shares)
        wrong = "Dividends,Data,Total,,,999"
        self.assertEqual(self.book(paid, wrong), (6, 0, ["missing"]))
        self.assertEqual(self.book(paid, wrong, options=["--ignore-mismatches"]), (6, 1, ["booked"]))
        self.assertEqual(self.book(dividend(10, 1, self.shares, "(Return of Capital)"))[:2], (6, 0))
        correction = dividend(25, 1, -self.shares, "- Reversal"), dividend(25, 2, 2 * self.shares, "(Return of Capital)")
        self.assertEqual(self.book(*correction), (6, 0, ["differs", "differs"]))
        self.assertEqual(self.book(paid, *correction), (0, 2, ["booked"]))
        self.assertEqual(self.book(paid, *correction), (0, 0, ["booked"]))
        self.assertEqual(self.book(*correction)[:2], (6, 0))
        self.assertEqual(self.equity(), before + 2 * self.shares)

    def test_a_buyback_a_spin_off_a_rights_issue_and_a_merger_are_booked(self):
        before, merger = self.equity(), "Cash and Stock Merger (Acquisition) US02 1 FOR 2 AND USD 30"
        rows = [action(4, "Buyback FOR USD 100 PER SHARE", "A", 10 - self.shares, 100 * (self.shares - 10)),
                action(6, "Spinoff 1 for 2", "B", 5, value=40), action(9, "Subscribable Rights Issue 1 for 1", "R", 10),
                action(11, "Subscribes to (US01)", "R", -8, -160, of="R"), action(11, "Subscribes to (US01)", "A", 2, of="R"),
                action(12, "Delisted", "R", -2, of="R"), action(20, merger, "A", -12, 360), action(20, merger, "C", 6, value=900),
                position(5, 40, "B"), position(6, 760, "C")]
        self.assertEqual(self.book(*rows), (0, 6, ["booked"] * 6))
        self.assertEqual(self.book(*rows)[:2], (0, 0))
        self.assertEqual(self.equity(), before - 1000 + 40 - 160 + 360 + 900)

    def test_missing_facts_are_previewed_and_booked_once(self):
        text = STATEMENT.format(shares=self.shares, doubled=2 * self.shares, price=self.price, fee=self.fee)
        self.write("statement.csv", text)

        self.assertEqual(self.reconcile(), (6, 0, ["missing", "missing"]))
        self.assertEqual(self.events("pnl.fact"), [])
        self.assertEqual(self.reconcile("--book"), (0, 2, ["booked", "booked"]))
        booked = self.events("pnl.fact")
        self.assertEqual(self.reconcile("--book"), (0, 0, ["booked", "booked"]))
        self.assertEqual(self.events("pnl.fact"), booked)


if __name__ == "__main__":
    main()
