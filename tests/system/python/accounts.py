"""A base class for tests of the accounting commands.

The account has no trading costs, and its clock follows the bars that are played. Day 1 is 2026-03-01.
"""

import datetime
import json
import re
from decimal import Decimal

from support import ROOT, ProgramTest


def date(day):
    return (datetime.date(2026, 2, 28) + datetime.timedelta(days=day)).isoformat()


class AccountTest(ProgramTest):
    def profile(self, products="", more="", fills="same_close", venue=""):
        text = (ROOT / "cfg/default.yaml").read_text()
        for key, value in {"fills": fills, "halfSpreadTicks": 0, "takerFee": 0, "makerFee": 0, "reconcileEveryMs": 0,
                           "maxOpenPositions": 9, "markAgeMsMax": 864000000, "diskReserveMb": 1}.items():
            text = re.sub(rf"(?m)^(  {key}:) \S+", rf"\1 {value}", text)
        text = text.replace("\nproducts:\n", "\nproducts:\n" + products).replace("  seed: 1\n", "  seed: 1\n" + venue)
        return self.write("profile.yaml", text + more)

    def open_account(self, **settings):
        self.node = self.start_node("data", "--profile", self.profile(**settings))

    def restart(self):
        self.kill(self.node)
        self.node = self.start_node("data")

    def do(self, command):
        """Runs a `tally` command, waits for its fills, and returns its output."""
        return self.settled(*command.split())

    def read(self, command):
        return json.loads(self.do(command + " --json"))

    def fails(self, command, code, text):
        finished = self.run_tally(*command.split(), "--data", "data")
        self.assertEqual(finished.returncode, code, finished.stdout + finished.stderr)
        self.assertIn(text, finished.stderr)

    def bars(self, day, prices):
        """Arguments for the bars of the last minute of `day`."""
        arguments = []
        for product, price in prices.items():
            row = f"{date(day)}T23:59:00Z,{price},{price},{price},{price},1000000\n"
            file = self.write(f"{product}.csv", "time,open,high,low,close,volume\n" + row)
            arguments += ["--bars", f"{product}={file}"]
        return arguments

    def play(self, day, **prices):
        """Plays one bar for each product, which advances the account's time to the end of `day`."""
        self.tally("play", *self.bars(day, prices), "--data", "data")

    def signal(self, name, product, direction):
        return self.do(f"signal send --source {name} --product {product} --direction {direction} --stop 0.01")

    def hold(self, name, product, notional, capital=100000):
        """Creates an investor with a position of `notional`. The investor, the subscription and its source share one name."""
        self.do(f"investor deposit {name} {capital}")
        self.do(f"subscription add {name} --investor {name} --source {name} --product {product} --capital {capital} "
                f"--risk 1 --leverage 1 --notional-max {abs(notional)}")
        self.signal(name, product, "long" if notional > 0 else "short")

    def equity(self):
        return {row["investor"]: Decimal(row["virtual_capital"]) for row in self.read("statement")["investors"]}

    def positions(self):
        return {row["subscription"]: Decimal(row["position"]) for row in self.read("subscription list")}

    def shares(self, fact):
        """Returns each investor's share of the fact (a corporate action or payment) with this number."""
        return {row["investor"]: Decimal(row["amount"]) for row in self.read(f"fact show {fact}")["rows"] if row["amount"] != "0"}

    def check_books(self):
        self.assertTrue(self.read("reconcile")["clean"])
        self.assertEqual([row for row in self.read("drift list") if row["kind"] != "target_residual"], [])
        self.assertTrue(self.read("statement")["conservation"]["holds"])
        self.do("replay --verify")
