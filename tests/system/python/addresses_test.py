"""Cluster nodes whose addresses are missing or change, each in its own network namespace on a bridge with no way out."""

import json
import os
import subprocess
import sys
import time
from contextlib import ExitStack

from support import ROOT, TALLY, ProgramTest, main
from tallystick.drills.network import Link, Network, isolated

NAMES = ("ash", "elm", "oak")


class Addresses(ProgramTest):
    def at(self, link, *arguments):
        time.sleep(0.3)  # most calls poll
        ended = subprocess.run([*link.enter, TALLY, *arguments, "--json", "--data", self.folder / link.name / "data"],
                               capture_output=True, text=True)
        return json.loads(ended.stdout) if ended.returncode == 0 else {}

    def boot(self, link):
        with open(self.folder / "background.log", "a") as log:
            node = subprocess.Popen([*link.enter, TALLY.with_name("tallyd"), "--data", self.folder / link.name / "data"],
                                    stderr=log)
        self.addCleanup(self.kill, node)
        return node

    def problems(self, link):
        return {(row["code"], row["subject"]) for row in self.at(link, "cluster", "status").get("problems", [])}

    def reached(self, link):
        return {row["address"] for row in self.at(link, "cluster", "status").get("nodes", []) if row["reachable"]}

    def listeners(self, link):
        return {row.split()[3] for row in subprocess.check_output([*link.enter, "ss", "-Hltn"], text=True).splitlines()}

    def resolve(self, link, other):
        self.write(f"{link.name}/hosts", f"127.0.1.1 {link.name}\n{other.address} {other.name}\n")

    def test_nodes_with_new_addresses_reconnect_through_one_resolvable_host_name(self):
        network, cleanup = Network(), self.enterContext(ExitStack())
        for name in NAMES:
            (self.folder / name).mkdir()
        links = named, default, fixed = [Link(network, self.folder / name, cleanup) for name in NAMES]
        profile = (ROOT / "cfg/default.yaml").read_text().replace("  venue: paper", "  address: 127.0.0.1:7470\n  venue: paper")
        self.at(named, "cluster", "init", "--name", "ash", "--listen", "ash:7471", "--profile", self.write("p.yaml", profile))
        nodes, old = [self.boot(named)], f"{fixed.address}:7471"
        for link, options in ((default, []), (fixed, ["--listen", old])):
            self.resolve(link, named)
            token = self.eventually(lambda: self.at(named, "cluster", "invite"))["token"]
            self.eventually(lambda: self.at(link, "cluster", "join", token, *options))
            nodes.append(self.boot(link))
        self.eventually(lambda: all(len(self.reached(link)) == 3 for link in links))
        self.assertEqual([self.listeners(link) for link in links],
                         [{"127.0.1.1:7471", f"{named.address}:7471"}, {"0.0.0.0:7471"}, {old}])

        for link, node in zip(links, nodes):
            self.kill(node)
            link.disconnect()
            self.boot(link)
        self.eventually(lambda: all(("NO_NETWORK", link.name) in self.problems(link) for link in links))
        self.assertTrue(self.at(default, "cluster", "status")["majority_lost"])

        for link in links:
            link.connect(new_lease=True)
        for link in (named, fixed):
            self.resolve(link, default)
        self.resolve(default, named)
        self.eventually(lambda: self.reached(default) == {"ash:7471", f"{default.address}:7471", old})
        self.eventually(lambda: {("ADDRESS_MISSING", "oak"), ("LINK_DOWN", "oak")} <= self.problems(default))
        self.assertEqual(self.listeners(fixed), set())
        self.resolve(fixed, named)
        self.eventually(lambda: self.problems(named) == {("ADDRESS_MISSING", "oak")})
        self.eventually(lambda: "ADDRESS_MISSING" in json.dumps(self.at(named, "alert", "list", "--all")))


if __name__ == "__main__":
    if "DRILL_OUTER_NETWORK" not in os.environ:
        os.environ["DRILL_OUTER_NETWORK"] = os.readlink("/proc/self/ns/net")
        os.execvp("unshare", isolated(sys.executable, "-B", *sys.argv))
    main()
