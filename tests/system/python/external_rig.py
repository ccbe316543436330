"""A test base class that runs a real node against the example adapter and its mock broker.

The "host" is the `tally broker external` process, which runs the adapter and keeps its data in the directory `record`.
"""

import json
import shutil
import socket
import sys
from datetime import datetime, timedelta, timezone
from decimal import Decimal

from support import ROOT, ProgramTest, children_of, free_port

sys.path.insert(0, str(ROOT / "examples/adapter"))
from mock_broker import KEY, MockBroker, now  # noqa: E402


class ExternalTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.broker = MockBroker()
        self.addCleanup(self.broker.server_close)
        self.addCleanup(self.broker.shutdown)
        address = self.broker.control("start", symbols=["SPY"])["settings"]["address"]
        self.broker.cash = Decimal(10000)
        self.port = free_port()
        listen = f"127.0.0.1:{self.port}"
        shutil.copy(ROOT / "examples/adapter/adapter.py", self.folder)
        self.write("keys.yaml", f"key: {KEY}\n").chmod(0o600)
        self.write("broker.yaml", f"""
broker: external
venue: example
account: demo
listen: {listen}
dataDirectory: record
diskReserveMb: 1
products: [{{product: SPY, symbol: SPY, lot: 1, tick: 0.01, multiplier: 1}}]
external:
  command: [python3, adapter.py]
  currency: USD
  keyFile: keys.yaml
  bars: 1s
  pollMs: 20
  settings: {{address: "{address}"}}
""")
        profile = (ROOT / "cfg/default.yaml").read_text().replace("clock: bars", "clock: live")
        profile = profile.replace("  venue: paper", f"  venue: example\n  address: {listen}")
        self.write("profile.yaml", profile.replace("diskReserveMb: 512", "diskReserveMb: 1").replace("120000", "3600000"))
        self.first_bar = datetime.now(timezone.utc).replace(microsecond=0) - timedelta(seconds=20)
        self.add_bars(1)

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def add_bars(self, count):
        with self.broker.lock:
            for _ in range(count):
                opened = self.first_bar + timedelta(seconds=len(self.broker.bars))
                self.broker.bars.append({"time": opened.strftime("%Y-%m-%dT%H:%M:%SZ"), "volume": "1000",
                                         **dict.fromkeys(("open", "high", "low", "close"), "100")})

    def status(self):
        if not (self.folder / "record/address").exists():  # the command would lock the journal of a starting host
            return {}
        return json.loads(self.run_tally("broker", "status", "--data", "record", "--json").stdout or "{}")

    def recorded_bars(self):
        with socket.create_connection(("127.0.0.1", self.port)) as host, host.makefile() as responses:
            host.sendall(b'{"op": "tape", "from": 1}\n')
            return len(json.loads(responses.readline())["entries"])

    def start_host(self, live=True):
        (self.folder / "record/address").unlink(missing_ok=True)
        self.host = self.start("tally", "broker", "external", "--config", "broker.yaml",
                               *(["--live", "--by", "ada", "--reason", "test"] if live else []))
        self.eventually(lambda: self.status().get("connected"))

    def adapter_pids(self):
        return children_of(self.host)

    def start_account(self, live=True):
        self.start_host(live)
        self.eventually(self.recorded_bars)
        self.node_process = self.start_node("data", "--profile", "profile.yaml")
        self.node("investor", "deposit", "ann", 10000)
        self.node("subscription", "add", "ann", "--investor", "ann", "--source", "s", "--product", "SPY", "--capital", 10000,
                  "--risk", "0.02", "--leverage", 1)
        self.await_clean_books()

    def node(self, *arguments):
        """Runs a `tally` command against the node."""
        return self.tally(*arguments, "--data", "data")

    def signal(self, direction):
        self.run_tally("signal", "send", "--source", "s", "--product", "SPY", "--direction", direction, "--data", "data",
                       *([] if direction == "flat" else ["--stop", "0.1"]))

    def working(self):
        """Returns the mock broker's open orders."""
        with self.broker.lock:
            return [dict(order) for order in self.broker.orders if order["state"] == "working"]

    def fill(self, quantity=None):
        order = self.eventually(self.working)[0]
        leaves = Decimal(order["size"]) - Decimal(order["filled"])
        self.broker.control("fill", client_id=order["tag"], quantity=str(min(leaves, quantity or leaves)), price="100")
        return order

    def await_fills(self):
        self.eventually(lambda: len(self.events("order.fill")) == len(self.broker.trades))

    def buy(self):
        self.signal("long")
        self.fill()
        self.await_fills()

    def await_clean_books(self):
        """A clean reconciliation compares positions and cash with the broker's."""
        def reconcile():
            if self.run_tally("reconcile", "--data", "data").returncode != 0:
                return None
            newest = [event for event in self.events("system.reconciliation") if "clean" in event][-1]
            return None if newest.get("cash_skipped") else newest  # cash is not compared if it moves meanwhile

        result = self.eventually(reconcile)
        self.assertTrue(result["clean"])
        self.assertEqual([Decimal(result["cash"][part]) for part in ("missing", "awaited", "surplus")], [0, 0, 0])

    def await_event(self, topic, text):
        self.eventually(lambda: text in json.dumps(self.events(topic)))

    def post(self, kind, cash=0, **fields):
        """Adds an account activity, such as a fee or a dividend, at the mock broker."""
        with self.broker.lock:
            self.broker.cash += Decimal(cash)
            self.broker.activities.append({"id": str(len(self.broker.activities)), "kind": kind, "time": now(), **fields})

    def check(self, *arguments):
        finished = self.run_tally("broker", "check", "--config", "broker.yaml", *arguments)
        return finished.returncode, finished.stdout + finished.stderr
