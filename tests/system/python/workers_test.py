"""Workers and child processes that fail or hang, the systemd watchdog, and the cost of an idle service."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from contextlib import closing
from unittest import mock

from support import ROOT, TALLY, ProgramTest, children_of, contents, free_port, main
from tallystick.rehearsal.clock import ShiftedClock
from tallystick.rehearsal.processes import ControlClient

PROFILE = """
account: {account: demo, currency: USD}
clock: live
storage: {diskReserveMb: 1}
products: [{product: SPY, lot: 1, tick: 0.01, multiplier: 1}]
tradepicker: {maxOpenPositions: 3}
limits: {positionMax: 1000, orderQuantityMax: 1000, orderNotionalMax: 100000, grossNotionalMax: 100000, leverageMax: 2,
         drawdownMax: 0.9, dailyLossMax: 10000}
"""


class Workers(ProgramTest):
    def boot(self, more="service: {broker: simulated, syntheticBars: 1m}", **environment):
        self.write("profile.yaml", PROFILE + more)
        with mock.patch.dict(os.environ, environment):
            self.node = self.start_node("data", "--profile", "profile.yaml")
        self.eventually(lambda: self.health()["accounts"][0]["hosted"]["broker"] == "connected")

    def rehearse(self, **environment):
        self.boot(TALLY_CLOCK_FILE=str(ShiftedClock(self.folder / "clock", time.time_ns()).file), **environment)

    def inject(self, *faults):
        self.write("faults", "\n".join(faults)).rename(self.folder / "clock.faults")

    def health(self):
        time.sleep(0.1)
        with closing(ControlClient(self.folder / "data/node.sock")) as control:
            return control.request("health")

    def problems(self):
        return sorted(row["code"] for row in self.health()["problems"])

    def processes(self, field):
        return {row["name"]: row[field] for row in self.health()["processes"]}

    def alerts(self, prefix):
        time.sleep(0.5)
        return sorted(row["rule"] for row in self.events("system.alert") if row.get("rule", "").startswith(prefix))

    def test_a_failing_or_silent_worker_raises_one_alert_and_recovers(self):
        self.rehearse()
        self.inject("crash closing-marks", "hang alerts")
        both = ["WORKER_FAILING", "WORKER_SILENT"]
        self.eventually(lambda: self.problems() == both and self.alerts("WORKER") == both)
        states = {row["name"]: row["state"] for row in json.loads(self.tally("tree", "--json", "--data", "data"))["tree"]}
        expected = {"closing-marks": "failing", "alerts": "silent", "workers": "silent", "synthetic-bars": "running"}
        self.assertLessEqual(expected.items(), states.items())
        self.inject(f"hang synthetic-bars {self.processes('pid')['broker']}")
        self.eventually(lambda: self.processes("restarts") == {"broker": 1} and not self.problems())
        self.assertEqual((self.alerts("WORKER"), self.alerts("PROCESS")), (both, ["PROCESS_DOWN"]))

    def test_a_deadlocked_worker_stops_the_watchdog_and_blocks_neither_a_reload_nor_the_shutdown(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(str(self.folder / "notify"))
            systemd.settimeout(30)
            self.rehearse(NOTIFY_SOCKET=str(self.folder / "notify"), WATCHDOG_USEC="2000000")
            self.assertEqual(systemd.recv(64), b"WATCHDOG=1")
            self.inject("deadlock quotes")
            systemd.settimeout(2)
            with self.assertRaises(TimeoutError):
                for _ in range(60):
                    systemd.recv(64)
        self.write("next.yaml", (self.folder / "profile.yaml").read_text().replace("tick: 0.01", "tick: 0.05"))
        with mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(self.folder / "clock")):
            self.run_tally("config", "apply", "next.yaml", "--yes", "--data", "data")
        self.eventually(lambda: contents(self.folder / "background.log").count(b"account demo runs in") == 2)
        self.eventually(lambda: "WORKER_SILENT" in self.problems() and self.processes("state") == {"broker": "running"})
        self.node.terminate()
        self.assertEqual(self.node.wait(60), 73)

    def test_a_frozen_child_is_restarted_but_a_sleep_is_not_mistaken_for_a_freeze(self):
        (self.folder / "data").mkdir()
        self.write("data/notify.yaml", "destinations: [{name: file, command: [tee, -a, alerts.txt]}]")
        self.boot("service: {broker: simulated, console: true, notifier: notify.yaml}\n"
                  f"console: {{listen: '127.0.0.1:{free_port()}', names: []}}")
        self.eventually(lambda: list(self.processes("state").values()) == ["running"] * 3)
        children = children_of(self.node)
        for pid in self.node.pid, *children:
            os.kill(pid, signal.SIGSTOP)
        time.sleep(16)
        for pid in self.node.pid, *children:
            os.kill(pid, signal.SIGCONT)
            time.sleep(0.2)
        self.assertEqual(children_of(self.node), children)
        for pid in children:
            os.kill(pid, signal.SIGSTOP)
        self.eventually(lambda: "PROCESS_DOWN" in self.problems())
        self.eventually(lambda: list(self.processes("restarts").values()) == [1] * 3 and not self.problems())
        self.assertIn("PROCESS_DOWN", self.alerts("PROCESS"))

    def test_an_idle_service_does_not_poll(self):
        measured = subprocess.run([sys.executable, ROOT / "tools/bench/idle.py", "--build", TALLY.parent,
                                   "--seconds", "10", "--json"], stdout=subprocess.PIPE, timeout=180)
        self.assertLess(json.loads(measured.stdout)["wakeups"], 80)  # twice the target, because a busy machine adds waits


if __name__ == "__main__":
    main()
