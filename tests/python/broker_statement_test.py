"""tally reconcile --statement, with a running node."""

import json
from decimal import Decimal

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

    def test_missing_facts_are_previewed_and_booked_once(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.play("2023-01-03T14:59", "2023-01-03T15:00")
        self.tally("investor", "deposit", "ann", 10000, "--data", "data")
        terms = "--investor ann --source s --product SPY --capital 5000 --risk 0.02 --leverage 1"
        self.tally("subscription", "add", "a", *terms.split(), "--data", "data")
        self.tally(*"signal send --source s --product SPY --direction long --stop 0.05 --data data".split())
        self.play("2023-01-03T15:01", "2023-01-03T15:02")
        fill, = self.eventually(lambda: self.events("order.fill"))
        self.play("2023-01-19T15:00", "2023-01-19T15:01")
        self.play("2023-02-01T15:00", "2023-02-01T15:01")
        shares = Decimal(fill["last_quantity"])
        text = STATEMENT.format(shares=shares, doubled=2 * shares, price=fill["last_price"], fee=fill["fee"])
        self.write("statement.csv", text)

        self.assertEqual(self.reconcile(), (6, 0, ["missing", "missing"]))
        self.assertEqual(self.events("pnl.fact"), [])
        self.assertEqual(self.reconcile("--book"), (0, 2, ["booked", "booked"]))
        booked = self.events("pnl.fact")
        self.assertEqual(self.reconcile("--book"), (0, 0, ["booked", "booked"]))
        self.assertEqual(self.events("pnl.fact"), booked)


if __name__ == "__main__":
    main()
