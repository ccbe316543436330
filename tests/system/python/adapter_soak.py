"""A soak test: an account from `tally init` trades at an adapter's mock broker, and must stay healthy without an operator.

The mock fills in parts, lists fills late, processes some orders after a timeout, and refuses others during a halt.
TALLY_SOAK_FILLS sets the number of fills.
"""

import itertools
import json
import os
import time
from decimal import Decimal

from adapter_support import MockProcess

FILLS = int(os.environ.get("TALLY_SOAK_FILLS", "10"))
ORDERS_PER_DAY = 20


class Soak:
    def __init__(self, test, broker, symbol, currency):
        self.test, self.broker, self.symbol = test, broker, symbol
        self.product = symbol.replace("/", "-")
        self.mock = MockProcess(test, "alpaca" if broker == "alpaca" else "ccxt")
        self.started = self.mock("start", symbols=[symbol], currency=currency, settings={"exchange": broker})
        self.mock("credit", currency=currency, amount="0.37" if broker == "alpaca" else "0.37481926")
        self.mock("match")

    def do(self, command):
        return self.test.tally(*command.split(), "--data", "data")

    def open_account(self, capital):
        """Creates the account with `tally init` and adds a group, whose entries may stay pending like those of a strategy."""
        test = self.test
        test.write("keys.yaml", json.dumps(self.started["credentials"])).chmod(0o600)
        money = "real" if self.broker in ("bybit", "coinbase", "kraken") else "paper"  # Bybit's demo has no fee rates
        settings = " ".join(f"--setting {name}={value}" for name, value in self.started["settings"].items() if name != "paper")
        self.do(f"init --yes --no-console --broker {self.broker} --money {money} --keys keys.yaml {settings} "
                f"--product {self.symbol} --investor ann --strategy trend --capital 0")
        self.node = test.start_node("data")
        if money == "real":
            self.wait(lambda: test.run_tally(*"broker approve --by test --reason test --data data".split()).returncode == 0)
        self.do(f"group add soak --investor ann --source soak --products {self.product} --capital {capital} --slots 1 "
                "--window-ms 10")
        self.wait(self.is_ready, pause=0.5)

    def status(self):
        return self.test.run_tally("status", "--data", "data")

    def wait(self, condition, pause=0.2):
        deadline = time.monotonic() + 60
        while not condition():
            if time.monotonic() > deadline:
                self.test.fail(self.status().stdout + self.do("order list")[-2000:] + self.do("subscription list"))
            time.sleep(pause)

    def is_ready(self):
        """The status alone is not enough: the approval restarts the broker process, and the dry run before it is healthy too."""
        broker = json.loads(self.test.run_tally(*"broker status --json --data data".split()).stdout or "{}")
        return broker.get("live") and broker.get("connected") and self.status().returncode == 0

    def assert_green(self):
        """Waits until `tally status` reports no problem. It shows the last health check, which may precede the fill."""
        self.wait(lambda: self.status().returncode == 0, pause=0.5)

    def critical_alerts(self):
        return [alert for alert in json.loads(self.do("alert list --all --json")) if alert["severity"] == "critical"]

    def booked(self):
        """Whether the subscription's position is the broker's, apart from rounded fees that are not booked back yet."""
        position = sum(Decimal(row["position"]) for row in json.loads(self.do("subscription list --json")))
        return abs(position - Decimal(self.mock("match")["position"])) < Decimal("1e-6")

    def trade(self, direction):
        filled = self.mock("match")["filled"]
        self.do(f"signal send --source soak --product {self.product} --direction {direction} --stop 0.1")
        self.wait(lambda: self.mock("match")["filled"] > filled)
        self.wait(self.booked, pause=0.5)

    def run(self, capital, end_day=lambda: None):
        test = self.test
        self.open_account(capital)
        for orders, direction in enumerate(itertools.cycle(("long", "flat")), 1):
            self.trade(direction)
            self.assert_green()
            if orders % ORDERS_PER_DAY == 2:
                self.do("reconcile")
                end_day()
            counts = self.mock("match")
            test.assertEqual(counts["filled"], orders, "an order was executed twice")
            if counts["fills"] >= FILLS and direction == "flat":
                break
        test.assertTrue(counts["late"] and counts["halt"], counts)
        self.do("reconcile")
        self.do("investor withdraw ann 100")
        self.assert_green()
        test.assertEqual(self.critical_alerts(), [])
        test.assertTrue(json.loads(self.do("statement --json"))["conservation"]["holds"])
