"""Runs the commands of docs/high-availability.md, with a mock broker and an open position."""

import json
import re
import subprocess
from unittest import mock

from external_rig import ExternalTest
from machines import MachinesTest, free_address
from service_rig import PROFILE
from support import ROOT, contents, main


def commands_under(heading):
    section = (ROOT / "docs/high-availability.md").read_text().split(f"## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^ *(\w)\$ (.*)$", section, re.MULTILINE)


class Manual(MachinesTest, ExternalTest):
    def follow(self, heading):
        """Runs the commands under a heading. It adds only each node's loopback address, and the keys that a user would type."""
        for machine, command in commands_under(heading):
            if command == "tallyd &":
                self.boot(machine)
            elif command == "tally reconcile":  # the broker process may still be restarting
                self.reconcile(machine)
            elif command.startswith("tally "):
                command += f" --listen {free_address()}" if "--name" in command else ""
                command += " --keys ../keys.yaml" if " join " in command and "--keys" not in command else ""
                output = self.on(machine, command.removeprefix("tally ").replace("TOKEN", self.token))
                self.assertNotIn("FAILED", output)
                if " invite" in command:
                    self.token = re.search(r"tally cluster join (\S+)", output)[1]
            else:
                subprocess.run(command.split(), cwd=self.home(machine), check=True)

    def reconcile(self, machine):
        self.eventually(lambda: self.ask(machine, "broker_status").get("status", {}).get("connected")
                        and self.run_tally("reconcile", "--data", f"{machine}/data").returncode == 0)

    def trade(self, machine, direction):
        self.reconcile(machine)
        self.eventually(lambda: self.ask(machine, "prices").get("prices"))
        self.on(machine, f"signal send --source s --product SPY --direction {direction} --stop 0.1")
        order, = self.eventually(lambda: [order for order in self.broker.orders if order["state"] == "working"])
        self.broker.control("fill", client_id=order["tag"], quantity=order["size"], price="100")

    def test_a_running_node_becomes_a_cluster_and_survives_the_theft_of_its_first_laptop(self):
        self.token = ""
        self.edit("broker.yaml", "pollMs: 20", "pollMs: 300")
        self.edit("broker.yaml", "keys.yaml", "broker.key")
        self.edit("broker.yaml", "adapter.py", json.dumps(str(self.folder / "adapter.py")))
        (self.home("a") / "data").mkdir()
        (self.folder / "broker.yaml").rename(self.folder / "a/data/broker.yaml")
        self.write("a/data/profile.yaml", PROFILE + "service: {broker: broker.yaml}\n")
        self.write("a/data/broker.key", (self.folder / "keys.yaml").read_text()).chmod(0o600)
        self.boot("a")
        self.on("a", "investor deposit ann 10000")
        self.on("a", "subscription add ann --investor ann --source s --product SPY --capital 10000 --risk 0.02 --leverage 1")
        self.trade("a", "long")

        self.follow("Create a cluster")
        self.await_voters("abc")
        self.assertEqual(contents(self.home("c") / "data/broker.key"), contents(self.folder / "keys.yaml"))
        self.write("wrong.key", "key: mistyped-by-the-operator\n").chmod(0o600)
        self.assertIn("FAILED", self.on("c", f"cluster join {self.token} --keys ../wrong.key"))
        self.assertNotIn("FAILED", self.on("c", f"cluster join {self.token} --keys ../keys.yaml"))
        self.lead("a")
        self.lose("a")
        self.eventually(lambda: {("FAILOVER", "a"), ("NODE_LOST", "a")} <= self.alerts("b"))

        for machine in "bcd":
            self.write(self.home(machine) / "new.key", "key: replaced-after-the-theft\n").chmod(0o600)
        with mock.patch("mock_broker.KEY", "replaced-after-the-theft"):
            self.follow("A laptop is stolen")
            self.await_voters("bcd")
            self.lead("d")
            self.trade("d", "flat")
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (2, 0))
        self.assertEqual([node.poll() for node in self.nodes.values()], [None] * 3)


if __name__ == "__main__":
    main()
