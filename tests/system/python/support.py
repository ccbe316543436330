"""Shared support for the Python tests: the programs, a folder for each test, and background processes that end with it."""

import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
TALLY = Path(os.environ.setdefault("TALLY", str(ROOT / "build/release/tally")))
VERSION = re.search(r'^version = "(.*)"', (ROOT / "python/pyproject.toml").read_text(), re.M)[1]
SHARED = ROOT.parent / "shared"
sys.path.insert(0, str(ROOT / "python"))
os.environ["TALLY_IGNORE_SERVICE"] = "1"  # no test may reach the account of a service on this machine
os.environ["PATH"] = f"{TALLY.parent / 'test_python'}:{os.environ['PATH']}"  # see tests/CMakeLists.txt


port_locks = []


def free_port():
    """A port that stays reserved against other tests."""
    from tallystick.rehearsal.processes import reserve_port
    port_locks.append(reserve_port())
    return port_locks[-1].getsockname()[1]


def in_turn(cases, shares=4):
    """The share of a long test's cases that TALLY_TURN selects, or all of them without it."""
    return cases[int(os.environ["TALLY_TURN"]) % shares::shares] if "TALLY_TURN" in os.environ else cases


def contents(path):
    """The bytes of a file, or none if it is gone. Running programs delete files, and /proc loses a thread when it ends."""
    try:
        return Path(path).read_bytes()
    except (FileNotFoundError, ProcessLookupError):
        return b""


def children_of(process):
    tasks = Path(f"/proc/{process.pid}/task").iterdir()
    return [int(pid) for task in tasks for pid in contents(task / "children").split()]


def run_with_progress(command, folder, stall_seconds=120, periods_max=10):
    """Runs a command for as long as it gets processor time, however busy the machine is. `periods_max` ends an endless loop."""
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        before = None
        for _ in range(periods_max):
            try:
                output = process.communicate(timeout=stall_seconds)
                return subprocess.CompletedProcess(command, process.returncode, *output)
            except subprocess.TimeoutExpired:
                tasks = Path(f"/proc/{process.pid}/task").iterdir()
                switches = [line for task in tasks for line in contents(task / "status").splitlines() if b"ctxt_switches" in line]
                if switches == before:
                    break
                before = switches
        process.kill()
        raise AssertionError(f"{command} hangs")


class ProgramTest(unittest.TestCase):
    def setUp(self):
        # The child of a killed process may still create a file while the folder is being removed.
        folder = tempfile.TemporaryDirectory(prefix="tally-", ignore_cleanup_errors=True)
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def run_tally(self, *arguments):
        return run_with_progress([TALLY, *map(str, arguments)], self.folder)

    def tally(self, *arguments):
        finished = self.run_tally(*arguments)
        self.assertEqual(finished.returncode, 0, f"{arguments}: {finished.stdout}{finished.stderr}")
        return finished.stdout

    def settled(self, *arguments):
        """Runs a command on the directory `data`, then waits for the embedded venue's fills, which no command waits for."""
        output = self.tally(*arguments, "--data", "data")
        with socket.socket(socket.AF_UNIX) as control:
            if control.connect_ex(str(self.folder / "data/node.sock")) == 0:
                control.sendall(b'{"op": "show", "source": "test", "bars": []}\n')  # playing no bars has no other effect
                with control.makefile() as responses:
                    responses.readline()
        return output

    def start(self, program, *arguments):
        with open(self.folder / "background.log", "a") as log:
            process = subprocess.Popen([TALLY.with_name(program), *map(str, arguments)], cwd=self.folder, stdout=log, stderr=log)
        self.addCleanup(self.kill, process)
        return process

    def start_node(self, data, *arguments):
        node = self.start("tallyd", "--data", data, *arguments)

        def responds():
            with socket.socket(socket.AF_UNIX) as control:
                return control.connect_ex(str(self.folder / data / "node.sock")) == 0
        self.eventually(responds)
        return node

    @staticmethod
    def kill(process):
        process.kill()
        process.wait()

    def eventually(self, condition):
        """Polls for up to a minute until `condition` is true, and returns its value.

        Most conditions run a program, so the pauses grow with the wait.
        """
        start = time.monotonic()
        while not (result := condition()):
            log = self.folder / "background.log"
            self.assertLess(time.monotonic(), start + 60, log.read_text()[-3000:] if log.exists() else "")
            time.sleep(min(0.05 + (time.monotonic() - start) / 8, 0.3))
        return result

    def events(self, topic, data="data"):
        return [json.loads(line)["body"] for line in self.tally("topic", "read", topic, "--json", "--data", data).splitlines()]


def main():
    """Runs the tests of a file. Exit code 77 tells ctest that some were skipped."""
    result = unittest.main(exit=False, verbosity=2).result
    for _, reason in result.skipped:
        print("SKIPPED:", reason)
    sys.exit(1 if not result.wasSuccessful() or not result.testsRun else 77 if result.skipped else 0)
