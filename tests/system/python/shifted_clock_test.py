"""Tests of the shifted clock, the fake time of runs against a mock broker (rehearsals).

Timers must follow it, and real accounts and brokers must refuse it.
"""

import json
import os
import re
import subprocess
import sys
import time
from contextlib import closing
from unittest import mock

from support import ROOT, TALLY, ProgramTest, free_port, main
from tallystick.rehearsal.clock import DAY, MINUTE, ShiftedClock, from_iso
from tallystick.rehearsal.processes import ControlClient

START = from_iso("2020-03-02T00:00:00Z")
REAL_ADAPTER = """
import json, sys
for line in sys.stdin:
    print(json.dumps({"id": json.loads(line)["id"], "result": {
        "protocol": "1", "name": "real", "simulated": False, "allows_short": True, "allows_credit": True,
        "client_id_max_length": "32", "order_types": ["market"], "time_in_force": ["gtc"],
        "instruments": [], "orders": [], "fills": [], "facts": [], "balances": [], "positions": []}}), flush=True)
"""


class ShiftedClockTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.clock = ShiftedClock(self.folder / "clock", START)
        self.profile = re.sub(r"(?m)^clock: bars", "clock: live", (ROOT / "cfg/default.yaml").read_text())
        self.write("profile.yaml", self.profile)
        self.address = f"127.0.0.1:{free_port()}"

    def shifted(self):
        return mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(self.clock.file))

    def broker_arguments(self, **more):
        self.write("broker.yaml", json.dumps({
            "broker": "external", "venue": "paper", "account": "demo", "listen": self.address, **more,
            "products": [{"product": "SPY", "symbol": "SPY", "lot": 1, "tick": 0.01, "multiplier": 1}],
            "external": {"command": [sys.executable, str(self.write("real.py", REAL_ADAPTER))], "currency": "USD"}}))
        return "broker", "external", "--config", "broker.yaml", "--data", "broker"

    def assert_refused(self, reason, program, *arguments):
        finished = subprocess.run([TALLY.with_name(program), *arguments], cwd=self.folder, capture_output=True, text=True,
                                  timeout=60)
        self.assertGreater(finished.returncode, 0)
        self.assertIn(reason, finished.stderr)

    def test_a_deadline_fires_after_the_clock_jumps(self):
        with self.shifted():
            self.start_node("data", "--profile", "profile.yaml")
        with closing(ControlClient(self.folder / "data/node.sock")) as control:
            self.assertAlmostEqual(control.request("time")["now"], START, delta=MINUTE)
        self.clock.jump_to(START + DAY)
        self.eventually(lambda: any(event.get("cause") == "schedule" for event in self.events("system.reconciliation")))

    def test_an_existing_account_refuses_a_shifted_clock_whether_running_or_stopped(self):
        node = self.start_node("data", "--profile", "profile.yaml")
        deposit = "investor", "deposit", "ann", "100", "--data", "data"
        with self.shifted():
            self.assert_refused("was not created by a rehearsal", "tally", *deposit)
            self.kill(node)
            self.assert_refused("was not created by a rehearsal", "tally", *deposit)
            self.assert_refused("was not created by a rehearsal", "tallyd", "--data", "data")
        self.tally(*deposit)

    def test_a_directory_of_a_rehearsal_can_be_read_but_not_used(self):
        with self.shifted():
            self.tally("investor", "deposit", "ann", "100", "--data", "broker", "--profile", "profile.yaml")
        self.assert_refused("belongs to a rehearsal", "tallyd", "--data", "broker")
        self.assert_refused("belongs to a rehearsal", "tally", "investor", "deposit", "ann", "100", "--data", "broker")
        self.assert_refused("belongs to a rehearsal", "tally", *self.broker_arguments())
        self.assertIn("ann", self.tally("statement", "--data", "broker"))

    def test_a_broker_process_refuses_a_shifted_clock_unless_its_adapter_is_simulated(self):
        with self.shifted():
            self.assert_refused("does not report a simulated account", "tally", *self.broker_arguments())
            self.assert_refused("simulated", "tally", *self.broker_arguments(simulated=True))
        self.assertFalse((self.folder / "broker").exists())

    def test_a_node_on_a_shifted_clock_refuses_a_real_broker(self):
        self.clock.jump_to(time.time_ns() + DAY)
        self.start("tally", *self.broker_arguments())
        self.write("profile.yaml", self.profile.replace("  venue: paper\n", f"  venue: paper\n  address: {self.address}\n"))
        with self.shifted():
            self.start_node("data", "--profile", "profile.yaml")
        self.eventually(lambda: "SHIFTED_CLOCK" in self.tally("alert", "list", "--json", "--data", "data"))
        self.assertNotIn('"what":"ask"', (self.folder / "broker/history.jsonl").read_text())

    def test_an_invalid_clock_file_is_an_error(self):
        for file in (self.folder / "missing", self.folder, self.write("short", "1"), self.write("zeros", "\0" * 16)):
            with mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(file)):
                self.assert_refused("is not the clock file of a rehearsal", "tallyd", "--data", "data")


if __name__ == "__main__":
    main()
