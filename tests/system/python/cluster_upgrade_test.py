"""A cluster of three that is upgraded one node at a time, with a mock broker and an open order.

TALLY_OLD_BUILD names a folder with the tally and the tallyd of an earlier release. Without it, the nodes go through the same
restarts with this build, and each finds the key `knows` of earlier releases in its cluster.json.
"""

import json
import os
import re
import subprocess
import time
from pathlib import Path

from external_rig import ExternalTest
from machines import MachinesTest, free_address
from service_rig import PROFILE
from support import TALLY, main

OLD = Path(os.environ.get("TALLY_OLD_BUILD", TALLY.parent)).resolve() / "tally"


def release_of(tally):
    return subprocess.check_output([tally, "--version"], text=True).split()[1]


class Upgrade(MachinesTest, ExternalTest):
    def setUp(self):
        """Starts the old programs on a, b and c. Node a leads, and has sent an order for 20 shares that is still open."""
        super().setUp()
        self.versions_differ = release_of(OLD) != release_of(TALLY)
        self.installed = dict.fromkeys("abc", OLD)
        self.edit("broker.yaml", "pollMs: 20", "pollMs: 300")
        self.edit("broker.yaml", "keys.yaml", "broker.key")
        self.edit("broker.yaml", "adapter.py", json.dumps(str(self.folder / "adapter.py")))
        (self.home("a") / "data").mkdir()
        (self.folder / "broker.yaml").rename(self.folder / "a/data/broker.yaml")
        self.write("a/data/profile.yaml", PROFILE + "service: {broker: broker.yaml}\ncluster: {spread: false}\n")
        self.write("a/data/broker.key", (self.folder / "keys.yaml").read_text()).chmod(0o600)
        self.boot("a")
        self.on("a", "investor deposit ann 10000")
        self.on("a", "subscription add ann --investor ann --source s --product SPY --capital 10000 --risk 0.02 --leverage 1")
        for machine, options in (("b", f"--name a --listen {free_address()}"), ("c", "")):
            token = re.search(r"tally cluster join (\S+)", self.on("a", f"cluster invite {options}"))[1]
            self.on(machine, f"cluster join {token} --name {machine} --listen {free_address()} --keys ../keys.yaml")
            self.boot(machine)
        self.await_voters("abc")
        self.lead("a")
        self.send_order("a", "long")

    def shut_down(self, machine):
        node = self.nodes.pop(machine)
        node.terminate()
        self.assertEqual(node.wait(60), 0)

    def upgrade(self, machine):
        self.shut_down(machine)
        if not self.versions_differ:
            settings = self.home(machine) / "data/cluster.json"
            settings.write_text(json.dumps({**json.loads(settings.read_text()), "knows": 6}))
        del self.installed[machine]
        self.boot(machine)

    def succeeds(self, machine, command):
        return subprocess.run([self.program(machine, "tally"), *command.split()], cwd=self.home(machine),
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=120).returncode == 0

    def await_trading(self, machine):
        self.eventually(lambda: self.ask(machine, "broker_status").get("status", {}).get("connected")
                        and self.succeeds(machine, "reconcile"))

    def send_order(self, machine, direction):
        self.await_trading(machine)
        self.eventually(lambda: self.ask(machine, "prices").get("prices"))
        self.on(machine, f"signal send --source s --product SPY --direction {direction} --stop 0.1")
        self.eventually(self.working)

    def fills(self, machine):
        lines = self.on(machine, "topic read order.fill --json").splitlines()
        return [json.loads(line)["body"] for line in lines if line.startswith("{")]

    def fill_and_await(self, machine, quantity=None):
        self.fill(quantity)
        self.eventually(lambda: len(self.fills(machine)) == len(self.broker.trades))

    def assert_first_order_is_open(self):
        self.assertEqual([order["state"] for order in self.broker.orders], ["working"])

    def assert_waits_for_upgrade(self, machine, old_node):
        """Checks the status and the log of an upgraded node that meets an old one."""
        def log_lines():
            return (self.home(machine) / "data/log/node.log").read_text().count("an older version of Tallystick")

        self.eventually(lambda: self.member(machine, old_node).get("other_version") == "older")
        for command in ("status", "cluster status"):
            status = " ".join(self.on(machine, command, None).split())
            self.assertIn(f"Node {old_node} runs an older version", status)
            self.assertIn(f"Upgrade node {old_node}.", status)
            self.assertNotIn("cluster recover", status)
        self.assertFalse(self.member(old_node, machine)["reachable"])
        time.sleep(2)  # until it has met every old node
        logged = log_lines()
        self.assertGreater(logged, 0)
        time.sleep(6)
        self.assertEqual(log_lines(), logged)

    def close_position_on(self, machine):
        """Has the last upgraded node lead and exit. Every node must then have the same fills, and the broker no extra order."""
        self.await_voters("abc")
        self.lead(machine)
        self.send_order(machine, "flat")
        self.fill_and_await(machine)
        self.await_trading(machine)
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (2, 0))
        fills = self.fills(machine)
        for node in "abc":
            self.eventually(lambda: self.fills(node) == fills)
            self.assertIn("bob", self.on(node, "investor list"))
            self.assertIsNone(self.nodes[node].poll())

    def test_an_open_order_survives_the_upgrade_of_one_node_at_a_time(self):
        self.upgrade("c")
        if self.versions_differ:
            self.assert_waits_for_upgrade("c", "a")
        self.on("a", "investor deposit bob 100")  # the old majority commits entries that c lacks
        self.broker.cash += 100
        self.fill_and_await("a", 5)

        self.upgrade("a")  # it hands the account to b, which then loses its majority
        self.await_trading("c")
        self.assert_first_order_is_open()
        self.fill_and_await("c", 5)

        self.upgrade("b")
        self.await_trading("b")
        self.assert_first_order_is_open()
        self.fill_and_await("b")
        self.close_position_on("b")

    def test_two_upgraded_nodes_trade_without_the_third_which_catches_up_later(self):
        self.shut_down("c")
        self.on("a", "investor deposit bob 100")
        self.broker.cash += 100
        self.upgrade("b")
        self.fill(5)  # while no version has a majority
        self.upgrade("a")
        self.await_trading("a")
        self.assert_first_order_is_open()
        self.fill_and_await("a", 5)

        self.boot("c")  # still with the old programs
        if self.versions_differ:
            self.assert_waits_for_upgrade("a", "c")
        self.fill_and_await("a")
        self.upgrade("c")
        self.close_position_on("c")


if __name__ == "__main__":
    main()
