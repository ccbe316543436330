"""A base class for tests of an account that trades SPY through a broker process.

The test must write broker.yaml, with the venue name `test` and the address `self.listen`.
"""

import json
import re
from decimal import Decimal

from support import ROOT, ProgramTest, free_port


class BrokerTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.listen = f"127.0.0.1:{free_port()}"

    def start_broker(self, kind):
        self.broker = self.start("tally", "broker", kind, "--config", "broker.yaml", "--data", "record", "--live", "--by", "ada",
                                 "--reason", "test")

        def connected():
            status = self.run_tally("broker", "status", "--data", "record", "--json").stdout
            return status and json.loads(status).get("connected")
        self.eventually(connected)

    def start_account(self, more=""):
        text = (ROOT / "cfg/default.yaml").read_text()
        for key, value in {"venue": f"test\n  address: {self.listen}", "diskReserveMb": 1, "midAgeMsMax": 3600000,
                           "markAgeMsMax": 3600000}.items():
            text = re.sub(rf"(?m)^(  {key}:) \S+", rf"\1 {value}", text)
        text = re.sub(r"(?m)^clock: \S+", "clock: live", text)
        text = re.sub(r"(?ms)^products:.*?(?=^\w)", "products: [{product: SPY, lot: 1, tick: 0.01, multiplier: 1}]\n", text)
        self.start_node("data", "--profile", self.write("profile.yaml", text + more))

    def do(self, command):
        return self.tally(*command.split(), "--data", "data")

    def read(self, command):
        return json.loads(self.do(command + " --json"))

    def join(self, name, cash):
        """Adds an investor, with a subscription and a signal source of the same name. Each position uses a fifth of the cash."""
        self.do(f"investor deposit {name} {cash}")
        self.do(f"subscription add {name} --investor {name} --source {name} --product SPY --capital {cash} --risk 0.02 "
                "--leverage 1")

    def signal(self, name, direction):
        self.do(f"signal send --source {name} --product SPY --direction {direction} --stop 0.1")

    def reconcile(self):
        """Returns the result, once the broker has responded."""
        return json.loads(self.eventually(lambda: self.run_tally("reconcile", "--data", "data", "--json").stdout))

    def wait_for_orders(self, *statuses):
        self.eventually(lambda: tuple(order["status"] for order in self.read("order list")) == statuses)

    def equity(self):
        return {row["investor"]: Decimal(row["virtual_capital"]) for row in self.read("statement")["investors"]}
