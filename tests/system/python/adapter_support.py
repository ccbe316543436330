"""Support for the tests of the bundled broker adapters.

The tests run in a network namespace with only loopback, so that an adapter cannot reach its real default host.
"""

import fcntl
import json
import os
import re
import socket
import struct
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support import ROOT, main

# Defaults for every mock, which its `start` may override. A cancel takes longer than the retry pause after a failed one.
MISBEHAVIOUR = {"list_lag_ms": "100", "cancel_lag_ms": "2500", "mishaps": True}


def skip(reason):
    print("SKIPPED:", reason)
    sys.exit(77)


def bring_up_loopback():
    set_flags, up = 0x8914, 1  # SIOCSIFFLAGS and IFF_UP
    with socket.socket() as control:
        fcntl.ioctl(control, set_flags, struct.pack("16sH22x", b"lo", up))


def install(name, folder):
    installed = subprocess.run(["sh", ROOT / "adapters/install.sh", name, folder], capture_output=True, text=True)
    if installed.returncode != 0 and "or newer is required" in installed.stderr:
        skip(installed.stderr)
    if installed.returncode != 0:
        sys.exit(installed.stdout + installed.stderr)


def isolate_with(*names):
    """Installs the adapters, and restarts this program in the network namespace. Only the restarted program returns.

    TALLY_ADAPTERS may name a folder of installed adapters.
    """
    if os.environ.get("TALLY_OUTER_NAMESPACE") not in (None, os.readlink("/proc/self/ns/net")):
        bring_up_loopback()
        os.environ.pop("NODE_EXTRA_CA_CERTS", None)  # only npm needs them, and each Node.js process would parse them
        return
    if subprocess.run("unshare -rn true", shell=True).returncode != 0:
        skip("this user cannot create a network namespace")
    with tempfile.TemporaryDirectory(prefix="tally-adapters-") as folder:
        if "TALLY_ADAPTERS" not in os.environ:
            os.environ["TALLY_ADAPTERS"] = folder
            for name in names:
                install(name, folder)
        os.environ["TALLY_OUTER_NAMESPACE"] = os.readlink("/proc/self/ns/net")
        sys.exit(subprocess.run(["unshare", "-rn", sys.executable, "-B", *sys.argv]).returncode)


def adapter_main(name, processes=1):
    """Runs the tests. Unless the command line selects some, they are divided among `processes`, which share one installation."""
    isolate_with(name)
    if processes == 1 or sys.argv[1:]:
        main()
    suites = unittest.defaultTestLoader.loadTestsFromName("__main__")
    tests = [test.id().removeprefix("__main__.") for suite in suites for test in suite]

    def run(share):
        finished = subprocess.run([sys.executable, "-B", sys.argv[0], *tests[share::processes]], stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, text=True)
        print(finished.stdout)
        return finished.returncode
    with ThreadPoolExecutor(processes) as pool:
        codes = set(pool.map(run, range(processes)))
    sys.exit(max(codes) if codes <= {0, 77} else 1)


def compiled(name):
    """The directory of the installed adapter's src, mock and test."""
    return Path(os.environ["TALLY_ADAPTERS"]) / name / name / "dist" / name


def run_node_tests(test, script):
    """Returns the TAP report. A failure shows only the failed cases, because ./test repeats just the start of the output."""
    finished = subprocess.run(["node", "--test-reporter=tap", script], capture_output=True, text=True, timeout=900)
    failures = "\n".join(re.findall(r"(?ms)^ *not ok .*?^ +\.\.\.$", finished.stdout))
    if failures or finished.returncode != 0:
        test.fail((failures or finished.stdout[-2000:]) + "\n" + finished.stderr)
    return finished.stdout


class MockProcess:
    """A mock broker that ends with the test. Call it with a control method and its parameters."""

    def __init__(self, test, name, node=("node",)):
        self.process = subprocess.Popen([*node, compiled(name) / "mock/main.js"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        test.addCleanup(self.process.communicate)

    def __call__(self, method, **params):
        if method == "start":
            params = {**MISBEHAVIOUR, **params}
        print(json.dumps({"id": "1", "method": method, "params": params}), file=self.process.stdin, flush=True)
        response = json.loads(self.process.stdout.readline())
        if "error" in response:
            raise AssertionError(f"the mock refused {method}: {response['error']}")
        return response["result"]
