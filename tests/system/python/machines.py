"""Simulated machines for cluster tests. Each is a working directory with its own ./data, and all listen on loopback."""

import json
import shlex
import socket
import subprocess
import time

from support import TALLY, ProgramTest, free_port


def free_address():
    return f"127.0.0.1:{free_port()}"


class MachinesTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.nodes = {}
        self.installed = {}  # the path of tally, on each machine that does not run this build

    def home(self, machine):
        (self.folder / machine).mkdir(exist_ok=True)
        return self.folder / machine

    def program(self, machine, name):
        return self.installed.get(machine, TALLY).with_name(name)

    def on(self, machine, command, code=0):
        """Runs tally and returns all of its output. A `code` of None accepts any exit code."""
        ended = subprocess.run([self.program(machine, "tally"), *shlex.split(command)], cwd=self.home(machine),
                               stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        self.assertIn(code, (None, ended.returncode), f"{machine}$ {command}: {ended.stdout}{ended.stderr}")
        return ended.stdout + ended.stderr

    def boot(self, machine, *arguments):
        with open(self.folder / "background.log", "a") as log:
            self.nodes[machine] = subprocess.Popen([self.program(machine, "tallyd"), *arguments], cwd=self.home(machine),
                                                   stdout=log, stderr=log)
        self.addCleanup(self.kill, self.nodes[machine])
        self.eventually(lambda: self.ask(machine, "ping"))

    def lose(self, machine):
        """Simulates the loss of a machine by killing its node."""
        self.kill(self.nodes.pop(machine))

    def ask(self, machine, op, **fields):
        """Sends a request to the node's control socket. Returns the response, or None if the node is not running."""
        with socket.socket(socket.AF_UNIX) as control, control.makefile() as responses:
            if control.connect_ex(str(self.home(machine) / "data/node.sock")) != 0:
                return None
            control.sendall(json.dumps({"op": op, **fields}).encode() + b"\n")
            return json.loads(responses.readline())

    def member(self, machine, name):
        return next(row for row in self.ask(machine, "cluster_status")["nodes"] if row["name"] == name and not row["gone"])

    def await_voters(self, names, machines=None):
        def all_vote(machine):
            groups = self.ask(machine, "cluster_status")["groups"]
            return len(groups) == 3 and all(
                group["leader"] and sorted((row["name"], row["duty"] != "learner") for row in group["members"])
                == [(name, True) for name in names] for group in groups)
        self.eventually(lambda: all(map(all_vote, machines or names)))

    def await_log(self, machine, text):
        self.eventually(lambda: text in (self.home(machine) / "data/log/node.log").read_text())

    def lead(self, machine):
        """Transfers leadership to this machine, and waits until it hosts an account."""
        self.eventually(lambda: self.ask(machine, "cluster_transfer", to=machine)
                        and any(group["hosted"] for group in self.ask(machine, "cluster_status")["groups"]))

    def alerts(self, machine):
        time.sleep(0.5)  # callers poll, and each call starts a process
        return {(row["rule"], row["subject"]) for row in self.events("system.alert", f"{machine}/data") if "rule" in row}
