"""A test base class for nodes whose tallyd runs the broker process as a child.

The nodes are named `a`, `b` and `c`, like their data directories. Commands go to the last running node by name.
"""

import json
import shutil
import socket
import time

from external_rig import ExternalTest
from support import free_port

PROFILE = """
account: {account: demo, currency: USD}
clock: live
venue: {venue: example}
storage: {diskReserveMb: 1}
products: [{product: SPY, lot: 1, tick: 0.01, multiplier: 1}]
tradepicker: {maxOpenPositions: 3}
limits: {positionMax: 1000, orderQuantityMax: 1000, orderNotionalMax: 100000, grossNotionalMax: 100000, leverageMax: 2,
         drawdownMax: 0.9, dailyLossMax: 10000, markAgeMsMax: 3600000}
"""


class ServiceTest(ExternalTest):
    def setUp(self):
        super().setUp()
        self.edit("broker.yaml", "pollMs: 20", "pollMs: 300")
        self.nodes = {}

    def configure(self, service, more=""):
        self.write("profile.yaml", f"{PROFILE}service: {service}\n{more}")

    def install(self, name, *files):
        (self.folder / name).mkdir(exist_ok=True)
        for file in files or ("adapter.py", "keys.yaml"):
            shutil.copy(self.folder / file, self.folder / name)

    def boot(self, name):
        self.nodes[name] = self.start_node(name)

    def start_single(self):
        self.install("a", "profile.yaml", "broker.yaml", "adapter.py", "keys.yaml")
        self.boot("a")

    def start_cluster(self, ready="abc"):
        addresses = {name: f"127.0.0.1:{free_port()}" for name in "abc"}
        self.tally("cluster", "init", "--data", "a", "--name", "a", "--listen", addresses["a"], "--profile", "profile.yaml")
        for name in "bc":
            self.tally("cluster", "join", "--data", name, "--name", name, "--listen", addresses[name], "--via", addresses["a"])
        for name in "abc":
            self.install(name, "adapter.py", *(["keys.yaml"] if name in ready else []))
            self.boot(name)

        def all_vote():
            groups = self.ask("cluster_status", "c")["groups"]
            return len(groups) > 2 and all([member["duty"] for member in group["members"]] == ["voter"] * 3 for group in groups)
        self.eventually(all_vote)

    def lose(self, name):
        """Simulates the loss of a machine by killing its node."""
        self.kill(self.nodes.pop(name))

    def ask(self, op, name=None):
        """Sends a request to a node's control socket, and returns the response."""
        with socket.socket(socket.AF_UNIX) as control, control.makefile() as responses:
            control.connect(str(self.folder / (name or max(self.nodes)) / "node.sock"))
            control.sendall(json.dumps({"op": op}).encode() + b"\n")
            return json.loads(responses.readline())

    def attempt(self, command):
        """Runs a `tally` command that may fail."""
        return self.run_tally(*command.split(), "--data", max(self.nodes))

    def do(self, command):
        """Runs a `tally` command that must succeed, and returns its output."""
        return self.tally(*command.split(), "--data", max(self.nodes))

    def events(self, topic):
        time.sleep(0.2)  # callers poll, and each call starts a process
        return super().events(topic, max(self.nodes))

    def status(self):
        return self.ask("broker_status").get("status", {})

    def processes(self, name):
        return {row["node"]: row for row in self.ask("health")["processes"] if row["name"] == name}

    def problems(self, code):
        return {row["subject"]: row["text"] for row in self.ask("health")["problems"] if row["code"] == code}

    def await_broker(self):
        """Returns the only node that runs a broker process, once that is connected."""
        def running():
            nodes = [node for node, row in self.processes("broker").items() if row["pid"]]
            return self.status().get("connected") and nodes == [self.ask("health")["accounts"][0]["leader"]] and nodes[0]
        return self.eventually(running)

    def subscribe(self, source="s"):
        self.await_broker()
        self.do("investor deposit ann 10000")
        self.do(f"subscription add ann --investor ann --source {source} --product SPY --capital 10000 --risk 0.02 --leverage 1")
        self.reconcile()

    def reconcile(self):
        self.eventually(lambda: self.attempt("reconcile").returncode == 0)

    def signal(self, direction):
        self.eventually(lambda: self.ask("prices").get("prices"))
        self.attempt(f"signal send --source s --product SPY --direction {direction} --stop 0.1")

    def use_real_money(self):
        self.edit("adapter.py", '"simulated": True', '"simulated": False')

    def history(self, name):
        """The bars that this node's broker process serves."""
        address = (self.folder / name / "service/demo/address").read_text().split(":")
        query = {"product": "SPY", "interval": "1s", "from": 0, "to": time.time_ns(), "adjusted": False}
        with socket.create_connection(address) as broker, broker.makefile() as responses:
            broker.sendall(json.dumps({"op": "history", **query}).encode() + b"\n")
            return json.loads(responses.readline())["bars"]
