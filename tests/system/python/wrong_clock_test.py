"""A service whose system clock is wrong. The broker's clock is right."""

import json
import os
import struct
import subprocess
import time
from unittest import mock

from service_rig import ServiceTest
from support import ROOT, main

YEAR = 365 * 86400


class WrongClockTest(ServiceTest):
    def setUp(self):
        super().setUp()
        library = self.folder / "clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", ROOT / "python/tallystick/drills/clock_error.c", "-o", library], check=True)
        self.variables = {"LD_PRELOAD": str(library), "DRILL_CLOCK_ERROR": str(self.write("error", "\0" * 8))}
        self.configure("{broker: broker.yaml}", "signals: {entryExpiryMs: 120000}")

    def boot(self, name):
        with mock.patch.dict(os.environ, self.variables if name == "a" else {}):
            super().boot(name)

    def set_error(self, seconds):
        with open(self.folder / "error", "r+b") as file:
            file.write(struct.pack("q", seconds))

    def reboot(self, error):
        self.lose("a")
        self.set_error(error)
        self.boot("a")

    def await_problem(self, text):
        self.eventually(lambda: text in str(self.problems("CLOCK_WRONG")))

    def test_a_single_node_trades_and_books_by_the_brokers_time(self):
        self.start_single()
        self.subscribe()
        self.do("fee set --management 0.02 --to manager")
        self.reboot(YEAR)
        self.await_problem("365 days ahead")
        self.buy()
        self.set_error(-7200)
        self.signal("flat")
        self.fill()
        self.await_problem("120 minutes behind")
        self.reboot(-YEAR)
        self.await_problem("365 days behind")
        self.buy()
        self.do("investor deposit bob 500")
        self.set_error(0)
        self.eventually(lambda: not self.problems("CLOCK_WRONG"))
        self.assertEqual(json.loads(self.do(f"statement bob --period {time.gmtime().tm_year} --json"))["closing"], "500")
        self.assertNotRegex(self.do("alert list"), "IMPOSSIBLE_TIME|ACCRUED_AHEAD")
        self.do("replay --verify")

    def test_exits_continue_and_entries_wait_while_the_broker_does_not_report_its_time(self):
        self.edit("adapter.py", '        return {"time": self',
                  f'        while __import__("os").path.exists("{self.folder}/mute"):\n'
                  '            time.sleep(0.05)\n        return {"time": self')
        self.start_single()
        self.subscribe()
        self.buy()
        mute = self.write("mute", "")
        self.set_error(YEAR)
        self.signal("flat")
        self.fill()
        self.await_fills()
        self.signal("long")
        self.eventually(lambda: "CLOCK_UNCHECKED" in self.do("subscription mismatches --json"))
        month = time.strftime("%Y-%m", time.gmtime())
        self.assertIn("NOT_YET: the node is checking its clock", self.attempt(f"period close {month} --allow-stale").stderr)
        self.assertEqual(self.working(), [])
        mute.unlink()
        self.assertEqual(self.fill()["side"], "buy")

    def test_an_adapter_that_checks_deadlines_by_the_fast_clock_still_exits(self):
        self.edit("adapter.py", ', "adopts_clock": True', "")
        self.edit("adapter.py", '        order = self.request("POST", "/order"',
                  '        if time.time() > datetime.fromisoformat(params["deadline"]).timestamp():\n'
                  '            raise ProtocolError("unavailable", "too late")\n        order = self.request("POST", "/order"')
        self.edit("broker.yaml", "[python3,", f"[env, {', '.join(map('='.join, self.variables.items()))}, python3,")
        self.start_single()
        self.subscribe()
        self.buy()
        self.set_error(7200)
        self.signal("flat")
        self.assertEqual(self.fill()["side"], "sell")

    def test_a_cluster_node_that_boots_before_its_certificate_was_issued_uses_the_time_of_its_peers(self):
        self.edit("adapter.py", '"clock": True', '"clock": False')
        self.start_cluster()
        self.reboot(-YEAR)
        self.await_problem("365 days behind. The node uses the time of the other nodes")
        self.assertEqual(list(self.problems("CLOCK_WRONG")), ["a"])


if __name__ == "__main__":
    main()
